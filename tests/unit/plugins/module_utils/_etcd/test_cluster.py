# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import (
    LAG_AT_MOST,
    Alarm,
    Hash,
    Member,
    Position,
    Seen,
    Status,
    Unreadable,
    View,
    assemble,
    data_agree,
    fragmentation,
    hash_revision,
    lag,
    list_faults,
    parse_alarms,
    parse_errors,
    parse_hash,
    parse_members,
    parse_status,
    parse_version,
    problems,
    revision_faults,
    snapshot_members,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.facts import cluster_facts
from etcd_views import changed, cluster, seen

# --- Server responses -------------------------------------------------------------------------------------------------


def test_a_status_of_the_newest_version_is_read() -> None:
    status = parse_status(
        {
            "header": {"cluster_id": "7", "member_id": "18446744073709551615", "revision": "5", "raft_term": "2"},
            "version": "3.7.3",
            "dbSize": "73728",
            "leader": "9",
            "raftIndex": "12",
            "raftTerm": "2",
            "raftAppliedIndex": "11",
            "dbSizeInUse": "65536",
            "storageVersion": "3.7.0",
            "dbSizeQuota": "2147483648",
            "isLearner": True,
            "errors": ["memberID:13803658152347727308 alarm:NOSPACE ", "etcdserver: no leader"],
        }
    )
    assert status == Status(
        member_id=2**64 - 1,
        cluster_id=7,
        version="3.7.3",
        leader_id=9,
        raft_term=2,
        raft_index=12,
        applied_index=11,
        revision=5,
        db_size=73728,
        db_size_in_use=65536,
        db_quota=2147483648,
        storage_version="3.7.0",
        learner=True,
        alarms=(Alarm(13803658152347727308, "NOSPACE"),),
    )


def test_an_old_status_leaves_out_what_it_does_not_know() -> None:
    status = parse_status({"header": {"member_id": "1"}, "version": "3.3.25", "raftIndex": "12", "leader": "1"})
    assert (status.applied_index, status.db_size_in_use, status.alarms, status.revision) == (12, None, None, 0)
    # Since 3.4, the status includes the applied index and errors. No errors means no alarms.
    status = parse_status({"version": "3.4.23", "raftIndex": "12", "raftAppliedIndex": "11"})
    assert (status.applied_index, status.alarms) == (11, ())


def test_what_is_zero_is_left_out_of_an_answer() -> None:
    assert parse_status({}) == Status(0, 0, "", 0, 0, 0, 0, 0, 0)
    assert parse_alarms({}) == parse_members({}) == ()


def test_a_list_of_members_is_in_the_order_of_names_and_what_has_not_started_is_last() -> None:
    entries = [{"ID": "1", "peerURLs": ["x"], "isLearner": True}, {"ID": "3", "name": "b"}, {"ID": 2, "name": "a"}]
    members = parse_members({"members": entries})
    assert [(member.id, member.learner) for member in members] == [(2, False), (3, False), (1, True)]
    assert members[2].title == "not started (1)"


def test_a_member_has_addresses_for_its_peers_and_for_clients() -> None:
    entry = {"ID": "10501334649042878790", "name": "a", "peerURLs": ["http://a:2380"], "clientURLs": ["http://a:2379"]}
    expected = Member(10501334649042878790, "a", ("http://a:2380",), ("http://a:2379",))
    assert parse_members({"members": [entry]}) == (expected,)


def test_alarms_are_read_in_every_form() -> None:
    assert parse_alarms({"alarms": [{"memberID": "5", "alarm": "CORRUPT"}]}) == (Alarm(5, "CORRUPT"),)
    assert parse_alarms({"alarms": [{"memberID": 5, "alarm": 1}]}) == (Alarm(5, "NOSPACE"),)
    assert parse_errors(["etcdserver: no leader"]) == ()


def test_never_compacted_is_the_same_in_every_version() -> None:
    assert parse_hash({"hash": 5, "compact_revision": "-1"}, 9) == parse_hash({"hash": 5}, 9) == Hash(5, 9, 0)
    # If a member reports which revision it hashed, use that revision.
    assert parse_hash({"hash": 5, "hash_revision": "8", "compact_revision": "3"}, 9) == Hash(5, 8, 3)


@pytest.mark.parametrize(
    ("text", "numbers"),
    [("3.5.16", (3, 5, 16)), ("v3.6.0-rc.1", (3, 6, 0)), ("3.4.23+dfsg-4", (3, 4, 23)), ("3.6", (3, 6, 0))],
)
def test_versions(text: str, numbers: tuple[int, int, int]) -> None:
    assert parse_version(text) == numbers
    with pytest.raises(EtcdError, match="is not a version such as"):
        parse_version("not known")


# --- Data -------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("hashes", "agree"),
    [
        ([Hash(9, 50, 1), Hash(9, 50, 1), Hash(9, 50, 1)], True),
        ([Hash(9, 50, 1), Hash(8, 50, 1), Hash(9, 50, 1)], False),
        ([Hash(9, 50, 1), None, Hash(9, 50, 1)], True),
        ([Hash(9, 50, 1), Hash(8, 50, 2), None], None),
        ([Hash(9, 50, 1), Hash(8, 51, 1), None], None),
        ([None, None, None], None),
    ],
)
def test_data_agree_only_if_hashes_of_one_revision_and_one_compaction_are_equal(
    hashes: list[Hash | None], agree: bool | None
) -> None:
    members = tuple(replace(one, hash=value) for one, value in zip(cluster(3).members, hashes))
    view = View(members)
    assert data_agree(view) is agree
    # A member with a different cluster ID or an impossible revision is inconsistent, regardless of the hashes.
    assert data_agree(replace(view, revision_faults=("x",))) is False
    assert data_agree(changed(view, 1, cluster_id=8)) is False


def test_a_position_is_what_one_status_says() -> None:
    assert Position.at(seen(1, revision=52, applied_index=98)) == Position("m1 (1)", 52, 98, 98)
    with pytest.raises(ValueError, match=r"m2 \(2\) reported no status"):
        Position.at(seen(2, answers=False))


def test_a_revision_may_be_ahead_by_no_more_than_the_log() -> None:
    assert revision_faults([Position("a", 50, 100, 100), Position("b", 50, 100, 100)]) == []
    # Behind by a few entries, not all of which increase the revision.
    assert revision_faults([Position("a", 50, 100, 100), Position("b", 45, 90, 90)]) == []
    # Ahead in the log with the same revision: leases, or a compaction.
    assert revision_faults([Position("a", 50, 100, 100), Position("b", 50, 90, 90)]) == []
    # An apparent mismatch, caused by a write between two reads of the same member.
    assert revision_faults([Position("a", 51, 100, 101), Position("b", 50, 100, 100)]) == []
    (fault,) = revision_faults([Position("a", 70, 110, 111), Position("b", 50, 100, 101)])
    assert fault.startswith("a is 20 revisions ahead of b but only 11 raft entries: ")
    for ahead in (Position("a", 51, 100, 100), Position("a", 1051, 100, 100), Position("a", 50, 80, 90)):
        (fault,) = revision_faults([ahead, Position("b", 49 if ahead.revision == 50 else 50, 100, 100)])
        assert fault.startswith("a is ") and "the same log" in fault


def test_the_lag_is_counted_from_the_leader() -> None:
    view = changed(changed(cluster(3), 1, raft_index=120, applied_index=110), 3, applied_index=90)
    assert [lag(view, one) for one in view.members] == [10, 20, 30]
    assert lag(view, Seen("x")) is None
    # Without a leader, lag is measured against the most advanced member.
    lost = View(tuple(replace(one, status=replace(one.status, leader_id=0)) for one in view.members if one.status))
    assert (lost.leader, [lag(lost, one) for one in lost.members]) == (None, [0, 10, 20])


def test_a_deposed_leader_does_not_count() -> None:
    view = changed(changed(cluster(3), 2, raft_term=3, leader_id=2), 3, raft_term=3, leader_id=2)
    assert view.leader and view.leader.name == "m2"


def test_fragmentation() -> None:
    status = cluster(1).members[0].status
    assert status
    assert fragmentation(status) == pytest.approx(0.4)
    assert fragmentation(replace(status, db_size_in_use=None)) is None
    assert fragmentation(replace(status, db_size_in_use=2000)) == 0.0
    assert fragmentation(replace(status, db_size=0)) is None


def test_members_are_compared_at_a_revision_that_all_have() -> None:
    view = changed(changed(cluster(3), 1, revision=52), 3, revision=51)
    assert hash_revision(one.status for one in view.members if one.status) == 50
    assert view.revision == 52


# --- Snapshot ---------------------------------------------------------------------------------------------------------


def test_a_snapshot_is_taken_of_a_healthy_follower_that_has_caught_up() -> None:
    assert snapshot_members(cluster(3))[0].name == "m2"
    assert snapshot_members(changed(cluster(3), 2, applied_index=50))[0].name == "m3"
    assert snapshot_members(cluster(3, down=2))[0].name == "m1"
    assert snapshot_members(cluster(1, learners=1))[0].name == "m1"
    behind = changed(changed(changed(cluster(3), 1, raft_index=9000, applied_index=9000), 2, applied_index=8990), 3)
    assert snapshot_members(behind)[0].name == "m2"
    assert snapshot_members(changed(behind, 2, applied_index=0))[0].name == "m1"


def test_a_snapshot_is_not_taken_of_members_that_are_behind() -> None:
    # The leader has written entries that no member has applied yet.
    behind = changed(cluster(2, learners=1), 1, raft_index=100 + LAG_AT_MOST)
    assert snapshot_members(behind)[0].name == "m2"
    behind = changed(behind, 1, raft_index=101 + LAG_AT_MOST)
    with pytest.raises(EtcdError) as error:
        snapshot_members(behind)
    assert str(error.value) == (
        "no member can provide a snapshot: m1 (1): is 1001 raft entries behind; m2 (2): is 1001 raft entries behind; "
        "m3 (3): is a learner"
    )


def test_without_quorum_a_snapshot_needs_to_be_wanted() -> None:
    ill = View(tuple(replace(one, healthy=False, health_reason="no leader") for one in cluster(3, down=1).members))
    with pytest.raises(EtcdError, match=r"no member can provide a snapshot: m1 \(1\): no leader; .*"):
        snapshot_members(ill)
    for name, number in (("m1", 1), ("m2", 2)):
        assert snapshot_members(changed(ill, number, applied_index=200), without_quorum=True)[0].name == name
    with pytest.raises(EtcdError, match="no member can provide a snapshot"):
        snapshot_members(cluster(3, down=3), without_quorum=True)


# --- Combining responses into one view --------------------------------------------------------------------------------


def answered(number: int, endpoint: str, **status: Any) -> Seen:
    """Return an endpoint's response, which has a member list but is not yet matched to a member."""
    whole = seen(number, **status)
    members = tuple(one.member for one in cluster(3).members if one.member)
    return replace(whole, endpoint=endpoint, member=None, known=members)


def test_members_are_found_by_id_at_any_endpoint_and_by_url_when_they_say_nothing() -> None:
    found = {
        "https://127.0.0.1:1": answered(1, "https://127.0.0.1:1"),
        "http://c3": Seen("http://c3", health_reason="connection refused"),
        # The same member again, at the URL from the member list.
        "http://c1": answered(1, "http://c1"),
    }
    unreadable = [Unreadable("status", "http://c3", "x"), Unreadable("hash", "http://c1", "y")]
    view = assemble(found, ["https://127.0.0.1:1", "http://c3"], unreadable, {})
    assert [(one.name, one.endpoint, one.status is not None) for one in view.members] == [
        ("m1", "https://127.0.0.1:1", True),
        ("m2", "http://c2", False),
        ("m3", "http://c3", False),
    ]
    assert [one.health_reason for one in view.members[1:]] == ["it has never started", "connection refused"]
    assert view.unreadable == (unreadable[1], unreadable[0])
    assert (view.strangers, view.cluster_version) == ((), "")


def test_a_member_is_found_at_an_address_that_ends_with_a_slash() -> None:
    asked = answered(1, "http://c1")
    slashed = tuple(replace(one, client_urls=(f"http://c{one.id}/",)) for one in asked.known or ())
    # A member that never started has not published a client URL.
    known = (*slashed, Member(9, "", ("http://p9",)))
    found = {"http://c1": replace(asked, known=known), "http://c2": Seen("http://c2", health_reason="timed out")}
    view = assemble(found, ["http://c1"], [], {})
    assert [(one.endpoint, one.health_reason) for one in view.members[1:]] == [
        ("http://c2", "timed out"),
        ("http://c3", "it has never started"),
        ("", "it has never started"),
    ]


@pytest.mark.parametrize(
    ("wanted", "name"),
    [
        ({"name": "m2"}, "m2"),
        ({"id": 3}, "m3"),
        ({"peer_urls": ["http://new", "http://p2"]}, "m2"),
        ({"name": "m9", "id": 9, "peer_urls": ["http://p9"]}, None),
        # An empty query must not match an unstarted member (no name) or an unknown one (no ID).
        ({}, None),
    ],
)
def test_a_member_is_found_by_its_name_its_id_or_an_address(wanted: dict[str, Any], name: str | None) -> None:
    view = View((Seen("http://silent"), seen(4, started=False), *cluster(3).members))
    found = view.find(**wanted)
    assert (found.name if found else None) == name


def test_who_is_on_no_list_is_a_stranger() -> None:
    found = {"http://c1": answered(1, "http://c1"), "http://x": answered(9, "http://x", cluster_id=8, raft_term=1)}
    view = assemble(found, list(found), [], {"http://c1": "3.7.0", "http://x": "3.6.0"})
    assert [one.endpoint for one in view.strangers] == ["http://x"]
    assert (len(view.members), view.cluster_version, view.cluster_ids) == (3, "3.7.0", [7, 8])
    assert any("which is not in this cluster" in text for text in problems(view))


def test_a_leader_that_has_not_applied_the_last_change_does_not_hide_it() -> None:
    elected = answered(1, "http://c1", raft_term=3, applied_index=99)
    told = answered(2, "http://c2")
    told = replace(told, known=tuple(member for member in told.known or () if member.id != 3))
    view = assemble({"http://c1": elected, "http://c2": told}, ["http://c1", "http://c2"], [], {})
    assert [one.name for one in view.members] == ["m1", "m2"]


def test_without_any_list_there_is_one_entry_for_each_endpoint() -> None:
    found = {"http://c1": replace(answered(1, "http://c1"), known=None), "http://c2": Seen("http://c2")}
    assert [one.endpoint for one in assemble(found, list(found), [], {}).members] == ["http://c1", "http://c2"]


def test_members_that_know_other_members_are_told() -> None:
    view = cluster(3)
    whole = tuple(one.member for one in view.members if one.member)
    lists = [whole, whole, (*whole, Member(8, "zombie", ("http://z",)))]
    odd = View(tuple(replace(one, known=known) for one, known in zip(view.members, lists)))
    (fault,) = list_faults(odd)
    assert fault.startswith("m3 (3) has a different member list than m1 (1): ") and "zombie" in fault
    assert fault.endswith(": m1 (1), m2 (2), m3 (3), zombie (8) instead of m1 (1), m2 (2), m3 (3)")
    # The member may not have applied the change yet.
    assert list_faults(changed(odd, 3, applied_index=90)) == []
    # Without a leader, the most advanced member is authoritative, and lagging members may be out of date.
    lost = odd
    for number in (1, 2, 3):
        lost = changed(lost, number, leader_id=0, applied_index=99 + (number == 3))
    assert list_faults(lost) == []


# --- Reporting --------------------------------------------------------------------------------------------------------


def test_a_cluster_that_is_well_has_no_problems() -> None:
    facts = cluster_facts(cluster(3))
    assert (facts["problems"], facts["healthy"], facts["data_agree"]) == ([], True, True)
    assert facts["members"][0]["fragmentation"] == 0.4
    assert (facts["compact_revision"], facts["hash_revision"], facts["leader"]) == (10, 50, "m1")


@pytest.mark.parametrize(
    ("view", "words"),
    [
        (cluster(3, down=3), "no quorum: only 0 of 3"),
        (cluster(3, down=1), "m3 (3) is not healthy: down"),
        (changed(cluster(3), 2, alarms=(Alarm(2, "NOSPACE"),)), "alarm NOSPACE on m2 (2): compact"),
        (changed(cluster(3), 2, alarms=(Alarm(77, "CORRUPT"),)), "alarm CORRUPT on 4d: rebuild"),
        (changed(cluster(3), 2, version="3.6.14"), "different minor versions, 3.6 and 3.7"),
        (changed(cluster(1), 1, version="3.5.1"), "can lose data when it is killed"),
        (changed(cluster(3), 2, cluster_id=8), "different clusters"),
        (changed(changed(cluster(3), 1, raft_index=5000, applied_index=5000), 2, applied_index=4999), "m3 (3) is 4900"),
        (replace(cluster(3), revision_faults=("odd",)), "different data"),
        (replace(cluster(3), revision_faults=("odd",)), "odd"),
    ],
)
def test_what_is_wrong_is_said_in_sentences(view: View, words: str) -> None:
    assert any(words in text for text in problems(view)), problems(view)


@pytest.mark.parametrize(
    "view",
    [
        changed(cluster(3), 2, version="3.7.2"),
        # A member that has just started does not know its version yet.
        changed(cluster(3), 2, version=""),
        changed(cluster(3), 1, raft_index=100 + LAG_AT_MOST),
        *(changed(cluster(1), 1, version=version) for version in ("3.4.23", "3.5.4", "3.6.0")),
    ],
)
def test_what_is_usual_is_no_problem(view: View) -> None:
    assert problems(view) == []


def test_each_version_that_can_lose_data_is_named() -> None:
    for version in ("3.5.0", "3.5.1", "3.5.2"):
        (problem,) = problems(changed(cluster(1), 1, version=version))
        assert problem.startswith(f"m1 (1) runs {version}, which can lose data")


def test_members_of_two_clusters_are_not_told_to_compare_their_data() -> None:
    (problem,) = problems(changed(cluster(3), 2, cluster_id=8))
    assert "(m1 (1) 7, m2 (2) 8, m3 (3) 7): check the endpoints" in problem
