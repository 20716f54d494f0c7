# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the operator asks for when restoring etcd, and what is wrong with it before any host is contacted."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import PurePosixPath

SOURCES = ("controller", "hosts", "member", "repository", "kept")


@dataclass(frozen=True)
class RestoreOptions:
    """The request. source: one of SOURCES. snapshot: a path, or a name from the backups or the hosts.

    folder: on the hosts, for copies of the snapshot; it is removed at the end.
    members, nodes: the hosts of the run. absent: members in the cluster's record that the inventory lacks.
    left_out: etcd and control-plane hosts that this run does not include.
    """

    cluster: str
    confirm: str
    members: tuple[str, ...]
    nodes: tuple[str, ...] = ()
    absent: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()
    lost_nodes: tuple[str, ...] = ()
    source: str = "controller"
    snapshot: str = ""
    cluster_id: str = ""
    member: str = ""
    undo: bool = False
    folder: str = ""

    @property
    def what(self) -> str:
        """Return what replaces the data of etcd."""
        if self.undo:
            return "the data from before the latest restore"
        if self.source == "member":
            return f"the data of the member {self.member or '(not set)'}"
        if self.source == "repository":
            return f"the backup {self.snapshot}" if self.snapshot else "the newest backup"
        if self.source == "kept":
            return f"the data that the restore {self.snapshot or '(not set)'} kept"
        return f"the snapshot {self.snapshot or '(not set)'}"

    def announcement(self) -> str:
        """Return what the run is about to do."""
        return (
            f"This replaces the data of etcd on {', '.join(self.members)} (cluster {self.cluster}) with {self.what}. "
            "API servers, controllers and etcd are stopped meanwhile. Everything written to etcd after that data was "
            "saved disappears from the cluster; the current data is kept on the hosts. Try it with --check first."
        )

    def if_lost(self, hosts: Iterable[str]) -> str:
        """Return how to restore without these hosts."""
        names = ",".join(sorted({*self.lost_nodes, *hosts}))
        return f"If they are lost, make sure that they are powered off, and add -e etcd_restore_lost_nodes={names}"

    def faults(self, check: bool = False) -> Iterator[str]:
        """Yield everything that is wrong with the request. check: with --check no confirmation is needed."""
        if not check and self.confirm != self.cluster:
            found = f" (not confirm={self.confirm})" if self.confirm else ""
            yield f"Confirm with the name of the cluster: -e confirm={self.cluster}{found}"
        if self.left_out:
            yield (
                f"A restore needs the whole cluster, but this run leaves out {', '.join(self.left_out)}: run it "
                "without --limit"
            )
        if here := sorted(set(self.nodes) & set(self.lost_nodes)):
            yield (
                f"etcd_restore_lost_nodes: {', '.join(here)} is in the inventory. Only the playbook "
                "plainkube.cluster.restore_etcd can leave such a host out"
            )
        if dropped := sorted(set(self.absent) - set(self.lost_nodes)):
            yield (
                f"The etcd members {', '.join(dropped)} are not in the inventory, and would go on with the old data. "
                f"Add their hosts. {self.if_lost(dropped)}"
            )
        if self.undo:
            return
        if self.source == "member" and self.member not in self.members:
            yield (
                f"etcd_restore_from_member: {self.member or '(not set)'} is not an etcd host. The etcd hosts are "
                f"{', '.join(self.members)}"
            )
        if (
            self.source == "hosts"
            and self.folder
            and PurePosixPath(self.folder) in PurePosixPath(self.snapshot).parents
        ):
            yield (
                f"etcd_restore_snapshot: {self.snapshot} is in {self.folder}, which a restore removes at its end. "
                "Move the snapshot to another folder"
            )
        if self.source in ("controller", "hosts", "kept") and not self.snapshot:
            hint = {"kept": "TOKEN", "hosts": "PATH"}.get(
                self.source, "PATH for a file on the controller, the ID or time of a backup, or newest"
            )
            yield f"Name the snapshot to restore: -e etcd_restore_snapshot={hint}"
