# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The firewall ports a host must open depend on its roles and on the cluster's networks and edge hosts."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components import host_kinds, host_ports, records


def running(*components: str) -> dict[str, Any]:
    return {"_states": dict.fromkeys(("kube-proxy", "ingress", *components), "wanted")}


NETWORKS = {"bridge": ["node-routes"], "flannel": ["flannel"], "kube_router": ["kube-router"], "none": []}
HOSTS = {name: {"name": name, "address": f"192.0.2.{number}"} for number, name in enumerate("abcde", start=1)}
CLUSTER: dict[str, Any] = {
    "topology": {
        "etcd": [HOSTS["a"], HOSTS["b"]],
        "control_plane": [HOSTS["a"]],
        "nodes": [HOSTS["a"], HOSTS["c"], HOSTS["d"]],
        "ingress": [HOSTS["c"], HOSTS["d"]],
        "edge": [HOSTS["e"]],
    },
    "api_port": 6443,
    "pod_cidrs": ["10.244.0.0/16"],
    **running("node-routes"),
}
DEFAULT_PORTS = {"api_port": 6443, "http_port": 80, "https_port": 443, "ping_port": 8082}


def open_ports(host: str, **choices: Any) -> set[str]:
    rows = host_ports.ports_of({**CLUSTER, **running(*NETWORKS[choices.get("network", "bridge")]), **choices}, host)
    return {f"{row['protocol']} {row['port']}".strip() for row in rows if not row["local"]}


EVERY = {"tcp 22", "icmp"}
NODE = EVERY | {"tcp 10250", "tcp 10256", "tcp 30000-32767", "udp 30000-32767"}


def test_a_host_opens_what_its_roles_need_and_no_more() -> None:
    assert open_ports("b") == EVERY | {"tcp 2379", "tcp 2380"}
    assert open_ports("c") == NODE | {"any 10.244.0.0/16"}
    assert open_ports("a") == NODE | {"any 10.244.0.0/16", "tcp 2379", "tcp 2380", "tcp 6443"}
    assert open_ports("e") == EVERY


@pytest.mark.parametrize(
    ("network", "backend", "more"),
    [
        ("bridge", "", {"any 10.244.0.0/16"}),
        ("flannel", "host-gw", {"any 10.244.0.0/16"}),
        ("flannel", "vxlan", {"udp 8472"}),
        ("flannel", "wireguard", {"udp 51820"}),
        ("kube_router", "", {"any 10.244.0.0/16", "tcp 179"}),
        # A third-party network has its own port requirements.
        ("none", "", set()),
    ],
)
def test_a_network_opens_its_own_ports_between_nodes(network: str, backend: str, more: set[str]) -> None:
    assert open_ports("c", network=network, backend=backend) == NODE | more
    assert open_ports("b", network=network, backend=backend) == EVERY | {"tcp 2379", "tcp 2380"}


def test_pods_pass_with_the_addresses_of_both_families() -> None:
    both = ["10.244.0.0/16", "fd00::/48"]
    assert open_ports("c", pod_cidrs=both) == NODE | {"any 10.244.0.0/16", "any fd00::/48", "icmpv6"}
    assert "udp 51821" in open_ports("c", pod_cidrs=both, network="flannel", backend="wireguard")


def test_the_tunnel_of_kube_router_is_listed() -> None:
    assert "ipip" in open_ports("c", network="kube_router", bgp_tunnel="all")


def test_instances_of_the_ingress_open_their_ports_on_their_hosts_alone() -> None:
    instance = {"name": "shop", "http_port": 8080, "https_port": 8443, "ping_port": 8082, "host_names": ["c"]}
    choices = {"ingress_instances": [instance]}
    assert open_ports("c", **choices) - open_ports("c") == {"tcp 8080", "tcp 8443", "tcp 8082"}
    assert open_ports("d", **choices) == open_ports("d")
    words = [row["what_for"] for row in host_ports.ports_of({**CLUSTER, **choices}, "c")]
    assert "HTTP, forwarded to the ingress pod (instance shop)" in words


def test_services_of_the_edge_open_their_ports() -> None:
    choices = {"edge_services": [{"name": "api", "port": 6443}], **running("keepalived")}
    assert open_ports("e", **choices) == EVERY | {"tcp 6443", "vrrp"}


def test_rows_name_who_comes_by_address() -> None:
    rows = {(row["port"], row["local"]): row for row in host_ports.ports_of(CLUSTER, "a")}
    assert rows[("2379", False)]["addresses"] == ["192.0.2.2"]
    assert rows[("10250", False)]["addresses"] == ["192.0.2.3", "192.0.2.4", "10.244.0.0/16"]
    assert rows[("2380", False)]["from"] == ["etcd members"]
    assert rows[("2381", True)]["addresses"] == []


def test_a_firewall_is_told_for_every_host_in_words() -> None:
    told = host_ports.firewall(CLUSTER)
    assert list(told) == ["a", "b", "c", "d", "e"]
    assert "tcp 2380 from etcd members: etcd peer traffic" in told["b"]
    assert not any("2381" in line for line in told["b"])


def test_metrics_are_for_the_host_alone_and_the_dns_cache_is_for_pods() -> None:
    local = {
        row["port"]
        for row in host_ports.ports_of({**CLUSTER, **running("node-dns", "kube-router")}, "c")
        if row["local"]
    }
    assert {"9253", "20244"} <= local
    assert {"tcp 53", "udp 53"} <= open_ports("c", **running("node-dns"))
    assert not {"53", "20244"} & {row["port"] for row in host_ports.ports_of(CLUSTER, "c")}


def test_every_port_of_a_host_is_kept_free_at_its_address_for_its_process() -> None:
    choices = {
        **running("node-routes", "node-dns", "kube-router"),
        "node_dns_address": "169.254.20.10",
        "ingress": "traefik",
        "ingress_instances": [
            {"name": "web", "http_port": 80, "https_port": 443, "ping_port": 82, "host_names": ["c"]}
        ],
        "edge_services": [{"name": "api", "port": 6443, "address": "192.0.2.100"}],
    }

    def kept_free(host: str) -> set[str]:
        rows = host_ports.listeners({**CLUSTER, **choices}, host)
        return {f"{row['address']}:{row['port']} {row['process']}" for row in rows}

    node = {
        "127.0.0.1:6443 haproxy",
        "127.0.0.1:10248 kubelet",
        "127.0.0.1:10249 kube-proxy",
        "0.0.0.0:10250 kubelet",
        "0.0.0.0:10256 kube-proxy",
        "127.0.0.1:20241 kube-router",
        "127.0.0.1:20244 kube-router",
        "169.254.20.10:53 coredns",
        "127.0.0.1:9253 coredns",
        "127.0.0.1:9254 coredns",
    }
    member = {"192.0.2.1:2379 etcd", "192.0.2.1:2380 etcd", "127.0.0.1:2379 etcd", "127.0.0.1:2381 etcd"}
    servers = {
        "127.0.0.1:2378 haproxy",
        "192.0.2.1:6443 kube-apiserver",
        "127.0.0.1:10257 kube-controller-manager",
        "127.0.0.1:10259 kube-scheduler",
    }
    assert kept_free("a") == node | member | servers
    assert kept_free("c") == node | {"0.0.0.0:80 traefik", "0.0.0.0:443 traefik", "0.0.0.0:82 traefik"}
    assert kept_free("e") == {"192.0.2.100:6443 haproxy", "127.0.0.1:8404 haproxy"}


def test_every_row_speaks_of_known_places_and_conditions() -> None:
    for opening in host_ports.all_ports():
        assert {opening.hosts, *opening.sources} <= set(host_kinds.PLACES)
        assert opening.only in host_ports.CONDITIONS


def test_preflight_refuses_other_installers_units_but_no_packages_and_networks() -> None:
    own = records.own_units()
    assert {"containerd.service", "etcd.service", "kubelet.service"} <= set(own)
    assert not {"haproxy.service", "systemd-sysctl.service", "flanneld.service"} & set(own)


def test_the_page_has_every_row() -> None:
    page = "\n".join(host_ports.page_tables(DEFAULT_PORTS))
    assert all(opening.purpose in page for opening in host_ports.all_ports())
    # Monitoring hosts only listen on loopback.
    assert [place for place in host_kinds.GROUPS if f"## To {host_kinds.PLACES[place]}" not in page] == ["monitoring"]
    assert "{" not in page


def test_a_component_is_known_everywhere_by_its_record_alone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    role = tmp_path / "roles/probe"
    role.mkdir(parents=True)
    record = {
        "purpose": "asks whether others are there",
        "hosts": "nodes",
        "ports": [
            {"port": 9999, "from": ["nodes"], "purpose": "others ask"},
            {"name": "metrics", "port": 9998, "purpose": "metrics of the probe"},
        ],
        "units": [{"name": "probe.service", "inputs": ["/etc/systemd/system/probe.service"]}],
        "certificates": [{"certificate": "/etc/probe.crt", "purpose": "probe, as a server"}],
        "cleanup": {"folders": ["/var/lib/probe"], "tables": {"probe": "counts packets"}},
        "explained": {"interfaces": {"probe*": "way to others"}},
    }
    (role / "component.yml").write_text(json.dumps({"probe": record}))
    monkeypatch.setattr(records, "ROLES", tmp_path / "roles")
    records.records.cache_clear()
    try:
        assert records.own_units() == ["probe.service"]
        assert records.ports() == {"probe": {"metrics": 9998}}
        # The contract, preflight, explain_host, describe_cluster, the firewall documentation, and reset.
        assert host_ports.taken_ports() == {9999: "probe", 9998: "probe"}
        assert {row["port"] for row in host_ports.listeners(CLUSTER, "c")} == {9998, 9999}
        expected = host_ports.expected_on(CLUSTER, "c")
        assert expected["units"] == {"probe.service": "asks whether others are there"}
        assert [(row["port"], row["local"]) for row in expected["ports"]] == [("9999", False), ("9998", True)]
        assert host_ports.firewall(CLUSTER)["d"] == ["tcp 9999 from nodes: others ask"]
        assert "| nodes | tcp | 9999 | `probe` | others ask | always |" in host_ports.page_tables(DEFAULT_PORTS)
        assert expected["tables"] == {"probe": ["probe", "counts packets"]}
        assert expected["interfaces"] == {"probe*": ["probe", "way to others"]}
        assert expected["certificates"] == {"/etc/probe.crt": ["probe", "probe, as a server"]}
        assert records.cleanups() == {"probe": {"folders": ["/var/lib/probe"], "tables": ["probe"]}}
    finally:
        records.records.cache_clear()


@pytest.mark.parametrize(
    ("network", "component"), [("bridge", "node-routes"), ("flannel", "flannel"), ("kube_router", "kube-router")]
)
def test_the_rules_for_pods_belong_to_the_network_that_the_cluster_has(network: str, component: str) -> None:
    expected = host_ports.expected_on({**CLUSTER, "network": network, **running(component, "kube-router")}, "c")
    assert expected["tables"]["plainkube_pods"][0] == component


def test_each_haproxy_of_ours_is_explained_and_that_of_the_distribution_is_not() -> None:
    node, edge = (host_ports.expected_on(CLUSTER, host)["units"] for host in "ce")
    assert "a ready API server" in node["plainkube-api-proxy.service"]
    assert "healthy backends" in edge["plainkube-edge.service"]
    assert "haproxy.service" not in {**node, **edge}
