# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading and signing certificates. Only for the controller: hosts may lack the package cryptography."""

from __future__ import annotations

import hashlib
import ipaddress
import re
import secrets
from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.hazmat.primitives.asymmetric.types import CertificatePublicKeyTypes
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from ...module_utils._base.clock_skew import not_valid_yet
from ...module_utils._host.certificates import BACKDATE, CertificateError, Issued, Leaf, moment, validity

USAGES = {"server": ExtendedKeyUsageOID.SERVER_AUTH, "client": ExtendedKeyUsageOID.CLIENT_AUTH}
# The exceptions of the parsers for damaged or unexpected files.
UNREADABLE = (ValueError, TypeError, UnsupportedAlgorithm, x509.InvalidVersion, x509.DuplicateExtension)

# All names, in the form of name constraints.
EVERY_NAME: list[x509.GeneralName] = [
    x509.DNSName(""),
    x509.IPAddress(ipaddress.ip_network("0.0.0.0/0")),
    x509.IPAddress(ipaddress.ip_network("::/0")),
]
# A renewed CA keeps its start of validity. So that all controllers know when it was renewed, its serial number is that
# time, followed by random bits. Other serial numbers have 159 random bits.
SERIAL_TIME_BITS, SERIAL_RANDOM_BITS = 36, 64

PrivateKey = ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey
PublicKey = ec.EllipticCurvePublicKey | rsa.RSAPublicKey


@dataclass(frozen=True)
class Authority:
    """A certificate authority (CA) with its key. parents: its certificate from the company's CA, and that chain."""

    name: str
    certificate: x509.Certificate
    key: PrivateKey
    parents: tuple[x509.Certificate, ...] = ()

    @property
    def is_root(self) -> bool:
        return self.certificate.subject == self.certificate.issuer

    @property
    def chain(self) -> list[x509.Certificate]:
        """The intermediate certificates that a certificate file must include, for clients that trust only the root."""
        return list(self.parents) if self.is_root else [self.certificate]

    @property
    def common_name(self) -> str:
        return common_name(self.certificate.subject)

    @property
    def not_after(self) -> datetime:
        return self.certificate.not_valid_after_utc


def new_key() -> ec.EllipticCurvePrivateKey:
    """Return a new P-256 key: 128 bits of security, and the fastest curve in TLS libraries."""
    return ec.generate_private_key(ec.SECP256R1())


def key_pem(key: PrivateKey) -> bytes:
    """Return a private key as PEM (PKCS#8, not encrypted)."""
    return key.private_bytes(
        serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )


def public_pem(key: PrivateKey) -> bytes:
    """Return the public key of a private key as PEM."""
    return pem_of_public(key.public_key())


def pem_of_public(key: PublicKey) -> bytes:
    """Return a public key as PEM."""
    return key.public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo)


def certificate_pem(certificates: list[x509.Certificate]) -> str:
    """Return certificates as one PEM text."""
    return "".join(certificate.public_bytes(serialization.Encoding.PEM).decode("ascii") for certificate in certificates)


def public_digest(key: CertificatePublicKeyTypes) -> str:
    """Return the SHA-256 of a public key's SubjectPublicKeyInfo."""
    return hashlib.sha256(
        key.public_bytes(serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
    ).hexdigest()


def fingerprint(certificate: x509.Certificate) -> str:
    """Return the SHA-256 of a certificate."""
    return certificate.fingerprint(hashes.SHA256()).hex()


def load_key(pem: bytes, where: str) -> PrivateKey:
    """Return the private key in a PEM. Raises CertificateError. where: its source, for messages."""
    try:
        # Validating an RSA key would take half a second in every run, and only we write this file.
        key = serialization.load_pem_private_key(pem, password=None, unsafe_skip_rsa_key_validation=True)
    except UNREADABLE as error:
        raise CertificateError(f"{where} is not a private key") from error
    if not isinstance(key, (ec.EllipticCurvePrivateKey, rsa.RSAPrivateKey)):
        raise CertificateError(f"{where} is neither an EC nor an RSA key")
    return key


def load_public_key(pem: bytes, where: str) -> PublicKey:
    """Return the public key in a PEM. Raises CertificateError. where: its source, for messages."""
    try:
        key = serialization.load_pem_public_key(pem)
    except UNREADABLE as error:
        raise CertificateError(f"{where} is not a public key") from error
    if not isinstance(key, (ec.EllipticCurvePublicKey, rsa.RSAPublicKey)):
        raise CertificateError(f"{where} is neither an EC nor an RSA key")
    return key


def load_public_keys(text: str) -> list[PublicKey]:
    """Return the public keys in a PEM text. Raises CertificateError."""
    blocks = re.findall(r"-----BEGIN PUBLIC KEY-----.*?-----END PUBLIC KEY-----", text, flags=re.DOTALL)
    return [load_public_key(block.encode(), "a service-account key") for block in blocks]


def load_certificates(pem: bytes) -> list[x509.Certificate]:
    """Return the certificates in a PEM, or an empty list if it is damaged."""
    try:
        return x509.load_pem_x509_certificates(pem)
    except UNREADABLE:
        return []


def common_name(name: x509.Name) -> str:
    """Return the first common name, or an empty string."""
    return next((str(attribute.value) for attribute in name.get_attributes_for_oid(NameOID.COMMON_NAME)), "")


def _extension[Extension: x509.ExtensionType](certificate: x509.Certificate, kind: type[Extension]) -> Extension | None:
    try:
        return certificate.extensions.get_extension_for_class(kind).value
    except x509.ExtensionNotFound:
        return None


def usages_of(certificate: x509.Certificate) -> tuple[str, ...]:
    """Return the permitted usages of a certificate, or of those that a CA signs. Empty means all usages."""
    usages = _extension(certificate, x509.ExtendedKeyUsage)
    known = {oid: name for name, oid in USAGES.items()}
    return tuple(sorted(known.get(usage, usage.dotted_string) for usage in usages)) if usages else ()


def read_issued(certificate: x509.Certificate) -> Issued | None:
    """Return the contents of a certificate, or None if it cannot be parsed."""
    try:
        names = _extension(certificate, x509.SubjectAlternativeName)
        return Issued(
            common_name=common_name(certificate.subject),
            organizations=tuple(
                sorted(
                    str(part.value) for part in certificate.subject.get_attributes_for_oid(NameOID.ORGANIZATION_NAME)
                )
            ),
            dns_names=tuple(sorted(names.get_values_for_type(x509.DNSName))) if names else (),
            ip_addresses=tuple(sorted(map(str, names.get_values_for_type(x509.IPAddress)))) if names else (),
            usages=usages_of(certificate),
            issuer=common_name(certificate.issuer),
            not_before=certificate.not_valid_before_utc,
            not_after=certificate.not_valid_after_utc,
            public_key=public_digest(certificate.public_key()),
        )
    except UNREADABLE:
        return None


def is_issued_by(certificate: x509.Certificate, issuer: x509.Certificate) -> bool:
    """Return whether the certificate names the issuer and was signed with its key."""
    try:
        certificate.verify_directly_issued_by(issuer)
    except (*UNREADABLE, InvalidSignature):
        return False
    return True


def why_invalid(certificate: x509.Certificate, now: datetime) -> str:
    """Return why a certificate is refused because of its dates, as the rest of a sentence. Empty if it is not."""
    if not_valid_yet(certificate.not_valid_before_utc, now):
        return f"is not valid before {moment(certificate.not_valid_before_utc)}"
    return f"expired on {moment(certificate.not_valid_after_utc)}" if now >= certificate.not_valid_after_utc else ""


def is_key_of(key: PrivateKey, certificate: x509.Certificate) -> bool:
    """Return whether a private key belongs to a certificate."""
    return public_digest(key.public_key()) == public_digest(certificate.public_key())


def _name(common: str, organizations: tuple[str, ...] = (), unit: str = "") -> x509.Name:
    return x509.Name(
        [
            *(x509.NameAttribute(NameOID.ORGANIZATION_NAME, organization) for organization in organizations),
            *([x509.NameAttribute(NameOID.ORGANIZATIONAL_UNIT_NAME, unit)] if unit else []),
            x509.NameAttribute(NameOID.COMMON_NAME, common),
        ]
    )


def _key_usage(authority: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=True,
        key_cert_sign=authority,
        crl_sign=authority,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )


def _sign(
    builder: x509.CertificateBuilder, public_key: PublicKey, issuer_key: PrivateKey, issuer: x509.Certificate | None
) -> x509.Certificate:
    if issuer is None:
        identifier = x509.AuthorityKeyIdentifier.from_issuer_public_key(issuer_key.public_key())
    else:
        identifier = x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(
            issuer.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
        )
    return (
        builder.public_key(public_key)
        .serial_number(x509.random_serial_number())
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(public_key), critical=False)
        .add_extension(identifier, critical=False)
        .sign(issuer_key, hashes.SHA256())
    )


def issue_leaf(leaf: Leaf, public_key: PublicKey, authority: Authority, host: str, now: datetime) -> x509.Certificate:
    """Return a signed certificate for a host. Raises CertificateError if the CA is not valid now."""
    if why := why_invalid(authority.certificate, now):
        raise CertificateError(f"CA {authority.name} {why} and cannot sign certificates: site.yml renews it")
    not_before, not_after = validity(leaf, host, now, authority.not_after)
    builder = (
        x509.CertificateBuilder()
        .subject_name(_name(leaf.common_name, leaf.organizations))
        .issuer_name(authority.certificate.subject)
        .not_valid_before(not_before)
        .not_valid_after(not_after)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(_key_usage(authority=False), critical=True)
        .add_extension(x509.ExtendedKeyUsage([USAGES[usage] for usage in leaf.usages]), critical=False)
    )
    names: list[x509.GeneralName] = [x509.DNSName(name) for name in leaf.dns_names]
    names.extend(x509.IPAddress(ipaddress.ip_address(address)) for address in leaf.ip_addresses)
    if names:
        builder = builder.add_extension(x509.SubjectAlternativeName(names), critical=False)
    return _sign(builder, public_key, authority.key, authority.certificate)


def _authority_builder(
    name: x509.Name, issuer: x509.Name, not_before: datetime, not_after: datetime, path_length: int
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(issuer)
        .not_valid_before(not_before)
        .not_valid_after(not_after)
        .add_extension(x509.BasicConstraints(ca=True, path_length=path_length), critical=True)
        .add_extension(_key_usage(authority=True), critical=True)
    )


def make_authority(
    name: str,
    common: str,
    lifetime: timedelta,
    path_length: int,
    issuer: Authority | None,
    now: datetime,
    usages: tuple[str, ...] = (),
    key: PrivateKey | None = None,
    unit: str = "",
) -> Authority:
    """Return a new CA, self-signed or signed by issuer. It does not outlive its issuer.

    usages: the permitted usages of the certificates that it signs; empty for all. key: its key, by default a new one.
    unit: a part of its name that tells it from other generations.
    """
    key = key or new_key()
    not_before = now.replace(microsecond=0) - BACKDATE
    not_after = not_before + lifetime
    builder = _authority_builder(
        _name(common, unit=unit),
        issuer.certificate.subject if issuer else _name(common, unit=unit),
        not_before,
        min(not_after, issuer.not_after) if issuer else not_after,
        path_length,
    )
    if usages:
        # Go and OpenSSL apply this to the whole chain, including trusted roots.
        builder = builder.add_extension(x509.ExtendedKeyUsage([USAGES[usage] for usage in usages]), critical=False)
    if usages == ("client",):
        # Servers are identified by names and addresses. With all of them excluded, it cannot sign server certificates.
        builder = builder.add_extension(x509.NameConstraints(None, EVERY_NAME), critical=True)
    issuer_key = issuer.key if issuer else key
    return Authority(name, _sign(builder, key.public_key(), issuer_key, issuer.certificate if issuer else None), key)


def without_intermediates(authority: Authority) -> Authority:
    """Return a root CA with the same key, name and dates that cannot sign other CAs. Its certificates stay valid."""
    old = authority.certificate
    builder = _authority_builder(
        old.subject, old.subject, old.not_valid_before_utc, old.not_valid_after_utc, path_length=0
    )
    return Authority(authority.name, _sign(builder, authority.key.public_key(), authority.key, None), authority.key)


def renewed(authority: Authority, lifetime: timedelta, now: datetime) -> Authority:
    """Return a root CA with the same key, name and extensions that is valid for a lifetime from now on.

    It is also valid whenever the old one was, so a renewal under a wrong clock does no lasting harm.
    """
    old, not_before = authority.certificate, now.replace(microsecond=0) - BACKDATE
    builder = x509.CertificateBuilder(
        old.subject,
        old.subject,
        authority.key.public_key(),
        int(not_before.timestamp()) << SERIAL_RANDOM_BITS | secrets.randbits(SERIAL_RANDOM_BITS),
        min(not_before, old.not_valid_before_utc),
        max(not_before + lifetime, old.not_valid_after_utc),
        list(old.extensions),
    )
    return replace(authority, certificate=builder.sign(authority.key, hashes.SHA256()))


def lifetime_start(authority: x509.Certificate) -> datetime:
    """Return when one of our CAs was created or last renewed, backdated as usual."""
    seconds = authority.serial_number >> SERIAL_RANDOM_BITS
    if 0 < seconds.bit_length() <= SERIAL_TIME_BITS:
        return datetime.fromtimestamp(seconds, UTC)
    return authority.not_valid_before_utc


def request_pem(common: str, unit: str, key: PrivateKey) -> bytes:
    """Return a request for the certificate of a CA that cannot sign other CAs."""
    builder = (
        x509.CertificateSigningRequestBuilder()
        .subject_name(_name(common, unit=unit))
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .add_extension(_key_usage(authority=True), critical=True)
    )
    return builder.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)


def below(name: str, chain: list[x509.Certificate], key: PrivateKey) -> Authority:
    """Return the CA whose certificate from another CA is the first of the chain.

    Hosts and pods get a self-signed certificate with the same name and key, so they trust nothing else of that CA.
    Whoever trusts that CA follows the chain, which comes with every certificate.
    """
    signed = chain[0]
    identifier = _extension(signed, x509.SubjectKeyIdentifier) or x509.SubjectKeyIdentifier.from_public_key(
        key.public_key()
    )
    end = min(link.not_valid_after_utc for link in chain)
    builder = (
        _authority_builder(signed.subject, signed.subject, signed.not_valid_before_utc - BACKDATE, end, path_length=0)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .add_extension(identifier, critical=False)
        .add_extension(x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(identifier), critical=False)
    )
    parents = tuple(link for link in chain if link.subject != link.issuer)
    return Authority(name, builder.sign(key, hashes.SHA256()), key, parents)


def path_length(certificate: x509.Certificate) -> int | None:
    """Return how many CAs may follow below this one (None: any number). Raises CertificateError if it is not a CA."""
    constraints = _extension(certificate, x509.BasicConstraints)
    if not isinstance(constraints, x509.BasicConstraints) or not constraints.ca:
        raise CertificateError(f"the certificate of {common_name(certificate.subject)} does not belong to a CA")
    return constraints.path_length
