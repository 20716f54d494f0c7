# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The inputs that name a directory on hosts, and where they may point.

The validation applies these rules to what the inventory says, and preflight to where that leads on each host.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from .._components.records import records
from .faults import Fault, Variables, shown, together
from .groups import Inventory, members_of

# ProtectHome and PrivateTmp in plugin_utils/_text/sandbox.py.
HIDDEN = ("/home", "/root", "/run/user", "/tmp", "/var/tmp")
VOLATILE = ("/dev", "/proc", "/run", "/sys", "/tmp", "/var/run", "/var/tmp")
# Without the characters that patterns and Ansible's type path replace.
WELL_FORMED = re.compile(r"(/(?!\.\.?(/|$))[^/*?\[$\\]+)+(?<! )/?")
DATA, WORK, METRICS, REPOSITORY = "data", "work", "metrics", "repository"
TEXTFILES = "/var/lib/prometheus/node-exporter"
COLLECTED = "kube_metrics_textfile_directory"
NODES = ("control_plane", "workers")


class Directory(NamedTuple):
    """What the cluster does with a directory."""

    default: str
    # Only hosts with this component use it.
    component: str
    # Directories may only overlap if this is the same.
    content: str
    not_below: tuple[str, ...] = HIDDEN + VOLATILE
    # Who must reach it, besides root.
    user: str = ""
    # Patterns of the names that the cluster replaces or deletes in it. Somebody else's must not match.
    names: tuple[str, ...] = ()
    # A name in it which shows that the cluster already uses it.
    proof: str = ""


# "work" is only for root, and each of its users has its own names.
DIRECTORIES = {
    "etcd_data_dir": Directory("/var/lib/etcd", "etcd", DATA, user="etcd", names=("*",), proof="member"),
    "etcd_snapshot_dir": Directory("/var/lib/etcd-snapshots", "etcd", WORK, VOLATILE),
    "etcd_restore_folder": Directory("/var/lib/etcd-restore", "etcd", WORK, ()),
    "etcd_backup_folder": Directory(
        "/var/lib/etcd-backup",
        "etcd-backup",
        WORK,
        names=("snapshots", "stage", "rehearsal", "backup.json", "check.json", "rehearsal.json", "repository.json"),
        proof=".stage.lock",
    ),
    "twin_directory": Directory("/var/lib/etcd-backup", "kube-apiserver", WORK, ()),
    "etcd_backup_repository": Directory("", "etcd-backup", REPOSITORY),
    "etcd_backup_metrics_folder": Directory(TEXTFILES, "etcd-backup", METRICS),
    "host_metrics_folder": Directory(TEXTFILES, "certificate-metrics", METRICS),
    COLLECTED: Directory(TEXTFILES, "node-exporter", METRICS, user="prometheus"),
    "local_storage_directory": Directory("/var/lib/plainkube-volumes", "local-storage", "volumes", VOLATILE),
}


def problems(paths: Mapping[str, str]) -> Iterator[tuple[str, str, str]]:
    """Yield each input that cannot be where it is, with the problem and its remedy. paths: all that one host uses."""
    paths = {name: path for name, path in paths.items() if path.startswith("/")}
    moved = [name for name in paths if paths[name].rstrip("/") != DIRECTORIES[name].default]
    for name in reversed(moved):
        path, own = paths[name], DIRECTORIES[name]
        # Of two that overlap, only the later one is named.
        others = {
            paths[other]: other
            for other in paths
            if DIRECTORIES[other].content != own.content and other not in moved[moved.index(name) :]
        }
        others |= dict.fromkeys(_removed_by_reset(own), "a reset removes it")
        if below := next((place for place in own.not_below if f"{path}/".startswith(f"{place}/")), ""):
            why = "does not outlast a reboot" if below in VOLATILE else "the cluster's services cannot see"
            yield name, f"is in {below}, which {why}", "Mount it elsewhere, for example below /srv."
        elif other := next((other for other in others if _overlap(path, other)), ""):
            yield name, f"overlaps with {other} ({others[other]})", "Choose a directory of its own."
    for name, path in paths.items():
        if DIRECTORIES[name].content == METRICS and path.rstrip("/") != paths.get(COLLECTED, path).rstrip("/"):
            problem = f"is not what node exporter reads: {COLLECTED} is {paths[COLLECTED]}"
            yield name, problem, "Give both the same value."


def _removed_by_reset(own: Directory) -> list[str]:
    """Return what components leave in fixed places, except for this directory's own default."""
    fixed = [path for record in records().values() for path in record.get("cleanup", {}).get("folders", ())]
    return [path for path in fixed if not (own.default and _overlap(own.default, path))]


def _overlap(path: str, pattern: str) -> bool:
    return all(map(fnmatchcase, *(filter(None, one.split("/")) for one in (path, pattern))))


def faults(inputs: Mapping[str, Variables], shared: Variables, inventory: Inventory) -> Iterator[Fault]:
    """Yield the faults of the directories that the inventory names. inputs: those of roles that each host sets."""
    users: dict[str, Collection[str]] = {
        "etcd": members_of(inventory, shared, "etcd"),
        "etcd-backup": members_of(inventory, shared, "etcd"),
        "kube-apiserver": members_of(inventory, shared, "control_plane"),
        "certificate-metrics": inputs,
        "node-exporter": [
            host
            for host in inputs
            if shared.get("plainkube_metrics") is True and inputs[host].get("kube_metrics_node_exporter", True)
        ],
        "local-storage": members_of(inventory, shared, *NODES) if shared.get("plainkube_storage") is True else (),
    }
    found: dict[tuple[str, str, str, str], list[str]] = {}
    for host, own in inputs.items():
        given = {"etcd_backup_repository": shared.get("plainkube_backup_repository", ""), **own}
        used = {name: directory for name, directory in DIRECTORIES.items() if host in users[directory.component]}
        paths = {name: str(given.get(name, directory.default)) for name, directory in used.items()}
        for name, problem, remedy in problems(paths):
            variable = "plainkube_backup_repository" if used[name].content == REPOSITORY and name not in own else name
            found.setdefault((variable, shown(paths[name]), problem, remedy), []).append(host)
    for words, hosts in found.items():
        yield Fault(together(hosts, inputs), *words)
