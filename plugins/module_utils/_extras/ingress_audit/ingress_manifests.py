# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Ingress audit of manifests: what the checks need from them, and which checks need a cluster. Pure: no I/O."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ..._kubernetes.metadata import CLASS_ANNOTATION
from ..audit.audits import NEEDS_CLUSTER
from ..audit.manifests import Manifests
from .ingresses import CERTIFICATE_RULES, service_kept
from .ingresses_io import CERTIFICATES, CONTROLLER_KINDS, certificate_in, key_of
from .objects import INGRESS_NGINX, Found, Object, default_classes, instance_in
from .traefik_settings import DEFAULTS, by_class

KINDS = ("Ingress", "IngressClass", "Service", "Secret", "ConfigMap", "Namespace", *CONTROLLER_KINDS)
# Applications rarely bring their class. These are the names that the controllers' own charts give it.
USUAL_CLASSES = {"nginx": INGRESS_NGINX, "traefik": "traefik.io/ingress-controller"}
# The cluster may have any class, and cert-manager and others create Secrets in it.
ALWAYS_SKIPPED = ("class-unknown", "class-missing", "secret-missing")
OF_CONTROLLER = ("option-protects", "option-differs", "defaults-differ", "ingress-nginx-runs")
OF_OWN_CLASS = ("exact-path-loses", "strict-paths-change")


def found_in(manifests: Manifests, secrets: str) -> Found:
    """Return what the checks need from manifests."""
    classes = {thing["metadata"]["name"]: thing for thing in manifests.of_kind("IngressClass")}
    found = Found([_with_class(thing, default_classes(classes)) for thing in manifests.of_kind("Ingress")], classes)
    found.services = {key_of(thing): service_kept(thing) for thing in manifests.of_kind("Service")}
    for kind in CONTROLLER_KINDS:
        for instance in filter(None, (instance_in(kind, thing) for thing in manifests.of_kind(kind))):
            options = manifests.objects.get(("ConfigMap", *(instance.config_map or ("", ""))), {}).get("data", {})
            found.instances.append(replace(instance, options=options))
    if secrets == CERTIFICATES:
        named = {key for thing in found.ingresses for key in _secrets_of(thing)}
        found.certificates = {
            key_of(thing): certificate_in(thing["data"])
            for thing in manifests.of_kind("Secret")
            if key_of(thing) in named
        }
    found.skipped = _skipped(found)
    found.skipped_for = _skipped_for(found)
    for thing in found.ingresses:
        name = thing["spec"].get("ingressClassName")
        if name in USUAL_CLASSES and name not in classes:
            classes[name] = {"metadata": {"name": name}, "spec": {"controller": USUAL_CLASSES[name]}}
            found.assumed_classes.add(name)
    found.traefik = {**dict.fromkeys([*classes, "traefik"], DEFAULTS), **by_class(manifests.of_kind("ConfigMap"))}
    return found


def _with_class(thing: Object, defaults: list[str]) -> Object:
    """Return an Ingress with the default class, as the API server admits it."""
    if not defaults or thing["spec"].get("ingressClassName") or CLASS_ANNOTATION in thing["metadata"]["annotations"]:
        return thing
    return {**thing, "spec": {**thing["spec"], "ingressClassName": defaults[0]}}


def _secrets_of(thing: Object) -> set[tuple[str, str]]:
    names = (entry.get("secretName") for entry in thing["spec"].get("tls", ()))
    return {(thing["metadata"]["namespace"], name) for name in names if name}


def _skipped(found: Found) -> dict[str, str]:
    skipped = dict.fromkeys(ALWAYS_SKIPPED, NEEDS_CLUSTER)
    if not found.instances:
        skipped.update(dict.fromkeys(OF_CONTROLLER, f"{NEEDS_CLUSTER}, or the manifests of ingress-nginx"))
    if not found.classes:
        rules = ("class-defaults", "class-of-second-instance", *OF_OWN_CLASS)
        skipped.update(dict.fromkeys(rules, f"{NEEDS_CLUSTER}, or the manifest of the IngressClass"))
    return skipped


def _skipped_for(found: Found) -> dict[str, tuple[str, set[tuple[str, str]]]]:
    def keys(test: Callable[[Object], object]) -> set[tuple[str, str]]:
        return {key_of(thing) for thing in found.ingresses if test(thing)}

    # Where the manifests have Services, a missing one is a typing mistake.
    namespaces = {namespace for namespace, _name in found.services}
    alone = keys(lambda thing: thing["metadata"]["namespace"] not in namespaces)
    unread = keys(lambda thing: any(key not in (found.certificates or {}) for key in _secrets_of(thing)))
    return {
        "service-missing": ("the manifests have no Service in the namespace", alone),
        **dict.fromkeys(CERTIFICATE_RULES, ("a Secret is not in the manifests", unread)),
    }
