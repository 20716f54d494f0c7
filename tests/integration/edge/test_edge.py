# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No request fails while backends come and go, the API is down or haproxy reloads."""

from __future__ import annotations

import contextlib
import json
import re
import signal
import socket
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from edge_load import Load
from edge_parts import Backend, Edge, Identities, wait_until
from server_ports import free_port
from stub_api import StubApi

SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices"
SERVICES = "/api/v1/namespaces/shop/services"
BACKEND_PORT = free_port()


class Shop:
    """A Service with one process per endpoint, the API that lists them, and the edge in front."""

    def __init__(self, folder: Path, identities: Identities) -> None:
        self.folder = folder
        self.identities = identities
        self.api = StubApi("127.0.0.1", free_port(), str(identities.pair), str(identities.ca))
        self.api.put(SERVICES, {"metadata": {"name": "web"}, "spec": {"ports": [{"name": "http", "port": 80}]}})
        self.endpoints: dict[str, dict[str, bool]] = {}
        self.backends: dict[str, Backend] = {}
        service = {
            "name": "web",
            "kind": "http",
            "port": free_port(),
            "address": "127.0.0.1",
            "backends": "cluster_service",
            "service": "shop/web",
            "reach": "pods",
            "slots": 4,
        }
        self.edge = Edge(folder, [service], [], 6443)

    def start(self) -> None:
        self.api.start()
        self.edge.start()
        self.edge.watch(f"https://127.0.0.1:{self.api.place[1]}", self.identities)

    def end(self) -> None:
        self.edge.end()
        for backend in self.backends.values():
            backend.end()

    def publish(self) -> None:
        endpoints = [{"addresses": [address], "conditions": said} for address, said in self.endpoints.items()]
        ports = [{"name": "http", "port": BACKEND_PORT}]
        self.api.put(SLICES, {"metadata": {"name": "web-1"}, "ports": ports, "endpoints": endpoints})

    def come(self, *numbers: int) -> None:
        """Start endpoints and wait until they are ready for traffic."""
        for number in numbers:
            address = f"127.0.1.{number}"
            self.backends[address] = Backend(self.folder, f"b{number}", address, BACKEND_PORT)
            self.endpoints[address] = {"ready": True, "serving": True, "terminating": False}
        self.publish()
        wait_until(lambda: all(self.state(number) == "ready" for number in numbers), f"{numbers} are servers")

    def leave(self, number: int) -> None:
        """Terminate an endpoint: mark it as terminating, wait for the drain, remove it and send SIGTERM."""
        address = f"127.0.1.{number}"
        self.endpoints[address] = {"ready": False, "serving": True, "terminating": True}
        self.publish()
        wait_until(lambda: self.state(number) == "drain", f"{number} is drained")
        del self.endpoints[address]
        self.publish()
        # The edge does not close the endpoint's upgraded connections, if it has any.
        self.backends[address].send(signal.SIGTERM)

    def state(self, number: int) -> str:
        return self.edge.servers().get(f"127.0.1.{number}:{BACKEND_PORT}", "")


@pytest.fixture
def shop(tmp_path: Path, identities: Identities) -> Iterator[Shop]:
    made = Shop(tmp_path, identities)
    try:
        yield made
    finally:
        made.end()


def lost(load: Load) -> dict[str, Any]:
    return {"failed": load.failed, "cut": load.cut}


def test_nothing_is_lost_while_backends_come_and_go(shop: Shop) -> None:
    shop.start()
    shop.come(1, 2)
    with Load("127.0.0.1", shop.edge.port) as load:
        load.wait_for_more(100)
        # Add more endpoints than there are slots, so that slots are reused for other addresses.
        for number in range(3, 8):
            shop.come(number)
            load.wait_for_more(60)
            if number - 3:
                shop.leave(number - 1)
                load.wait_for_more(60)
    assert lost(load) == {"failed": [], "cut": []}
    assert load.echoes > 0
    assert {f"b{number}" for number in (1, 2, 3, 7)} <= set(load.served)
    journal = (shop.folder / "edge-backends.log").read_text(encoding="utf-8")
    assert journal.count("was added in slot") == 7
    assert "Traceback" not in journal


def test_servers_stay_while_the_api_is_away(shop: Shop) -> None:
    shop.start()
    shop.come(1, 2)
    before = shop.edge.servers()
    with Load("127.0.0.1", shop.edge.port) as load:
        shop.api.stop()
        wait_until(lambda: shop.edge.status()["faults"], "the API is missed")
        load.wait_for_more(100)
        assert shop.edge.servers() == before
        # Even a restarted edge-backends, which has no state, leaves the servers in place.
        assert shop.edge.watcher
        shop.edge.watcher.end()
        shop.edge.watch(f"https://127.0.0.1:{shop.api.place[1]}", shop.identities)
        load.wait_for_more(100)
        assert "127.0.1.1 2 4" in shop.edge.tell("show servers state")
        shop.api.start()
        shop.come(3)
        load.wait_for_more(100)
    assert lost(load) == {"failed": [], "cut": []}
    assert "b3" in load.served


def test_a_reload_loses_nothing_and_keeps_the_servers(shop: Shop) -> None:
    shop.start()
    shop.come(1, 2)
    # The new haproxy process must inherit the slots without help from the watcher.
    assert shop.edge.watcher
    shop.edge.watcher.end()
    with Load("127.0.0.1", shop.edge.port) as load:
        load.wait_for_more(100)
        for _number in range(3):
            shop.edge.reload()
            load.wait_for_more(100)
    assert lost(load) == {"failed": [], "cut": []}


def test_a_service_that_comes_to_follow_the_ingress_hosts_begins_with_them(
    tmp_path: Path, identities: Identities
) -> None:
    backends = [Backend(tmp_path, f"b{number}", f"127.0.1.{number}", BACKEND_PORT) for number in (1, 2)]
    addresses = [backend.address for backend in backends]
    service = {"name": "web", "kind": "http", "port": free_port(), "address": "127.0.0.1", "backend_port": BACKEND_PORT}
    service.update(check_port=BACKEND_PORT, check_path="/")
    listed = Edge(tmp_path, [{**service, "backends": "addresses", "addresses": addresses}], [], 6443)
    following = Edge(tmp_path, [service], [], 6443, ingress=addresses)
    following.metrics_port = listed.metrics_port
    nowhere = {"servers": [], "ca": "", "certificate": "", "key": "", "backends": []}
    nowhere.update(nodes=[], pod_networks=[])
    places = {"socket": str(listed.socket), "status_file": "", "state_file": str(tmp_path / "servers.state")}
    (tmp_path / "backends.json").write_text(json.dumps({**nowhere, **places}), encoding="utf-8")
    try:
        listed.write_configuration()
        listed.start()
        with Load("127.0.0.1", listed.port) as load:
            load.wait_for_more(100)
            # edge-backends is not running: the initial slots must serve traffic before its first sync.
            following.write_configuration()
            listed.reload()
            load.wait_for_more(200)
        assert lost(load) == {"failed": [], "cut": []}
        assert set(load.served) == {"b1", "b2"}
        # The slots' runtime state takes precedence over the inventory.
        following.tell("set server web/slot1 state maint")
        listed.reload()
        with Load("127.0.0.1", listed.port) as load:
            load.wait_for_more(50)
        assert (lost(load), set(load.served)) == ({"failed": [], "cut": []}, {"b2"})
    finally:
        listed.end()
        for backend in backends:
            backend.end()


def test_a_restart_begins_with_the_last_servers(shop: Shop) -> None:
    shop.start()
    shop.come(1)
    assert shop.edge.watcher
    assert shop.edge.haproxy
    shop.edge.watcher.end()
    shop.api.stop()
    shop.edge.haproxy.end()
    shop.edge.start()
    with urllib.request.urlopen(f"http://127.0.0.1:{shop.edge.port}/", timeout=5) as answer:
        assert answer.read() == b"b1\n"
    # A manual change or lost state is reconciled as soon as the API is back.
    shop.edge.tell("set server web/slot1 state maint")
    shop.api.start()
    shop.edge.watch(f"https://127.0.0.1:{shop.api.place[1]}", shop.identities)
    wait_until(lambda: "127.0.1.1 2 4" in shop.edge.tell("show servers state"), "the server is back")


# Headers that Traefik accepts from a trusted proxy. Applications may treat - and _ alike, so test both spellings.
IDENTITY = (
    "For",
    "Host",
    "Port",
    "Proto",
    "Server",
    "Uri",
    "Method",
    "Prefix",
    "Tls-Client-Cert",
    "Tls-Client-Cert-Info",
)
FORGED = ["Forwarded", "X-Real-Ip", "X_Real_Ip", "X-Forwarded_For", *(f"X-Forwarded-{name}" for name in IDENTITY)]
FORGED += [f"X-Forwarded-{name}".replace("-", "_") for name in IDENTITY]


def test_clients_are_made_known_to_backends_and_believed_nothing(shop: Shop) -> None:
    shop.start()
    shop.come(1)
    forged = dict.fromkeys(FORGED, "203.0.113.9")
    request = urllib.request.Request(f"http://127.0.0.1:{shop.edge.port}/headers", headers=forged)
    with urllib.request.urlopen(request, timeout=5) as answer:
        said = answer.read().decode()
    assert "x-forwarded-for: 127.0.0.1\n" in said
    assert "x-forwarded-proto: http\n" in said
    assert "x-real-ip: 127.0.0.1\n" in said
    assert "203.0.113.9" not in said, said
    assert re.search(r"^x-request-id: [0-9a-f-]{36}$", said, re.MULTILINE)
    with urllib.request.urlopen(f"http://127.0.0.1:{shop.edge.metrics_port}/metrics", timeout=5) as answer:
        assert b'haproxy_server_status{proxy="web",server="slot1",state="UP"} 1' in answer.read()


def test_haproxy_is_asked_whether_it_passes_traffic_on(shop: Shop) -> None:
    shop.start()
    wait_until(lambda: shop.edge.ask("--ask").returncode == 0, "haproxy answers")
    assert shop.edge.haproxy
    assert shop.edge.may_have_the_address()
    shop.edge.haproxy.end()
    assert not shop.edge.may_have_the_address()
    asked = shop.edge.ask("--ask")
    assert asked.returncode == 1
    assert asked.stdout.startswith("haproxy does not answer: ")


def test_a_failed_reload_is_noticed_although_the_old_process_has_all_services(shop: Shop) -> None:
    shop.start()
    edge = shop.edge
    assert edge.haproxy
    log = edge.haproxy.log
    # The file is valid, but this machine does not have the address.
    edge.write_configuration(edge_metrics_address="192.0.2.99")
    edge.haproxy.send(signal.SIGUSR2)
    wait_until(lambda: "Loading failure" in log.read_text(encoding="utf-8"), f"the reload fails, see {log}")
    wait_until(lambda: "its last reload failed" in edge.ask("--ask").stdout, "the check reports the failed reload")
    edge.write_configuration(edge_retries=1)
    edge.reload()
    wait_until(lambda: edge.ask("--ask").returncode == 0, "the check passes after a successful reload")


def test_a_node_chooses_neither_commands_nor_servers(tmp_path: Path, identities: Identities) -> None:
    """Regression test: a node's reported address reached haproxy's socket, where a semicolon starts a new command."""

    def node(name: str, address: str, **labels: str) -> dict[str, Any]:
        return {
            "metadata": {"name": name, "labels": {"node-role.kubernetes.io/ingress": "", **labels}},
            "status": {
                "addresses": [{"type": "InternalIP", "address": address}],
                "conditions": [{"type": "Ready", "status": "True"}],
            },
        }

    own = {"kind": "http", "address": "127.0.0.1", "backend_port": BACKEND_PORT}
    web = {"name": "web", "port": free_port(), "check_port": BACKEND_PORT, "check_path": "/", **own}
    team = {"name": "team", "port": free_port(), "backends": "addresses", "addresses": ["127.0.2.9"], **own}
    edge = Edge(tmp_path, [web, team], [], 6443, ingress=["127.0.1.1", "127.0.1.2"])
    api = StubApi("127.0.0.1", free_port(), str(identities.pair), str(identities.ca))
    attack = f"127.0.1.1 port 1; set server team/server1 addr 127.0.1.1 port {BACKEND_PORT}; show info"
    api.put("/api/v1/nodes", node("i0", attack))
    api.put("/api/v1/nodes", node("i1", "127.0.1.2", **{"node.kubernetes.io/exclude-from-external-load-balancers": ""}))
    expected = {f"127.0.1.1:{BACKEND_PORT}": "ready", f"127.0.1.2:{BACKEND_PORT}": "drain"}
    try:
        api.start()
        edge.start()
        edge.watch(f"https://127.0.0.1:{api.place[1]}", identities)
        wait_until(lambda: "drain" in edge.servers().values(), "edge-backends knows the nodes")
        assert " server1 127.0.2.9 " in edge.tell("show servers state")
        assert edge.servers() == expected
        # A node whose name is not in the inventory does not become a server either.
        api.put("/api/v1/nodes", node("stranger", "127.0.1.3"))
        wait_until(lambda: "stranger" in edge.status()["backends"]["web"]["fault"], "the stranger is said")
        assert edge.servers() == expected
    finally:
        edge.end()
        api.stop()


def upgraded(shop):
    """Return a connection through the edge that echoes lines, as a WebSocket would."""
    connection = socket.create_connection(("127.0.0.1", shop.edge.port), 20)
    connection.sendall(b"GET / HTTP/1.1\r\nHost: shop\r\nUpgrade: echo\r\nConnection: Upgrade\r\n\r\n")
    assert connection.recv(4096).startswith(b"HTTP/1.1 101")
    return connection


def checking_a_path(shop, path):
    shop.edge.services[0]["check_path"] = path
    shop.edge.write_configuration(
        __edge_effective_timeouts={"connect": "1s", "check": "1s", "client": "1m", "server": "1m"}
    )
    shop.start()


def test_connections_to_a_frozen_server_are_closed_as_soon_as_there_is_another(shop):
    checking_a_path(shop, "/")
    shop.come(1)
    with upgraded(shop) as connection:
        shop.backends["127.0.1.1"].send(signal.SIGSTOP)
        wait_until(lambda: "L7TOUT" in shop.edge.tell("show stat -1 4 -1"), "the check times out")
        connection.settimeout(6)
        with pytest.raises(TimeoutError):
            connection.recv(1)
        shop.come(2)
        with contextlib.suppress(ConnectionResetError):
            assert connection.recv(1) == b""


def test_a_server_that_fails_its_check_finishes_its_connections_and_is_tried_if_all_fail(shop):
    checking_a_path(shop, "/readyz")
    shop.come(1)
    with upgraded(shop) as connection:
        shop.come(2)
        for count, backend in enumerate(shop.backends.values(), 1):
            backend.send(signal.SIGUSR1)
            wait_until(lambda count=count: shop.edge.tell("show stat -1 4 -1").count(",DOWN,") == count, "it is down")
            time.sleep(3)
            connection.sendall(b"still there\n")
            assert connection.recv(4096) == b"still there\n"
    assert {urllib.request.urlopen(f"http://127.0.0.1:{shop.edge.port}/").read() for _ in range(4)} == {
        b"b1\n",
        b"b2\n",
    }
