# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The monitoring group, and inputs with which no alert would arrive."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import group_variables
from ansible_collections.plainkube.cluster.roles.kube_monitoring.hooks import (
    RECEIVERS,
    ROUTES,
    monitoring_faults,
)

ON = {"plainkube_monitoring": True, "plainkube_metrics": True}


def test_a_group_named_monitoring_only_counts_if_it_is_turned_on():
    assert "monitoring" not in group_variables({"plainkube_monitoring": False})
    assert group_variables(ON)["monitoring"] == "plainkube_monitoring_group"


@pytest.mark.parametrize(
    ("inputs", "contract", "wrong"),
    [
        ({RECEIVERS: [{"name": "a"}], ROUTES: [{"routes": [{"receiver": "a"}]}]}, ON, []),
        ({RECEIVERS: [{"name": "a"}, {"name": "a"}, {}]}, ON, [f"{RECEIVERS}[1]", f"{RECEIVERS}[2]"]),
        ({RECEIVERS: [{"name": "a"}], ROUTES: [{"routes": [{"receiver": "b"}]}]}, ON, [ROUTES]),
        ({"kube_monitoring_probes": ["https://me:pw@example.org/"]}, ON, ["kube_monitoring_probes"]),
        ({"kube_monitoring_probes": ["https://example.org/@me"]}, ON, []),
        ({}, {**ON, "plainkube_metrics": False}, ["plainkube_metrics"]),
        ({RECEIVERS: [{}]}, {"plainkube_monitoring": False}, []),
    ],
)
def test_faults(inputs, contract, wrong):
    assert [fault.variable for fault in monitoring_faults({"watch": inputs}, contract)] == wrong
