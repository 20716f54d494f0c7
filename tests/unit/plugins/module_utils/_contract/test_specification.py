# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Unknown variables, and values of the wrong type."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import specification
from sound_inventory import SPECIFICATION, faults_of


@pytest.mark.parametrize(
    ("set_names", "where", "remedy"),
    [
        ({"a": ["plainkube_pod_cird"], "b": []}, "a", "Rename it to plainkube_pod_cidr."),
        ({"a": ["plainkube_pod_cird"], "b": ["plainkube_pod_cird"]}, "inventory", "Rename it to plainkube_pod_cidr."),
        (
            {"a": ["plainkube_x"], "b": ["ansible_host", "plainkube_zone"]},
            "a",
            "Remove it, or use a variable from the README of the role cluster.",
        ),
    ],
)
def test_a_misspelt_variable_is_likened_to_those_that_exist(
    set_names: dict[str, list[str]], where: str, remedy: str
) -> None:
    (fault,) = faults_of(set_names=set_names)
    assert (fault.host, fault.problem, fault.remedy) == (where, "unknown variable", remedy)


@pytest.mark.parametrize(("name", "text"), [("plainkube_api_port", "6443"), ("plainkube_node_dns", "true")])
def test_numbers_and_choices_that_came_as_text_are_named_with_the_right_way(name: str, text: str) -> None:
    (fault,) = faults_of({name: text})
    assert (fault.variable, fault.value) == (name, f'"{text}"')
    assert fault.remedy.startswith(f"Write {text} without quotes. ")


def test_numbers_as_text_inside_of_other_values_are_named() -> None:
    service = {"name": "web", "kind": "http", "port": "80", "backends": "inventory_control_plane"}
    (fault,) = faults_of({"plainkube_edge_services": [service]})
    assert (fault.variable, fault.value) == ("plainkube_edge_services[0].port", '"80"')
    assert fault.remedy.startswith("Write 80 without quotes. ")


def test_a_secret_that_became_a_number_is_refused() -> None:
    (fault,) = faults_of({"plainkube_backup_password": 45954944846776})
    assert "it may have lost digits" in fault.remedy
    assert "459" not in str(fault)


ROLE_INPUTS = {
    "node_maximum_pods": {"type": "int"},
    "node_rate": {"type": "float"},
    "kube_proxy_mode": {"type": "str", "choices": ["nftables", "iptables"]},
    "edge_password": {"type": "str", "no_log": True},
}


@pytest.mark.parametrize(
    ("inputs", "words"),
    [
        ({"node_maximum_pods": "many"}, 'node_maximum_pods: "many" is not a whole number'),
        ({"node_rate": "fast"}, 'node_rate: "fast" is not a number'),
        ({"kube_proxy_mode": "nftable"}, "Did you mean nftables?"),
        ({"edge_password": ["hush"]}, "edge_password: the value (not shown) is not text"),
    ],
)
def test_inputs_of_roles_have_the_type_that_the_role_says(inputs: dict[str, Any], words: str) -> None:
    (fault,) = specification.role_input_faults(ROLE_INPUTS, {"a": inputs, "b": {}})
    assert words in str(fault)
    assert fault.host == "a"
    assert "hush" not in str(fault)


@pytest.mark.parametrize(("name", "role"), [("node_max_pods", "node"), ("node_dns_x", "node_dns")])
def test_variables_that_may_be_of_something_else_are_no_faults(name: str, role: str) -> None:
    inputs = {"node": ["node_maximum_pods"], "node_dns": []}
    assert specification.unknown_inputs(inputs, {"a": [name]}) == {name: role}


@pytest.mark.parametrize(("rate", "sound"), [(1, True), (0.5, True), ("0.5", False), ("2", False)])
def test_inputs_of_roles_are_numbers_and_not_text_of_them(rate: Any, sound: bool) -> None:
    faults = specification.role_input_faults(ROLE_INPUTS, {"a": {"node_maximum_pods": 110, "node_rate": rate}})
    assert [fault.variable for fault in faults] == ([] if sound else ["node_rate"])


@pytest.mark.parametrize(
    ("name", "value", "advice"),
    [
        ("plainkube_node_dns", "no ", "Write false without quotes"),
        ("plainkube_node_dns", " TRUE", "Write true without quotes"),
        ("plainkube_node_dns", 0, "Write true or false"),
        ("plainkube_api_port", "06443", "Write 6443 without"),
        ("plainkube_api_names", "a.example.org, b.example.org", 'Write ["a.example.org", "b.example.org"].'),
        ("plainkube_api_names", "[a.example.org]", 'Write ["a.example.org"].'),
        ("plainkube_api_names", [2024], "List only names"),
        ("plainkube_kubernetes_version", 1.37, "Add the patch number"),
        ("plainkube_zone", 1.1, "Put it in quotes"),
        ("plainkube_node_labels", "a=b", "Write it in YAML"),
        ("plainkube_node_labels", {1: "a", "b": "c"}, "Put it in quotes"),
        ("plainkube_node_labels", {1: "a"}, "Put it in quotes"),
    ],
)
def test_a_value_of_another_type_gets_advice_that_works(name: str, value: Any, advice: str) -> None:
    (fault,) = faults_of({name: value})
    assert fault.variable == name
    assert advice in fault.remedy


@pytest.mark.parametrize(
    ("key", "remedy"),
    [
        ("repo", "Rename it to repository."),
        ("repoURL", "Rename it to repository."),
        ("chart_repo_url", "Rename it to repository."),
        ("valuesFiles", "Rename it to values_files."),
        ("user", "Rename it to username."),
        ("colour", "Use one of them, or remove it."),
    ],
)
def test_an_unknown_key_names_the_right_one(key: str, remedy: str) -> None:
    item = {"name": "shop", "chart": "shop", key: "x"}
    [found] = specification.type_faults("list", [item], SPECIFICATION["plainkube_applications"])
    assert (found[0], found[3]) == (f"list[0].{key}", remedy)


@pytest.mark.parametrize(
    ("given", "advice"),
    [
        ({"namespace": "a", "create_namespace": True}, "Use one of them, or remove it."),
        ({"create_namespace": True}, "Use one of them, or remove it."),
        ({"namespace": "a", "target_namespace": "b"}, "Use one of them, or remove it."),
        ({"target_namespace": "b"}, "Rename it to namespace."),
    ],
)
def test_advice_names_no_key_that_is_already_there(given: dict[str, Any], advice: str) -> None:
    option = {"type": "dict", "options": {"namespace": {"type": "str"}, "early": {"type": "bool"}}}
    assert [words[3] for words in specification.type_faults("application", given, option)] == [advice]


def test_advice_names_no_variable_that_is_already_set() -> None:
    (fault,) = specification.spelling_faults({"plainkube_zone": {}}, {"a": ["plainkube_zone", "plainkube_zones"]})
    assert fault.remedy.startswith("Remove it")
