# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import Hash
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.pages import KeyValue
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.proofs import SnapshotProof
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.snapshots import (
    LOG_BYTES,
    Existing,
    SnapshotOptions,
    Source,
    content_of,
    difference,
    file_name,
    files_to_prune,
    manifest_faults,
    manifest_of,
    name_faults,
    needed_bytes,
    option_faults,
    proof_faults,
    recorded_faults,
    restore_faults,
    reusable_snapshot,
    source_faults,
    space_fault,
    taken_at,
)

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
SOURCE = Source("https://a:2379", "one (a)", 0xA, "one", 0xC1, "3.6.14", 100, 1000)
WISH = SnapshotOptions("/backups")
PROOF = SnapshotProof(
    size=1032,
    digest="ab" * 32,
    page_size=4096,
    revision=101,
    compact_revision=50,
    key_count=7,
    entries=9,
    members=[{"id": "a", "name": "one", "peer_urls": [], "client_urls": [], "learner": False}],
    cluster_version="3.6.0",
    storage_version="3.6.0",
    consistent_index=200,
    term=3,
    alarms=[],
    lease_count=0,
    auth_enabled=False,
)


def manifest(**changes: Any) -> dict[str, Any]:
    made = manifest_of(SOURCE, PROOF, "etcd.db", NOW - timedelta(minutes=10), 1.23456, "host")
    return {**made, "revision": SOURCE.revision, **changes}


# --- The request ------------------------------------------------------------------------------------------------------


def test_a_plain_wish_is_fine() -> None:
    assert option_faults(WISH) == []


def test_all_faults_of_a_wish_at_once() -> None:
    wish = SnapshotOptions(
        "relative", name="a/b", min_age=-1, min_free=-1, verify="maybe", cluster_id="xyz", deadline=0
    )
    faults = "; ".join(option_faults(wish))
    for option in ("dest", "name", "min_age", "min_free", "verify", "cluster_id", "deadline"):
        assert f"{option}: " in faults


@pytest.mark.parametrize("template", ["etcd.db", "{time}", "{cluster_id}-{member}-{revision}.db", "{{literal}}.db"])
def test_names_that_may_be(template: str) -> None:
    assert name_faults(template) == []


@pytest.mark.parametrize(
    "template",
    [
        "",
        "a/b",
        "../a",
        ".hidden",
        "a.json",
        "a.part",
        "{who}",
        "{}",
        "{0}",
        "{time",
        "{time.year}",
        "{time!x}",
        "{time:d}",
    ],
)
def test_names_that_may_not_be(template: str) -> None:
    assert name_faults(template), template


def test_file_names() -> None:
    assert file_name("etcd-{time}-{revision}.db", SOURCE, 101, NOW) == "etcd-20260102T030405Z-101.db"
    assert file_name("{cluster_id}-{member}", replace(SOURCE, name="a/b"), 1, NOW) == "c1-a_b"
    assert file_name("{member}", replace(SOURCE, name=""), 1, NOW) == "a"


@pytest.mark.parametrize(
    ("wanted", "clusters", "said"),
    [
        ("", [0xC1], ""),
        ("c1", [0xC1], ""),
        ("0x00C1", [0xC1], ""),
        ("c2", [0xC1], "belongs to the cluster c1, not to c2"),
        ("c1", [0xC1, 0xC2], "different clusters, c1 and c2"),
    ],
)
def test_whose_cluster_it_is(wanted: str, clusters: list[int], said: str) -> None:
    faults = source_faults(replace(WISH, cluster_id=wanted), SOURCE, clusters)
    assert said in "".join(faults) and bool(faults) == bool(said)


def test_space() -> None:
    assert needed_bytes(WISH, 1000) == 1100
    assert needed_bytes(replace(WISH, min_free=5), 1000) == 1105
    assert needed_bytes(replace(WISH, verify="restore"), 1000) == 2200 + LOG_BYTES
    assert space_fault(WISH, 1000, 1100) == ""
    assert "needs 1100 bytes, but only 1099 are free" in space_fault(WISH, 1000, 1099)


# --- Whether a snapshot is due ----------------------------------------------------------------------------------------


def due(wish: SnapshotOptions, *existing: Existing, now: datetime = NOW, source: Source = SOURCE) -> bool:
    return reusable_snapshot(wish, source, existing, now) is None


def test_when_another_one_is_due() -> None:
    there = Existing("/backups/a.db", 1032, manifest())
    hour = replace(WISH, min_age=3600)
    assert due(hour)
    assert not due(hour, there)
    assert due(WISH, there), "without min_age each run takes one"
    assert due(replace(WISH, min_age=600), there), "it is as old as that"
    assert not due(replace(WISH, min_age=601), there)
    assert due(hour, there, source=replace(SOURCE, revision=101)), "something was written since"
    assert due(hour, there, source=replace(SOURCE, cluster_id=0xC2)), "the cluster is another one"
    assert due(hour, replace(there, size=1031)), "the file is not as long as it was"
    assert due(hour, there, now=NOW - timedelta(hours=2)), "it is from the future"
    assert due(replace(hour, verify="restore"), there), "it was proven as a file only"
    assert not due(replace(hour, verify="restore"), replace(there, manifest=manifest(verified="restore")))
    assert due(hour, replace(there, manifest={"taken_at": "2026-01-02T03:00:00Z"})), "its manifest says nothing"
    assert due(hour, replace(there, manifest=manifest(taken_at="yesterday")))


def test_the_newest_of_several_is_named() -> None:
    older = Existing("/backups/older.db", 1032, manifest(taken_at="2026-01-02T02:30:00Z"))
    newer = Existing("/backups/newer.db", 1032, manifest())
    assert reusable_snapshot(replace(WISH, min_age=7200), SOURCE, [newer, older], NOW) is newer


def test_old_snapshots_and_what_killed_runs_left_are_removed() -> None:
    def name(day: int) -> str:
        return f"etcd-2026010{day}T000000Z-{day}.db"

    existing = [
        Existing(f"/backups/{name(day)}", 1032, manifest(taken_at=f"2026-01-0{day}T00:00:00Z")) for day in (1, 2, 3, 4)
    ]
    # A truncated snapshot, and one with a timestamp in the future.
    existing += [
        Existing(f"/backups/{name(5)}", 1000, manifest(taken_at="2026-01-05T00:00:00Z")),
        Existing(f"/backups/{name(6)}", 1032, manifest(taken_at="2027-01-01T00:00:00Z")),
    ]
    names = [f"{name(day)}{end}" for day in range(1, 7) for end in ("", ".json")]
    # The run was killed before it wrote the manifest.
    unfinished = [name(7), f"{name(7)}.json.plainkube-new"]
    foreign = ["by-hand.db", "etcd-20260101T000000Z-1.db.bak", "etcd.json", ".plainkube-etcd.lock"]

    def removed(keep: int) -> list[str]:
        return files_to_prune(replace(WISH, keep=keep), name(4), existing, [*names, *unfinished, *foreign])

    assert removed(0) == []
    gone = [f"{name(day)}{end}" for day in (1, 2, 5) for end in ("", ".json")]
    assert sorted(removed(3)) == sorted([*gone, *unfinished])
    assert removed(3).index(f"{name(1)}.json") < removed(3).index(name(1))
    # The snapshot that was just verified is kept, regardless of timestamps.
    assert {found for found in names if found not in removed(1)} == {name(4), f"{name(4)}.json"}


def test_of_two_snapshots_within_a_second_the_later_one_stays() -> None:
    names = [f"etcd-20260101T000000Z-{revision}.db" for revision in (1, 2, 3)]
    existing = [
        Existing(f"/backups/{name}", 1032, manifest(revision=revision)) for revision, name in enumerate(names, start=1)
    ]
    for order in (existing, existing[::-1]):
        assert files_to_prune(replace(WISH, keep=2), names[2], order, names) == [names[0]]


def test_moments_and_manifests() -> None:
    assert taken_at(manifest()) == NOW - timedelta(minutes=10)
    assert taken_at({}) is None
    assert recorded_faults(manifest()) == ""
    assert "sha256, size" in recorded_faults({"revision": 1})
    assert recorded_faults([]) == "it is not a JSON object"


# --- Afterwards -------------------------------------------------------------------------------------------------------


def test_what_is_recorded() -> None:
    recorded = manifest_of(SOURCE, PROOF, "etcd.db", NOW, 1.23456, "host", Hash(5, 101, 50))
    assert recorded["sha256"] == PROOF.digest and "digest" not in recorded
    assert (recorded["cluster_id"], recorded["member_id"], recorded["seconds"]) == ("c1", "a", 1.235)
    assert (recorded["verified"], recorded["hash_kv"]) == (
        "restore",
        {"value": 5, "revision": 101, "compact_revision": 50},
    )
    assert recorded["taken_at"] == "2026-01-02T03:04:05Z"
    assert manifest()["verified"] == "file" and manifest()["hash_kv"] is None


def test_a_file_and_the_manifest_of_another() -> None:
    assert manifest_faults(manifest(revision=101), PROOF) == []
    faults = "; ".join(manifest_faults(manifest(revision=1, sha256="cd" * 32, key_count=6, size=1), PROOF))
    for name in ("revision 101", "sha256 abab", "key_count 7", "size 1032"):
        assert name.replace(" ", " is ") in faults


def test_a_proven_file_that_is_not_the_members() -> None:
    assert proof_faults(SOURCE, PROOF) == []
    assert proof_faults(SOURCE, replace(PROOF, revision=100)) == []
    (fault,) = proof_faults(SOURCE, replace(PROOF, revision=99))
    assert "at revision 99, but the member was already at 100" in fault
    other = [{**PROOF.members[0], "id": "b"}]
    (fault,) = proof_faults(SOURCE, replace(PROOF, members=other))
    assert "its member list (b) lacks a" in fault
    assert proof_faults(replace(SOURCE, version="3.5.35"), replace(PROOF, members=other)) == []


def test_a_restored_copy_that_differs() -> None:
    hashed = Hash(5, 101, 50)
    assert restore_faults(PROOF, 101, 7, hashed, hashed) == []
    faults = "; ".join(restore_faults(PROOF, 100, 6, Hash(6, 101, 50), hashed))
    assert "at revision 100 instead of 101" in faults and "has 6 keys instead of 7" in faults
    assert "HashKV at revision 101 is 6, but that of the member is 5" in faults


# --- Differences ------------------------------------------------------------------------------------------------------


def key(name: bytes, value: bytes, at: int = 1, lease: int = 0) -> KeyValue:
    return KeyValue(name, value, 1, at, 1, lease)


def test_differences() -> None:
    first = [
        key(b"/same", b"1"),
        key(b"/again", b"1"),
        key(b"/changed", b"1"),
        key(b"/gone", b"1"),
        key(b"/leased", b"1"),
    ]
    second = [
        key(b"/same", b"1"),
        key(b"/again", b"1", at=9),
        key(b"/changed", b"2", at=9),
        key(b"/new", b"1"),
        key(b"/leased", b"1", lease=4),
    ]
    found = difference({one.key: content_of(one) for one in first}, ((one.key, content_of(one)) for one in second))
    assert (found.added, found.removed, found.changed) == ([b"/new"], [b"/gone"], [b"/changed", b"/leased"])
