# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists of networks in annotations, which can have thousands of entries. Pure: no I/O."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address, ip_network, summarize_address_range
from typing import Any

FAMILIES: dict[int, tuple[Any, int]] = {4: (IPv4Address, 2**32), 6: (IPv6Address, 2**128)}


def _spans(listed: str) -> list[tuple[int, int, int]]:
    """Return the version, the start and the end of each network, in order. Raises ValueError."""
    networks = [ip_network(text.strip(), strict=False) for text in listed.split(",") if text.strip()]
    starts = ((network, int(network.network_address)) for network in networks)
    return sorted((one.version, start, start + 2 ** (one.max_prefixlen - one.prefixlen)) for one, start in starts)


# Each check of an Ingress asks again.
@lru_cache(maxsize=1)
def are_apart(denied: str, allowed: str) -> bool:
    """Return whether some addresses are allowed, and none of them is denied."""
    try:
        some = _spans(allowed)
        spans = sorted([(*span, 0) for span in some] + [(*span, 1) for span in (_spans(denied) if some else ())])
    except ValueError:
        return False
    reached = [(0, 0), (0, 0)]
    for version, start, end, side in spans:
        if (version, start) < reached[1 - side]:
            return False
        reached[side] = max(reached[side], (version, end))
    return bool(some)


def all_but(listed: str, longest: int) -> str:
    """Return the list of all other networks. It is empty if it would be too long, or if the given one is invalid."""
    try:
        spans = _spans(listed)
    except ValueError:
        return ""
    found = []
    for network in _gaps(spans):
        found.append(str(network))
        longest -= len(found[-1]) + 1
        if longest < 0:
            return ""
    return ",".join(found)


def _gaps(spans: list[tuple[int, int, int]]) -> Iterator[Any]:
    for version, (address, size) in FAMILIES.items():
        reached = 0
        for start, end in [*(span[1:] for span in spans if span[0] == version), (size, size)]:
            if start > reached:
                yield from summarize_address_range(address(reached), address(start - 1))
            reached = max(reached, end)
