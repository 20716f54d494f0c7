# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The certificates in API objects: CA bundles with which the API server calls others, and Secrets for TLS."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any
from urllib.parse import quote

from ...module_utils._kubernetes.api import Api, ApiError, Unreachable
from ...module_utils._kubernetes.tls_secrets import USERS, secrets_of
from .entries import API, Entry, of_base64, unknown

type Object = Mapping[str, Any]
COLLECTIONS = frozendict(
    ValidatingWebhookConfiguration="/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
    MutatingWebhookConfiguration="/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations",
    APIService="/apis/apiregistration.k8s.io/v1/apiservices",
    CustomResourceDefinition="/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
    **USERS,
)
# Definitions are large.
PAGES = frozendict(CustomResourceDefinition=50)


def bundles_in(thing: Object) -> list[str]:
    """Return the CA bundles of a webhook configuration, an APIService or a CustomResourceDefinition."""
    spec = thing.get("spec") or {}
    hooks = [*(thing.get("webhooks") or ()), spec.get("conversion", {}).get("webhook", {})]
    holders = [spec, *(hook.get("clientConfig", {}) for hook in hooks)]
    return list(dict.fromkeys(holder["caBundle"] for holder in holders if holder.get("caBundle")))


def of_api(api: Api) -> list[Entry]:
    """Return the entries of all objects. Raises ApiError if the API answers no request, or refuses the login."""
    entries: list[Entry] = []
    users: dict[tuple[str, str], str] = {}
    for kind, path in COLLECTIONS.items():
        try:
            for thing in api.list(path, PAGES.get(kind, 500)):
                metadata = thing["metadata"]
                title = f"{kind} " + "/".join(filter(None, (metadata.get("namespace"), metadata["name"])))
                entries += [entry for bundle in bundles_in(thing) for entry in of_base64(API, title, bundle)]
                users.update((secret, title) for secret in secrets_of(kind, thing) if secret not in users)
        except ApiError as error:
            if not entries and (isinstance(error, Unreachable) or error.status == 401):
                raise
            # The Gateway API is optional.
            if (kind, error.status) != ("Gateway", 404):
                entries.append(unknown(API, f"{kind} objects", str(error)))

    def read(secret: tuple[str, str]) -> list[Entry]:
        namespace, name = (quote(part, safe="") for part in secret)
        found = api.get(f"/api/v1/namespaces/{namespace}/secrets/{name}")
        if certificate := ((found or {}).get("data") or {}).get("tls.crt"):
            return of_base64(API, _place(secret), certificate)
        problem = "has no tls.crt" if found else "does not exist"
        return [unknown(API, _place(secret), f"{users[secret]} names it, but it {problem}")]

    for secret, answer in zip(users, api.in_parallel(read, users), strict=True):
        entries += [unknown(API, _place(secret), str(answer))] if isinstance(answer, ApiError) else answer
    return entries


def _place(secret: tuple[str, str]) -> str:
    return "Secret " + "/".join(secret)
