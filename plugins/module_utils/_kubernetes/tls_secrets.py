# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Secrets have the certificates that the cluster shows to clients."""

from __future__ import annotations

import base64
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import quote

USERS = {
    "Ingress": "/apis/networking.k8s.io/v1/ingresses",
    "Gateway": "/apis/gateway.networking.k8s.io/v1/gateways",
}
# Its Secrets of this type are the default certificates of the instances.
INGRESS_NAMESPACE, TLS = "plainkube-ingress", "kubernetes.io/tls"
AT_ONCE = 8


def secrets_of(kind: str, thing: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield namespace and name of the Secrets with the certificates of an Ingress or a Gateway."""
    spec, own = thing.get("spec") or {}, thing["metadata"].get("namespace", "")
    if kind == "Ingress":
        yield from ((own, item["secretName"]) for item in spec.get("tls") or () if item.get("secretName"))
    for listener in spec.get("listeners") or ():
        for reference in (listener.get("tls") or {}).get("certificateRefs") or ():
            if reference.get("kind", "Secret") == "Secret" and not reference.get("group"):
                yield reference.get("namespace") or own, reference["name"]


def served(get: Callable[[str], Mapping[str, Any]]) -> dict[str, bytes]:
    """Return the certificates of Ingresses, Gateways and the ingress itself by namespace/name, without their keys.

    get: returns the API's answer for a path, empty if there is no such thing.
    """

    def read(secret: tuple[str, str]) -> Mapping[str, Any]:
        return get("/api/v1/namespaces/{}/secrets/{}".format(*(quote(part, safe="") for part in secret)))

    users = [(kind, thing) for kind, path in USERS.items() for thing in get(path).get("items") or ()]
    with ThreadPoolExecutor(AT_ONCE) as workers:
        secrets = [*workers.map(read, sorted({secret for kind, thing in users for secret in secrets_of(kind, thing)}))]
    own = get(f"/api/v1/namespaces/{INGRESS_NAMESPACE}/secrets").get("items") or ()
    return {
        "{namespace}/{name}".format(**secret["metadata"]): content
        for secret in (*secrets, *(secret for secret in own if secret.get("type") == TLS))
        if (content := base64.b64decode((secret.get("data") or {}).get("tls.crt", "")))
    }
