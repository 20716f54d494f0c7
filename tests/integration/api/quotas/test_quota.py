# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The quota module against a real API server."""

from __future__ import annotations

import csv
import json
import os
import re
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.tenants import share
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from api_servers import CHECKOUT, ApiServer, FaultProxy
from quota_runs import (
    OBJECTS_OF_FULL_PROFILE,
    OPEN,
    Document,
    apply,
    counts,
    document,
    get,
    make_pod,
    quotas_only,
    snapshot,
)


@pytest.fixture
def server(clean_server: ApiServer) -> ApiServer:
    return clean_server


def test_everything_is_made_once_and_check_mode_says_so_before(server: ApiServer) -> None:
    names = server.make_namespaces(["a", "b"])
    wanted = document(*names)
    before = snapshot(server)
    tried = apply(server, wanted, check=True, diff=True)
    assert snapshot(server) == before
    assert tried.result["writes"] == 0
    first = apply(server, wanted)
    assert counts(first) == counts(tried) == {"created": 14, "changed": 2}
    assert first.result["changed"] is tried.result["changed"] is True
    assert len(tried.result["diff"]) == 2 * OBJECTS_OF_FULL_PROFILE
    after = snapshot(server)
    second = apply(server, wanted)
    assert second.result["changed"] is False
    assert counts(second) == {"unchanged": 2 * OBJECTS_OF_FULL_PROFILE}
    assert second.result["writes"] == 0
    # One request per managed kind, one for the admission policy, and one each for Deployments and StatefulSets per
    # namespace. Nodes and PriorityClasses are read only when there is something to write.
    assert second.result["requests"] == 6 + 1 + 2 * 2
    assert counts(apply(server, wanted, check=True)) == counts(second)
    assert snapshot(server) == after


def test_what_is_made_is_what_was_asked_for(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    apply(server, document("a"))
    labels = get(server, "Namespace", "", "a")["metadata"]["labels"]
    assert labels["pod-security.kubernetes.io/enforce"] == "baseline"
    assert labels["pod-security.kubernetes.io/warn"] == "restricted"
    (container, pod, claim) = get(server, "LimitRange", "a", "tenant-limits")["spec"]["limits"]
    assert container["default"] == {"cpu": "1", "memory": "1Gi"}
    assert container["defaultRequest"] == {"cpu": "100m", "memory": "128Mi"}
    assert (pod["max"], claim["max"]) == ({"memory": "2Gi"}, {"storage": "10Gi"})
    assert get(server, "ResourceQuota", "a", "jobs")["spec"]["scopes"] == ["Terminating"]
    expression = get(server, "ResourceQuota", "a", "first")["spec"]["scopeSelector"]["matchExpressions"][0]
    assert expression == {"scopeName": "PriorityClass", "operator": "In", "values": ["system-cluster-critical"]}
    policy = get(server, "NetworkPolicy", "a", "default-deny")["spec"]
    assert policy["policyTypes"] == ["Egress", "Ingress"] and "ingress" not in policy
    assert {port["port"] for port in policy["egress"][0]["ports"]} == {53}
    assert get(server, "ServiceAccount", "a", "default")["automountServiceAccountToken"] is False


@pytest.mark.parametrize(
    ("resource", "one", "other"),
    [
        ("cpu", "1", "1000m"),
        ("cpu", 2, "2.0"),
        ("cpu", "0.5", "500m"),
        ("memory", "1Gi", "1024Mi"),
        ("memory", "1e9", "1G"),
        ("memory", "1073741824", "1Gi"),
    ],
)
def test_the_same_amount_in_other_words_is_no_change(server: ApiServer, resource: str, one: Any, other: Any) -> None:
    def with_amount(amount):
        limits = {"limit_range": {"container": {"default": {resource: amount}}}}
        return apply(server, document("a", profile={**quotas_only(**{f"requests_{resource}": amount}), **limits}))

    server.make_namespaces(["a"])
    assert counts(with_amount(one)) == {"created": 2}
    again = with_amount(other)
    assert counts(again) == {"unchanged": 2}
    assert again.result["writes"] == 0


def test_a_quota_in_other_words_of_another_manager_is_shared_and_no_conflict(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    thing = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"namespace": "a", "name": "compute"}}
    server.apply({**thing, "spec": {"hard": {"requests.memory": "1073741824"}}})
    wanted = document("a", profile=quotas_only(requests_memory="1Gi"))
    assert counts(apply(server, wanted)) == {"changed": 1}
    assert counts(apply(server, wanted)) == {"unchanged": 1}


def test_a_change_is_written_alone_and_shown(server: ApiServer) -> None:
    server.make_namespaces(["a", "b"])
    apply(server, document("a", "b"))
    wanted = document("a", "b")
    wanted["profiles"]["web"]["quotas"]["compute"]["hard"]["pods"] = 30
    del wanted["profiles"]["web"]["quotas"]["compute"]["hard"]["limits.memory"]
    tried = apply(server, wanted, check=True, diff=True)
    assert counts(tried) == {"changed": 2, "unchanged": 14}
    diff = next(entry for entry in tried.result["diff"] if entry["after_header"] == "ResourceQuota a/compute")
    assert 'spec.hard.pods: "20"' in diff["before"] and 'spec.hard.pods: "30"' in diff["after"]
    assert "limits.memory" in diff["before"] and "limits.memory" not in diff["after"]
    real = apply(server, wanted, diff=True)
    assert counts(real) == counts(tried)
    assert real.result["diff"] == tried.result["diff"]
    assert real.result["writes"] == 2
    assert "limits.memory" not in get(server, "ResourceQuota", "a", "compute")["spec"]["hard"]


def test_an_object_of_another_manager_is_named_and_taken_over_by_force(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    wanted = document("a", profile=quotas_only(pods=5))
    thing = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"namespace": "a", "name": "compute"}}
    server.apply({**thing, "spec": {"hard": {"pods": "9"}}}, field_manager="somebody", force=True)
    for check in (True, False):
        refused = apply(server, wanted, check=check)
        assert refused.result["failed"]
        assert "ResourceQuota a/compute: somebody manages spec.hard.pods" in refused.message
    assert get(server, "ResourceQuota", "a", "compute")["spec"]["hard"]["pods"] == "9"
    assert counts(apply(server, wanted, force=True, check=True)) == {"changed": 1}
    assert counts(apply(server, wanted, force=True)) == {"changed": 1}
    assert get(server, "ResourceQuota", "a", "compute")["spec"]["hard"]["pods"] == "5"


def test_who_leaves_loses_what_is_ours_and_nothing_else(server: ApiServer) -> None:
    server.make_namespaces(["a", "b"], labels={"kept": "yes"})
    foreign = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"namespace": "b", "name": "theirs"}}
    lookalike = {
        "apiVersion": "v1",
        "kind": "ResourceQuota",
        "metadata": {"namespace": "b", "name": "looks", "labels": {"plainkube.io/tenant": "shop"}},
    }
    server.apply({**foreign, "spec": {"hard": {"pods": "9"}}}, {**lookalike, "spec": {"hard": {"pods": "9"}}})
    apply(server, document("a", "b"))
    before = snapshot(server)
    tried = apply(server, document("a"), check=True, diff=True)
    assert snapshot(server) == before
    real = apply(server, document("a"))
    assert counts(real) == counts(tried) == {"unchanged": OBJECTS_OF_FULL_PROFILE, "pruned": OBJECTS_OF_FULL_PROFILE}
    left = [name for name in snapshot(server) if name.split(" ")[1].startswith("b/")]
    assert sorted(left) == ["ResourceQuota b/looks", "ResourceQuota b/theirs", "ServiceAccount b/default"]
    labels = get(server, "Namespace", "", "b")["metadata"]["labels"]
    assert labels == {"kept": "yes", "kubernetes.io/metadata.name": "b"}
    assert "automountServiceAccountToken" not in get(server, "ServiceAccount", "b", "default")
    assert counts(apply(server, document("a"))) == {"unchanged": OBJECTS_OF_FULL_PROFILE}


def test_a_profile_that_gives_less_takes_the_rest_back(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    apply(server, document("a"))
    less = document("a", profile=quotas_only(pods=20))
    tried = apply(server, less, check=True)
    real = apply(server, less)
    assert counts(real) == counts(tried) == {"changed": 1, "pruned": 7}
    third = apply(server, less)
    assert counts(third) == {"unchanged": 1}
    assert third.result["requests"] <= 4


def test_namespaces_are_made_when_told_and_go_only_when_told(server: ApiServer) -> None:
    server.make_namespaces(["old"])
    missing = apply(server, document("new"))
    assert "namespace new does not exist" in missing.message and "create_namespaces: true" in missing.message
    wanted = document("old", "new", profile=quotas_only(pods=3), create_namespaces=True)
    tried = apply(server, wanted, check=True)
    assert counts(apply(server, wanted)) == counts(tried) == {"created": 3}
    assert counts(apply(server, wanted)) == {"unchanged": 3}
    nobody = {"tenants": {}}
    assert counts(apply(server, nobody, check=True)) == {"pruned": 3}
    assert counts(apply(server, wanted)) == {"unchanged": 3}
    told = apply(server, nobody, delete_namespaces=True)
    assert counts(told) == {"pruned": 3}
    assert get(server, "Namespace", "", "new")["status"]["phase"] == "Terminating"
    assert get(server, "Namespace", "", "old")["status"]["phase"] == "Active"


def test_a_mistyped_namespace_costs_nobody_the_data_in_the_old_one(server: ApiServer) -> None:
    def with_namespace(name: str) -> Document:
        return document(name, profile=quotas_only(pods=9), create_namespaces=True)

    apply(server, with_namespace("shop"))
    make_pod(server, "shop", "web")
    claim = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}
    metadata = {"namespace": "shop", "name": "orders"}
    server.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": claim})
    before = snapshot(server)
    for check in (True, False):
        refused = apply(server, with_namespace("shpo"), check=check, delete_namespaces=True)
        assert refused.result["failed"]
        assert (
            "namespace shop would be deleted, but is in use: Pod web, PersistentVolumeClaim orders" in refused.message
        )
        assert snapshot(server) == before


def test_data_without_workloads_also_keeps_a_namespace(server: ApiServer) -> None:
    apply(server, document("vault", "empty", profile=quotas_only(pods=9), create_namespaces=True))
    schema = {"openAPIV3Schema": {"type": "object"}}
    spec = {"group": "example.org", "scope": "Namespaced", "names": {"kind": "Ledger", "plural": "ledgers"}}
    spec["versions"] = [
        {"name": name, "served": name == "v2", "storage": name == "v2", "schema": schema} for name in ("v1", "v2")
    ]
    definition = {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition", "spec": spec}
    server.apply({**definition, "metadata": {"name": "ledgers.example.org"}})
    ledger = {"apiVersion": "example.org/v2", "kind": "Ledger", "metadata": {"name": "books"}}
    path = "/apis/example.org/v2/namespaces/vault/ledgers"
    server.wait_until(lambda: server.api().ask("create", path, ledger)[0] == 201, "the API serves the new kind")
    for namespace, kind, name in (
        ("vault", "Secret", "keys"),
        ("vault", "ConfigMap", "settings"),
        ("empty", "ConfigMap", "kube-root-ca.crt"),
    ):
        server.apply({"apiVersion": "v1", "kind": kind, "metadata": {"namespace": namespace, "name": name}})
    refused = apply(server, {"tenants": {}}, delete_namespaces=True)
    assert "vault would be deleted, but is in use: Secret keys, ConfigMap settings, Ledger books." in refused.message
    assert "namespace empty" not in refused.message
    assert get(server, "Namespace", "", "vault")["status"]["phase"] == "Active"


def test_namespaces_of_a_label_belong_to_the_tenant(server: ApiServer) -> None:
    server.make_namespaces(["a", "b"], labels={"team": "shop"})
    server.make_namespaces(["c"], labels={"team": "other"})
    wanted = document({"labels": {"team": "shop"}}, profile=quotas_only(pods=3), budget={"pods": 6})
    assert counts(apply(server, wanted)) == {"created": 2}
    server.make_namespaces(["d"], labels={"team": "shop"})
    too_much = apply(server, wanted)
    assert "the quotas of 3 namespaces allow 9 together, but the budget is 6" in too_much.message
    wanted["tenants"]["other"] = {"profile": "web", "namespaces": ["a"]}
    assert "namespace a is also in tenants.shop.namespaces[0] of tenant shop" in apply(server, wanted).message
    nobody = document({"labels": {"team": "nobody"}}, profile=quotas_only(pods=3))
    assert "no namespace has the labels team=nobody" in str(apply(server, nobody, check=True).result["warnings"])


def quota_with_use(server: ApiServer, namespace: str, pods: int) -> Document:
    """Create a namespace that uses `pods` pods out of a quota of ten."""
    wanted = document(namespace, profile=quotas_only(pods=10, requests_cpu="4"), budget={"pods": 20})
    server.make_namespaces([namespace])
    apply(server, wanted)
    for number in range(pods):
        make_pod(server, namespace, f"pod-{number}", cpu=f"{number + 1}00m")
    quota = get(server, "ResourceQuota", namespace, "compute")
    used = {"pods": str(pods), "requests.cpu": "2100m"}
    server.set_status(
        {**quota, "kind": "ResourceQuota", "apiVersion": "v1"}, {"hard": quota["spec"]["hard"], "used": used}
    )
    return wanted


def test_below_present_use_nothing_is_written_unless_told(server: ApiServer) -> None:
    wanted = quota_with_use(server, "a", 6)
    wanted["profiles"]["web"]["quotas"]["compute"]["hard"] = {"pods": 8, "requests.cpu": "2"}
    before = snapshot(server)
    for check in (True, False):
        refused = apply(server, wanted, check=check)
        assert refused.result["failed"]
        assert (
            "a: requests.cpu (quota compute): 2100m in use, but the new limit is 2; "
            "most of it by pod-5 (600m), pod-4 (500m)" in refused.message
        )
        assert "pods (quota" not in refused.message
    assert snapshot(server) == before
    reported = apply(server, wanted, on_shrink="report")
    assert counts(reported) == counts(apply(server, wanted, on_shrink="report", check=True)) == {"refused": 1}
    assert reported.result["shrunk"][0]["used"] == "2100m"
    assert "below current usage" in reported.result["outcomes"]["refused"][0]["reason"]
    assert not reported.result["changed"] and "failed" not in reported.result
    assert snapshot(server) == before
    assert counts(apply(server, wanted, on_shrink="force")) == {"changed": 1}
    assert get(server, "ResourceQuota", "a", "compute")["spec"]["hard"]["requests.cpu"] == "2"


def test_what_cannot_shrink_leaves_no_room_in_the_budget(server: ApiServer) -> None:
    wanted = quota_with_use(server, "a", 6)
    server.make_namespaces(["b", "c"])
    wanted["tenants"]["shop"] = {
        "profile": "web",
        "budget": {"pods": 14},
        **OPEN,
        "namespaces": [{"name": "a", "profile": "small"}, "b"],
    }
    wanted["profiles"]["small"] = quotas_only(pods=4, requests_cpu="4")
    wanted["tenants"]["other"] = {"profile": "web", "namespaces": ["c"], **OPEN}
    reported = apply(server, wanted, on_shrink="report")
    assert counts(reported) == {"created": 1, "refused": 2}
    assert [entry["namespace"] for entry in reported.result["outcomes"]["created"]] == ["c"]
    reasons = {entry["namespace"]: entry["reason"] for entry in reported.result["outcomes"]["refused"]}
    assert "6 in use, but the new limit is 4" in reasons["a"] and "no room for more pods" in reasons["b"]


def test_a_first_quota_below_what_pods_use_is_refused_too(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    make_pod(server, "a", "big", cpu="3", memory="1Gi")
    refused = apply(server, document("a", profile=quotas_only(requests_cpu="2", requests_memory="2Gi")))
    assert "a: requests.cpu (quota compute): 3 in use, but the new limit is 2; most of it by big (3)" in refused.message
    assert "memory" not in refused.message


def test_workloads_that_would_be_refused_are_named(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    container = {"name": "main", "image": "x", "resources": {"requests": {"memory": "2Gi"}}}
    template = {"metadata": {"labels": {"app": "big"}}, "spec": {"containers": [container]}}
    thing = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"namespace": "a", "name": "big"}}
    server.apply({**thing, "spec": {"selector": {"matchLabels": {"app": "big"}}, "template": template}})
    job = {"template": {"spec": {"restartPolicy": "Never", "containers": [container]}}}
    cron = {"apiVersion": "batch/v1", "kind": "CronJob", "metadata": {"namespace": "a", "name": "nightly"}}
    server.apply({**cron, "spec": {"schedule": "@daily", "jobTemplate": {"spec": job}}})
    wanted = document("a", profile={"limit_range": {"container": {"default": {"memory": "1Gi"}}}})
    answer = apply(server, wanted)
    assert [(entry["kind"], entry["name"]) for entry in answer.result["rollouts"]] == [
        ("Deployment", "big"),
        ("CronJob", "nightly"),
    ]
    assert "more than its default limit of" in answer.result["rollouts"][0]["reasons"][0]
    assert "Deployment a/big" in str(answer.result["warnings"])
    assert apply(server, wanted).result["rollouts"] == []


SCOPED = {"quotas": {"q": {"hard": {"pods": 3}, "scopes": ["Terminating"]}, "r": {"hard": {"pods": 9}}}}
OTHERWISE_SCOPED = {"quotas": {"q": {"hard": {"pods": 5}, "scopes": ["NotTerminating"]}, "r": {"hard": {"pods": 9}}}}
FOR_ALL = {"quotas": {"q": {"hard": {"pods": 9}}}}
FOR_SOME = {
    "quotas": {
        "q": {"hard": {"pods": 3}, "scopes": ["NotTerminating"]},
        "s": {"hard": {"pods": 5}, "scopes": ["Terminating"]},
    }
}


def quotas_since(server: ApiServer, namespace: str, version: str) -> list[dict[str, Any]]:
    """Return the history of a namespace's quotas since a resourceVersion: specs by name after each write."""
    path = RESOURCES["ResourceQuota"].path(namespace)
    current = {thing["metadata"]["name"]: thing["spec"] for thing in server.api().list(path)}
    query = f"watch=true&resourceVersion={version}&timeoutSeconds=1"
    answer = server.api().pool.request("GET", f"{server.url}{path}?{query}")
    events = [json.loads(line) for line in answer.data.splitlines()]
    # Work backwards from the current state: a watch reports changes, not the state before them.
    history = [current]
    for event in reversed(events):
        thing = event["object"]
        before = dict(history[0])
        if event["type"] == "DELETED":
            before[thing["metadata"]["name"]] = thing["spec"]
        elif event["type"] == "ADDED":
            del before[thing["metadata"]["name"]]
        history.insert(0, before)
    return history


def version_of(server: ApiServer) -> str:
    """Return the server's current resourceVersion."""
    _status, body = server.api().ask("list", RESOURCES["ResourceQuota"].path())
    return str(body["metadata"]["resourceVersion"])


def allowed(quotas: dict[str, Any]) -> Any:
    """Return how many pods quotas allow together."""
    shapes = ((spec.get("scopes") or (), False, spec["hard"]) for spec in quotas.values())
    return share(shapes).get("pods")


@pytest.mark.parametrize(
    ("before", "after", "changed"),
    [
        (SCOPED, OTHERWISE_SCOPED, {"changed": 1, "unchanged": 1}),
        (FOR_ALL, FOR_SOME, {"changed": 1, "created": 1}),
        (FOR_SOME, FOR_ALL, {"changed": 1, "pruned": 1}),
    ],
    ids=["another scope", "from all to some", "from some to all"],
)
def test_scopes_change_without_a_moment_without_a_cap(
    server: ApiServer, before: dict[str, Any], after: dict[str, Any], changed: dict[str, int]
) -> None:
    server.make_namespaces(["a"])
    apply(server, document("a", profile=before))
    wanted = document("a", profile=after)
    tried = apply(server, wanted, check=True)
    version = version_of(server)
    assert counts(apply(server, wanted)) == counts(tried) == changed
    history = quotas_since(server, "a", version)
    assert set(history[0]) == set(before["quotas"]) and set(history[-1]) == set(after["quotas"])
    # Create a temporary quota, delete the old one, create the new one, delete the temporary one.
    assert len(history) >= 5
    most = max(allowed(history[0]), allowed(history[-1]))
    for moment in history:
        assert allowed(moment) is not None and allowed(moment) <= most, moment
        # Either quota q or its temporary replacement is in force at all times.
        assert any(name.partition(".")[0] == "q" for name in moment), moment
    assert counts(apply(server, wanted)) == {"unchanged": len(after["quotas"])}


def test_a_change_of_scopes_that_is_cut_off_anywhere_is_finished_by_the_next_run(
    server: ApiServer, fault_proxy: FaultProxy
) -> None:
    server.make_namespaces(["a"])
    for writes in (1, 2, 3):
        apply(server, document("a", profile=FOR_ALL))
        wanted = document("a", profile=FOR_SOME)
        version, begun = version_of(server), len(fault_proxy.writes())
        # Reject all further writes to interrupt the run at this point.
        fault_proxy.misbehave = lambda _number, method, _path, limit=begun + writes: (
            "422" if method != "GET" and len(fault_proxy.writes()) > limit else None
        )
        cut = apply(server, wanted, kubeconfig=fault_proxy.kubeconfig)
        assert cut.result["failed"] and cut.result["counts"]["refused"], writes
        last = apply(server, wanted)
        assert "failed" not in last.result, last.message
        history = quotas_since(server, "a", version)
        assert set(history[-1]) == {"q", "s"}
        assert all(allowed(moment) is not None for moment in history), (writes, history)
        assert counts(apply(server, wanted)) == {"unchanged": 2}


def test_a_quota_that_counts_other_pods_from_now_on_is_held_against_their_use(server: ApiServer) -> None:
    profile = {"quotas": {"q": {"hard": {"pods": 3}, "scopes": ["Terminating"]}}}
    server.make_namespaces(["a"])
    apply(server, document("a", profile=profile))
    for number in range(4):
        make_pod(server, "a", f"pod-{number}")
    del profile["quotas"]["q"]["scopes"]
    assert (
        "a: pods (quota q): 4 in use, but the new limit is 3" in apply(server, document("a", profile=profile)).message
    )


def test_a_limit_range_of_somebody_else_is_warned_about(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    limits = {"apiVersion": "v1", "kind": "LimitRange", "metadata": {"namespace": "a", "name": "theirs"}}
    server.apply({**limits, "spec": {"limits": [{"type": "Container", "default": {"cpu": "1"}}]}})
    warnings = str(apply(server, document("a")).result["warnings"])
    assert "the namespace also has LimitRange a/theirs" in warnings


def test_what_nodes_can_give_is_held_against_what_is_promised(server: ApiServer) -> None:
    server.make_namespaces(["a"])
    for name, zone, memory in (("n1", "east", "8Gi"), ("n2", "east", "4Gi"), ("n3", "west", "4Gi")):
        node = {
            "apiVersion": "v1",
            "kind": "Node",
            "metadata": {"name": name, "labels": {"topology.kubernetes.io/zone": zone}},
        }
        server.apply(node)
        server.set_status(node, {"allocatable": {"memory": memory, "cpu": "4", "pods": "110"}})
    wanted = document("a", profile=quotas_only(requests_memory="12Gi"), budget={"requests.memory": "14Gi"})
    wanted["reserve"] = {"memory": "2Gi"}
    (row,) = apply(server, wanted).result["overcommit"]
    assert row == {
        "resource": "requests.memory",
        "promised": "14Gi",
        "available": "14Gi",
        "ratio": 1.0,
        "ratio_without_largest_node": 2.333,
        "ratio_without_largest_zone": 7.0,
    }
    wanted["overcommit"] = {"requests.memory": 0.9}
    wanted["profiles"]["web"]["limit_range"] = {"container": {"default_request": {"memory": "9Gi"}}}
    message = apply(server, wanted).message
    assert (
        "overcommit[requests.memory]: 14Gi promised, 14Gi available (1.0 times), but at most 0.9 times is allowed"
        in message
    )
    assert "Container defaultRequest memory 9Gi is more than any node has (8Gi)" in message


def test_reports_have_a_row_for_each_object(server: ApiServer, tmp_path: Path) -> None:
    server.make_namespaces(["a"])
    table, suite = tmp_path / "table.csv", tmp_path / "suite.xml"
    options = {"report_csv": str(table), "report_junit": str(suite)}
    apply(server, document("a"), check=True, **options)
    assert not table.exists() and not suite.exists()
    apply(server, document("a"), **options)
    rows = list(csv.DictReader(table.open()))
    assert {row["outcome"] for row in rows} == {"created", "changed"}
    assert len(rows) == OBJECTS_OF_FULL_PROFILE
    wanted = quota_with_use(server, "b", 6)
    wanted["profiles"]["web"]["quotas"]["compute"]["hard"] = {"pods": 3}
    apply(server, wanted, on_shrink="report", **options)
    found = ElementTree.parse(suite).getroot()
    assert found.get("failures") == "1"
    (failure,) = found.iter("failure")
    assert "6 in use, but the new limit is 3" in str(failure.get("message"))


@pytest.mark.long
def test_the_playbook_takes_the_inventory_s_document_and_changes_nothing_twice(
    server: ApiServer, tmp_path: Path
) -> None:
    server.make_namespaces(["a"])
    inventory = tmp_path / "hosts.yml"
    variables = {
        "plainkube_tenants": document("a"),
        "quota_kubeconfig": str(server.kubeconfig),
        "quota_deadline": 0,
    }
    inventory.write_text(json.dumps({"all": {"hosts": {"one": None, "two": None}, "vars": variables}}))

    def play(*options: str, status: int = 0) -> str:
        command = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", str(inventory), *options]
        done = subprocess.run(
            [*command, "playbooks/apply_quotas.yml"],
            cwd=CHECKOUT,
            env={**os.environ, "ANSIBLE_NOCOLOR": "1"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout

    before = snapshot(server)
    assert "Rename it to quota_kubeconfig" in play("-e", "tenancy_kubeconfig=other.conf", status=2)
    assert re.search(r"one .*changed=1 .*failed=0", play("--check", "--diff"))
    assert snapshot(server) == before
    assert re.search(r"one .*changed=1 .*failed=0", play())
    output = play()
    assert re.search(r"one .*changed=0 .*failed=0", output)
    assert f"unchanged: {OBJECTS_OF_FULL_PROFILE}" in output


# Waiting for quotas to take effect


def test_the_run_waits_until_kubernetes_has_counted_and_says_what_it_still_ignores(server: ApiServer) -> None:
    [name] = server.make_namespaces(["a"])
    started = apply(server, document(name, profile=quotas_only(pods="5")), deadline=1)
    assert f"does not enforce them until then: {name}/compute" in str(started.result["warnings"])

    def count() -> None:
        """Set the quota's status after a delay, as kube-controller-manager would."""
        time.sleep(2)
        server.set_status(get(server, "ResourceQuota", name, "compute"), {"hard": {"pods": "6"}, "used": {"pods": "0"}})

    counting = threading.Thread(target=count)
    counting.start()
    begin = time.monotonic()
    waited = apply(server, document(name, profile=quotas_only(pods="6")), deadline=60)
    seconds, status = time.monotonic() - begin, get(server, "ResourceQuota", name, "compute")["status"]
    counting.join()
    assert status.get("hard") == {"pods": "6"}, "the module returned before the quota was enforced"
    assert "enforce" not in str(waited.result.get("warnings"))
    assert seconds < 30
