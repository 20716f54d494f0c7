# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The smoke test workload: its objects, when an earlier result is still valid, and the checks that hosts run."""

from __future__ import annotations

from collections import Counter
from copy import deepcopy
from datetime import datetime, timedelta, timezone
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import checks, workload

NOW = datetime(2026, 11, 21, 12, 0, tzinfo=timezone.utc)
NODES: list[dict[str, Any]] = [
    {
        "metadata": {"name": name, "uid": f"uid-{name}"},
        "spec": {"podCIDR": "10.244.0.0/24"},
        "status": {
            "nodeInfo": {"bootID": "1", "kubeletVersion": "v1.37.1", "containerRuntimeVersion": "containerd://2.3.7"},
            "conditions": [{"type": "Ready", "lastTransitionTime": "2026-11-20T00:00:00Z"}],
        },
    }
    for name in ("a", "b")
]


def containers(objects: list[dict[str, Any]]) -> list[dict[str, Any]]:
    return [thing["spec"]["template"]["spec"]["containers"][0] for thing in objects if thing["kind"] == "DaemonSet"]


def test_the_pods_are_allowed_where_pod_security_is_strictest() -> None:
    objects = workload.objects("proof", "image")
    assert "pod-security.kubernetes.io/enforce" not in workload.namespace_labels(0)
    assert len(containers(objects)) == 2
    for container in containers(objects):
        assert container["securityContext"]["runAsNonRoot"] is True
        assert container["securityContext"]["capabilities"] == {"drop": ["ALL"]}
        assert container["resources"]["limits"]
        assert "hostPort" not in container["ports"][0]


def test_only_the_neighbour_has_a_port_of_its_host_which_its_namespace_allows() -> None:
    objects = workload.objects("proof", "image", 29999)
    assert [container["ports"][0].get("hostPort") for container in containers(objects)] == [None, 29999]
    assert workload.namespace_labels(29999)["pod-security.kubernetes.io/enforce"] == "privileged"


def test_the_service_leads_to_one_of_the_two_pods_of_a_node() -> None:
    objects = workload.objects("proof", "image", 29999)
    (selector,) = (thing["spec"]["selector"] for thing in objects if thing["kind"] == "Service")
    labels = [thing["spec"]["template"]["metadata"]["labels"] for thing in objects if thing["kind"] == "DaemonSet"]
    assert [selector.items() <= label.items() for label in labels] == [True, False]


def test_an_ingress_is_made_for_each_class_that_looks_into_every_namespace() -> None:
    some = [{"name": "node1", "address": "192.0.2.1"}]
    instances = [
        {"class": "public", "namespaces": [], "hosts": some},
        {"class": "shop", "namespaces": ["shop"], "hosts": some},
        {"class": "nowhere", "namespaces": [], "hosts": []},
    ]
    assert workload.ingress_classes(instances) == ["public"]
    objects = workload.objects("proof", "image", 0, ["public"])
    (ingress,) = (thing for thing in objects if thing["kind"] == "Ingress")
    assert ingress["spec"]["ingressClassName"] == "public"


def test_nodes_that_are_down_get_no_pod_that_would_outlive_the_test() -> None:
    for nodes in ([], ["b", "a"]):
        objects = workload.objects("proof", "image", nodes=nodes)
        specs = [thing["spec"]["template"]["spec"] for thing in objects if thing["kind"] == "DaemonSet"]
        assert len(specs) == 2
        for spec in specs:
            assert ("values': ['a', 'b']" in str(spec.get("affinity"))) == bool(nodes)


def test_missing_pods_are_named_with_how_far_they_got() -> None:
    pods = [
        {"name": "probe-1", "kind": "probe", "node": "a", "ready": True, "state": "Running"},
        {"name": "neighbour-1", "kind": "probe-neighbour", "node": "a", "ready": True, "state": "Running"},
        {"name": "probe-2", "kind": "probe", "node": "b", "ready": False, "state": "ImagePullBackOff"},
    ]
    assert workload.missing_pods(["a", "b"], pods) == [
        "b: pod probe-2 is ImagePullBackOff",
        "b: no pod probe-neighbour yet",
    ]


def named(*names):
    return [{**NODES[0], "metadata": {"name": name, "uid": name}} for name in names]


@pytest.mark.parametrize(
    ("tested", "present", "wanted", "age", "expected"),
    [
        ("abc", "abc", "abc", 23, ""),
        ("abc", "abc", "abc", 24, "abc"),
        # The clock was set back.
        ("abc", "abc", "abc", -1, "abc"),
        ("abc", "abcd", "abcd", 1, "da"),
        ("abc", "abcde", "bcde", 1, "deb"),
        ("abc", "abcd", "abcd", 24, "abcd"),
        # Somebody else's node.
        ("abc", "abcd", "abc", 1, ""),
        ("abc", "ab", "ab", 1, "ab"),
        ("abc", "abde", "abde", 1, "abde"),
    ],
)
def test_a_recent_proof_leaves_only_new_nodes_to_test(tested, present, wanted, age, expected):
    note = workload.proof(workload.cluster_digest(named(*tested)), len(tested), NOW)
    digest = workload.cluster_digest(named(*present))
    assert workload.to_test(note, digest, [*wanted], 24, NOW + timedelta(hours=age)) == [*expected]


@pytest.mark.parametrize("note", [{}, {"provenAt": "yesterday"}, workload.proof("f" * 64, 3, NOW)])
def test_without_a_readable_proof_all_nodes_are_tested(note):
    assert workload.to_test(note, workload.cluster_digest(named(*"abc")), [*"abc"], 24, NOW) == [*"abc"]


@pytest.mark.parametrize(
    "path",
    [
        ("metadata", "uid"),
        ("spec", "podCIDR"),
        ("status", "nodeInfo", "bootID"),
        ("status", "nodeInfo", "kubeletVersion"),
        ("status", "conditions", 0, "lastTransitionTime"),
    ],
)
def test_a_changed_node_has_to_be_proven_again(path: tuple[Any, ...]) -> None:
    changed = deepcopy(NODES)
    place: Any = changed[1]
    for step in path[:-1]:
        place = place[step]
    place[path[-1]] = "changed"
    assert workload.cluster_digest(changed) != workload.cluster_digest(NODES)
    assert workload.cluster_digest(list(reversed(NODES))) == workload.cluster_digest(NODES)


def running(*nodes: str) -> dict[str, Any]:
    pods = [
        {"name": f"{kind}-{node}", "kind": kind, "node": node, "ip": f"10.244.{number}.{last}"}
        for number, node in enumerate(nodes)
        for last, kind in ((7, "probe"), (8, "probe-neighbour"))
    ]
    for number, pod in enumerate(pods):
        pod["ipv6"] = f"fd00::{number}"
    return {"pods": pods, "service_ip": "10.96.0.9", "service_ipv6": "fd01::9", "node_port": 31000}


VIEW: dict[str, Any] = {
    "node": "a",
    "nodes": [
        {"name": "a", "address": "192.0.2.1", "address_ipv6": "2001:db8::1"},
        {"name": "b", "address": "192.0.2.2", "address_ipv6": "2001:db8::2"},
    ],
    "namespace": "proof",
    "left_out": [],
    "dual_stack": False,
    "service_name": "probe.proof.svc.cluster.local",
    "dns_ip": "10.96.0.10",
    "pod_dns": "169.254.20.10",
    "host_port": 29999,
    "outside": ["192.0.2.1:6443"],
    "ingress": [
        {
            "class": "public",
            "namespaces": [],
            "http_port": 8000,
            "hosts": [{"name": "b", "address": "192.0.2.2"}],
        }
    ],
}
PROVEN_FROM_A = {
    "pod-on-a": "http://10.244.0.7:8080/hostname",
    "pod-on-b": "http://10.244.1.7:8080/hostname",
    "node-port-on-a": "http://192.0.2.1:31000/hostname",
    "node-port-on-b": "http://192.0.2.2:31000/hostname",
    "host-port-on-a": "http://192.0.2.1:29999/hostname",
    "host-port-on-b": "http://192.0.2.2:29999/hostname",
    "service": "http://10.96.0.9:80/hostname",
    "service-name": "probe.proof.svc.cluster.local",
    "proxy-rules": None,
    "pod-to-pod-same-host": "http://10.244.0.8:8080/hostname",
    "pod-to-service": "http://10.96.0.9:80/hostname",
    "pod-to-service-by-name": "probe.proof.svc.cluster.local",
    "pod-to-pod-on-b": "http://10.244.1.7:8080/hostname",
    "mtu-to-b": "10.244.1.7",
    "pod-to-outside-192.0.2.1:6443": "192.0.2.1",
    "ingress-public-on-b": "http://192.0.2.2:8000/hostname",
}


def test_every_way_is_gone_from_every_host_and_from_its_pod() -> None:
    definitions = workload.workload_checks(running("a", "b"), VIEW)
    asked = ("url", "host", "name")
    found = {
        name: next((definition[key] for key in asked if key in definition), None)
        for name, definition in definitions.items()
    }
    assert found == PROVEN_FROM_A
    from_pod = {name for name, definition in definitions.items() if definition.get("source") == "10.244.0.7"}
    assert from_pod == {name for name in definitions if name.startswith(("pod-to", "mtu-to"))}
    assert definitions["pod-to-service-by-name"]["server"] == "169.254.20.10"
    assert definitions["ingress-public-on-b"]["host"] == workload.INGRESS_HOST
    assert checks.faults_of(definitions) == []


OVER_IPV6 = {
    "pod-on-a-ipv6": "http://[fd00::0]:8080/hostname",
    "pod-on-b-ipv6": "http://[fd00::2]:8080/hostname",
    "node-port-on-a-ipv6": "http://[2001:db8::1]:31000/hostname",
    "node-port-on-b-ipv6": "http://[2001:db8::2]:31000/hostname",
    "host-port-on-a-ipv6": "http://[2001:db8::1]:29999/hostname",
    "host-port-on-b-ipv6": "http://[2001:db8::2]:29999/hostname",
    "service-ipv6": "http://[fd01::9]:80/hostname",
    "service-name-ipv6": "probe.proof.svc.cluster.local",
    "proxy-rules-ipv6": None,
    "pod-to-pod-same-host-ipv6": "http://[fd00::1]:8080/hostname",
    "pod-to-service-ipv6": "http://[fd01::9]:80/hostname",
    "pod-to-pod-on-b-ipv6": "http://[fd00::2]:8080/hostname",
    "mtu-to-b-ipv6": "fd00::2",
}


def test_what_has_addresses_of_ipv6_is_reached_by_them_too() -> None:
    definitions = workload.workload_checks(running("a", "b"), {**VIEW, "dual_stack": True})
    asked = ("url", "host", "name")
    found = {
        name: next((definition[key] for key in asked if key in definition), None)
        for name, definition in definitions.items()
    }
    assert found == {**PROVEN_FROM_A, **OVER_IPV6}
    assert definitions["pod-to-pod-on-b-ipv6"]["source"] == "fd00::0"
    assert definitions["mtu-to-b-ipv6"]["source"] == "fd00::0"
    assert definitions["service-name-ipv6"]["record"] == "AAAA"
    assert definitions["service-name-ipv6"]["expect"] == "fd01::9"
    assert definitions["proxy-rules-ipv6"]["family"] == "ip6"
    assert checks.faults_of(definitions) == []
    assert workload.missing_pods(["a"], [{**pod, "ready": True} for pod in running("a")["pods"]], True) == []


def test_a_pod_without_an_ipv6_address_is_missing() -> None:
    pods = [{**pod, "ready": True, "ipv6": ""} for pod in running("a")["pods"]]
    assert workload.missing_pods(["a"], pods) == []
    assert workload.missing_pods(["a"], pods, True) == [
        "a: pod probe-a has no IPv6 address",
        "a: pod probe-neighbour-a has no IPv6 address",
    ]


def test_each_check_says_where_to_look() -> None:
    definitions = workload.workload_checks(running("a", "b"), {**VIEW, "dual_stack": True})
    assert [name for name, item in definitions.items() if not item.get("hint") and item["type"] != "proxy_rules"] == []


def test_what_one_node_cannot_prove_is_not_called_proven() -> None:
    view = {**VIEW, "nodes": VIEW["nodes"][:1], "host_port": 0, "outside": [], "ingress": []}
    definitions = workload.workload_checks(running("a"), view)
    left_out = {name for name, item in definitions.items() if item["type"] == "not_applicable"}
    assert left_out == {"pod-to-pod-other-host", "mtu", "host-port", "pod-to-outside", "ingress"}
    assert checks.faults_of(definitions) == []
    results = [
        {"name": name, "state": result.state, "seen": result.seen}
        for name, result in ((name, checks.attempt(definitions[name])) for name in sorted(left_out))
    ]
    lines = workload.summary("a", [*results, {"name": "service", "state": "passed", "seen": "200"}])
    assert lines[0] == "a: 1 check of the smoke test passed"
    assert "mtu: not applicable, there is only one node" in lines


def test_a_host_without_a_pod_of_its_own_still_asks() -> None:
    definitions = workload.workload_checks(running("b"), VIEW)
    assert {"pod-on-b", "service"} <= set(definitions)
    assert not any(name.startswith("pod-to") for name in definitions)


def test_checks_grow_with_the_nodes_and_each_node_is_asked_by_several() -> None:
    names = [f"node-{number:02}" for number in range(83)]
    nodes = [{"name": name, "address": f"192.0.2.{number}"} for number, name in enumerate(names)]
    ingress = [{**VIEW["ingress"][0], "hosts": nodes}]
    pods = running(*names)
    asked: Counter[str] = Counter()
    total = 0
    for name in names:
        definitions = workload.workload_checks(pods, {**VIEW, "node": name, "nodes": nodes, "ingress": ingress})
        total += len(definitions)
        others = {name.removeprefix("pod-to-pod-on-") for name in definitions if name.startswith("pod-to-pod-on-")}
        assert name not in others
        assert {f"mtu-to-{other}" for other in others} < set(definitions)
        assert {
            f"{way}-on-{other}" for way in ("pod", "node-port", "ingress-public") for other in (name, *others)
        } < set(definitions)
        asked.update(others)
    assert set(asked.values()) == {8} and set(asked) == set(names)
    # Testing all pairs took 34,943 checks.
    assert total < 83 * 65


def test_a_host_that_is_down_is_not_asked() -> None:
    definitions = workload.workload_checks(running("a"), {**VIEW, "left_out": ["b"]})
    assert not [name for name in definitions if name.endswith("-b")]


def test_an_ingress_whose_hosts_are_all_silent_is_not_called_absent() -> None:
    silent = [host["name"] for instance in VIEW["ingress"] for host in instance["hosts"]]
    checks = workload.workload_checks(running("a"), {**VIEW, "left_out": silent})
    assert "no host of its instances has answered" in str(checks["ingress"])
