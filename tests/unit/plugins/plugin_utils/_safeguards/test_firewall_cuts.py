# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components.firewall_rules import firewall_of
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.topology import topology
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.in_use import connections, is_reversed
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures.in_use import Cut, lines
from ansible_collections.plainkube.cluster.plugins.plugin_utils._safeguards.firewall import SITE, cuts_of

OWN, NODE, POD, OUTSIDE = "198.51.100.1", "198.51.100.2", "10.244.0.5", "203.0.113.9"
HOSTS = {"a": {"ansible_host": OWN}, "b": {"ansible_host": NODE}}
PORTS = "host_firewall_ports"


def found(served=(), seen=(), network="bridge", **inputs):
    cluster = {
        "topology": topology(HOSTS, {"all": [*HOSTS]}, "all", "all", "all"),
        "pod_cidrs": ["10.244.0.0/16"],
        "network": network,
        "api_port": 6443,
        "_states": {"kube-proxy": "wanted"},
    }
    site = {key: inputs.get(name, []) for key, name in SITE.items()}
    site |= {"admins": ["0.0.0.0/0"], "clients": ["0.0.0.0/0"], "peers": [], "shared": [], "services": ["10.96.0.0/16"]}
    return [cut.keep for cut in cuts_of(firewall_of(cluster, "a", site), served, seen, [OWN, "10.244.0.1"])]


@pytest.mark.parametrize(
    "connection",
    [
        ("tcp", OUTSIDE, OWN, 22, OWN, 22),
        ("tcp", OUTSIDE, OWN, 30080, POD, 8080),
        ("tcp", NODE, OWN, 2380, OWN, 2380),
        ("tcp", NODE, POD, 80, POD, 80),
        ("tcp", OWN, OUTSIDE, 443, OUTSIDE, 443),
        ("tcp", POD, "10.96.0.1", 443, OWN, 6443),
        ("tcp", POD, OUTSIDE, 22, OUTSIDE, 22),
        ("udp", POD, "169.254.77.77", 53, "169.254.77.77", 53),
        ("tcp", "127.0.0.1", "127.0.0.1", 2381, "127.0.0.1", 2381),
    ],
)
def test_what_the_firewall_admits_is_no_cut(connection):
    assert found(seen=[connection]) == []


@pytest.mark.parametrize(
    ("connection", "name", "entry"),
    [
        (("tcp", OUTSIDE, OWN, 10256, OWN, 10256), PORTS, {"port": 10256, "protocol": "tcp", "from": [OUTSIDE]}),
        (("icmp", OUTSIDE, OWN, 0, OWN, 0), PORTS, {"protocol": "icmp", "from": [OUTSIDE]}),
        (("tcp", POD, NODE, 22, NODE, 22), PORTS, {"port": 22, "protocol": "tcp", "from": ["pods", "nodes"]}),
        (("tcp", POD, OWN, 2379, OWN, 2379), PORTS, {"port": 2379, "protocol": "tcp", "from": ["pods", "nodes"]}),
        (("tcp", OUTSIDE, POD, 80, POD, 80), "host_firewall_pod_clients", OUTSIDE),
        (("tcp", OUTSIDE, "10.96.0.20", 80, POD, 80), "host_firewall_pod_clients", OUTSIDE),
        (("tcp", POD, "169.254.77.77", 80, "169.254.77.77", 80), "host_firewall_link_local", "169.254.77.77"),
        (("tcp", "172.17.0.2", OUTSIDE, 443, OUTSIDE, 443), "host_firewall_routed_networks", "172.17.0.2"),
    ],
)
def test_a_connection_that_would_end_is_kept_by_its_line(connection, name, entry):
    assert found(seen=[connection]) == [{name: [entry]}]
    assert found(seen=[connection], **{name: [entry]}) == []


def test_a_server_is_named_once_for_all_its_clients():
    served = [{"protocol": "tcp", "port": port, "program": "a program"} for port in (9100, 30080)]
    seen = [("tcp", OUTSIDE, OWN, 9100, OWN, 9100), ("tcp", OUTSIDE, "198.51.100.77", 9100, POD, 80)]
    entry = {"port": 9100, "protocol": "tcp"}
    assert found(served, seen) == [{PORTS: [entry]}]
    assert found(served, seen, **{PORTS: [entry]}) == []


def test_your_own_pod_network_has_its_protocols():
    served = [{"protocol": "udp", "port": 4789, "program": "the kernel"}]
    assert (len(found(served)), found(served, network="none")) == (1, [])


def test_only_answered_connections_count():
    there, back = f"src={OUTSIDE} dst={OWN} sport=5 dport=80", f"src={POD} dst={OUTSIDE} sport=8080 dport=5"
    table = f"""ipv4 2 tcp 6 9 ESTABLISHED {there} {back} [ASSURED] mark=0
ipv4 2 tcp 6 9 CLOSE {there.replace("80", "81")} {back} mark=0
ipv4 2 udp 17 9 {there} [UNREPLIED] {back} mark=0
ipv6 10 icmpv6 58 9 src=2001:0db8::0001 dst=2001:0db8::0002 type=128 src=2001:0db8::0002 dst=2001:0db8::0001 type=129
"""
    assert connections(table) == [
        ("icmpv6", "2001:db8::1", "2001:db8::2", 0, "2001:db8::2", 0),
        ("tcp", OUTSIDE, OWN, 80, POD, 8080),
    ]


def test_a_connection_to_a_port_without_a_listener_is_one_of_the_host_s_own():
    seen = [("tcp", NODE, OWN, port, server, port) for server, port in ((OWN, 33854), (OWN, 2380), (POD, 33854))]
    assert [is_reversed(one, [OWN], {("tcp", 2380)}) for one in seen] == [True, False, False]


def test_the_lines_keep_everything_at_once():
    cuts = [Cut("", {"list": [1, 2]}), Cut("", {"list": [1, 3], "map": {"a": 1}}), Cut("", {"map": {"b": "é"}}, "h")]
    assert lines(cuts) == [
        "For all hosts, set list: [1, 2, 3]",
        'For all hosts, set map: {"a": 1}',
        'For h, set map: {"b": "é"}',
    ]
