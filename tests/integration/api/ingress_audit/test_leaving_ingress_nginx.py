# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A migration from ingress-nginx to Traefik as a user does it: audit, apply the fixes, and compare the responses.

nginx emulates ingress-nginx; see ingress_nginx_rules.py. tests/faults/test_leaving_ingress_nginx.py does the same
on a cluster, under client traffic.
"""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import leaving_ingress_nginx as leaving
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import (
    ingress_annotations,
    ingress_rules,
    report_template,
)
from api_servers import ApiServer, artifacts
from ingress_nginx_rules import Rules
from module_runs import run_module
from moved_ingresses import CLASS
from nginx_process import IngressNginx
from plainkube_load.teller import Teller, serve
from server_ports import free_port
from traefik_process import Traefik, get, until

pytestmark = pytest.mark.long


def old_controller(server: ApiServer, addresses: dict[str, str], folder: Path) -> IngressNginx:
    """Start nginx in place of ingress-nginx, with the Ingresses of an API server."""
    rules = Rules(server.api().list(RESOURCES["Ingress"].path()), addresses, folder)
    return IngressNginx(rules, folder, "plain.example.org")


@pytest.fixture
def here(clean_server: ApiServer) -> Iterator[str]:
    """Add an address to the server's closed network, because the API server refuses loopback addresses for pods."""
    address = "10.1.0.1"
    subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
    yield address
    subprocess.run(["ip", "address", "del", f"{address}/32", "dev", "lo"], check=True)


@pytest.fixture
def addresses(clean_server: ApiServer, here: str, tmp_path: Path) -> Iterator[dict[str, str]]:
    """Create the Services, Ingresses and Secrets, start the backends, and yield their addresses."""
    clean_server.make_namespaces([leaving.NAMESPACE])
    ports = {name: free_port() for name in leaving.services()}
    held = leaving.files()
    for name, content in held.items():
        (tmp_path / name).write_bytes(content)
    things = [CLASS, *leaving.secrets(held)]
    for name, port in {**ports, leaving.EMPTY: free_port()}.items():
        things += [leaving.service(name, port), slice_of(name, here if name in ports else "", port)]
    things += leaving.ingresses(f"{here}:{ports['members']}")
    api = clean_server.api()
    made = api.in_parallel(lambda thing: api.apply(thing, "tests", live={}), things)
    assert [answer for answer in made if isinstance(answer, Exception)] == []
    servers = [serve(Teller, "0.0.0.0", port, services={port: name}) for name, port in ports.items()]
    yield {f"{leaving.NAMESPACE}/{name}": f"{here}:{port}" for name, port in ports.items()}
    for server in servers:
        server.shutdown()
        server.server_close()
    api.delete(CLASS)


def slice_of(service: str, address: str, port: int) -> leaving.Object:
    labels = {"kubernetes.io/service-name": service}
    return {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {"name": service, "namespace": leaving.NAMESPACE, "labels": labels},
        "addressType": "IPv4",
        "ports": [{"name": "http", "port": port}],
        "endpoints": [{"addresses": [address]}] if address else [],
    }


def audit(server: ApiServer) -> leaving.Object:
    arguments = {
        "kubeconfig": str(server.kubeconfig),
        "shipped_rules": ingress_rules(),
        "annotations": ingress_annotations(),
        "report_template": report_template(),
        "in_front": "nothing",
    }
    answer = run_module("ingress_audit", arguments)
    assert answer.code == 0, answer.message
    return answer.result


def correct(server: ApiServer, folder: Path) -> None:
    """Run the fix commands from the audit report."""
    kubectl = artifacts({"kubectl": server.version})["kubectl"]
    environment = {
        "PATH": f"{kubectl.parent}:/usr/bin:/bin",
        "KUBECONFIG": str(server.kubeconfig),
        "HOME": str(folder),
    }
    script = leaving.corrections(audit(server))
    subprocess.run(["bash", "-eu"], input=script, env=environment, text=True, check=True, capture_output=True)


def test_every_answer_is_as_before_or_as_announced(
    clean_server: ApiServer, addresses: dict[str, str], tmp_path: Path
) -> None:
    with ExitStack() as running:
        old = old_controller(clean_server, addresses, tmp_path)
        running.callback(old.end)
        before = leaving.answers("127.0.0.1", old.ports)
        correct(clean_server, tmp_path)
        corrected = old_controller(clean_server, addresses, tmp_path)
        running.callback(corrected.end)
        at = ("127.0.0.1", corrected.ports)
        assert leaving.answers(*at) == before
        version = component_versions(clean_server.version)["traefik"]
        (tmp_path / "traefik").mkdir()
        traefik = Traefik(version, tmp_path / "traefik", clean_server.kubeconfig, {"ingress_nginx": True})
        running.callback(traefik.end)
        ports = traefik.ports
        until(lambda: get(ports["web"], "/", "plain.example.org")[0] == 200, f"Traefik serves, see {traefik.log}")
        new = ("127.0.0.1", (ports["web"], ports["websecure"]))
        after = leaving.answers(*new)
        assert leaving.faults(before, after, audit(clean_server)) == []
        clients = leaving.Clients(at, before, after)
        clients.switch(new, 0.05)
    assert clients.asked > 100
    assert clients.lost == []
