# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The preflight check that component.yml names."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.shared_addresses import VARIABLES
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.findings import Facts, Words


def unusable(facts: Facts) -> Iterator[Words]:
    """Find new shared addresses that the host cannot take. A whole pool with one problem is one finding."""
    alike: dict[tuple[str, str], list[str]] = {}
    for router in facts["asked"].get("_routers", ()):
        if problem := facts.get("_address_obstacles", {}).get(router["address"]):
            alike.setdefault((VARIABLES[router["kind"]], problem), []).append(router["address"])
    for (variable, problem), (first, *others) in alike.items():
        more = f", like {len(others)} more" if others else ""
        remedy = "Choose a free address in a network that all its hosts share. See docs/shared-addresses.md."
        yield f"{first} of {variable} {problem}{more}", remedy
