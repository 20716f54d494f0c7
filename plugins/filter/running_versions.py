# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter running_versions: returns the component versions that a cluster keeps."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.utils.display import Display

from ..module_utils._artifacts.catalogue import with_checksums
from ..module_utils._artifacts.versions import component_versions, shipped_catalogue
from ..plugin_utils._components.running_versions import choose

DOCUMENTATION = r"""
name: running_versions
short_description: "[INTERNAL] The component versions that a running cluster keeps"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the versions that C(site.yml) uses if the inventory sets none.
  - If they are unknown, warns and returns those of a new cluster.
positional: topology, links, overrides, checksums
options:
  _input:
    description: The variables of all hosts (C(hostvars)).
    type: dict
    required: true
  topology:
    description: The hosts of the cluster, as in C(cluster_facts.topology).
    type: dict
    required: true
  links:
    description: Name of the variable in which each host has registered the links to its programs, one per line.
    type: str
    required: true
  overrides:
    description: Versions that the inventory sets, by component.
    type: dict
    default: {}
  checksums:
    description: Checksums that add versions to the catalogue, as in the variable C(plainkube_artifact_checksums).
    type: dict
    default: {}
"""

EXAMPLES = r"""
- name: Read the links
  ansible.builtin.command:
    argv: [find, /usr/local/bin, -type, l, -printf, '%f %l\n']
  register: found
  changed_when: false

- name: Show the versions of the cluster
  ansible.builtin.debug:
    msg: "{{ hostvars | plainkube.cluster.running_versions(cluster_facts.topology, 'found') }}"
"""

RETURN = r"""
_value:
  description: Versions by component, as P(plainkube.cluster.component_versions#filter) returns them.
  type: dict
"""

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


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"running_versions": running_versions}
