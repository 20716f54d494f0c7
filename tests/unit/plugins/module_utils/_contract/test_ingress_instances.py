# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ingress controller instances: derived settings, leftovers of old instances, and error messages."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import ingress_instances as ingress

HOSTS = [{"name": name, "address": f"192.0.2.{number}", "zone": ""} for number, name in enumerate("ab", start=11)]
NAMES = [host["name"] for host in HOSTS]


def resolved(*instances: dict[str, Any], default_class: str = "") -> list[dict[str, Any]]:
    return ingress.resolved("traefik", instances, default_class, HOSTS)


def words(*instances: dict[str, Any], default_class: str = "", hosts: list[str] | None = None) -> list[str]:
    found = ingress.faults("traefik", instances, default_class, NAMES if hosts is None else hosts, {6443: "the API"})
    return [" ".join(parts) for parts in found]


def test_an_empty_list_is_one_instance_named_after_the_controller() -> None:
    [instance] = resolved()
    assert (instance["name"], instance["class"], instance["default"]) == ("traefik", "traefik", True)
    assert (instance["host_names"], instance["every_host"]) == (["a", "b"], True)
    assert instance["status_address"] == "192.0.2.11"
    assert words() == []


def test_none_has_no_instances() -> None:
    assert ingress.resolved("none", [], "", HOSTS) == []


def test_an_instance_may_have_some_hosts_and_of_several_no_class_is_the_default() -> None:
    public, private = {"name": "public", "hosts": ["b"]}, {"name": "private", "hosts": ["a"], "class": "inside"}
    assert [(i["host_names"], i["every_host"], i["default"]) for i in resolved(public, private)] == [
        (["b"], False, False),
        (["a"], False, False),
    ]
    assert [i["default"] for i in resolved(public, private, default_class="inside")] == [False, True]


def test_each_host_is_asked_for_its_own_instances() -> None:
    instances = resolved({"name": "public", "hosts": ["b"]}, {"name": "private", "hosts": ["a"], "http_port": 8080})
    asked = ingress.requests(instances, HOSTS[0])
    assert [(request["url"], request["status"]) for request in asked] == [
        ("http://192.0.2.11:8082/ping", 200),
        ("http://192.0.2.11:8080/ready", 302),
        ("https://192.0.2.11:443/ready", 302),
    ]
    assert ingress.requests(instances, {"name": "c", "address": "192.0.2.13"}) == []


def test_nginx_is_asked_what_it_answers() -> None:
    (asked,) = ingress.requests(resolved({"name": "public"}), HOSTS[0], "nginx")
    assert asked == {"url": "http://192.0.2.11:8082/nginx-ready", "status": 200}


@pytest.mark.parametrize(
    ("instances", "said"),
    [
        ([{"name": "Public"}], ['[0].name "Public" must be at most 40 letters']),
        ([{"name": "a" * 41}], ["[0].name"]),
        ([{"name": "a", "class": "A b"}], ["[0].class"]),
        ([{"name": "a", "namespaces": ["shop", "Shop"]}], ['[0].namespaces "Shop"']),
        ([{"name": "a", "hosts": ["b", "z"]}], ["[0].hosts  not in the ingress group: z"]),
        ([{"name": "a", "http_port": 0}], ["[0].http_port 0 is not a port from 1 to 65535"]),
        ([{"name": "a", "https_port": 80}], ["[0].https_port 80 is already its http_port"]),
        ([{"name": "a", "ping_port": 6443}], ["[0].ping_port 6443 is already used by the API"]),
        ([{"name": "a", "trusted_proxies": ["192.0.2.0/24", "proxy"]}], ['[0].trusted_proxies "proxy"']),
        ([{"name": "a", "proxy_protocol": ["192.0.2.7/24"]}], ['[0].proxy_protocol "192.0.2.7/24"']),
        ([{"name": "a", "status_address": "lb.example.org"}], ["[0].status_address"]),
        ([{"name": "a", "certificate": "/c.pem"}], ["[0].certificate_key  missing, but certificate is set"]),
        ([{"name": "a", "certificate": "c", "certificate_key": "/k"}], ["[0].certificate"]),
        (
            [{"name": "a", "ingress_nginx": True, "namespaces": ["x", "y"]}],
            ["[0].ingress_nginx  does not work with several namespaces (x, y)"],
        ),
        ([{"name": "a"}, {"name": "a", "class": "b"}], ['[1].name "a" is already the name of another instance']),
        (
            [{"name": "a"}, {"name": "b", "class": "a", "http_port": 81, "https_port": 82, "ping_port": 83}],
            ['[1].class "a" is already the class of instance a'],
        ),
        (
            [{"name": "a"}, {"name": "b", "https_port": 82, "ping_port": 83}],
            ["[1] port 80 on a, b is already used by instance a"],
        ),
        (
            [{"name": "a", "hosts": ["b"]}, {"name": "b", "https_port": 8082, "http_port": 81, "ping_port": 82}],
            ["[1] port 8082 on b is already used by instance a"],
        ),
    ],
)
def test_each_fault_is_said(instances: list[dict[str, Any]], said: list[str]) -> None:
    found = words(*instances)
    assert len(found) == len(said), found
    for fault, part in zip(found, said):
        assert fault.startswith(part)


def test_only_traefik_reads_the_annotations_of_ingress_nginx() -> None:
    instance = {"name": "a", "ingress_nginx": True, "namespaces": ["x"]}
    assert words(instance) == []
    [fault] = ingress.faults("nginx", [instance], "", ["a", "b"], {})
    assert fault[0] == "[0].ingress_nginx"


def test_instances_on_different_hosts_or_ports_are_sound() -> None:
    assert words({"name": "a", "hosts": ["a"]}, {"name": "b", "hosts": ["b"]}) == []
    assert words({"name": "a"}, {"name": "b", "http_port": 81, "https_port": 82, "ping_port": 83}) == []


def test_a_default_class_that_no_instance_serves_is_refused() -> None:
    [fault] = words({"name": "public"}, default_class="publik")
    assert 'plainkube_ingress_default_class "publik"' in fault
    assert "is not the class of an instance (public)" in fault
    assert words({"name": "public"}, default_class="public") == []
