# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Entries of the module certificate_info: a certificate in one place, or the reason why a place cannot be read."""

from __future__ import annotations

import base64
from collections.abc import Mapping, Sequence
from typing import Any

import yaml
from cryptography.x509 import Certificate, DNSName, ExtensionNotFound, SubjectAlternativeName

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._host.certificate_survey import in_file, in_text
from ...module_utils._host.certificates import moment
from ...module_utils._lifecycle.rotation import AUTHORITIES, SIGNER
from .._pki import x509
from .._pki.state_directory import ADMIN_KUBECONFIG, FORMER, StateDirectory, authority_certificate

type Entry = dict[str, Any]
# What the functions of certificate_survey return.
type Found = Mapping[str, Any]
# The sources of entries.
HOST, FILE, PORT, TEXT, STATE, API = "host", "file", "port", "text", "state", "api"


def unknown(source: str, place: str, problem: str, host: str = "") -> Entry:
    """Return the entry of a place that cannot be read."""
    return {"source": source, "host": host, "place": place, "problem": problem}


def of_certificate(source: str, place: str, certificate: Certificate, host: str = "") -> Entry:
    """Return the entry of a certificate."""
    try:
        names = _dns_names(certificate)
        facts = {
            "subject": x509.common_name(certificate.subject) or next(iter(names), certificate.subject.rfc4514_string()),
            "issuer": x509.common_name(certificate.issuer) or certificate.issuer.rfc4514_string(),
            "dns_names": names,
            "serial": f"{certificate.serial_number:x}",
            "sha256": x509.fingerprint(certificate),
            "not_before": moment(certificate.not_valid_before_utc),
            "not_after": moment(certificate.not_valid_after_utc),
        }
    except x509.UNREADABLE:
        return unknown(source, place, "a certificate in it is damaged", host)
    return {**unknown(source, place, "", host), **facts}


def _dns_names(certificate: Certificate) -> list[str]:
    try:
        return certificate.extensions.get_extension_for_class(SubjectAlternativeName).value.get_values_for_type(DNSName)
    except ExtensionNotFound:
        return []


def of_bundle(source: str, place: str, found: Found, host: str = "") -> list[Entry]:
    """Return an entry for each certificate of a place, in their order, and one for its problem."""
    loaded = [x509.load_certificates(pem.encode()) for pem in found["pems"]]
    entries = [of_certificate(source, place, one[0], host) for one in loaded if one]
    problem = found["problem"] or ("" if all(loaded) else "a certificate in it is damaged")
    return entries + ([unknown(source, place, problem, host)] if problem else [])


def of_base64(source: str, place: str, data: str) -> list[Entry]:
    """Return the entries of a bundle in a field of an API object or a kubeconfig."""
    try:
        return of_bundle(source, place, in_text(base64.b64decode(data)))
    except ValueError, TypeError:
        return [unknown(source, place, "it is not base64")]


def first_of(files: Mapping[str, Found], path: str) -> Entry:
    """Return the entry of the first certificate in a file, which is the one that a server shows."""
    return of_bundle(FILE, path, files[path])[0]


def with_server_names(endpoint: Mapping[str, Any], files: Mapping[str, Found]) -> list[dict[str, Any]]:
    """Return an endpoint once for each name that it must be asked for: with several files, it selects one by SNI."""
    if endpoint["server_name"] or len(endpoint["files"]) < 2:
        return [dict(endpoint)]
    names = (next(iter(first_of(files, path).get("dns_names", ())), "") for path in endpoint["files"])
    return [{**endpoint, "server_name": name.replace("*", "any")} for name in dict.fromkeys(names)]


def of_endpoint(endpoint: Mapping[str, Any], found: Found, files: Mapping[str, Found], host: str) -> list[Entry]:
    """Return the entries of a served chain. differs: its leaf is in none of the files that the endpoint should use."""
    entries = [
        {**entry, "files": endpoint["files"], "self_signed": endpoint["self_signed"], "differs": False}
        for entry in of_bundle(PORT, endpoint["name"], found, host)
    ]
    expected = [first_of(files, path) for path in endpoint["files"]]
    expected += of_bundle(TEXT, "", in_text(endpoint["certificate"].encode()))[:1]
    digests = {entry["sha256"] for entry in expected if not entry["problem"]}
    entries[0]["differs"] = bool(digests) and not entries[0]["problem"] and entries[0]["sha256"] not in digests
    return entries


def of_state(path: str) -> list[Entry]:
    """Return the entries of the CAs, the signers and the admin kubeconfig in a state directory."""
    try:
        directory = StateDirectory(path)
        files = [
            file
            for pattern in ("pki/*.crt", "pki/*-chain.pem", f"{FORMER}/*.crt")
            for file in sorted(directory.path.glob(pattern))
        ]
    except (PlainkubeError, OSError) as error:
        return [unknown(STATE, path, str(error))]
    # Both generations of a rotation are in one file of their own.
    rotating = [
        of_certificate(STATE, authority_certificate(kind), certificate)
        for kind in (*AUTHORITIES, SIGNER)
        for certificate in (directory.certificates(kind) if directory.generations.rotates(kind) else ())
    ]
    if not files:
        problem = "it has no certificates. If the state is sealed, set plainkube_state_passphrase"
        return [unknown(STATE, path, problem)]
    bundles = (of_bundle(STATE, str(file.relative_to(directory.path)), in_file(str(file))) for file in files)
    return [*rotating, *(entry for bundle in bundles for entry in bundle), *_of_kubeconfig(directory)]


def _of_kubeconfig(directory: StateDirectory) -> Sequence[Entry]:
    try:
        data = yaml.safe_load(directory.read(ADMIN_KUBECONFIG))
        fields = [
            data["users"][0]["user"]["client-certificate-data"],
            data["clusters"][0]["cluster"]["certificate-authority-data"],
        ]
    except PlainkubeError as error:
        return [unknown(STATE, ADMIN_KUBECONFIG, str(error))]
    except yaml.YAMLError, LookupError, TypeError:
        # The parser's message would quote the file, which has a key.
        return [unknown(STATE, ADMIN_KUBECONFIG, "it is damaged. Run site.yml to write it again")]
    return [entry for field in fields for entry in of_base64(STATE, ADMIN_KUBECONFIG, field)]
