# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Creating the files that only the controller may have: CAs, shared secrets and the admin kubeconfig.

CAs and shared secrets are created once, and only a rotation replaces them. Files are written atomically, and in an
order that lets the next run distinguish an interrupted creation from a lost file.
"""

from __future__ import annotations

import base64
import binascii
import os
import secrets
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.asymmetric import rsa

from ...module_utils._base.atomic_files import sync_directory, write_atomically
from ...module_utils._base.formats import STATE_DIRECTORY
from ...module_utils._base.user_files import FileError, one_document
from ...module_utils._host.certificates import (
    INTERRUPTED,
    CertificateError,
    Leaf,
    Present,
    differences,
    moment,
    validity,
)
from ...module_utils._kubernetes import kubeconfig
from .._run import git_ignore
from .._text import yaml_text
from . import x509
from .cluster_identity import Comparison
from .parent import forget_request, signed_by_parent
from .state_directory import (
    ADMIN_KUBECONFIG,
    CLUSTER_NAME,
    ENCRYPTION_KEY,
    FORMAT,
    RESTORE,
    SERVICE_ACCOUNT_KEY,
    SERVICE_ACCOUNT_PUBLIC_KEY,
    StateDirectory,
    authority_certificate,
    authority_key,
    files_of,
)

MISSING = "missing"
OPEN_TO_OTHERS = "accessible to other users"
OPEN_TO_GIT = "not ignored by Git"
TAKEN_BACK = "recovered from the hosts"
SIGNS_AUTHORITIES = "can sign other CAs"
# Suffix of a signed certificate until its key is in place.
PENDING_SUFFIX = ".plainkube-pending"
ENCRYPTION_KEY_BYTES = 32
# Every OpenID Connect relying party must support RS256, so tokens also work outside the cluster. RSA with 3072 bits is
# as strong as P-256.
SERVICE_ACCOUNT_KEY_BITS = 3072
# No certificate has a longer lifetime. A CA with more time left than this shortens none.
WARN_BEFORE = timedelta(days=365)
WITHOUT_GENERATIONS = 2
# Used instead of a host name to stagger lifetimes.
CONTROLLER = "controller"
RESTORE_SECRET = (
    "it is never replaced automatically, since the running cluster depends on it. "
    "Restore it from a backup of the state directory"
)


@dataclass(frozen=True)
class AuthoritySpec:
    """A desired CA. parent: the company's own CA signs it."""

    name: str
    common_name: str
    lifetime: timedelta
    parent: bool = False


@dataclass(frozen=True)
class AdminSpec:
    """The desired admin kubeconfig. authority: the name of the CA that signs it; servers: as in Kubeconfig."""

    path: str
    server: str
    user: str
    organizations: tuple[str, ...]
    lifetime: timedelta
    authority: str
    servers: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class Outcome:
    """The result for one file. reasons is empty if nothing had to change."""

    name: str
    reasons: tuple[str, ...] = ()
    not_after: str | None = None
    fingerprint: str | None = None


class StateMaker:
    """Creates and updates the files of a state directory. In check mode it only reports what it would do."""

    def __init__(self, directory: StateDirectory, now: datetime, check_mode: bool) -> None:
        self.directory = directory
        self.now = now
        self.check_mode = check_mode
        self.outcomes: list[Outcome] = []
        self.warnings: list[str] = []
        self.authorities: dict[str, x509.Authority] = {}

    def make_directory(self) -> None:
        """Create the directory itself, accessible only to its owner."""
        path = self.directory.path
        reasons: list[str] = []
        if not path.exists():
            reasons.append(MISSING)
        elif not path.is_dir():
            raise CertificateError(f"state_dir {path} is not a folder: choose another path or move it away")
        elif not git_ignore.is_ignored(path) and os.access(path, os.W_OK):
            reasons.append(OPEN_TO_GIT)
        if not self.check_mode:
            self.directory.create()
        if path.exists() and self.directory.mode() & 0o077:
            reasons.append(OPEN_TO_OTHERS)
            if not self.check_mode:
                path.chmod(0o700)
        self.outcomes.append(Outcome(str(path), tuple(reasons)))
        if path.exists() and git_ignore.tracked(path, "*.key", "secrets", ADMIN_KUBECONFIG):
            self.warnings.append(
                f"Git already tracks keys of the state directory. Run `git rm -r --cached .` in {path}. If others "
                "can read the repository, replace the keys: docs/certificates.md#after-a-leak"
            )

    def make_parts(self) -> None:
        """Create the subdirectories."""
        for part in ("pki", "secrets"):
            if not self.check_mode:
                self.directory.file(part).mkdir(mode=0o700, exist_ok=True)

    def record_format(self) -> None:
        """Record the version of the directory's format, so that a release that is too old refuses it."""
        found = self.directory.version()
        # Earlier releases can use a directory until it has something that they would misread.
        is_plain = not self.directory.generations.number and not self.directory.key("cluster").parents
        version = str(WITHOUT_GENERATIONS if is_plain else STATE_DIRECTORY.version)
        if found != version:
            self.write(FORMAT, f"{version}\n".encode(), 0o644)
            self.outcomes.append(Outcome(FORMAT, (f"was {found}" if found else MISSING,)))

    def take_back(self, comparison: Comparison) -> bool:
        """Recover missing certificates from the hosts. In check mode, return whether something is still missing.

        Raises CertificateError if secrets are missing that the hosts have and that were not recovered before.
        """
        if comparison.secrets and not self.check_mode:
            raise CertificateError(
                "\n".join(
                    f"{self.directory.file(name)} is missing, but {', '.join(hosts)} have it: run this without --limit"
                    for name, hosts in comparison.secrets.items()
                )
            )
        for name, text in comparison.certificates.items():
            self.write(name, text.encode(), 0o644)
            self.outcomes.append(Outcome(name, (TAKEN_BACK,)))
        return self.check_mode and bool(comparison.secrets or comparison.certificates)

    def name_cluster(self, cluster: str) -> None:
        """Record the name of the cluster. Raises CertificateError if the directory belongs to another cluster."""
        reasons: tuple[str, ...] = ()
        if self.directory.exists(CLUSTER_NAME):
            found = self.directory.read(CLUSTER_NAME).decode("utf-8", "replace").strip()
            if found != cluster:
                raise CertificateError(
                    f"state_dir {self.directory.path} belongs to cluster '{found}', not to '{cluster}': "
                    "each cluster needs its own state directory"
                )
        else:
            reasons = (MISSING,)
            self.write(CLUSTER_NAME, f"{cluster}\n".encode())
        self.outcomes.append(Outcome(CLUSTER_NAME, reasons))

    def make_authorities(self, specs: Sequence[AuthoritySpec]) -> None:
        """Create missing CAs, and check the existing ones."""
        for spec in specs:
            if self.directory.generations.rotates(spec.name):
                self.authorities[spec.name] = self.directory.authority(spec.name)
            else:
                self._authority(spec)

    def _authority(self, spec: AuthoritySpec) -> None:
        certificate_name, key_name = authority_certificate(spec.name), authority_key(spec.name)
        pending = certificate_name + PENDING_SUFFIX
        reasons: list[str] = []
        if not self.directory.exists(certificate_name) and self.directory.exists(key_name):
            # The key is renamed before the certificate. If the certificate is still pending, a run was killed in
            # between. Otherwise it was lost.
            if not self.directory.exists(pending):
                raise CertificateError(
                    f"{self.directory.file(certificate_name)} is missing, but {self.directory.file(key_name)} exists: "
                    f"{RESTORE}"
                )
            reasons.append(INTERRUPTED)
            if self.check_mode:
                self.outcomes.append(Outcome(certificate_name, tuple(reasons)))
                return
            self.rename(pending, certificate_name)

        if self.directory.exists(certificate_name):
            authority = self.directory.authority(spec.name)
            self._check_authority(spec, authority)
            if x509.path_length(authority.certificate) != 0:
                # Earlier releases signed another CA with it, whose key was on hosts.
                reasons.append(SIGNS_AUTHORITIES)
                authority = x509.without_intermediates(authority)
                self.write(certificate_name, x509.certificate_pem([authority.certificate]).encode(), 0o644)
            if self.close(key_name):
                reasons.append(OPEN_TO_OTHERS)
        else:
            reasons.append(MISSING)
            if self.check_mode:
                self.outcomes.append(Outcome(certificate_name, tuple(reasons), moment(self.now + spec.lifetime)))
                return
            authority = new_authority(self.directory, spec, self.now)
            self.write_authority(authority)
            if spec.parent:
                forget_request(self.directory)
                self.record_format()
        self.authorities[spec.name] = authority
        self.outcomes.append(
            Outcome(
                certificate_name, tuple(reasons), moment(authority.not_after), x509.fingerprint(authority.certificate)
            )
        )

    def write_authority(self, authority: x509.Authority) -> None:
        """Write both files of a CA. The certificate is renamed last, so that the next run can complete this."""
        certificate_name = authority_certificate(authority.name)
        pending = certificate_name + PENDING_SUFFIX
        if authority.parents:
            self.write(files_of(authority.name)["parents"], x509.certificate_pem(authority.chain).encode(), 0o644)
        self.write(pending, x509.certificate_pem([authority.certificate]).encode(), 0o644)
        self.write(authority_key(authority.name), x509.key_pem(authority.key))
        self.rename(pending, certificate_name)

    def _check_authority(self, spec: AuthoritySpec, authority: x509.Authority) -> None:
        """Raise CertificateError if an existing CA is not the desired one. Warn if it expires soon."""
        path = self.directory.file(authority_certificate(spec.name))
        if authority.common_name != spec.common_name:
            raise CertificateError(
                f"{path} is the CA '{authority.common_name}', not '{spec.common_name}': "
                f"change common_name back, or choose another state_dir; {RESTORE}"
            )
        if not x509.is_issued_by(authority.certificate, authority.certificate):
            raise CertificateError(f"{path} is not a self-signed CA: {RESTORE}")
        if spec.parent and not authority.parents:
            self.warnings.append(f"CA {spec.name} is not signed by your own CA yet: run plainkube.cluster.rotate_keys.")
        left = authority.not_after - self.now
        lifetime = authority.not_after - x509.lifetime_start(authority.certificate)
        if timedelta(0) < left < min(WARN_BEFORE, lifetime / 3):
            self.warnings.append(
                f"CA {spec.name} expires in {left.days} days, on {moment(authority.not_after)}, and its certificates "
                "with it. Replace it with plainkube.cluster.rotate_keys."
            )

    def make_service_account_key(self) -> None:
        """Create the key that signs service-account tokens, and the file with its public key."""
        reasons: tuple[str, ...] = ()
        if self.directory.generations.rotates("service-account"):
            return
        if self.directory.exists(SERVICE_ACCOUNT_KEY):
            try:
                key = x509.load_key(
                    self.directory.read(SERVICE_ACCOUNT_KEY), str(self.directory.file(SERVICE_ACCOUNT_KEY))
                )
            except CertificateError as error:
                raise CertificateError(f"{error}: {RESTORE_SECRET}") from error
            if self.close(SERVICE_ACCOUNT_KEY):
                reasons = (OPEN_TO_OTHERS,)
        elif self.directory.exists(SERVICE_ACCOUNT_PUBLIC_KEY):
            raise CertificateError(
                f"{self.directory.file(SERVICE_ACCOUNT_KEY)} is missing, but its public key exists: {RESTORE_SECRET}"
            )
        else:
            reasons = (MISSING,)
            if self.check_mode:
                self.outcomes.extend(
                    Outcome(name, reasons) for name in (SERVICE_ACCOUNT_KEY, SERVICE_ACCOUNT_PUBLIC_KEY)
                )
                return
            key = new_service_account_key()
            self.write(SERVICE_ACCOUNT_KEY, x509.key_pem(key))
        self.outcomes.append(Outcome(SERVICE_ACCOUNT_KEY, reasons))
        public = x509.public_pem(key)
        if not self.directory.exists(SERVICE_ACCOUNT_PUBLIC_KEY):
            self.write(SERVICE_ACCOUNT_PUBLIC_KEY, public, 0o644)
            self.outcomes.append(Outcome(SERVICE_ACCOUNT_PUBLIC_KEY, (MISSING,)))
        elif self.directory.read(SERVICE_ACCOUNT_PUBLIC_KEY) != public:
            raise CertificateError(
                f"{self.directory.file(SERVICE_ACCOUNT_PUBLIC_KEY)} is not the public key of "
                f"{self.directory.file(SERVICE_ACCOUNT_KEY)}: {RESTORE_SECRET}"
            )

    def make_encryption_key(self) -> None:
        """Create the key that encrypts Secrets. It is never overwritten: without it the data is lost."""
        reasons: tuple[str, ...] = ()
        if self.directory.generations.rotates("encryption"):
            return
        if self.directory.exists(ENCRYPTION_KEY):
            try:
                size = len(base64.b64decode(self.directory.read(ENCRYPTION_KEY).strip(), validate=True))
            except binascii.Error:
                size = 0
            if size != ENCRYPTION_KEY_BYTES:
                raise CertificateError(
                    f"{self.directory.file(ENCRYPTION_KEY)} is not a key of {ENCRYPTION_KEY_BYTES} bytes in base64: "
                    f"{RESTORE_SECRET}"
                )
            if self.close(ENCRYPTION_KEY):
                reasons = (OPEN_TO_OTHERS,)
        else:
            reasons = (MISSING,)
            self.write(ENCRYPTION_KEY, new_encryption_key())
        self.outcomes.append(Outcome(ENCRYPTION_KEY, reasons))

    def trusted(self, name: str) -> str:
        """Return the certificates of a CA that are trusted: its own, or those of the stage of its rotation."""
        rotates = self.directory.generations.rotates(name)
        return x509.certificate_pem(
            self.directory.certificates(name) if rotates else [self.authorities[name].certificate]
        )

    def make_admin_kubeconfig(self, cluster: str, spec: AdminSpec) -> None:
        """Create or renew the admin kubeconfig."""
        path = Path(spec.path).expanduser()
        leaf = Leaf(
            name=path.name,
            certificate=str(path),
            key=str(path),
            authority=spec.authority,
            common_name=spec.user,
            usages=("client",),
            lifetime=spec.lifetime,
            organizations=tuple(sorted(set(spec.organizations))),
        )
        if spec.authority not in self.authorities:
            # This happens only in check mode: the CA does not exist yet.
            self.outcomes.append(Outcome(str(path), (MISSING,), moment(self.now + spec.lifetime)))
            return
        authority = self.authorities[spec.authority]
        authority_pem = self.trusted(spec.authority).encode()
        reasons: list[str] = []
        not_after = None
        if not path.exists():
            reasons.append(MISSING)
        else:
            present = read_kubeconfig(path)
            if present is None:
                reasons.append("damaged")
            else:
                there = credentials(present, authority)
                reasons.extend(differences(leaf, there, self.now).issue)
                not_after = moment(there.issued.not_after) if there.issued else None
                if (present.server, present.servers) != (spec.server, spec.servers):
                    reasons.append("server differs")
                if present.authority != authority_pem:
                    reasons.append("trusted CA differs")
                if (present.cluster, present.user) != (cluster, spec.user):
                    reasons.append("name of context or user differs")
            if path.stat().st_mode & 0o077:
                reasons.append(OPEN_TO_OTHERS)
        if reasons:
            not_after = moment(validity(leaf, CONTROLLER, self.now, authority.not_after)[1])
            if not self.check_mode:
                key = x509.new_key()
                certificate = x509.issue_leaf(leaf, key.public_key(), authority, CONTROLLER, self.now)
                content = kubeconfig.render(
                    kubeconfig.Kubeconfig(
                        cluster=cluster,
                        server=spec.server,
                        user=spec.user,
                        authority=authority_pem,
                        certificate=x509.certificate_pem([certificate, *authority.chain]).encode(),
                        key=x509.key_pem(key),
                        servers=spec.servers,
                    )
                )
                path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
                git_ignore.ignore_file(path)
                write_atomically(str(path), yaml_text.document(content).encode(), 0o600)
        self.outcomes.append(Outcome(str(path), tuple(reasons), not_after))

    def write(self, name: str, content: bytes, mode: int = 0o600) -> None:
        """Write a file in the directory, except in check mode."""
        if not self.check_mode:
            write_atomically(str(self.directory.file(name)), content, mode)

    def rename(self, old: str, new: str) -> None:
        """Rename a file in the directory, and sync the change to disk."""
        self.directory.file(old).rename(self.directory.file(new))
        sync_directory(str(self.directory.file(new).parent))

    def close(self, name: str) -> bool:
        """Restrict a secret file to its owner. Return whether that was necessary."""
        is_open = bool(self.directory.mode(name) & 0o077)
        if is_open and not self.check_mode:
            self.directory.file(name).chmod(0o600)
        return is_open


def new_authority(directory: StateDirectory, spec: AuthoritySpec, now: datetime, unit: str = "") -> x509.Authority:
    """Return a new CA. Raises CertificateError while the company's CA has not signed it, if that has to."""
    if spec.parent:
        return signed_by_parent(directory, spec.name, spec.common_name, unit, now)
    return x509.make_authority(spec.name, spec.common_name, spec.lifetime, 0, None, now, unit=unit)


def new_service_account_key() -> rsa.RSAPrivateKey:
    return rsa.generate_private_key(public_exponent=65537, key_size=SERVICE_ACCOUNT_KEY_BITS)


def new_encryption_key() -> bytes:
    """Return a key in base64, without a line break at the end, since the value is used inside quotes."""
    return base64.b64encode(secrets.token_bytes(ENCRYPTION_KEY_BYTES))


def credentials(present: kubeconfig.Kubeconfig, authority: x509.Authority) -> Present:
    """Return the certificate and key of a kubeconfig in the form that differences() compares."""
    certificates = x509.load_certificates(present.certificate)
    try:
        key = x509.public_digest(x509.load_key(present.key, "the key in the kubeconfig").public_key())
    except CertificateError:
        key = None
    return Present(
        issued=x509.read_issued(certificates[0]) if certificates else None,
        by_authority=bool(certificates)
        and x509.is_issued_by(certificates[0], authority.certificate)
        and certificates[1:] == authority.chain,
        key=key,
    )


def read_kubeconfig(path: Path) -> kubeconfig.Kubeconfig | None:
    """Return the content of a kubeconfig that we created, or None for any other file."""
    try:
        return kubeconfig.parse(one_document(path.read_bytes(), str(path), names=True).data)
    except FileError:
        return None


def specs_from(authorities: Sequence[Mapping[str, Any]]) -> list[AuthoritySpec]:
    """Return the CAs in the arguments of a task."""
    return [
        AuthoritySpec(item["name"], item["common_name"], timedelta(days=item["days"]), bool(item.get("parent")))
        for item in authorities
    ]
