# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A simulated host for the modules etcd_restore and etcd_restore_info.

The modules, the journal, the claim and the order of the renames are real. The disk, systemd and etcd are simulated.
"""

from __future__ import annotations

import contextlib
import errno
from collections.abc import Iterator
from dataclasses import dataclass, replace
from types import SimpleNamespace
from typing import Any, ClassVar

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import host_control, restore_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import restore as plan
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import (
    RestoreError,
    layout,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host import units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Unit, UnitError
from ansible_collections.plainkube.cluster.plugins.modules import etcd_restore, etcd_restore_info
from simulation.frame import PowerCut

ETCD, API = "etcd.service", "kube-apiserver.service"
LIVE = "/var/lib/etcd"
FOLDER = "a folder"
UNITS = {True: Unit(load="loaded", active="active"), False: Unit(load="loaded", active="inactive")}
TOOL = plan.Tool("etcdutl", (3, 7), True)
DEFAULTS = {
    module: {name: option.get("default") for name, option in module.ARGUMENTS.items()}
    for module in (etcd_restore, etcd_restore_info)
}


@dataclass(frozen=True)
class Data:
    """A data folder or a snapshot. cluster: the token of the restore that made it. origin: the snapshot's digest.

    writes: names and revisions.
    """

    cluster: str
    origin: str
    revision: int
    writes: frozenset[tuple[str, int]] = frozenset()

    def written_after(self, revision: int) -> list[bytes]:
        return [name.encode() for name, at in self.writes if at > revision]


class Machine:
    """A host with a member, an API server, or both. disk: a text, Data or FOLDER for each path."""

    # The host on which a module is running.
    here: ClassVar[Machine]

    def __init__(self, name: str, world: Any, data: Data | None, units: set[str]) -> None:
        self.name, self.world, self.units = name, world, units
        self.disk: dict[str, Any] = {LIVE: data} if data else {}
        self.running, self.enabled = set(units), set(units)
        # How often a service or the live data was changed.
        self.changes = 0

    @property
    def live(self) -> Data | None:
        return self.disk.get(LIVE)

    def boot(self) -> None:
        self.running = {unit for unit in self.enabled if unit != ETCD or self.live}

    def options(self, module: Any, given: dict[str, Any]) -> dict[str, Any]:
        Machine.here = self
        own = {"member": ETCD in self.units, "unit": ETCD, "writers": [API] if API in self.units else []}
        return {**DEFAULTS[module], **own, "name": self.name, **given}

    def look(self, **given: Any) -> dict[str, Any]:
        """Return the result of etcd_restore_info."""
        self.world.noted.append((self.name, "look"))
        answer = etcd_restore_info.gather(self.options(etcd_restore_info, given))
        del answer["identity"]
        return answer

    def take(self, **given: Any) -> dict[str, Any]:
        """Return the result of etcd_restore."""
        self.world.noted.append((self.name, given["state"], *given.get("units", ())))
        module: Any = SimpleNamespace(params=self.options(etcd_restore, given), check_mode=False, warn=len)
        try:
            return etcd_restore.Restore(module).run()
        except (PlainkubeError, OSError) as error:
            return {"failed": True, "msg": str(error)}
        except PowerCut:
            return {"unreachable": True, "msg": "the connection was closed"}

    # What the modules call

    def write(self, path: str, content: Any) -> None:
        self.world.before_write(self.name)
        self.disk[path] = content

    def read(self, path: str) -> Any:
        path = path.removesuffix("/member/snap/db")
        if path not in self.disk:
            raise FileNotFoundError(errno.ENOENT, "No such file or directory")
        return self.disk[path]

    def rename(self, source: str, target: str) -> None:
        content = self.read(source)
        self.world.before_write(self.name, needs_space=False)
        assert target not in self.disk, f"{target} would be overwritten"
        assert LIVE not in (source, target) or ETCD not in self.running, "the data of a running member is moved"
        self.changes += LIVE in (source, target)
        self.disk[target] = content
        del self.disk[source]

    def remove(self, folder: str) -> None:
        for path in [path for path in self.disk if f"{path}/".startswith(f"{folder}/")][::-1]:
            self.world.before_write(self.name, needs_space=False)
            del self.disk[path]

    def systemctl(self, verb: str, names: list[str], *_timeout: float, wait: bool = True) -> None:
        try:
            self.world.before_write(self.name, needs_space=verb == "enable")
        except OSError as error:
            raise UnitError(f"systemctl {verb}: {error}") from error
        assert verb != "start" or ETCD not in names or self.live, "a member starts without data"
        units = self.enabled if verb in ("enable", "disable") else self.running
        before = len(units)
        (units.update if verb in ("enable", "start") else units.difference_update)(names)
        self.changes += len(units) != before

    def etcdutl(self, command: list[str], _deadline: float) -> Any:
        flags = dict(word.split("=", 1) for word in command if "=" in word)
        snapshot = self.read(command[3])
        revision = snapshot.revision + int(flags["--bump-revision"])
        self.write(flags["--data-dir"], replace(snapshot, cluster=flags["--initial-cluster-token"], revision=revision))
        return SimpleNamespace(rc=0)

    def prove(self, path: str, _raw: bool) -> Any:
        if path not in self.disk:
            raise RestoreError(f"cannot read {path}: No such file or directory")
        data = self.disk[path]
        same = {"size": 1, "key_count": 1, "entries": 1, "storage_version": "3.7.0", "alarms": [], "members": []}
        return SimpleNamespace(digest=data.origin, revision=data.revision, **same)

    def ask(self, _connection: Any) -> dict[str, Any]:
        return {"cluster_id": self.live.cluster, "revision": self.live.revision} if self.live else {}


class OnDisk(str):
    """The part of pathlib.Path that the modules use."""

    def __new__(cls, *parts: str) -> OnDisk:
        return super().__new__(cls, "/".join(parts))

    def read_text(self, encoding: str) -> str:
        return str(Machine.here.read(self))

    def is_file(self) -> bool:
        return self.removesuffix("/member/snap/db") in Machine.here.disk

    def mkdir(self, _mode: int) -> None:
        Machine.here.write(str(self), FOLDER)

    def rename(self, target: str) -> None:
        Machine.here.rename(str(self), target)

    def iterdir(self) -> Iterator[str]:
        return iter([path for path in Machine.here.disk if path.rpartition("/")[0] == self])

    @property
    def parent(self) -> str:
        return self.rpartition("/")[0]


def simulate_hosts(patch: pytest.MonkeyPatch) -> None:
    """Make the modules run on Machine.here."""

    def on_host(method: str) -> Any:
        return lambda *arguments, **named: getattr(Machine.here, method)(*arguments, **named)

    def database(path: str, complete: bool = True) -> Any:
        return contextlib.nullcontext(Machine.here.read(path))

    files = {
        "Path": OnDisk,
        "open_database": database,
        "write_atomically": lambda path, content, _mode: Machine.here.write(path, content.decode()),
    }
    replaced: dict[Any, dict[str, Any]] = {
        restore_io: {
            **files,
            "os": SimpleNamespace(getpid=lambda: 1, path=SimpleNamespace(lexists=lambda path: OnDisk(path).is_file())),
            "find_layout": lambda data_dir, token: layout(data_dir, False, token),
            "in_use": lambda _database: ETCD in Machine.here.running,
            "restore_lock": lambda *_arguments: contextlib.nullcontext(),
            "remove": on_host("remove"),
            "run_command": on_host("etcdutl"),
            "prove": on_host("prove"),
            "read_manifest": lambda _path: {},
            "inspect_host": lambda *_arguments: plan.HostResources(LIVE, 10**12, (3, 7), TOOL),
            "check_cluster": lambda _connection, journal, _deadline: Machine.here.world.check(journal.token),
            **dict.fromkeys(("sync_directory", "find_owner", "_hand_over", "read_copy"), lambda *_arguments: None),
        },
        plan: {"copy_faults": lambda *_arguments: []},
        host_control: {**files, "ask": on_host("ask")},
        units_io: {
            "show": lambda names: {name: UNITS[name in Machine.here.running] for name in names},
            "systemctl": on_host("systemctl"),
        },
        etcd_restore: {"connection_from": lambda _params: None},
        etcd_restore_info: {
            "Path": OnDisk,
            "digest_of": lambda path: SimpleNamespace(file=Machine.here.read(path).origin),
            **dict.fromkeys(("connection_from", "replace_refusal", "identity"), lambda *_arguments: None),
        },
    }
    for module, names in replaced.items():
        for name, stand_in in names.items():
            patch.setattr(module, name, stand_in)
