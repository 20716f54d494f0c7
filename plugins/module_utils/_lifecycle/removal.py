# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of removing a host from its cluster, and which of them are left. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

# In their order, with what they do. The role remove_node carries them out, and site.yml the last one.
STAGES = {
    "drain": "drain the node",
    "member": "remove it from etcd's member list",
    "kubelet": "stop its kubelet, which would register again",
    "node": "delete its Node object",
    "reset": "remove everything that was installed on it, with its copy of etcd's data",
    "others": "update the other hosts, as site.yml does",
}


class Leaving(NamedTuple):
    """What is known about the host to remove.

    answers: the controller reaches it. declared_lost: the operator says that it is off for good. has_node and
    node_is_ready: according to the API. member: its entry in the result of etcd_info, empty if there is none.
    """

    name: str
    answers: bool
    declared_lost: bool
    has_node: bool
    node_is_ready: bool
    member: Mapping[str, Any]


def stages(host: Leaving) -> list[str]:
    """Return the stages that are left. A reset and site.yml change nothing where they are done."""
    needed = {
        "drain": host.answers and host.has_node,
        "member": bool(host.member),
        "kubelet": host.answers and host.has_node,
        "node": host.has_node,
        "reset": host.answers,
        "others": True,
    }
    return [name for name in STAGES if needed[name]]


def refusals(host: Leaving, members: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return why the host must not be removed now. members: all of etcd's, as etcd_info returns them."""
    found = []
    signs = [
        *(["its Node is Ready"] if host.node_is_ready else []),
        *(["its etcd member answers"] if host.member.get("answers") else []),
    ]
    if not host.answers and signs:
        found.append(
            f"{host.name} does not answer the controller, but {' and '.join(signs)}. Repair the connection, or power "
            "the host off and wait a minute."
        )
    elif not host.answers and not host.declared_lost:
        found.append(
            f"{host.name} does not answer. If it is powered off for good, add -e remove_node_lost=true. Its pods then "
            "start elsewhere, with their volumes."
        )
    stay = [member for member in members if member != host.member and not member["learner"]]
    down = [member["name"] for member in stay if not member["healthy"]]
    if host.member and not host.member["learner"] and len(stay) - len(down) <= len(stay) // 2:
        found.append(f"etcd would lose its quorum without {host.name}. Repair {', '.join(down)} first.")
    return found


def outcome(host: Leaving, left: Sequence[Mapping[str, Any]]) -> str:
    """Return what a run says at its end. left: the other members of etcd."""
    words = [f"{host.name} is no longer part of the cluster. Delete it from the inventory, or site.yml adds it again."]
    if not host.answers:
        words.append("It still has its keys and data: erase its disks before it starts again.")
    if len(left) % 2 == 0:
        words.append(f"etcd has {len(left)} members now: add a host, or remove another one.")
    return " ".join(words)
