# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An invalid certificate is rejected with a clear message. A valid one with its chain is accepted."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.server_certificates import (
    edge_faults,
    instance_faults,
)
from cryptography.hazmat.primitives import serialization

NOW, LOADER = datetime.now(UTC), DataLoader()


@pytest.fixture
def files(tmp_path: Path) -> dict[str, str]:
    """Return the paths of good files and bad ones."""
    made = x509.make_authority("site", "shop.example.org", timedelta(days=30), 0, None, NOW)
    other = x509.make_authority("site", "other.example.org", timedelta(days=30), 0, None, NOW)
    locked = made.key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.BestAvailableEncryption(b"word")
    )
    chain = x509.certificate_pem([made.certificate, other.certificate]).encode()
    contents = {
        "certificate": chain,
        "key": x509.key_pem(made.key),
        "other": x509.key_pem(other.key),
        "locked": locked,
        "cut": chain[:-100],
        "damaged": chain[:-200] + chain[-135:],
        "der": made.certificate.public_bytes(serialization.Encoding.DER),
    }
    for name, content in contents.items():
        (tmp_path / name).write_bytes(content)
    return {name: str(tmp_path / name) for name in [*contents, "missing"]}


def said(files: dict[str, str], certificate: str, key: str, now: datetime = NOW) -> list[str]:
    instances = [{"name": "none"}, {"certificate": files[certificate], "certificate_key": files[key]}]
    return [str(fault) for fault in instance_faults(instances, now, LOADER)]


def test_a_certificate_with_its_chain_and_key_is_sound(files: dict[str, str]) -> None:
    assert said(files, "certificate", "key") == []


@pytest.mark.parametrize(
    ("certificate", "key", "part"),
    [
        ("certificate", "other", "is not the key of certificate shop.example.org"),
        ("certificate", "certificate", "has no private key in PEM format"),
        ("certificate", "locked", "is protected by a password"),
        ("certificate", "missing", "missing cannot be used: the file does not exist"),
        ("missing", "key", "missing cannot be used: the file does not exist"),
        ("cut", "key", "block 2 (CERTIFICATE) is cut off"),
        ("damaged", "key", "damaged"),
        ("der", "key", "has no certificate in PEM format"),
        ("key", "key", "has no certificate in PEM format"),
    ],
)
def test_what_is_wrong_with_the_files_is_said_once(
    files: dict[str, str], certificate: str, key: str, part: str
) -> None:
    [fault] = said(files, certificate, key)
    assert part in fault
    assert fault.startswith("inventory: plainkube_ingress_instances[1].certificate")


@pytest.mark.parametrize(("days", "part"), [(31, "expired on"), (-1, "is not valid before")])
def test_a_certificate_has_its_time(files: dict[str, str], days: int, part: str) -> None:
    [fault] = said(files, "certificate", "key", NOW + timedelta(days=days))
    assert part in fault


def test_the_edge_s_certificates_are_judged_alike_and_once_for_hosts_that_share_them(files: dict[str, str]) -> None:
    def services(certificate: str, key: str) -> dict[str, object]:
        pairs = [{"certificate": files[certificate], "key": files[key]}]
        return {"plainkube_edge_services": [{"name": "plain"}, {"name": "web", "certificates": pairs}]}

    shared, own = services("certificate", "other"), services("certificate", "missing")
    hosts = {"edge-2": shared, "edge-1": shared, "edge-3": own, "edge-4": services("certificate", "key"), "edge-5": {}}
    faults = [str(fault) for fault in edge_faults(hosts, NOW, LOADER)]
    place = "plainkube_edge_services[1].certificates[0]"
    assert faults[0].startswith(f"edge-1, edge-2: {place}.key: {files['other']} is not the key of certificate shop")
    assert faults[1].startswith(f"edge-3: {place}.key: {files['missing']} cannot be used: the file does not exist")
    assert len(faults) == 2
    [late] = edge_faults({"edge-4": hosts["edge-4"]}, NOW + timedelta(days=31), LOADER)
    assert "expired on" in str(late)


@pytest.mark.parametrize("services", [None, "web", [None], [{"certificates": "x"}], [{"certificates": ["x", {}]}]])
def test_services_of_a_wrong_form_are_left_to_the_contract(services: object) -> None:
    assert edge_faults({"edge-1": {"plainkube_edge_services": services}}, NOW, LOADER) == []
