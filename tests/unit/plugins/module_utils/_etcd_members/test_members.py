# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import (
    LAG_AT_MOST,
    Alarm,
    Hash,
    Member,
    View,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.members import (
    Wanted,
    candidates,
    defragment_refusal,
    describe,
    find_member,
    initial_cluster,
    members_after,
    newcomers,
    next_leader,
    plan_member,
    promotion_refusal,
    wanted_faults,
)
from etcd_views import seen

THREE = View((seen(1), seen(2), seen(3)))
WITH_LEARNER = View((*THREE.members, seen(4, learner=True)))
MEMBERS = tuple(one.member for one in THREE.members if one.member)


@pytest.mark.parametrize(
    ("wanted", "view", "action"),
    [
        (Wanted("present", "m4", ("http://p4",)), THREE, "add"),
        (Wanted("present", "", ("http://p4",), learner=False), THREE, "add"),
        (Wanted("present", "m2", ("http://p2",)), View((seen(1),)), "add"),
        (Wanted("present", "m4", ("http://p4",)), View((*THREE.members[:2], seen(3, version="3.4.0"))), "add"),
        (Wanted("present", "m2", ("http://p2",)), THREE, ""),
        (Wanted("present", "", ("http://p4",)), WITH_LEARNER, ""),
        (Wanted("present", "new", ("http://p4",)), View((*THREE.members, seen(4, learner=True, started=False))), ""),
        (Wanted("promoted", "m4"), WITH_LEARNER, "promote"),
        (Wanted("promoted", "", ("http://p4",)), WITH_LEARNER, "promote"),
        (Wanted("promoted", "m1"), THREE, ""),
        (Wanted("absent", "m3"), THREE, "remove"),
        (Wanted("absent", "", ("http://p3",)), THREE, "remove"),
        (Wanted("absent", "m9"), THREE, ""),
        (Wanted("absent", "m4"), WITH_LEARNER, "remove"),
    ],
)
def test_what_is_to_be_done(wanted: Wanted, view: View, action: str) -> None:
    assert plan_member(view, wanted).action == action


@pytest.mark.parametrize(
    ("wanted", "view", "words"),
    [
        (Wanted("present", "m9", ("http://p2",)), THREE, r"http://p2 is member m2 \(2\), not m9"),
        (Wanted("present", "m2", ("http://new",)), THREE, "remove it first"),
        (
            Wanted("present", "m5", ("http://p5",)),
            WITH_LEARNER,
            "m5 http://p5 cannot be added as a learner now: the cluster already has a learner",
        ),
        (
            Wanted("present", "", ("http://p2",), learner=False),
            View((seen(1),)),
            "http://p2 cannot be added as a voting member now: with another voting member",
        ),
        (
            Wanted("present", "m4", ("http://p4",)),
            View((*THREE.members[:2], seen(3, version="3.3.25"))),
            "set learner to false",
        ),
        (
            Wanted("present", "m4", ("http://p4",)),
            View((*THREE.members[:2], seen(3, healthy=False))),
            "repair or remove",
        ),
        (Wanted("promoted", "m9"), THREE, r"add it first \(members: m1 \(1\), m2 \(2\), m3 \(3\)\)"),
        (Wanted("absent", "m1"), View((*THREE.members[:2], seen(3, healthy=False))), "would lose its quorum"),
        (
            Wanted("absent", "m1"),
            View((seen(1),)),
            r"m1 \(1\) cannot be removed now: it is the only voting member",
        ),
    ],
)
def test_what_must_not_be_done(wanted: Wanted, view: View, words: str) -> None:
    with pytest.raises(EtcdError, match=words):
        plan_member(view, wanted)


DIFFERENT = View((*THREE.members[:2], replace(THREE.members[2], hash=Hash(1, 50, 10))))


@pytest.mark.parametrize(
    ("wanted", "view", "action", "after"),
    [
        (("m3", "http://p3"), View((*THREE.members[:2], seen(3, healthy=False))), "replace", ["m1", "m2", "-"]),
        (("m3", "http://p3"), View((*THREE.members[:2], seen(3, answers=False))), "replace", ["m1", "m2", "-"]),
        # All members are healthy, but one has different data, and the operator specifies which.
        (("m3", "http://p3"), DIFFERENT, "replace", ["m1", "m2", "-"]),
        (("m3", "http://p3"), THREE, "", ["m1", "m2", "m3"]),
        # A new host, and one that came back with another address.
        (("m4", "http://p4"), THREE, "replace", ["m1", "m2", "m3", "-"]),
        (("m3", "http://new"), View((*THREE.members[:2], seen(3, healthy=False))), "replace", ["m1", "m2", "-"]),
        # A run was interrupted, before or after the learner started.
        (
            ("m4", "http://p4"),
            View((*THREE.members, seen(4, learner=True, started=False))),
            "replace",
            ["m1", "m2", "m3", "-"],
        ),
        (("m4", "http://p4"), WITH_LEARNER, "", ["m1", "m2", "m3", "m4"]),
    ],
)
def test_a_member_is_replaced_unless_it_is_well(
    wanted: tuple[str, str], view: View, action: str, after: list[str]
) -> None:
    wish = Wanted("replaced", wanted[0], (wanted[1],))
    step = plan_member(view, wish)
    assert step.action == action
    members = members_after([one.member for one in view.members if one.member], step, wish)
    assert [member.name or "-" for member in members] == after
    assert members[-1].learner is (after[-1] in ("-", "m4"))


def test_a_member_is_not_replaced_while_another_is_down() -> None:
    down = View((THREE.members[0], seen(2, answers=False), THREE.members[2]))
    odd = replace(down, members=(*down.members[:2], replace(down.members[2], healthy=False)))
    with pytest.raises(EtcdError, match="m3 http://p3 cannot be replaced now: m2 is down too: start etcd there first"):
        plan_member(odd, Wanted("replaced", "m3", ("http://p3",)))
    # Another member's address is rejected.
    with pytest.raises(EtcdError, match=r"http://p2 is member m2 \(2\), not m3"):
        plan_member(THREE, Wanted("replaced", "m3", ("http://p2",)))


def test_it_must_be_said_which_member_is_meant() -> None:
    which, where = wanted_faults(Wanted("present"))
    assert which == "name or peer_urls is required to identify the member"
    assert where == "state present requires peer_urls, where the other members reach this one"
    assert wanted_faults(Wanted("present", "m1")) == [where]
    assert wanted_faults(Wanted("absent")) == wanted_faults(Wanted("promoted")) == [which]
    assert wanted_faults(Wanted("replaced", "m1")) == [where.replace("present", "replaced")]
    assert wanted_faults(Wanted("absent", "m1")) == wanted_faults(Wanted("present", "", ("u",))) == []


def test_a_promotion_waits_for_a_learner_that_is_still_there() -> None:
    wanted = Wanted("promoted", "m4")
    assert promotion_refusal(WITH_LEARNER, wanted) == ""
    assert "no longer a member" in promotion_refusal(THREE, wanted)
    silent = View((*THREE.members, replace(WITH_LEARNER.members[3], status=None)))
    assert "does not answer" in promotion_refusal(silent, wanted)
    # It has already been promoted.
    assert promotion_refusal(View((*THREE.members, seen(4))), wanted) == ""
    assert find_member(THREE, wanted) is None


def test_the_list_afterwards_and_how_a_new_member_starts() -> None:
    wanted = Wanted("present", "m4", ("http://p4",))
    added = members_after(MEMBERS, plan_member(THREE, wanted), wanted)
    assert added == (*MEMBERS, Member(0, "", ("http://p4",), learner=True))
    assert describe(added)[-1] == "(not started) http://p4 learner"
    assert initial_cluster(added, wanted) == "m1=http://p1,m2=http://p2,m3=http://p3,m4=http://p4"
    gone = Wanted("absent", "m2")
    assert [member.name for member in members_after(MEMBERS, plan_member(THREE, gone), gone)] == ["m1", "m3"]
    promoted = Wanted("promoted", "m4")
    members = tuple(one.member for one in WITH_LEARNER.members if one.member)
    assert members_after(members, plan_member(WITH_LEARNER, promoted), promoted) == (
        *MEMBERS,
        replace(members[3], learner=False),
    )
    nothing = Wanted("present", "m1", ("http://p1",))
    assert members_after(MEMBERS, plan_member(THREE, nothing), nothing) == MEMBERS
    # Another member that never started is omitted, because it has no name.
    assert initial_cluster((*MEMBERS[:2], Member(9, "", ("http://p9",))), wanted) == "m1=http://p1,m2=http://p2"


# --- Defragmentation --------------------------------------------------------------------------------------------------


def test_the_leader_is_last_and_what_is_not_worth_it_is_left_alone() -> None:
    view = View(
        (
            seen(1, db_size_in_use=300),
            seen(2, db_size=500, db_size_in_use=100),
            seen(3, db_size_in_use=900),
            seen(4, learner=True),
            seen(5, db_size_in_use=None),
            seen(6, db_size_in_use=300),
        )
    )
    found = candidates(view, 0.45, 800)
    assert [one.seen.name for one in found] == ["m2", "m3", "m4", "m5", "m6", "m1"]
    assert [(one.size, round(one.part, 3)) for one in found[:4]] == [(500, 0.8), (1000, 0.1), (1000, 0.4), (1000, 0.0)]
    reasons = [one.left_alone for one in found]
    for reason, words in zip(reasons, ["500 of 800 bytes", "10% of its file", "learner", "does not report", "", ""]):
        assert words in reason and bool(words) is bool(reason)
    # The thresholds are inclusive.
    assert [one.left_alone for one in candidates(View((seen(1, db_size_in_use=500),)), 0.5, 1000)] == [""]


@pytest.mark.parametrize(
    ("view", "words"),
    [
        (THREE, ""),
        (WITH_LEARNER, ""),
        (View((seen(1),)), ""),
        (View((seen(1), seen(2, alarms=(Alarm(2, "NOSPACE"),)))), ""),
        (View((seen(1), seen(2, alarms=(Alarm(2, "CORRUPT"),)))), "CORRUPT"),
        (View((seen(1), seen(2), seen(3, healthy=False))), "not all members are healthy (m3 (3): down)"),
        (View((seen(1, raft_index=100 + LAG_AT_MOST), seen(2))), ""),
        (View((seen(1, raft_index=101 + LAG_AT_MOST), seen(2))), "m1 (1), m2 (2) lags behind"),
        # A member that was removed from the cluster but is still running.
        (View((seen(1),), strangers=(seen(2),)), "more than one cluster"),
        (View((seen(2), seen(3))), "no leader"),
        (View((seen(1), seen(2, cluster_id=8))), "more than one cluster"),
        (View((seen(1), replace(seen(2), hash=Hash(98, 50, 10)))), "different data"),
    ],
)
def test_members_are_defragmented_only_while_all_is_well(view: View, words: str) -> None:
    refusal = defragment_refusal(view)
    assert words in refusal and bool(words) is bool(refusal)


def test_the_next_leader_is_a_healthy_follower() -> None:
    assert next_leader(View((seen(1), seen(2, healthy=False), seen(3), seen(4, learner=True)))).name == "m3"
    assert next_leader(View((seen(1), seen(2, applied_index=90), seen(3)))).name == "m3"
    assert next_leader(View((seen(1), seen(3), seen(2)))).name == "m2"
    with pytest.raises(EtcdError, match="no healthy follower"):
        next_leader(View((seen(1), seen(2, learner=True))))


def test_a_learner_joins_before_new_hosts_and_a_member_that_has_moved_is_not_new():
    urls = {name: f"https://{name}:2380" for name in "abcd"}
    listed = [("a", urls["a"], False), ("b", "https://old:2380", False), ("", urls["d"], True)]
    members = [{"name": name, "peer_urls": [url], "learner": learner} for name, url, learner in listed]
    assert newcomers({"quorum": {"reached": True}, "members": members}, urls) == ["d", "c"]
    assert (
        newcomers({"quorum": {"reached": False}, "members": members}, urls)
        == newcomers({"msg": "no answer"}, urls)
        == []
    )
