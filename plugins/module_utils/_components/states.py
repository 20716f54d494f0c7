# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state of an optional component on a host, from its option and from what the host has. Pure functions."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, TypedDict

from .._base.errors import shortened
from .records import records

WANTED = "wanted"
# Turned off, but something may still need it. It runs on unchanged until the user asks for its removal.
KEPT = "kept"
# Turned off, and still on the host until this run removes it.
LEAVING = "leaving"
ABSENT = "absent"
# The variable with which users ask for the removal of kept components.
ASKED = "plainkube_remove_kept"
# Its hosts may be outside the cluster, where no run looks without the option.
MONITORING = "prometheus"


class Presence(TypedDict):
    """What a host has of a component. files: those with our header. runs: now, or after the next boot."""

    files: list[str]
    runs: bool


def optional() -> dict[str, dict[str, Any]]:
    """Return the records of the components that users can turn off."""
    return {name: record for name, record in records().items() if record.get("when_off") in ("remove", "keep")}


def keepable() -> list[str]:
    """Return the components that may run on after they were turned off."""
    return sorted({MONITORING, *(name for name, record in optional().items() if "kept_for" in record)})


def state_when_off(record: Mapping[str, Any], found: Presence | None, asked: bool) -> str:
    """Return the state of a component that a host should not have. asked: whether the user wants it removed."""
    if found is None:
        return ABSENT
    of_earlier_release = "kept_without" in record and record["kept_without"] not in found["files"]
    may_be_needed = found["runs"] and (record["when_off"] == "keep" or of_earlier_release)
    return KEPT if may_be_needed and not asked else LEAVING


def hosts_by_component(hosts: Mapping[str, Mapping[str, str]], *states: str) -> dict[str, list[str]]:
    """Return the components that have one of these states on any host, with those hosts."""
    found: dict[str, list[str]] = {}
    for host, components in hosts.items():
        for name, state in components.items():
            if state in states:
                found.setdefault(name, []).append(host)
    return found


def kept_warning(name: str, hosts: Sequence[str]) -> str:
    """Return why a component runs although it is turned off, and how to remove it."""
    record = records()[name]
    where = "in the cluster" if "found_at" in record else f"on {shortened(', '.join(hosts))}"
    return (
        f"{name} is turned off ({record['option'].replace('`', '')}), but still runs {where} for {record['kept_for']}. "
        f"When there are none left, set {ASKED}: [{name}] and run site.yml. See docs/options.md."
    )
