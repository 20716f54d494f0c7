#!/usr/bin/env python3
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make scale: measure a cluster of realistic size, with 80 hollow nodes and 4,000 pods (NODES=..., PODS=...).

Hollow nodes are kubelets that only pretend to run containers (hollow_nodes.py). They run on the lab's three hosts and
reach the API through the local proxies, like real kubelets. Everything is measured before they join and again with all
pods running. The benchmark uses a temporary three-host lab, or the running lab given by --inventory. The last line
repeats the results as JSON.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / path) for path in ("collections", "tests/bench", "extensions/lab")]

import hollow_nodes  # noqa: E402
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.metrics import Histogram, read_metrics  # noqa: E402
from bench import measured_in_a_lab, play  # noqa: E402
from bench_services import Cluster, listed  # noqa: E402
from plainkube_lab.access import installing, ssh_command  # noqa: E402

NODES = int(os.environ.get("NODES") or 80)
PODS = int(os.environ.get("PODS") or 4000)
NAMESPACE = "bench-scale"
PODS_OF_A_DEPLOYMENT = 100
PATIENCE_SECONDS = 3600
# MiB for each of the lab's hosts: a third of the hollow nodes, 60 MiB each, and the control plane with all pods.
HOST_MEMORY = 3072 + 20 * NODES + PODS // 4
# The kernel truncates process names to 15 characters.
PROCESSES = (
    "kube-apiserver", "etcd", "kube-controller", "kube-scheduler", "haproxy", "kubelet", "kube-proxy", "kube-router",
    "containerd",
)  # fmt: skip
REQUESTS = re.compile(r'apiserver_request_duration_seconds_bucket\{(.*),le="([^"]+)"\} (\S+)')
READS, LISTS, WRITES = {"GET"}, {"LIST"}, {"POST", "PUT", "PATCH", "APPLY", "DELETE"}


def wait(is_true: Callable[[], bool], what: str) -> float:
    """Wait until the condition is true and return the elapsed seconds. Exit on timeout."""
    begin = time.monotonic()
    while not is_true():
        if time.monotonic() - begin > PATIENCE_SECONDS:
            sys.exit(f"after {PATIENCE_SECONDS} s still not: {what}")
        time.sleep(0.2)
    return round(time.monotonic() - begin, 1)


# --- Nodes and pods ---------------------------------------------------------------------------------------------------


@contextmanager
def hollow(cluster: Cluster, count: int = NODES) -> Iterator[float]:
    """Start `count` hollow nodes and yield the seconds until all were ready. Remove them on exit."""
    version = json.loads(cluster.kubectl("version -o json"))["serverVersion"]["gitVersion"]
    program = hollow_nodes.kubemark(version.lstrip("v"))
    try:
        for place, host in enumerate(cluster.nodes):
            target = f"cat > {hollow_nodes.PROGRAM} && chmod 0755 {hollow_nodes.PROGRAM}"
            with program.open("rb") as stream:
                subprocess.run(ssh_command(host, target), stdin=stream, check=True)
            cluster.run(host, hollow_nodes.start_command(list(range(place, count, len(cluster.nodes)))))
        conditions = """-o 'jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}'"""
        ready = f"get nodes -l {hollow_nodes.MARK} {conditions}"
        yield wait(lambda: cluster.kubectl(ready).split().count("True") == count, f"{count} hollow nodes are ready")
    finally:
        for host in cluster.nodes:
            cluster.run(host, hollow_nodes.STOP_COMMAND)
        cluster.kubectl(f"delete nodes -l {hollow_nodes.MARK} --wait=false")


def deployment(name: str, replicas: int) -> dict[str, Any]:
    """Return a Deployment whose pods run only on hollow nodes."""
    labels = {"app": name}
    spec = {
        "containers": [{"name": "pause", "image": "registry.k8s.io/pause:3.10.2"}],
        "nodeSelector": {hollow_nodes.MARK: "true"},
        "tolerations": [{"key": hollow_nodes.MARK, "operator": "Exists"}],
        "terminationGracePeriodSeconds": 0,
    }
    return {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "metadata": {"namespace": NAMESPACE, "name": name},
        "spec": {
            "replicas": replicas,
            "selector": {"matchLabels": labels},
            "template": {"metadata": {"labels": labels}, "spec": spec},
        },
    }


def deploy(cluster: Cluster, things: list[dict[str, Any]]) -> float:
    """Create Deployments and return the seconds until all their pods were ready."""
    wanted = sum(thing["spec"]["replicas"] for thing in things)
    cluster.kubectl("create -f -", listed(things))
    names = " ".join(thing["metadata"]["name"] for thing in things)
    counts = f"-n {NAMESPACE} get deployments {names} -o 'jsonpath={{..status.readyReplicas}}'"
    return wait(lambda: sum(map(int, cluster.kubectl(counts).split())) == wanted, f"{wanted} pods are ready")


# --- Figures ----------------------------------------------------------------------------------------------------------


def requests(pages: list[str], verbs: set[str]) -> Histogram:
    """Return the API servers' latency histogram for these verbs, excluding watches."""
    buckets: dict[float, float] = {}
    for page in pages:
        for labels, bound, count in REQUESTS.findall(page):
            verb = re.search(r'verb="([^"]*)"', labels)
            if verb and verb[1] in verbs:
                buckets[float(bound)] = buckets.get(float(bound), 0) + float(count)
    return Histogram(tuple(sorted(buckets.items())))


def memory(cluster: Cluster) -> dict[str, int]:
    """Return the resident memory in MiB by process name, taking the maximum over all hosts."""
    found: dict[str, int] = {}
    for host in cluster.nodes:
        used = dict.fromkeys(PROCESSES, 0)
        for line in cluster.run(host, "ps -eo rss=,comm=").splitlines():
            size, name = line.split(maxsplit=1)
            if name in used:
                used[name] += int(size)
        found = {name: max(found.get(name, 0), size // 1024) for name, size in used.items()}
    return found


def connections(cluster: Cluster) -> dict[str, int]:
    """Return how many connections the nodes' proxies keep to each API server."""
    found: dict[str, int] = {host.address: 0 for host in cluster.nodes}
    for host in cluster.nodes:
        for line in cluster.run(host, "ss -Htnp state established dport = :6443").splitlines():
            server = line.split()[3].rpartition(":")[0]
            if "haproxy" in line and server in found:
                found[server] += 1
    return found


def pages(cluster: Cluster) -> list[str]:
    """Return the metrics of every API server."""
    command = "kubectl --kubeconfig=/etc/kubernetes/admin.conf get --raw /metrics"
    return [cluster.run(host, command) for host in cluster.nodes]


def runs(hosts: Path) -> dict[str, float]:
    """Time playbooks that change nothing. Verification skips hollow nodes, whose pods support neither logs nor exec."""
    audit = {"workload_audit_fail_on": "never", "plainkube_foreign_variables": ["workload_audit_fail_on"]}
    options = ["-e", json.dumps({"__verify_left_out": hollow_nodes.names(NODES), **audit})]
    return {
        name: round(play(hosts, playbook, *options)[0], 1)
        for name, playbook in (
            ("site", "site.yml"),
            ("verify", "playbooks/verify_cluster.yml"),
            ("audit_workloads", "playbooks/audit_workloads.yml"),
            ("audit_ingress", "playbooks/audit_ingress.yml"),
        )
    }


def state(cluster: Cluster, hosts: Path, before: list[str] | None = None) -> dict[str, Any]:
    """Return the cluster's current measurements. before: the API servers' metrics at the start of the load."""
    now = pages(cluster)
    latency = {}
    for name, verbs in (("get", READS), ("list", LISTS), ("write", WRITES)):
        seen = requests(now, verbs)
        seen = seen.since(requests(before, verbs)) if before else seen
        latency[name] = round(seen.quantile(0.99) * 1000, 1)
    for host in cluster.nodes:
        cluster.run(host, installing("curl"))
    members = [read_metrics(cluster.run(host, "curl -s http://127.0.0.1:2381/metrics")) for host in cluster.nodes]
    disks = {name: max(member.disk[name].quantile(0.99) for member in members) for name in members[0].disk}
    return {
        "api_p99_milliseconds": latency,
        "etcd_p99_milliseconds": {name.split("_")[2]: round(seconds * 1000, 1) for name, seconds in disks.items()},
        "etcd_mebibytes": round(max(member.size for member in members) / 1024 / 1024),
        "memory_mebibytes": memory(cluster),
        "connections": connections(cluster),
        "run_seconds": runs(hosts),
    }


def measure(hosts: Path) -> dict[str, Any]:
    """Run all measurements and return the results."""
    cluster = Cluster(hosts)
    print("The empty cluster", flush=True)
    figures: dict[str, Any] = {"nodes": NODES, "pods": PODS, "empty": state(cluster, hosts)}
    before = pages(cluster)
    print(f"{NODES} hollow nodes", flush=True)
    with hollow(cluster) as seconds:
        figures["seconds_until_nodes_are_ready"] = seconds
        cluster.kubectl(f"create namespace {NAMESPACE}")
        try:
            sizes = [min(PODS_OF_A_DEPLOYMENT, PODS - begin) for begin in range(0, PODS, PODS_OF_A_DEPLOYMENT)]
            print(f"{PODS} pods", flush=True)
            things = [deployment(f"load-{number}", size) for number, size in enumerate(sizes)]
            figures["seconds_until_pods_are_ready"] = deploy(cluster, things)
            figures["seconds_for_100_more_pods"] = deploy(cluster, [deployment("more", 100)])
            figures["full"] = state(cluster, hosts, before)
        finally:
            cluster.kubectl(f"delete namespace {NAMESPACE} --wait=false")
    return figures


def table(figures: dict[str, Any]) -> str:
    """Format the results as a table."""
    lines = [f"{'':34s} {'empty':>9s} {str(figures['nodes']) + ' nodes':>9s}"]
    for group, unit in (
        ("api_p99_milliseconds", "ms"),
        ("etcd_p99_milliseconds", "ms"),
        ("memory_mebibytes", "MiB"),
        ("connections", ""),
        ("run_seconds", "s"),
    ):
        title = group.rpartition("_")[0].replace("_", " ") or group
        for name, value in figures["full"][group].items():
            lines.append(f"{title + ' ' + name:34s} {figures['empty'][group][name]:9} {value:9} {unit}".rstrip())
    lines.append(
        f"{'etcd database':34s} {figures['empty']['etcd_mebibytes']:9} {figures['full']['etcd_mebibytes']:9} MiB"
    )
    lines += [
        f"{figures['nodes']} nodes were ready after {figures['seconds_until_nodes_are_ready']} s",
        f"{figures['pods']} pods were ready after {figures['seconds_until_pods_are_ready']} s",
        f"a deployment of 100 more pods took {figures['seconds_for_100_more_pods']} s",
    ]
    return "\n".join(lines)


if __name__ == "__main__":
    measured_in_a_lab(__doc__, 3, measure, table, lab_memory=HOST_MEMORY)
