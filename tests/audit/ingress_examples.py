# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ingresses for unit tests, a cluster with an IngressClass for each controller, and helpers to audit them."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits import Audit
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingresses
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import NGINX, Found
from audit_examples import ROOT

NOW = datetime(2026, 6, 15, 12, tzinfo=UTC)
DATA = ROOT / "plugins" / "data"
ANNOTATIONS = yaml.safe_load((DATA / "ingress-annotations.yml").read_text(encoding="utf-8"))
RULES = ingresses.rules_of(yaml.safe_load((DATA / "ingress-rules.yml").read_text(encoding="utf-8"))["rules"])
CLASSES = {
    "nginx": "k8s.io/ingress-nginx",
    "internal": "k8s.io/internal-ingress-nginx",
    "f5": "nginx.org/ingress-controller",
    "traefik": "traefik.io/ingress-controller",
    "cloud": "example.org/balancer",
}
Object = dict[str, Any]


def ingress(
    name: str = "shop",
    *,
    namespace: str = "team",
    ingress_class: str | None = "nginx",
    nginx: dict[str, str] | None = None,
    annotations: dict[str, str] | None = None,
    host: str = "shop.example.org",
    path: str = "/",
    path_type: str = "Prefix",
    service: str = "web",
    port: Object | None = None,
    tls: list[Object] | None = None,
) -> Object:
    given = {NGINX + key: value for key, value in (nginx or {}).items()} | (annotations or {})
    backend = {"service": {"name": service, "port": {"number": 80} if port is None else port}}
    spec: Object = {
        "rules": [{"host": host, "http": {"paths": [{"path": path, "pathType": path_type, "backend": backend}]}}]
    }
    if ingress_class:
        spec["ingressClassName"] = ingress_class
    if tls:
        spec["tls"] = tls
    return {"metadata": {"name": name, "namespace": namespace, "annotations": given}, "spec": spec}


def found(*things: Object, **options: Any) -> Found:
    classes = {
        name: {"metadata": {"name": name, "annotations": {}}, "spec": {"controller": controller}}
        for name, controller in CLASSES.items()
    }
    services = {("team", "web"): {"external": False, "ports": [80, "http"]}}
    return Found(**{"ingresses": list(things), "classes": classes, "services": services, **options})


def looked_at(cluster: Found, **options: Any) -> tuple[Audit, list[Object]]:
    given = ingresses.check_context(cluster, ANNOTATIONS, NOW, **{"in_front": "nothing", **options})
    return ingresses.evaluate(given, RULES)


def parts_of(rule: str, cluster: Found, name: str = "shop", **options: Any) -> list[str]:
    """Return what a rule finds in one object."""
    audit, _rows = looked_at(cluster, **options)
    return next((item.parts for item in audit.findings if item.rule == rule and item.name == name), [])


def rules_found(cluster: Found, **options: Any) -> set[str]:
    audit, _rows = looked_at(cluster, **options)
    return {item.rule for item in audit.findings}
