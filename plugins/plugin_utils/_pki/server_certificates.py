# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of the certificates and keys that users provide for the ingress, the edge and the log server."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import datetime
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import serialization

from ...module_utils._base import pem
from ...module_utils._base.user_files import FileError
from ...module_utils._contract.faults import INVENTORY, Fault, Variables, Words, each
from ...module_utils._contract.log_server import CA, CERTIFICATE, KEY
from ...module_utils._host.certificates import moment
from .pem_files import read
from .x509 import UNREADABLE, common_name, public_digest


def of_ingress(shared: Variables, now: datetime, loader: Any) -> Iterable[Fault]:
    """Validate the certificates of the ingress controller."""
    return instance_faults(shared.get("plainkube_ingress_instances"), now, loader)


def of_edge(hosts: Mapping[str, Variables], edge_hosts: Iterable[str], now: datetime, loader: Any) -> Iterable[Fault]:
    """Validate the certificates of the edge."""
    return edge_faults({name: hosts[name] for name in edge_hosts}, now, loader)


def of_log_server(inputs: Mapping[str, Variables], shared: Variables, now: datetime, loader: Any) -> Iterable[Fault]:
    """Validate the certificates for the log server, if there is one."""
    return log_shipping_faults(inputs, now, loader) if shared.get("plainkube_log_server") else ()


def instance_faults(instances: Any, now: datetime, loader: Any) -> list[Fault]:
    """Return what is wrong with the default certificates of the ingress controller's instances.

    instances: the unchecked value of the inventory. The contract reports everything but the files' contents.
    """
    return [
        Fault(INVENTORY, f"plainkube_ingress_instances[{number}].{key}", *words)
        for number, instance in enumerate(instances if isinstance(instances, list) else [])
        if isinstance(instance, Mapping)
        and all(str(instance.get(name) or "").startswith("/") for name in ("certificate", "certificate_key"))
        for key, words in pair_faults(str(instance["certificate"]), str(instance["certificate_key"]), now, loader)
    ]


def edge_faults(hosts: Mapping[str, Mapping[str, Any]], now: datetime, loader: Any) -> list[Fault]:
    """Return what is wrong with the certificates of the edge's services.

    hosts: the unchecked variables of the edge hosts. A certificate that several hosts share is reported once.
    """
    sharing: dict[tuple[str, str, str], list[str]] = {}
    for host, variables in hosts.items():
        for path, pair in _edge_pairs(variables.get("plainkube_edge_services")):
            sharing.setdefault((path, str(pair["certificate"]), str(pair["key"])), []).append(host)
    return [
        Fault(
            INVENTORY if 1 < len(names) == len(hosts) else ", ".join(sorted(names)),
            f"{path}.{'key' if key == 'certificate_key' else key}",
            *words,
        )
        for (path, certificate_path, key_path), names in sharing.items()
        for key, words in pair_faults(certificate_path, key_path, now, loader)
    ]


def log_shipping_faults(hosts: Mapping[str, Mapping[str, Any]], now: datetime, loader: Any) -> Iterator[Fault]:
    """Yield what is wrong with the files for the log server. hosts: the unchecked inputs that each host sets."""
    for names, path in each(hosts, CA):
        try:
            if str(path).startswith("/"):
                read(pem.certificates, str(path), loader)
        except FileError as error:
            yield Fault(names, CA, *_unusable(str(path), error))
    pairs = {host: {"pair": [str(given.get(CERTIFICATE)), str(given.get(KEY))]} for host, given in hosts.items()}
    for names, (certificate, key) in each(pairs, "pair"):
        if certificate.startswith("/") and key.startswith("/"):
            for option, found in pair_faults(certificate, key, now, loader):
                yield Fault(names, f"log_shipping_{option}", *found)


def _edge_pairs(services: Any) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield each pair of files with its path in the variable. The contract reports values of the wrong type."""
    for number, service in enumerate(services if isinstance(services, list) else []):
        pairs = service.get("certificates") if isinstance(service, Mapping) else None
        for place, pair in enumerate(pairs if isinstance(pairs, list) else []):
            if isinstance(pair, Mapping) and pair.get("certificate") and pair.get("key"):
                yield f"plainkube_edge_services[{number}].certificates[{place}]", pair


def _unusable(path: str, error: FileError) -> Words:
    fault = error.faults[0]
    where = f"line {fault.line}: " if fault.line else ""
    return path, f"cannot be used: {where}{fault.problem}", fault.remedy or "Correct the path."


def _chain(path: str, loader: Any) -> tuple[list[x509.Certificate], Words | None]:
    """Return the certificates of a file, or what is wrong with it."""
    try:
        chain = x509.load_pem_x509_certificates(read(pem.certificates, path, loader).encode())
        for certificate in chain:
            # cryptography parses these parts only when they are used.
            common_name(certificate.subject)
            certificate.public_key()
    except FileError as error:
        return [], _unusable(path, error)
    except (*UNREADABLE, KeyError):
        return [], (path, "has a damaged certificate", pem.AGAIN)
    return chain, None


def _key(path: str, loader: Any) -> tuple[Any, Words | None]:
    """Return the private key of a file, or what is wrong with it."""
    try:
        return serialization.load_pem_private_key(read(pem.key, path, loader).encode(), password=None), None
    except FileError as error:
        return None, _unusable(path, error)
    except UNREADABLE:
        return None, (path, "has a private key that is damaged, or not one for TLS", "Use the certificate's key.")


def pair_faults(certificate_path: str, key_path: str, now: datetime, loader: Any) -> Iterator[tuple[str, Words]]:
    """Yield what is wrong with a certificate file (the certificate and its chain) and its key, each with its option."""
    (chain, of_chain), (key, of_key) = _chain(certificate_path, loader), _key(key_path, loader)
    if of_chain:
        yield "certificate", of_chain
    if of_key:
        yield "certificate_key", of_key
    if not chain:
        return
    leaf = chain[0]
    name = common_name(leaf.subject) or f"serial number {leaf.serial_number:x}"
    if key and public_digest(leaf.public_key()) != public_digest(key.public_key()):
        problem = f"is not the key of certificate {name} in {certificate_path}"
        remedy = (
            "Use the key that the certificate was issued for. In a chain, the server's certificate must come first."
        )
        yield "certificate_key", (key_path, problem, remedy)
    if leaf.not_valid_after_utc <= now:
        value, problem = f"{name} in {certificate_path}", f"expired on {moment(leaf.not_valid_after_utc)}"
        yield "certificate", (value, problem, "Renew the certificate.")
    if leaf.not_valid_before_utc > now:
        value, problem = f"{name} in {certificate_path}", f"is not valid before {moment(leaf.not_valid_before_utc)}"
        yield "certificate", (value, problem, "Check the clock of the controller.")
