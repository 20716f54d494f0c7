# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether the cluster can do without hosts."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import redundancy


def service(kind, hosts):
    """A capital letter is a host that works."""
    return redundancy.redundant_service(kind, {name.lower(): name.isupper() for name in hosts})


@pytest.mark.parametrize("kind", ["api", "ingress", "edge", "workers"])
def test_the_last_host_of_two_is_refused_with_the_way_to_insist(kind):
    (refusal,) = redundancy.refusals("a", [service(kind, "Ab")])
    assert refusal.startswith("Without a, no ") and "Bring b back" in refusal
    assert refusal.endswith(f"""add -e '{{"plainkube_accept_risks": ["{kind}"]}}'.""")
    assert redundancy.refusals("a", [service(kind, "Ab")], [kind]) == []
    assert redundancy.refusals("a", redundancy.without([service(kind, "AB")], silent="b")) == [refusal]
    assert redundancy.refusals("a", redundancy.with_recovered([service(kind, "Ab")], "bc")) == []


@pytest.mark.parametrize(
    ("kind", "hosts", "going", "for_good", "refused"),
    [
        ("workers", "AB", "a", False, False),
        ("workers", "AB", "ab", False, True),
        ("workers", "aB", "a", False, False),
        ("workers", "ab", "a", True, False),
        ("workers", "A", "a", False, False),
        ("workers", "A", "a", True, True),
        ("etcd", "ABC", "a", False, False),
        ("etcd", "ABc", "a", False, True),
        ("etcd", "ABc", "c", False, False),
        ("etcd", "ABCDe", "a", False, False),
        ("etcd", "ABCde", "a", False, True),
        ("etcd", "ABCde", "de", True, False),
        ("etcd", "AB", "a", False, False),
        ("etcd", "AB", "a", True, False),
        ("etcd", "ABc", "a", True, True),
    ],
)
def test_refusals(kind, hosts, going, for_good, refused):
    assert bool(redundancy.refusals(going, [service(kind, hosts)], for_good=for_good)) is refused


def test_the_quorum_has_no_override():
    (refusal,) = redundancy.refusals("a", [service("etcd", "ABc")], ["etcd"])
    assert "plainkube_accept_risks" not in refusal


def test_a_host_without_a_spare_is_announced():
    services = [service("etcd", "AB"), service("api", "AB"), service("ingress", "A"), service("ingress", "A")]
    assert redundancy.outages("a", services) == ["etcd would lose its quorum", "no ingress controller would answer"]


def node(ready, *keys):
    taints = [{"key": key, "effect": "NoSchedule"} for key in keys]
    return {"spec": {"taints": taints}, "status": {"conditions": [{"type": "Ready", "status": str(ready)}]}}


@pytest.mark.parametrize(
    "taint",
    ["node.kubernetes.io/unreachable", "node.cloudprovider.kubernetes.io/shutdown", "node.cilium.io/agent-not-ready"],
)
def test_a_tainted_worker_is_no_spare_but_a_sick_or_deleted_one_is_missed(taint):
    nodes = {"a": node(True), "b": node(False, taint), "g": node(True, "gpu"), "h": node(False, "gpu", taint)}
    assert redundancy.of_workers("abcgh", nodes) == service("workers", "Abc")


def test_each_ingress_instance_has_the_hosts_of_the_inventory_and_those_of_its_pods():
    def pod(owner, host):
        metadata = {"ownerReferences": [{"kind": "DaemonSet", "name": owner, "controller": True}]}
        return {"metadata": metadata, "spec": {"nodeName": host}, "status": node(True)["status"]}

    instances = [{"name": name, "host_names": hosts} for name, hosts in {"two": "ab", "one": "c", "new": "ab"}.items()]
    found = redundancy.of_ingress(instances, [pod("two", "a"), pod("one", "c"), pod("old", "d"), pod("old", "e")])
    assert list(found.values()) == [service("ingress", hosts) for hosts in ("Ab", "C", "ab", "DE")]
    assert [name for name in "abcde" if redundancy.refusals(name, found.values())] == ["a"]


@pytest.mark.parametrize(
    ("hosts", "working", "other", "refused"),
    [
        ("ab", "a", None, True),
        ("ab", "a", node(False), True),
        ("ab", "a", node(True, redundancy.OUT_OF_SERVICE), True),
        ("ab", "a", node(True), False),
        ("ab", "", None, False),
        ("a", "a", node(False), False),
        ("abc", "ac", None, False),
    ],
)
def test_a_rollout_needs_another_host_that_can_get_a_pod(hosts, working, other, refused):
    nodes = {"a": node(True), "c": node(True), **({"b": other} if other else {})}
    assert bool(redundancy.rollout_refusals(hosts, working, nodes, [])) is refused
    assert redundancy.rollout_refusals(hosts, working, nodes, ["ingress"]) == []


def test_hosts_are_only_asked_until_a_spare_answers():
    services, asked = [redundancy.redundant_service("workers", dict.fromkeys(map(str, range(100)), True))], []
    assert redundancy.unreachable_hosts(services, ["0"], lambda name: bool(asked.append(name))) == set()
    assert len(asked) == 2
    assert len(redundancy.unreachable_hosts(services, ["0"], lambda name: name != "0")) == 99


def test_no_batch_takes_all_hosts_of_a_kind():
    services = [service("workers", "ABCDEFG"), service("ingress", "AB")]
    assert redundancy.batch_sizes("abcdefg", 3, lambda batch: not redundancy.refusals(batch, services)) == [1, 3, 3]
