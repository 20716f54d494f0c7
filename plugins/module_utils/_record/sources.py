# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which protected inputs a run's sources change, and which they do not mention. Pure functions."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any

from .._contract.faults import PREFIX, Variables
from .._contract.foreign import COPY
from .._contract.groups import Inventory
from .._contract.load_balancer import pool
from .options import INGRESS, INGRESS_GROUP, POOL, PROTECTION, REPOSITORY, SHARED_ADDRESSES


def given(
    inventory: Inventory,
    inputs: Mapping[str, Variables],
    defaults: Mapping[str, Any],
    gives_default: Callable[[str, str], bool],
) -> dict[str, Any]:
    """Return these fields of comparison.Wanted for a valid inventory.

    on: the inputs that differ from their default on a host, each with its items for the record. on_hosts: those hosts,
    unless they are all. unset: the inputs that a host lacks, each with the line that gives it up. set_hosts: the hosts
    that do have one of these. accepted: the values of plainkube_accept_risks. default_keys: only defaults choose the
    state directory.

    inputs: each host's values of the inputs that a source sets. defaults: those of the protected inputs, not rendered.
    gives_default: takes a host and an input whose default is a template, and says whether the host has that default.
    """
    shared = {name: value for own in inventory.hosts.values() for name, value in own.items()}
    values: dict[str, dict[str, Any]] = {name: {} for name in defaults}
    for host, own in inputs.items():
        for name in own.keys() & values.keys():
            values[name][host] = own[name]

    def differs(host: str, name: str, value: Any) -> bool:
        if "{{" in str(defaults[name]):
            return not gives_default(host, name)
        # "none" is how the ingress group is given up, and make cluster passes it for one run.
        return not is_same(value, defaults[name]) and (name, value) != (INGRESS, "none")

    changed = {
        name: {host: value for host, value in found.items() if differs(host, name, value)}
        for name, found in values.items()
    }
    # It makes no difference to the record whether a setting is given to the contract or to its role.
    for name, source in _stand_ins(defaults).items():
        if changed[name] and not values[source]:
            values[source], changed[source] = values[name], changed.pop(name)
    on = {name: _items(name, found.values()) for name, found in changed.items() if found}
    lacking = [name for name in values if len(values[name]) < len(inputs)]
    unset = {name: f"{name}: {json.dumps(defaults[name])}" for name in lacking}
    if shared[INGRESS] != "none":
        if (group := shared["plainkube_ingress_group"]) not in inventory.groups:
            unset[INGRESS_GROUP] = f"{INGRESS}: none"
        elif inventory.groups[group]:
            on[INGRESS_GROUP] = []
    return {
        "on": dict(sorted(on.items())),
        "on_hosts": {name: sorted(found) for name, found in changed.items() if 0 < len(found) < len(inputs)},
        "unset": unset,
        "set_hosts": {name: sorted(values[name]) for name in lacking if values[name]},
        "protection": shared.get(PROTECTION) is not False,
        "accepted": list(shared["plainkube_accept_risks"]),
        "default_keys": all(
            {"plainkube_cluster_name", "plainkube_state_dir"}.isdisjoint(own) for own in inputs.values()
        ),
    }


def is_same(one: Any, other: Any) -> bool:
    """Return whether two values are equal. INI files and -e name=value give numbers as text."""
    return bool(one == other) or str(one) == str(other)


def _stand_ins(defaults: Mapping[str, Any]) -> dict[str, str]:
    """Return the inputs of roles that are the only one to pass on a variable of the contract, with that variable."""
    copies = {name: found[1] for name, default in defaults.items() if (found := COPY.fullmatch(str(default)))}
    every = list(copies.values())
    return {
        name: source
        for name, source in copies.items()
        if source in defaults and every.count(source) == 1 and not name.startswith(PREFIX)
    }


def _items(name: str, values: Iterable[Any]) -> list[str]:
    """Return the addresses that clients know, or what identifies a repository. Other values may be secret."""
    filled = [value for value in values if value]
    if name == REPOSITORY:
        places = {re.sub(r"(?<=//).*@|\?.*", "", str(value)).rstrip("/") for value in filled}
        return sorted(hashlib.sha256(place.encode()).hexdigest()[:8] for place in places)
    if name == POOL:
        return pool(filled[0]) if filled else []
    return sorted(set(map(str, filled))) if name in SHARED_ADDRESSES else []
