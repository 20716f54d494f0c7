# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each way in which a change can end, with real files and journals and a stand-in for systemd."""

from __future__ import annotations

import os
from dataclasses import replace
from functools import partial
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import restarts, transaction
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import checks
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.results import Result
from ansible_collections.plainkube.cluster.plugins.module_utils._host import run_lock, undo, units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import completed
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import (
    Change,
    Clock,
    Moment,
    Unit,
    UnitError,
)

SECOND = 1_000_000
RUN = {"id": "mine", "who": "me", "begins": True, "number": 0}
HEALTHY = "was rolled back to its previous files and versions and is healthy"
KEPT = "was not rolled back and keeps its new files and versions"


class Host:
    """Runs web.service. Its configuration decides what the process does: bad, crash, flap, or anything else."""

    def __init__(self, folder):
        self.conf, self.link, self.undo = folder / "conf", folder / "web", str(folder / "undo")
        self.time, self.calls, self.read = 0, [], {}
        self.passing = {"gate": True, "cluster": True, "older": True, "node": True}
        self.written = {}
        self.conf.write_text("good")
        self.link.symlink_to("/opt/web/1.2.3/web")
        self.changed(str(self.conf))
        self.units = {}
        self.start("web.service")

    def sleep(self, _seconds=1):
        self.time += SECOND
        if (
            self.read.get("web.service") == "flap"
            and self.time - self.units["web.service"].main_start.realtime > 3 * SECOND
        ):
            self.start("web.service", self.units["web.service"].crashes + 1)

    def changed(self, path):
        text = self.conf.read_text()
        if self.written.get(path, ("",))[0] != text:
            self.written[path] = (text, self.time)
            self.sleep()
        return Change(path, self.written[path][1])

    def start(self, name, crashes=0):
        self.sleep() if not crashes else None
        self.read[name] = self.conf.read_text()
        since = Moment(self.time, self.time)
        unit = Unit(
            "loaded", "active", "running", "enabled", crashes=crashes, invocation=str(self.time), main_start=since
        )
        self.units[name] = (
            replace(unit, active="activating", sub="start", crashes=3) if self.read[name] == "crash" else unit
        )

    def systemctl(self, verb, names, *_timeout, **_wait):
        if verb != "reset-failed":
            self.calls.append(f"{verb} {names[0].removesuffix('.service')}")
        if verb in ("start", "restart"):
            self.start(names[0])

    def attempt(self, definition):
        name = definition["path"]
        if name in self.passing:
            ok = self.passing[name]
            return Result(ok(self) if callable(ok) else ok, f"{name} says no", name)
        return Result(self.read["web.service"] != "bad", "500: no backend", name)

    def order(self, content, more=(), link="", **unit):
        plain = {"inputs": [str(self.conf)], "state": "started", "enabled": None, "reload": False}
        owner = {"owner": str(os.getuid()), "group": str(os.getgid()), "mode": "0644"}
        same = content == self.conf.read_text()
        return {
            "component": "web",
            "run": "mine",
            "files": [] if same else completed([{"path": str(self.conf), "content": content, **owner}]),
            "certificates": [],
            "attributes": [],
            "links": {str(self.link): f"/opt/web/{link}/web"} if link else {},
            "units": [{"name": "web", "ready": ["own"], **plain, **unit}, *({"name": name, **plain} for name in more)],
            "interrupts": {} if same else {"web.service": ["conf changes"]},
            "definitions": {name: {"type": "file", "path": name} for name in ("own", *self.passing)},
            "deadline": 20,
            "wait": True,
        }

    def change(self, *arguments, **options):
        """Return the message of a change, empty if it succeeded."""
        try:
            transaction.Switch(self.order(*arguments, **options)).run()
        except (transaction.SwitchError, UnitError, run_lock.SupersededError) as error:
            return str(error)
        return ""

    @property
    def left(self):
        return self.conf.read_text(), undo.unfinished(self.undo)


@pytest.fixture
def host(monkeypatch, tmp_path):
    host = Host(tmp_path)
    journal = ["Starting web.service", "Error: no such backend", "web.service: Main process exited, code=exited"]
    functions = ("unfinished", "save", "restore", "forget", "converted")
    for module, attribute, value in (
        (units_io, "show", lambda names: {name: host.units.get(name, Unit()) for name in names}),
        (units_io, "clock", lambda: Clock(host.time, host.time)),
        (units_io, "newest_change", host.changed),
        (units_io, "systemctl", host.systemctl),
        (units_io, "daemon_reload", lambda: host.calls.append("daemon-reload")),
        (units_io, "kill", lambda _names: host.calls.append(f"kill {host.link.readlink().parent.name}")),
        (units_io, "journal", lambda _unit: journal),
        (restarts, "time", SimpleNamespace(monotonic=lambda: host.time / SECOND, sleep=host.sleep)),
        (restarts, "wait_for", lambda chosen, _seconds: {name: host.attempt(one) for name, one in chosen.items()}),
        (
            transaction,
            "undo",
            SimpleNamespace(**{name: partial(getattr(undo, name), directory=host.undo) for name in functions}),
        ),
    ):
        monkeypatch.setattr(module, attribute, value)
    monkeypatch.setenv(run_lock.PLACE_VARIABLE, str(tmp_path / "claim"))
    run_lock.acquire(RUN)
    return host


def only_before_the_restart(host):
    return not host.calls


def test_a_good_change_leaves_no_journal(host):
    assert host.change("better", before_restart=["gate"], cluster_ready=["cluster"]) == ""
    assert (host.left, host.calls) == (("better", []), ["restart web"])


@pytest.mark.parametrize(
    ("content", "first", "second"),
    [
        ("bad", "web.service: 500: no backend", "did not become ready within 20 s after its restart"),
        ("crash", "web.service: Error: no such backend", "did not become ready after its restart"),
        ("flap", "web.service: Error: no such backend", "did not stay ready after its restart"),
    ],
)
def test_a_bad_change_is_rolled_back_and_its_cause_comes_first(host, content, first, second):
    lines = host.change(content, before_restart=["gate"]).splitlines()
    assert lines[0] == first and second in lines[1] and HEALTHY in lines[-1]
    assert (host.left, host.calls) == (("good", []), ["restart web", "daemon-reload", "restart web"])
    assert host.read["web.service"] == "good"


def test_a_component_that_never_ran_has_nothing_to_return_to(host):
    host.units["web.service"] = Unit("loaded", unit_file="enabled")
    assert "rolled back" not in host.change("bad")
    assert host.left == ("bad", [])


def test_a_unit_that_is_new_is_stopped_and_disabled_again(host):
    assert HEALTHY in host.change("new", more=["extra"])
    assert [call for call in host.calls if "extra" in call] == ["disable extra", "stop extra"]


def test_a_closed_gate_changes_nothing(host):
    host.passing["gate"] = False
    assert "was left alone" in host.change("better", before_restart=["gate"])
    assert (host.left, host.calls) == (("good", []), [])


def test_a_gate_that_closes_after_the_files_were_written_costs_no_restart(host):
    host.passing["gate"] = lambda host: host.conf.read_text() == "good" and not host.calls
    assert HEALTHY in host.change("better", before_restart=["gate"])
    assert (host.left, host.calls) == (("good", []), ["daemon-reload"])


def test_a_process_without_a_gate_restarts_so_that_the_next_run_has_nothing_to_do(host, monkeypatch):
    def fail(_links):
        host.changed(str(host.conf))
        raise OSError(30, "Read-only file system")

    monkeypatch.setattr(transaction.artifacts_io, "set_links", fail)
    assert HEALTHY in host.change("better")
    assert host.calls == ["daemon-reload", "restart web"]


def test_a_process_that_never_read_the_new_files_is_checked_all_the_same(host):
    host.read["web.service"] = "bad"
    host.passing["gate"] = lambda host: host.conf.read_text() == "good"
    assert "but is not healthy with them either" in host.change("better", before_restart=["gate"])


def test_a_rollback_asks_the_gate_and_the_next_run_finishes_it(host):
    host.passing["gate"] = only_before_the_restart
    message = host.change("bad", before_restart=["gate"])
    assert KEPT in message and "gate says no" in message
    assert (host.left, host.calls) == (("bad", ["web"]), ["restart web"])
    assert KEPT in host.change("bad", before_restart=["gate"])
    host.passing["gate"] = True
    assert HEALTHY in host.change("bad", before_restart=["gate"])
    assert (host.left, host.read["web.service"]) == (("good", []), "good")


def test_a_gate_that_closes_during_the_rollback_keeps_the_process(host):
    host.passing["gate"] = lambda host: "daemon-reload" not in host.calls
    assert "is not healthy with them either: web.service needs a restart" in host.change(
        "bad", before_rollback=["gate"]
    )
    assert (host.left, host.calls.count("restart web")) == (("good", []), 1)


def test_a_rollback_has_a_gate_of_its_own(host):
    host.passing["gate"] = only_before_the_restart
    assert HEALTHY in host.change("bad", before_restart=["gate"], before_rollback=["cluster"])


def test_a_process_that_is_still_starting_needs_the_gate_but_one_that_crashes_does_not(host, monkeypatch):
    host.passing["gate"] = only_before_the_restart
    assert HEALTHY in host.change("crash", before_restart=["gate"])
    host.calls.clear()

    def hang(name, crashes=0):
        host.units[name] = replace(host.units[name], active="activating", sub="start", invocation="next", crashes=0)

    monkeypatch.setattr(host, "start", hang)
    assert KEPT in host.change("slow", before_restart=["gate"])


def test_a_process_that_was_reloaded_needs_the_gate(host):
    host.read["web.service"] = "bad"
    host.passing["gate"] = only_before_the_restart
    assert KEPT in host.change("other", reload=True, before_restart=["gate"])
    assert host.calls == ["reload web"]


def test_a_process_that_restarted_by_itself_with_the_new_files_is_rolled_back(host):
    def crash_and_close(host):
        if host.conf.read_text() == "better" and host.read["web.service"] == "good":
            host.start("web.service")
            return False
        return True

    host.passing["gate"] = crash_and_close
    assert HEALTHY in host.change("better", before_restart=["gate"])
    assert host.read["web.service"] == "good"


def test_the_fault_of_another_member_is_no_reason_to_roll_back(host):
    host.passing["cluster"] = False
    assert "keeps the change, but the cluster did not become healthy" in host.change(
        "better", cluster_ready=["cluster"]
    )
    assert (host.left, host.calls) == (("better", []), ["restart web"])
    assert host.change("better", cluster_ready=["cluster"]) == ""
    undo.save("web", [str(host.conf)], host.undo)
    assert "keeps the change" in host.change("better", cluster_ready=["cluster"])


@pytest.mark.parametrize(
    ("version", "proof", "back"),
    [
        ("1.2.4", [], True),
        ("1.3.0", [], False),
        ("1.3.0", ["older"], True),
        ("1.3.0", ["gate"], False),
        ("1.1.9", [], True),
    ],
)
def test_a_program_that_may_have_converted_its_data_stays(host, version, proof, back):
    host.passing["gate"] = False
    message = host.change("crash", link=version, converters=[str(host.link)], before_downgrade=proof)
    assert host.link.readlink().parent.name == ("1.2.3" if back else version)
    assert (HEALTHY if back else "web 1.3.0 may have converted its data, which 1.2.3 cannot read") in message
    assert [call for call in host.calls if "kill" in call] == ["kill 1.3.0"] * (proof == ["older"])


def test_a_program_that_was_never_started_has_converted_nothing(host):
    host.passing["gate"] = lambda host: host.conf.read_text() == "good"
    assert HEALTHY in host.change("better", link="1.3.0", converters=[str(host.link)], before_restart=["gate"])
    assert host.link.readlink().parent.name == "1.2.3"


def test_a_rollback_that_fails_says_so_and_keeps_its_journal(host, monkeypatch):
    def full(*_arguments):
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(transaction.undo, "restore", full)
    message = host.change("bad")
    assert "The rollback failed too" in message and "No space left" in message and "was rolled back" not in message
    assert host.left == ("bad", ["web"])
    monkeypatch.setattr(checks, "undo", SimpleNamespace(**vars(transaction.undo), FOLDER="/undo"))
    found = checks.attempt({"type": "changes_finished"})
    assert (found.ok, found.seen) == (False, "unfinished: web") and found.advice.endswith("rm -r /undo/web")


def test_the_next_boot_does_not_undo_a_repair_by_hand(host):
    host.conf.write_text("bad")
    host.changed(str(host.conf))
    host.start("web.service")
    assert "but is not healthy with them either" in host.change("crash")
    assert host.left == ("bad", [])


@pytest.mark.parametrize(("content", "left"), [("better", "better"), ("bad", "good"), ("crash", "good")])
def test_a_change_that_was_cut_off_is_checked_before_its_copies_go(host, content, left):
    undo.save("web", [str(host.conf)], host.undo)
    host.conf.write_text(content)
    host.changed(str(host.conf))
    host.start("web.service")
    assert bool(host.change(content)) == (left == "good")
    assert (host.left, host.read["web.service"]) == ((left, []), left)


def test_a_node_that_was_ready_has_to_be_ready_again(host):
    host.passing["node"] = lambda host: host.read["web.service"] == "good"
    message = host.change("better", stays_ready=["node"])
    assert message.startswith("web.service: node says no") and HEALTHY in message
    host.passing["node"] = False
    assert host.change("better", stays_ready=["node"]) == ""


def test_a_run_that_was_followed_at_the_gate_changes_nothing(host):
    host.passing["gate"] = lambda _host: run_lock.acquire({**RUN, "id": "later", "who": "Somebody"}) is None
    assert host.change("better", before_restart=["gate"]).startswith("Somebody has started another run")
    assert (host.left, host.calls) == (("good", []), [])


def test_after_a_reboot_only_units_without_a_gate_restart(host):
    (host.conf.parent / "claim").unlink()
    assert "has rebooted during the run" in host.change("better", before_restart=["gate"])
    assert host.change("better") == ""


def test_a_command_line_that_the_program_refuses_stops_nothing(host, monkeypatch):
    monkeypatch.setattr(transaction.command_trial, "refusal", lambda *_arguments: "Error: unknown flag: --x")
    assert host.change("better", trial=["--version"]).startswith("web.service: Error: unknown flag: --x\n")
    assert (host.left, host.calls) == (("good", []), [])


def together(host, monkeypatch, third):
    """Change the configuration of three components. Return the message, and what their units have read."""
    confs = {f"{name}.service": host.conf.with_name(name) for name in ("first", "second", "third")}
    start = host.start

    def starting(unit):
        start(unit)
        host.read[unit] = confs[unit].read_text()

    def changed(path):
        unit = f"{os.path.split(path)[1]}.service"
        return Change(path, 0 if host.read[unit] == confs[unit].read_text() else host.time + SECOND)

    monkeypatch.setattr(host, "start", starting)
    monkeypatch.setattr(units_io, "newest_change", changed)
    switches = []
    for (unit, conf), content in zip(confs.items(), ("better", "better", third)):
        conf.write_text("good")
        host.start(unit)
        host.passing.setdefault(unit, lambda host, unit=unit: host.read[unit] != "bad")
        order = host.order(content, name=unit, ready=[unit], inputs=[str(conf)])
        order["files"][0]["path"] = str(conf)
        switches.append(transaction.Switch({**order, "component": conf.name, "interrupts": {unit: ["conf changes"]}}))
    try:
        transaction.transaction(switches)
    except transaction.SwitchError as error:
        return str(error), [host.read[unit] for unit in confs]
    return "", [host.read[unit] for unit in confs]


def test_components_restart_in_order_and_share_the_time_that_proves_them(host, monkeypatch):
    assert together(host, monkeypatch, "better") == ("", ["better"] * 3)
    assert (host.calls, undo.unfinished(host.undo)) == (["restart first", "restart second", "restart third"], [])
    assert host.time - host.units["first.service"].main_start.realtime < 2 * restarts.STAY_SECONDS * SECOND


def test_a_broken_third_component_restores_the_first_two(host, monkeypatch):
    message, read = together(host, monkeypatch, "bad")
    assert (message.count(HEALTHY), read, undo.unfinished(host.undo)) == (1, ["good"] * 3, [])


def test_a_first_component_that_fails_late_restores_the_others(host, monkeypatch):
    host.passing["first.service"] = lambda host: {host.read["first.service"], host.read["third.service"]} != {"better"}
    message, read = together(host, monkeypatch, "better")
    assert (message.count(HEALTHY), read) == (1, ["good"] * 3)


def test_a_component_that_does_not_recover_does_not_keep_the_others_from_returning(host, monkeypatch):
    host.passing["first.service"] = lambda host: host.read["first.service"] == "better"
    message, read = together(host, monkeypatch, "bad")
    assert ("is not healthy with them either" in message, read) == (True, ["good"] * 3)


def test_a_process_that_has_failed_its_check_restarts_although_no_file_changes(host):
    host.read["web.service"] = "bad"
    assert host.change("good", failed=["it has failed the check own"]) == ""
    assert (host.left, host.calls) == (("good", []), ["restart web"])


def test_a_restart_that_does_not_help_is_not_repeated(host):
    host.passing["own"] = False
    assert "did not become ready" in host.change("good", failed=["it has failed the check own"])
    assert host.calls.count("restart web") == 1
