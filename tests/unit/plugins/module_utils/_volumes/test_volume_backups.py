# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which backups of volumes count and stay, and where they are."""

from datetime import datetime, timedelta, timezone
from hashlib import sha256

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.stored import Stored
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes import backups, claims, repository

NOW = datetime(2027, 1, 8, tzinfo=timezone.utc)


def backup(uid, days, *tags):
    """Return the data of a backup and its seal."""
    data, seal = (sha256(f"{kind} {uid} {days}".encode()).hexdigest() for kind in ("data", "seal"))
    facts = (f"uid={uid}", f"data={data[:8]}", f"began={(NOW - timedelta(days)).timestamp()}")
    return [Stored(data, NOW, (backups.TAG,)), Stored(seal, NOW, (*tags, *backups.SEAL_TAGS, *facts))]


def test_only_data_with_its_seal_counts_and_stays():
    whole, (unsealed, _), (_, without_data) = (backup("a", days) for days in (3, 2, 1))
    stored = [*whole, unsealed, without_data, *backup("a", 0, "format=99")]
    assert [seal.id for seal in backups.sealed(stored)] == [whole[1].id]
    assert backups.expired(stored, ["a"], {"last": 1}, NOW) == [unsealed, without_data]
    assert backups.expired(stored, ["a"], {}, NOW) == []


@pytest.mark.parametrize(("days", "here", "staying"), [(20, [], 3), (40, ["old"], 3), (40, [], 1)])
def test_a_successor_never_displaces_the_backups_of_a_claim(days, here, staying):
    old = [item for age in (3, 2, 1, 0) for item in backup("old", days + age)]
    new = [item for age in (3, 2, 1) for item in backup("new", age)]
    assert backups.expired(old + new, [*here, "new"], {"last": 3}, NOW) == old[: -2 * staying]


@pytest.mark.parametrize(
    ("base", "start"),
    [("s3:https://host/a/b", "s3:https://host/a/b/"), ("/srv/b/", "/srv/b/"), ("b2:a", "b2:a:"), ("gs:a:/", "gs:a:/")],
)
def test_a_node_s_repository_is_inside_that_of_etcd(base, start):
    assert backups.repository_of(base, "shop", "n1") == f"{start}volumes-shop-n1"


def test_the_password_of_a_node_never_changes():
    assert backups.password_of("secret", "shop", "n1")[:16] == "7cc4ca8f7ab5ab39"


def test_a_claim_gets_nothing_by_naming_the_volume_of_another():
    metadata = {"namespace": "other", "name": "data", "uid": "2", "creationTimestamp": "2027-01-01T00:00:00Z"}
    claim = {"metadata": metadata, "spec": {"volumeName": "pv", "storageClassName": "local"}}
    volume = {"metadata": {"name": "pv"}, "spec": {"storageClassName": "local", "claimRef": {"uid": "1"}}}
    assert claims.volumes_among([claim], [volume]) == []


def test_a_node_that_does_not_answer_has_unknown_backups():
    volume = claims.Volume("shop/data", "1", "pv", "n1", "/a", 0, ["n1"], "", False, "1Gi", [])
    assert claims.states([volume], {}, 0, 3) == [
        claims.State("shop/data", "n1", None, "its backups are unknown, because n1 has not answered", "")
    ]


def test_only_a_file_that_has_vanished_may_be_missing_in_a_backup(tmp_path):
    (tmp_path / "link").symlink_to("nowhere")
    assert [repository._is_gone(tmp_path / name) for name in ("gone", "link", "odd\ufffd")] == [True, False, False]
