# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which options a run's sources turn on, and which they do not mention at all. Pure functions."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from .._contract.faults import PREFIX, Variables
from .._contract.foreign import mirrors
from .._contract.groups import Inventory
from .._contract.load_balancer import pool
from .options import INGRESS, INGRESS_GROUP, OPTIONS, POOL, PROTECTION, REPOSITORY


def role_inputs(defaults: Mapping[str, Any]) -> dict[str, str]:
    """Return the inputs of roles that are an option, or stand in for one, each with that option."""
    own = {name: name for name in OPTIONS if name in defaults and not name.startswith(PREFIX)}
    return {**own, **{name: source for name, source in mirrors(defaults).items() if source in OPTIONS}}


def given(
    inventory: Inventory, inputs: Mapping[str, Variables], of_play: Iterable[str], defaults: Mapping[str, Any]
) -> dict[str, Any]:
    """Return these fields of comparison.Wanted for a valid inventory.

    on: the options that a source turns on, each with its items for the record. unset: those that are off, although no
    source says so, each with the words that would say it. protection: None if no source sets it. accepted: the values
    of plainkube_accept_risks. default_keys: only defaults choose the state directory.

    inputs: each host's values of those role_inputs() that are set. defaults: of all roles, not rendered.
    """
    names = {*of_play, *(name for some in inventory.set_names.values() for name in some)}
    shared = {name: value for own in inventory.hosts.values() for name, value in own.items()}
    values = {name: [own[name] for own in inventory.hosts.values() if name in own] for name in OPTIONS}
    option_of = role_inputs(defaults)
    for name, value in (pair for own in inputs.values() for pair in own.items()):
        names.add(option_of[name])
        values[option_of[name]].append(value)
    if (group := shared["plainkube_ingress_group"]) in inventory.groups:
        names.add(INGRESS_GROUP)
        values[INGRESS_GROUP].append(inventory.groups[group])
    filled = {name: [value for value in values[name] if _is_filled(value, defaults.get(name))] for name in OPTIONS}
    turned_off = {name for name in OPTIONS if name in names and not filled[name]}
    asked = [name for name, option in OPTIONS.items() if option.part_of not in turned_off]
    on = {name for name in asked if any(value != defaults.get(name) for value in filled[name])}
    return {
        "on": {name: _items(name, filled[name]) for name in sorted(on & names)},
        "unset": {name: _turn_off(name, defaults.get(name)) for name in asked if name not in names and name not in on},
        "protection": shared.get(PROTECTION),
        "accepted": list(shared["plainkube_accept_risks"]),
        "default_keys": names.isdisjoint({"plainkube_cluster_name", "plainkube_state_dir"}),
    }


def _is_filled(value: Any, default: Any) -> bool:
    """Return whether a value is not the one for off. An empty retention is not: it keeps every backup."""
    return value != "none" and bool(value or (default and isinstance(default, dict)))


def _items(name: str, values: Sequence[Any]) -> list[str]:
    """Return the addresses in an option's values, or what identifies a repository. Other values may be secret."""
    if name == REPOSITORY:
        places = {re.sub(r"(?<=//).*@|\?.*", "", str(value)).rstrip("/") for value in values}
        return sorted(hashlib.sha256(place.encode()).hexdigest()[:8] for place in places)
    if name == POOL:
        return pool(values[0])
    return sorted(set(map(str, values))) if name.endswith("_address") else []


def _turn_off(name: str, default: Any) -> str:
    if name == INGRESS_GROUP:
        return f"{INGRESS}: none"
    # A default that is a template follows another option.
    return f"{name}: {json.dumps(False if '{{' in str(default) else default)}"
