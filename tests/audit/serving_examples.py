# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ingresses of Traefik's own class, of which it does not serve some. Each has the host NAME.example.org."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses import service_kept
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import TRAEFIK, Found
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.traefik_settings import by_class
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.extra_settings import merged
from ingress_examples import Object, found, ingress
from traefik_objects import rendered

MIDDLEWARES = {"ingress_traefik_middlewares": {"marked": {"headers": {"customResponseHeaders": {"X-Mark": "1"}}}}}
EXTERNAL_NAMES = {
    "ingress_traefik_extra_config": {"providers": {"kubernetesIngress": {"allowExternalNameServices": True}}}
}
# By name: the annotations of the Ingress or of its Service, and whether Traefik serves it.
ANNOTATED = {
    "plain": ({}, True),
    "defined": ({"router.middlewares": "marked@file, try-again@file"}, True),
    "capitals": ({"router.EntryPoints": "web", "router.observability.accessLogs": "false"}, True),
    "sticky": ({"service.sticky.cookie": "true", "service.sticky.cookie.maxage": "60"}, True),
    "default-transport": ({"service.serverstransport": "default@internal"}, True),
    "crd": ({"router.middlewares": "default-to-https@kubernetescrd"}, False),
    "undefined": ({"router.middlewares": "marked@file,other@file"}, False),
    "no-provider": ({"router.middlewares": "marked"}, False),
    "entry-point": ({"router.entrypoints": "https"}, False),
    "misspelt": ({"router.middleware": "marked@file"}, False),
    "priority": ({"router.priority": "high"}, False),
    "switch": ({"router.observability.tracing": "no"}, False),
    "matcher": ({"router.pathmatcher": "Prefix"}, False),
    "tls-options": ({"router.tls.options": "default-modern@kubernetescrd"}, False),
    "transport": ({"service.serverstransport": "default-insecure@kubernetescrd"}, False),
    "of-service": ({"service.middlewares": "other@file"}, False),
    "misspelt-service": ({"service.scheme": "https"}, False),
    "headless": ({"service.nativelb": "true"}, False),
    "external": ({}, False),
    "resource": ({}, False),
    "default-backend": ({}, False),
}
SPECS = {"headless": {"clusterIP": "None"}, "external": {"type": "ExternalName", "externalName": "127.1.0.1"}}


def _notes(name: str, part: str) -> dict[str, str]:
    return {TRAEFIK + key: value for key, value in ANNOTATED[name][0].items() if key.startswith(part)}


# What each Service has besides its port.
SERVICES = {
    name: {"metadata": {"annotations": _notes(name, "service")}, "spec": SPECS.get(name, {})} for name in ANNOTATED
}


def example(name: str) -> Object:
    route: Object = {"host": f"{name}.example.org", "path_type": "ImplementationSpecific", "port": {"name": "http"}}
    thing = ingress(name, ingress_class="traefik", service=name, annotations=_notes(name, "router"), **route)
    [path] = thing["spec"]["rules"][0]["http"]["paths"]
    if name == "resource":
        path["backend"] = {"resource": {"kind": "Bucket", "name": "files"}}
    if name == "default-backend":
        path["path"], thing["spec"]["defaultBackend"] = "/other", path["backend"]
    return {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", **thing}


def cluster(instance: Object | None = None, **inputs: Any) -> Found:
    """Return what the audit reads from a cluster with all examples."""
    port = {"spec": {"ports": [{"name": "http", "port": 80}]}}
    services = {("team", name): service_kept(merged(port, more)) for name, more in SERVICES.items()}
    objects = rendered({"name": "traefik", **(instance or {})}, inputs=inputs)
    return found(*map(example, ANNOTATED), services=services, traefik=by_class([objects["ConfigMap traefik"]]))
