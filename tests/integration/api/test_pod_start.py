# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The CNI plugin that waits for NetworkPolicies, with a real API server and kube-router. The test plays the kubelet."""

import base64
import copy
import itertools
import json
import subprocess
import sys
from contextlib import contextmanager

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._host import pod_start_io
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import path_of
from api_servers import artifacts, extract
from network_namespaces import ip

HOST = ("198.51.100.11", "2001:db8::11")
NUMBERS = itertools.count(2)
OBJECTS = list(yaml.safe_load_all((ROLES / "kube_router/templates/objects/kube-router.yml.j2").read_text()))
SANDBOX = {"type": "PodReadyToStartContainers", "status": "False"}
CONTAINER = {"name": "it", "image": "any", "imageID": "", "ready": False, "restartCount": 0}
CREATING = {
    "phase": "Pending",
    "hostIP": HOST[0],
    "conditions": [SANDBOX],
    "containerStatuses": [{**CONTAINER, "state": {"waiting": {"reason": "ContainerCreating"}}}],
}
SANDBOX_READY = {**CREATING, "conditions": [{**SANDBOX, "status": "True"}]}
RUNNING = {**SANDBOX_READY, "phase": "Running", "containerStatuses": [{**CONTAINER, "state": {"running": {}}}]}


class Node:
    """This process's network namespace as a node."""

    def __init__(self, server, folder):
        self.server, self.api, self.folder = server, server.api(), folder
        version = component_versions(server.version)["kube-router"]
        self.program = extract(artifacts({"kube-router": version})["kube-router"], "kube-router", folder)
        node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "starter"}}
        status = {"addresses": [{"type": "InternalIP", "address": address} for address in HOST]}
        assert self.api.ask("create", "/api/v1/nodes", {**node, "status": status})[0] == 201
        server.apply(*OBJECTS)
        writing = [{"apiGroups": [""], "resources": ["pods/status"], "verbs": ["update"]}]
        self.reader = server._write_kubeconfig("plainkube:kube-router")
        self.settings = {"server": server.url, "ca": str(server.folder / "ca.crt"), "seconds": 20}
        for who, path in (("reader", self.reader), ("writer", server.kubeconfig_for("starter", writing))):
            parts = json.loads(path.read_text())["users"][0]["user"].values()
            (folder / who).write_bytes(b"".join(map(base64.b64decode, parts)))
            self.settings[who] = [str(folder / who)]

    @contextmanager
    def kube_router(self):
        words = [f"--kubeconfig={self.reader}", "--hostname-override=starter", "--enable-ipv6", "--health-port=0"]
        words += [
            "--run-router=false",
            "--run-service-proxy=false",
            "--service-cluster-ip-range=10.96.0.0/24,fd00::/112",
        ]
        with subprocess.Popen([self.program, *words]) as process:
            try:
                yield
            finally:
                process.kill()

    def pod(self, namespace, name="it", status=CREATING):
        metadata = {"namespace": namespace, "name": name, "labels": {"app": "shop"}}
        spec = {"nodeName": "starter", "containers": [{"name": "it", "image": "any"}]}
        self.server.apply(pod := {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
        assert self.report(pod, status)
        return self.api.get(path_of(pod))

    def policy(self, namespace, name="rules", **spec):
        kind = {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy"}
        self.server.apply({**kind, "metadata": {"namespace": namespace, "name": name}, "spec": spec})

    def report(self, pod, status):
        """Replace a pod's status as its kubelet would. Return whether the API has accepted that."""
        there = self.api.get(path_of(pod))
        code, answer = self.api.ask("update", f"{path_of(pod)}/status", {**there, "status": copy.deepcopy(status)})
        assert code == 200 or "This is expected" in answer["message"], answer
        return code == 200

    def published(self, pod):
        return [item["ip"] for item in self.api.get(path_of(pod))["status"].get("podIPs", ())]

    def request(self, pod, addresses, **settings):
        """Return the configuration and the arguments with which the runtime calls the plugin."""
        result = {"cniVersion": "1.0.0", "ips": [{"address": f"{address}/24"} for address in addresses[::-1]]}
        arguments = {f"K8S_POD_{key.upper()}": pod["metadata"][key] for key in ("namespace", "name", "uid")}
        return {**self.settings, "cniVersion": "1.0.0", "prevResult": result, **settings}, arguments

    def start(self, pod, addresses, **settings):
        pod_start_io.Start(*self.request(pod, addresses, **settings)).wait()

    def is_refused(self, pod, addresses, reason):
        """Assert that a pod never starts, and wait for this reason: admission policies change after a second."""

        def other_reason():
            with pytest.raises(pod_start_io.NotYet) as error:
                self.start(pod, addresses, seconds=0)
            return "" if reason in str(error.value) else str(error.value)

        assert wait_for(other_reason, 20, 0.1) == ""


@pytest.fixture(scope="module")
def node(api_server, tmp_path_factory):
    for address in HOST:
        ip("address", "add", address, "dev", "lo")
    found = Node(api_server, tmp_path_factory.mktemp("node"))
    yield found
    # Other tests share the server and the network namespace.
    for thing in OBJECTS:
        found.api.delete(thing)
    api_server.clean()
    for address in HOST:
        ip("address", "del", address, "dev", "lo")
    for family in ("ip", "ip6"):
        subprocess.run([f"{family}tables-restore"], input=b"*filter\nCOMMIT\n", check=True)


@pytest.fixture
def addresses():
    number = next(NUMBERS)
    return [f"10.244.0.{number}", f"fd00:10:244::{number}"]


@pytest.fixture
def impatient(monkeypatch):
    monkeypatch.setattr(pod_start_io, "ROUND_SECONDS", 0.1)


def test_a_pod_starts_when_its_rules_exist_and_its_successor_cannot_use_them(node, namespace, addresses, monkeypatch):
    # iptables cuts off comments with such names.
    node.policy(namespace, "n" * 253, podSelector={})
    pod = node.pod(namespace, "p" * 230)
    with node.kube_router():
        node.start(pod, addresses)
    assert node.published(pod) == addresses
    for family, address in zip(("ip", "ip6"), addresses, strict=True):
        assert f"-s {address}/" in subprocess.check_output([f"{family}tables", "-S", "KUBE-ROUTER-FORWARD"], text=True)

    monkeypatch.setattr(pod_start_io, "ROUND_SECONDS", 0.1)
    with pytest.raises(pod_start_io.NotYet, match="journalctl -u kube-router"):
        node.start(node.pod(namespace, "successor"), addresses, seconds=0)
    node.start(pod, addresses, seconds=0)
    node.policy(namespace, "newer", podSelector={})
    with pytest.raises(pod_start_io.NotYet, match="does not enforce newer"):
        node.start(pod, addresses, seconds=0)


@pytest.mark.parametrize(
    ("status", "accepted"),
    [
        (SANDBOX_READY, False),
        (RUNNING, False),
        ({**CREATING, "podIP": "10.244.0.250"}, False),
        ({**SANDBOX_READY, "podIP": "10.244.0.250"}, False),
        ({**RUNNING, "podIP": "10.244.0.250"}, True),
        ({**CREATING, "phase": "Failed"}, True),
    ],
    ids=["new sandbox", "no address", "old address", "old address in a new sandbox", "another sandbox", "ended"],
)
def test_an_outdated_report_cannot_take_the_address_away(node, namespace, addresses, impatient, status, accepted):
    node.policy(namespace, podSelector={})
    pod = node.pod(namespace)
    node.is_refused(pod, addresses, "kube-router does not enforce")
    assert node.report(pod, status) == accepted
    if not accepted:
        assert node.published(pod) == addresses
        # Once the kubelet knows the address, the status is all its own again.
        assert node.report(pod, {**RUNNING, "podIP": addresses[0]}) and node.report(pod, CREATING)


@pytest.mark.parametrize(
    ("in_own_namespace", "peer", "waits"),
    [
        (True, {"podSelector": {"matchLabels": {"app": "shop"}}}, True),
        (True, {"podSelector": {"matchLabels": {"app": "bank"}}}, False),
        (True, {"ipBlock": {"cidr": "10.0.0.0/8"}}, False),
        (False, {"podSelector": {}}, False),
        (False, {"namespaceSelector": {"matchLabels": {"team": "a"}}}, True),
        (False, {"namespaceSelector": {"matchLabels": {"team": "b"}}}, False),
    ],
)
def test_other_nodes_learn_of_a_pod_that_a_policy_admits(
    node, make_namespaces, addresses, impatient, in_own_namespace, peer, waits
):
    """kube-router is down, which must not stop a pod that no policy restricts."""
    own, other = make_namespaces(2, {"team": "a"})
    place = own if in_own_namespace else other
    node.policy(place, podSelector={"matchLabels": {"app": "database"}}, ingress=[{"from": [peer]}])
    node.start(pod := node.pod(own), addresses)
    node.server.kubectl("--namespace", place, "delete", "networkpolicy", "rules")
    assert node.published(pod) == (addresses if waits else [])


def test_the_first_report_of_the_kubelet_comes_first(node, namespace, addresses):
    node.policy(namespace, podSelector={})
    with pytest.raises(pod_start_io.NotYet, match="journalctl -u kubelet"):
        node.start(node.pod(namespace, status={"phase": "Pending"}), addresses, seconds=0)


def test_the_runtime_gets_its_result_back_or_a_reason(node, namespace, addresses):
    def call(**changes):
        settings, arguments = node.request(pod, addresses, **changes)
        variables = {
            "CNI_ARGS": ";".join(map("=".join, arguments.items())),
            "PYTHONPATH": str(ROLES.parent / "collections"),
        }
        command = [sys.executable, "-c", f"import sys, {pod_start_io.__name__} as it; sys.exit(it.main())"]
        done = subprocess.run(
            command, input=json.dumps(settings), env=variables, stdout=subprocess.PIPE, text=True, check=False
        )
        return done.returncode, json.loads(done.stdout)

    pod = node.pod(namespace)
    assert call() == (0, node.request(pod, addresses)[0]["prevResult"])
    code, error = call(server="https://127.0.0.1:1", seconds=0)
    assert (code, error["code"], "the API does not answer" in error["msg"]) == (1, 11, True)


def test_no_pod_with_a_policy_starts_without_the_admission_policy(node, namespace, addresses, impatient):
    node.policy(namespace, podSelector={})
    pod = node.pod(namespace)
    node.api.delete(OBJECTS[-1])
    try:
        node.is_refused(pod, addresses, "is not in effect. Run site.yml")
    finally:
        node.server.apply(OBJECTS[-1])
