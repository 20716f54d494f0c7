# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A simulated cluster for the restore: what the role etcd_restore does between the real decisions and modules."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import (
    FINISHED,
    OPEN,
    UNDO,
    RestoreError,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import specification
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import etcd_restore_step
from simulation.frame import End, PowerCut, Run, Step, World
from simulation.restore_machine import API, ETCD, LIVE, Data, Machine, simulate_hosts

COPY, ON_HOSTS, JOURNAL = "/var/lib/etcd-restore/copy.db", "/root/etcd.db", f"{LIVE}.restore.json"
# Any file on the controller will do, since only its digest is used.
FILE = Path(__file__)
OLD = Data("old", "old", 5, frozenset({("before", 5)}))
SNAPSHOT = Data("old", hashlib.sha256(FILE.read_bytes()).hexdigest(), 3)
WISHES: dict[str, dict[str, Any]] = {
    "file": {"snapshot": str(FILE)},
    "undo": {"undo": True},
    "newest": {"source": "repository", "snapshot": "newest"},
    "hosts": {"source": "hosts", "snapshot": ON_HOSTS},
    "member": {"source": "member", "member": "b"},
    # With the token that was the latest when the operator first typed it.
    "file again": {"snapshot": str(FILE)},
}
DEFAULTS = {name: option.get("default") for name, option in specification(etcd_restore_step.run).items()}
SILENCE = {"unreachable": True, "msg": "no route to host"}


def simulate_cluster(patch: pytest.MonkeyPatch) -> None:
    """Make the product's code run in a Cluster, with tokens that are the same in every test run."""
    simulate_hosts(patch)
    patch.setattr(etcd_restore_step, "datetime", SimpleNamespace(now=lambda _zone: datetime(2026, 1, 1)))
    patch.setattr(etcd_restore_step, "secrets", SimpleNamespace(token_hex=lambda _size: Machine.here.world.number()))
    patch.setattr(etcd_restore_step, "foreign_host_faults", lambda *_arguments: [])


class Cluster(World):
    """Members and API servers, by default on the same three hosts."""

    commands = tuple(WISHES)

    def __init__(self, members: str = "abc", control_plane: str = "abc") -> None:
        super().__init__()
        self.hosts = sorted({*members, *control_plane})
        self.machines: dict[str, Machine] = {}
        for name in self.hosts:
            units = {unit for unit, names in ((ETCD, members), (API, control_plane)) if name in names}
            Machine.here = self.machines[name] = Machine(name, self, OLD if name in members else None, units)
            self.machines[name].disk[ON_HOSTS] = Data("old", "on the hosts", 2)
        self.members = [self.machines[name] for name in members]
        self.control_plane = list(control_plane)
        self.newest = Data("old", "backup", 4)
        # The cluster that has acknowledged each write.
        self.acknowledged = {("before", 5): "old"}
        self.numbers = 0
        # The calls of modules. The tests in task_order compare them with those of the real role.
        self.noted: list[tuple[str, ...]] = []
        self.again, self.command = "", ""
        self.reached = set(self.hosts)

    def number(self) -> str:
        self.numbers += 1
        return f"{self.numbers:04}"

    # etcd and its clients

    def serving(self) -> list[Machine]:
        """Return the members that have a quorum."""
        running = [one for one in self.members if ETCD in one.running and one.live]
        for first in running:
            same = [one for one in running if one.disk[LIVE].cluster == first.disk[LIVE].cluster]
            if 2 * len(same) > len(self.members):
                return same
        return []

    def has_quorum(self) -> bool:
        return bool(self.serving())

    def replicate(self, write: str = "") -> None:
        serving = self.serving()
        if serving:
            data = max((one.disk[LIVE] for one in serving), key=lambda data: data.revision)
            if write:
                data = replace(data, revision=data.revision + 1, writes=data.writes | {(write, data.revision + 1)})
                self.acknowledged[write, data.revision] = data.cluster
            for one in serving:
                one.disk[LIVE] = data

    def client_writes(self) -> None:
        if any(API in one.running for one in self.machines.values()):
            self.replicate(f"write {self.number()}")

    def boot(self, host: str) -> None:
        self.machines[host].boot()

    def check(self, token: str) -> dict[str, Any]:
        serving = [one for one in self.serving() if one.disk[LIVE].cluster == token and one.name not in self.failing]
        if len(serving) < len(self.members):
            raise RestoreError(f"{len(serving)} of {len(self.members)} members answer")
        return {"disarmed": []}

    # The role

    def run(self, command: str) -> Run:
        if command != self.command:
            self.again = max(self.finished(one) for one in self.members)
        self.command = command
        return self.role(command, {**WISHES[command], **({"again": self.again} if command == "file again" else {})})

    def role(self, command: str, wish: dict[str, Any]) -> Run:
        names = {"members": [one.name for one in self.members], "control_plane": self.control_plane}
        registered = {"answers": "answers", "results": "results", "backups": "backups"}
        given = {**DEFAULTS, **names, **registered, **wish, "cluster": "lab", "confirm": "lab", "state_dir": "/none"}
        hostvars: dict[str, dict[str, Any]] = {name: {} for name in self.hosts}
        task_vars = {"hostvars": hostvars, "ansible_play_hosts_all": self.hosts, "awx_job_id": 1}
        step: dict[str, Any] = {"look": True, "memory": {}, "title": "Inspect all hosts", "hosts": [], "state": ""}
        changes = 0
        while True:
            announced = step["state"] == "stopped" and not self.has_restored(command, wish)
            changes -= sum(one.changes for one in self.machines.values())
            self.take(step, wish, hostvars)
            changes += sum(one.changes for one in self.machines.values())
            if step["look"]:
                self.look(step, wish, hostvars)
            done = Step(f"{step['title']} on {', '.join(step['hosts']) or 'all'}", announced)
            step = etcd_restore_step.Decision({**given, "memory": step["memory"]}, task_vars, False).result()
            if step["over"]:
                break
            yield done
        message = step["msg"] if step.get("failed") else step["notes"][-1]
        untrue = list(self.untrue(message, command, changes, not step.get("failed")))
        yield done
        if step.get("failed"):
            return End(message.startswith("There is no restore to undo"), message, untrue)
        return End(self.start_api_servers(), message, untrue)

    def look(self, step: dict[str, Any], wish: dict[str, Any], hostvars: dict[str, Any]) -> None:
        kept = "latest" if wish.get("undo") else wish["snapshot"] if wish.get("source") == "kept" else ""
        given = {"kept": "" if step.get("giver") else kept, "snapshot": ON_HOSTS if ON_HOSTS in wish.values() else ""}
        for name, one in self.machines.items():
            hostvars[name]["answers"] = SILENCE if name in self.silent else one.look(**given)
        self.reached = set(self.hosts) - self.silent

    def take(self, step: dict[str, Any], wish: dict[str, Any], hostvars: dict[str, Any]) -> None:
        if step.get("find"):
            found = {"id": self.newest.origin, "sha256": self.newest.origin, "revision": 4, "time": "2026"}
            for one in self.members:
                hostvars[one.name]["backups"] = (
                    SILENCE if one.name in self.silent else {"rc": 0, "stdout": json.dumps(found)}
                )
        snapshot = self.snapshot(step, wish) if step["state"] == "staged" else None
        for name in step["hosts"]:
            one = self.machines[name]
            # The last host still gets the step during which it falls silent, but its answer is lost.
            if name not in self.silent or (name == self.hosts[-1] and name in self.reached):
                one.disk.update({COPY: snapshot} if snapshot else {})
                hostvars[name]["results"] = one.take(
                    **{key: step[key] for key in ("state", "token", "run", "source", "revision")},
                    undo=bool(wish.get("undo")),
                    units=[API if step["writers"] else ETCD],
                    snapshot=COPY,
                    members={member.name: f"https://{member.name}:2380" for member in self.members},
                )
                one.disk.pop(COPY, None)
            if name in self.silent:
                hostvars[name]["results"] = SILENCE
        self.reached = set(self.hosts) - self.silent
        self.replicate()

    def snapshot(self, step: dict[str, Any], wish: dict[str, Any]) -> Data | None:
        """Return what obtain.yml provides."""
        if not step["giver"]:
            return {"repository": self.newest, "hosts": self.members[0].disk[ON_HOSTS]}.get(
                wish.get("source", ""), SNAPSHOT
            )
        data = self.machines[step["giver"]].disk.get(f"{LIVE}.before-{step['kept']}" if step["kept"] else LIVE)
        if not data or step["giver"] in self.silent:
            return None
        return replace(data, origin=f"{'kept' if step['kept'] else 'member'} {data.cluster} {step['token']}")

    def start_api_servers(self) -> bool:
        """The role's last tasks, which no claim guards."""
        try:
            for one in (self.machines[name] for name in self.control_plane if name not in self.silent):
                if API not in one.running:
                    self.before_write(one.name)
                    one.running.add(API)
                    one.enabled.add(API)
        except OSError, PowerCut:
            return False
        return self.has_quorum() and not self.silent

    # What is true

    def journal(self, one: Machine) -> dict[str, Any]:
        return json.loads(one.disk.get(JOURNAL, '{"phase": "", "token": "", "former": ""}'))

    def finished(self, one: Machine) -> str:
        journal = self.journal(one)
        return str(journal["token"] if journal["phase"] == FINISHED else journal["former"])

    def is_wanted(self, command: str, data: Data, again: str) -> bool:
        if command == "undo":
            return data.cluster.startswith(UNDO)
        if command == "member":
            return data.origin.startswith(command)
        origins = {"newest": self.newest.origin, "hosts": self.members[0].disk[ON_HOSTS].origin}
        return data.origin == origins.get(command, SNAPSHOT.origin) and data.cluster != again

    def has_restored(self, command: str, wish: dict[str, Any]) -> bool:
        """Return whether clients use what this command restores, so that nobody expects it to stop the cluster."""
        clients = any(API in one.running for one in self.machines.values())
        return any(
            self.is_wanted(command, one.disk[LIVE], wish.get("again", ""))
            and (clients or self.finished(one) == one.disk[LIVE].cluster)
            for one in self.serving()
        )

    def lost(self) -> list[str]:
        folders = [
            data
            for one in self.members
            for path, data in one.disk.items()
            if path == LIVE or path.startswith(f"{LIVE}.before-")
        ]
        return [write[0] for write in self.acknowledged if not any(write in data.writes for data in folders)]

    def unwell(self) -> Iterator[str]:
        """Yield what is stopped or unfinished."""
        yield from (f"{name} is not running" for name, one in self.machines.items() if one.running != one.units)
        yield from (f"{name} is not enabled" for name, one in self.machines.items() if one.enabled != one.units)
        yield from (f"{one.name} is unfinished" for one in self.members if self.journal(one)["phase"] in OPEN)
        if len(self.serving()) < len(self.members):
            yield "not all members serve the same data"
            return
        live = self.members[0].disk[LIVE]
        brought_back = live.origin.split()[1] if live.origin.startswith("kept") else ""
        for write, cluster in self.acknowledged.items():
            if cluster in (live.cluster, brought_back) and write not in live.writes:
                yield f"{write[0]} is not in the cluster"

    def copies(self, *tokens: str) -> list[str]:
        """Return the copies of the secrets that no message announces, of these restores or of any."""
        prefixes = tuple(f"{LIVE}.{kind}-{token}" for kind in ("restore", "undone") for token in tokens or [""])
        return [f"{one.name} has {path}" for one in self.members for path in one.disk if path.startswith(prefixes)]

    def short_of_goal(self, command: str) -> list[str]:
        return self.short_of(command, self.again if command == "file again" else "") + self.copies()

    def short_of(self, command: str, again: str) -> list[str]:
        found = list(self.unwell())
        if found:
            return found
        live = self.members[0].disk[LIVE]
        # To undo a restore that did not finish is to keep the data from before it.
        undone = command == "undo" and any(self.journal(one)["token"] != live.cluster for one in self.members)
        return [] if undone or self.is_wanted(command, live, again) else [f"{live} is live"]

    def untrue(self, message: str, command: str, changes: int, ok: bool) -> Iterator[str]:
        """Yield what is wrong with the last message of a run. changes: how many the run has made."""
        if ok:
            yield from self.short_of(command, "")
        if re.search("Nothing was stopped or changed|There is no restore", message) and changes:
            yield "the run has changed services or data"
        clusters = [one.live.cluster if one.live else "" for one in self.members]
        if "was rolled back" in message and len(set(clusters)) > 1:
            yield f"the members have the data of {clusters}"
        if "was rolled back" in message:
            yield from (fault for fault in self.unwell() if "unfinished" in fault or "all services" in message)
        for names in re.findall(r"old data is live on ([a-z, ]+)\.", message):
            yield from (name for name in names.split(", ") if self.journal(self.machines[name])["phase"] in OPEN)
        restored = max(map(clusters.count, set(clusters) - {"old", ""}), default=0)
        if "is live and stays" in message and 2 * restored <= len(clusters):
            yield f"the members have the data of {clusters}"

    def state(self) -> object:
        return [(dict(one.disk), set(one.running), set(one.enabled), one.changes) for one in self.machines.values()]
