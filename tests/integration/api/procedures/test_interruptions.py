# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drains with ordinary workloads, and the question afterwards: real API server and controllers, imitated kubelets."""

from __future__ import annotations

import itertools
import json
import threading
from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import (
    drain,
    drain_io,
    redundancy,
    workloads_io,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import handover, objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures import redundant_services
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import delete_nodes, ingress_rollout
from imitated_node import Node

NUMBERS = itertools.count()
READY = {"conditions": [{"type": "Ready", "status": "True"}]}


class Nodes(Node):
    """Pods prefer the node one. Those of a namespace in `slow` do not start yet."""

    slow = frozenset()

    def node_for(self, pod):
        if drain.owner_of(pod).get("kind") == "DaemonSet":
            return handover.node_of(pod)
        is_open = pod["spec"]["tolerations"][0] == {"operator": "Exists"} or not self.node("one")["spec"].get(
            "unschedulable"
        )
        return (
            ""
            if pod["metadata"]["namespace"] in self.slow
            else pod["spec"].get("nodeName") or ("one" if is_open else "two")
        )

    def node(self, name):
        return self.api.get(RESOURCES["Node"].path(name=name))

    def running(self, namespace):
        return [pod for pod in self.api.list(RESOURCES["Pod"].path(namespace)) if drain.serves(pod)]

    def deploy(self, namespace, replicas, kind="Deployment", **more):
        labels, spec = {"app": "web"}, {"containers": [{"name": "web", "image": "web"}], **more}
        spec = {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": spec},
        }
        metadata = {"name": "web", "namespace": namespace}
        self.server.apply({"apiVersion": "apps/v1", "kind": kind, "metadata": metadata, "spec": spec})
        self.server.wait_until(lambda: len(self.running(namespace)) == replicas, "the pods")

    def drain(self, seconds=30, say=print):
        workloads_io.note(self.api, ["one"])
        return drain_io.drain_nodes(self.api, ["one"], "a test", [], seconds, say)


@pytest.fixture(scope="module")
def nodes(tmp_path_factory):
    with Nodes(tmp_path_factory.mktemp("api"), controllers=["disruption", "serviceaccount"]) as found:
        for name in ("one", "two", "lost"):
            found.server.apply(node := {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}})
            found.server.set_status(node, READY)
        yield found


@pytest.fixture
def namespace(nodes, monkeypatch):
    for module in (drain_io, workloads_io):
        monkeypatch.setattr(module, "PAUSE_SECONDS", 0.2)
    monkeypatch.setattr(drain_io, "PATIENCE_SECONDS", 0)
    yield (name := nodes.server.make_namespaces([f"test-{next(NUMBERS)}"])[0])
    nodes.slow = frozenset()
    nodes.server.kubectl("delete", "deployment,statefulset,poddisruptionbudget,pod", "--all", "--namespace", name)
    drain_io.uncordon(nodes.api, ["one"])
    workloads_io.forget(nodes.api)


def test_the_last_pod_stays_if_its_replacements_are_refused(nodes, namespace):
    nodes.deploy(namespace, 2)
    nodes.server.kubectl("label", "namespace", namespace, "pod-security.kubernetes.io/enforce=restricted")

    def end_at_the_reason(words):
        if "violates PodSecurity" in words:
            raise PlainkubeError(words)

    with pytest.raises(PlainkubeError, match=rf"waiting for another ready replica of {namespace}/web-.*PodSecurity"):
        nodes.drain(say=end_at_the_reason)
    with pytest.raises(PlainkubeError, match=r"has not ended within 1 s.*violates PodSecurity"):
        nodes.drain(1)
    assert len(nodes.running(namespace)) == 1


def test_a_slow_replica_is_awaited_also_by_the_next_run(nodes, namespace):
    nodes.deploy(namespace, 1, "StatefulSet")
    nodes.slow = {namespace}
    assert nodes.drain() == [f"{namespace}/web-0"]
    for _run in range(2):
        with pytest.raises(PlainkubeError, match=rf"StatefulSet {namespace}/web has 0 of 1 ready pods .*\"replicas\""):
            workloads_io.await_noted(nodes.api, 0.5, print)
    nodes.slow = frozenset()
    workloads_io.await_noted(nodes.api, 30, print)
    assert (len(nodes.running(namespace)), workloads_io.noted(nodes.api)) == (1, ([], []))


@pytest.mark.parametrize("command", ["scale --replicas=0", "delete"])
def test_what_its_owner_has_ended_is_not_awaited(nodes, namespace, command):
    nodes.deploy(namespace, 2, "StatefulSet")
    workloads_io.note(nodes.api, ["one"])
    nodes.server.kubectl(*command.split(), "statefulset", "web", "--namespace", namespace)
    nodes.server.wait_until(lambda: not nodes.running(namespace), "the end of the pods")
    workloads_io.await_noted(nodes.api, 0, pytest.fail)


def test_a_pod_that_tolerates_everything_is_evicted_once(nodes, namespace):
    nodes.deploy(namespace, 1, tolerations=[{"operator": "Exists"}])
    assert len(nodes.drain()) == 1
    workloads_io.await_noted(nodes.api, 30, print)
    assert ([pod["spec"]["nodeName"] for pod in nodes.running(namespace)], len(nodes.pods(namespace))) == (["one"], 2)


def test_the_budget_of_an_operator_can_be_accepted_and_the_drain_ends_when_it_switches_over(nodes, namespace):
    nodes.deploy(namespace, 2, "StatefulSet")
    kubectl = lambda words: nodes.server.kubectl(*words.split(), "--namespace", namespace)  # noqa: E731
    kubectl("label pod web-0 role=primary")
    kubectl("create poddisruptionbudget primary --selector=role=primary --min-available=1")
    kubectl("wait poddisruptionbudget/primary --for=jsonpath={.status.expectedPods}=1")
    (refusal,) = drain_io.refusals(nodes.api, ["one"], [])
    assert "needs all of its 1 pods" in refusal and '["budgets"]' in refusal
    assert drain_io.refusals(nodes.api, ["one"], [], ["budgets"]) == []

    def switch_over(words):
        if "web-0 (The disruption budget primary" in words:
            kubectl("label pod web-0 role-")

    assert sorted(nodes.drain(say=switch_over)) == [f"{namespace}/web-0", f"{namespace}/web-1"]


def test_the_helper_of_the_storage_provisioner_is_awaited_and_not_evicted(nodes, namespace):
    nodes.server.make_namespaces([drain.STORAGE_NAMESPACE])
    words = ["helper", "--namespace", drain.STORAGE_NAMESPACE]
    nodes.server.kubectl("run", *words, "--image=helper")
    nodes.server.wait_until(lambda: nodes.running(drain.STORAGE_NAMESPACE), "the helper")
    assert drain_io.refusals(nodes.api, ["one"], []) == []
    with pytest.raises(PlainkubeError, match="It waited for the end of plainkube-storage/helper"):
        nodes.drain(0)
    assert nodes.drain(say=lambda _words: nodes.server.kubectl("delete", "pod", *words)) == []


def attach(nodes, name, node):
    """Attach a volume as a CSI driver does. Returns what detaches it."""
    spec = {
        "capacity": {"storage": "1Mi"},
        "accessModes": ["ReadWriteOnce"],
        "csi": {"driver": "d", "volumeHandle": name},
    }
    attached = {"attacher": "d", "nodeName": node, "source": {"persistentVolumeName": name}}
    nodes.server.apply({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec})
    nodes.api.ask("create", drain_io.ATTACHMENTS, {"metadata": {"name": name}, "spec": attached})
    return lambda *_words: nodes.server.kubectl("delete", "volumeattachment", name)


def test_a_drain_waits_for_its_volumes(nodes, namespace):
    detach = attach(nodes, namespace, "one")
    with pytest.raises(PlainkubeError, match=f"It waited for the volume {namespace} to detach"):
        nodes.drain(0)
    assert nodes.drain(say=detach) == []


def test_a_lost_node_is_out_of_service_until_its_volumes_have_moved(nodes, namespace):
    detach = attach(nodes, namespace, "lost")
    nodes.server.kubectl("run", "db", "--image=db", "-n", namespace, '--overrides={"spec": {"nodeName": "lost"}}')
    assert drain_io.mark_out_of_service(nodes.api, "lost", 0) == [f"the volume {namespace} to detach"]
    assert nodes.node("lost")["spec"]["taints"] == [drain_io.OUT_OF_SERVICE]
    assert nodes.api.get(RESOURCES["Pod"].path(namespace, "db")) is None
    threading.Timer(0.5, detach).start()
    assert drain_io.mark_out_of_service(nodes.api, "lost", 30) == []


def test_a_new_pod_must_start_and_is_deleted_either_way(nodes, namespace):
    workloads_io.try_pods(nodes.api, [nodes.node("one"), nodes.node("two")], "web", 30)
    with pytest.raises(PlainkubeError, match=r"has not started within 3 s on two \(plainkube-trial-two is not ready"):
        workloads_io.try_pods(nodes.api, [nodes.node("two")], "fails", 3)
    nodes.server.wait_until(lambda: not list(nodes.api.list(RESOURCES["Pod"].path("kube-system"))), "their end")


def test_a_cordoned_worker_is_no_spare(nodes, namespace):
    nodes.drain()
    found = redundancy.of_workers(["one", "two"], drain_io.read_nodes(nodes.api))
    assert "Bring one back" in redundancy.refusals(["two"], [found])[0]


def test_the_last_ingress_host_is_spared_whatever_is_left_of_the_other(nodes, namespace, monkeypatch, request):
    def daemon_set(image):
        labels, only = {"app": "web"}, {"ingress": namespace}
        spec = {"nodeSelector": only, "containers": [{"name": "web", "image": image}]}
        spec = {"selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}, "spec": spec}}
        metadata = {"name": "web", "namespace": namespace, "labels": {objects.PART_OF: "ingress-traefik"}}
        return {"apiVersion": "apps/v1", "kind": "DaemonSet", "metadata": metadata, "spec": spec}

    def roll_out(image, name="web", replaces=""):
        monkeypatch.setattr(ingress_rollout, "rendered", lambda *_given: json.dumps(daemon_set(image)))
        arguments = {"instances": [{**instance, "name": name}], "replaces": replaces, "namespace": namespace}
        ingress_rollout.run(
            task, controller="traefik", class_controller="example.org/web", accept_risks=[], **arguments
        )

    def refusals():
        return " ".join(
            redundancy.refusals(["left"], redundant_services.observe(task, nodes.api, "facts", going=["left"]))
        )

    instance, hostvars = {"name": "web", "class": "web", "host_names": ["left", "right"]}, {"left": {}, "right": {}}
    topology = {"kinds": {name: ["ingress"] for name in hostvars}, "control_plane": []}
    given = {
        "cluster_facts": {"topology": topology, "ingress_instances": [instance]},
        "cluster_ingress_namespace": namespace,
        "cluster_admin_kubeconfig": "",
        "hostvars": hostvars,
    }
    task = SimpleNamespace(variable=given.get, variables=given, check_mode=False, login=str, templar=None, action=None)
    monkeypatch.setattr(ingress_rollout, "connect", lambda *_given: nullcontext(nodes.api))
    monkeypatch.setattr(ingress_rollout, "Renderer", lambda *_given: None)
    request.addfinalizer(lambda: nodes.server.kubectl("delete", "node", "--selector=ingress"))
    for name in hostvars:
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": name, "labels": {"ingress": namespace}}}
        nodes.server.apply(node)
        nodes.server.set_status(node, READY)
    nodes.server.apply(daemon_set("old"), field_manager=objects.FIELD_MANAGER)
    request.addfinalizer(lambda: nodes.server.kubectl("delete", "daemonset", "web", "--namespace", namespace))
    nodes.server.wait_until(lambda: len(nodes.running(namespace)) == 2, "both pods")
    assert not refusals()
    roll_out("new")

    hostvars["right"]["facts"] = {"unreachable": True}
    assert "Bring right back" in refusals()
    hostvars["right"].clear()
    for words in ("taint node right {key}={value}:{effect}".format(**drain_io.OUT_OF_SERVICE), "delete node right"):
        nodes.server.kubectl(*words.split())
        nodes.server.wait_until(lambda: len(list(nodes.api.list(RESOURCES["Pod"].path(namespace)))) == 1, "one pod")
        assert "Bring right back" in refusals()
        roll_out("old")
        roll_out("new", "additional")
        for change in (["new"], ["new", "successor", "ingress-traefik"]):
            with pytest.raises(PlainkubeError, match=r"before it replaces the pods .* Bring right back"):
                roll_out(*change)

    instance["host_names"] = ["left"]
    assert not refusals()
    roll_out("new")
    assert nodes.api.get(RESOURCES["DaemonSet"].path(namespace, "web"))["metadata"]["generation"] == 1


def test_a_restore_deletes_the_nodes_that_the_inventory_lacks_unless_they_report(nodes, monkeypatch):
    def report(_words):
        metadata = {"name": "disabled", "namespace": "kube-node-lease"}
        spec = {"renewTime": "2030-01-01T00:00:00.000000Z"}
        nodes.server.apply(
            {"apiVersion": "coordination.k8s.io/v1", "kind": "Lease", "metadata": metadata, "spec": spec}
        )

    monkeypatch.setattr(delete_nodes, "REPORT_SECONDS", 0)
    monkeypatch.setattr(delete_nodes, "say", report)
    nodes.server.apply(
        *({"apiVersion": "v1", "kind": "Node", "metadata": {"name": one}} for one in ("disabled", "gone"))
    )
    task = SimpleNamespace(check_mode=False, api=lambda: nullcontext(nodes.api))
    stays, deleted = delete_nodes.former(task, known=["one", "two", "lost"])["warnings"]
    assert "Node disabled" in stays and "It stays" in stays and "Node gone" in deleted and "It was deleted" in deleted
    assert sorted(drain_io.read_nodes(nodes.api)) == ["disabled", "lost", "one", "two"]
