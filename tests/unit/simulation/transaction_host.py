# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A host for the component transaction: real files, journal and claim, with stand-ins for systemd, etcd and time."""

from __future__ import annotations

import contextlib
import io
import os
import threading
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import artifacts_io
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import restarts, transaction
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import checks
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.results import Result
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import cluster_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files_io, run_lock, undo, units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Change, Clock, Moment, Unit
from simulation.frame import PowerCut, Step

OLD, NEW = "3.6.14", "3.7.3"
SECOND = 1_000_000
# The simulation has one process at work at any moment. These are its host, and its call if it is one.
now = SimpleNamespace(host=None, call=None)


class Call:
    """A function that runs on a host, one step at a time."""

    def __init__(self, host, function):
        self.host, self.step, self.killed = host, None, False
        self.result = self.error = self.faults_at_gate = None
        self._go, self._paused = threading.Semaphore(0), threading.Semaphore(0)
        self._thread = threading.Thread(target=self._run, args=(function,), daemon=True)
        self._thread.start()
        host.calls.append(self)

    def _run(self, function):
        try:
            self._wait()
            self.result = function()
        except (PowerCut, Exception) as error:
            # Without the frames, which hold the claim's lock.
            self.error = error.with_traceback(None)
        self.host.calls.remove(self)
        self._paused.release()

    def _wait(self):
        self._go.acquire()
        if self.killed:
            raise PowerCut(self.host.name)

    def pause(self, title, announced=False):
        self.step = Step(f"{self.host.name}: {title}", announced)
        self._paused.release()
        self._wait()

    def advance(self):
        """Return the next step, or None if the function has ended."""
        self.step = None
        if self in self.host.calls:
            with self.host.at_work(self):
                self._go.release()
                self._paused.acquire()
        return self.step

    def kill(self):
        self.killed = True
        self.advance()


@dataclass(frozen=True)
class Process:
    """state: starting, up or crashed."""

    files: tuple[str, str]
    state: str
    started: int
    crashes: int = 0


class Host:
    def __init__(self, world, name, folder):
        self.world, self.name, self.calls = world, name, []
        self.conf, self.link, self.claim, self.undo = (str(folder / part) for part in ("conf", "etcd", "claim", "undo"))
        folder.mkdir()
        Path(self.conf).write_text("first")
        Path(self.conf).chmod(0o644)
        Path(self.link).symlink_to(f"/opt/etcd/{OLD}/etcd")
        self.written = dict.fromkeys((self.conf, self.link), 0)
        self.data = OLD
        self.process = Process(self.files, "up", SECOND)
        # The last files with which the process came up, and those that a rollback has to bring back.
        self.worked = self.proven = self.files

    @property
    def files(self):
        return Path(self.conf).read_text(), Path(self.link).readlink().parent.name

    @property
    def unfinished(self):
        return bool(undo.unfinished(self.undo))

    @contextlib.contextmanager
    def at_work(self, call=None):
        former = now.host, now.call, os.environ[run_lock.PLACE_VARIABLE]
        now.host, now.call, os.environ[run_lock.PLACE_VARIABLE] = self, call, self.claim
        try:
            yield
        finally:
            now.host, now.call, os.environ[run_lock.PLACE_VARIABLE] = former

    def boot(self):
        for call in [call for call in self.calls if call is not now.call]:
            call.kill()
        Path(self.claim).unlink(missing_ok=True)
        with self.at_work(), contextlib.redirect_stdout(io.StringIO()):
            undo.main(self.undo)
        self.start()

    def start(self, crashes=0):
        self.process = Process(self.files, "starting", self.world.tick(), crashes)

    def go_on(self):
        """Let time pass: a process comes up or crashes, and systemd starts a crashed one again."""
        process = self.process
        if process.state == "crashed":
            self.start(process.crashes + 1)
        elif process.state == "starting":
            crashes = process.files[1] < self.data or (
                self.world.refuses_changes(self) and process.files != self.worked
            )
            self.process = replace(process, state="crashed" if crashes else "up")
            self.worked = self.worked if crashes else process.files

    def show(self):
        process = self.process
        active, sub = {"up": ("active", "running"), "starting": ("activating", "start")}.get(
            process.state, ("activating", "auto-restart")
        )
        since = Moment(process.started, process.started)
        known = {"load": "loaded", "unit_file": "enabled", "kind": "notify", "crashes": process.crashes}
        return Unit(active=active, sub=sub, invocation=str(process.started), main_start=since, **known)


def _systemctl(verb, _names, *_timeout, **_wait):
    host, call = now.host, now.call
    if verb == "reset-failed":
        host.process = replace(host.process, crashes=0)
        return
    # Another run can act between a gate and the restart. So can a fault, against which no gate helps.
    for _moment in range(3):
        call.pause(f"is about to {verb}")
    unforeseen = call.faults_at_gate not in (None, host.world.outages())
    call.faults_at_gate = None
    host.start()
    call.pause(verb, announced=unforeseen or len(host.world.hosts) == 1)
    for _moment in range(2):
        call.pause("is down")


def _kill(_names):
    host, call = now.host, now.call
    host.process = replace(host.process, state="crashed")
    call.pause("kill", announced=len(host.world.hosts) == 1)


def _sleep(seconds):
    now.host.world.pass_time(max(seconds, 3))
    # A host can also lose power while nothing is written.
    now.host.world.before_write(now.host.name, needs_space=False)
    now.call.pause("waits")


def _wait_for(definitions, deadline):
    end = now.host.world.time + deadline * SECOND
    while True:
        results = {name: checks.KINDS[one["type"]].attempt(one) for name, one in definitions.items()}
        if results.keys() & {"etcd-others", "etcd-rollback"}:
            now.call.faults_at_gate = now.host.world.outages()
        if all(result.ok for result in results.values()) or now.host.world.time >= end:
            return results
        _sleep(1)


def _writing(function, path_of, needs_space=True):
    """Return a function that changes a file, after which a fault can happen."""

    def write(*arguments):
        host, path = now.host, path_of(*arguments)
        if now.call:
            host.world.before_write(host.name, needs_space)
        function(*arguments)
        host.written[path] = host.world.tick()
        host.world.tick()
        if now.call and not path.startswith(host.undo):
            now.call.pause(f"has written {Path(path).name}")

    return write


class _Undo:
    """The module undo, with the folder of the present host."""

    def __getattr__(self, name):
        return partial(getattr(undo, name), directory=now.host.undo)


def simulate_hosts(monkeypatch):
    """Connect the product's code to the simulated host that is at work."""

    def first(path, *_more):
        return path

    def serves(_definition):
        return Result(now.host.world.passes_check(now.host), "it is unhealthy", "it serves")

    for module, attribute, value in (
        (units_io, "show", lambda names: {name: now.host.show() for name in names}),
        (units_io, "clock", lambda: Clock(now.host.world.time, now.host.world.time)),
        (units_io, "newest_change", lambda path: Change(path, now.host.written[path])),
        (units_io, "systemctl", _systemctl),
        (units_io, "kill", _kill),
        (units_io, "daemon_reload", lambda: None),
        (units_io, "journal", lambda _unit: []),
        (restarts, "time", SimpleNamespace(monotonic=lambda: now.host.world.time / SECOND, sleep=_sleep)),
        (restarts, "wait_for", _wait_for),
        (cluster_io, "survey", lambda _connection, **_options: now.host.world.view(now.host)),
        (transaction, "undo", _Undo()),
        (files_io, "put", _writing(files_io.put, lambda change: change.wanted.path)),
        (artifacts_io, "replace_link", _writing(artifacts_io.replace_link, first)),
        (undo, "replace_link", _writing(undo.replace_link, first)),
        (undo, "write_atomically", _writing(undo.write_atomically, first)),
        (os, "fsync", lambda _descriptor: None),
    ):
        monkeypatch.setattr(module, attribute, value)
    monkeypatch.setitem(checks.KINDS, "http", replace(checks.KINDS["http"], attempt=serves))
