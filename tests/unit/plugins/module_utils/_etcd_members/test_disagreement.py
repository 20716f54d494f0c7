# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Members that do not reach each other, hold different data, or form two clusters."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.etcd import judge_all
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import cluster as etcd
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members import members, quorum, split
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.facts import member_facts
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import redundancy
from etcd_views import changed, cluster

ENDPOINTS = [f"http://c{number}" for number in (1, 2, 3)]
LINK = "m2 has no connection to m3"


def with_member(view, number, **what):
    return replace(view, members=tuple(replace(one, **what) if one.id == number else one for one in view.members))


def alarmed(view, number):
    return changed(view, 1, alarms=(etcd.Alarm(number, "CORRUPT"),))


@pytest.mark.parametrize(
    "refusal", [quorum.stop_refusal, quorum.restart_refusal, quorum.remove_refusal, quorum.replace_refusal]
)
@pytest.mark.parametrize("reporter", [2, 3])
def test_no_member_goes_unless_those_that_stay_are_connected(refusal, reporter):
    view = with_member(cluster(3), reporter, unreached=frozenset({2, 3} - {reporter}))
    assert [LINK in refusal(view, seen) for seen in view.members] == [True, False, False]


@pytest.mark.parametrize("for_good", [False, True])
def test_procedures_follow_the_same_rule(for_good):
    view = with_member(cluster(3), 2, unreached=frozenset({3}))
    service = redundancy.of_etcd([member_facts(view, seen) for seen in view.members])
    assert LINK in redundancy.refusals(["m1"], [service], for_good=for_good)[0]
    assert redundancy.refusals(["m2"], [service], for_good=for_good) == []


@pytest.mark.parametrize("view", [alarmed(cluster(3), 2), with_member(cluster(3), 2, hash=etcd.Hash(1, 50, 10))])
def test_a_damaged_member_gives_no_snapshot_and_is_the_only_one_to_be_rebuilt(view):
    assert [seen.name for seen in etcd.snapshot_members(view)] == ["m3", "m1"]
    assert judge_all(view, ENDPOINTS)[1] == "run plainkube.cluster.replace_etcd_member -e member=m2"
    assert ["-e member=m2" in quorum.replace_refusal(view, seen) for seen in view.members] == [True, False, True]


def test_the_alarm_ends_only_when_all_members_are_known_to_agree():
    outlived = alarmed(cluster(3), 99)
    assert members.disarm_refusal(outlived, 10**6) == ""
    assert "could not be compared" in members.disarm_refusal(with_member(outlived, 3, hash=None), 10**6)
    assert "m2 is damaged" in members.disarm_refusal(alarmed(cluster(3), 2), 10**6)


def test_two_clusters_are_named_with_the_restore_that_ends_them():
    problem, remedy = split.two_clusters({"a": (1, 10**9), "b": (2, 50), "c": (2, 50)})
    assert "1 on a and 2 on b, c" in problem and remedy.endswith("etcd_restore_from_member=a")
    assert "2 etcd clusters" in judge_all(changed(cluster(3), 3, cluster_id=8), ENDPOINTS)[0]


def test_the_way_out_depends_on_the_quorum():
    assert "remove_node -e host=c " in split.way_out("abc", ["c"])
    assert split.way_out("abc", ["a", "c"]).endswith("etcd_restore_from_member=b")
    assert split.way_out("ab", ["b"]).endswith("etcd_restore_from_member=a")
    assert "All etcd hosts are lost" in split.way_out("a", ["a"])
