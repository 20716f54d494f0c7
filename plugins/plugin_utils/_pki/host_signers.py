# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognising the cluster's signers on its hosts, for a state directory that is older than they are. Changes nothing.

A host can present any certificate. So the list of trusted CAs has a proof for each signer: an HMAC with the key of the
cluster's CA, which every copy of the state directory has, and no host.
"""

from __future__ import annotations

import hmac
import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509 import Certificate

from ...module_utils._base.clock_skew import not_valid_yet
from ...module_utils._host.certificates import CertificateError, moment, time_reason
from ...module_utils._host.identity import PROOF, PROOF_LINE
from . import x509
from .state_directory import (
    ACCEPTED_SIGNERS,
    FORMER,
    TRUSTED_CLIENTS,
    StateDirectory,
    authority_certificate,
    authority_key,
)

SIGNER = "signer"
# The CA of all clients except kubelets.
CLIENTS = "cluster"
RETIRED_SUFFIX = ".retired"
# Hosts keep proofs, so what goes into them can never change.
PURPOSE = b"plainkube.cluster: trusted signer\0"


@dataclass(frozen=True)
class Report:
    """What a host says. signer: only on control-plane hosts. trusted: its list of the CAs that API servers trust."""

    host: str
    signer: Certificate | None
    kubelet: Certificate | None
    trusted: str

    @property
    def certificates(self) -> list[Certificate]:
        return [*x509.load_certificates(self.trusted.encode()), *([self.signer] if self.signer else [])]


@dataclass(frozen=True)
class HostSigners:
    """The signers on the hosts, compared with a state directory.

    listed: all that the hosts trust, empty if none has a list. proven: those that belong to this cluster. missing:
    proven ones that the directory does not know. newer: the newest proven one, if the directory's is older. holders:
    the hosts that sign with it.
    """

    listed: tuple[Certificate, ...] = ()
    proven: tuple[Certificate, ...] = ()
    missing: tuple[Certificate, ...] = ()
    newer: Certificate | None = None
    holders: tuple[str, ...] = ()
    faults: tuple[str, ...] = ()

    def have_dropped(self, former: Certificate) -> bool:
        """Return whether a run with a newer directory has ended the trust in a signer."""
        later = any(found.not_valid_before_utc > former.not_valid_before_utc for found in self.proven)
        return later and bool(self.listed) and key_of(former) not in map(key_of, self.listed)


def key_of(certificate: Certificate) -> str:
    """Return what identifies a signer: a lost certificate is created again for the same key."""
    return x509.public_digest(certificate.public_key())


def place_of(signer: Certificate) -> str:
    """Return the name of a signer's files among the former ones, without the suffix."""
    return f"{FORMER}/{SIGNER}-{x509.fingerprint(signer)[:16]}"


def proof(key: x509.PrivateKey, signer: Certificate) -> str:
    """Return the proof that the owner of a CA's key trusts a signer. Unlike a signature, it is always the same."""
    secret = (
        key.private_numbers().private_value if isinstance(key, ec.EllipticCurvePrivateKey) else key.private_numbers().d
    )
    return hmac.new(f"{secret:x}".encode(), PURPOSE + x509.fingerprint(signer).encode(), "sha256").hexdigest()


def with_proofs(key: x509.PrivateKey, signers: Sequence[Certificate]) -> str:
    """Return signers as PEM, each after its proof. Readers of PEM skip the text between certificates."""
    return "".join(f"{PROOF_LINE}{proof(key, signer)}\n{x509.certificate_pem([signer])}" for signer in signers)


def _certificates(directory: StateDirectory, *patterns: str) -> list[Certificate]:
    names = [
        str(path.relative_to(directory.path)) for pattern in patterns for path in sorted(directory.path.glob(pattern))
    ]
    return [certificate for name in names for certificate in x509.load_certificates(directory.read(name))]


def _key(directory: StateDirectory, authority: str) -> x509.PrivateKey | None:
    try:
        return x509.load_key(directory.read(authority_key(authority)), authority)
    except CertificateError:
        # Those who need the key report that.
        return None


def compare_signers(directory: StateDirectory, reports: Sequence[Report], complete: bool, now: datetime) -> HostSigners:
    """Return what the hosts know about signers. complete: whether all hosts have reported."""
    authority = _key(directory, CLIENTS)
    # A rotation decides alone which signers are trusted.
    if authority is None or directory.generations.rotates(SIGNER):
        return HostSigners()
    # Nodes only count after the loss of the control plane: the list of one that was switched off is outdated.
    witnesses = [report for report in reports if report.signer] or reports
    listed = list(dict.fromkeys(found for report in witnesses for found in report.certificates))
    own = _certificates(directory, authority_certificate(SIGNER))
    trusted = {key_of(found) for found in (*own, *_certificates(directory, f"{FORMER}/*.crt"))}
    retired = {key_of(found) for found in _certificates(directory, f"{FORMER}/*{RETIRED_SUFFIX}")}
    known = (
        trusted
        | retired
        | {x509.public_digest(key.public_key()) for key in (authority, _key(directory, SIGNER)) if key}
    )
    known |= set(map(key_of, directory.certificates(CLIENTS, trusted=False)))
    proofs = {found for report in witnesses for found in PROOF.findall(report.trusted)}
    accepted = (
        directory.read(ACCEPTED_SIGNERS).decode(errors="replace").split() if directory.exists(ACCEPTED_SIGNERS) else []
    )
    proven = [
        found
        for found in listed
        if key_of(found) in trusted or proof(authority, found) in proofs or x509.fingerprint(found) in accepted
    ]
    usable = [found for found in listed if not x509.why_invalid(found, now) and key_of(found) not in retired]
    unknown = [found for found in usable if key_of(found) not in known]
    newer = _newer([found for found in usable if found in proven], own)
    return HostSigners(
        tuple(listed) if any(x509.load_certificates(report.trusted.encode()) for report in witnesses) else (),
        tuple(proven),
        tuple(found for found in unknown if found in proven),
        newer,
        tuple(sorted(report.host for report in reports if newer and report.signer == newer)),
        _faults(directory, [found for found in unknown if found not in proven], reports, complete),
    )


def _newer(signers: Sequence[Certificate], own: Sequence[Certificate]) -> Certificate | None:
    newest = max(signers, key=lambda found: found.not_valid_before_utc, default=None)
    if (
        newest
        and own
        and key_of(newest) != key_of(own[0])
        and newest.not_valid_before_utc > own[0].not_valid_before_utc
    ):
        return newest
    return None


def _faults(
    directory: StateDirectory, unproven: Sequence[Certificate], reports: Sequence[Report], complete: bool
) -> tuple[str, ...]:
    """Return a fault for each of these CAs that an API server trusts and that a kubelet may need."""
    faults = []
    for found in unproven:
        hosts = sorted(report.host for report in reports if report.signer and found in report.certificates)
        needed = not complete or any(
            report.signer == found or (report.kubelet and x509.is_issued_by(report.kubelet, found))
            for report in reports
        )
        if hosts and needed:
            faults.append(
                f"{', '.join(hosts)}: the state directory {directory.path} does not know the CA "
                f"'{x509.common_name(found.subject)}' of {moment(found.not_valid_before_utc)}, which signs the "
                "kubelets' certificates, so this run would disconnect them. The folder is probably an old copy: use "
                "the newest one. If that is lost and no intruder had root on these hosts, accept the CA and run this "
                f"again: echo {x509.fingerprint(found)} >> {shlex.quote(str(directory.file(ACCEPTED_SIGNERS)))}"
            )
    return tuple(faults)


def is_locked_out(directory: StateDirectory, kubelet: Certificate, now: datetime) -> bool:
    """Return whether API servers with the directory's list refuse a kubelet's certificate for its issuer or its start.

    A directory whose signer is due for replacement may be an old copy that was not compared with the control plane
    (--limit), and decides nothing. An expired certificate is one that the kubelet gives up by itself.
    """
    own, trusted = (_certificates(directory, name) for name in (authority_certificate(SIGNER), TRUSTED_CLIENTS))
    if not own or not trusted or time_reason(own[0].not_valid_before_utc, own[0].not_valid_after_utc, now):
        return False
    if not_valid_yet(kubelet.not_valid_before_utc, now):
        return True
    return now < kubelet.not_valid_after_utc and not any(x509.is_issued_by(kubelet, found) for found in trusted)


def has_wrong_signer(directory: StateDirectory, kubelet: Certificate) -> bool:
    """Return whether a kubelet's certificate is from the signer that a rotation is about to drop or withdraw."""
    rotation = directory.generations.rotation
    if rotation is None or SIGNER not in rotation.new:
        return False
    [new] = x509.load_certificates(rotation.new[SIGNER].public.encode())
    return x509.is_issued_by(kubelet, new) != rotation.issues_new
