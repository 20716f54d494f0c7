# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers to build tenants documents and run the quota module."""

from __future__ import annotations

import copy
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import ApiServer
from module_runs import Answer, run_module

Document = dict[str, Any]
FULL_PROFILE: dict[str, Any] = {
    "quotas": {
        "compute": {"hard": {"requests.cpu": 2, "requests.memory": "4Gi", "limits.memory": "4Gi", "pods": 20}},
        "jobs": {"hard": {"pods": 5}, "scopes": ["Terminating"]},
        "first": {"hard": {"pods": 2}, "priority_classes": ["system-cluster-critical"]},
        "objects": {"hard": {"count/deployments.apps": 5, "services.nodeports": 0}},
    },
    "limit_range": {
        "container": {"max": {"cpu": 1, "memory": "1Gi"}, "default_request": {"cpu": "100m", "memory": "0.125Gi"}},
        "pod": {"max": {"memory": "2Gi"}},
        "volume_claim": {"max": {"storage": "10Gi"}},
    },
    "disruption_budget": {"max_unavailable": 1},
    "default_deny": ["ingress", "egress"],
    "pod_security": {"enforce": "baseline", "warn": "restricted"},
    "service_account_token": False,
}
# Namespace, LimitRange, four quotas, policy, service account. Without applications there are no disruption budgets.
OBJECTS_OF_FULL_PROFILE = 8

# The keys with which a tenant gets only what its profile names.
OPEN = {"isolated": False, "confined": False, "objects": False}


def document(*namespaces: Any, profile: dict[str, Any] | None = None, **tenant: Any) -> Document:
    """Return a document with one tenant, which has only what its profile names."""
    return {
        "tenants": {"shop": {"profile": "web", "namespaces": list(namespaces), **OPEN, **tenant}},
        "profiles": {"web": copy.deepcopy(profile if profile is not None else FULL_PROFILE)},
    }


def quotas_only(**hard: Any) -> dict[str, Any]:
    """Return a profile with one quota; underscores stand for dots."""
    return {"quotas": {"compute": {"hard": {name.replace("_", "."): value for name, value in hard.items()}}}}


def apply(server: ApiServer, tenants: Document | None = None, **options: Any) -> Answer:
    modes = {name: options.pop(name) for name in ("check", "diff") if name in options}
    kubeconfig = options.pop("kubeconfig", server.kubeconfig)
    given_document = {} if tenants is None else {"tenants": tenants}
    return run_module("quota", {"kubeconfig": str(kubeconfig), "deadline": 0, **given_document, **options}, **modes)


def counts(answer: Answer) -> dict[str, int]:
    assert "counts" in answer.result, answer.message
    return {word: count for word, count in answer.result["counts"].items() if count}


def snapshot(server: ApiServer) -> dict[str, Any]:
    """Return the resourceVersion of every object that the module could write."""
    api = server.api()
    kinds = ("Namespace", "ResourceQuota", "LimitRange", "NetworkPolicy", "PodDisruptionBudget", "ServiceAccount")
    return {
        f"{kind} {thing['metadata'].get('namespace')}/{thing['metadata']['name']}": thing["metadata"]["resourceVersion"]
        for kind in kinds
        for thing in api.list(RESOURCES[kind].path())
    }


def get(server: ApiServer, kind: str, namespace: str, name: str) -> dict[str, Any]:
    found = server.api().get(RESOURCES[kind].path(namespace, name))
    assert found is not None
    return found


def make_pod(server: ApiServer, namespace: str, name: str, **requests: str) -> None:
    server.apply(
        {
            "apiVersion": "v1",
            "kind": "Pod",
            "metadata": {"namespace": namespace, "name": name},
            "spec": {"containers": [{"name": "main", "image": "x", "resources": {"requests": requests}}]},
        }
    )
