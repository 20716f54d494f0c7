# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A tenant's PodDisruptionBudgets, evaluated by the real Kubernetes controllers."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import ApiServer
from module_runs import run_module
from quota_runs import OPEN

DOCUMENT = {
    "tenants": {"shop": {"profile": "web", "namespaces": ["a"], **OPEN}},
    "profiles": {"web": {"disruption_budget": {"max_unavailable": 1}}},
}
CONTROLLERS = ("deployment-controller", "replicaset-controller", "disruption-controller")


@pytest.fixture
def server(clean_server: ApiServer) -> ApiServer:
    clean_server.make_namespaces(["a"])
    return clean_server


def deploy(server: ApiServer, name: str, replicas: int) -> None:
    labels = {"app": name}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "main", "image": "x"}]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    metadata = {"namespace": "a", "name": name}
    server.apply({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": metadata, "spec": spec})


def things(server: ApiServer, kind: str, **query: str) -> list[dict[str, Any]]:
    return list(server.api().list(RESOURCES[kind].path("a"), **query))


def run_pods(server: ApiServer, name: str, count: int, ready: bool) -> list[str]:
    """Wait for an application's pods and mark them Running, as a kubelet would. Return their names."""

    def pods() -> list[dict[str, Any]]:
        return things(server, "Pod", labelSelector=f"app={name}")

    server.wait_until(lambda: len(pods()) == count, f"{count} pods of {name}")
    for pod in pods():
        conditions = [{"type": "Ready", "status": str(ready)}]
        server.set_status({**pod, "apiVersion": "v1", "kind": "Pod"}, {"phase": "Running", "conditions": conditions})
    return [pod["metadata"]["name"] for pod in pods()]


def evict(server: ApiServer, pod: str) -> str:
    """Call the Eviction API once, as a drain does, and return the response."""
    eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"namespace": "a", "name": pod}}
    path = f"{RESOURCES['Pod'].path('a', pod)}/eviction"
    return server.kubectl("create", "--raw", path, "-f", "-", stdin=json.dumps(eviction), check=False)


def test_a_broken_application_keeps_no_node_from_being_drained(server: ApiServer) -> None:
    with server.controllers(*CONTROLLERS):
        deploy(server, "sound", 2)
        deploy(server, "broken", 1)
        sound, broken = run_pods(server, "sound", 2, ready=True), run_pods(server, "broken", 1, ready=False)
        answer = run_module("quota", {"kubeconfig": str(server.kubeconfig), "tenants": DOCUMENT, "deadline": 0})
        assert answer.code == 0, answer.message

        def counted() -> bool:
            found = [budget.get("status", {}) for budget in things(server, "PodDisruptionBudget")]
            return (
                sum(one.get("expectedPods", 0) for one in found),
                sum(one.get("currentHealthy", 0) for one in found),
            ) == (3, 2)

        server.wait_until(counted, "budgets that count three pods, two of them healthy")
        assert '"status":"Success"' in evict(server, sound[0])
        assert "disruption budget" in evict(server, sound[1])
        assert '"status":"Success"' in evict(server, broken[0])


def test_budgets_follow_applications(server: ApiServer) -> None:
    def run() -> tuple[dict[str, int], set[str]]:
        answer = run_module("quota", {"kubeconfig": str(server.kubeconfig), "tenants": DOCUMENT, "deadline": 0})
        assert answer.code == 0, answer.message
        counts = {word: count for word, count in answer.result["counts"].items() if count}
        return counts, {budget["metadata"]["name"] for budget in things(server, "PodDisruptionBudget")}

    deploy(server, "web", 2)
    assert run()[1] == {"tenant-deployment-web"}
    deploy(server, "db", 2)
    assert run() == ({"created": 1, "unchanged": 2}, {"tenant-deployment-web", "tenant-deployment-db"})
    selector = {"matchLabels": {"app": "web"}}
    budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"namespace": "a", "name": "own"}}
    server.apply({**budget, "spec": {"maxUnavailable": 1, "selector": selector}})
    assert run() == ({"pruned": 1, "unchanged": 2}, {"own", "tenant-deployment-db"})
