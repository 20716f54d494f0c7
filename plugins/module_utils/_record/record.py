# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record of a cluster's last successful run, and its stored form. It has names and addresses, but no secrets."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field
from typing import Any

from .._base.errors import PlainkubeError
from .._base.formats import CLUSTER_RECORD

# The groups that a host can be in, as the topology names them.
ROLES = ("etcd", "control_plane", "workers", "ingress", "edge", "monitoring")
NODE_ROLES = frozenset({"control_plane", "workers", "ingress"})


class DamagedRecord(PlainkubeError):
    """A file is not a record."""


@dataclass(frozen=True)
class RecordedHost:
    """A host of the cluster. machine: its machine ID, empty if no run has seen it."""

    address: str
    roles: tuple[str, ...]
    address_ipv6: str = ""
    zone: str = ""
    machine: str = ""

    @property
    def is_node(self) -> bool:
        return not NODE_ROLES.isdisjoint(self.roles)

    @property
    def is_inside(self) -> bool:
        """Whether it is a node or an etcd member, unlike an edge host or a separate monitoring host."""
        return self.is_node or "etcd" in self.roles

    @property
    def keeps_record(self) -> bool:
        """Whether its copy counts. Root on any other host must not be able to add a peer, or end the protection."""
        return "etcd" in self.roles or "control_plane" in self.roles


@dataclass(frozen=True)
class Record:
    """What a cluster is.

    id: tells clusters with the same name and keys apart. number: grows with each change; 0 before the first run has
    succeeded. release: of the collection. protected: whether the last run was; only release 1.2 acts on it. options:
    the protected inputs that differed from their defaults, each with what clients know of its value, such as addresses.
    inventory: its paths on the controller, only in the copy of the state directory. option_hosts: the hosts on which
    an input differed, unless these were all.
    """

    cluster: str
    id: str = ""
    number: int = 0
    release: str = ""
    protected: bool = True
    options: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    hosts: Mapping[str, RecordedHost] = field(default_factory=dict)
    inventory: tuple[str, ...] = ()
    option_hosts: Mapping[str, tuple[str, ...]] = field(default_factory=dict)

    def text(self) -> str:
        """Return the stored form."""
        return json.dumps({"format": CLUSTER_RECORD.version, **asdict(self)}, indent=1, sort_keys=True) + "\n"


def _typed(value: Any, kind: type) -> Any:
    if not isinstance(value, kind):
        raise TypeError(f"{value!r} is not of the type {kind.__name__}")
    return value


def _names(value: Any) -> tuple[str, ...]:
    return tuple(_typed(name, str) for name in _typed(value, list))


def host_of(data: Mapping[str, Any]) -> RecordedHost:
    """Return a host from its plain data. Raises KeyError, TypeError."""
    texts = {key: _typed(data.get(key, ""), str) for key in ("address_ipv6", "zone", "machine")}
    return RecordedHost(_typed(data["address"], str), _names(data["roles"]), **texts)


def parse(text: str, where: str) -> Record:
    """Return a stored record. Raises DamagedRecord, or PlainkubeError if a newer release has written it."""
    try:
        data = json.loads(text)
        if fault := CLUSTER_RECORD.fault(_typed(data["format"], int), where):
            raise PlainkubeError(f"{fault}.")
        return Record(
            **{key: _typed(data[key], str) for key in ("cluster", "id", "release")},
            number=_typed(data["number"], int),
            protected=_typed(data["protected"], bool),
            options={name: _names(items) for name, items in data["options"].items()},
            hosts={name: host_of(host) for name, host in data["hosts"].items()},
            inventory=_names(data["inventory"]),
            option_hosts={name: _names(hosts) for name, hosts in data.get("option_hosts", {}).items()},
        )
    except (ValueError, KeyError, TypeError, AttributeError):
        raise DamagedRecord(f"{where} is damaged.") from None
