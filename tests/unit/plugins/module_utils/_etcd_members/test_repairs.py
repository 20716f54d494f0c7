# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When a member may be rolled back, its alarm disarmed, and its certificates renewed ahead of everything else."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import Alarm, View
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.member_condition import (
    has_expired_certificate,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.members import disarm_refusal
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.quorum import rollback_refusal
from etcd_views import changed, cluster, seen

STATES = {"h": {}, "a": {"healthy": False}, "-": {"answers": False}}


@pytest.mark.parametrize(
    ("members", "safe"),
    [("hhh", True), ("-hh", True), ("hh-", False), ("-a-", True), ("a--", False), ("aa", True), ("hhh--", False)],
)
def test_the_first_member_is_rolled_back_unless_the_quorum_needs_it_or_others_are_at_fault(members, safe):
    """h: healthy; a: answers without a quorum; -: down."""
    view = View(tuple(seen(number, **STATES[state]) for number, state in enumerate(members, start=1)))
    assert (rollback_refusal(view, view.members[0]) == "") == safe


def test_the_alarm_stays_until_every_member_has_room():
    def full(view, *more):
        return changed(view, 1, alarms=(Alarm(1, "NOSPACE"), *more))

    assert disarm_refusal(full(cluster(3)), 2000) == ""
    assert "takes 1000 of 1100 bytes" in disarm_refusal(full(cluster(3)), 1100)
    # This member has not restarted with the larger quota.
    assert "m2 (2) takes 1000 of 1000 bytes" in disarm_refusal(full(changed(cluster(3), 2, db_quota=1000)), 2000)
    assert "m3 (3) does not answer" in disarm_refusal(full(cluster(3, down=1)), 2000)
    assert "m1 is damaged" in disarm_refusal(full(cluster(3), Alarm(1, "CORRUPT")), 2000)


def test_a_certificate_counts_as_expired_an_hour_ahead_or_if_it_cannot_be_read(tmp_path, monkeypatch):
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", tmp_path / "key"]
    command = ["openssl", "req", "-x509", *key, "-subj", "/CN=a", "-days", "1", "-out", tmp_path / "peer.crt"]
    subprocess.run(command, check=True, capture_output=True)
    assert not has_expired_certificate(str(tmp_path))
    with monkeypatch.context() as patch:
        made = (tmp_path / "peer.crt").stat().st_mtime
        patch.setattr("time.time", lambda: made + 23.5 * 3600)
        assert has_expired_certificate(str(tmp_path))
    (tmp_path / "server.crt").write_text("damaged")
    assert has_expired_certificate(str(tmp_path))
