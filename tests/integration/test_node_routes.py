# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The node-routes service with real kernel routes in a network namespace, including malicious nodes. Needs root."""

from __future__ import annotations

import ctypes
import json
import re
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import jinja2
import pytest
from edge_parts import Identities, Process, wait_until
from network_namespaces import MARK, ip, namespaces
from role_templates import plain_jinja
from stub_api import StubApi

ROLES = Path(__file__).resolve().parents[2] / "roles"
HOST, OTHERS = f"{MARK}-host", f"{MARK}-others"
NODES = "/api/v1/nodes"
PORT = 6443
CLONE_NEWNET = 0x40000000


def in_network(name: str, do: Callable[[], Any]) -> None:
    """Call a function in another network namespace. Sockets stay in the namespace where they were created."""
    with open("/proc/thread-self/ns/net", "rb") as own, open(f"/run/netns/{name}", "rb") as other:
        assert ctypes.CDLL(None).setns(other.fileno(), CLONE_NEWNET) == 0
        try:
            do()
        finally:
            assert ctypes.CDLL(None).setns(own.fileno(), CLONE_NEWNET) == 0


@pytest.fixture
def api(tmp_path: Path) -> Iterator[StubApi]:
    """A stub API server on the loopback interface of a host that shares one link with all other nodes."""
    identities = Identities(tmp_path)
    server = StubApi("127.0.0.1", PORT, str(identities.pair), str(identities.ca))
    with namespaces(HOST, OTHERS):
        ip("-n", HOST, "link", "set", "lo", "up")
        ip("link", "add", "eth0", "netns", HOST, "type", "veth", "peer", "name", "eth0", "netns", OTHERS)
        for name, address in ((HOST, "192.0.2.1/24"), (OTHERS, "192.0.2.2/24")):
            ip("-n", name, "address", "add", address, "dev", "eth0")
            ip("-n", name, "link", "set", "eth0", "up")
        in_network(HOST, server.start)
        yield server
        server.stop()


def program(folder: Path) -> list[str]:
    """Return the command line of the role's unit, with the programs and files of this test."""
    variables = {
        "inventory_hostname": "a",
        "network_address": "192.0.2.1",
        "network_bridge_name": "cni0",
        "network_mtu": 0,
        "plainkube_node_cidr_size": 24,
        "plainkube_node_cidr_size_ipv6": 64,
        "cluster_facts": {"pod_cidrs": ["10.244.0.0/16"], "api_endpoint": f"https://127.0.0.1:{PORT}"},
    }
    template = (ROLES / "network/templates/etc/systemd/system/node-routes.service.j2").read_text(encoding="utf-8")
    environment = plain_jinja(undefined=jinja2.StrictUndefined)
    unit = environment.from_string(template).render(variables).replace("\\\n", "")
    found = re.search(r"^ExecStart=.*/node-routes (.*)$", unit, re.MULTILINE)
    assert found
    for source in ("network/files/node_routes.py", "network/files/cni_configuration.py", "cluster/files/api_watch.py"):
        text = (ROLES / source).read_text(encoding="utf-8")
        (folder / Path(source).name).write_text(text.replace("/etc/cni/net.d", str(folder)), encoding="utf-8")
    files = {"ca.crt": "ca.crt", "node-routes.crt": "everything.pem", "node-routes.key": "everything.pem"}
    words = [
        re.sub(r"=/etc/kubernetes/pki/(.*)", lambda name: f"={folder / files[name[1]]}", word)
        for word in found[1].split()
    ]
    return ["ip", "netns", "exec", HOST, sys.executable, "-u", str(folder / "node_routes.py"), *words]


def node(name: str, network: str, address: str, minute: int) -> dict[str, Any]:
    return {
        "metadata": {"name": name, "creationTimestamp": f"2026-01-01T00:{minute:02}:00Z"},
        "spec": {"podCIDR": network, "podCIDRs": [network]},
        "status": {"addresses": [{"type": "InternalIP", "address": address}]},
    }


def routes() -> dict[str, str]:
    return {
        route["dst"]: route["gateway"] for route in json.loads(ip("-n", HOST, "-j", "route", "show", "proto", "76"))
    }


def test_no_node_draws_packets_that_are_not_for_its_pods(api: StubApi, tmp_path: Path) -> None:
    """A node can set its own podCIDR and address when it registers."""
    api.put(NODES, node("b", "10.244.1.0/24", "192.0.2.2", 1))
    for minute, (network, address) in enumerate(
        [
            ("0.0.0.0/0", "192.0.2.66"),
            ("10.244.1.0/24", "192.0.2.66"),
            ("10.244.1.0/25", "192.0.2.66"),
            ("10.244.9.0/24", "192.0.2.66; reboot"),
            # This address is not on any local link.
            ("10.244.8.0/24", "198.51.100.1"),
        ],
        start=2,
    ):
        api.put(NODES, node(f"evil{minute}", network, address, minute))
    api.put(NODES, node("z", "10.244.2.0/24", "192.0.2.3", 9))
    unit = Process(program(tmp_path), tmp_path / "node-routes.log")
    try:
        wait_until(lambda: "10.244.2.0/24" in routes(), f"the last node has its route, see {unit.log}")
        assert routes() == {"10.244.1.0/24": "192.0.2.2", "10.244.2.0/24": "192.0.2.3"}
        # Nodes added later are picked up too.
        api.put(NODES, node("later", "10.244.3.0/24", "192.0.2.4", 10))
        wait_until(lambda: "10.244.3.0/24" in routes(), "a new node has its route")
        assert "evil3: 10.244.1.0/24 belongs to node b" in unit.log.read_text(encoding="utf-8")
    finally:
        unit.end()


def test_a_node_that_gets_another_part_leaves_the_old_one(api: StubApi, tmp_path: Path) -> None:
    """An etcd restore can change a node's pod CIDR. No pod can start while the bridge keeps its old address."""
    api.put(NODES, node("a", "10.244.1.0/24", "192.0.2.1", 1))
    ip("-n", HOST, "link", "add", "cni0", "type", "bridge")
    for address in ("10.244.1.1/24", "fd00:10:244:1::1/64"):
        ip("-n", HOST, "address", "add", address, "dev", "cni0")
    ip("-n", HOST, "link", "set", "cni0", "up")

    def own() -> list[str]:
        lines = ip("-n", HOST, "-o", "address", "show", "dev", "cni0", "scope", "global").splitlines()
        return [line.split()[3] for line in lines]

    unit = Process(program(tmp_path), tmp_path / "node-routes.log")
    try:
        # This cluster's pods are IPv4-only.
        wait_until(lambda: own() == ["10.244.1.1/24"], f"the bridge has the node's address, see {unit.log}")
        api.put(NODES, node("a", "10.244.3.0/24", "192.0.2.1", 1))
        wait_until(lambda: own() == [], "the bridge has no address of another network")
        assert "10.244.3.0/24" in (tmp_path / "10-plainkube.conflist").read_text()
    finally:
        unit.end()
