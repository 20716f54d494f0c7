# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The roles of a cluster's hosts, and the labels of its nodes."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._contract import topology


def test_topology_lists_hosts_by_what_they_are_for() -> None:
    hostvars = {
        "b": {"ansible_host": "192.0.2.2", "plainkube_zone": "z"},
        "a": {
            "ansible_host": "203.0.113.1",
            "plainkube_address": "192.0.2.1",
            "plainkube_address_ipv6": "2001:db8::1",
        },
        "192.0.2.9": {},
        "bastion": {},
    }
    found = topology.topology(
        hostvars, {"members": ["b", "a"], "cp": ["a"], "workers": ["192.0.2.9", "a"]}, "members", "cp", "workers"
    )
    assert found["etcd"] == [
        {"name": "a", "address": "192.0.2.1", "address_ipv6": "2001:db8::1", "zone": ""},
        {"name": "b", "address": "192.0.2.2", "address_ipv6": "", "zone": "z"},
    ]
    assert [host["name"] for host in found["nodes"]] == ["192.0.2.9", "a"]
    assert [host["address"] for host in found["all"]] == ["192.0.2.9", "192.0.2.1", "192.0.2.2"]
    assert topology.topology({}, {}, "members", "cp", "workers")["all"] == []


def test_topology_keeps_the_edge_apart() -> None:
    hostvars = {"a": {"ansible_host": "192.0.2.1"}, "e": {"ansible_host": "192.0.2.5"}}
    groups = {"etcd": ["a"], "cp": ["a"], "workers": [], "front": ["a", "e"], "border": ["e"]}
    found = topology.topology(hostvars, groups, "etcd", "cp", "workers", "front", "border")
    assert {kind: [host["name"] for host in found[kind]] for kind in ("ingress", "edge", "all")} == {
        "ingress": ["a"],
        "edge": ["e"],
        "all": ["a"],
    }
    assert found["edge"][0]["address"] == "192.0.2.5"
    assert topology.node_labels(hostvars, found)["a"]["node-role.kubernetes.io/ingress"] == ""


def test_each_host_has_a_url() -> None:
    hosts = [{"name": "a", "address": "192.0.2.1"}]
    assert topology.https_urls(hosts, 6443, "/readyz") == {"a": "https://192.0.2.1:6443/readyz"}


def test_node_labels_are_the_inventorys_with_zone_and_roles() -> None:
    hostvars = {
        "a": {"plainkube_zone": "east"},
        "b": {"plainkube_node_labels": {"example.org/disk": "ssd", "example.org/rank": 1}},
    }
    hosts = topology.topology(hostvars, {"cp": ["a"], "workers": ["b"]}, "etcd", "cp", "workers")
    assert topology.node_labels(hostvars, hosts) == {
        "a": {"topology.kubernetes.io/zone": "east", "node-role.kubernetes.io/control-plane": ""},
        "b": {"example.org/disk": "ssd", "example.org/rank": "1", "node-role.kubernetes.io/worker": ""},
    }
