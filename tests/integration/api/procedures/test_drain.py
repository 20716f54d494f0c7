# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drains against a real API server. Without kubelets, the tests set the status, and no evicted pod ever ends."""

from __future__ import annotations

import base64
import json
import ssl
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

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
    api_server.kubectl("delete", "pod", "--all", "--namespace", namespace, "--force")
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
        drain_io.drain_nodes(api, [node], "a test", [], 0, said.append)
    assert is_cordoned(api, node) == (True, True)

    api_server.kubectl("delete", "poddisruptionbudget", "web", "--namespace", node)
    assert drain_io.drain_nodes(api, [node], "a test", [], 20, said.append) == [f"{node}/web"]
    assert drain.is_leaving(api.get(RESOURCES["Pod"].path(node, "web")))
    assert (drain_io.uncordon(api, [node]), is_cordoned(api, node)) == ([node], (False, False))


@pytest.fixture
def webhook(api_server, node):
    """The requests for the namespace's pods that a webhook gets. It denies evictions, as some operators do."""
    seen = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["request"]
            seen.append((request["operation"], request["dryRun"]))
            # The API itself uses this status for a pod that has been replaced.
            refusal = {"code": 409, "message": "the operator will move it"}
            response = {"uid": request["uid"], "allowed": not request.get("subResource"), "status": refusal}
            self.send_response_only(200)
            self.end_headers()
            review = {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response": response}
            self.wfile.write(json.dumps(review).encode())

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(api_server.folder / "server.crt", api_server.folder / "server.key")
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        authority = base64.b64encode((api_server.folder / "ca.crt").read_bytes()).decode()
        rule = {"apiGroups": [""], "apiVersions": ["v1"], "operations": ["*"], "resources": ["pods", "pods/eviction"]}
        hook = {
            "name": "mover.example.org",
            "admissionReviewVersions": ["v1"],
            "sideEffects": "NoneOnDryRun",
            "namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": node}},
            "rules": [rule],
            "clientConfig": {"url": f"https://127.0.0.1:{server.server_port}/", "caBundle": authority},
        }
        kind = {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingWebhookConfiguration"}
        api_server.apply(configuration := {**kind, "metadata": {"name": node}, "webhooks": [hook]})
        yield seen
        api = api_server.api()
        api.delete(configuration)
        pod = api.get(RESOURCES["Pod"].path(node, "web"))
        api_server.wait_until(lambda: "webhook" not in drain_io.evict(api, pod, dry_run=True), "the webhook is gone")
        server.shutdown()


def test_a_webhook_sees_each_dry_run_as_one_and_is_named_if_it_refuses(api_server, node, webhook):
    api = api_server.api()
    pod = api.get(RESOURCES["Pod"].path(node, "web"))
    api_server.wait_until(lambda: api.delete(pod, dry_run=True) and bool(webhook), "the webhook is in force")
    labelled = {"name": "web", "namespace": node, "labels": {"a": "b"}}
    api.apply({"apiVersion": "v1", "kind": "Pod", "metadata": labelled}, "another", dry_run=True)
    (refusal,) = drain_io.refusals(api, [node], [])
    assert '"mover.example.org" denied the request: the operator will move it' in refusal
    assert ('["webhooks"]' in refusal, "PodDisruptionBudget" in refusal) == (True, False)
    assert drain_io.refusals(api, [node], [], ["webhooks"]) == drain_io.refusals(api, [node], [], ["budgets"]) == []
    assert set(webhook) == {("CREATE", True), ("UPDATE", True), ("DELETE", True)}
    assert "the operator will move it" in drain_io.evict(api, pod)
    assert (webhook[-1], api.get(RESOURCES["Pod"].path(node, "web"))) == (("CREATE", False), pod)


ALWAYS = {"unhealthyPodEvictionPolicy": "AlwaysAllow"}
NEEDS_ALL, NOT_NOW = "needs all of its", "does not allow the eviction"


@pytest.mark.parametrize(
    ("states", "budgets", "desired", "words"),
    [
        ("unready", [ALWAYS], 1, ""),
        ("unready", [{}], 1, NEEDS_ALL),
        ("ready", [ALWAYS], 1, NEEDS_ALL),
        ("ready unready", [{**ALWAYS, "minAvailable": "51%"}], 2, NEEDS_ALL),
        ("ready unready", [{}], 1, ""),
        ("unready unready", [{}], 1, NOT_NOW),
        ("Pending Succeeded Failed terminating", [{}, {}], 4, ""),
        ("unready", [ALWAYS, ALWAYS], 1, "select the same pods"),
        ("ready", [{"selector": None}, {"selector": None}], 1, ""),
    ],
)
def test_a_budget_refuses_what_the_api_refuses(api_server, node, states, budgets, desired, words):
    api, states = api_server.api(), states.split()
    for kind in ("Pod", "PodDisruptionBudget"):
        api.ask("delete", RESOURCES[kind].path(node, "web"), {"gracePeriodSeconds": 0})
    for number, state in enumerate(states):
        metadata = {"name": f"web-{number}", "namespace": node, "ownerReferences": [OWNER]}
        spec = {"nodeName": node, "containers": [{"name": "web", "image": "web"}]}
        api_server.apply(pod := {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
        conditions = [{"type": "Ready", "status": str(state == "ready")}]
        api_server.set_status(pod, {"phase": state if state.istitle() else "Running", "conditions": conditions})
        if state == "terminating":
            api.ask("delete", RESOURCES["Pod"].path(node, metadata["name"]), {"gracePeriodSeconds": 30})
    counts = {"expectedPods": len(states), "desiredHealthy": desired, "currentHealthy": states.count("ready")}
    for number, spec in enumerate(budgets):
        metadata = {"name": f"web-{number}", "namespace": node}
        budget = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": metadata}
        api_server.apply({**budget, "spec": {"minAvailable": 1, "selector": {}, **spec}})
        api_server.set_status(budget, {**counts, "observedGeneration": 1, "disruptionsAllowed": 0})
    before = list(api.list(RESOURCES["Pod"].path(node)))
    assert [words in refusal for refusal in drain_io.refusals(api, [node], [])] == [True] * bool(words)
    assert len(drain_io.refusals(api, [node], [], ["budgets"])) == ("same pods" in words)
    assert list(api.list(RESOURCES["Pod"].path(node))) == before


def test_the_terms_of_a_volume_are_alternatives(api_server, node):
    api, other = api_server.api(), {"apiVersion": "v1", "kind": "Node", "metadata": {"name": f"{node}-2"}}
    api_server.apply(other)
    names = [node, f"{node}-2"]
    api_server.kubectl("label", "node", names[0], f"disk={names[0]}")
    api_server.kubectl("label", "node", names[1], f"disk={names[1]}")
    terms = [{"matchExpressions": [{"key": "disk", "operator": "In", "values": [name]}]} for name in names]
    spec = {
        "capacity": {"storage": "1Mi"},
        "accessModes": ["ReadWriteOnce"],
        "local": {"path": "/data"},
        "claimRef": {"namespace": node, "name": "data"},
        "nodeAffinity": {"required": {"nodeSelectorTerms": terms}},
    }
    volume = {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": node}, "spec": spec}
    api_server.apply(volume)
    api_server.set_status(volume, {"phase": "Bound"})
    volumes, nodes = [api.get(RESOURCES["PersistentVolume"].path(name=node))], drain_io.read_nodes(api)
    api_server.kubectl("patch", "persistentvolume", node, "--type=merge", '--patch={"metadata": {"finalizers": null}}')
    for thing in (volume, other):
        api.delete(thing)
    assert [len(drain.stranded_claims(volumes, leaving, nodes)) for leaving in (names[:1], names)] == [0, 1]


def test_a_cordon_of_somebody_else_stays(api_server, node):
    api = api_server.api()
    api_server.kubectl("cordon", node)
    with pytest.raises(PlainkubeError):
        drain_io.drain_nodes(api, [node], "a test", [], 0, print)
    assert (drain_io.uncordon(api, [node]), is_cordoned(api, node)) == ([], (True, False))
