# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A rotation counts the hosts of the cluster's record, not only those of the inventory."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.rotation_plan import _refusals
from recorded_cluster import cluster, installed


@pytest.mark.parametrize("missing", [[], ["worker-3"], ["edge-2", "watch"]])
def test_a_host_that_the_inventory_lacks_is_not_cut_off(tmp_path, missing):
    whole = cluster("prod", "198.51.100", edge=True)
    plan = whole.without(*missing)
    hostvars = {name: {"found": {"facts": {"identity": {}}}} for name in plan.addresses}
    variables = {"cluster_facts": installed(whole).lists(plan), "hostvars": hostvars}
    task = SimpleNamespace(variable=variables.get, variables=variables, check_mode=False)
    refusals = _refusals(task, "prod", "prod", StateDirectory(str(tmp_path)), False, "found", "")
    named = [text.partition(":")[0] for text in refusals if "not in the inventory" in text]
    assert named == ([", ".join(missing)] if missing else [])
