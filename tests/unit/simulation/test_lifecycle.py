# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Upgrades and removals under faults."""

from __future__ import annotations

import pytest
from simulation.frame import Simulation, simulate
from simulation.lifecycle_world import Removal, Upgrade


@pytest.mark.hypothesis
def test_the_invariants_hold_for_an_upgrade():
    assert simulate(Upgrade, 200)["steps"] > 2000


@pytest.mark.hypothesis
@pytest.mark.parametrize(("host", "lost"), [("w", False), ("c", False), ("a", True)])
def test_the_invariants_hold_for_a_removal(host, lost):
    assert simulate(lambda: Removal(host, lost), 40)["steps"] > 200


def test_one_finalized_host_closes_the_way_back():
    simulation = Simulation(Upgrade())
    simulation.until(simulation.start("nodes"), "end the emulation")
    simulation.runs.clear()
    assert "cannot go back" in simulation.whole("back").message
