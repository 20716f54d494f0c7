# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Key rotations under faults."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import rotation
from simulation.frame import Simulation, simulate
from simulation.rotation_world import KeyRotation


@pytest.mark.hypothesis
def test_every_peer_trusts_what_the_others_present():
    assert simulate(KeyRotation, 300)["steps"] > 10000


def test_the_simulation_sees_a_stage_that_trusts_too_little(monkeypatch):
    monkeypatch.setattr(rotation.Rotation, "trusted", lambda self, kind: [self.issuing(kind)])
    with pytest.raises(AssertionError, match="does not trust etcd"):
        Simulation(KeyRotation()).whole("end")


@pytest.mark.parametrize("stage", ["trust", "issue", "drop"])
def test_a_stage_that_has_reached_one_host_is_taken_back(stage):
    simulation = Simulation(KeyRotation())
    run = simulation.start("end")
    simulation.until(run, f"enter {stage}")
    simulation.until(run, "cluster on a")
    simulation.runs.clear()
    simulation.world.client_writes()
    assert "is taken back" in simulation.whole("back").message
    assert simulation.world.secrets == {"key1"}
