# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of removing a host from its cluster, and which of them are left. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple

from . import redundancy

# In their order, with what they do. The role remove_node carries them out, and site.yml the last one.
STAGES = {
    "drain": "drain the node, and wait until its pods run elsewhere",
    "addresses": "hand its shared addresses over to the other edge hosts",
    "revoke": "make the API servers refuse its certificates",
    "member": "remove it from etcd's member list",
    "kubelet": "stop its kubelet, which would register again",
    "node": "delete its Node object",
    "reset": "remove everything that was installed on it, including any data of etcd",
    "others": "update the other hosts, as site.yml does",
}


class HostToRemove(NamedTuple):
    """What is known about the host to remove.

    answers: the controller reaches it. declared_lost: the operator says that it is off for good. has_node and
    node_is_ready: according to the API. member: its entry in the result of etcd_info, empty if there is none. has_keys:
    it is a control-plane or etcd host, whose keys only a rotation revokes.
    """

    name: str
    answers: bool
    declared_lost: bool
    has_node: bool
    node_is_ready: bool
    member: Mapping[str, Any]
    is_edge: bool = False
    has_keys: bool = False


def stages(host: HostToRemove) -> list[str]:
    """Return the stages that are left. A reset and site.yml change nothing where they are done."""
    needed = {
        "drain": host.answers and host.has_node,
        "addresses": host.answers and host.is_edge,
        # A host that answers needs its certificates until its reset. The last stage revokes them.
        "revoke": not host.answers,
        "member": bool(host.member),
        "kubelet": host.answers and host.has_node,
        "node": host.has_node,
        "reset": host.answers,
        "others": True,
    }
    return [name for name in STAGES if needed[name]]


def refusals(hosts: Sequence[HostToRemove], members: Sequence[Mapping[str, Any]]) -> list[str]:
    """Return why these hosts must not be removed now. members: all of etcd's, as etcd_info returns them."""
    found = [refusal for host in hosts for refusal in _doubts(host)]
    if len(hosts) > 1 and (living := [host.name for host in hosts if host.answers]):
        found.append(f"Only lost hosts can be removed together. Remove {' and '.join(living)} in a run of its own.")
    names = [host.member["name"] for host in hosts if host.member]
    return found + redundancy.refusals(names, [redundancy.of_etcd(members)], for_good=True)


def _doubts(host: HostToRemove) -> list[str]:
    """Return why a host that does not answer may still be at work."""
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
            "start elsewhere, and its local volumes are restored from their backups."
        )
    return found


def outcome(hosts: Sequence[HostToRemove], left: Sequence[Mapping[str, Any]]) -> str:
    """Return what a run says at its end. left: the other members of etcd."""
    words = []
    for host in hosts:
        words.append(f"{host.name} is no longer part of the cluster.")
        words.append("Delete it from the inventory, or site.yml adds it again.")
        words += (
            [] if host.answers else ["The API servers refuse it if it starts again, but its disks still have data."]
        )
        if host.has_keys and not host.answers:
            words.append("They also have keys that open the cluster: erase them, or run plainkube.cluster.rotate_keys.")
    if len(left) % 2 == 0:
        words.append(f"etcd has {len(left)} members now: add a host, or remove another one.")
    return " ".join(words)
