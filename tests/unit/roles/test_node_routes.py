# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The logic of the unit that syncs routes with the node list, tested without a host or an API server."""

from __future__ import annotations

import json
from typing import Any

import node_routes
import pytest

IPV4 = node_routes.pod_networks("10.244.0.0/16", "24")
BOTH = node_routes.pod_networks("10.244.0.0/16,fd00:10:244::/48", "24,64")


def node(name: str, *networks: str, address: str = "", made: str = "2026-01-01T00:00:00Z") -> dict[str, Any]:
    """Return a Node object with only the relevant fields."""
    addresses = [{"type": "Hostname", "address": name}]
    addresses += [{"type": "InternalIP", "address": one} for one in address.split(",") if one]
    return {
        "metadata": {"name": name, "creationTimestamp": made},
        "spec": {"podCIDR": networks[0], "podCIDRs": list(networks)} if networks else {},
        "status": {"addresses": addresses},
    }


def routes(
    *nodes: dict[str, Any], networks: list[node_routes.PodNetwork] = IPV4, own: str = "a"
) -> tuple[dict[str, str], list[str]]:
    """Return the routes from the host `own` to these nodes, and any errors."""
    known = {"a": node("a", "10.244.0.0/24", address="192.0.2.1"), **{node["metadata"]["name"]: node for node in nodes}}
    parts, faults = node_routes.node_parts(known, networks)
    return node_routes.wanted_routes(known, parts, own), faults


B = node("b", "10.244.1.0/24", address="192.0.2.2")
TO_B = {"10.244.1.0/24": "192.0.2.2"}


def test_routes_lead_to_all_other_nodes_that_are_ready_for_it() -> None:
    registered_a_moment_ago, without_an_address = node("c", address="192.0.2.3"), node("d", "10.244.3.0/24")
    assert routes(B, registered_a_moment_ago, without_an_address) == (TO_B, [])


def test_routes_of_both_families_lead_to_addresses_of_their_own() -> None:
    parts = ("10.244.1.0/24", "fd00:10:244:1::/64")
    assert routes(node("b", *parts, address="192.0.2.2"), networks=BOTH) == (TO_B, [])
    wanted, faults = routes(node("b", *parts, address="192.0.2.2,2001:db8::2"), networks=BOTH)
    assert (wanted, faults) == ({**TO_B, "fd00:10:244:1::/64": "2001:db8::2"}, [])
    assert [
        " ".join(command) for command in node_routes.route_commands({"fd00:10:244:9::/64": "2001:db8::9"}, wanted)
    ] == [
        "ip -6 route del fd00:10:244:9::/64 proto 76",
        "ip -4 route replace 10.244.1.0/24 via 192.0.2.2 proto 76",
        "ip -6 route replace fd00:10:244:1::/64 via 2001:db8::2 proto 76",
    ]


@pytest.mark.parametrize(
    ("network", "fault"),
    [
        ("0.0.0.0/0", "node evil: 0.0.0.0/0 is not a valid part of the pod network"),
        ("192.0.2.0/24", "node evil: 192.0.2.0/24 is not a valid part of the pod network"),
        ("10.244.0.0/16", "node evil: 10.244.0.0/16 is not a valid part of the pod network"),
        ("10.244.1.128/25", "node evil: 10.244.1.128/25 is not a valid part of the pod network"),
        ("fd00:10:244::/64", "node evil: fd00:10:244::/64 is not a valid part of the pod network"),
        ("10.244.9.1/24", "node evil: '10.244.9.1/24' is not a network"),
        ("default", "node evil: 'default' is not a network"),
        ("10.244.1.0/24", "node evil: 10.244.1.0/24 belongs to node b"),
        # This host's own pods.
        ("10.244.0.0/24", "node evil: 10.244.0.0/24 belongs to node a"),
    ],
)
def test_a_node_gets_no_network_that_it_cannot_have(network: str, fault: str) -> None:
    evil = node("evil", network, address="192.0.2.66", made="2026-06-06T00:00:00Z")
    assert routes(evil, B) == (TO_B, [fault])


@pytest.mark.parametrize(
    "address", ["", "gateway", "127.0.0.1", "0.0.0.0", "224.0.0.1", "192.0.2.1 dev lo", "fe80::1%eth0"]
)
def test_a_node_without_a_sound_address_gets_no_route(address: str) -> None:
    assert routes(node("evil", "10.244.9.0/24", address=address), B) == (TO_B, [])


def test_one_route_that_fails_keeps_no_other_from_being_made(
    monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    done: list[str] = []

    def run(command: list[str]) -> str:
        if "192.0.2.99" in command:
            raise OSError("Nexthop has invalid gateway.")
        done.append(" ".join(command))
        return "[]"

    monkeypatch.setattr(node_routes, "run", run)
    monkeypatch.setattr(node_routes, "configure", lambda *_arguments: None)
    host = node_routes.Host("a", "192.0.2.1", "cni0", 1500, IPV4)
    nodes = {
        "a": node("a", "10.244.0.0/24", address="192.0.2.1"),
        "far": node("far", "10.244.0.0/24", "10.244.2.0/24", address="192.0.2.99"),
        "z": node("z", "10.244.3.0/24", address="192.0.2.3"),
    }
    assert host.reconcile(nodes) is True
    assert host.reconcile(nodes) is True
    assert done.count("ip -4 route replace 10.244.3.0/24 via 192.0.2.3 proto 76") == 2
    said = capsys.readouterr().err
    assert said == (
        "node far: 10.244.0.0/24 belongs to node a; no route created\nNexthop has invalid gateway.; no route created\n"
    )


@pytest.mark.parametrize(
    ("present", "wanted", "commands"),
    [
        ({}, {}, []),
        ({"10.244.1.0/24": "192.0.2.2"}, {"10.244.1.0/24": "192.0.2.2"}, []),
        ({}, {"10.244.1.0/24": "192.0.2.2"}, ["ip -4 route replace 10.244.1.0/24 via 192.0.2.2 proto 76"]),
        ({"10.244.1.0/24": "192.0.2.2"}, {}, ["ip -4 route del 10.244.1.0/24 proto 76"]),
        (
            {"10.244.1.0/24": "192.0.2.2"},
            {"10.244.1.0/24": "192.0.2.9"},
            ["ip -4 route replace 10.244.1.0/24 via 192.0.2.9 proto 76"],
        ),
    ],
)
def test_commands_lead_from_present_to_wanted(
    present: dict[str, str], wanted: dict[str, str], commands: list[str]
) -> None:
    assert [" ".join(command) for command in node_routes.route_commands(present, wanted)] == commands


def test_present_routes_are_read_from_the_output_of_ip() -> None:
    listing = json.dumps([{"dst": "10.244.1.0/24", "gateway": "192.0.2.2", "dev": "eth0", "protocol": "76"}])
    assert node_routes.present_routes(listing) == {"10.244.1.0/24": "192.0.2.2"}
    assert node_routes.present_routes("") == {}
