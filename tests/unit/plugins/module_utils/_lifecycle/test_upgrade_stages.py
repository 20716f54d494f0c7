# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which stages of an upgrade are left, and what site.yml holds meanwhile."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import upgrade
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.releases import Release, held, is_paused
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.upgrade import NodeRelease, Request

KNOWN = ["1.37.3", "1.37.1", "1.36.7", "1.36.4", "1.35.11"]
OLD, EMULATING = Release("1.36.4", "", "1.36.4"), Release("1.37.3", "1.36", "1.36.4")
FINAL, NEW = Release("1.37.3", "", "1.36.4"), Release("1.37.3", "", "1.37.3")
ALL = list(upgrade.STAGES)


def plan(a, b, worker="1.36.4", **request):
    hosts = {"a": NodeRelease(a), "b": NodeRelease(b), "w": NodeRelease(Release(node=worker))}
    return upgrade.plan(Request(**request), hosts, KNOWN, "/snapshot.db on a")


@pytest.mark.parametrize(
    ("a", "b", "worker", "stages", "former"),
    [
        (OLD, OLD, "1.36.4", ALL, "1.36.4"),
        (EMULATING, OLD, "1.36.4", ALL, "1.36.4"),
        (EMULATING, EMULATING, "1.36.4", ALL, "1.36.4"),
        (FINAL, EMULATING, "1.36.4", ALL[3:], ""),
        (FINAL, FINAL, "1.37.3", ["finalize", "nodes"], ""),
        (NEW, NEW, "1.37.3", ["finalize"], ""),
        # A worker that missed a patch release is no reason to touch the control plane.
        (NEW, NEW, "1.37.1", ["finalize", "nodes"], ""),
    ],
)
def test_the_stage_follows_from_the_hosts(a, b, worker, stages, former):
    found = plan(a, b, worker, target="1.37.3")
    assert (list(found.stages), found.former, found.refusals) == (stages, former, [])


def test_only_another_minor_release_is_emulated_and_workers_go_first():
    found = plan(OLD, OLD, target="1.37.3")
    assert (found.stages["control_plane"].release, found.nodes) == (Release("1.37.3", "1.36"), ["w", "a", "b"])
    assert plan(OLD, OLD, target="1.36.7").stages["control_plane"].release == Release("1.36.7")


@pytest.mark.parametrize(
    ("a", "b", "asked", "words"),
    [
        (
            Release("1.35.11", "", "1.35.11"),
            Release("1.35.11", "", "1.35.11"),
            {"target": "1.37.3"},
            "Upgrade to 1.36.7 first",
        ),
        (EMULATING, OLD, {"target": "1.36.4"}, "To go back, add -e upgrade_roll_back=true"),
        (FINAL, EMULATING, {"roll_back": True}, "The last snapshot before that is /snapshot.db on a"),
        (FINAL, FINAL, {"roll_back": True}, "cannot go back"),
        (FINAL, FINAL, {"roll_back": True, "target": "1.37.3"}, "cannot go back"),
        (Release("1.36.7", "", "1.36.4"), OLD, {"roll_back": True}, "another patch release"),
        (NEW, NEW, {"roll_back": True, "target": "1.36.4"}, "cannot go back"),
        (Release(), Release(), {"target": "1.37.3"}, "Create the cluster with site.yml"),
    ],
)
def test_refusals(a, b, asked, words):
    found = plan(a, b, **asked)
    assert words in found.refusals[0] and not found.stages


@pytest.mark.parametrize("target", ["", "1.36.4", "1.37.3"])
def test_the_way_back_leads_to_the_patch_release_that_ran_whatever_the_inventory_says(target):
    found = plan(EMULATING, EMULATING, roll_back=True, target=target)
    assert {name: stage.release for name, stage in found.stages.items()} == {"back": Release("1.36.4")}
    again = plan(OLD, OLD, roll_back=True, target=target)
    assert {name: stage.release for name, stage in again.stages.items()} == {"finalize": Release("1.36.4")}


def test_new_hosts_join_a_paused_upgrade_at_its_oldest_stage():
    found = held({"a": FINAL, "b": EMULATING, "new": Release()}, KNOWN)
    assert found == {"a": FINAL, "b": EMULATING, "new": EMULATING}
    assert held({"a": FINAL, "new": Release()}, KNOWN)["new"] == NEW
    assert is_paused([EMULATING]) and is_paused([NEW, Release(node="1.36.4")])
    assert not is_paused([NEW, Release(node="1.37.1"), Release()])


def test_kubelets_outside_the_skew_and_components_that_must_move_first():
    kubelets = {"old": "1.33.9", "fine": "1.34.1", "early": "1.38.0", "unknown": ""}
    assert [line.split()[3] for line in upgrade.skew_refusals("1.37.3", kubelets)] == ["early", "old"]
    now = {"etcd": ["3.6.14", "3.5.35"], "containerd": ["2.3.7"]}
    then = {**now, "etcd": ["3.7.3", "3.6.14"]}
    (refusal,) = upgrade.component_refusals({"etcd": "3.5.35", "containerd": "2.3.7"}, now, then)
    assert "plainkube_versions: {etcd: 3.6.14}" in refusal
