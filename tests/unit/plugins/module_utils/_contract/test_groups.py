# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Groups that are missing, empty, too large or in the wrong place."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import contract, groups
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory
from sound_inventory import GROUPS, SPECIFICATION, faults_of, version_words


@pytest.mark.parametrize(
    ("groups", "variable", "words"),
    [
        ({"etcd": []}, "plainkube_etcd_group", 'group "etcd" is empty'),
        ({"etcd": [f"e{number}" for number in range(9)]}, "plainkube_etcd_group", "slower"),
        ({"control_plane": []}, "plainkube_control_plane_group", 'group "control_plane" is empty'),
        ({"workers": []}, "plainkube_workers_group", "Add the hosts that run workloads"),
    ],
)
def test_groups_have_members(groups: dict[str, list[str]], variable: str, words: str) -> None:
    (fault,) = faults_of(groups=groups)
    assert fault.variable == variable
    assert words in str(fault)


def test_a_missing_group_is_likened_to_those_that_exist() -> None:
    (fault,) = faults_of({"plainkube_workers_group": "worker"})
    assert 'no group "worker"' in fault.problem
    assert "Rename group workers to worker, or set plainkube_workers_group to workers" in fault.remedy


def test_ingress_and_edge_may_be_missing_but_not_misspelt() -> None:
    assert faults_of(groups={"ingress": [], "edge": ["f"]}) == []
    (fault,) = faults_of({"plainkube_ingress_group": "front"}, groups={"fronts": ["d"]})
    assert (fault.variable, fault.problem) == ("plainkube_ingress_group", 'the inventory has no group "front"')
    assert "fronts" in fault.remedy


@pytest.mark.parametrize(
    ("groups", "host", "words"),
    [
        ({"ingress": ["d", "f"]}, "f", "this host is not a node"),
        ({"edge": ["f", "a"]}, "a", "this host is also in etcd, control_plane"),
    ],
)
def test_ingress_is_on_nodes_and_the_edge_outside(groups: dict[str, list[str]], host: str, words: str) -> None:
    (fault,) = faults_of(groups=groups)
    assert fault.host == host
    assert words in fault.problem


def test_taints_may_not_keep_pods_off_every_worker() -> None:
    taint = {"plainkube_node_taints": [{"key": "gpu", "effect": "NoSchedule"}]}
    assert faults_of(hosts={"d": taint}) == []
    (fault,) = faults_of(hosts={"d": taint, "e": taint})
    assert (fault.host, fault.variable) == ("d, e", "plainkube_node_taints")


def test_a_name_that_no_node_can_have_is_a_fault() -> None:
    inventory = Inventory(GROUPS, {"node_1": {}, "n" * 64: {}, "node-1.example.org": {}}, {})
    faults = contract.contract_faults(SPECIFICATION, inventory, version_words)
    assert [fault.host for fault in faults] == ["node_1", "n" * 64]


def test_a_play_without_a_member_is_a_fault_where_all_must_be_there() -> None:
    (fault,) = faults_of(playing="abd")
    assert "the run leaves out c." in str(fault)


@pytest.mark.parametrize(
    ("zones", "words"),
    [
        ({}, []),
        ({"a": "1", "b": "2", "c": "3", "d": "1", "e": "2"}, []),
        ({"a": "1", "b": "2", "c": "3"}, ["not on d, e"]),
        ({"a": "1", "b": "1", "c": "3", "d": "1", "e": "2"}, ["2 of 3 etcd members are in zone 1"]),
        ({"a": "1", "b": "1", "c": "1", "d": "1", "e": "1"}, []),
    ],
)
def test_zones_that_do_not_help_are_worth_a_warning(zones: dict[str, str], words: list[str]) -> None:
    warnings = groups.zone_warnings({name: {"plainkube_zone": zones.get(name, "")} for name in "abcde"}, GROUPS["etcd"])
    assert len(warnings) == len(words)
    assert all(word in warning for word, warning in zip(words, warnings))
