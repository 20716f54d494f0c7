# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Migrates from ingress-nginx as docs/ingress-migration.md describes, under load from clients that never retry.

ingress-nginx is not available here. Debian's nginx on another host simulates it, configured from the same Ingresses as
the ingress-nginx template would do (ingress_nginx_rules.py), but without Lua and reloads.
"""

from __future__ import annotations

import http.client
import json
import time
from collections import Counter
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import leaving_ingress_nginx as leaving
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import NGINX
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from faults_lab import FOLDER, Lab, wait_for
from ingress_changes import NAME, REPLICAS, STEADY_SECONDS, Authority, load, status_of
from ingress_cluster import CODE, MANAGER, NAMESPACE, Cluster
from ingress_nginx_rules import Rules
from ingress_processes import program as found_program
from playbook_output import description

OLD_HOST, NEW_HOST, EDGE = "alpha", "beta", "front"
OLD_CLASS, OWN_CLASS = "nginx", "traefik"
OWN_NAME = f"own.{NAME}"
PODS_PORT = 8081
MORE_REPLICAS = 6
# Number of requests sent to find out which controller responds.
ASKED = 100
# Files of the nginx that simulates the old controller.
STAND_IN = Path("/var/lib/stand-in")
# The first port of the backend pod for the Ingresses in old-ingresses.yml.
FIRST_PORT = 8100
SWITCH_SECONDS = 0.5


class Leaving(Cluster):
    """The application, with Ingresses whose class selects the controller. TLS terminates at the edge."""

    def add_route(self, name: str) -> None:
        """Add an Ingress of the old class."""
        self._route(name, OLD_CLASS, name)

    def add_own_route(self) -> None:
        """Add an Ingress of Traefik's own class, with an extra host name that shows when it is being served."""
        self._route(OWN_NAME, OWN_CLASS, NAME, OWN_NAME)

    def _route(self, title: str, ingress_class: str, *names: str) -> None:
        backend = {"service": {"name": "app", "port": {"name": "http"}}}
        paths = {"paths": [{"path": "/", "pathType": "Prefix", "backend": backend}]}
        rules = [{"host": name, "http": paths} for name in names]
        spec = {"ingressClassName": ingress_class, "rules": rules}
        # The load generator uses long uploads and streams.
        notes = {NGINX + "proxy-body-size": "0", NGINX + "proxy-read-timeout": "3600"}
        self._apply("networking.k8s.io/v1", "Ingress", title, metadata={"annotations": notes}, spec=spec)

    def add_old_sites(self, files: Mapping[str, bytes]) -> None:
        """Add the Ingresses in old-ingresses.yml, with one backend pod for all of them."""
        where, selector = leaving.NAMESPACE, {"app": "teller"}
        labels = {"pod-security.kubernetes.io/enforce": "privileged"}
        self._apply("v1", "Namespace", where, metadata={"labels": labels})
        code = {path.name: path.read_text() for path in sorted(CODE.glob("*.py"))}
        self._apply("v1", "ConfigMap", "code", where, data=code)
        ports = {name: FIRST_PORT + number for number, name in enumerate(leaving.services())}
        for name, port in ports.items():
            self.api.apply(leaving.service(name, port, selector=selector), MANAGER)
        self.api.apply(leaving.service(leaving.EMPTY, FIRST_PORT), MANAGER)
        pod = self._pod()
        (container,) = pod["containers"]
        container["command"] = ["/usr/bin/python3", "-m", "plainkube_load.teller"]
        container["args"] = [f"{name}={port}" for name, port in ports.items()]
        container["ports"] = []
        container["readinessProbe"] = {"tcpSocket": {"port": max(ports.values())}, "periodSeconds": 1}
        template = {"metadata": {"labels": selector}, "spec": pod}
        spec = {"replicas": 1, "selector": {"matchLabels": selector}, "template": template}
        self._apply("apps/v1", "Deployment", "teller", where, spec=spec)
        address = self.addresses()[f"{where}/members"]
        for thing in (*leaving.secrets(files), *leaving.ingresses(address)):
            self.api.apply(thing, MANAGER)

    def addresses(self) -> dict[str, str]:
        """Return the address of each Service that has pods."""
        return {
            f"{service['metadata']['namespace']}/{service['metadata']['name']}": f"{service['spec']['clusterIP']}:80"
            for service in self.api.list(RESOURCES["Service"].path())
            if service["spec"].get("selector")
        }

    def stand_in(self) -> str:
        """Return nginx's configuration for all Ingresses of the old class."""
        things = [
            thing
            for thing in self.api.list(RESOURCES["Ingress"].path())
            if thing["spec"].get("ingressClassName") == OLD_CLASS
        ]
        return Rules(things, self.addresses(), STAND_IN).render(80, 443, user="root")


class Move:
    """The lab with the application, and helpers to split its traffic between the two controllers."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self.lab = lab
        self.authority = Authority(folder)
        self.files = {"certificate": folder / "edge.crt", "key": folder / "edge.key"}
        for file, content in zip(self.files.values(), self.authority.issue(), strict=True):
            file.touch(mode=0o600)
            file.write_bytes(content)
        self.old, self.new, edge = (lab.nodes[name].address for name in (OLD_HOST, NEW_HOST, EDGE))
        self.targets = [f"http://{edge}:80", f"https://{edge}:443"]
        self.pods = f"http://{edge}:{PODS_PORT}"

    def services(self, **backends: Any) -> dict[str, Any]:
        """Return the edge's HTTP and HTTPS services for these backends."""
        web = {"kind": "http", "balance": "roundrobin", "backend_port": 80, **backends}
        certificates = [{name: str(file) for name, file in self.files.items()}]
        return {
            "plainkube_edge_services": [
                {"name": "web", "port": 80, **web},
                {"name": "web-tls", "port": 443, "certificates": certificates, **web},
            ]
        }

    def shared(self, old: int, new: int) -> dict[str, Any]:
        """Return edge services that split requests between the controllers by these weights."""
        shares = [{"address": self.old, "weight": old}, {"address": self.new, "weight": new}]
        return self.services(backends="addresses", shares=shares)

    def serve_old(self, configuration: str) -> None:
        """Start or restart the nginx that simulates the old controller."""
        self.lab.send(OLD_HOST, configuration.encode(), f"{STAND_IN}/nginx.conf")
        self.lab.ssh(OLD_HOST, "systemctl stop stand-in", fatal=False)
        command = f"{STAND_IN}/nginx -p {STAND_IN} -c {STAND_IN}/nginx.conf"
        self.lab.ssh(OLD_HOST, f"systemd-run --quiet --collect --unit=stand-in {command}")

    def turn(self, services: dict[str, Any]) -> None:
        """Reconfigure the edge with these services."""
        self.lab.converge("--limit", EDGE, extra=services)

    def answered(self) -> Counter[str]:
        """Send requests to the edge and count the responses per controller, based on the Server header."""
        found: Counter[str] = Counter()
        for _number in range(ASKED):
            connection = http.client.HTTPConnection(self.targets[0].partition("//")[2], timeout=5)
            connection.request("GET", "/echo/who", headers={"Host": NAME, "Connection": "close"})
            answer = connection.getresponse()
            assert answer.status == 200
            found["old" if (answer.getheader("Server") or "").startswith("nginx") else "new"] += 1
            connection.close()
        return found


@pytest.fixture(scope="module")
def move(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Move]:
    """A cluster with Traefik alongside the old controller, and an edge that sends all traffic to the old one."""
    lab = Lab(FOLDER / "inventories/faults-leaving")
    lab.renew()
    found = Move(lab, tmp_path_factory.mktemp("move"))
    lab.converge(extra=found.shared(100, 0))
    yield found
    lab.lab("destroy")


@pytest.fixture(scope="module")
def cluster(move: Move) -> Iterator[Leaving]:
    """The application, served by the old controller's stand-in and by Traefik."""
    found = Leaving("leaving", description(move.lab.inventory), False)
    # The IngressClass that ingress-nginx would have installed.
    old_class = {"metadata": {"name": OLD_CLASS}, "spec": {"controller": "k8s.io/ingress-nginx"}}
    found.api.apply({"apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", **old_class}, MANAGER)
    # The edge has no working backend until nginx is configured for the Ingress.
    found.edge_requests = []
    found.begin(move.authority.issue())
    files = leaving.files()
    found.add_old_sites(files)
    move.lab.ssh(OLD_HOST, f"mkdir -p -m 700 {STAND_IN}")
    for name, content in {"nginx": Path(found_program("nginx")).read_bytes(), **files}.items():
        move.lab.send(OLD_HOST, content, str(STAND_IN / name))
    move.lab.ssh(OLD_HOST, f"chmod 700 {STAND_IN}/nginx")
    move.serve_old(found.stand_in())
    wait_for("the edge passes requests on", lambda: status_of(move.targets[0], NAME) == 200, 60)
    yield found


def test_an_old_controller_is_left_and_taken_back_without_a_lost_request(
    move: Move, cluster: Leaving, tmp_path: Path
) -> None:
    # 1. Audit the existing Ingresses.
    report = tmp_path / "ingresses.json"
    move.lab.converge(playbook="playbooks/audit_ingress.yml", extra={"ingress_audit_report_json": str(report)})
    assert NAME in report.read_text()
    # 4. Check that both controllers respond before the new one gets any traffic.
    assert [status_of(f"http://{host}:80", NAME) for host in (move.old, move.new)] == [200, 200]
    assert move.answered() == {"old": ASKED}
    # 5. Shift traffic by weight, including a rollback.
    with load(move.targets, move.authority.file) as run:
        time.sleep(STEADY_SECONDS)
        for words, old, new in (
            ("10 of 100 to Traefik", 90, 10),
            ("all to Traefik", 0, 100),
            ("all back", 100, 0),
            ("all to Traefik again", 0, 100),
        ):
            run.phase(words)
            move.turn(move.shared(old, new))
            answered = move.answered()
            assert bool(answered["old"]) == bool(old), answered
            assert bool(answered["new"]) == bool(new), answered
            assert answered["new"] < ASKED / 2 or new == 100, answered
        # Traefik only, with the ready backends discovered through the API.
        run.phase("the cluster's ingress hosts")
        move.turn(move.services())
        assert move.answered() == {"new": ASKED}
        # 6. Switch to Traefik's own class: create the new Ingress, then delete the old one.
        run.phase("Traefik's own class")
        cluster.add_own_route()
        wait_for("Traefik serves the new Ingress", lambda: status_of(f"http://{move.new}:80", OWN_NAME) == 200, 60)
        cluster.remove_route(NAME)
        # Give Traefik time to see the deletion.
        time.sleep(2 * STEADY_SECONDS)
        figures = run.stop()
    print(json.dumps(figures))
    assert move.answered() == {"new": ASKED}
    assert all(figures["phases"][number]["kinds"]["post"]["done"] for number in range(len(figures["phases"])))
    assert figures["failed"] == 0, figures["samples"]


def test_ingresses_of_all_kinds_answer_as_before_or_as_announced(move: Move, cluster: Leaving, tmp_path: Path) -> None:
    old, new = ((host, (80, 443)) for host in (move.old, move.new))

    def wait_for_answers(*hosts: str) -> None:
        for host in hosts:
            wait_for(
                f"{host} serves", lambda host=host: status_of(f"http://{host}:80", "plain.example.org") == 200, 120
            )

    wait_for_answers(move.old, move.new)
    before = leaving.answers(*old)

    def audit() -> dict[str, Any]:
        file = tmp_path / "ingresses.json"
        # Clients of these sites connect directly to the controller that DNS points to.
        options = {"ingress_audit_report_json": str(file), "ingress_audit_in_front": "nothing"}
        move.lab.converge(playbook="playbooks/audit_ingress.yml", extra=options)
        found: dict[str, Any] = json.loads(file.read_text())
        return found

    commands = leaving.corrections(audit())
    move.lab.ssh(OLD_HOST, "KUBECONFIG=/etc/kubernetes/admin.conf bash -eu", text=commands)
    # The corrections must not change the old controller's responses.
    move.serve_old(cluster.stand_in())
    wait_for_answers(move.old)
    assert leaving.answers(*old) == before
    # By now, Traefik has picked up the corrections.
    after = leaving.answers(*new)
    assert leaving.faults(before, after, audit()) == []
    clients = leaving.Clients(old, before, after)
    clients.switch(new, SWITCH_SECONDS)
    print(f"{clients.asked} requests while {len(leaving.entries())} Ingresses moved, {len(clients.lost)} lost")
    assert clients.asked > len(before)
    assert clients.lost == []


def test_pods_that_the_edge_reaches_by_itself_come_and_go_without_a_lost_request(move: Move, cluster: Leaving) -> None:
    nodes = cluster.api.list(RESOURCES["Node"].path())
    for node in nodes:
        address = move.lab.nodes[node["metadata"]["name"]].address
        move.lab.ssh(EDGE, f"ip route replace {node['spec']['podCIDR']} via {address}")
    services = move.services()
    service = {"backends": "cluster_service", "service": f"{NAMESPACE}/app", "service_port": "http", "reach": "pods"}
    services["plainkube_edge_services"] += [{"name": "pods", "kind": "http", "port": PODS_PORT, **service}]
    move.turn(services)
    wait_for("pods answer", lambda: status_of(move.pods, NAME) == 200, 60)
    with load([move.pods], move.authority.file) as run:
        time.sleep(STEADY_SECONDS)
        run.phase("more pods")
        cluster.scale(MORE_REPLICAS)
        run.phase("all rolled")
        cluster.generation += 1
        cluster.scale(MORE_REPLICAS)
        status = json.loads(move.lab.ssh(EDGE, "cat /run/edge-backends/status.json"))
        run.phase("fewer pods")
        cluster.scale(REPLICAS)
        figures = run.stop()
    print(json.dumps(figures))
    pods = {
        f"{pod['status']['podIP']}:8080"
        for pod in cluster.api.list(RESOURCES["Pod"].path(NAMESPACE))
        if not pod["metadata"].get("deletionTimestamp")
    }
    ready = {name for name, state in status["backends"]["pods"]["servers"].items() if state == "ready"}
    assert len(ready) == MORE_REPLICAS
    assert pods < ready
    assert figures["failed"] == 0, figures["samples"]
