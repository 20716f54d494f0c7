# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Variables and groups of other software in the same inventory."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import foreign
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import router_password_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import GROUP_VARIABLES, own_groups
from sound_inventory import faults_of

INPUTS = {role: yaml.safe_load((ROLES / role / "defaults/main.yml").read_text("utf-8")) for role in role_names()}
CONTRACT = INPUTS.pop("cluster")
DEFAULTS = {name: value for inputs in INPUTS.values() for name, value in inputs.items()}


def test_warnings_only_name_variables_that_exist() -> None:
    assert {*foreign.KUBESPRAY.values(), *foreign.mirrors(DEFAULTS).values()} <= set(CONTRACT)
    assert set(foreign.DERIVED) <= set(DEFAULTS)


@pytest.mark.parametrize(
    ("name", "role", "hint"),
    [
        ("node_max_pods", "node", " (similar: node_maximum_pods)"),
        ("dns_servers", "dns", " (similar: plainkube_dns_servers)"),
        ("dns_zone", "dns", ""),
        ("node_name", "node", ""),
        ("node_role", "node", ""),
        ("network_cidr", "network", ""),
        ("etcd_member_name", "etcd", ""),
        ("reset_confirmation", "reset", ""),
    ],
)
def test_only_harmless_inputs_are_named_as_similar(name: str, role: str, hint: str) -> None:
    (warning,) = foreign.unread_warnings({name: role}, INPUTS, foreign.mirrors(DEFAULTS), CONTRACT)
    assert f"reads {name}{hint}. Ignore" in warning


def test_an_input_that_replaces_the_contract_is_named_without_its_value() -> None:
    contract = {key: {"plainkube_pod_mtu": 0, "plainkube_backup_password": ""} for key in "ab"}
    inputs: dict[str, Any] = {"a": {"network_mtu": 9000, "etcd_backup_password": "hush"}, "b": {"network_mtu": 0}}
    password, mtu = foreign.mirror_warnings(DEFAULTS, inputs, contract)
    assert mtu.startswith("network_mtu is set on a. It replaces plainkube_pod_mtu")
    assert "hush" not in password


def test_kubespray_is_only_mentioned_where_a_default_differs() -> None:
    theirs = {key: {"ip": "10.0.0.1"} for key in "abc"}
    contract = {**{key: {"plainkube_address": "192.0.2.1"} for key in "ab"}, "c": {"plainkube_address": "10.0.0.1"}}
    (warning,) = foreign.kubespray_warnings(theirs, contract, {"a": [], "b": ["plainkube_address"], "c": []})
    assert warning.startswith("Kubespray's ip is ignored on a: plainkube.cluster reads plainkube_address")


def test_no_variable_of_another_installer_is_ignored_silently() -> None:
    theirs = {"a": {"kube_version": "1.35.4", "cluster_name": "prod"}}
    version, name = foreign.kubespray_warnings(theirs, {"a": CONTRACT}, {"a": []})
    assert "reads plainkube_kubernetes_version" in version and "reads plainkube_cluster_name" in name
    names = ["kubelet_max_pods", "k3s_version", "container_manager", "kube_version", "kubeconfig", "ntp_servers"]
    (warning,) = foreign.installer_warnings([*names, *DEFAULTS, *CONTRACT], DEFAULTS)
    assert "another installer: container_manager, k3s_version, kubelet_max_pods. " in warning
    assert not list(foreign.installer_warnings([*DEFAULTS, *CONTRACT], DEFAULTS))


def test_a_group_with_a_default_name_does_not_make_a_cluster() -> None:
    names = {role: role for role in GROUP_VARIABLES}
    assert own_groups("a", names, {"workers": ["a"]}) == []
    groups = {"etcd": ["b"], "control_plane": ["b"], "workers": ["a"], "edge": []}
    assert own_groups("a", names, groups) == ["etcd", "control_plane", "workers"]
    assert own_groups("c", names, groups) == []


@pytest.mark.parametrize(
    ("password", "address", "count"),
    [
        ("1234 5", "192.0.2.9", 1),
        ("1234{", "192.0.2.9", 1),
        ("1234#!", "192.0.2.9", 0),
        (12345678, "192.0.2.9", 0),
        ("123456789", "192.0.2.9", 1),
        ("1234567é", "192.0.2.9", 1),
        ("123456789", "", 0),
    ],
)
def test_a_router_password_fits_into_a_vrrp_packet(password: Any, address: str, count: int) -> None:
    inputs, contract = {"a": {"edge_router_password": password}}, {"a": {"plainkube_edge_address": address}}
    faults = list(router_password_faults(inputs, contract, ["a"]))
    assert len(faults) == count
    assert "1234" not in str(faults)


def test_a_proxy_may_end_with_a_slash() -> None:
    assert faults_of({"plainkube_http_proxy": "http://proxy.example.org:3128/"}) == []
    assert len(faults_of({"plainkube_http_proxy": "http://proxy.example.org:3128/proxy.pac"})) == 1


def test_capital_letters_that_hide_a_variable_or_a_group_are_named() -> None:
    names = ["PLAINKUBE_NETWORK", "plainkube_zone", "PATH"]
    (warning,) = foreign.capital_warnings(names, {"plainkube_network"})
    assert warning.endswith("PLAINKUBE_NETWORK. Rename it to plainkube_network.")
    wanted = {"plainkube_ingress_group": "ingress", "plainkube_edge_group": "edge"}
    (warning,) = foreign.group_warnings(wanted, {"Ingress": ["a"], "Edge": ["b"], "edge": []})
    assert "the group Ingress. Rename it to ingress" in warning
