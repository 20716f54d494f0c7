# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make bench-services: kube-proxy rules per host with 10 and 1,000 Services, and how soon a new Service responds.

All Services select the same two pods, so any growth is due to the Services. Every host polls a new Service's address
from before it is created until it responds. The "ports" column is the number of Service ports that a host has rules
for, including the cluster's own. The benchmark uses a temporary three-host lab, or the running lab given by
--inventory. The last line repeats the results as JSON.
"""

from __future__ import annotations

import contextlib
import json
import statistics
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(CHECKOUT / path) for path in ("collections", "tests/bench", "extensions/lab")]

from ansible_collections.plainkube.cluster.plugins.module_utils._explain import proxy_rules  # noqa: E402
from bench import measured_in_a_lab  # noqa: E402
from plainkube_lab.access import installing, ssh_command  # noqa: E402
from plainkube_lab.cli import read_inventory  # noqa: E402

NAMESPACE = "bench-services"
IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.66.1"
PORT = 8080
SIZES = (10, 1000)
NEW_SERVICES = 10
# Kubernetes assigns the first 256 addresses of a large range last, so the other Services do not get these.
FIRST_ADDRESS = 100
WAIT_SECONDS = 180
# Limit per Service port with two endpoints. kube-proxy 1.37 needs one rule; 1.35 needs seven.
RULES_FOR_EACH_AT_MOST = 7
LABELS = {"app": "bench"}


class Cluster:
    """A lab's hosts: the first one has kubectl, the nodes have kube-proxy."""

    def __init__(self, folder: Path) -> None:
        hosts = read_inventory(folder).nodes
        self.first = hosts[0]
        names = self.kubectl("get nodes -o jsonpath={.items[*].metadata.name}").split()
        self.nodes = [host for host in hosts if host.name in names]
        for host in {self.first, *self.nodes}:
            self.run(host, installing("curl"))
        api = self.kubectl("get service kubernetes -o jsonpath={.spec.clusterIP}")
        self.network = ".".join(api.split(".")[:2])

    def run(self, host: Any, command: str, text: str = "") -> str:
        """Run a command on the host and return its output. Exit if it fails."""
        done = subprocess.run(
            ssh_command(host, command), input=text, capture_output=True, text=True, timeout=WAIT_SECONDS, check=False
        )
        if done.returncode != 0:
            sys.exit(f"{command}\n{done.stdout[-2000:]}\n{done.stderr[-2000:]}")
        return done.stdout

    def kubectl(self, words: str, text: str = "") -> str:
        """Run kubectl and return its output."""
        return self.run(self.first, f"kubectl --kubeconfig=/etc/kubernetes/admin.conf {words}", text)

    def rules(self, host: Any) -> proxy_rules.Counts:
        """Return a breakdown of kube-proxy's rules on a host."""
        listing = json.loads(self.run(host, "nft -j -t list table ip kube-proxy"))
        return proxy_rules.count(proxy_rules.Table(listing))


def service(name: str, address: str = "") -> dict[str, Any]:
    spec = {"selector": LABELS, "ports": [{"port": 80, "targetPort": PORT}]}
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"namespace": NAMESPACE, "name": name},
        "spec": {**spec, **({"clusterIP": address} if address else {})},
    }


def pods() -> list[dict[str, Any]]:
    """Return the namespace and the Deployment of the two pods that back all Services."""
    container = {
        "name": "web",
        "image": IMAGE,
        "imagePullPolicy": "IfNotPresent",
        "args": ["netexec", f"--http-port={PORT}", "--udp-port=-1"],
        "readinessProbe": {"httpGet": {"path": "/hostname", "port": PORT}, "periodSeconds": 1},
    }
    spec = {"containers": [container], "terminationGracePeriodSeconds": 1, "tolerations": [{"operator": "Exists"}]}
    template = {"metadata": {"labels": LABELS}, "spec": spec}
    deployment = {"replicas": 2, "selector": {"matchLabels": LABELS}, "template": template}
    return [
        {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": NAMESPACE}},
        {
            "apiVersion": "apps/v1",
            "kind": "Deployment",
            "metadata": {"namespace": NAMESPACE, "name": "web"},
            "spec": deployment,
        },
    ]


def listed(items: list[dict[str, Any]]) -> str:
    return json.dumps({"apiVersion": "v1", "kind": "List", "items": items})


@contextlib.contextmanager
def running(cluster: Cluster) -> Iterator[None]:
    """Run the backend pods, and delete their namespace on exit."""
    try:
        cluster.kubectl("apply -f -", listed(pods()))
        cluster.kubectl(f"-n {NAMESPACE} rollout status deployment/web --timeout={WAIT_SECONDS - 10}s")
        yield
    finally:
        cluster.kubectl(f"delete namespace {NAMESPACE} --ignore-not-found --wait=false")


def wait_for_rules(cluster: Cluster, services: int) -> dict[str, proxy_rules.Counts]:
    """Wait until every node has chains for this many benchmark Services, and return each node's rule counts."""
    end = time.monotonic() + WAIT_SECONDS
    found: dict[str, proxy_rules.Counts] = {}
    for host in cluster.nodes:
        while True:
            listing = cluster.run(host, f"nft list chains ip | grep -c 'chain service-.*-{NAMESPACE}/' || true")
            if int(listing) >= services:
                break
            if time.monotonic() > end:
                sys.exit(f"{host.name} has {listing.strip()} of {services} Services after {WAIT_SECONDS} s")
            time.sleep(1)
        found[host.name] = cluster.rules(host)
    return found


def first_answers(cluster: Cluster, number: int) -> dict[str, float]:
    """Create a Service and return the milliseconds until it first responded on each node."""
    address = f"{cluster.network}.0.{FIRST_ADDRESS + number}"
    asking = f"echo asking; until curl -sf -m 0.5 -o /dev/null http://{address}/hostname; do sleep 0.02; done; echo"
    answered: dict[str, float] = {}

    def follow(name: str, process: subprocess.Popen[str]) -> None:
        assert process.stdout is not None
        process.stdout.readline()
        answered[name] = time.monotonic()

    processes = {
        host.name: subprocess.Popen(ssh_command(host, asking), stdout=subprocess.PIPE, text=True)
        for host in cluster.nodes
    }
    for process in processes.values():
        assert process.stdout is not None
        process.stdout.readline()
    threads = [threading.Thread(target=follow, args=item) for item in processes.items()]
    for thread in threads:
        thread.start()
    begun = create(cluster, service(f"new-{number}", address))
    for thread in threads:
        thread.join(WAIT_SECONDS)
    for process in processes.values():
        process.kill()
        process.wait()
    return {name: (at - begun) * 1000 for name, at in answered.items()}


def create(cluster: Cluster, thing: dict[str, Any]) -> float:
    """Create a Service and return when the request was sent. Uses curl: kubectl's startup would double the result."""
    own = cluster.first.address
    command = (
        "body=$(cat); echo asking; curl -sf -o /dev/null -X POST -H 'Content-Type: application/json' --data \"$body\" "
        "--cacert /etc/kubernetes/pki/ca.crt --cert /etc/kubernetes/pki/admin.crt --key /etc/kubernetes/pki/admin.key "
        f"https://{own}:6443/api/v1/namespaces/{NAMESPACE}/services"
    )
    with subprocess.Popen(
        ssh_command(cluster.first, command), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as process:
        assert process.stdin is not None
        assert process.stdout is not None
        process.stdin.write(json.dumps(thing))
        process.stdin.close()
        process.stdout.readline()
        begun = time.monotonic()
    if process.returncode != 0:
        sys.exit(f"the API refused {thing['metadata']['name']}")
    return begun


def measure(cluster: Cluster) -> dict[str, Any]:
    """Run all measurements and return the results."""
    figures: dict[str, Any] = {"hosts": [host.name for host in cluster.nodes], "sizes": {}}
    made = 0
    with running(cluster):
        for size in SIZES:
            print(f"{size} Services", flush=True)
            begin = time.monotonic()
            cluster.kubectl("create -f -", listed([service(f"service-{number}") for number in range(made, size)]))
            counts = wait_for_rules(cluster, size)
            seconds = time.monotonic() - begin
            made = size
            round_number = len(figures["sizes"])
            times = [first_answers(cluster, NEW_SERVICES * round_number + number) for number in range(NEW_SERVICES)]
            figures["sizes"][size] = {
                "seconds_until_all_have_them": round(seconds, 1),
                "rules": {name: count.rules for name, count in counts.items()},
                "chains": {name: count.chains for name, count in counts.items()},
                "fixed_rules": {name: count.kinds[""][1] for name, count in counts.items()},
                "ports": {name: count.ports for name, count in counts.items()},
                "new_service_milliseconds": {
                    host.name: {
                        "median": round(statistics.median(found[host.name] for found in times)),
                        "slowest": round(max(found[host.name] for found in times)),
                    }
                    for host in cluster.nodes
                },
            }
    few, many = (figures["sizes"][size] for size in SIZES)
    name = cluster.nodes[0].name
    more = {key: many[key][name] - few[key][name] for key in ("rules", "ports")}
    figures["rules_for_each_service"] = round(more["rules"] / more["ports"], 2)
    return figures


def table(figures: dict[str, Any]) -> str:
    """Format the results as a table."""
    lines = [
        f"{'Services':>8s}  {'host':10s} {'rules':>6s} {'chains':>7s} {'fixed':>6s} {'ports':>6s}"
        "   new Service: median, slowest"
    ]
    for size, found in figures["sizes"].items():
        for host in figures["hosts"]:
            new = found["new_service_milliseconds"][host]
            lines.append(
                f"{size:8d}  {host:10s} {found['rules'][host]:6d} {found['chains'][host]:7d}"
                f" {found['fixed_rules'][host]:6d} {found['ports'][host]:6d}"
                f"   {new['median']:12d} ms {new['slowest']:7d} ms"
            )
    lines.append(f"rules for each Service with two endpoints: {figures['rules_for_each_service']}")
    return "\n".join(lines)


def main() -> int:
    """Run the benchmark on a temporary or given lab. Fail if there are too many rules per Service."""
    figures = measured_in_a_lab(__doc__, 3, lambda hosts: measure(Cluster(hosts)), table)
    if figures["rules_for_each_service"] > RULES_FOR_EACH_AT_MOST:
        print(f"more than {RULES_FOR_EACH_AT_MOST} rules for each Service", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
