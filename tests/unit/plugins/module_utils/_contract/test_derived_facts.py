# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The facts that follow from the contract."""

from __future__ import annotations

from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.lookup.facts import RETURN
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.facts import derived_facts

DEFAULTS = yaml.safe_load((ROLES / "cluster/defaults/main.yml").read_text(encoding="utf-8"))
GROUPS = {"etcd": ["a", "b"], "control_plane": ["b"], "workers": ["c"], "ingress": ["c"], "edge": ["e"]}


def facts(of_hosts: dict[str, Any] | None = None, **inputs: Any) -> dict[str, Any]:
    """Return the facts for these host variables, and these inputs without their prefix."""
    shared = {**DEFAULTS, **{f"plainkube_{name}": value for name, value in inputs.items()}}
    return derived_facts(shared, {name: (of_hosts or {}).get(name, {}) for name in "abce"}, GROUPS)


def test_every_fact_is_documented() -> None:
    documented = {name: entry["type"] for name, entry in yaml.safe_load(RETURN).items()}
    assert documented == {name: type(value).__name__ for name, value in facts().items() if not name.startswith("_")}


def test_endpoints_follow_the_groups_and_the_api_port() -> None:
    found = facts(api_port=8443)
    assert found["needed_hosts"] == ["a", "b"]
    assert found["etcd_endpoints"] == ["https://a:2379", "https://b:2379"]
    assert (found["api_endpoint"], found["api_servers"]) == ("https://127.0.0.1:8443", ["https://b:8443"])


def test_the_variables_of_a_single_host_can_affect_the_cluster() -> None:
    assert (facts()["image_sources"], facts()["api_behind_edge"]) == (["registry"], False)
    services = [{"name": "api", "kind": "api"}]
    found = facts({"c": {"plainkube_image_source": "archive"}, "e": {"plainkube_edge_services": services}})
    assert (found["image_sources"], found["api_behind_edge"]) == (["archive", "registry"], True)


@pytest.mark.parametrize(
    ("cache", "fallback", "expected"),
    [
        (True, True, ["169.254.20.10", "10.96.0.10"]),
        (True, False, ["169.254.20.10"]),
        (False, True, ["10.96.0.10"]),
        (False, False, ["10.96.0.10"]),
    ],
)
def test_pods_always_have_a_name_server(cache: bool, fallback: bool, expected: list[str]) -> None:
    assert facts(node_dns=cache, node_dns_fallback=fallback)["dns_addresses"] == expected


@pytest.mark.parametrize(
    ("network", "policies", "units"),
    [
        ("bridge", True, ["node-routes.service", "kube-router.service"]),
        ("flannel", False, ["flanneld.service"]),
        ("kube_router", True, ["kube-router.service"]),
        ("kube_router", False, ["kube-router.service"]),
        ("none", True, []),
    ],
)
def test_kube_router_runs_for_routes_or_policies(network: str, policies: bool, units: list[str]) -> None:
    found = facts(network=network, network_policy=policies)
    assert (found["network_units"], found["runs_kube_router"]) == (units, "kube-router.service" in units)


def test_both_ip_families_bypass_the_http_proxy() -> None:
    found = facts(pod_cidr_ipv6="fd00:1::/48", service_cidr_ipv6="fd00:2::/112", no_proxy=[".example.org"])
    assert found["dual_stack"]
    assert ",".join(found["no_proxy"]) == (
        "localhost,127.0.0.0/8,::1,10.244.0.0/16,fd00:1::/48,10.96.0.0/16,fd00:2::/112,.svc,.cluster.local,.example.org"
    )
