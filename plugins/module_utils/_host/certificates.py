# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Comparing a certificate and its key with the desired ones. Pure functions on plain data.

plugin_utils/_pki/x509.py parses and signs certificates.
"""

from __future__ import annotations

import hashlib
import ipaddress
import re
from collections.abc import Mapping, Sequence
from contextvars import ContextVar
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from .._base.clock_skew import not_valid_yet
from .._base.errors import PlainkubeError
from .._contract.names import is_address

MISSING = "certificate missing"
DAMAGED = "certificate damaged"
KEY_MISSING = "key missing"
KEY_DAMAGED = "key damaged"
KEY_DOES_NOT_MATCH = "key does not match"
ISSUER_DIFFERS = "issuer differs"
NAMES_DIFFER = "SANs differ"
SUBJECT_DIFFERS = "subject differs"
USAGES_DIFFER = "usages differ"
EXPIRED = "expired"
NOT_VALID_YET = "not valid yet"
NEARLY_OVER = "less than a third of the lifetime left"
LONGER_THAN_ASKED = "valid for longer than requested"
INTERRUPTED = "an earlier run was interrupted"
KEY_ATTRIBUTES = "mode or owner of the key differs"
CERTIFICATE_ATTRIBUTES = "mode or owner of the certificate differs"

CERTIFICATE_MODE = 0o644
# A host whose clock is slightly behind the controller's must accept a new certificate.
BACKDATE = timedelta(minutes=5)
STAGGER_PERCENT = 10

LEAF_ARGUMENTS: dict[str, dict[str, Any]] = {
    "name": {"type": "str", "required": True},
    "certificate": {"type": "str", "required": True},
    "key": {"type": "str", "required": True, "no_log": False},
    "authority": {"type": "str", "required": True},
    "common_name": {"type": "str", "required": True},
    "organizations": {"type": "list", "elements": "str", "default": []},
    "dns_names": {"type": "list", "elements": "str", "default": []},
    "ip_addresses": {"type": "list", "elements": "str", "default": []},
    "usages": {"type": "list", "elements": "str", "choices": ["server", "client"], "required": True},
    "days": {"type": "int"},
    "minutes": {"type": "int"},
    "owner": {"type": "str", "default": "root"},
    "group": {"type": "str", "default": "root"},
    "mode": {"type": "str", "default": "0600"},
}
DEFAULT_DAYS = 365

_DNS_NAME = re.compile(
    r"(\*\.)?([a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)(\.[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?)*", re.ASCII
)
_MODE = re.compile(r"0?[0-7]{3}", re.ASCII)


class CertificateError(PlainkubeError):
    """Something is wrong with a certificate, a key or a CA."""


@dataclass(frozen=True)
class Leaf:
    """A desired certificate and its key. Names are normalised and sorted, so that they can be compared."""

    name: str
    certificate: str
    key: str
    authority: str
    common_name: str
    usages: tuple[str, ...]
    lifetime: timedelta
    organizations: tuple[str, ...] = ()
    dns_names: tuple[str, ...] = ()
    ip_addresses: tuple[str, ...] = ()
    owner: str = "root"
    group: str = "root"
    mode: int = 0o600


@dataclass(frozen=True)
class Issued:
    """The contents of a certificate. public_key is the SHA-256 of its SubjectPublicKeyInfo; dates have a time zone."""

    common_name: str
    organizations: tuple[str, ...]
    dns_names: tuple[str, ...]
    ip_addresses: tuple[str, ...]
    usages: tuple[str, ...]
    issuer: str
    not_before: datetime
    not_after: datetime
    public_key: str


@dataclass(frozen=True)
class Attributes:
    """Mode and owner of a file. Owner and group as names and as numbers, since an item may use either."""

    mode: int
    owners: tuple[str, ...]
    groups: tuple[str, ...]


@dataclass(frozen=True)
class Present:
    """The certificate and key that a host has.

    issued is None if the certificate is missing or damaged. key is the digest of the public key, or None if the key is
    missing or damaged. The attributes of a missing file are None. by_authority: signed by the present CA.
    """

    issued: Issued | None = None
    by_authority: bool = False
    certificate_file: Attributes | None = None
    key: str | None = None
    key_file: Attributes | None = None
    interrupted: bool = False


@dataclass(frozen=True)
class Difference:
    """The reasons to issue a certificate again, and the attributes to correct on files that can stay."""

    issue: tuple[str, ...] = ()
    attributes: tuple[str, ...] = ()

    @property
    def reasons(self) -> list[str]:
        return [*self.issue, *self.attributes]


def leaf_faults(item: Mapping[str, Any]) -> list[str]:
    """Return what is wrong with an item whose types are already validated, one sentence for each fault."""
    faults = []
    where = f"certificate {item['name']}"
    for option in ("certificate", "key"):
        if not item[option].startswith("/"):
            faults.append(f"{where}: {option} '{item[option]}' is not an absolute path on the host")
    if not item["common_name"]:
        faults.append(f"{where}: common_name is empty")
    if not item["usages"]:
        faults.append(f"{where}: usages is empty: use server, client or both")
    if item.get("days") is not None and item.get("minutes") is not None:
        faults.append(f"{where}: days and minutes are both set: use only one of them")
    for option in ("days", "minutes"):
        if item.get(option) is not None and item[option] < 1:
            faults.append(f"{where}: {option} is {item[option]}, but must be at least 1")
    if not _MODE.fullmatch(item["mode"]):
        faults.append(f"{where}: mode '{item['mode']}' is not an octal mode in quotes such as \"0600\"")
    faults.extend(
        f"{where}: ip_addresses has '{address}', which is not an IP address"
        for address in item["ip_addresses"]
        if not is_address(address)
    )
    faults.extend(
        f"{where}: dns_names has '{name}', which is not a DNS name"
        for name in item["dns_names"]
        if not _DNS_NAME.fullmatch(name.lower()) or is_address(name)
    )
    if "server" in item["usages"] and not item["dns_names"] and not item["ip_addresses"]:
        faults.append(
            f"{where}: a server certificate needs dns_names or ip_addresses, since clients ignore its common name"
        )
    return faults


def parse_leaves(items: Sequence[Mapping[str, Any]]) -> list[Leaf]:
    """Return the certificates that validated items describe. Raises CertificateError with all faults at once."""
    faults = [fault for item in items for fault in leaf_faults(item)]
    for option in ("name", "certificate", "key"):
        values = [item[option] for item in items]
        faults.extend(
            f"{option} {value} is listed more than once" for value in sorted({v for v in values if values.count(v) > 1})
        )
    paths = {item["certificate"] for item in items} & {item["key"] for item in items}
    faults.extend(f"{path} is listed both as a certificate and as a key" for path in sorted(paths))
    if faults:
        raise CertificateError("; ".join(faults))
    return [_leaf(item) for item in items]


def _leaf(item: Mapping[str, Any]) -> Leaf:
    minutes, days = item.get("minutes"), item.get("days")
    return Leaf(
        name=item["name"],
        certificate=item["certificate"],
        key=item["key"],
        authority=item["authority"],
        common_name=item["common_name"],
        organizations=tuple(sorted(set(item["organizations"]))),
        dns_names=tuple(sorted({name.lower() for name in item["dns_names"]})),
        ip_addresses=normal_addresses(item["ip_addresses"]),
        usages=tuple(sorted(set(item["usages"]))),
        lifetime=timedelta(minutes=minutes) if minutes else timedelta(days=days or DEFAULT_DAYS),
        owner=item["owner"],
        group=item["group"],
        mode=int(item["mode"], 8),
    )


def normal_addresses(addresses: Sequence[str]) -> tuple[str, ...]:
    """Return IP addresses in their canonical form, sorted and without duplicates."""
    return tuple(sorted({str(ipaddress.ip_address(address)) for address in addresses}))


def staggered_lifetime(asked: timedelta, name: str, host: str) -> timedelta:
    """Return the lifetime minus 0 to 10 percent, always the same for one certificate of one host.

    This way certificates do not expire on all hosts at once.
    """
    digest = hashlib.sha256(f"{host}/{name}".encode()).digest()
    share = int.from_bytes(digest[:4], "big") / 2**32
    return timedelta(seconds=int(asked.total_seconds() * (1 - share * STAGGER_PERCENT / 100)))


def validity(leaf: Leaf, host: str, now: datetime, authority_not_after: datetime) -> tuple[datetime, datetime]:
    """Return not_before and not_after of a certificate issued now, which must not outlive its CA."""
    now = now.replace(microsecond=0)
    # Backdating must not take a large part of a short lifetime.
    not_before = now - min(BACKDATE, leaf.lifetime / 10)
    return not_before, min(not_before + staggered_lifetime(leaf.lifetime, leaf.name, host), authority_not_after)


# A certificate is due when 1/DUE_AT of its lifetime is left. A check for drift only counts overdue ones.
DUE_AT = ContextVar("due_at", default=3)
OVERDUE_AT = 6


def time_reason(not_before: datetime, not_after: datetime, now: datetime) -> str | None:
    """Return why a certificate must be renewed because of its dates, or None."""
    if not_valid_yet(not_before, now):
        return NOT_VALID_YET
    if now >= not_after:
        return EXPIRED
    if now >= not_after - (not_after - not_before) / DUE_AT.get():
        return NEARLY_OVER
    return None


def differences(leaf: Leaf, present: Present, now: datetime) -> Difference:
    """Compare the desired certificate and key with those on the host."""
    attributes = []
    if present.key_file and not _has(present.key_file, leaf, leaf.mode):
        attributes.append(KEY_ATTRIBUTES)
    if present.certificate_file and not _has(present.certificate_file, leaf, CERTIFICATE_MODE):
        attributes.append(CERTIFICATE_ATTRIBUTES)
    return Difference(tuple(_reasons_to_issue(leaf, present, now)), tuple(attributes))


def signed_by_a_namesake(difference: Difference, present: Present, authority: str) -> bool:
    """Return whether a valid certificate names this CA as its issuer, but was not signed with its key.

    authority: the common name of the controller's present CA. A different name means that the CA was changed on
    purpose; the same name means that the controller has lost the old CA.
    """
    return ISSUER_DIFFERS in difference.issue and present.issued is not None and present.issued.issuer == authority


def _has(file: Attributes, leaf: Leaf, mode: int) -> bool:
    return file.mode == mode and leaf.owner in file.owners and leaf.group in file.groups


def _reasons_to_issue(leaf: Leaf, present: Present, now: datetime) -> list[str]:
    reasons = []
    issued = present.issued
    if issued is None:
        reasons.append(DAMAGED if present.certificate_file else MISSING)
    if present.key is None:
        reasons.append(KEY_DAMAGED if present.key_file else KEY_MISSING)
    if present.interrupted:
        reasons.append(INTERRUPTED)
    if issued is None:
        return reasons
    if present.key is not None and present.key != issued.public_key:
        reasons.append(KEY_DOES_NOT_MATCH)
    if not present.by_authority:
        reasons.append(ISSUER_DIFFERS)
    if (issued.common_name, issued.organizations) != (leaf.common_name, leaf.organizations):
        reasons.append(SUBJECT_DIFFERS)
    if (issued.dns_names, issued.ip_addresses) != (leaf.dns_names, leaf.ip_addresses):
        reasons.append(NAMES_DIFFER)
    if issued.usages != leaf.usages:
        reasons.append(USAGES_DIFFER)
    if issued.not_after - issued.not_before > leaf.lifetime:
        reasons.append(LONGER_THAN_ASKED)
    over = time_reason(issued.not_before, issued.not_after, now)
    if over:
        reasons.append(over)
    return reasons


def moment(when: datetime) -> str:
    """Return a UTC date and time in ISO 8601 format."""
    return when.strftime("%Y-%m-%dT%H:%M:%SZ")


def describe(
    subject: tuple[str, Sequence[str]],
    dns_names: Sequence[str],
    ip_addresses: Sequence[str],
    usages: Sequence[str],
    issuer: str,
    not_after: str,
) -> list[str]:
    """Return the lines of a diff for a certificate."""
    common_name, organizations = subject
    return [
        "subject: " + ", ".join([f"CN={common_name}", *(f"O={organization}" for organization in organizations)]),
        "dns_names: " + ", ".join(dns_names),
        "ip_addresses: " + ", ".join(ip_addresses),
        "usages: " + ", ".join(usages),
        "issuer: " + issuer,
        "not_after: " + not_after,
    ]


def describe_present(present: Present) -> list[str]:
    """Return the lines of a diff for the files that a host has."""
    lines = []
    issued = present.issued
    if issued:
        lines = describe(
            (issued.common_name, issued.organizations),
            issued.dns_names,
            issued.ip_addresses,
            issued.usages,
            issued.issuer,
            moment(issued.not_after),
        )
    elif present.certificate_file:
        lines = ["(not a certificate)"]
    for what, file in (("certificate", present.certificate_file), ("key", present.key_file)):
        if file:
            lines.append(f"{what}: {file.mode:04o} {file.owners[0]}:{file.groups[0]}")
    return lines


def describe_leaf(leaf: Leaf, issuer: str, not_after: str) -> list[str]:
    """Return the lines of a diff for the desired certificate and key."""
    lines = describe(
        (leaf.common_name, leaf.organizations), leaf.dns_names, leaf.ip_addresses, leaf.usages, issuer, not_after
    )
    lines.append(f"certificate: {CERTIFICATE_MODE:04o} {leaf.owner}:{leaf.group}")
    lines.append(f"key: {leaf.mode:04o} {leaf.owner}:{leaf.group}")
    return lines
