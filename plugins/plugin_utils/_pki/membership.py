# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ties the certificates of a host to its membership: each names its host, and API servers refuse all other hosts.

Kubernetes cannot revoke a certificate, and an admission policy neither sees reads nor survives a restore. So the list
of hosts is in the API servers' authorization file, which they reload by themselves.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping
from itertools import batched
from typing import Any

from .._text.unwritable import one_line

HOST_GROUP = "plainkube:host:"
# A kubelet renews its certificate itself, and cannot ask for another group. Its user has the name of its host.
IS_STRANGER = (
    "([request.user] + request.groups).exists(name, "
    f"(name.startsWith('system:node:') || name.startsWith('{HOST_GROUP}')) && !(name.split(':', 3)[2] in HOSTS))"
)
# The length of an expression is limited. A request is refused if all of them are true.
HOSTS_IN_EXPRESSION = 250
# Only a webhook can deny a request. This one never answers, and its failure policy denies.
REFUSAL = "/etc/kubernetes/refusal.conf"
# API servers refuse these arguments beside the file, so they become entries of it. The values are their defaults.
ARGUMENTS = frozendict(
    {
        "authorization-mode": "",
        "authorization-webhook-config-file": "",
        "authorization-webhook-version": "v1beta1",
        "authorization-webhook-cache-authorized-ttl": "5m",
        "authorization-webhook-cache-unauthorized-ttl": "30s",
    }
)


def with_host_group(certificate: Mapping[str, Any], host: str) -> Mapping[str, Any]:
    """Return the item of a record with the group of its host, if the API servers would accept that certificate."""
    if certificate["authority"] != "cluster" or "client" not in certificate["usages"]:
        return certificate
    return {**certificate, "organizations": [*certificate["organizations"], HOST_GROUP + host]}


def split_arguments(extra: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return a user's arguments of the API server: those for the file, and those for the command."""
    names = {name: str(name).replace("_", "-") for name in extra}
    return {
        "file": {
            names[name]: one_line(extra[name], f"The argument {name}") for name in extra if names[name] in ARGUMENTS
        },
        "command": {name: extra[name] for name in extra if names[name] not in ARGUMENTS},
    }


def authorizers(hosts: Iterable[str], arguments: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the authorizers of a cluster with these hosts. arguments: a user's, which add further ones."""
    parts = batched(sorted(hosts), HOSTS_IN_EXPRESSION, strict=False)
    refusal = {
        "failurePolicy": "Deny",
        "subjectAccessReviewVersion": "v1",
        "matchConditionSubjectAccessReviewVersion": "v1",
        "matchConditions": [{"expression": IS_STRANGER.replace("HOSTS", json.dumps(part))} for part in parts],
    }
    given = {**ARGUMENTS, **arguments}
    modes = dict.fromkeys(["Node", "RBAC", *filter(None, given["authorization-mode"].split(","))])
    return [
        _webhook("members", REFUSAL, refusal),
        *(_users_webhook(given) if mode == "Webhook" else {"type": mode, "name": mode.lower()} for mode in modes),
    ]


def _webhook(name: str, kubeconfig: str, settings: Mapping[str, Any]) -> dict[str, Any]:
    connection = {"type": "KubeConfigFile", "kubeConfigFile": kubeconfig}
    return {"type": "Webhook", "name": name, "webhook": {"timeout": "30s", "connectionInfo": connection, **settings}}


def _users_webhook(given: Mapping[str, str]) -> dict[str, Any]:
    settings = {"failurePolicy": "NoOpinion", "subjectAccessReviewVersion": given["authorization-webhook-version"]}
    caches: dict[str, Any] = {}
    for kind in ("authorized", "unauthorized"):
        time = given[f"authorization-webhook-cache-{kind}-ttl"]
        # In the file, a time of zero means the default.
        caches |= {f"{kind}TTL": time, f"cache{kind.title()}Requests": bool(time.strip("0hms"))}
    return _webhook("default", given["authorization-webhook-config-file"], {**settings, **caches})
