# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Simulates a missed renewal by reissuing certificates from the same CA with an expiry date in the past."""

from __future__ import annotations

import base64
import re
import shlex
from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from faults_lab import Lab

BLOCK = re.compile("-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----\n?", re.DOTALL)
ENCODED = re.compile(r"(?:(?<=client-certificate-data: )|(?<=certificate-authority-data: ))\S+")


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
        now = datetime.now(UTC)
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
        """Return the text with its leaf certificates expired."""
        return rewritten(text, self.expired)


def rewritten(text: str, change: Callable[[str], str]) -> str:
    """Return the text with each certificate changed, including those embedded in a kubeconfig."""
    text = BLOCK.sub(lambda block: change(block[0]), text)
    return ENCODED.sub(
        lambda word: base64.b64encode(rewritten(base64.b64decode(word[0]).decode(), change).encode()).decode(), text
    )


def shorten_authorities(lab: Lab, state: Path, left: timedelta) -> None:
    """Leave the three CAs only this much time, in the state directory and in the files of the hosts."""
    past, shortened = Past(state, left), {}
    for name in ("cluster", "etcd", "front-proxy"):
        pem = (state / f"pki/{name}.crt").read_text()
        shortened[pem] = past.signed_again(x509.load_pem_x509_certificate(pem.encode()))
    rewrite_files(
        lab, [state / "admin.conf", *state.glob("pki/*.crt")], lambda pem: shortened.get(pem, pem), "/etc/plainkube"
    )


def expire_leaf_certificates(lab: Lab, state: Path) -> dict[str, list[str]]:
    """Expire the leaf certificates of all hosts and of the administrator. Return the changed paths by host."""
    return rewrite_files(lab, [state / "admin.conf"], Past(state).expired)


def rewrite_files(lab: Lab, own: list[Path], change: Callable[[str], str], folder: str = "") -> dict[str, list[str]]:
    """Change the certificates in these files of the controller, and on all hosts. Return the changed paths by host."""
    for file in own:
        file.write_text(rewritten(file.read_text(), change))
    changed: dict[str, list[str]] = {}
    # /etc/etcd does not exist on workers.
    folders = f"/etc/kubernetes /etc/etcd /var/lib/kubelet/pki {folder}"
    search = f"grep -rlsE 'BEGIN CERTIFICATE|certificate-(authority-)?data' {folders} || true"
    for host, paths in lab.each([*lab.nodes], search).items():
        texts = lab.ssh(host, f"for path in {' '.join(paths.split())}; do cat $path; printf '\\0'; done").split("\0")
        commands = ""
        for path, before in zip(paths.split(), texts[:-1], strict=True):
            if (after := rewritten(before, change)) != before:
                commands += f"printf %s {shlex.quote(after)} >{path}\n"
                changed.setdefault(host, []).append(path)
        lab.ssh(host, "sh -e", commands)
    return changed
