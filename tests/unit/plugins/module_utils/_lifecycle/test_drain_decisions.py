# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a drain evicts, what it refuses, and the order of maintenance."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import (
    drain,
    host_removal,
    maintenance,
    obstacles,
)


def pod(name, node="a", owner="ReplicaSet", ready=True, reason="", **spec):
    owners = [{"kind": owner, "uid": name.partition("-")[0], "controller": True}] if owner else []
    conditions = [{"type": "Ready", "status": str(ready), "reason": reason}]
    return {
        "metadata": {"name": name, "namespace": "shop", "uid": name, "ownerReferences": owners},
        "spec": {"nodeName": node, **spec},
        "status": {"phase": "Running", "conditions": conditions},
    }


def names(pods):
    return [one["metadata"]["name"] for one in pods]


def test_pods_that_belong_to_their_node_or_have_ended_stay():
    done = {**pod("job-1"), "status": {"phase": "Succeeded"}}
    pods = [pod("web-1"), pod("web-2", "b"), pod("logs-1", owner="DaemonSet"), pod("static", owner="Node"), done]
    assert names(drain.to_evict(pods, {"a"})) == ["web-1"]


def test_losses_are_named_unless_they_are_accepted():
    marked = pod("tool", owner="")
    marked["metadata"]["annotations"] = {drain.SAFE_TO_EVICT: "true"}
    pods = [pod("bare", owner=""), pod("cache-1", volumes=[{"name": "tmp", "emptyDir": {}}]), pod("web-1"), marked]
    bare, local = drain.losses(pods, ["other"])
    assert "shop/bare on a has no controller" in bare and "shop/cache-1 on a has local data in tmp" in local
    assert drain.losses(pods, ["sh*"]) == []


@pytest.mark.parametrize(
    ("pods", "evicted"),
    [
        ([pod("web-1"), pod("web-2")], ["web-1"]),
        ([pod("web-1"), pod("web-2"), pod("web-3", "b")], ["web-1", "web-2"]),
        ([pod("web-1"), pod("web-2", "b", ready=False)], []),
        ([pod("web-1"), pod("web-2", "", ready=False, reason="Unschedulable")], ["web-1"]),
        (
            [pod("only-1"), pod("broken-1", ready=False), pod("broken-2", ready=False)],
            ["only-1", "broken-1", "broken-2"],
        ),
    ],
)
def test_the_last_ready_replica_waits_for_another(pods, evicted):
    assert names(drain.next_evictions(drain.to_evict(pods, {"a"}), pods)) == evicted


def test_the_last_replica_stays_for_good_if_the_others_were_ready_before():
    assert drain.next_evictions([pod("web-1")], [pod("web-1")], {"web"}, patient=False) == []
    pods = [pod("web-1"), pod("web-2", "b", ready=False)]
    assert drain.next_evictions(pods[:1], pods, {"web"}, patient=False) == []
    assert drain.next_evictions(pods[:1], pods, patient=False) == pods[:1]


def test_a_dead_node_that_a_run_has_left_cordoned_is_no_room():
    ready = {"metadata": {}, "spec": {}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    marked = {**ready, "metadata": {"annotations": {drain.ANNOTATION: "maintenance"}}, "spec": {"unschedulable": True}}
    assert drain.drainable("a", {"a": ready, "b": marked}) == ["a"]
    assert drain.drainable("a", {"a": ready, "b": {**marked, "status": {}}}) == []


def test_a_node_is_drained_only_if_its_pods_have_somewhere_to_go():
    ready = {"metadata": {}, "spec": {}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    tainted = {**ready, "spec": {"taints": [{"effect": "NoSchedule"}]}}
    assert drain.drainable(["worker", "master", "edge"], {"worker": ready, "master": tainted}) == ["master"]


HOST = "kubernetes.io/hostname"
NODES = {
    name: {"metadata": {"name": name, "labels": {HOST: f"{name}.example.org", "zone": zone}}}
    for name, zone in ("ax", "bx", "cy")
}


def term(key, *values, operator="In", kind="matchExpressions"):
    return {kind: [{"key": key, "operator": operator, "values": list(values)}]}


def volume(*terms, claim="data"):
    spec = {
        "claimRef": {"namespace": "shop", "name": claim},
        "nodeAffinity": {"required": {"nodeSelectorTerms": terms}},
    }
    return {"spec": spec, "status": {"phase": "Bound"}}


@pytest.mark.parametrize(
    ("terms", "leaving", "holders"),
    [
        ([term(HOST, "a.example.org")], "a", "a"),
        ([term(HOST, "a.example.org")], "b", ""),
        ([term(HOST, "a.example.org"), term(HOST, "b.example.org")], "a", ""),
        ([term(HOST, "a.example.org", "b.example.org")], "a b", "a, b"),
        ([term(HOST, "a.example.org", "gone")], "a", "a"),
        ([term("example.org/node", "gone")], "gone", "gone"),
        ([term(HOST, "gone")], "a", ""),
        ([term("zone", "x")], "a", ""),
        ([term("zone", "x", operator="NotIn")], "c", "c"),
        ([{**term("zone", "x"), **term("metadata.name", "a", kind="matchFields")}], "a", "a"),
    ],
)
def test_a_volume_that_only_leaving_nodes_mount_is_named(terms, leaving, holders):
    assert drain.stranded_claims([volume(*terms)], leaving.split(), NODES) == (
        {"shop/data": holders} if holders else {}
    )


def test_a_volume_that_goes_anyway_is_not_named():
    scratch = pod("job", volumes=[{"name": "tmp", "ephemeral": {"volumeClaimTemplate": {}}}])
    volumes = [volume(term("zone", "y"), claim="job-tmp")]
    assert drain.stranded_claims(volumes, ["c"], NODES, [scratch]) == {}


def test_a_plan_names_the_pods_that_wait_for_their_node():
    def user(claim):
        found = pod(claim, volumes=[{"name": "data", "persistentVolumeClaim": {"claimName": claim}}])
        return {**found, "spec": {**found["spec"], "nodeName": "a"}}

    volumes = [volume(term(HOST, "a.example.org"), claim="here"), volume(term("zone", "x"), claim="zonal")]
    assert drain.waiting_pods(volumes, NODES, [user("here"), user("zonal"), user("unbound")]) == [
        "a: shop/here stops until the node is back, which alone has here"
    ]


def test_only_apis_that_the_target_lacks_count():
    requests = [
        {"group": "g", "version": "v1beta1", "resource": line, "removed_release": line} for line in ("1.37", "1.38")
    ]
    (found,) = obstacles.removed_apis(requests, "1.37.3")
    assert found.startswith("Clients use 1.37 of g/v1beta1")


def member(name, healthy=True):
    return {"name": name, "learner": False, "healthy": healthy, "answers": healthy}


@pytest.mark.parametrize(
    ("answers", "lost", "members", "words"),
    [
        (True, False, [member("a"), member("b")], ""),
        (False, True, [member("a", False), member("b"), member("c")], ""),
        (False, False, [member("a", False), member("b"), member("c")], "add -e remove_node_lost=true"),
        (False, True, [member("a"), member("b"), member("c")], "but its etcd member answers"),
        (
            True,
            False,
            [member("a"), member("b"), member("c", False)],
            "Without a, etcd would lose its quorum. Bring c back",
        ),
    ],
)
def test_refusals_of_a_removal(answers, lost, members, words):
    found = host_removal.refusals([host_removal.HostToRemove("a", answers, lost, True, False, members[0])], members)
    assert [words in refusal for refusal in found] == [True] * bool(words)


def test_only_lost_hosts_are_removed_together():
    members = [member("a", False), member("b", False), *map(member, "cde")]
    hosts = [host_removal.HostToRemove(one["name"], one["healthy"], True, True, one["healthy"], one) for one in members]
    assert host_removal.refusals(hosts[:2], members) == []
    assert "Remove c in a run of its own" in host_removal.refusals(hosts[:3], members)[0]


@pytest.mark.parametrize(
    ("line", "outdated"),
    [
        ("r-xp 000c5000 fe:00 1234    /usr/lib/x86_64-linux-gnu/libssl.so.3 (deleted)", True),
        ("r-xp 00000000 fe:00 1234    /usr/sbin/haproxy (deleted)", True),
        ("r-xp 000c5000 fe:00 1234    /usr/lib/x86_64-linux-gnu/libssl.so.3", False),
        ("r--p 00000000 fe:00 1234    /usr/lib/locale/locale-archive (deleted)", False),
        ("r-xp 00000000 00:01 1234    /memfd:libffi (deleted)", False),
        ("rw-s 00000000 fe:00 1234    /var/lib/etcd/member/snap/db (deleted)", False),
    ],
)
def test_only_replaced_code_needs_a_restart(line, outdated):
    assert maintenance.uses_replaced_files(f"7f00-7f10 rw-p 00000000 00:00 0\n7f10-7f20 {line}\n") is outdated


@pytest.mark.parametrize(("image", "found"), [("ghcr.io/kubereboot/kured:1.19.0", True), ("kured/exporter:1", False)])
def test_kured_is_known_by_its_image(image, found):
    spec = {"template": {"spec": {"containers": [{"image": image}]}}}
    assert maintenance.is_kured({"metadata": {"name": "reboots"}, "spec": spec}) is found


def test_maintenance_takes_the_leader_last_and_an_unsettled_host_first():
    due, done = maintenance.HostNeeds(True, ""), maintenance.HostNeeds(False, "")
    hosts = {
        "a": due,
        "b": maintenance.HostNeeds(False, "kernel"),
        "c": done._replace(unsettled=True),
        "v": done,
        "w": due,
    }
    assert maintenance.order(hosts, "abc", leader="a") == ["c", "w", "b", "a"]


@pytest.mark.parametrize(
    ("running", "installed", "due"),
    [
        ("6.1.0-9-amd64", ["6.1.0-9-amd64", "6.1.0-10-amd64"], True),
        ("6.12.48+deb13-amd64", ["6.12.48+deb13-amd64", "6.12.57+deb13-amd64"], True),
        ("6.1.0-10-amd64", ["6.1.0-9-amd64", "6.1.0-10-amd64"], False),
        ("6.1.0-9-amd64", ["6.1.0-9-amd64", "6.1.0-10-cloud-amd64"], False),
        ("6.1.0-9-amd64", [], False),
    ],
)
def test_a_newer_kernel_needs_a_reboot(running, installed, due):
    assert bool(maintenance.reboot_reason(False, running, installed)) is due
