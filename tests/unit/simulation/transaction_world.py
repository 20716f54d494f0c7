# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""site.yml changes the members of etcd, with the product's transaction and the checks of etcd's record."""

from __future__ import annotations

import fcntl
import os
from dataclasses import asdict
from functools import cache
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError, PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import transaction
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import (
    file_changes,
    query_of,
    unit_plans,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.host_facts import _file, _units
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import View
from ansible_collections.plainkube.cluster.plugins.module_utils._host import run_lock
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import completed
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import wanted_units
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import this_run
from etcd_views import seen
from simulation.frame import End, PowerCut, Step, World
from simulation.transaction_host import NEW, OLD, SECOND, Call, Host

DEADLINE = 21


@cache
def record():
    return yaml.safe_load((Path(__file__).parents[3] / "roles/etcd/component.yml").read_text())["etcd"]


class Members(World):
    """A silent host is also cut off from the others. On a, the check itself fails; on other hosts, new files crash."""

    commands = ("upgrade", "flag", "other flag")

    def __init__(self, names, folder):
        super().__init__()
        self.hosts, self.folder = names, folder
        self.time, self.runs = 2 * SECOND, 0
        self.version = OLD
        self.machines = {name: Host(self, name, folder / name) for name in names}

    # The cluster

    def tick(self):
        self.time += SECOND // 50
        return self.time

    def pass_time(self, seconds):
        self.time += int(seconds * SECOND)
        for host in self.machines.values():
            host.go_on()
        voting = self.voting()
        if self.has_quorum() and {host.process.files[1] for host in self.machines.values()} == {NEW}:
            for host in voting if len(voting) == len(self.hosts) else ():
                host.data = NEW

    def voting(self):
        reached = [host for name, host in self.machines.items() if name not in self.silent or len(self.hosts) == 1]
        return [host for host in reached if host.process.state == "up"]

    def has_quorum(self):
        return 2 * len(self.voting()) > len(self.hosts)

    def outages(self):
        return frozenset(self.silent), self.power_cuts

    def refuses_changes(self, host):
        return host.name in self.failing and host.name != "a"

    def passes_check(self, host):
        return self.has_quorum() and host in self.voting() and not (host.name == "a" and "a" in self.failing)

    def view(self, asking):
        voting = self.voting()
        answering = voting if asking.name not in self.silent else [asking] * (asking.process.state == "up")
        if not answering:
            raise EtcdError("no etcd endpoint answers")
        return View(
            tuple(
                seen(
                    number,
                    answers=host in answering,
                    healthy=host in voting and self.has_quorum(),
                    version=host.process.files[1],
                )
                for number, host in enumerate(self.machines.values(), start=1)
            )
        )

    def boot(self, host):
        self.machines[host].boot()

    def client_writes(self):
        """The transaction never touches the data. It can only make it unreadable."""
        self.pass_time(1)

    def lost(self):
        return [f"{name} cannot read its data" for name, host in self.machines.items() if host.files[1] < host.data]

    # The run

    def run(self, command):
        self.version = NEW if command == "upgrade" else self.version
        self.runs += 1
        return self.site(command, self.runs)

    def site(self, command, number):
        folder = self.folder / f"run-{number}"
        folder.mkdir()
        self.pass_time(3)
        try:
            for host in self.answering():
                with host.at_work():
                    this_run.note_holder(str(folder), host.name, run_lock.read_lock())
            yield Step("preflight")
            # Ansible's workers reach the hosts in any order.
            for host in self.answering(backwards=number % 2):
                while is_held(host):
                    yield Step(f"{host.name}: waits for the claim")
                run = self.enter(folder, number, host)
                yield Step(f"{host.name}: claimed")
            for host in self.answering(backwards=number % 2):
                while host.calls:
                    yield Step(f"{host.name}: waits for another change")
                self.enter(folder, number, host)
                end = yield from self.change(host, command, run["id"])
                if end:
                    return end
        except PlainkubeError as error:
            return End(False, str(error))
        return End(True, "done")

    def answering(self, backwards=False):
        for name in self.hosts[:: -1 if backwards else 1]:
            if name in self.silent:
                raise PlainkubeError(f"{name} does not answer")
            yield self.machines[name]

    def enter(self, folder, number, host):
        # Of two runs with one number, the id decides. A real one depends on the name of the folder.
        run = {**this_run.identity(str(folder), host.name, {"awx_job_id": number}), "id": f"{number % 3}-{number}"}
        with host.at_work():
            run_lock.acquire(run)
        this_run.note_acquired(str(folder), host.name)
        return run

    def change(self, host, command, run):
        """Take the steps of a host's turn. Return the end of the run if it fails."""
        wanted = (command, self.version)
        order = self.order(host, wanted, run)
        if not order:
            return None
        host.proven = host.proven if host.unfinished else host.files
        before, call = host.files, Call(host, lambda: transaction.Switch(order).run())
        faults = self.outages()
        try:
            while step := call.advance():
                yield step
        finally:
            call.kill()
        if isinstance(call.error, PowerCut):
            return End(False, f"{host.name} does not answer")
        if call.error and not isinstance(call.error, (PlainkubeError, OSError)):
            raise call.error
        untrue = list(self.untrue(host, str(call.error or ""), wanted, before if faults == self.outages() else None))
        return End(False, str(call.error), untrue) if call.error or untrue else None

    def order(self, host, wanted, run):
        """Return what the action component sends to a host, or None if there is nothing to do."""
        owner = {"owner": str(os.getuid()), "group": str(os.getgid())}
        files = completed([{"path": host.conf, "content": wanted[0], "mode": "0644", **owner}])
        [unit] = record()["units"]
        paths = {"inputs": [host.conf, host.link], "converters": [host.link] * len(unit["converters"]), "trial": []}
        units = [{**unit, **paths, "state": "started", "enabled": None, "reload": False}]
        with host.at_work():
            asked = asdict(query_of({"files": files, "units": units}))
            facts = {"files": {host.conf: _file(asked["files"][0])}, "units": _units(asked["units"])}
        changes = [change.item for change in file_changes(files, facts)]
        links = {host.link: f"/opt/etcd/{wanted[1]}/etcd"} if host.files[1] != wanted[1] else {}
        [plan] = unit_plans(wanted_units(units), facts, [*links, *(item["path"] for item in changes)])
        if not (changes or links or plan.changed or plan.waits or host.unfinished):
            return None
        endpoints = [f"http://c{number}" for number, _name in enumerate(self.hosts, start=1)]
        given = {"endpoints": endpoints, "own": endpoints[self.hosts.index(host.name)], "version": wanted[1]}
        return {
            "component": "etcd",
            "run": run,
            "files": changes,
            "certificates": [],
            "attributes": [],
            "links": links,
            "units": units,
            "interrupts": {unit["name"]: list(plan.reasons)} if plan.disturbs else {},
            "definitions": {name: {**check, **given} for name, check in record()["checks"].items()},
            "deadline": DEADLINE,
            "wait": True,
        }

    # What is true

    def untrue(self, host, message, wanted, before):
        """Yield what is wrong with a host's result. before: its files, unless a fault may have changed them."""
        if (not message or "keeps the change" in message) and (host.files != wanted or host.unfinished):
            yield f"the change is not finished: {host.files}"
        if "was rolled back" in message and (host.files != host.proven or host.unfinished):
            yield f"the files are {host.files}, not {host.proven}"
        healthy = not message or "and is healthy" in message
        if healthy and (host.process.state, host.process.files) != ("up", host.files):
            yield f"the process is {host.process}"
        if "not rolled back" in message and not host.unfinished:
            yield "the next run will not know"
        if "without further changes" in message and before and before != host.files:
            yield "the files have changed"

    def end_faults(self):
        super().end_faults()
        for _round in range(2):
            self.pass_time(3)

    def short_of_goal(self, command):
        wanted = (command, self.version)
        return [
            f"{name} has {host.files} and {host.process}"
            for name, host in self.machines.items()
            if (host.files, host.process.files, host.process.state, host.unfinished) != (wanted, wanted, "up", False)
        ]

    def state(self):
        return [(host.files, host.process, dict(host.written)) for host in self.machines.values()]


def is_held(host):
    """Return whether a new claim would have to wait, which in a simulation it must not do in the kernel."""
    with open(host.claim, "a") as stream:
        try:
            fcntl.flock(stream, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False
