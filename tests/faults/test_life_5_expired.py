# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster of life.py outlives its CAs, and loses power."""

from __future__ import annotations

import pytest
from etcd_faults import names, put
from life import (
    has_booted,
    hosts,
)
from life_steps import outlives_its_cas
from plainkube_lab import podman


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def test_cas_that_expire_under_the_running_cluster_are_renewed_and_the_pages_stay(lab):
    outlives_its_cas(lab)


def test_the_cluster_comes_back_by_itself_after_all_hosts_have_lost_power(lab):
    put(lab, "before-the-power-cut")
    podman.podman("kill", *(node.container for node in lab.nodes.values()))
    lab.lab("create")
    print(f"The pages were back after {has_booted(lab):.0f} s")
    assert lab.converge().changed == set()
    assert "before-the-power-cut" in names(lab)
