# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An empty cluster gets existing keys only if no other cluster or node depends on them."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._record.founding import Keys, judge
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record import Record
from recorded_cluster import Site, cluster, installed

PROD, MOVED = cluster("prod", "198.51.100"), cluster("prod", "203.0.113")
RECORD = installed(PROD).compare(PROD).record
KEYS = Keys("/keys", RECORD, "198.51.100.11")
CONTROL_PLANE = ["198.51.100.11", "198.51.100.12", "198.51.100.13"]


def outcome(plan, keys=KEYS, site=None, alive="", limit=None):
    """Return whether the run is refused, warned or silent, its words, and the addresses that it has asked."""
    asked = []
    faults, warnings = judge(
        plan.wanted(), (site or Site()).seen(plan, limit), keys, lambda some: asked.extend(some) or alive
    )
    return "refused" if faults else "warned" if warnings else "silent", " ".join([*faults, *warnings]), asked


@pytest.mark.parametrize("keys", [KEYS, Keys("/keys", Record("prod")), Keys("/keys", None, "198.51.100.11")])
def test_the_same_machines_may_start_again_after_a_reset(keys):
    assert outcome(PROD, keys) == ("silent", "", [])


def test_any_machines_may_start_after_a_reset():
    keys = Keys("/keys", Record("prod"), "198.51.100.11", "/production")
    assert outcome(MOVED, keys) == ("silent", "", [keys.server])


def test_new_machines_with_the_old_keys_only_get_a_warning_without_protection():
    result, words, asked = outcome(MOVED.setting(plainkube_deletion_protection=False))
    assert (result, asked) == ("warned", CONTROL_PLANE)
    assert "docs/restore.md" in words


@pytest.mark.parametrize(("keys", "asked"), [(KEYS, CONTROL_PLANE), (replace(KEYS, copy=None), [KEYS.server])])
def test_the_keys_of_a_running_cluster_are_refused(keys, asked):
    result, words, tried = outcome(MOVED, keys, alive=asked[0])
    assert (result, tried) == ("refused", asked)
    assert f"is running at {asked[0]}" in words


@pytest.mark.parametrize(
    ("plan", "keys"),
    [
        (MOVED.setting(plainkube_deletion_protection=False), replace(KEYS, other_inventory="/production")),
        (MOVED, replace(KEYS, copy=replace(RECORD, protected=False))),
        (MOVED, KEYS),
    ],
    ids=["another inventory", "unprotected before", "no option"],
)
def test_without_an_answer_the_keys_can_still_be_refused_until_the_rebuild_is_declared(plan, keys):
    result, words, _asked = outcome(plan, keys)
    assert result == "refused"
    assert "another plainkube_cluster_name" in words
    assert outcome(plan.setting(plainkube_accept_risks=["rebuild"]), keys) == ("silent", "", [])


def reinstalled(plan, *hosts):
    site = installed(plan)
    for host in hosts:
        del site.machines[plan.addresses[host]]
    return site


ALONE = PROD.without("control-2", "control-3")
APART = replace(PROD.adding("store", "198.51.100.51"), groups={**PROD.groups, "etcd": ["store"]})


@pytest.mark.parametrize(
    ("plan", "hosts"),
    [(ALONE, ["control-1"]), (PROD, PROD.groups["etcd"]), (APART, ["store"])],
    ids=["one", "all", "apart"],
)
def test_nodes_that_have_joined_a_lost_etcd_stop_the_run(plan, hosts):
    site = reinstalled(plan, *hosts)
    result, words, _asked = outcome(plan, site=site)
    assert result == "refused"
    assert "worker-1, worker-2, worker-3" in words
    assert "plainkube.cluster.restore_etcd" in words
    assert outcome(plan.setting(plainkube_accept_risks=["rebuild"]), site=site)[0] == "silent"


def test_nodes_outside_the_limit_are_not_taken_for_empty():
    site, keys = reinstalled(ALONE, "control-1"), Keys("/keys", installed(ALONE).compare(ALONE).record)
    result, words, _asked = outcome(ALONE, keys, site, limit=["control-1"])
    assert (result, "worker-1" in words) == ("refused", True)


def test_one_member_that_is_left_is_no_new_cluster():
    assert outcome(PROD, site=reinstalled(PROD, "control-1", "control-2")) == ("silent", "", [])
