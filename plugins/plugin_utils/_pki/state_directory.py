# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The state directory of a cluster on the controller: CAs, shared secrets and the admin kubeconfig."""

from __future__ import annotations

import contextlib
import json
import os
import stat
from collections.abc import Iterator
from pathlib import Path

from cryptography.x509 import Certificate

from ...module_utils._base.atomic_files import locked_within, write_atomically
from ...module_utils._base.formats import STATE_DIRECTORY, version_in
from ...module_utils._host.certificates import CertificateError
from ...module_utils._lifecycle.rotation import Generations, Key, generations_of
from .._run import git_ignore
from .x509 import Authority, load_certificates, load_key, public_digest

CLUSTER_NAME = "cluster-name"
CLUSTER_RECORD = "cluster.json"
# The version of the directory's format. It is in pki because older releases refuse a sealed state with other new names.
FORMAT = "pki/format"
SERVICE_ACCOUNT_KEY = "secrets/service-account.key"
SERVICE_ACCOUNT_PUBLIC_KEY = "secrets/service-account.pub"
ENCRYPTION_KEY = "secrets/encryption-key"
ADMIN_KUBECONFIG = "admin.conf"
# The directory for replaced signers of the kubelets' certificates.
FORMER = "pki/former"
# The CAs that API servers trust for clients.
TRUSTED_CLIENTS = "pki/trusted-clients.crt"
# The user writes the SHA-256 of signers into it that the hosts use without a proof.
ACCEPTED_SIGNERS = "pki/accepted-signers"
# Exists from a reset of the whole cluster until the next installation. It is in pki, so that it is sealed.
WAS_RESET = "pki/was-reset"
# Only exists once keys have been rotated.
GENERATIONS = "secrets/generations.json"
LOCK_SECONDS = 60
RESTORE = (
    "a CA is never replaced automatically, since the whole cluster trusts it. "
    "Restore both of its files from a backup of the state directory"
)
# Stands for a file in check mode.
NOT_YET = "(created on the controller in the first run)\n"
MADE_BY = "the role plainkube.cluster.authorities creates it"


def authority_certificate(name: str) -> str:
    return f"pki/{name}.crt"


def authority_key(name: str) -> str:
    return f"pki/{name}.key"


def files_of(kind: str) -> dict[str, str]:
    """Return the file for each part of a key, such as public and secret."""
    if kind == "encryption":
        return {"secret": ENCRYPTION_KEY}
    if kind == "service-account":
        return {"public": SERVICE_ACCOUNT_PUBLIC_KEY, "secret": SERVICE_ACCOUNT_KEY}
    return {"public": authority_certificate(kind), "secret": authority_key(kind), "parents": f"pki/{kind}-chain.pem"}


def has_all_secrets(path: str, signer_in_use: str) -> bool:
    """Return whether a directory has the shared secrets, and the signer that a host uses, if it uses one.

    A directory with another signer may be an old copy, which lacks the key of the host's.
    """
    directory, signer = Path(path).expanduser(), authority_certificate("signer")
    if not all(os.access(directory / name, os.R_OK) for name in (SERVICE_ACCOUNT_KEY, ENCRYPTION_KEY, signer)):
        return False
    return signer_in_use.strip().encode() in (b"", (directory / signer).read_bytes().rstrip())


def authority_of(name: str, key: Key) -> Authority:
    """Return a generation of a CA."""
    certificate, parents = load_certificates(key.public.encode())[0], load_certificates(key.parents.encode())
    return Authority(name, certificate, load_key(key.secret.encode(), f"the key of the CA {name}"), tuple(parents))


class StateDirectory:
    """Reads the files in the directory. Its path may start with ~, and does not have to exist yet.

    The keys of a rotation that has not ended are in one file. Their usual names then read as the keys that issue.
    """

    def __init__(self, path: str) -> None:
        """Raises CertificateError if the path is relative, or if the directory is from a newer release."""
        self.path = Path(path).expanduser()
        if not self.path.is_absolute():
            raise CertificateError(f"state_dir '{path}' is not an absolute path on the controller")
        if fault := STATE_DIRECTORY.fault(self.version(), str(self.file(FORMAT))):
            raise CertificateError(fault)
        self.generations = self._generations()

    def create(self) -> None:
        """Create the directory if it is missing, and keep it out of Git. Raises PlainkubeError."""
        self.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        git_ignore.ignore(self.path)

    def _generations(self) -> Generations:
        if not self.file(GENERATIONS).exists():
            return Generations()
        try:
            return generations_of(json.loads(self._read(GENERATIONS)))
        except ValueError, TypeError, KeyError, AttributeError:
            raise CertificateError(
                f"{self.file(GENERATIONS)} is damaged: restore it from a backup of the state directory"
            ) from None

    def save(self, generations: Generations) -> None:
        """Replace the generations. Call it with the lock. Raises CertificateError if another run has changed them."""
        if self._generations() != self.generations:
            raise CertificateError("another run has changed the keys of the cluster: wait until it has ended")
        for part in ("pki", "secrets"):
            self.file(part).mkdir(mode=0o700, exist_ok=True)
        # First, so that no earlier release uses a directory that it would misread.
        write_atomically(str(self.file(FORMAT)), f"{STATE_DIRECTORY.version}\n".encode(), 0o644)
        write_atomically(str(self.file(GENERATIONS)), json.dumps(generations.as_data(), indent=1).encode(), 0o600)
        self.generations = self._generations()

    def in_rotation(self) -> dict[str, str]:
        """Return the text of the files that a rotation stands in for. It is empty for those that do not exist."""
        rotation = self.generations.rotation
        return {
            name: getattr(rotation.issuing(kind), part)
            for kind in (rotation.new if rotation else ())
            for part, name in files_of(kind).items()
            if rotation
        }

    def version(self) -> str | None:
        """Return the version of the directory's format, None if it has none. Raises CertificateError."""
        try:
            return version_in(self.file(FORMAT).read_text(encoding="utf-8", errors="replace"))
        except FileNotFoundError, NotADirectoryError:
            return None
        except OSError as error:
            raise CertificateError(f"{self.file(FORMAT)} on the controller cannot be read: {error.strerror}") from error

    def file(self, name: str) -> Path:
        return self.path / name

    def read(self, name: str) -> bytes:
        """Return a file's content. Raises CertificateError if it is missing or unreadable."""
        rotating = self.in_rotation()
        return rotating[name].encode() if name in rotating else self._read(name)

    def _read(self, name: str) -> bytes:
        path = self.file(name)
        try:
            return path.read_bytes()
        except FileNotFoundError as error:
            raise CertificateError(f"{path} is missing on the controller: {MADE_BY}") from error
        except OSError as error:
            raise CertificateError(f"{path} on the controller cannot be read: {error.strerror}") from error

    def exists(self, name: str) -> bool:
        rotating = self.in_rotation()
        return bool(rotating[name]) if name in rotating else self.file(name).exists()

    def key(self, kind: str) -> Key:
        """Return the generation of a key that issues. Parts that the directory lacks are empty."""
        if self.generations.rotation and self.generations.rotates(kind):
            return self.generations.rotation.issuing(kind)
        parts = {
            part: self.read(name).decode(errors="replace") for part, name in files_of(kind).items() if self.exists(name)
        }
        return Key(**parts, name=self.generations.encryption_name if kind == "encryption" else "")

    def keys(self, kind: str, trusted: bool = True) -> list[Key]:
        """Return the generations of a key that hosts trust, or else all that some host may have."""
        rotation = self.generations.rotation
        if rotation is None or kind not in rotation.new:
            return [self.key(kind)]
        return rotation.trusted(kind) if trusted else [rotation.old[kind], rotation.new[kind]]

    def bundle(self, kind: str, trusted: bool = True) -> str:
        """Return the certificates or public keys of keys() as one PEM text."""
        return "".join(key.public + key.also for key in self.keys(kind, trusted))

    def certificates(self, kind: str, trusted: bool = True) -> list[Certificate]:
        """Return the certificates of a CA's bundle()."""
        return load_certificates(self.bundle(kind, trusted).encode())

    def encryption_keys(self, trusted: bool = True) -> dict[str, str]:
        """Return the keys that API servers have by name, the one that encrypts first. Or else all that there were."""
        known = {**{key.name: key.secret for key in self.keys("encryption", False)}, **self.generations.retired}
        names = [*(key.name for key in self.keys("encryption")), *self.generations.needed] if trusted else known
        return {name: known[name].strip() for name in names if known[name]}

    def is_lost(self, kind: str) -> bool:
        """Return whether the CA that hosts expect certificates from has lost its key, and is being replaced."""
        return self.generations.rotates(kind) and not self.key(kind).secret

    def authority(self, name: str) -> Authority:
        """Return a CA. Raises CertificateError if its certificate or key is missing, damaged or does not match."""
        certificate_name, key_name = authority_certificate(name), authority_key(name)
        if self.generations.rotation and self.generations.rotates(name):
            # Nothing else can sign what a host cannot do without.
            return authority_of(name, self.generations.rotation.new[name] if self.is_lost(name) else self.key(name))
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
        return Authority(name, certificates[0], key, tuple(load_certificates(self.key(name).parents.encode())))

    def mode(self, name: str = "") -> int:
        """Return the mode of a file, or of the directory itself."""
        return stat.S_IMODE(self.file(name).stat().st_mode)

    @contextlib.contextmanager
    def lock(self) -> Iterator[None]:
        """Lock the existing directory. Raises CertificateError if another run holds the lock for too long."""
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
