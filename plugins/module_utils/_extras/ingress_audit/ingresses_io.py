# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a cluster's Ingresses and everything that they reference, with one paged list for each kind."""

from __future__ import annotations

import base64
import binascii
from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ..._base import pem
from ..._base.user_files import FileError
from ..._kubernetes.api import RESOURCES, Api, Forbidden
from ..audit.errors import AuditError
from ..audit.scopes import Scope, is_pattern
from . import ingresses, objects, traefik_settings

try:
    from cryptography import x509
    from cryptography.exceptions import UnsupportedAlgorithm

    HAS_CRYPTOGRAPHY = True
except ImportError:
    HAS_CRYPTOGRAPHY = False

Object = dict[str, Any]

# How much is read from secrets.
NOTHING, NAMES, CERTIFICATES = "nothing", "names", "certificates"
SECRETS = (NOTHING, NAMES, CERTIFICATES)
CONTROLLER_KINDS = ("Deployment", "DaemonSet")


def read_cluster(api: Api, secrets: str) -> objects.Found:
    """Return what the checks need from a cluster. Raises AuditError with all missing permissions, and ApiErrors."""
    found = objects.Found()
    missing: list[str] = []

    def each(kind: str, keep: Callable[[Object], None]) -> None:
        try:
            for thing in api.list(RESOURCES[kind].path()):
                keep(thing)
        except Forbidden as error:
            missing.append(str(error))

    def keep_class(thing: Object) -> None:
        found.classes[thing["metadata"]["name"]] = thing

    def keep_service(thing: Object) -> None:
        found.services[key_of(thing)] = ingresses.service_kept(thing)

    each("Ingress", found.ingresses.append)
    each("IngressClass", keep_class)
    each("Service", keep_service)
    for kind in CONTROLLER_KINDS:

        def keep_controller(thing: Object, kind: str = kind) -> None:
            instance = objects.instance_in(kind, thing)
            if instance:
                found.instances.append(instance)

        each(kind, keep_controller)
    try:
        found.instances = [_with_options(api, instance) for instance in found.instances]
        names = filter(None, map(traefik_settings.instance_of, found.classes.values()))
        paths = (RESOURCES["ConfigMap"].path(traefik_settings.NAMESPACE, name) for name in names)
        found.traefik = traefik_settings.by_class(filter(None, map(api.get, paths)))
    except Forbidden as error:
        missing.append(str(error))
    try:
        if secrets != NOTHING:
            found.secrets = {key_of(thing) for thing in api.list_metadata(RESOURCES["Secret"].path())}
        if secrets == CERTIFICATES:
            found.certificates = read_certificates(api, found)
    except Forbidden as error:
        missing.append(f"{error}, or skip secrets (secrets: {NOTHING})")
    if missing:
        raise AuditError("; ".join(missing) + "; docs/ingress-migration.md has a ClusterRole with all permissions")
    return found


def require_namespaces(api: Api, found: objects.Found, scope: Scope, is_gate: bool) -> list[str]:
    """Raise AuditError for chosen namespaces that do not exist, and return warnings. Raises ApiErrors.

    The API is only asked for those in which nothing was found, because the permission for that is optional.
    """
    existing = {
        namespace for namespace, _name in (*map(key_of, found.ingresses), *found.services, *(found.secrets or ()))
    }
    warnings = []
    for name in scope.namespaces:
        if name in existing or is_pattern(name):
            continue
        try:
            if api.get(RESOURCES["Namespace"].path(name=name)) is None:
                continue
        except Forbidden as error:
            words = f"namespaces: nothing was found in {name}, and it may not exist: {error}"
            if is_gate:
                raise AuditError(f"{words}. Correct the name, or grant this permission") from error
            warnings.append(f"{words}.")
        existing.add(name)
    return warnings + scope.require_found(existing, "the cluster")


def _with_options(api: Api, instance: objects.Instance) -> objects.Instance:
    """Return an ingress-nginx with the options from its ConfigMap. Raises ApiErrors."""
    thing = api.get(RESOURCES["ConfigMap"].path(*instance.config_map)) if instance.config_map else None
    return replace(instance, options=(thing or {}).get("data") or {})


def key_of(thing: Mapping[str, Any]) -> objects.Key:
    """Return namespace and name of an object."""
    return thing["metadata"]["namespace"], thing["metadata"]["name"]


def read_certificates(api: Api, found: objects.Found) -> dict[objects.Key, objects.Certificate]:
    """Return the certificates that Ingresses reference. Nothing else in a secret is kept. Raises ApiErrors."""
    named = {
        key
        for thing in found.ingresses
        for _words, key in ingresses.secrets_named(objects.ingress_of(thing, found.classes))
    } & (found.secrets or set())
    if not named:
        return {}
    path = RESOURCES["Secret"].path()
    held = {
        key_of(thing): certificate_in(thing.get("data") or {})
        for thing in api.list(path, fieldSelector="type=kubernetes.io/tls")
        if key_of(thing) in named
    }
    # Controllers accept secrets of any type that have the keys.
    for key in sorted(named - set(held)):
        thing = api.get(RESOURCES["Secret"].path(*key))
        if thing is not None:
            held[key] = certificate_in(thing.get("data") or {})
    return held


def certificate_in(data: Mapping[str, str]) -> objects.Certificate:
    """Return the facts about the certificate in a TLS secret, without any of its content."""
    missing = [name for name in ("tls.crt", "tls.key") if not data.get(name)]
    if missing:
        return objects.Certificate(fault=f"{' and '.join(missing)} missing")
    try:
        certificate = x509.load_pem_x509_certificate(base64.b64decode(data["tls.crt"], validate=True))
        names = tuple(str(name) for name in _names_of(certificate))
        if fault := _pem_fault(data, "tls.crt", "CERTIFICATE") or _pem_fault(data, "tls.key", "PRIVATE KEY"):
            return objects.Certificate(fault=fault)
        return objects.Certificate(names, certificate.not_valid_after_utc, not_before=certificate.not_valid_before_utc)
    except (ValueError, TypeError, binascii.Error, UnsupportedAlgorithm, x509.DuplicateExtension):
        return objects.Certificate(fault="tls.crt has no valid certificate")


def _pem_fault(data: Mapping[str, str], name: str, label: str) -> str:
    """Return why a controller does not load all that a file of a secret has, empty if it does."""
    content = base64.b64decode(data[name], validate=True)
    try:
        meant = [block for block in pem.blocks(content, name) if block.label.endswith(label)]
    except FileError as error:
        return f"{name}: {error.faults[0].problem}"
    if not meant:
        return f"{name} has no {label.lower()}"
    if len(meant) > sum(found.endswith(label) for found in pem.strict_labels(content)):
        return f"{name} has a byte order mark, indented lines or missing line breaks, which controllers cannot read"
    return ""


def _names_of(certificate: x509.Certificate) -> list[Any]:
    try:
        extension = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName)
    except x509.ExtensionNotFound:
        return []
    names = extension.value
    return [*names.get_values_for_type(x509.DNSName), *names.get_values_for_type(x509.IPAddress)]
