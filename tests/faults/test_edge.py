# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Real API servers behind the edge: losing a control-plane host costs a client at most one retry."""

from __future__ import annotations

import csv
import ssl
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest
from edge_parts import Identities
from faults_lab import FOLDER, Lab, wait_for

EDGE = "front"
# Clients per surviving host. Each sends two requests a second, alternating between persistent and new connections.
CLIENTS = 4
# New connections to wait for after the edge detects the loss: about ten seconds of traffic.
CONNECTIONS_AFTER = 80
ASK_HAPROXY = """
import socket
channel = socket.socket(socket.AF_UNIX)
channel.connect("/run/plainkube-edge/admin.sock")
channel.sendall(b"show stat -1 4 -1\\n")
print(channel.makefile().read())
"""


@pytest.fixture(scope="module")
def edge_lab() -> Iterator[Lab]:
    """A running, verified three-host cluster, and an edge host that load-balances its API."""
    found = Lab(FOLDER / "inventories/faults-edge")
    found.renew()
    found.converge()
    yield found
    found.lab("destroy")


def servers(lab: Lab) -> dict[str, dict[str, str]]:
    """Return the edge's haproxy statistics for each API server."""
    said = lab.ssh(EDGE, "python3 -", ASK_HAPROXY).lstrip("# ").strip()
    return {row["svname"]: row for row in csv.DictReader(said.splitlines()) if row["pxname"] == "api"}


def up(lab: Lab) -> set[str]:
    return {name for name, row in servers(lab).items() if row["status"].startswith("UP")}


def connections(lab: Lab) -> int:
    """Return how many connections the edge has forwarded so far."""
    return sum(int(row["stot"]) for row in servers(lab).values())


def test_a_lost_control_plane_host_costs_a_client_of_the_edge_one_retry_at_most(edge_lab: Lab) -> None:
    lab, lost = edge_lab, "beta"
    everyone = lab.members("control_plane")
    staying = [host for host in everyone if host != lost]
    wait_for("the edge finds all API servers", lambda: up(lab) == set(everyone), 120)
    with ExitStack() as stack:
        clients = [
            stack.enter_context(lab.asking(host, "api", f"//{lab.nodes[EDGE].address}:6443/api/v1/nodes/{host}"))
            for host in staying
            for _number in range(CLIENTS)
        ]
        # Wait until persistent connections are open, including some to the host that will be stopped.
        wait_for("all clients ask", lambda: connections(lab) > 4 * len(clients), 60)
        wait_for("some ask the host to be lost", lambda: int(servers(lab)[lost]["scur"]) > 0, 30)
        lab.stop_node(lost)
        try:
            wait_for("the edge knows of the loss", lambda: up(lab) == set(staying), 60)
            before = connections(lab)
            wait_for("all go on", lambda: connections(lab) > before + CONNECTIONS_AFTER, 60)
            found = [findings() for findings in clients]
        finally:
            lab.start_node(lost)
    # Each request gets two attempts, so a failure means that one retry was not enough.
    assert [client["failed"] for client in found] == [[]] * len(clients)
    assert all(client["asked"] for client in found)
    assert any(client["retried"] for client in found), "nobody's connection was cut: the test has shown nothing"
    assert max(len(client["retried"]) for client in found) <= 1, found
    wait_for(f"the edge finds {lost} again", lambda: up(lab) == set(everyone), 240)


def test_a_configuration_that_haproxy_cannot_load_is_rolled_back(edge_lab: Lab) -> None:
    lab, read = edge_lab, "cat /etc/plainkube/edge/haproxy.cfg"
    before = lab.ssh(EDGE, read)
    with lab.asking("alpha", "api", f"//{lab.nodes[EDGE].address}:6443/api/v1/nodes/alpha") as findings:
        # The file is valid, but the host does not have the address.
        run = lab.site(extra={"edge_metrics_address": "192.0.2.99"})
        found = findings()
    said = " ".join(run.output.split())
    assert run.code != 0
    assert "cannot bind socket" in said, run.output[-6000:]
    assert "was rolled back to its previous files and versions and is healthy" in said, run.output[-6000:]
    assert lab.ssh(EDGE, read) == before
    # haproxy closes its ports for about two seconds while the new process tries to bind its own.
    assert len(found["failed"]) <= 4, found
    assert lab.converge().changed == set()


def test_a_certificate_is_installed_replaced_and_removed(edge_lab: Lab, tmp_path: Path) -> None:
    lab = edge_lab
    site = {"name": "site", "kind": "http", "port": 443, "backends": "addresses", "backend_port": 8080}
    site["addresses"] = [lab.nodes["alpha"].address]
    for _certificate in range(2):
        pair = Identities(tmp_path).pair
        site["certificates"] = [{"certificate": str(pair), "key": str(pair)}]
        run = lab.converge("--diff", extra={"plainkube_edge_services": [{"name": "api", "kind": "api"}, site]})
        assert "PRIVATE KEY" not in run.output
        assert ssl.get_server_certificate((lab.nodes[EDGE].address, 443), timeout=10) in pair.read_text()
    modes = "find /etc/plainkube/edge/certificates -printf '%m '"
    assert lab.ssh(EDGE, modes).split() == ["700", "600"]
    lab.converge()
    assert lab.ssh(EDGE, modes).split() == ["700"]


def test_a_reset_leaves_nothing_on_an_edge_host(edge_lab: Lab) -> None:
    edge_lab.converge(playbook="playbooks/reset.yml", extra={"confirm": "faults-edge"})
    assert edge_lab.ssh(EDGE, "find /etc /opt /usr/local /var/lib -path '*plainkube*'") == ""
