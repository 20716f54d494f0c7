# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A CA that is not valid gets a new certificate for its key, once, and whichever controller comes first."""

import shutil
from datetime import UTC, datetime, timedelta
from unittest.mock import MagicMock

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.client import validity_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.member_condition import (
    has_expired_authority,
    has_expired_certificate,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import (
    BACKDATE,
    CertificateError,
    Leaf,
    moment,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import expired, key_store, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import AuthoritySpec, StateMaker
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import HostIdentity
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import renewed_ca

NOW = datetime.now(UTC).replace(microsecond=0)
YEAR = timedelta(days=365)
SPEC = AuthoritySpec("cluster", "lab cluster", YEAR)
LEAF = Leaf("peer", "", "", "cluster", "peer", ("client",), YEAR)


def run(path, now=NOW, hosts=(), missing=(), check_mode=False):
    maker = StateMaker(StateDirectory(str(path)), now, check_mode)
    maker.make_directory()
    maker.make_parts()
    expired.renew(maker, [SPEC], hosts, missing)
    maker.make_authorities([SPEC])
    return maker


def present(path):
    return StateDirectory(str(path)).authority("cluster")


def contents(path):
    return {file: file.read_bytes() for file in path.rglob("*") if file.is_file()}


@pytest.fixture
def state(tmp_path):
    run(tmp_path / "state", NOW - YEAR - timedelta(days=1))
    return tmp_path / "state"


def test_the_new_certificate_has_the_same_key_and_name_and_the_old_one_is_kept(state):
    old, [warning] = present(state), run(state).warnings
    new = present(state)
    assert (x509.key_pem(new.key), new.certificate.subject) == (x509.key_pem(old.key), old.certificate.subject)
    assert (list(new.certificate.extensions), new.not_after) == ([*old.certificate.extensions], NOW - BACKDATE + YEAR)
    assert x509.load_certificates((state / "pki/cluster.crt.expired").read_bytes()) == [old.certificate]
    assert "run plainkube.cluster.rotate_keys afterwards" in warning
    assert expired.renewed_at(StateDirectory(str(state)), "cluster") == NOW - BACKDATE
    before = contents(state)
    assert (run(state, NOW + timedelta(days=1)).warnings, contents(state)) == ([], before)


def test_a_ca_that_is_still_valid_stays(state):
    before = contents(state)
    run(state, present(state).not_after - timedelta(seconds=1))
    assert (contents(state), expired.renewed_at(StateDirectory(str(state)), "cluster")) == (before, None)


def test_a_dry_run_and_a_run_without_all_hosts_write_nothing(state):
    before = contents(state)
    assert run(state, check_mode=True).outcomes[1].reasons == (expired.RENEWED,)
    with pytest.raises(CertificateError, match="This run lacks etcd-2"):
        run(state, missing=["etcd-2"])
    assert contents(state) == before


def test_a_second_controller_takes_the_certificate_of_the_hosts_if_it_is_for_the_same_key(state, tmp_path):
    second = shutil.copytree(state, tmp_path / "second")
    stale = HostIdentity("stale", {"cluster": present(state).certificate})
    forged = HostIdentity(
        "forged", {"cluster": x509.make_authority("cluster", "lab cluster", YEAR, 0, None, NOW).certificate}
    )
    run(state)
    run(second, hosts=[stale, forged, HostIdentity("renewed", {"cluster": present(state).certificate})])
    assert present(second).certificate == present(state).certificate


def test_the_old_ca_of_a_paused_rotation_is_renewed_and_forgotten_with_its_end(state):
    folder = StateDirectory(str(state))
    key_store.begin(folder, folder.generations, {"cluster": folder.key("cluster")}, {"cluster": SPEC}, NOW)
    run(state)
    after = StateDirectory(str(state))
    assert [one.not_valid_after_utc > NOW for one in after.certificates("cluster")] == [True, True]
    assert after.generations.rotation.new == folder.generations.rotation.new
    assert expired.renewed_at(after, "cluster") == NOW - BACKDATE
    for stage in ("issue", "drop"):
        after.save(after.generations.proven(after.generations.number, "2030-01-01T00:00:00Z").entered(stage))
    assert expired.renewed_at(after, "cluster") is None


def test_a_member_notices_that_its_own_ca_has_expired_whatever_else_it_trusts(state, tmp_path):
    old, other = present(state), x509.make_authority("cluster", "lab cluster", YEAR, 0, None, NOW, unit="next")
    leaf = x509.issue_leaf(LEAF, x509.new_key().public_key(), old, "etcd-1", NOW - timedelta(days=30))
    (tmp_path / "peer.crt").write_text(x509.certificate_pem([leaf]))
    found = []
    for trusted in ([old], [other, old], [x509.renewed(old, YEAR, NOW)]):
        (tmp_path / "ca.crt").write_text(x509.certificate_pem([one.certificate for one in trusted]))
        found.append(has_expired_authority(str(tmp_path)))
    assert found == [True, True, False]


@pytest.mark.parametrize("years", [11, -11])
def test_a_ca_that_was_renewed_under_a_wrong_clock_is_valid_under_the_right_one(tmp_path, years):
    run(tmp_path)
    assert run(tmp_path, NOW + years * YEAR).warnings
    before = contents(tmp_path)
    run(tmp_path)
    assert (x509.why_invalid(present(tmp_path).certificate, NOW), contents(tmp_path)) == ("", before)


def test_a_ca_that_is_not_valid_yet_signs_nothing_and_is_renewed_once(tmp_path):
    run(tmp_path, NOW + YEAR)
    old = present(tmp_path)
    with pytest.raises(CertificateError, match="CA cluster is not valid before"):
        x509.issue_leaf(LEAF, old.key.public_key(), old, "etcd-1", NOW)
    assert run(tmp_path, hosts=[HostIdentity("a", {"cluster": old.certificate})]).outcomes[1].reasons == (
        expired.RENEWED_EARLY,
    )
    assert present(tmp_path).certificate.not_valid_before_utc < NOW
    assert x509.is_key_of(old.key, present(tmp_path).certificate)
    before = contents(tmp_path)
    assert (run(tmp_path, NOW - BACKDATE - timedelta(seconds=30)).warnings, contents(tmp_path)) == ([], before)


def test_a_ca_that_an_earlier_release_has_renewed_counts_from_its_start(state):
    key = present(state).key
    (state / "pki/cluster.crt").rename(state / "pki/cluster.crt.expired")
    new = x509.make_authority("cluster", "lab cluster", YEAR, 0, None, NOW, key=key)
    (state / "pki/cluster.crt").write_text(x509.certificate_pem([new.certificate]))
    assert expired.renewed_at(StateDirectory(str(state)), "cluster") == NOW - BACKDATE


@pytest.mark.parametrize(("ca_ahead", "leaf_ahead"), [(False, False), (False, True), (True, True)])
def test_a_member_and_its_clients_notice_what_is_not_valid_yet(tmp_path, ca_ahead, leaf_ahead):
    ca = x509.make_authority("cluster", "lab cluster", 9 * YEAR, 0, None, NOW + ca_ahead * YEAR)
    leaf = x509.issue_leaf(LEAF, x509.new_key().public_key(), ca, "etcd-1", NOW + leaf_ahead * YEAR)
    (tmp_path / "ca.crt").write_text(x509.certificate_pem([ca.certificate]))
    (tmp_path / "peer.crt").write_text(x509.certificate_pem([leaf]))
    assert (has_expired_authority(str(tmp_path)), has_expired_certificate(str(tmp_path))) == (ca_ahead, leaf_ahead)
    assert ("is not valid before" in str(validity_faults("client_cert", f"{tmp_path}/peer.crt"))) == leaf_ahead


def test_workloads_from_before_the_renewal_restart_also_if_they_are_dated_ahead(state, monkeypatch):
    run(state)
    own = [
        {"metadata": {"creationTimestamp": moment(created)}, "spec": {"template": {"metadata": {}}}}
        for created in (NOW - timedelta(days=1), NOW + YEAR, NOW + timedelta(seconds=1))
    ]
    api = MagicMock(own_workloads=lambda _api: own)
    monkeypatch.setattr(renewed_ca, "rotation_api", api)
    renewed_ca.run(MagicMock(), state_dir=str(state))
    assert [call.args[1] for call in api.restart.call_args_list] == own[:2]
