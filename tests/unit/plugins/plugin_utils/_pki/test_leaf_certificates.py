# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which certificates the controller signs for a host, and when it refuses."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError, Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import AuthoritySpec, StateMaker
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.leaf_certificates import LeafCertificates
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from cryptography.x509 import BasicConstraints, KeyUsage

NAMES = {"organizations": ("members",), "dns_names": ("a.example.org",), "ip_addresses": ("192.0.2.1",)}
LEAF = Leaf("peer", "/pki/peer.crt", "/pki/peer.key", "etcd", "a", ("server",), timedelta(days=30), **NAMES)
EMPTY_HOST = dict.fromkeys(("certificate", "certificate_file", "key", "key_file", "interrupted", "new_key"))


def state_with_a_ca(path: Path, name: str = "lab etcd") -> str:
    """Create a state folder with a new CA, and return its path."""
    maker = StateMaker(StateDirectory(str(path)), datetime.now(UTC), check_mode=False)
    maker.make_directory()
    maker.make_parts()
    maker.make_authorities([AuthoritySpec("etcd", name, timedelta(days=3650))])
    return str(path)


def compared(state: str, host: dict[str, Any]) -> LeafCertificates:
    return LeafCertificates([LEAF], [host], state, "a", check_mode=False)


@pytest.fixture
def state(tmp_path: Path) -> str:
    return state_with_a_ca(tmp_path / "state")


@pytest.fixture
def host(state: str) -> dict[str, Any]:
    """Return what a host reports after it has installed its certificate."""
    (signed,) = compared(state, EMPTY_HOST).signed([{"public_key": x509.public_pem(x509.new_key()).decode()}])
    owners = {"owners": ["root"], "groups": ["root"]}
    files = {"certificate_file": {"mode": 0o644, **owners}, "key_file": {"mode": 0o600, **owners}}
    return {**EMPTY_HOST, **files, "certificate": signed["pem"], "key": signed["public_digest"]}


def test_a_new_certificate_matches_the_request(state: str, host: dict[str, Any]) -> None:
    assert compared(state, host).report()[0]["reasons"] == []


def test_a_host_cannot_sign_certificates(host: dict[str, Any]) -> None:
    (certificate,) = x509.load_certificates(host["certificate"].encode())
    critical = [extension.value for extension in certificate.extensions if extension.critical]
    only_signatures = KeyUsage(True, *[False] * 8)
    assert critical == [BasicConstraints(ca=False, path_length=None), only_signatures]


def test_a_controller_that_lost_its_ca_does_not_sign_everything_again(host: dict[str, Any], tmp_path: Path) -> None:
    other = state_with_a_ca(tmp_path / "new")
    with pytest.raises(CertificateError, match=f"peer.crt on a: signed by a CA that has the same name .* {other}/pki"):
        compared(other, host)


def test_a_ca_with_a_new_name_replaces_the_certificate(host: dict[str, Any], tmp_path: Path) -> None:
    other = state_with_a_ca(tmp_path / "new", name="lab etcd 2")
    assert compared(other, host).report()[0]["reasons"] == ["issuer differs"]


@pytest.mark.parametrize("file", ["key", "certificate"])
def test_a_wrong_file_mode_is_fixed_without_a_new_key(state: str, host: dict[str, Any], file: str) -> None:
    host[f"{file}_file"]["mode"] = 0o666
    found = compared(state, host)
    assert (found.report()[0]["reasons"], found.key_requests()) == ([f"mode or owner of the {file} differs"], [])


def test_an_expired_ca_signs_nothing(state: str) -> None:
    authority = StateDirectory(state).authority("etcd")
    with pytest.raises(CertificateError, match="CA etcd expired"):
        x509.issue_leaf(LEAF, x509.new_key().public_key(), authority, "a", authority.not_after)
