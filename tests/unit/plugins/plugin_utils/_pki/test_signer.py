# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The CA that signs kubelet certificates is rotated in time, without locking out any kubelet."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError, Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import authorities, signer, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import (
    TRUSTED_CLIENTS,
    StateDirectory,
)
from cryptography.x509 import Certificate

NOW = datetime.now(UTC)
YEARS = timedelta(days=3650)
ROOT = authorities.AuthoritySpec("cluster", "lab cluster", YEARS)
SPEC = authorities.AuthoritySpec("signer", "lab signer", timedelta(days=365))


def make(
    path: Path,
    now: datetime = NOW,
    kubelets: Sequence[Certificate] = (),
    complete: bool = True,
    check: bool = False,
    in_use: Sequence[Certificate] = (),
) -> authorities.StateMaker:
    """Create or renew the CA and the signer as the action does."""
    maker = authorities.StateMaker(StateDirectory(str(path)), now, check)
    maker.make_directory()
    maker.make_parts()
    maker.make_authorities([ROOT])
    keeper = signer.SignerMaker(maker, SPEC, kubelets, complete, in_use)
    keeper.make()
    keeper.list_clients(["cluster"])
    return maker


def changes(maker: authorities.StateMaker) -> dict[str, tuple[str, ...]]:
    return {Path(outcome.name).name: outcome.reasons for outcome in maker.outcomes if outcome.reasons}


def trusted(path: Path) -> list[str]:
    """Return the fingerprints of the client CAs that API servers trust, except for the cluster CA."""
    return [x509.fingerprint(found) for found in x509.load_certificates((path / TRUSTED_CLIENTS).read_bytes())][1:]


def kubelet_of(authority: x509.Authority, now: datetime) -> Certificate:
    """Return a kubelet's client certificate."""
    leaf = Leaf("kubelet", "", "", "signer", "system:node:n1", usages=("client",), lifetime=timedelta(days=90))
    return x509.issue_leaf(leaf, x509.new_key().public_key(), authority, "n1", now)


@pytest.fixture
def state(tmp_path: Path) -> Path:
    make(tmp_path / "state")
    return tmp_path / "state"


def test_it_signs_for_clients_alone_and_a_second_run_changes_nothing(state: Path) -> None:
    made = StateDirectory(str(state)).authority("signer")
    assert made.is_root
    assert x509.usages_of(made.certificate) == ("client",)
    assert x509.path_length(made.certificate) == 0
    assert trusted(state) == [x509.fingerprint(made.certificate)]
    assert changes(make(state)) == {}


def test_a_new_one_takes_its_place_in_time_and_kubelets_of_the_former_are_let_in(state: Path) -> None:
    first = StateDirectory(str(state)).authority("signer")
    assert changes(make(state, NOW + timedelta(days=240))) == {}

    renewal = NOW + timedelta(days=250)
    kubelet = kubelet_of(first, renewal - timedelta(days=1))
    assert kubelet.not_valid_after_utc < first.not_after
    assert set(changes(make(state, renewal, [kubelet]))) == {"signer.crt", "trusted-clients.crt"}
    second = StateDirectory(str(state)).authority("signer")
    both = [x509.fingerprint(second.certificate), x509.fingerprint(first.certificate)]
    assert trusted(state) == both
    assert changes(make(state, renewal, [kubelet])) == {}

    # Unreachable hosts and hosts missing from the inventory may still have a certificate from the old signer.
    later = renewal + timedelta(days=60)
    assert changes(make(state, later, [kubelet_of(second, later)])) == {}
    later = renewal + timedelta(days=92)
    assert changes(make(state, later, [kubelet], complete=True)) == {}
    assert changes(make(state, later, [], complete=False)) == {}
    assert trusted(state) == both

    assert set(changes(make(state, later, [kubelet_of(second, later)]))) == {"trusted-clients.crt"}
    assert trusted(state) == both[:1]
    # The old signer stays untrusted, but its files are kept.
    assert changes(make(state, later, [], complete=False)) == {}
    assert len(list((state / "pki/former").iterdir())) == 2


def test_nobody_with_a_stolen_key_can_keep_a_former_signer_trusted(tmp_path: Path) -> None:
    """An attacker who also controls a node could present a fresh certificate from the old signer in every run."""
    state = tmp_path / "state"
    maker = authorities.StateMaker(StateDirectory(str(state)), NOW, False)
    maker.make_directory()
    maker.make_parts()
    root = x509.make_authority("cluster", "lab cluster", YEARS, 1, None, NOW)
    stolen = x509.make_authority("signer", "lab signer", YEARS, 0, root, NOW)
    maker.write_authority(root)
    maker.write_authority(stolen)

    def run(day: int, in_use: x509.Authority, complete: bool = True) -> bool:
        now = NOW + timedelta(days=day)
        make(state, now, [kubelet_of(stolen, now)], complete, in_use=[in_use.certificate, new().certificate])
        return x509.fingerprint(stolen.certificate) in trusted(state)

    def new() -> x509.Authority:
        return StateDirectory(str(state)).authority("signer")

    assert run(0, stolen)
    # As long as one controller manager signs with it, kubelets need it.
    assert run(100, stolen)
    assert run(101, new())
    assert run(191, new(), complete=False)
    # Unreachable hosts do not delay its removal either.
    assert not run(192, new(), complete=False)
    assert not run(400, new())


def test_the_unlimited_one_of_former_versions_is_replaced_and_trusted_for_a_while(tmp_path: Path) -> None:
    state = tmp_path / "state"
    maker = authorities.StateMaker(StateDirectory(str(state)), NOW, False)
    maker.make_directory()
    maker.make_parts()
    root = x509.make_authority("cluster", "lab cluster", YEARS, 1, None, NOW)
    old = x509.make_authority("signer", "lab signer", YEARS, 0, root, NOW)
    maker.write_authority(root)
    maker.write_authority(old)

    limited = make(state, complete=False)
    assert "without --limit" in limited.warnings[0]
    assert trusted(state) == [x509.fingerprint(old.certificate)]

    assert changes(make(state))["signer.crt"] == (signer.SIGNS_TOO_MUCH,)
    new = StateDirectory(str(state)).authority("signer")
    assert new.is_root
    assert trusted(state) == [x509.fingerprint(new.certificate), x509.fingerprint(old.certificate)]
    assert changes(make(state)) == {}


def test_a_lost_certificate_is_made_anew_for_its_key(state: Path) -> None:
    before = StateDirectory(str(state)).authority("signer")
    (state / "pki/signer.crt").unlink()
    assert changes(make(state, complete=False))["signer.crt"] == (signer.CERTIFICATE_LOST,)
    after = StateDirectory(str(state)).authority("signer")
    assert x509.is_issued_by(kubelet_of(before, NOW), after.certificate)


def test_a_lost_key_is_replaced_when_all_hosts_take_part(state: Path) -> None:
    before = StateDirectory(str(state)).authority("signer")
    (state / "pki/signer.key").unlink()
    with pytest.raises(CertificateError, match="without --limit"):
        make(state, complete=False)
    assert changes(make(state))["signer.crt"] == (signer.KEY_LOST,)
    assert x509.fingerprint(before.certificate) in trusted(state)


@pytest.mark.parametrize(
    ("differs", "reason"),
    [
        ({"common": "other signer"}, signer.OTHER_NAME),
        ({"path_length": 1}, signer.SIGNS_TOO_MUCH),
        ({"usages": ("client", "server")}, signer.SIGNS_TOO_MUCH),
        ({"issuer": x509.make_authority("cluster", "lab cluster", YEARS, 1, None, NOW)}, signer.SIGNS_TOO_MUCH),
    ],
)
def test_each_difference_alone_replaces_it(state: Path, differs: dict[str, Any], reason: str) -> None:
    given = {"common": SPEC.common_name, "path_length": 0, "issuer": None, "usages": ("client",), **differs}
    make(state).write_authority(x509.make_authority("signer", lifetime=SPEC.lifetime, now=NOW, **given))
    assert changes(make(state))["signer.crt"] == (reason,)


def test_the_key_of_another_certificate_is_not_used(state: Path) -> None:
    (state / "pki/signer.key").write_bytes(x509.key_pem(x509.new_key()))
    assert changes(make(state))["signer.crt"] == (signer.KEY_LOST,)


def test_a_file_with_two_certificates_does_not_reach_the_hosts(state: Path) -> None:
    path = state / "pki/signer.crt"
    path.write_text(path.read_text() + (state / "pki/cluster.crt").read_text())
    make(state)
    assert len(x509.load_certificates(path.read_bytes())) == 1


def test_a_pending_certificate_without_its_key_replaces_nothing(state: Path) -> None:
    (state / f"pki/signer.crt{authorities.PENDING_SUFFIX}").write_bytes((state / "pki/cluster.crt").read_bytes())
    assert changes(make(state)) == {}


def test_a_former_signer_stays_while_a_host_signs_with_it_but_not_when_it_has_expired(state: Path) -> None:
    first = StateDirectory(str(state)).authority("signer").certificate
    make(state, NOW + timedelta(days=250))
    assert changes(make(state, NOW + timedelta(days=350), in_use=[first])) == {}
    make(state, NOW + timedelta(days=366), complete=False)
    assert x509.fingerprint(first) not in trusted(state)


def test_check_mode_tells_all_and_writes_nothing(state: Path) -> None:
    before = {path: path.read_bytes() for path in state.rglob("*") if path.is_file()}
    maker = make(state, NOW + timedelta(days=300), check=True)
    assert set(changes(maker)) == {"signer.crt", "trusted-clients.crt"}
    assert {path: path.read_bytes() for path in state.rglob("*") if path.is_file()} == before


class Killed(BaseException):
    """Simulates a kill, which no exception handler may catch."""


@pytest.mark.parametrize("survived", range(6))
def test_a_run_killed_before_any_write_shuts_no_kubelet_out(
    state: Path, monkeypatch: pytest.MonkeyPatch, survived: int
) -> None:
    first = StateDirectory(str(state)).authority("signer")
    steps = iter(range(100))

    def mortal(write: Callable[..., None]) -> Callable[..., None]:
        def write_or_die(*arguments: object) -> None:
            if next(steps) == survived:
                raise Killed
            write(*arguments)

        return write_or_die

    renewal = NOW + timedelta(days=250)
    with monkeypatch.context() as patch, pytest.raises(Killed):
        patch.setattr(authorities, "write_atomically", mortal(authorities.write_atomically))
        patch.setattr(authorities.StateMaker, "rename", mortal(authorities.StateMaker.rename))
        make(state, renewal)
    make(state, renewal)
    second = StateDirectory(str(state)).authority("signer")
    assert x509.fingerprint(second.certificate) != x509.fingerprint(first.certificate)
    assert {x509.fingerprint(one.certificate) for one in (first, second)} <= set(trusted(state))
    assert changes(make(state, renewal)) == {}
