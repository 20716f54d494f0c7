# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A CA whose certificate the company's own CA signs: the request, and the checks of the answer."""

from __future__ import annotations

from datetime import datetime, timedelta

from cryptography.x509 import Certificate

from ...module_utils._base import pem
from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._host.certificates import CertificateError, moment
from . import x509
from .state_directory import StateDirectory

KEY = "secrets/parent-request.key"
# The user handles these two, so they are not a part of the sealed state.
REQUEST, ANSWER = "parent-request.csr", "parent-answer.pem"
SHORTEST = timedelta(days=30)


def signed_by_parent(
    directory: StateDirectory, name: str, common_name: str, unit: str, now: datetime
) -> x509.Authority:
    """Return the CA that the company has signed. Until then, write the request and raise CertificateError."""
    key = x509.load_key(directory.read(KEY), str(directory.file(KEY))) if directory.exists(KEY) else None
    used = {
        *directory.generations.former,
        *(x509.public_digest(own.public_key()) for own in directory.certificates(name)),
    }
    # A killed run may have left the request of the present CA.
    if key is None or x509.public_digest(key.public_key()) in used:
        forget_request(directory)
        key = x509.new_key()
        write_atomically(str(directory.file(KEY)), x509.key_pem(key), 0o600)
    if not directory.exists(REQUEST):
        write_atomically(str(directory.file(REQUEST)), x509.request_pem(common_name, unit, key), 0o644)
    if not directory.exists(ANSWER):
        raise CertificateError(
            f"No host was changed. Have your CA sign {directory.file(REQUEST)} as a subordinate CA. Save the "
            f"certificate, and those of your CAs up to the root, as {directory.file(ANSWER)}. Then run this again."
        )
    source = str(directory.file(ANSWER))
    chain = chain_of(x509.load_certificates(pem.certificates(directory.read(ANSWER), source).encode()), key)
    if fault := _fault(chain, common_name, now):
        raise CertificateError(f"{source} {fault}. No host was changed.")
    return x509.below(name, chain, key)


def forget_request(directory: StateDirectory) -> None:
    """Remove the request and its answer, once the CA is stored."""
    for name in (ANSWER, REQUEST, KEY):
        directory.file(name).unlink(missing_ok=True)


def chain_of(certificates: list[Certificate], key: x509.PrivateKey) -> list[Certificate]:
    """Return the certificate for a key, followed by its issuers, whatever the order of the file is."""
    chain = [found for found in certificates if x509.is_key_of(key, found)][:1]
    while chain and (
        issuers := [one for one in certificates if one not in chain and x509.is_issued_by(chain[-1], one)]
    ):
        chain.append(issuers[0])
    return chain


def _fault(chain: list[Certificate], common_name: str, now: datetime) -> str:
    if not chain:
        return f"has no certificate in PEM format for the key of {REQUEST}"
    if len(chain) < 2 or not x509.is_issued_by(chain[-1], chain[-1]):
        return f"lacks the certificate of '{x509.common_name(chain[-1].issuer)}': add all of your CAs up to the root"
    if x509.common_name(chain[0].subject) != common_name:
        return f"must keep the common name '{common_name}', by which hosts are known to belong to this cluster"
    for below, link in enumerate(chain):
        if fault := _link_fault(link, below, now):
            return f"has the certificate of '{x509.common_name(link.subject)}', which {fault}"
    return ""


def _link_fault(link: Certificate, below: int, now: datetime) -> str:
    """Return what is wrong with a certificate of the chain. below: the number of CAs under it."""
    try:
        allowed = x509.path_length(link)
    except CertificateError:
        return "is not that of a CA: have it signed with the template for subordinate CAs"
    if allowed is not None and allowed < below:
        return "may not have that many CAs below it"
    if x509.usages_of(link) and "server" not in x509.usages_of(link):
        return "may not sign certificates of servers"
    if not link.not_valid_before_utc <= now < link.not_valid_after_utc - SHORTEST:
        period = f"{moment(link.not_valid_before_utc)} to {moment(link.not_valid_after_utc)}"
        return f"is valid from {period}, but has to be valid for the next {SHORTEST.days} days"
    return ""
