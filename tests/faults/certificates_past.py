# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulates a missed renewal by reissuing certificates from the same CA with an expiry date in the past."""

from __future__ import annotations

import base64
import re
from datetime import datetime, timedelta, timezone
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from faults_lab import Lab

BLOCK = re.compile("-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----\n?", re.DOTALL)
ENCODED = re.compile(r"(?<=client-certificate-data: )\S+")


class Past:
    """Re-signs leaf certificates with the CA keys in a cluster's state folder."""

    def __init__(self, state: Path, left: timedelta = timedelta(minutes=-1)) -> None:
        self.left = left
        self.authorities = {}
        for path in (state / "pki").glob("*.key"):
            certificate = x509.load_pem_x509_certificate(path.with_suffix(".crt").read_bytes())
            self.authorities[certificate.subject] = serialization.load_pem_private_key(path.read_bytes(), None)

    def expired(self, pem: str) -> str:
        """Return a copy of the certificate with the time that is left. CA certificates are returned unchanged."""
        certificate = x509.load_pem_x509_certificate(pem.encode())
        return pem if certificate.subject in self.authorities else self.signed_again(certificate)

    def signed_again(self, certificate: x509.Certificate) -> str:
        now = datetime.now(timezone.utc)
        builder = x509.CertificateBuilder(
            certificate.issuer,
            certificate.subject,
            certificate.public_key(),
            x509.random_serial_number(),
            now + self.left - timedelta(days=365),
            now + self.left,
            list(certificate.extensions),
        )
        key = self.authorities[certificate.issuer]
        return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()  # type: ignore[arg-type]

    def text(self, text: str) -> str:
        """Return the text with its leaf certificates expired, including those embedded in a kubeconfig."""
        text = BLOCK.sub(lambda block: self.expired(block[0]), text)
        return ENCODED.sub(
            lambda word: base64.b64encode(self.expired(base64.b64decode(word[0]).decode()).encode()).decode(), text
        )


def shorten_authorities(state: Path, left: timedelta) -> None:
    """Leave the three CAs in a state folder only this much time. The next run gives them to the hosts."""
    past = Past(state, left)
    for name in ("cluster", "etcd", "front-proxy"):
        path = state / f"pki/{name}.crt"
        path.write_text(past.signed_again(x509.load_pem_x509_certificate(path.read_bytes())))


def expire_leaf_certificates(lab: Lab, state: Path) -> dict[str, list[str]]:
    """Expire the leaf certificates of all hosts and of the administrator. Return the changed paths by host."""
    past = Past(state)
    admin = state / "admin.conf"
    admin.write_text(past.text(admin.read_text()))
    changed: dict[str, list[str]] = {}
    # /etc/etcd does not exist on workers.
    folders = "/etc/kubernetes /etc/etcd /var/lib/kubelet/pki"
    search = f"grep -rlsE 'BEGIN CERTIFICATE|client-certificate-data' {folders} || true"
    for host, paths in lab.each([*lab.nodes], search).items():
        for path in paths.split():
            before = lab.ssh(host, f"cat {path}")
            after = past.text(before)
            if after != before:
                lab.send(host, after.encode(), path)
                changed.setdefault(host, []).append(path)
    return changed
