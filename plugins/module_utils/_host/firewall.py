# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finding firewall configurations whose reload also deletes the cluster's packet filter rules."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from .._base.commands import output
from .._base.errors import PlainkubeError

UNIT = "nftables.service"
SHOW = ["systemctl", "show", "--property=ActiveState,UnitFileState,ExecStart,ExecReload", UNIT]
IN_USE = re.compile(r"^(ActiveState=active|UnitFileState=enabled)$", re.MULTILINE)
CONFIGURATION = re.compile(r"/etc/[^\s\"';]+")
FLUSH = re.compile(r"^[^#\n]*\bflush\s+ruleset\b", re.MULTILINE)


def shown_unit() -> str:
    """Return the state and commands of the host's firewall service, or an empty string if they cannot be read."""
    try:
        return output(SHOW, PlainkubeError, 10)
    except PlainkubeError:
        return ""


def flushed_by(unit: str, text_of: Callable[[str], str]) -> str:
    """Return the file or unit with which a reload of the firewall deletes all rules, or an empty string.

    unit: the result of shown_unit(). Debian installs such a file on every host, but does not enable the service.
    """
    if not IN_USE.search(unit):
        return ""
    if FLUSH.search(unit):
        return UNIT
    return next((path for path in CONFIGURATION.findall(unit) if FLUSH.search(text_of(path))), "")


def reload_warnings(facts: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the problem and the remedy if a reload of the firewall of a node deletes the cluster's rules."""
    asked = facts["asked"]
    if facts["firewall_flushed_by"] and (asked["control_plane"] or asked["worker"]):
        remedy = (
            "The cluster restores them within a minute. Until then, connections to Services fail, and NetworkPolicies "
            "are not enforced. Delete only your own table instead: docs/host-firewall.md shows how."
        )
        problem = (
            f"a reload of the host's firewall also deletes the cluster's rules, since {facts['firewall_flushed_by']} "
            "contains `flush ruleset`"
        )
        yield problem, remedy
