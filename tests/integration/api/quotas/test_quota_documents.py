# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compare the validation of tenants documents with the API server's own."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.quota_checks import refusals
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.tenants import document_of, faults_of
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import ApiError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.quantities import parse_quantity
from api_servers import ApiServer
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as some
from module_processes import SCHEMA
from quota_runs import Document, apply, document, snapshot

WRONG: list[tuple[str, Callable[[Document], Any], str]] = [
    ("unknown key", lambda d: d["tenants"]["shop"].update(budgets={}), "Rename it to budget."),
    ("bad quantity", lambda d: d["tenants"]["shop"].update(budget={"pods": "5Gb"}), "not '5Gb'"),
    (
        "negative",
        lambda d: d["profiles"]["web"]["quotas"]["compute"]["hard"].update(pods=-1),
        "must be a quantity of at least 0",
    ),
    (
        "namespace in two tenants",
        lambda d: d["tenants"].update(other={"profile": "web", "namespaces": ["a"]}),
        "namespace a is also in tenants.shop.namespaces[0] of tenant shop",
    ),
    (
        "default above max",
        lambda d: d["profiles"]["web"]["limit_range"]["container"].update(default={"cpu": 2}),
        "default 2 is greater than max 1",
    ),
    (
        "missing namespaces",
        lambda d: d["tenants"].update(other={"profile": "web"}),
        "missing. Add a list of names",
    ),
    (
        "namespace that is not there",
        lambda d: d["tenants"]["shop"]["namespaces"].append("z"),
        "namespace z does not exist",
    ),
    ("unknown profile", lambda d: d["tenants"]["shop"].update(profile="wbe"), "Did you mean web?"),
    (
        "budget",
        lambda d: d["tenants"]["shop"].update(budget={"pods": 19}),
        "the quotas of 1 namespace allow 20 together, but the budget is 19",
    ),
    ("no cap", lambda d: d["tenants"]["shop"].update(budget={"limits.cpu": 19}), "no limit for limits.cpu"),
    ("system namespace", lambda d: d["tenants"]["shop"].update(namespaces=["kube-system"]), "the cluster itself"),
    (
        "resource",
        lambda d: d["profiles"]["web"]["quotas"]["compute"]["hard"].update(request_cpu=1),
        "quotas do not support the resource 'request_cpu'",
    ),
    (
        "scope",
        lambda d: d["profiles"]["web"]["quotas"]["jobs"]["hard"].update(services=1),
        "cannot limit services, only",
    ),
    (
        "class",
        lambda d: d["profiles"]["web"]["quotas"]["first"].update(priority_classes=["gold"]),
        "PriorityClass gold does not exist",
    ),
    ("no tenants", lambda d: d.pop("tenants"), "tenants: missing. Add a mapping of names to tenants"),
]


@pytest.fixture(scope="module")
def one_namespace(api_server: ApiServer) -> ApiServer:
    api_server.clean()
    api_server.make_namespaces(["a"])
    return api_server


@pytest.mark.parametrize(("change", "words"), [case[1:] for case in WRONG], ids=[case[0] for case in WRONG])
def test_a_wrong_document_has_one_clear_message_and_nothing_is_written(
    one_namespace: ApiServer, change: Callable[[Document], Any], words: str
) -> None:
    wanted = document("a")
    change(wanted)
    before = snapshot(one_namespace)
    answer = apply(one_namespace, wanted)
    assert answer.result["failed"]
    head, *lines = answer.message.split("\n")
    assert "has one fault; nothing was written." in head
    assert len(lines) == 1 and words in lines[0]
    assert snapshot(one_namespace) == before


def test_all_faults_come_at_once_and_with_lines_from_a_file(one_namespace: ApiServer, tmp_path: Path) -> None:
    wanted = document("a")
    for name, change, _words in WRONG[:5]:
        if name not in ("bad quantity",):
            change(wanted)
    file = tmp_path / "tenants.yml"
    file.write_text(json.dumps(wanted, indent=1))
    answer = apply(one_namespace, tenants_file=str(file))
    assert "has 4 faults" in answer.message
    assert all(line.startswith("- line ") for line in answer.message.split("\n")[1:])
    file.write_text("tenants: {}\ntenants: {}\n")
    assert "line 2: tenants: duplicate key (first in line 1)" in apply(one_namespace, tenants_file=str(file)).message
    file.write_text("tenants: {")
    assert "not valid YAML" in apply(one_namespace, tenants_file=str(file)).message
    assert "the file does not exist" in apply(one_namespace, tenants_file=str(tmp_path / "none.yml")).message


COUNTABLE = [
    "pods",
    "cpu",
    "requests.cpu",
    "limits.memory",
    "requests.storage",
    "services.nodeports",
    "count/jobs.batch",
]
COUNTABLE += ["requests.ephemeral-storage", "limits.ephemeral-storage", "hugepages-2Mi", "requests.hugepages-2Mi"]
COUNTABLE += [
    "requests.nvidia.com/gpu",
    "gold.storageclass.storage.k8s.io/requests.storage",
    "configmaps",
    "count/pods",
]
NOT_COUNTABLE = [
    "limits.storage",
    "request.cpu",
    "nodes",
    "jobs",
    "storage",
    "gpu",
    "requests.pods",
    "services.clusterips",
]


@pytest.mark.parametrize("scopes", [[], ["Terminating"], ["BestEffort"], ["NotBestEffort", "BestEffort"]], ids=str)
def test_what_a_quota_may_count_is_what_the_server_lets_it(
    api_server: ApiServer, namespace: str, scopes: list[str]
) -> None:
    api = api_server.api()
    metadata = {"namespace": namespace, "name": "q"}
    for name in [*COUNTABLE, *NOT_COUNTABLE]:
        spec = {"hard": {name: "2097152"}, **({"scopes": scopes} if scopes else {})}
        thing = {"apiVersion": "v1", "kind": "ResourceQuota", "metadata": metadata, "spec": spec}
        try:
            api.apply(thing, "tests", dry_run=True, live={})
            refused = ""
        except ApiError as error:
            refused = str(error)
        found = faults_of(document(namespace, profile={"quotas": {"q": spec}}), SCHEMA)
        # The server accepts scoped quotas on objects other than pods, but never counts those objects.
        assert bool(found) == (bool(refused) or ("/" in name and bool(scopes))), (name, scopes, found, refused)


quantities = some.sampled_from([None, "0", "50m", "100m", "250m", "1", "2"])
resources = some.fixed_dictionaries({"requests": quantities, "limits": quantities})
limit_maps = some.fixed_dictionaries(
    {},
    optional={
        name: some.sampled_from(["50m", "100m", "500m", "1", "2"])
        for name in ("min", "max", "default", "default_request")
    },
)


@pytest.fixture(scope="module")
def counter(one_namespace: ApiServer) -> list[int]:
    return [0]


@settings(max_examples=40, suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(
    containers=some.lists(resources, min_size=1, max_size=2),
    limits=limit_maps,
    pod_max=some.sampled_from([None, "500m", "2"]),
    ratio=some.sampled_from([None, "1", "2"]),
)
@example(containers=[{"requests": "2", "limits": None}], limits={"default": "1"}, pod_max=None, ratio=None)
def test_a_verdict_on_a_pod_is_the_server_s(
    one_namespace: ApiServer,
    counter: list[int],
    containers: list[dict[str, Any]],
    limits: dict[str, str],
    pod_max: str | None,
    ratio: str | None,
) -> None:
    container_limits: dict[str, Any] = {name: {"cpu": value} for name, value in limits.items()}
    if ratio:
        container_limits["max_limit_request_ratio"] = {"cpu": ratio}
    limit_range = {
        **({"container": container_limits} if container_limits else {}),
        **({"pod": {"max": {"cpu": pod_max}}} if pod_max else {}),
    }
    amounts = [{side: parse_quantity(value) for side, value in given.items() if value} for given in containers]
    if not limit_range or any(
        each.get("requests", 0) > each.get("limits", each.get("requests", 0)) for each in amounts
    ):
        return  # no limits, or a pod that is invalid in any namespace
    counter[0] += 1
    namespace = one_namespace.make_namespaces([f"verdict-{counter[0]}"])[0]
    wanted = document(namespace, profile={"limit_range": limit_range})
    items = document_of(wanted).profiles["web"].limits
    pod = {
        "containers": [
            {
                "name": f"c{number}",
                "image": "x",
                "resources": {side: {"cpu": value} for side, value in given.items() if value is not None},
            }
            for number, given in enumerate(containers)
        ]
    }
    api = one_namespace.api()
    where = {"namespace": namespace}
    thing = {"apiVersion": "v1", "kind": "LimitRange", "metadata": {**where, "name": "l"}}
    try:
        api.apply({**thing, "spec": {"limits": list(items)}}, "tests", live={})
    except ApiError:
        assert faults_of(wanted, SCHEMA), (items, "the server refuses what the document's own check lets pass")
        return
    body = {"apiVersion": "v1", "kind": "Pod", "metadata": {**where, "name": "p"}, "spec": pod}
    try:
        api.apply(body, "tests", dry_run=True, live={})
        refused = ""
    except ApiError as error:
        refused = str(error)
    assert bool(refusals({"spec": pod}, items, [])) == bool(refused), (items, pod, refused)
