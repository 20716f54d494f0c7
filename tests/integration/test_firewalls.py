# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The host firewall, and the example for a firewall of your own, with real packets between network namespaces."""

from __future__ import annotations

import json
import re
import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._explain import firewall_view
from ansible_collections.plainkube.cluster.plugins.module_utils._host.firewall_table import difference, restore
from network_namespaces import MARK, inside, ip, namespaces
from role_templates import rendered
from source_ranges import packet_rules
from test_node_routes import in_network

PAGE = Path(__file__).resolve().parents[2] / "docs/ports.md"
HOST, POD, NEIGHBOUR, OUTSIDE = (f"{MARK}-fw-{name}" for name in ("host", "pod", "neighbour", "outside"))
# The addresses of each party: IPv4 as in the example, and IPv6.
OWN, NODE = ("192.0.2.11", "2001:db8::11"), ("192.0.2.21", "2001:db8::21")
CLIENT, STRANGER = ("203.0.113.5", "2001:db8::c"), ("192.0.2.66", "2001:db8::66")
BRIDGE, SERVER, OTHER = ((f"10.244.1.{number}", f"fd00:10:244:1::{number}") for number in (1, 2, 3))
FAR_POD, DNS = ("10.244.2.2", "fd00:10:244:2::2"), ("169.254.20.10",)
SERVICE, WATCH = ("10.96.0.20", "fd00:10:96::20"), ("192.0.2.40",)
IPV6 = {
    "SERVICES_IPV6": "fd00:10:96::/112",
    "PODS_IPV6": "fd00:10:244::/48",
    "NODES_IPV6": f"{OWN[1]}, {NODE[1]}",
    "CLIENTS_IPV6": CLIENT[1],
}
# A node port, a port of the ingress, a host port that the page does not list, and the Service of the API.
TRANSLATIONS = f"""
table inet cluster {{
  chain prerouting {{
    type nat hook prerouting priority dstnat;
    meta nfproto ipv4 tcp dport {{ 30080, 80, 8099, 8100 }} dnat ip to {SERVER[0]}:8080
    meta nfproto ipv6 tcp dport {{ 30080, 80, 8099, 8100 }} dnat ip6 to [{SERVER[1]}]:8080
    ip daddr 10.96.0.1 tcp dport 443 dnat ip to {OWN[0]}:6443
  }}
}}
"""
OPEN = [
    (POD, SERVER, DNS, 53),
    (POD, SERVER, ("10.96.0.1",), 443),
    (POD, SERVER, OWN, 10250),
    (NEIGHBOUR, OTHER, SERVER, 8080),
    (OUTSIDE, FAR_POD, SERVER, 8080),
    (OUTSIDE, NODE, SERVER, 8080),
    (OUTSIDE, NODE, OWN, 10250),
    (OUTSIDE, CLIENT, OWN, 30080),
    (OUTSIDE, CLIENT, OWN, 80),
]
CLOSED = [
    (POD, SERVER, OWN, 2379),
    (OUTSIDE, NODE, OWN, 2379),
    (OUTSIDE, CLIENT, OWN, 10250),
    (OUTSIDE, CLIENT, OWN, 8099),
    (OUTSIDE, CLIENT, SERVER, 8080),
    (OUTSIDE, STRANGER, OWN, 30080),
    (OUTSIDE, CLIENT, SERVICE, 80),
]


def configure(name: str, link: str, addresses: list[str], gateways: tuple[str, ...] = ()) -> None:
    commands = [f"address add {address}/{64 if ':' in address else 24} dev {link}" for address in addresses]
    commands += ["link set lo up", f"link set {link} up", *(f"route add default via {via}" for via in gateways)]
    inside(name, "ip", "-batch", "-", stdin="\n".join(commands) + "\n")


def socket_in(name: str, ipv6: bool) -> socket.socket:
    made: list[socket.socket] = []
    in_network(name, lambda: made.append(socket.socket(socket.AF_INET6 if ipv6 else socket.AF_INET)))
    return made[0]


@pytest.fixture
def host() -> Iterator[None]:
    """A host with two pods and some servers, on one link with everybody else."""
    with namespaces(HOST, POD, NEIGHBOUR, OUTSIDE), ExitStack() as stack:
        ip("-n", HOST, "link", "add", "cni0", "type", "bridge")
        settings = ("ipv4.ip_forward", "ipv6.conf.all.forwarding", "bridge.bridge-nf-call-ip6tables")
        inside(HOST, "sysctl", "-qw", *(f"net.{setting}=1" for setting in settings))
        for link, name in (("veth2", POD), ("veth3", NEIGHBOUR), ("eth0", OUTSIDE)):
            ip("link", "add", link, "netns", HOST, "type", "veth", "peer", "name", "eth0", "netns", name)
        for link in ("veth2", "veth3"):
            ip("-n", HOST, "link", "set", link, "master", "cni0", "up")
        configure(HOST, "cni0", [*BRIDGE, *DNS])
        configure(HOST, "eth0", [*OWN], NODE)
        configure(POD, "eth0", [*SERVER], BRIDGE)
        configure(NEIGHBOUR, "eth0", [*OTHER], BRIDGE)
        configure(OUTSIDE, "eth0", [*NODE, *CLIENT, *STRANGER, *FAR_POD, *WATCH, *CLOUD, *GIT], OWN)
        inside(HOST, "nft", "-f", "-", stdin=TRANSLATIONS)
        ports = {HOST: (22, 53, 2379, 6443, 9100, 10250), POD: (8080,), OUTSIDE: (22, 53, 443, 2379)}
        for name, port in [(owner, one) for owner in ports for one in ports[owner]]:
            server = stack.enter_context(socket_in(name, ipv6=True))
            server.bind(("::", port))
            server.listen()
        yield


def reached(cases: list[tuple[str, tuple[str, ...], tuple[str, ...], int]], seconds: float) -> dict[str, bool]:
    def attempt(name: str, source: str, target: str, port: int) -> tuple[str, bool]:
        with socket_in(name, ":" in source) as client:
            client.settimeout(seconds)
            client.bind((source, 0))
            return f"{source} to {target} port {port}", client.connect_ex((target, port)) == 0

    attempts = [
        (name, *pair, port) for name, sources, targets, port in cases for pair in zip(sources, targets, strict=False)
    ]
    with ThreadPoolExecutor(len(attempts)) as pool:
        return dict(pool.map(lambda case: attempt(*case), attempts))


@pytest.mark.usefixtures("host")
def test_the_example_passes_the_cluster_s_traffic_and_nothing_else() -> None:
    (rules,) = re.findall(r"```nft\n(.*?)```", PAGE.read_text(encoding="utf-8"), flags=re.DOTALL)
    inside(HOST, "nft", "-f", "-", stdin=rules)
    for name, value in IPV6.items():
        rules = re.sub(rf"(?m)^define {name} = .*", f"define {name} = {{ {value} }}", rules)
    inside(HOST, "nft", "-f", "-", stdin=rules)
    assert [case for case, passed in reached(OPEN, 20).items() if not passed] == []
    assert [case for case, passed in reached(CLOSED, 1).items() if passed] == []
    inside(HOST, "nft", "delete", "table", "inet", "host_firewall")
    assert [case for case, passed in reached(CLOSED, 20).items() if not passed] == []


SITE = {
    "plainkube_address_ipv6": OWN[1],
    "ansible_host": OWN[0],
    "plainkube_monitoring": True,
    "plainkube_ingress_group": "workers",
    "plainkube_pod_cidr_ipv6": IPV6["PODS_IPV6"],
    "plainkube_service_cidr_ipv6": "fd00:10:96::/112",
    # Overlapping networks, and host bits, are an error for nftables.
    "host_firewall_client_networks": ["203.0.113.7/24", CLIENT[0], CLIENT[1]],
    "host_firewall_admin_networks": ["198.51.100.0/24"],
    "host_firewall_ports": [
        {"port": 9100, "from": [*STRANGER], "purpose": 'the "node" exporter\\ #1; drop'},
        {"port": "8100-8101", "from": ["nodes"]},
        {"protocol": "gre", "from": ["nodes"]},
        {"protocol": "any", "from": ["192.0.2.200"]},
    ],
}
OF_THE_SITE = [(OUTSIDE, STRANGER, OWN, 9100), (OUTSIDE, NODE, OWN, 8100), (OUTSIDE, WATCH, OWN, 80)]
NOT_OF_THE_SITE = [(OUTSIDE, CLIENT, OWN, 9100), (OUTSIDE, CLIENT, OWN, 8100), (OUTSIDE, CLIENT, OWN, 22)]

# A server of the cloud, and one on the Internet.
CLOUD, GIT = ("169.254.77.77",), ("203.0.113.22", "2001:db8::22")
OF_PODS = [(POD, SERVER, GIT, 22), (POD, SERVER, CLOUD, 53), (POD, SERVER, NODE, 443)]
NOT_OF_PODS = [
    (POD, SERVER, CLOUD, 443),
    (POD, SERVER, BRIDGE, 22),
    *((POD, SERVER, host, port) for host in (OWN, NODE) for port in (22, 2379)),
]


def changes_are_found_and_undone(file):
    assert difference(str(file)) == ""
    known = restore(None, str(file))
    for command, words in {
        "insert rule % input accept": "added: accept",
        "flush table %": "missing: ct state established",
        "add element % controller_ipv4 { 192.0.2.66 }": "192.0.2.66",
        "add table % { flags dormant; }": "added: flags dormant",
        "delete table %": "nothing is dropped",
    }.items():
        inside(HOST, "nft", command.replace("%", "inet plainkube_firewall"))
        assert words in difference(str(file))
        assert (restore(known, str(file)), difference(str(file))) == (known, "")
    file.write_text(file.read_text().replace("jump allowed", "accept"))
    restore(None, str(file))
    assert difference(str(file)) == f"{file} was edited"


@pytest.mark.usefixtures("host")
def test_the_host_firewall_passes_the_cluster_s_and_the_site_s_traffic_and_tells_what_it_has_dropped(tmp_path):
    hosts = {"own": SITE, "other": {"ansible_host": NODE[0], "plainkube_address_ipv6": NODE[1]}}
    rules = rendered(
        "host_firewall",
        "etc/plainkube/firewall.nft.j2",
        tmp_path,
        hosts,
        monitoring={"watch": {"ansible_host": WATCH[0]}},
    )
    for _first_and_reload in range(2):
        inside(HOST, "nft", "-f", "-", stdin=rules)
    assert [case for case, passed in reached(OPEN + OF_THE_SITE, 20).items() if not passed] == []
    assert [case for case, passed in reached(CLOSED + NOT_OF_THE_SITE, 1).items() if passed] == []

    table = json.loads(inside(HOST, "nft", "-j", "list", "table", *firewall_view.TABLE))["nftables"]
    told = firewall_view.view(table, inside(HOST, "nft", "list", "chain", *firewall_view.TABLE, "allowed"))
    allowed = {rule["traffic"]: (rule["from"], rule["what_for"]) for rule in told["allowed"]}
    assert allowed["tcp 22"][0] == ["198.51.100.0/24"]
    assert allowed["tcp 2380"] == (["etcd members"], "etcd peer traffic")
    assert allowed["tcp 9100"] == ([*STRANGER], "the 'node' exporter' #1; drop")
    assert (allowed["gre"][0], allowed["everything"][0]) == (["nodes"], ["192.0.2.200"])
    # A host port is shown with its own number, not with that of its pod.
    dropped = {(row["from"], row["protocol"], row["port"]) for row in told["dropped"]}
    assert {(NODE[0], "tcp", 2379), (CLIENT[0], "tcp", 8099), (STRANGER[1], "tcp", 30080)} <= dropped
    assert told["dropped_packets"] >= len(dropped)

    in_network(HOST, lambda: changes_are_found_and_undone(tmp_path / "rendered"))

    inside(HOST, "nft", "delete", "table", *firewall_view.TABLE)
    assert [case for case, passed in reached(CLOSED + NOT_OF_THE_SITE, 20).items() if not passed] == []


def load(tmp_path, **site):
    """Load the rules of a host that has no option but dual-stack."""
    names = ("plainkube_address_ipv6", "ansible_host", "plainkube_pod_cidr_ipv6", "plainkube_service_cidr_ipv6")
    own = {name: SITE[name] for name in names}
    hosts = {"own": {**own, **site}, "other": {"ansible_host": NODE[0], "plainkube_address_ipv6": NODE[1]}}
    inside(HOST, "nft", "-f", "-", stdin=rendered("host_firewall", "etc/plainkube/firewall.nft.j2", tmp_path, hosts))


@pytest.mark.usefixtures("host")
def test_pods_reach_no_ssh_no_etcd_and_no_link_local_address_unless_the_site_says_so(tmp_path):
    load(tmp_path)
    assert [case for case, passed in reached(OF_PODS, 20).items() if not passed] == []
    assert [case for case, passed in reached(NOT_OF_PODS, 1).items() if passed] == []

    ports = [{"port": port, "from": ["pods", "nodes"]} for port in (22, "2379-2380")]
    load(tmp_path, host_firewall_ports=ports, host_firewall_link_local=[*CLOUD])
    assert [case for case, passed in reached(NOT_OF_PODS, 20).items() if not passed] == []


@pytest.mark.usefixtures("host")
def test_source_ranges_guard_a_node_port_in_both_families():
    def service(*ranges):
        return {
            "metadata": {},
            "spec": {"loadBalancerSourceRanges": ranges, "ports": [{"protocol": "TCP", "nodePort": 30080}]},
        }

    client, stranger, edge = ([(OUTSIDE, source, OWN, 30080)] for source in (CLIENT, STRANGER, WATCH))
    inside(HOST, "nft", "-f", "-", stdin=packet_rules([service(" 203.0.113.7/24", "}", CLIENT[1])], WATCH))
    assert set(reached([*client, *edge, (OUTSIDE, STRANGER, OWN, 80)], 20).values()) == {True}
    assert set(reached(stranger, 1).values()) == {False}
    inside(HOST, "nft", "-f", "-", stdin=packet_rules([service()], WATCH))
    assert set(reached(stranger, 20).values()) == {True}
