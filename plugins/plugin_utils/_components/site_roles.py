# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which roles run some components, and where and in which order site.yml runs them."""

from __future__ import annotations

import functools
import re
from collections.abc import Collection, Iterable

from ...module_utils._components.records import ROLES, has_keys, records
from ...module_utils._components.states import optional
from .._run.own_templates import loaded
from .records import of_all_roles, role_of

SITE = ROLES.parent / "playbooks" / "site.yml"
KIND = re.compile(r"_plainkube_(\w+)")
# This entry of the role node changes the components of these roles in one transaction, in this order.
WHOLE_NODE = "_all"
NODE_ROLES = ("container_runtime", "api_proxy", "node_dns", "node", "kube_proxy", "network", "kube_router")


def node_components() -> list[str]:
    """Return the components that a node may have in its transaction, in order."""
    of_role = {role.directory.name: role.records for role in of_all_roles()}
    return [name for role in NODE_ROLES for name, record in of_role[role].items() if "files" in record]


def running(components: Iterable[str]) -> list[str]:
    """Return the roles that install and remove these components."""
    roles = {role for name in components for role in records()[name].get("run_by", [role_of(name).directory.name])}
    return sorted({"node" if role in NODE_ROLES else role for role in roles})


def rotated(active: Collection[str]) -> dict[str, list[str]]:
    """Return the roles that bring hosts into a stage of a key rotation, in order, each with its kinds of hosts.

    active: the roles of those optional components that the cluster has.
    """
    with_keys = [name for name, record in records().items() if has_keys(record)]
    needed = {*running(name for name in with_keys if name not in optional()), *(set(running(with_keys)) & set(active))}
    return {role: kinds for role, kinds in in_site().items() if role in needed}


@functools.cache
def in_site() -> dict[str, list[str]]:
    """Return the roles that site.yml runs as a whole, in order, each with the kinds of hosts of its first play."""
    found: dict[str, list[str]] = {}
    for play in loaded(SITE):
        for task in play.get("tasks", ()):
            role = task.get("ansible.builtin.import_role") or task.get("ansible.builtin.include_role")
            if role and role.get("tasks_from") in (None, WHOLE_NODE):
                found.setdefault(role["name"].rpartition(".")[2], KIND.findall(play["hosts"]))
    return found
