# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The work of the audit grows about linearly with the Ingresses of one host."""

from __future__ import annotations

import cProfile

import pytest
from ingress_examples import found, ingress, looked_at

# What a prefix gets as its neighbour, so that Traefik would answer differently.
NEIGHBOURS = {"an Exact path loses": {"path_type": "Exact"}, "a wildcard wins": {"host": "*.example.org"}}


def calls_for(pairs, neighbour):
    """Return how many functions the audit calls. Unlike its time, that is the same on a busy machine."""
    things = [ingress(f"a{number}", path=f"/app-{number}", service="a") for number in range(pairs)]
    things += [ingress(f"b{number}", path=f"/app-{number}/login", service="b", **neighbour) for number in range(pairs)]
    with cProfile.Profile() as profile:
        _audit, rows = looked_at(found(*things))
    assert sum("-first-1" in row["diff"] for row in rows) == pairs
    return sum(entry.callcount for entry in profile.getstats())


@pytest.mark.parametrize("case", NEIGHBOURS)
def test_ten_times_the_size_is_at_most_fifteen_times_the_work(case):
    assert calls_for(100, NEIGHBOURS[case]) <= 15 * calls_for(10, NEIGHBOURS[case])
