# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster can still commit after any member is stopped, restarted, removed or replaced."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import LAG_AT_MOST, Hash, View
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.quorum import (
    add_refusal,
    left_behind,
    promote_refusal,
    removal_advice,
    remove_refusal,
    replace_refusal,
    restart_refusal,
    stop_refusal,
)
from etcd_views import changed, cluster, seen

# Every cluster of up to seven members, with every number of them down.
SIZES = [(total, down) for total in range(1, 8) for down in range(total + 1)]


@pytest.mark.parametrize(("total", "down"), SIZES)
def test_a_member_may_go_exactly_if_those_left_can_commit(total: int, down: int) -> None:
    view = cluster(total, down)
    assert view.quorum == total // 2 + 1
    assert view.margin == total - down - view.quorum
    for one in view.members:
        others = sum(other.healthy for other in view.members if other is not one)
        assert (stop_refusal(view, one) == "") is (others > total / 2)
        # A cluster of one or two always loses quorum during a restart, so all other members just have to be up.
        assert (restart_refusal(view, one) == "") is (others > total / 2 if total > 2 else others == total - 1)
        # After a removal, quorum is based on the remaining members.
        assert (remove_refusal(view, one) == "") is (total > 1 and others > (total - 1) / 2)
        # A replacement is allowed only if all remaining members are healthy.
        assert (replace_refusal(view, one) == "") is (total > 1 and others == total - 1)


def test_of_three_with_one_down_only_that_one_may_go() -> None:
    view = cluster(3, down=1)
    for refusal in (stop_refusal, restart_refusal, remove_refusal, replace_refusal):
        assert [bool(refusal(view, one)) for one in view.members] == [True, True, False]
    assert stop_refusal(view, view.members[0]) == "only 1 of the other 2 voting members are healthy, and 2 are needed"


def test_the_only_member_may_restart_and_nothing_else() -> None:
    view = cluster(1)
    assert restart_refusal(view, view.members[0]) == ""
    for refusal in (stop_refusal, remove_refusal):
        assert refusal(view, view.members[0]) == "it is the only voting member"
    assert "no other voting member" in replace_refusal(view, view.members[0])


def test_a_learner_has_no_vote_and_may_always_go() -> None:
    view = cluster(3, down=1, learners=1)
    learner = view.learners[0]
    assert (len(view.voters), view.quorum, view.margin) == (3, 2, 0)
    for refusal in (stop_refusal, restart_refusal, remove_refusal):
        assert refusal(view, learner) == ""


@pytest.mark.parametrize("refusal", [stop_refusal, restart_refusal])
def test_a_member_is_not_taken_down_while_the_others_are_behind(refusal: object) -> None:
    assert callable(refusal)
    for lag, words in ((LAG_AT_MOST, ""), (LAG_AT_MOST + 1, "m3 (3) is more than 1000 raft entries behind")):
        view = changed(cluster(3), 1, raft_index=5000, applied_index=5000)
        view = changed(changed(view, 2, applied_index=5000), 3, applied_index=5000 - lag)
        assert refusal(view, view.members[0]).startswith(words)
        assert bool(refusal(view, view.members[0])) is bool(words)
        # The lagging member itself may be stopped. In a cluster of five, one lagging member does not block others.
        assert refusal(view, view.members[2]) == ""
    five = changed(changed(cluster(5), 1, raft_index=5000, applied_index=5000), 2, applied_index=5000)
    five = changed(changed(five, 3, applied_index=5000), 4, applied_index=5000)
    assert refusal(five, five.members[0]) == ""


def test_a_member_is_not_taken_down_while_data_differ() -> None:
    for total in (2, 3):
        view = cluster(total)
        odd = replace(view, members=(*view.members[:-1], replace(view.members[-1], hash=Hash(1, 50, 10))))
        assert restart_refusal(odd, odd.members[0]) == "the members hold different data: repair that first"
        # Missing hashes do not block a restart.
        unknown = replace(view, members=tuple(replace(one, hash=None) for one in view.members))
        assert restart_refusal(unknown, unknown.members[0]) == ""


@pytest.mark.parametrize(
    ("view", "learner", "words"),
    [
        (cluster(3), True, ""),
        (cluster(3), False, ""),
        (cluster(1), True, ""),
        (cluster(1), False, "with another voting member the quorum is 2, but only 1 can vote until it has started"),
        (cluster(2), False, ""),
        (cluster(3, down=1), True, "m3 (3) is not healthy: repair or remove it first"),
        (cluster(3, learners=1), True, "the cluster already has a learner, m4 (4)"),
        (cluster(3, learners=1), False, "the cluster already has a learner"),
        (cluster(3, down=3), True, "no quorum"),
    ],
)
def test_a_member_is_added_only_to_a_cluster_that_is_well(view: View, learner: bool, words: str) -> None:
    refusal = add_refusal(view, learner)
    assert words in refusal and bool(words) is bool(refusal)


def test_what_is_replaced_may_itself_be_a_learner_or_not_be_there_yet() -> None:
    view = cluster(3, learners=1)
    assert replace_refusal(view, view.learners[0]) == ""
    assert "the cluster already has a learner" in replace_refusal(view, view.members[0])
    assert replace_refusal(cluster(2), None) == ""
    assert replace_refusal(cluster(3, down=1), None).startswith("m3 is down too: start etcd there first")
    assert "etcd has no quorum" in replace_refusal(cluster(3, down=3), None)


def test_a_learner_is_promoted_when_it_has_caught_up() -> None:
    view = cluster(3, learners=1)
    assert promote_refusal(view, view.learners[0]) == ""
    for behind, words in ((LAG_AT_MOST, ""), (LAG_AT_MOST + 1, "1001 raft entries behind")):
        late = changed(changed(view, 1, raft_index=5000), 4, applied_index=5000 - behind)
        refusal = promote_refusal(late, late.learners[0])
        assert words in refusal and bool(words) is bool(refusal)
    silent = replace(view.learners[0], status=None)
    assert "does not answer" in promote_refusal(view, silent)
    # Promotion raises the quorum, but the new vote makes up for it: three of four, or four of six.
    for total, down in ((3, 1), (5, 2)):
        weak = cluster(total, down=down, learners=1)
        assert promote_refusal(weak, weak.learners[0]) == ""
    # Members may still report healthy just after quorum is lost. Two plus the learner are a quorum of five, not seven.
    four = cluster(4, down=2, learners=1)
    assert promote_refusal(four, four.learners[0]) == ""
    six = cluster(6, down=4, learners=1)
    assert "m3 (3), m4 (4), m5 (5), m6 (6) is not healthy" in promote_refusal(six, six.learners[0])
    lost = cluster(3, down=3, learners=1)
    assert "no quorum" in promote_refusal(lost, lost.learners[0])


def test_hosts_that_are_gone_for_good_are_named_with_the_command_that_ends_their_vote() -> None:
    view = cluster(5, down=2)
    inventory = [f"http://c{number}" for number in (1, 2, 3)]
    gone = left_behind(view, inventory)
    assert [one.name for one in gone] == ["m4", "m5"]
    assert removal_advice(gone) == (
        "remove m4, m5 from etcd's member list, on this host: set -a; . /etc/etcd/etcdctl.env; etcdctl member remove "
        "4; etcdctl member remove 5"
    )
    # etcdctl expects IDs in hexadecimal, as it prints them.
    assert removal_advice([seen(0x91BC3C398FB3C146)]).endswith("; etcdctl member remove 91bc3c398fb3c146")
    # Down but in the inventory; not in the inventory but healthy; and not started yet.
    assert left_behind(view, [*inventory, "http://c4", "http://c5"]) == []
    assert left_behind(cluster(5), inventory) == []
    assert left_behind(View((*cluster(3).members, seen(4, started=False))), inventory) == []
    assert left_behind(View((*cluster(3).members, seen(4, learner=True, healthy=False))), inventory) == []
