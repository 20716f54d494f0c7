# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The versions of a running cluster, from the links to its programs."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.utils.display import Display

from ...module_utils._artifacts.catalogue import with_checksums
from ...module_utils._artifacts.versions import component_versions, shipped_catalogue
from .._components.running_versions import choose

PROGRAMS = {"kubernetes": "kube-apiserver", "etcd": "etcd", "containerd": "containerd"}


def running_versions(
    hostvars: Mapping[str, Any], topology: Mapping[str, Any], links: str, overrides: Any = None, checksums: Any = None
) -> dict[str, str]:
    """Return the version of each component. The hosts of etcd and of the control plane decide."""
    groups = {group: {host["name"] for host in topology[group]} for group in ("etcd", "control_plane")}
    hosts, silent = [], []
    for name in sorted(set().union(*groups.values())):
        answer = hostvars[name].get(links) or {}
        if "stdout" not in answer:
            silent.append(name)
            continue
        asked = {"worker": False, **{group: name in names for group, names in groups.items()}}
        hosts.append({"asked": asked, "versions": _versions(answer["stdout"])})
    choice = choose(hosts, silent, overrides or {}, with_checksums(shipped_catalogue(), checksums))
    if hosts and not choice.faults:
        return dict(choice.versions)
    for fault in choice.faults or [f"No answer from {', '.join(silent)}."]:
        Display().warning(f"{fault} The versions shown are those of a new cluster.")
    return component_versions("", overrides, checksums=checksums)


def _versions(links: str) -> dict[str, str]:
    """Return the installed versions. Each line has the name of a link, and a path that ends with VERSION/PROGRAM."""
    targets = dict(line.split(" ", 1) for line in links.splitlines())
    return {
        component: targets[program].split("/")[-2] if program in targets else ""
        for component, program in PROGRAMS.items()
    }
