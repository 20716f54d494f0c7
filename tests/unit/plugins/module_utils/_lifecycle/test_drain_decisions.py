# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a drain evicts, what it refuses, and the order of maintenance."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import drain, maintenance, obstacles, removal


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


def test_a_node_is_drained_only_if_its_pods_have_somewhere_to_go():
    ready = {"metadata": {}, "spec": {}, "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
    tainted = {**ready, "spec": {"taints": [{"effect": "NoSchedule"}]}}
    assert drain.drainable(["worker", "master", "edge"], {"worker": ready, "master": tainted}) == ["master"]


def test_a_volume_that_only_this_node_mounts_is_named():
    def volume(*nodes):
        rule = {"key": "kubernetes.io/hostname", "operator": "In", "values": list(nodes)}
        affinity = {"required": {"nodeSelectorTerms": [{"matchExpressions": [rule]}]}}
        spec = {"claimRef": {"namespace": "shop", "name": nodes[-1]}, "nodeAffinity": affinity}
        return {"spec": spec, "status": {"phase": "Bound"}}

    (found,) = drain.stranded_volumes([volume("a"), volume("b"), volume("a", "c")], "a", [])
    assert found.startswith("The claim shop/a has local data on a")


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
        (True, False, [member("a"), member("b"), member("c", False)], "lose its quorum without a. Repair c first"),
    ],
)
def test_refusals_of_a_removal(answers, lost, members, words):
    found = removal.refusals(removal.Leaving("a", answers, lost, True, False, members[0]), members)
    assert [words in refusal for refusal in found] == [True] * bool(words)


def test_maintenance_takes_the_leader_last_and_an_unsettled_host_first():
    due, done = maintenance.Host(True, ""), maintenance.Host(False, "")
    hosts = {"a": due, "b": maintenance.Host(False, "kernel"), "c": done._replace(unsettled=True), "v": done, "w": due}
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
