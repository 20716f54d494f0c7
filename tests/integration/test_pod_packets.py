# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether pods on one host can bypass NetworkPolicies, using real nftables in network namespaces. Needs root."""

from __future__ import annotations

import json
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import jinja2
import pytest
from network_namespaces import MARK, inside, ip, namespaces
from role_templates import plain_jinja

TEMPLATE = Path(__file__).resolve().parents[2] / "roles/network/templates/etc/plainkube/pods.nft.j2"
HOST, PODS, NODE = f"{MARK}-host", (f"{MARK}-a", f"{MARK}-b"), f"{MARK}-node"
TO_NODE = {"IPv6": "2001:db8::2", "IPv4": "192.0.2.2"}
TO_HOST = {"IPv6": "fd00:10:244:1::1", "IPv4": "10.244.1.1"}
TO_POD = {"IPv6": "fd00:10:244:1::3", "IPv4": "10.244.1.3"}
PORT = 8080
PATIENCE = 60
SERVER = (
    "import socket\n"
    "server = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)\n"
    f"server.bind(('::', {PORT}))\n"
    "print('ready', flush=True)\n"
    "while True:\n"
    "    print(server.recvfrom(100)[0].decode(), flush=True)\n"
)
SEND = (
    "import socket, sys\n"
    "place = socket.getaddrinfo(sys.argv[1], int(sys.argv[2]), type=socket.SOCK_DGRAM)[0]\n"
    "client = socket.socket(place[0], socket.SOCK_DGRAM)\n"
    "client.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)\n"
    "if len(sys.argv) > 4:\n"
    "    client.setsockopt(socket.IPPROTO_IPV6, 78, 1)  # IPV6_FREEBIND\n"
    "    client.bind((sys.argv[4], 0))\n"
    "client.sendto(sys.argv[3].encode(), place[4])\n"
)


def rules(dual_stack: bool, policies: bool = True, node_protocol: str = "") -> str:
    """Return the nftables rules that the role loads on a host."""
    variables = {
        "network_masquerade": True,
        "plainkube_pod_cidr": "10.244.0.0/16",
        "plainkube_pod_cidr_ipv6": "fd00:10:244::/48",
        "cluster_facts": {"dual_stack": dual_stack, "enforces_policies": policies},
        "__network_bridge": "cni0",
        "__network_node_protocol": node_protocol,
    }
    environment = plain_jinja(undefined=jinja2.StrictUndefined)
    return environment.from_string(TEMPLATE.read_text(encoding="utf-8")).render(variables)


@pytest.fixture
def network() -> Iterator[None]:
    """Two pods on the bridge of a host."""
    with namespaces(HOST, *PODS):
        ip("-n", HOST, "link", "add", "cni0", "type", "bridge")
        # As set by the host role. Without this, bridged pod-to-pod traffic bypasses the firewall.
        inside(HOST, "sysctl", "-qw", "net.bridge.bridge-nf-call-iptables=1", "net.bridge.bridge-nf-call-ip6tables=1")
        for number, name in enumerate(PODS, start=2):
            ip("link", "add", f"veth{number}", "netns", HOST, "type", "veth", "peer", "name", "eth0", "netns", name)
            ip("-n", HOST, "link", "set", f"veth{number}", "master", "cni0", "up")
            for address in (f"10.244.1.{number}/24", f"fd00:10:244:1::{number}/64"):
                ip("-n", name, "address", "add", address, "dev", "eth0")
            ip("-n", name, "link", "set", "eth0", "up")
        for address in ("10.244.1.1/24", "fd00:10:244:1::1/64"):
            ip("-n", HOST, "address", "add", address, "dev", "cni0")
        ip("-n", HOST, "link", "set", "cni0", "up")
        wait_for_neighbours(PODS[1], TO_POD)
        wait_for_neighbours(HOST, TO_HOST)
        yield


@contextmanager
def listening(name: str) -> Iterator[Iterator[str]]:
    """Listen in a network namespace and yield an iterator over the received messages."""
    command = ["ip", "netns", "exec", name, sys.executable, "-c", SERVER]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as process:
        # Kill the listener on timeout, so that a missing packet does not hang the test.
        timer = threading.Timer(PATIENCE, process.kill)
        timer.start()
        try:
            assert process.stdout is not None
            assert process.stdout.readline().strip() == "ready"
            yield (line.strip() for line in process.stdout)
        finally:
            timer.cancel()
            process.kill()


def link_local(name: str, link: str) -> str:
    (found,) = json.loads(ip("-n", name, "-j", "address", "show", "dev", link))
    return next(item["local"] for item in found["addr_info"] if item["scope"] == "link")


def arriving(name: str, places: dict[str, str]) -> list[str]:
    """Send a packet from the first pod to each address, and return the labels of those that arrive."""
    ip("-n", name, "link", "set", "lo", "up")
    with listening(name) as lines:
        for kind, address in places.items():
            inside(PODS[0], sys.executable, "-c", SEND, address, str(PORT), kind)
        inside(name, sys.executable, "-c", SEND, "::1", str(PORT), "the end")
        return [*iter(lambda: next(lines), "the end")]


def wait_for_neighbours(name: str, places: dict[str, str]) -> None:
    """Wait until packets arrive. On a new link, the first ones wait for neighbour discovery and would seem blocked."""
    assert any(arriving(name, places) == [*places] for _attempt in range(PATIENCE))


def from_pod_to_pod() -> list[str]:
    places = {"link-local": f"{link_local(PODS[1], 'eth0')}%eth0", "all by IPv6": "ff02::1%eth0", "all": "10.244.1.255"}
    return arriving(PODS[1], {**places, **TO_POD})


def from_pod_to_host() -> list[str]:
    places = {"link-local": f"{link_local(HOST, 'cni0')}%eth0", "all by IPv6": "ff02::1%eth0"}
    return arriving(HOST, {**places, **TO_HOST})


@pytest.mark.usefixtures("network")
@pytest.mark.parametrize(("dual_stack", "others"), [(False, ["IPv4"]), (True, ["IPv6", "IPv4"])])
def test_pods_reach_others_by_addresses_that_policies_know(dual_stack: bool, others: list[str]) -> None:
    # Load the rules twice, because the unit reloads them on every start.
    for _start in range(2):
        inside(HOST, "nft", "-f", "-", stdin=rules(dual_stack))
    assert (from_pod_to_pod(), from_pod_to_host()) == (others, others)


@pytest.mark.usefixtures("network")
def test_no_rule_of_policies_stays_after_they_were_turned_off() -> None:
    for policies in (True, False):
        inside(HOST, "nft", "-f", "-", stdin=rules(dual_stack=False, policies=policies))
    assert from_pod_to_pod() == ["link-local", "all by IPv6", "all", "IPv6", "IPv4"]


@pytest.mark.usefixtures("network")
def test_without_policies_nothing_is_kept_from_pods() -> None:
    inside(HOST, "nft", "-f", "-", stdin=rules(dual_stack=True, policies=False))
    assert from_pod_to_pod() == ["link-local", "all by IPv6", "all", "IPv6", "IPv4"]
    assert from_pod_to_host() == ["link-local", "all by IPv6", "IPv6", "IPv4"]


@pytest.mark.usefixtures("network")
def test_pods_do_not_send_with_the_address_of_their_host_or_of_pods_elsewhere() -> None:
    """With IPv6, any program can choose its source address, and policies always allow traffic from a pod's host."""
    senders = {"host": "fd00:10:244:1::1", "elsewhere": "fd00:10:244:2::2", "outside": "2001:db8::9", "own": ""}

    def arriving_from() -> list[str]:
        with listening(PODS[1]) as lines:
            for kind, sender in senders.items():
                words = ("fd00:10:244:1::3", str(PORT), kind, *([sender] if sender else []))
                inside(PODS[0], sys.executable, "-c", SEND, *words)
            return [*iter(lambda: next(lines), "own")]

    assert arriving_from() == ["host", "elsewhere", "outside"]
    inside(HOST, "nft", "-f", "-", stdin=rules(dual_stack=True))
    assert arriving_from() == []


@pytest.fixture
def other_node(network: None) -> Iterator[None]:
    """A second node, which the pods reach through their own node."""
    with namespaces(NODE):
        ip("link", "add", "eth0", "netns", HOST, "type", "veth", "peer", "name", "eth0", "netns", NODE)
        for name, number in ((HOST, 1), (NODE, 2)):
            for address in (f"192.0.2.{number}/24", f"2001:db8::{number}/64"):
                ip("-n", name, "address", "add", address, "dev", "eth0")
            ip("-n", name, "link", "set", "eth0", "up")
        inside(HOST, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1")
        for family, gateway in (("-4", "10.244.1.1"), ("-6", "fd00:10:244:1::1")):
            ip("-n", PODS[0], family, "route", "add", "default", "via", gateway)
        wait_for_neighbours(NODE, TO_NODE)
        yield


@pytest.mark.usefixtures("other_node")
def test_pods_do_not_pass_for_their_node() -> None:
    """Otherwise a pod could send spoofed packets to other nodes, or advertise routes to them."""
    ways = [(NODE, TO_NODE), (HOST, TO_HOST), (PODS[1], TO_POD)]
    for protocol, found in ((f"udp dport {PORT + 1}", ["IPv6", "IPv4"]), (f"udp dport {PORT}", [])):
        inside(HOST, "nft", "-f", "-", stdin=rules(dual_stack=True, node_protocol=protocol))
        assert [arriving(*way) for way in ways] == [found, found, ["IPv6", "IPv4"]]
