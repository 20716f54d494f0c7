# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drains against a real API server. Without kubelets, the tests set the status, and no evicted pod ever ends."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain, drain_io

OWNER = {"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "1", "controller": True}


@pytest.fixture
def node(api_server, namespace, monkeypatch):
    """A node with one ready pod, whose budget refuses."""
    monkeypatch.setattr(drain_io, "PATIENCE_SECONDS", 0)
    metadata = {"name": "web", "namespace": namespace}
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": namespace}}
    spec = {"nodeName": namespace, "containers": [{"name": "web", "image": "web"}]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {**metadata, "ownerReferences": [OWNER]}, "spec": spec}
    budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata}
    account = {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {**metadata, "name": "default"}}
    api_server.apply(account, node, {**budget, "spec": {"maxUnavailable": 1, "selector": {}}})
    api_server.apply(pod)
    api_server.set_status(pod, {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]})
    counts = {"observedGeneration": 1, "expectedPods": 2, "desiredHealthy": 1, "currentHealthy": 1}
    api_server.set_status(budget, {**counts, "disruptionsAllowed": 0})
    yield namespace
    api_server.kubectl("delete", "pod", "web", "--namespace", namespace, "--force", "--ignore-not-found")
    api_server.api().delete(node)


def is_cordoned(api, node):
    found = drain_io.read_nodes(api)[node]
    return bool(found["spec"].get("unschedulable")), drain.is_marked(found)


def test_a_budget_refuses_the_dry_run_and_then_the_drain_until_it_allows(api_server, node):
    api, said = api_server.api(), []
    (refusal,) = drain_io.refusals(api, [node], [])
    assert f"The PodDisruptionBudget {node}/web does not allow the eviction of {node}/web now" in refusal
    assert is_cordoned(api, node) == (False, False)

    with pytest.raises(PlainkubeError, match=f"has not ended within 0 s. It waited for {node}/web"):
        drain_io.empty(api, [node], "a test", [], 0, said.append)
    assert is_cordoned(api, node) == (True, True)

    api_server.kubectl("delete", "poddisruptionbudget", "web", "--namespace", node)
    assert drain_io.empty(api, [node], "a test", [], 20, said.append) == [f"{node}/web"]
    assert drain.is_leaving(api.get(RESOURCES["Pod"].path(node, "web")))
    assert (drain_io.release(api, [node]), is_cordoned(api, node)) == ([node], (False, False))


def test_a_cordon_of_somebody_else_stays(api_server, node):
    api = api_server.api()
    api_server.kubectl("cordon", node)
    with pytest.raises(PlainkubeError):
        drain_io.empty(api, [node], "a test", [], 0, print)
    assert (drain_io.release(api, [node]), is_cordoned(api, node)) == ([], (True, False))
