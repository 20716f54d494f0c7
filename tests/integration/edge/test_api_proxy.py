# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The nodes' proxy to the API servers: haproxy with the role's own configuration."""

from __future__ import annotations

import contextlib
import http.client
import http.server
import re
import ssl
import threading
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from edge_parts import HAPROXY, HERE, Identities, Process, answers, wait_until
from role_templates import plain_jinja
from server_ports import free_port

TEMPLATE = HERE.parents[2] / "roles/api_proxy/templates/etc/plainkube/api-proxy.cfg.j2"
NO_ETCD = "etcd failed: reason withheld\n[-]etcd-readiness"


class ApiServer:
    """A stub API server that responds with its address. It serves /readyz and a watch that outlasts its readiness."""

    def __init__(self, address: str, port: int, identities: Identities, ready: bool) -> None:
        self.address, self.ready, self.event = address, ready, b"event\n"
        self.reason, self.slow = "shutdown", 0.0
        api = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                watch = self.path == "/watch"
                time.sleep(api.slow)
                self.send_response(200 if watch or api.ready else 500)
                self.end_headers()
                readiness = "ok" if api.ready else f"[+]ping ok\n[-]{api.reason} failed: reason withheld\n"
                self.wfile.write((readiness if self.path == "/readyz" else f"{api.address}\n").encode())
                while watch:
                    self.wfile.write(api.event)
                    time.sleep(0.05)

            def log_message(self, *_arguments: Any) -> None:
                pass

        class Server(http.server.ThreadingHTTPServer):
            daemon_threads = True

            def handle_error(self, *_arguments: Any) -> None:
                pass

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(identities.pair)
        self.server = Server((address, port), Handler)
        self.server.socket = context.wrap_socket(self.server.socket, server_side=True, do_handshake_on_connect=False)
        threading.Thread(target=self.server.serve_forever, args=(0.05,), daemon=True).start()


class Proxy:
    """A node's haproxy in front of API servers. ready: whether the second one is."""

    def __init__(
        self, folder: Path, identities: Identities, interval: str = "2s", ready: bool = True, count: int = 2
    ) -> None:
        self.port, self.identities = free_port(), identities
        self.servers = [
            ApiServer(f"127.0.1.{index + 1}", self.port, identities, ready or index != 1) for index in range(count)
        ]
        self.servers[1].reason = "shutdown" if ready else "etcd"
        text = plain_jinja().from_string(TEMPLATE.read_text(encoding="utf-8"))
        configuration = text.render(
            api_proxy_check_interval=interval,
            api_proxy_maximum_connections=100,
            api_proxy_servers=[{"name": server.address, "address": server.address} for server in self.servers],
            plainkube_api_port=self.port,
            **{"__cluster_check_factor": 1},
        )
        for place, here in (
            ("/etc/kubernetes/pki/ca.crt", str(identities.ca)),
            ("/run/plainkube-api-proxy/admin.sock", str(folder / "admin.sock")),
            ("/dev/log local0", "stderr local0"),
            ("    user haproxy\n", ""),
        ):
            assert place in configuration
            configuration = configuration.replace(place, here)
        (folder / "haproxy.cfg").write_text(configuration + "\n", encoding="utf-8")
        self.haproxy = Process([HAPROXY, "-f", str(folder / "haproxy.cfg")], folder / "haproxy.log")
        wait_until(lambda: answers("127.0.0.1", self.port), f"haproxy listens, see {self.haproxy.log}")

    def ask(self, path: str) -> tuple[str, http.client.HTTPResponse]:
        """Send a request on a new connection and return the server's address and the rest of the response."""
        trust = ssl.create_default_context(cafile=str(self.identities.ca))
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=20, context=trust)
        connection.request("GET", path)
        response = connection.getresponse()
        return response.readline().decode().strip(), response

    def end(self) -> None:
        self.haproxy.end()
        for server in self.servers:
            server.server.shutdown()


@pytest.fixture
def proxy(tmp_path: Path, identities: Identities) -> Iterator[Proxy]:
    made = Proxy(tmp_path, identities)
    yield made
    made.end()


@pytest.mark.parametrize("reason", ["shutdown", "etcd-readiness"])
def test_a_watch_ends_with_its_server_and_not_with_its_health_check(proxy: Proxy, reason: str) -> None:
    address, watch = proxy.ask("/watch")
    leaving = next(server for server in proxy.servers if server.address == address)
    leaving.reason, leaving.ready = reason, False
    wait_until(lambda: f"{address} is stopping" in proxy.haproxy.log.read_text(), "haproxy notices it")
    # Four connections are enough to reach this server if it is still in rotation.
    wait_until(
        lambda: address not in {proxy.ask("/")[0] for _number in range(4)}, "new connections go to the other server"
    )
    # Earlier events may be buffered, so only a new one proves that the connection is still open.
    leaving.event = b"new event\n"
    assert leaving.event in iter(watch.readline, b"")


@pytest.mark.parametrize("fault", [{"ready": False, "reason": NO_ETCD}, {"slow": 60}], ids=["without etcd", "frozen"])
def test_a_watch_on_a_sick_server_is_closed_and_the_next_one_goes_elsewhere(proxy, fault):
    address, watch = proxy.ask("/watch")
    vars(next(server for server in proxy.servers if server.address == address)).update(fault)
    end = time.monotonic() + 30
    with contextlib.suppress(OSError):
        while watch.readline():
            assert time.monotonic() < end
    assert address not in {proxy.ask("/")[0] for _number in range(4)}


def test_servers_that_are_all_slower_than_their_checks_still_answer(proxy):
    for server in proxy.servers:
        server.slow = 5.5
    wait_until(lambda: "0 active and 2 backup" in proxy.haproxy.log.read_text(), "both have failed their checks", 40)
    assert {proxy.ask("/")[0] for _number in range(2)} <= {server.address for server in proxy.servers}


def test_a_server_that_comes_back_closes_no_connection(tmp_path, identities):
    proxy = Proxy(tmp_path, identities, count=3)
    try:
        for server in proxy.servers:
            server.reason, server.ready = "etcd", False
        wait_until(lambda: "0 active and 3 backup" in proxy.haproxy.log.read_text(), "all have failed their checks")
        watch, first = proxy.ask("/watch")[1], proxy.servers[0]
        first.ready = True
        wait_until(lambda: f"{first.address} is UP" in proxy.haproxy.log.read_text(), "the server is used again")
        for server in proxy.servers:
            server.event = b"new event\n"
        assert first.event in iter(watch.readline, b"")
    finally:
        proxy.end()


def test_a_server_that_recovers_is_used_again_without_waiting_for_the_interval(
    tmp_path: Path, identities: Identities
) -> None:
    proxy = Proxy(tmp_path, identities, interval="1h", ready=False)
    try:
        starting = proxy.servers[1]
        wait_until(
            lambda: f"{starting.address} is DOWN" in proxy.haproxy.log.read_text(), "haproxy notices the failure"
        )
        starting.ready = True
        wait_until(lambda: proxy.ask("/")[0] == starting.address, "the server gets connections again")
    finally:
        proxy.end()


def checking_of(nodes: int) -> tuple[str, str]:
    """Return the configuration of a node's proxy, and the API servers' shutdown delay, in a cluster of this size."""

    def value(folder: str, name: str) -> str:
        variables = yaml.safe_load((HERE.parents[2] / "roles" / folder / "main.yml").read_text())
        return plain_jinja().from_string(variables[name]).render(known)

    known = {"__cluster_peers": {"nodes": range(nodes)}, "api_proxy_servers": [{"name": "a", "address": "::1"}] * 3}
    known["__cluster_check_factor"] = int(value("cluster/vars", "__cluster_check_factor"))
    known["api_proxy_check_interval"] = value("api_proxy/defaults", "api_proxy_check_interval")
    proxy = plain_jinja().from_string(TEMPLATE.read_text()).render(known)
    return proxy, value("control_plane/defaults", "control_plane_shutdown_delay")


@pytest.mark.parametrize("nodes", [3, 100, 101, 500, 1500])
def test_all_nodes_together_check_an_api_server_at_a_limited_rate(nodes: int) -> None:
    proxy, delay = checking_of(nodes)
    [(healthy, down, changing, rise)] = re.findall(r" inter (\d+)s downinter (\d+)s .* (\d+)ms rise (\d+)", proxy)
    assert nodes <= min(50 * int(healthy), 100 * int(down), 200 * int(changing) / 1000)
    assert int(rise) * int(changing) >= 5000
    assert delay == f"{int(healthy) + 3}s"


def test_the_check_after_one_that_has_waited_for_etcd_does_not_wait_again() -> None:
    unit = HERE.parents[2] / "roles/control_plane/templates/etc/systemd/system/kube-apiserver.service.j2"
    [for_etcd] = re.findall(r"--etcd-healthcheck-timeout=(\d+)s", unit.read_text())
    [(check, pause)] = re.findall(r"(?s)timeout check (\d+)s.* fastinter (\d+)ms", checking_of(3)[0])
    assert int(check) + int(pause) / 1000 < int(for_etcd) / 2


def test_most_new_nodes_change_neither_the_proxies_nor_the_api_servers() -> None:
    assert checking_of(3) == checking_of(100) != checking_of(101) == checking_of(200)
