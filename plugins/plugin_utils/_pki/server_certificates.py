# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of the certificates and keys that users provide for the ingress and the edge. Runs on the controller."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from datetime import datetime
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import INVENTORY, Fault, Words
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import moment
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.x509 import (
    UNREADABLE,
    common_name,
    load_certificates,
    public_digest,
)
from cryptography.hazmat.primitives import serialization


def instance_faults(instances: Any, now: datetime) -> list[Fault]:
    """Return what is wrong with the default certificates of the ingress controller's instances.

    instances: the unchecked value of the inventory. The contract reports everything but the files' contents.
    """
    return [
        Fault(INVENTORY, f"plainkube_ingress_instances[{number}].{key}", *words)
        for number, instance in enumerate(instances if isinstance(instances, list) else [])
        if isinstance(instance, Mapping)
        and all(str(instance.get(name) or "").startswith("/") for name in ("certificate", "certificate_key"))
        for key, words in pair_faults(str(instance["certificate"]), str(instance["certificate_key"]), now)
    ]


def edge_faults(hosts: Mapping[str, Mapping[str, Any]], now: datetime) -> list[Fault]:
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
        for key, words in pair_faults(certificate_path, key_path, now)
    ]


def _edge_pairs(services: Any) -> Iterator[tuple[str, Mapping[str, Any]]]:
    """Yield each pair of files with its path in the variable. The contract reports values of the wrong type."""
    for number, service in enumerate(services if isinstance(services, list) else []):
        pairs = service.get("certificates") if isinstance(service, Mapping) else None
        for place, pair in enumerate(pairs if isinstance(pairs, list) else []):
            if isinstance(pair, Mapping) and pair.get("certificate") and pair.get("key"):
                yield f"plainkube_edge_services[{number}].certificates[{place}]", pair


def pair_faults(certificate_path: str, key_path: str, now: datetime) -> Iterator[tuple[str, Words]]:
    """Yield what is wrong with a certificate file (the certificate and its chain) and its key, each with its option."""
    try:
        chain = load_certificates(Path(certificate_path).expanduser().read_bytes())
    except OSError as error:
        yield "certificate", (certificate_path, f"cannot be read: {error.strerror}", "Correct the path.")
        chain = None
    if chain == []:
        remedy = "Use a PEM file that begins with the server's certificate; `openssl x509 -inform der` converts DER."
        yield "certificate", (certificate_path, "does not begin with a PEM certificate", remedy)
    key = None
    try:
        key = serialization.load_pem_private_key(Path(key_path).expanduser().read_bytes(), password=None)
    except OSError as error:
        yield "certificate_key", (key_path, f"cannot be read: {error.strerror}", "Correct the path.")
    except UNREADABLE as error:
        locked = isinstance(error, TypeError)
        problem = "is protected by a password" if locked else "does not contain a private key in PEM format"
        remedy = (
            "Remove the password with `openssl pkey -in OLD -out NEW`."
            if locked
            else "Use the file of the private key."
        )
        yield "certificate_key", (key_path, problem, remedy)
    if not chain:
        return
    leaf = chain[0]
    name = common_name(leaf.subject) or f"serial number {leaf.serial_number:x}"
    if key and public_digest(leaf.public_key()) != public_digest(key.public_key()):  # type: ignore[arg-type]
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
