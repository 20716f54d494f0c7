# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The directory of local volumes must have nothing to do with those of the cluster's components."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from posixpath import normpath

from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import records
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import (
    Fault,
    Variables,
    shown,
    together,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory, members_of

DIRECTORY = "local_storage_directory"
OF_ETCD = ("etcd_data_dir", "etcd_snapshot_dir", "etcd_backup_folder", "etcd_restore_folder")


def storage_faults(inputs: Mapping[str, Variables], shared: Variables, inventory: Inventory) -> Iterator[Fault]:
    """Yield each directory that is in that of volumes, or contains it. inputs: those of roles that each host sets."""
    if shared.get("plainkube_storage") is not True:
        return
    nodes = {name: inputs[name] for name in members_of(inventory, shared, "control_plane", "workers")}
    etcd_hosts = members_of(inventory, shared, "etcd")
    fixed = [path for record in records().values() for path in record.get("cleanup", {}).get("folders", ())]
    overlaps: dict[tuple[str, str], list[str]] = {}
    for host, given in nodes.items():
        own = [str(given[name]) for name in OF_ETCD if name in given and host in etcd_hosts]
        if DIRECTORY in given:
            for other in [path for path in own + fixed if _overlap(str(given[DIRECTORY]), path)][:1]:
                overlaps.setdefault((str(given[DIRECTORY]), other), []).append(host)
    for (directory, other), hosts in overlaps.items():
        problem = f"overlaps with {other}, which the cluster uses and a reset removes"
        remedy = "Choose a directory that is only for volumes. Existing volumes stay where they are."
        yield Fault(together(hosts, nodes), DIRECTORY, shown(directory), problem, remedy)


def _overlap(path: str, pattern: str) -> bool:
    return all(map(fnmatchcase, *(filter(None, normpath(one).split("/")) for one in (path, pattern)), strict=False))
