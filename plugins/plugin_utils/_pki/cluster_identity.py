# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Comparing the controller's state directory with the cluster that the hosts belong to. Changes nothing.

An existing cluster must never get new CAs or secrets by accident: files that the directory has lost are recovered from
a host, or the run stops. New ones are created only if every host was checked and none belongs to a cluster.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any

from cryptography.x509 import Certificate

from ...module_utils._base.formats import HOST_FILES
from ...module_utils._contract.groups import GROUP_VARIABLES
from ...module_utils._host.certificates import CertificateError
from ...module_utils._host.identity import AUTHORITIES, ENCRYPTION, FORMAT, digest
from ...module_utils._record.comparison import foreign_host_fault
from . import x509
from .host_signers import SIGNER, HostSigners, Report, compare_signers
from .state_directory import (
    CLUSTER_NAME,
    ENCRYPTION_KEY,
    SERVICE_ACCOUNT_KEY,
    StateDirectory,
    authority_certificate,
    authority_key,
)

SHOWN_DIGITS = 16
USES = frozendict({SERVICE_ACCOUNT_KEY: "the tokens of all pods", ENCRYPTION_KEY: "all Secrets"})
WHERE = (
    "Restore it from a backup of the folder, or copy it from the controller and user that ran site.yml before "
    "(its path is plainkube_state_dir). Or set plainkube_state_passphrase, which opens the hosts' sealed copy. If you "
    "have never chosen one, it is the content of the file passphrase in that folder."
)
GONE = (
    "If no copy is left, plainkube.cluster.rotate_keys -e rotate_keys_lost=true gives the running cluster new keys: "
    'see "Replace lost keys" in docs/certificates.md.'
)


@dataclass(frozen=True)
class HostIdentity:
    """The identity of the cluster that a host belongs to.

    encrypts_otherwise: its API server has another key name, provider or resource than this collection configures.
    trusted_clients: its list of the CAs that API servers trust. format: the version of our files on it.
    generation: the last stage of a key rotation that has reached it.
    """

    name: str
    authorities: Mapping[str, Certificate] = field(default_factory=dict)
    kubelet: Certificate | None = None
    signer: Certificate | None = None
    service_account: str = ""
    encryption_keys: Sequence[str] = ()
    encrypts_otherwise: bool = False
    trusted_clients: str = ""
    format: str | None = None
    encryption_names: Sequence[str] = ()
    generation: int = 0


@dataclass(frozen=True)
class Comparison:
    """The result of a comparison.

    certificates: the text of files that are missing in the directory. secrets: other missing files, with the hosts that
    have them.
    """

    faults: tuple[str, ...] = ()
    certificates: Mapping[str, str] = field(default_factory=dict)
    secrets: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    signers: HostSigners = field(default_factory=HostSigners)


def read_host(name: str, identity: Mapping[str, Any]) -> HostIdentity:
    """Return the identity that a host has reported (module_utils/_host/identity.py), without unreadable parts."""
    authorities = {
        authority: certificates[0]
        for authority, pem in (identity.get("authorities") or {}).items()
        if (certificates := x509.load_certificates(pem.encode()))
    }
    service_account = ""
    if identity.get("service_account"):
        try:
            key = x509.load_public_key(identity["service_account"].encode(), f"the service-account key of {name}")
            service_account = x509.public_digest(key)
        except CertificateError:
            pass
    kubelet, signer = (x509.load_certificates((identity.get(key) or "").encode()) for key in ("kubelet", "signer"))
    return HostIdentity(
        name,
        authorities,
        kubelet[0] if kubelet else None,
        signer[0] if signer else None,
        service_account,
        tuple(identity.get("encryption_keys") or ()),
        bool(identity.get("encrypts_otherwise")),
        identity.get("trusted_clients") or "",
        identity.get("format"),
        tuple(identity.get("encryption_names") or ()),
        identity.get("generation") or 0,
    )


def format_faults(hosts: Iterable[HostIdentity]) -> list[str]:
    """Return which hosts have files that this release cannot read."""
    return [f"{fault}." for host in hosts if (fault := HOST_FILES.fault(host.format, f"{FORMAT} on {host.name}"))]


def is_in(variables: Mapping[str, Any], group: str) -> bool:
    """Return whether the inventory puts a host into one of our groups, whatever it calls that group."""
    return variables.get(GROUP_VARIABLES[group], group) in variables.get("group_names", ())


def is_control_plane(variables: Mapping[str, Any]) -> bool:
    return is_in(variables, "control_plane")


def hosts_from(
    names: Iterable[str], hostvars: Mapping[str, Mapping[str, Any]], facts: str
) -> tuple[list[HostIdentity], list[str]]:
    """Return the hosts that were checked, and the names of the others. facts: the variable with the result of each.

    Only control-plane hosts have the shared secrets. On other hosts, an intruder may have placed them.
    """
    asked, unknown = [], []
    for name in names:
        said = (hostvars[name].get(facts) or {}).get("facts") or {}
        if "identity" in said:
            host = read_host(name, said["identity"])
            if not is_control_plane(hostvars[name]):
                host = replace(host, signer=None, service_account="", encryption_keys=(), encrypts_otherwise=False)
            asked.append(host)
        else:
            unknown.append(name)
    return asked, unknown


def cluster_of(certificate: Certificate, authority: str) -> str:
    """Return the cluster in the name of a CA's certificate, or the whole name if the CA is not one of ours."""
    return x509.common_name(certificate.subject).removesuffix(f" {authority}")


def node_name(host: HostIdentity) -> str:
    """Return the name in the certificate of a host's kubelet, empty if it has none."""
    return x509.common_name(host.kubelet.subject).removeprefix("system:node:") if host.kubelet else ""


def shown(certificate: Certificate) -> str:
    """Return the first digits of the SHA-256 of a CA's public key, which stays the same if the CA is renewed."""
    return x509.public_digest(certificate.public_key())[:SHOWN_DIGITS]


def listed(names: Iterable[str]) -> str:
    return ", ".join(sorted(names))


def _own_certificate(directory: StateDirectory, authority: str) -> Certificate | None:
    name = authority_certificate(authority)
    certificates = x509.load_certificates(directory.read(name)) if directory.exists(name) else []
    return certificates[0] if certificates else None


def other_cluster(directory: StateDirectory, cluster: str, host: HostIdentity) -> str:
    """Return the name of the cluster that a host belongs to if it has another name and other CAs, else nothing."""
    for authority, certificate in host.authorities.items():
        if (other := cluster_of(certificate, authority)) != cluster:
            own = _own_certificate(directory, authority)
            if own is None or shown(certificate) != shown(own):
                return other
    return ""


class _Comparer:
    """Collects what differs between a directory and the hosts that belong to its cluster."""

    def __init__(
        self, directory: StateDirectory, cluster: str, hosts: Sequence[HostIdentity], unknown: Sequence[str]
    ) -> None:
        self.directory, self.cluster, self.unknown = directory, cluster, unknown
        self.faults = format_faults(hosts)
        self.lost: list[str] = []
        self.certificates: dict[str, str] = {}
        self.secrets: dict[str, tuple[str, ...]] = {}
        self.own = {name: _own_certificate(directory, name) for name in AUTHORITIES}
        others = {host.name: other for host in hosts if (other := other_cluster(directory, cluster, host))}
        self.faults += [foreign_host_fault(name, other, cluster) for name, other in others.items()]
        self.members = [host for host in hosts if host.authorities and host.name not in others]

    def compare(self) -> Comparison:
        """Compare all files, except those that are derived from others."""
        if outdated := self.outdated():
            return Comparison((*self.faults, outdated))
        self._name()
        for authority in AUTHORITIES:
            self._authority(authority)
        if not self.directory.exists(authority_certificate(SIGNER)) and not self.directory.exists(
            authority_key(SIGNER)
        ):
            self.lost += [authority_certificate(SIGNER), authority_key(SIGNER)]
        self._secret(SERVICE_ACCOUNT_KEY, self._service_accounts(), lambda host: [host.service_account])
        self._secret(ENCRYPTION_KEY, self._encryption_keys(), lambda host: host.encryption_keys)
        self._encryption()
        if self.lost and self.members:
            self._note_lost()
        elif self.lost and self.unknown:
            self.faults.append(
                f"The state directory {self.directory.path} lacks {', '.join(self.lost)}. These files are created only "
                f"for a new cluster, but {listed(self.unknown)} may already belong to one: run this without --limit "
                "when all hosts answer."
            )
        if self.faults:
            # In the directory of another cluster, an unknown signer is only a consequence.
            return Comparison(tuple(self.faults), self.certificates, self.secrets)
        reports = [Report(host.name, host.signer, host.kubelet, host.trusted_clients) for host in self.members]
        signers = compare_signers(self.directory, reports, not self.unknown, datetime.now(UTC))
        return Comparison(signers.faults, self.certificates, self.secrets, signers)

    def outdated(self) -> str:
        """Return the fault if a rotation has gone further on the hosts than in the directory."""
        ahead = [host.name for host in self.members if host.generation > self.directory.generations.number]
        if not ahead or not any(self.own.values()):
            return ""
        return (
            f"{listed(ahead)}: the keys of the cluster have been rotated since the state directory "
            f"{self.directory.path} was last used, so this run would put old keys back. {WHERE} {GONE}"
        )

    def _name(self) -> None:
        if self.directory.exists(CLUSTER_NAME):
            return
        others = {cluster_of(certificate, name) for name, certificate in self.own.items() if certificate}
        self.faults += [
            f"The state directory {self.directory.path} belongs to the cluster '{other}', not to '{self.cluster}'. "
            "Each cluster needs its own state directory."
            for other in sorted(others - {self.cluster})
        ]

    def _authority(self, authority: str) -> None:
        own, key = self.own[authority], authority_key(authority)
        theirs: dict[str, list[str]] = {}
        certificates: dict[str, Certificate] = {}
        for host in self.members:
            if authority in host.authorities:
                certificate = host.authorities[authority]
                certificates[shown(certificate)] = certificate
                theirs.setdefault(shown(certificate), []).append(host.name)
        if own is None and len(certificates) == 1 and self._is_key_of(key, *certificates.values()):
            self.certificates[authority_certificate(authority)] = x509.certificate_pem([*certificates.values()])
            return
        if own is None:
            self.lost.append(authority_certificate(authority))
        if not self.directory.exists(key) and not self.directory.is_lost(authority):
            self.lost.append(key)
        known = set(map(shown, self.directory.certificates(authority, trusted=False)))
        for digits, names in theirs.items():
            if own is not None and digits not in known:
                self.faults.append(
                    f"{listed(names)}: the CA '{x509.common_name(certificates[digits].subject)}' has another key there "
                    f"(SHA-256 {digits}) than in {self.directory.path} ({shown(own)}). The folder was probably lost "
                    f"and created again, or another controller has the right one. {WHERE} {GONE}"
                )

    def _is_key_of(self, name: str, certificate: Certificate) -> bool:
        if not self.directory.exists(name):
            return False
        try:
            return x509.is_key_of(x509.load_key(self.directory.read(name), name), certificate)
        except CertificateError:
            return False

    def _service_accounts(self) -> set[str]:
        try:
            if self.directory.exists(SERVICE_ACCOUNT_KEY) and not self.directory.generations.rotates("service-account"):
                key = x509.load_key(self.directory.read(SERVICE_ACCOUNT_KEY), SERVICE_ACCOUNT_KEY)
                return {x509.public_digest(key.public_key())}
            return set(map(x509.public_digest, x509.load_public_keys(self.directory.bundle("service-account", False))))
        except CertificateError:
            # StateMaker reports damaged files.
            return set()

    def _encryption_keys(self) -> set[str]:
        if not self.directory.exists(ENCRYPTION_KEY):
            return set()
        # An empty file is not the key of any host either.
        return {"", *map(digest, self.directory.encryption_keys(trusted=False).values())}

    def _secret(self, name: str, own: set[str], of: Callable[[HostIdentity], Sequence[str]]) -> None:
        """Compare a secret by its digest. own: those of the directory; of: returns a host's, the one in use first."""
        holders = {host.name: [held for held in of(host) if held] for host in self.members}
        holders = {host: held for host, held in holders.items() if held}
        strangers = [host for host, held in holders.items() if own and own.isdisjoint(held)]
        several = [host for host, held in holders.items() if len(set(held)) > 1 and not own.issuperset(held)]
        if several:
            self.faults.append(
                f"{listed(several)}: the API server uses several keys for {USES[name]}. This run would keep only one, "
                "and what is encrypted with another would be lost. docs/state.md shows how to finish the change."
            )
        elif strangers:
            self.faults.append(
                f"{listed(strangers)}: the API server uses another key than {self.directory.file(name)}. Replacing it "
                f"would make {USES[name]} unusable. Move this file away: the next run recovers the right one from the "
                "hosts."
            )
        elif not self.directory.exists(name):
            if len({held[0] for held in holders.values()}) > 1:
                self.faults.append(
                    f"{self.directory.file(name)} is missing, and {listed(holders)} have different versions. {WHERE}"
                )
            elif holders:
                self.secrets[name] = tuple(sorted(holders))
            else:
                self.lost.append(name)

    def _encryption(self) -> None:
        """Refuse to replace a configuration without which the API servers could not decrypt what is in etcd."""
        changed = [host.name for host in self.members if not self._has_our_names(host)]
        if changed:
            self.faults.append(
                f"{listed(changed)}: {ENCRYPTION} has another key name than {self.directory.key('encryption').name}, "
                "another provider or other resources. "
                "This run would replace it, and what is encrypted that way would be lost, even with the same key. "
                "docs/state.md shows how to finish the change."
            )

    def _has_our_names(self, host: HostIdentity) -> bool:
        own = {name: digest(key) for name, key in self.directory.encryption_keys(trusted=False).items()}
        if not host.encrypts_otherwise:
            # Another key under the first name is a fault of its own.
            return not host.encryption_keys or "key1" in {*own, self.directory.key("encryption").name}
        # So are several keys that the directory does not have.
        if len(set(host.encryption_keys)) > 1 and not set(host.encryption_keys) <= set(own.values()):
            return True
        # A lost key is recovered under the name that the directory still has.
        own.setdefault(self.directory.key("encryption").name, "".join(host.encryption_keys[:1]))
        return [own.get(name) for name in host.encryption_names] == list(host.encryption_keys) != []

    def _note_lost(self) -> None:
        names = listed(host.name for host in self.members)
        if not any(self.own.values()):
            what = f"the state directory {self.directory.path} is missing or empty"
        else:
            what = f"the state directory {self.directory.path} lacks {', '.join(self.lost)}"
        silent = f" {listed(self.unknown)} may have some of it: run this without --limit." if self.unknown else ""
        self.faults.append(f"The cluster '{self.cluster}' runs on {names}, but {what}.{silent} {WHERE} {GONE}")


def compare(
    directory: StateDirectory, cluster: str, hosts: Sequence[HostIdentity], unknown: Sequence[str]
) -> Comparison:
    """Return the differences between the directory and the cluster that the hosts belong to.

    unknown: hosts of the inventory that were not checked.
    """
    return _Comparer(directory, cluster, hosts, unknown).compare()


def compare_or_refuse(
    directory: StateDirectory, cluster: str, hosts: Sequence[HostIdentity], unknown: Sequence[str]
) -> Comparison:
    """Return the result of compare(). Raises CertificateError with all faults at once."""
    found = compare(directory, cluster, hosts, unknown)
    if found.faults:
        raise CertificateError("Nothing was changed.\n" + "\n".join(f"- {fault}" for fault in found.faults))
    return found


def foreign_host_faults(directory: StateDirectory, cluster: str, hosts: Sequence[HostIdentity]) -> list[str]:
    """Return which hosts belong to another cluster than the state directory. What it lacks is not a fault here."""
    comparer = _Comparer(directory, cluster, hosts, ())
    if outdated := comparer.outdated():
        return [*comparer.faults, outdated]
    for authority in AUTHORITIES:
        comparer._authority(authority)
    return comparer.faults
