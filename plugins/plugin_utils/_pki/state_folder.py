# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state folder of a cluster on the controller: CAs, shared secrets and the admin kubeconfig."""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Iterator
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._base.files_io import locked_within
from ansible_collections.plainkube.cluster.plugins.module_utils._base.formats import STATE_FOLDER, version_in
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.x509 import (
    Authority,
    load_certificates,
    load_key,
    public_digest,
)

CLUSTER_NAME = "cluster-name"
# The version of the folder's format. It is in pki because older releases refuse a sealed state with other new names.
FORMAT = "pki/format"
SERVICE_ACCOUNT_KEY = "secrets/service-account.key"
SERVICE_ACCOUNT_PUBLIC_KEY = "secrets/service-account.pub"
ENCRYPTION_KEY = "secrets/encryption-key"
ADMIN_KUBECONFIG = "admin.conf"
# The folder for replaced signers of the kubelets' certificates.
FORMER = "pki/former"
# The CAs that API servers trust for clients.
TRUSTED_CLIENTS = "pki/trusted-clients.crt"
# The user writes the SHA-256 of signers into it that the hosts use without a proof.
ACCEPTED_SIGNERS = "pki/accepted-signers"
LOCK_SECONDS = 60
RESTORE = (
    "a CA is never replaced automatically, since the whole cluster trusts it. "
    "Restore both of its files from a backup of the state folder"
)
MADE_BY = "the role plainkube.cluster.authorities creates it"


def authority_certificate(name: str) -> str:
    return f"pki/{name}.crt"


def authority_key(name: str) -> str:
    return f"pki/{name}.key"


class StateFolder:
    """Reads the files in the folder. Its path may start with ~, and does not have to exist yet."""

    def __init__(self, path: str) -> None:
        """Raises CertificateError if the path is relative, or if the folder is from a newer release."""
        self.path = Path(path).expanduser()
        if not self.path.is_absolute():
            raise CertificateError(f"state_dir '{path}' is not an absolute path on the controller")
        if fault := STATE_FOLDER.fault(self.version(), str(self.file(FORMAT))):
            raise CertificateError(fault)

    def version(self) -> str | None:
        """Return the version of the folder's format, None if it has none. Raises CertificateError."""
        try:
            return version_in(self.file(FORMAT).read_text(encoding="utf-8", errors="replace"))
        except (FileNotFoundError, NotADirectoryError):
            return None
        except OSError as error:
            raise CertificateError(f"{self.file(FORMAT)} on the controller cannot be read: {error.strerror}") from error

    def file(self, name: str) -> Path:
        return self.path / name

    def read(self, name: str) -> bytes:
        """Return a file's content. Raises CertificateError if it is missing or unreadable."""
        path = self.file(name)
        try:
            return path.read_bytes()
        except FileNotFoundError as error:
            raise CertificateError(f"{path} is missing on the controller: {MADE_BY}") from error
        except OSError as error:
            raise CertificateError(f"{path} on the controller cannot be read: {error.strerror}") from error

    def exists(self, name: str) -> bool:
        return self.file(name).exists()

    def authority(self, name: str) -> Authority:
        """Return a CA. Raises CertificateError if its certificate or key is missing, damaged or does not match."""
        certificate_name, key_name = authority_certificate(name), authority_key(name)
        if self.exists(certificate_name) and not self.exists(key_name):
            raise CertificateError(
                f"{self.file(key_name)} is missing, but {self.file(certificate_name)} exists: {RESTORE}"
            )
        certificates = load_certificates(self.read(certificate_name))
        if len(certificates) != 1:
            raise CertificateError(f"{self.file(certificate_name)} does not contain exactly one certificate: {RESTORE}")
        key_text = self.read(key_name)
        try:
            key = load_key(key_text, str(self.file(key_name)))
        except CertificateError as error:
            raise CertificateError(f"{error}: {RESTORE}") from error
        if public_digest(key.public_key()) != public_digest(certificates[0].public_key()):
            raise CertificateError(f"{self.file(key_name)} is not the key of {self.file(certificate_name)}: {RESTORE}")
        return Authority(name, certificates[0], key)

    def mode(self, name: str = "") -> int:
        """Return the mode of a file, or of the folder itself."""
        return stat.S_IMODE(self.file(name).stat().st_mode)

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        """Lock the existing folder. Raises CertificateError if another run holds the lock for too long."""
        descriptor = os.open(self.path, os.O_RDONLY | os.O_DIRECTORY)
        try:
            if not locked_within(descriptor, LOCK_SECONDS):
                raise CertificateError(
                    f"another run has been changing {self.path} for {LOCK_SECONDS} s: wait until it has ended, then "
                    "run again"
                )
            yield
        finally:
            os.close(descriptor)
