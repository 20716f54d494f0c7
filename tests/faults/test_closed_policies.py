# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""NetworkPolicies hold from a pod's first packet. Each client connects once, as soon as it runs, and never retries.

With LAB_INVENTORY, the same tests run on another pod network, or with IPv6.
"""

import ipaddress
import itertools
import re
import threading
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

import pytest
from faults_lab import api_at, containers, wait_for
from kubernetes import client

INVENTORY = SHARED_LAB = "faults-defaults"
NUMBERS = itertools.count()
AT_ONCE = 10
FRIENDS = [{"podSelector": {}}, {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": "guest"}}}]
# No policy concerns the namespace "open". "guest" has none either, but "team" admits it.
POLICIES = {
    "closed": {"policyTypes": ["Ingress", "Egress"]},
    "team": {"policyTypes": ["Ingress", "Egress"], "ingress": [{"from": FRIENDS}], "egress": [{"to": FRIENDS}]},
}
# Prints how many connections to an address succeed within the given seconds.
KNOCK = """
import socket, sys, time
end, answered = time.monotonic() + float(sys.argv[2]), 0
while time.monotonic() < end:
    try:
        socket.create_connection((sys.argv[1], 8080), 0.1).close()
        answered += 1
    except OSError:
        pass
    time.sleep(0.02)
print(answered)
"""


class Pods:
    """Servers, and clients that connect to them."""

    def __init__(self, lab):
        self.nodes = lab.members("workers")
        self.api = api_at(lab, self.nodes[0])
        images = self.api.read_node(self.nodes[0]).status.images
        self.image = next(name for entry in images for name in entry.names or () if "agnhost" in name)
        for namespace in ("open", "guest", *POLICIES):
            self.api.create_namespace({"metadata": {"name": namespace}})
            wait_for("its account", lambda at=namespace: self.api.list_namespaced_service_account(at).items, 60, 0.2)
        for namespace, spec in POLICIES.items():
            policy = {"metadata": {"name": "rules"}, "spec": {"podSelector": {}, **spec}}
            client.NetworkingV1Api(self.api.api_client).create_namespaced_network_policy(namespace, policy)
        self.services = {namespace: self._serve(namespace) for namespace in ("open", "team")}

    def _serve(self, namespace):
        name = self.create(namespace, self.nodes[0], ["serve-hostname", "--port=8080"], restart="Always")
        spec = {"selector": {"name": name}, "ports": [{"port": 8080}], "ipFamilyPolicy": "PreferDualStack"}
        service = self.api.create_namespaced_service(namespace, {"metadata": {"name": "server"}, "spec": spec})
        self.wait(namespace, name, "Running")
        return [f"[{address}]:8080" if ":" in address else f"{address}:8080" for address in service.spec.cluster_ips]

    def create(self, namespace, node, arguments, restart="Never", **more):
        name = f"pod-{next(NUMBERS)}"
        container = {"name": "it", "image": self.image, "args": arguments, **more}
        container |= {"imagePullPolicy": "IfNotPresent", "terminationMessagePolicy": "FallbackToLogsOnError"}
        spec = {"nodeName": node, "restartPolicy": restart, "containers": [container]}
        self.api.create_namespaced_pod(namespace, {"metadata": {"name": name, "labels": {"name": name}}, "spec": spec})
        return name

    def status(self, namespace, name):
        return self.api.read_namespaced_pod(name, namespace).status

    def wait(self, namespace, name, *phases):
        wait_for(f"{namespace}/{name} is {phases}", lambda: self.status(namespace, name).phase in phases, 180, 0.3)
        return self.status(namespace, name)

    def client(self, namespace, node, target):
        return self.create(namespace, node, ["connect", "--timeout=3s", target])

    def outcome(self, namespace, name):
        ended = self.wait(namespace, name, "Succeeded", "Failed").container_statuses[0].state.terminated
        if ended.exit_code == 0:
            return "connected"
        # The kernel limits its refusals, so some are silent.
        return "denied" if re.match("REFUSED|TIMEOUT", ended.message or "") else f"{ended.reason}: {ended.message}"

    def connect(self, namespace, server, times, nodes=(), at_once=AT_ONCE):
        """Count the outcomes of new clients, on each node and with each address family in turn."""
        ways = itertools.cycle(itertools.product(nodes or self.nodes, self.services[server]))
        with ThreadPoolExecutor(at_once) as pool:
            found = Counter(
                pool.map(
                    lambda way: self.outcome(namespace, self.client(namespace, *way)), itertools.islice(ways, times)
                )
            )
        print(f"from {namespace} to {server}: {dict(found)}")
        return found

    def sandbox_seconds(self, node):
        """Return the mean time in which a node creates the sandbox of a pod without a policy, with its network."""

        def total():
            metrics = self.api.connect_get_node_proxy_with_path(node, "metrics")
            return float(re.search(r"kubelet_run_podsandbox_duration_seconds_sum\S* (\S+)", metrics)[1])

        before, begin = total(), time.monotonic()
        assert self.connect("open", "open", 6, [node], at_once=1) == {"connected": 6}
        print(f"from creation to the end: {(time.monotonic() - begin) / 6:.2f} s")
        return (total() - before) / 6


@pytest.fixture(scope="module")
def pods(lab):
    found = Pods(lab)
    wait_for("the Services", lambda: found.connect("open", "open", 6) == {"connected": 6}, 60)
    yield found
    for namespace in ("open", "guest", *POLICIES):
        found.api.delete_namespace(namespace)


@contextmanager
def restarting(lab):
    """Stop kube-router on all nodes for two seconds, again and again."""
    ended = threading.Event()

    def restart():
        while not ended.is_set():
            lab.each([*lab.nodes], "systemctl stop kube-router; sleep 2; systemctl start kube-router")
            ended.wait(5)

    with ThreadPoolExecutor(1) as pool:
        restarts = pool.submit(restart)
        try:
            yield
        finally:
            ended.set()
        restarts.result()


def test_no_first_connection_passes_a_policy(pods):
    assert pods.connect("closed", "open", 50) == {"denied": 50}


@pytest.mark.parametrize("namespace", ["team", "guest"])
def test_no_allowed_first_connection_is_refused(pods, namespace):
    assert pods.connect(namespace, "team", 12) == {"connected": 12}


def test_none_passes_while_kube_router_restarts(lab, pods):
    with restarting(lab):
        assert pods.connect("closed", "open", 50) == {"denied": 50}


def test_only_pods_with_a_policy_wait_while_kube_router_is_down(lab, pods):
    lab.ssh("node2", "systemctl stop kube-router")
    try:
        held = pods.client("closed", "node2", pods.services["open"][-1])
        assert pods.connect("open", "open", 1, ["node2"]) == {"connected": 1}
        assert pods.connect("guest", "team", 1, ["node2"]) == {"connected": 1}
        assert pods.status("closed", held).container_statuses[0].state.waiting
    finally:
        lab.ssh("node2", "systemctl start kube-router")
    assert pods.outcome("closed", held) == "denied"


def next_address(lab, node):
    return str(ipaddress.ip_address(lab.ssh(node, "cat /var/lib/cni/networks/plainkube/last_reserved_ip.0")) + 1)


def test_nobody_reaches_a_server_that_the_kubelet_has_not_reported_yet(lab, pods):
    """The hook delays the kubelet's report for longer than the 10 s after which it corrects a pod's status."""

    def answers_from_its_start(start):
        address = next_address(lab, "node3")
        with ThreadPoolExecutor(2) as pool:
            # A host may always reach its own pods.
            knocks = [pool.submit(lab.ssh, host, f"python3 - {address} 20", KNOCK) for host in ("node2", "node3")]
            name = start()
        wait_for("the pod", lambda: pods.status("closed", name).container_statuses[0].ready, 60)
        assert pods.status("closed", name).pod_ip == address
        return name, [int(answers.result()) > 0 for answers in knocks]

    def lose_sandbox():
        lab.ssh("node3", f"crictl stopp $(crictl pods --quiet --state ready --name '^{name}$')")
        return name

    serve, slow = ["serve-hostname", "--port=8080"], {"postStart": {"sleep": {"seconds": 12}}}
    name, answered = answers_from_its_start(lambda: pods.create("closed", "node3", serve, "Always", lifecycle=slow))
    assert answered == [False, True]
    assert answers_from_its_start(lose_sandbox)[1] == [False, True]


def test_turning_it_off_opens_the_gap_and_turning_it_on_restarts_nothing(lab, pods):
    before, running = lab.processes(), containers(lab)
    with_plugin = pods.sandbox_seconds("node2")
    lab.converge(extra={"kube_router_closed_until_known": False})
    print(f"sandbox without a policy: {pods.sandbox_seconds('node2'):.3f} s, with the plugin {with_plugin:.3f} s")
    assert pods.connect("closed", "open", 6)["connected"] > 0
    lab.converge(extra={"kube_router_closed_until_known": True})
    assert pods.connect("closed", "open", 6) == {"denied": 6}
    assert (lab.processes(), containers(lab)) == (before, running)
