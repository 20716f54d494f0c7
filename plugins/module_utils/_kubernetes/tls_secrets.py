# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Secrets have the certificates that the cluster shows to clients."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

USERS = {
    "Ingress": "/apis/networking.k8s.io/v1/ingresses",
    "Gateway": "/apis/gateway.networking.k8s.io/v1/gateways",
}


def secrets_of(kind: str, thing: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield namespace and name of the Secrets with the certificates of an Ingress or a Gateway."""
    spec, own = thing.get("spec") or {}, thing["metadata"].get("namespace", "")
    if kind == "Ingress":
        yield from ((own, item["secretName"]) for item in spec.get("tls") or () if item.get("secretName"))
    for listener in spec.get("listeners") or ():
        for reference in (listener.get("tls") or {}).get("certificateRefs") or ():
            if reference.get("kind", "Secret") == "Secret" and not reference.get("group"):
                yield reference.get("namespace") or own, reference["name"]
