# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tenants documents: error messages, and the objects that they define."""

from __future__ import annotations

import copy
from fractions import Fraction
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas import object_limits
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.tenant_objects import (
    namespace_object,
    objects,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.quotas.tenants import (
    budget_faults,
    document_of,
    faults_of,
    members,
    share,
    wanted_share,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import document as data_file
from jsonschema import Draft202012Validator

SCHEMA = data_file("tenants.schema.json")
GOOD: dict[str, Any] = {
    "tenants": {
        "shop": {
            "profile": "web",
            "budget": {"cpu": "8", "requests.memory": "16Gi"},
            "namespaces": ["shop-web", {"name": "shop-db", "profile": "data"}, {"labels": {"team": "shop"}}],
        }
    },
    "profiles": {
        "web": {
            "quotas": {"compute": {"hard": {"requests.cpu": 4, "requests.memory": "8Gi"}}},
            "limit_range": {"container": {"default": {"memory": "1Gi"}, "max": {"cpu": 2}}},
        },
        "data": {"quotas": {"compute": {"hard": {"cpu": 2, "memory": "8Gi"}}}, "guaranteed": True},
    },
    "reserve": {"cpu": "500m"},
    "overcommit": {"requests.cpu": 1.5},
}


def faults(**changes: Any) -> list[str]:
    """Return the errors for the valid document with values replaced by path (a__b__0). None removes a value."""
    document = copy.deepcopy(GOOD)
    for path, value in changes.items():
        *parts, last = [int(part) if part.isdigit() else part.replace("_o_", ".") for part in path.split("__")]
        place: Any = document
        for part in parts:
            place = place[part]
        if value is None:
            del place[last]
        else:
            place[last] = value
    return [str(fault) for fault in faults_of(document, SCHEMA)]


def test_the_schema_is_one() -> None:
    Draft202012Validator.check_schema(SCHEMA)


def test_a_good_document_has_no_faults() -> None:
    assert faults() == []


@pytest.mark.parametrize("value", [None, [], "tenants", 3])
def test_what_is_no_mapping_is_no_document(value: Any) -> None:
    (fault,) = faults_of(value, SCHEMA)
    assert str(fault).startswith("the document: must be a mapping with tenants")


@pytest.mark.parametrize(
    ("changes", "words"),
    [
        ({"tenants__shop__profil": "web"}, "tenants.shop.profil: unknown key. The known keys are "),
        ({"tenants__Shop": {"namespaces": ["x"]}}, "tenants.Shop: must be at most 63 letters a-z"),
        ({"tenants__shop__namespaces__0": 3}, "tenants.shop.namespaces[0]: must be a namespace's name"),
        ({"tenants__shop__namespaces": []}, "tenants.shop.namespaces: must not be empty"),
        ({"tenants__shop__namespaces__2": {"labels": {"a": 1}}}, "labels.a: must be a label's value as text, not 1"),
        ({"tenants__shop__namespaces__1": {"profile": "web"}}, "namespaces[1]: has neither name nor labels"),
        ({"tenants__shop__profile": None}, "namespaces[0].profile: missing. Set profile here"),
        ({"tenants__shop__profile": "wbe"}, "shop.profile: profile 'wbe' does not exist. Did you mean web?"),
        ({"tenants__shop__budget__cpu": "1x"}, "tenants.shop.budget.cpu: must be a quantity"),
        ({"tenants__shop__budget__cpu": 5}, "the quotas of 2 namespaces allow 6 together, but the budget"),
        ({"tenants__shop__budget__pods": 5}, "profiles.web.quotas: no limit for pods, but tenant shop"),
        ({"profiles__data__quotas__compute__hard__pods": 1.5}, "must be a whole number, not 1.5"),
        ({"profiles__data__quotas__compute__hard__requests_o_cpu": 3}, "cpu 2 and requests.cpu 3 differ"),
        ({"profiles__data__quotas__compute__scopes": ["Best"]}, "scopes[0]: must be one of Terminating"),
        ({"profiles__web__limit_range__container__min": {"cpu": 3}}, "min 3 is greater than default_request 2"),
        ({"profiles__web__limit_range__container__min": {"gpu": 3}}, "or a device, not 'gpu'"),
        (
            {"profiles__web__limit_range__container__max_limit_request_ratio": {"cpu": "0.5"}},
            "must be at least 1, not 0.5",
        ),
        ({"profiles__web__limit_range__container__default": {"memory": "9Gi"}}, "9Gi is more than the quota compute"),
        ({"profiles__web__limit_range__pod": {"default": {"cpu": 1}}}, "pod.default: unknown key"),
        ({"profiles__web__limit_range__volume_claim": {"max": {"cpu": 1}}}, "must be storage, not 'cpu'"),
        ({"profiles__web__disruption_budget": {"max_unavailable": "50"}}, "must be a number of pods or"),
        ({"profiles__web__disruption_budget": {}}, "disruption_budget: must not be empty"),
        ({"profiles__web__default_deny": ["in"]}, "default_deny[0]: must be one of ingress, egress, not 'in'"),
        ({"profiles__web__pod_security": {"enforce": "high"}}, "must be one of privileged, baseline, restricted, not"),
        ({"reserve__cpu": True}, "reserve.cpu: must be a quantity"),
        ({"overcommit__requests_o_cpu": 0}, "overcommit[requests.cpu]: must be a number above 0"),
    ],
)
def test_a_fault_is_named_with_its_path_and_what_was_wanted(changes: dict[str, Any], words: str) -> None:
    found = faults(**changes)
    assert any(words in fault for fault in found), found


def test_a_guaranteed_profile_wants_limits_equal_to_requests() -> None:
    profile = document_of(GOOD).profiles["data"]
    assert profile.limits == ({"type": "Container", "maxLimitRequestRatio": {"cpu": "1", "memory": "1"}},)
    ratio = {"container": {"max_limit_request_ratio": {"cpu": 2}}}
    assert "must be 1 in a guaranteed profile, not 2" in faults(profiles__data__limit_range=ratio)[0]
    apart = {"container": {"default": {"cpu": 2}, "default_request": {"cpu": 1}}}
    assert "default 2 is more than 1 times default_request 1" in faults(profiles__data__limit_range=apart)[0]
    request = {"container": {"default_request": {"cpu": "250m"}}}
    document = copy.deepcopy(GOOD)
    document["profiles"]["data"]["limit_range"] = request
    assert document_of(document).profiles["data"].limits[0]["default"] == {"cpu": "250m"}


def test_a_limit_range_is_as_the_api_would_fill_it_in() -> None:
    (container,) = document_of(GOOD).profiles["web"].limits
    assert container["default"] == container["defaultRequest"] == {"memory": "1Gi", "cpu": "2"}


def test_namespaces_are_found_by_name_and_by_labels_and_once() -> None:
    document = document_of(GOOD)
    live = {"shop-web": {}, "x": {"team": "shop"}, "y": {"team": "other"}, "kube-system": {"team": "shop"}}
    found, double = members(document.tenants.values(), document.profiles, live)
    assert [(member.namespace, member.profile.name) for member in found] == [
        ("shop-web", "web"),
        ("shop-db", "data"),
        ("x", "web"),
    ]
    assert double == []
    _found, double = members(document.tenants.values(), document.profiles, {**live, "shop-db": {"team": "shop"}})
    assert "namespace shop-db is also in tenants.shop.namespaces[1] of the same tenant" in str(double[0])


PAIR: list[Any] = [(("Terminating",), False, {"pods": "2"}), (("NotTerminating",), False, {"pods": "3"})]


@pytest.mark.parametrize(
    ("quotas", "expected"),
    [
        ([((), False, {"cpu": "2"}), ((), False, {"requests.cpu": "3"})], {"requests.cpu": 2}),
        ([(("Terminating",), False, {"pods": "2"})], {}),
        (PAIR, {"pods": 5}),
        ([((), False, {"pods": "4"}), (("Terminating",), False, {"pods": "2"})], {"pods": 4}),
        ([*PAIR, ((), False, {"pods": "4"})], {"pods": 4}),
        ([*PAIR, ((), False, {"pods": "6"})], {"pods": 5}),
        ([((), True, {"pods": "2"})], {}),
    ],
)
def test_what_quotas_of_a_namespace_allow_together(quotas: Any, expected: dict[str, int]) -> None:
    assert share(quotas) == {name: Fraction(value) for name, value in expected.items()}


def test_namespaces_by_label_count_against_the_budget() -> None:
    document = document_of(GOOD)
    found, _double = members(
        document.tenants.values(), document.profiles, {"x": {"team": "shop"}, "y": {"team": "shop"}}
    )
    (cpu, memory) = budget_faults(document.tenants, found)
    assert "the quotas of 4 namespaces allow 14 together, but the budget is 8" in str(cpu)
    assert "the quotas of 4 namespaces allow 32Gi together, but the budget is 16Gi" in str(memory)
    assert wanted_share(document.profiles["web"])["requests.cpu"] == 4


def test_every_object_carries_the_tenant_s_label() -> None:
    document = document_of(
        {
            "tenants": {"shop": {"profile": "all", "namespaces": ["a"]}},
            "profiles": {
                "all": {
                    "quotas": {"q": {"hard": {"pods": 3}, "priority_classes": ["gold"]}},
                    "limit_range": {"pod": {"max": {"cpu": 3}}},
                    "default_deny": ["ingress"],
                    "disruption_budget": {"min_available": "50%"},
                    "service_account_token": False,
                    "pod_security": {"enforce": "baseline"},
                }
            },
        }
    )
    found, _double = members(document.tenants.values(), document.profiles, None)
    own = namespace_object(found[0], False, ["NetworkPolicy"])
    assert own is not None
    made = {thing["kind"]: thing for thing in [*objects(found[0], [("web", {"minAvailable": "50%"})]), own]}
    assert set(made) == {
        "LimitRange",
        "ResourceQuota",
        "NetworkPolicy",
        "PodDisruptionBudget",
        "ServiceAccount",
        "Namespace",
    }
    assert {thing["metadata"]["labels"]["plainkube.io/tenant"] for thing in made.values()} == {"shop"}
    assert "egress" not in made["NetworkPolicy"]["spec"]
    assert made["PodDisruptionBudget"]["spec"]["minAvailable"] == "50%"
    assert namespace_object(found[0], True, [])["metadata"]["annotations"] == {"plainkube.io/made-for-tenant": "true"}  # type: ignore[index]


@pytest.mark.parametrize(
    ("deployers", "words"),
    [
        ({"groups": ["shop", "system:authenticated"]}, "deployers.groups[1]: system:authenticated belongs to Kub"),
        ({"users": ["system:anonymous"]}, "deployers.users[0]: system:anonymous belongs to Kubernetes"),
        ({"groups": [""]}, "must be the name of a group"),
        ({"groups": [2024]}, "put it in quotes"),
        ({"groups": "shop"}, "must be a list of groups"),
        ({"service_accounts": ["deploy"]}, "must be a service account as namespace/name"),
        ({"group": ["shop"]}, "Rename it to groups"),
    ],
)
def test_wrong_deployers_are_named(deployers, words):
    document = copy.deepcopy(GOOD)
    document["tenants"]["shop"]["deployers"] = deployers
    [fault] = faults_of(document, SCHEMA)
    assert words in str(fault)


def test_no_tenant_gets_the_namespace_of_grants():
    document = copy.deepcopy(GOOD)
    document["tenants"]["shop"]["namespaces"] = ["plainkube-access"]
    [fault] = faults_of(document, SCHEMA)
    assert "belongs to the cluster itself" in str(fault)


def member_of(profile: dict[str, Any] | None = None, namespaces: int = 1, **keys: Any) -> Any:
    entry = {"namespaces": [f"n{number}" for number in range(namespaces)], **keys}
    raw: dict[str, Any] = {"tenants": {"shop": entry}}
    if profile is not None:
        raw["profiles"], entry["profile"] = {"web": profile}, "web"
    assert faults_of(raw, SCHEMA) == []
    document = document_of(raw)
    return members(document.tenants.values(), document.profiles, None)[0][0]


@pytest.mark.parametrize(
    ("profile", "keys", "peers"),
    [
        (None, {}, ("ingress", "tenant")),
        ({"default_deny": ["egress"]}, {}, ("ingress", "tenant")),
        (None, {"allow_from": ["namespace:a", "fd00::1"]}, ("fd00::1/128", "ingress", "namespace:a", "tenant")),
        (None, {"isolated": False}, ()),
        ({"default_deny": ["ingress"]}, {}, ()),
        ({"default_deny": ["ingress"], "allow_from": ["tenant"]}, {"isolated": False}, ("tenant",)),
    ],
)
def test_only_an_entry_opens_a_tenant_and_no_default_opens_a_profile(profile, keys, peers):
    assert member_of(profile, **keys).allow_from == peers


@pytest.mark.parametrize("namespaces", [1, 5, 6, 10, 50, 100])
def test_the_largest_objects_of_a_tenant_leave_half_of_etcd(namespaces):
    limits = {name: number for name, number in member_of(None, namespaces).counts.items() if "/" in name}
    sizes = dict.fromkeys(object_limits.LARGE, 1.5 * 2**20)
    most = namespaces * sum(number * sizes.get(name, object_limits.MOST_BYTES) for name, number in limits.items())
    assert most < 4 * 2**30


def test_a_number_that_the_user_wrote_replaces_the_default():
    profile = {"quotas": {"q": {"hard": {"pods": 500, "secrets": 900}}}}
    counts = member_of(profile, objects={"configmaps": 300, "count/ledgers.example.org": 7}).counts
    assert (counts["count/pods"], counts["count/configmaps"], counts["count/ledgers.example.org"]) == (1000, 300, 7)
    assert "count/secrets" not in counts
    assert member_of(objects=False).counts == {}


@pytest.mark.parametrize(
    ("keys", "words"),
    [
        ({"allow_from": ["tenant:shpo"]}, "tenants.shop.allow_from: tenant shpo does not exist"),
        ({"allow_from": ["monitoring"]}, "is neither ingress, tenant, tenant:NAME, namespace:NAME"),
        ({"allow_from": ["namespace:a"], "isolated": False}, "has exceptions, but the tenant is not isolated"),
        ({"objects": {"requests.cpu": 3}}, "is not a number of objects"),
        ({"objects": {"count/secret": 3}}, "Did you mean count/secrets?"),
        ({"objects": 3}, "tenants.shop.objects: must be a mapping"),
        ({"profile": ""}, "profile '' does not exist"),
        ({"budget": {"pods": 3}}, "tenants.shop.profile: no limit for pods"),
    ],
)
def test_wrong_exceptions_are_named(keys, words):
    [fault] = faults_of({"tenants": {"shop": {"namespaces": ["a"], **keys}}}, SCHEMA)
    assert words in str(fault)
