# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""CAs that have expired, or are not valid yet because a clock was ahead.

A rotation needs a cluster that works, so such a CA first gets a new certificate for its key.
Hosts and state directories recognise a CA by its key. The cluster therefore keeps its identity, also if the run is
killed.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime

from cryptography.x509 import Certificate

from ...module_utils._host.certificates import CertificateError, moment
from ...module_utils._lifecycle.rotation import Key
from . import x509
from .authorities import AuthoritySpec, Outcome, StateMaker
from .cluster_identity import HostIdentity
from .state_directory import StateDirectory, authority_certificate, authority_of

KEPT_SUFFIX = ".expired"
RENEWED = "had expired, and was renewed with the same key"
RENEWED_EARLY = "was not valid yet, and was renewed with the same key"


def invalid_keys(directory: StateDirectory, name: str, now: datetime) -> list[Key]:
    """Return the generations of a CA that are not valid now, and that still have their secret."""
    return [
        key
        for key in directory.keys(name, trusted=False)
        if key.secret and any(x509.why_invalid(one, now) for one in x509.load_certificates(key.public.encode()))
    ]


def renew(
    maker: StateMaker, specs: Sequence[AuthoritySpec], hosts: Sequence[HostIdentity], missing: Sequence[str]
) -> None:
    """Renew the CAs that are not valid now. missing: the etcd and control-plane hosts that are not in this run."""
    for spec in specs:
        for key in invalid_keys(maker.directory, spec.name, maker.now):
            # This refuses damaged files.
            maker.directory.authority(spec.name)
            old = authority_of(spec.name, key)
            ended = f"CA {spec.name} {x509.why_invalid(old.certificate, maker.now)}"
            if missing:
                raise CertificateError(
                    f"{ended}. Hosts that have its new certificate cannot talk to those that do not, so run site.yml "
                    f"on all etcd and control-plane hosts. This run lacks {', '.join(missing)}."
                )
            new = _of_hosts(old, hosts, maker.now) or x509.renewed(old, spec.lifetime, maker.now).certificate
            _store(maker, spec.name, key, x509.certificate_pem([new]))
            file = authority_certificate(spec.name)
            reason = RENEWED if old.not_after <= maker.now else RENEWED_EARLY
            maker.outcomes.append(Outcome(file, (reason,), moment(new.not_valid_after_utc), x509.fingerprint(new)))
            maker.warnings.append(
                f"{ended}. It gets a new certificate for the same key, and what depends on it restarts. To replace "
                "the key too, run plainkube.cluster.rotate_keys afterwards."
            )


def _of_hosts(old: x509.Authority, hosts: Sequence[HostIdentity], now: datetime) -> Certificate | None:
    """Return the certificate with which another controller has renewed this CA, so that both keep the same one."""
    for found in (host.authorities[old.name] for host in hosts if old.name in host.authorities):
        is_ours = x509.is_key_of(old.key, found) and x509.is_issued_by(found, old.certificate)
        if is_ours and not x509.why_invalid(found, now):
            return found
    return None


def _store(maker: StateMaker, name: str, key: Key, certificate: str) -> None:
    generations = maker.directory.generations
    maker.write(authority_certificate(name) + KEPT_SUFFIX, key.public.encode(), 0o644)
    if not (generations.rotation and generations.rotates(name)):
        maker.write(authority_certificate(name), certificate.encode(), 0o644)
    elif not maker.check_mode:
        old, new = (
            {kind: replace(key, public=certificate) if one == key else one for kind, one in keys.items()}
            for keys in (generations.rotation.old, generations.rotation.new)
        )
        maker.directory.save(replace(generations, rotation=replace(generations.rotation, old=old, new=new)))


def renewed_at(directory: StateDirectory, name: str) -> datetime | None:
    """Return since when a CA that hosts trust has had its new certificate, or None if it was never renewed."""
    kept = authority_certificate(name) + KEPT_SUFFIX
    expired = x509.load_certificates(directory.read(kept)) if directory.exists(kept) else []
    starts = [
        x509.lifetime_start(present)
        for present in directory.certificates(name)
        if any(old != present and x509.is_issued_by(present, old) for old in expired)
    ]
    return max(starts, default=None)
