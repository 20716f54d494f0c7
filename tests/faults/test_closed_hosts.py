# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a neighbour and a pod reach of a cluster without any option."""

import json
import shlex

import pytest
from faults_lab import api_at, wait_for
from plainkube_lab.access import installing

INVENTORY = "faults-neighbour"
NODES, NEIGHBOUR = ["node1", "node2", "node3"], "neighbour"
POOL = "10.89.61.100"
# Prints the places that accept a connection, of those in its arguments.
SCAN = """
import json, socket, sys
from concurrent.futures import ThreadPoolExecutor
def accepts(place):
    with socket.socket() as client:
        client.settimeout(3)
        return client.connect_ex((place.split(":")[0], int(place.split(":")[1]))) == 0
with ThreadPoolExecutor(200) as pool:
    print(json.dumps([place for place, found in zip(sys.argv[1:], pool.map(accepts, sys.argv[1:])) if found]))
"""
LISTENING = "ss --no-header --listening --tcp --numeric | awk '{print $4}' | sed 's/.*://' | sort -u"


def reached(lab, host, places, prefix=""):
    return set(json.loads(lab.ssh(host, f"{prefix} python3 -c {shlex.join([SCAN, *places])}")))


@pytest.fixture(scope="module")
def web(lab):
    """Return a pod on the first node, and its Service with a node port."""
    api = api_at(lab, "node1")
    [image, *_] = (name for one in api.list_node().items[0].status.images for name in one.names if "agnhost" in name)
    spec = {"nodeName": "node1", "containers": [{"name": "web", "image": image, "args": ["netexec"]}]}
    api.create_namespaced_pod("default", {"metadata": {"name": "web", "labels": {"app": "web"}}, "spec": spec})
    service = add_service(api, "web", type="NodePort")
    place = f"{service.spec.cluster_ip}:80"
    wait_for("the Service", lambda: all(reached(lab, host, [place]) for host in NODES), 90)
    return api.read_namespaced_pod("web", "default"), service


def add_service(api, name, **more):
    spec = {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}], **more}
    return api.create_namespaced_service("default", {"metadata": {"name": name}, "spec": spec})


def test_a_neighbour_reaches_the_api_ssh_the_ingress_and_node_ports_alone(lab, web):
    pod, service = web
    lab.each([NEIGHBOUR, "node1"], installing("iproute2"))
    first, node_port = lab.nodes["node1"].address, service.spec.ports[0].node_port
    lab.ssh("node1", "systemd-run --unit=forgotten python3 -m http.server 9100 --directory /usr/share/doc")
    inside = [f"{pod.status.pod_ip}:8080", f"{service.spec.cluster_ip}:80"]
    for place in inside:
        lab.ssh(NEIGHBOUR, f"ip route replace {place.split(':')[0]} via {first}")
    wait_for("the server", lambda: "9100" in lab.ssh("node1", LISTENING).split(), 30)
    ports = {*lab.ssh("node1", LISTENING).split(), 80, 443, 8082, node_port}
    places = [*inside, *(f"{first}:{port}" for port in ports)]

    promised = {f"{first}:{port}" for port in (22, 80, 443, 8082, 6443, node_port)}
    assert reached(lab, NEIGHBOUR, places) == promised

    # It is the firewall that stops it.
    lab.ssh("node1", "systemctl stop plainkube-firewall")
    others = {*inside, *(f"{first}:{port}" for port in (2379, 2380, 9100, 10250, 10256))}
    assert reached(lab, NEIGHBOUR, places) == promised | others
    lab.ssh("node1", "systemctl start plainkube-firewall; systemctl stop forgotten")


def test_a_pod_reaches_neither_ssh_nor_etcd_on_any_host(lab, web):
    pod, _service = web
    container = pod.status.container_statuses[0].container_id.rpartition("/")[2]
    pid = json.loads(lab.ssh("node1", f"crictl inspect {container}"))["info"]["pid"]
    gateways = [node.spec.pod_cidr.replace(".0/24", ".1") for node in api_at(lab, "node1").list_node().items]
    hosts = [lab.nodes[host].address for host in NODES]
    allowed = {*(f"{host}:6443" for host in hosts), f"{lab.nodes[NEIGHBOUR].address}:22"}
    private = [f"{address}:{port}" for address in (*hosts, *gateways) for port in (22, 2379, 2380)]
    assert reached(lab, "node1", [*allowed, *private], f"nsenter --net --target={pid}") == allowed


def test_the_hosts_have_the_base_hardening(lab):
    """The lab skips the controls of the kernel, which it shares with this machine."""
    for host in NODES:
        assert lab.ssh(host, "sysctl -n net.ipv4.icmp_echo_ignore_broadcasts=0 >/dev/null; ls -d /var/log/journal")
        lab.ssh(host, "systemctl restart plainkube-base-hardening")
        assert lab.ssh(host, "sysctl -n net.ipv4.icmp_echo_ignore_broadcasts").strip() == "1"
    assert lab.converge().changed == set()


def test_source_ranges_cover_the_address_and_the_node_port(lab, web):
    lab.converge(extra={"plainkube_load_balancer_addresses": [POOL]})
    api = api_at(lab, "node1")
    service = add_service(api, "narrow", type="LoadBalancer", loadBalancerSourceRanges=["10.89.61.20/32"])
    places = {f"{POOL}:80", *(f"{lab.nodes[host].address}:{service.spec.ports[0].node_port}" for host in NODES)}
    wait_for("the allowed client", lambda: reached(lab, NEIGHBOUR, places) == places, 60)

    api.patch_namespaced_service("narrow", "default", {"spec": {"loadBalancerSourceRanges": ["10.89.61.21/32"]}})
    wait_for("the end of its access", lambda: reached(lab, NEIGHBOUR, places) == set(), 30)
    lab.each(NODES, "nft delete table inet plainkube_source_ranges")
    wait_for("the rules again", lambda: reached(lab, NEIGHBOUR, places) == set(), 30)
    open_port = f"{lab.nodes['node2'].address}:{web[1].spec.ports[0].node_port}"
    assert reached(lab, NEIGHBOUR, [open_port]) == {open_port}


def test_a_run_without_the_file_that_narrows_the_firewall_stops(lab, tmp_path):
    narrow = {f"host_firewall_{who}_networks": ["10.89.61.1"] for who in ("admin", "client")}
    (tmp_path / "narrow.yml").write_text(json.dumps({**narrow, "plainkube_load_balancer_addresses": [POOL]}))
    lab.converge("-e", f"@{tmp_path}/narrow.yml")
    places = [f"{lab.nodes[host].address}:{port}" for host in NODES for port in (22, 6443)]
    assert reached(lab, NEIGHBOUR, places) == set()

    refused = lab.site(extra={"plainkube_load_balancer_addresses": [POOL]})
    assert (refused.code != 0, refused.changed) == (True, set())
    assert [name for name in narrow if name not in refused.output] == []
    assert reached(lab, NEIGHBOUR, places) == set()
