# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The test of NetworkPolicy enforcement: its objects and the expected connections. Pure functions.

There is a server on each of up to two nodes, a friend on the first and a stranger on the last. All traffic in the
namespace is denied, except from friends to servers and from everybody to DNS. So for each denied connection there is an
allowed one that differs in only one respect, and every policy that is missing or wrongly applied shows.
"""

from __future__ import annotations

import copy
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .._base.plain_text import at
from .workload import PORT

ROLE = "plainkube/policy-matrix"
SERVICE_PORT = 80
DNS_PORT = 53
# The output of agnhost if a firewall has rejected or dropped the connection.
DENIALS = ("REFUSED", "TIMEOUT")


@dataclass(frozen=True)
class Connection:
    """A connection from a pod to a target (host:port), and whether it should succeed."""

    source: str
    target: str
    allowed: bool
    words: str


def nodes_for(nodes: Sequence[str]) -> list[str]:
    """Return the nodes to test on: the first and the last by name, or the only one."""
    names = sorted(nodes)
    return list(dict.fromkeys([names[0], names[-1]])) if names else []


def actors(nodes: Sequence[str]) -> dict[str, tuple[str, str]]:
    """Return the role and node of each pod by its name."""
    servers = {f"policy-server-{number}": ("server", node) for number, node in enumerate(nodes, start=1)}
    return {**servers, "policy-friend": ("friend", nodes[0]), "policy-stranger": ("stranger", nodes[-1])}


def pods(namespace: str, template: Mapping[str, Any], nodes: Sequence[str]) -> list[dict[str, Any]]:
    """Return the pods of the test. template: the spec of a pod with agnhost that serves on PORT."""
    result = []
    for name, (role, node) in actors(nodes).items():
        spec = copy.deepcopy(dict(template))
        # This test does not depend on the scheduler.
        spec["nodeName"] = node
        result.append(
            {
                "apiVersion": "v1",
                "kind": "Pod",
                "metadata": {"name": name, "namespace": namespace, "labels": {ROLE: role}},
                "spec": spec,
            }
        )
    return result


def service(namespace: str, name: str) -> dict[str, Any]:
    """Return the Service in front of the servers."""
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": namespace},
        "spec": {"selector": {ROLE: "server"}, "ports": [{"port": SERVICE_PORT, "targetPort": PORT}]},
    }


def _policy(namespace: str, name: str, spec: dict[str, Any]) -> dict[str, Any]:
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "NetworkPolicy",
        "metadata": {"name": name, "namespace": namespace},
        "spec": spec,
    }


def policies(namespace: str) -> list[dict[str, Any]]:
    """Return the policies: deny everything, except from friends to servers and from everybody to DNS."""
    everybody = {"matchExpressions": [{"key": ROLE, "operator": "Exists"}]}
    servers, friends = {"matchLabels": {ROLE: "server"}}, {"matchLabels": {ROLE: "friend"}}
    web = [{"protocol": "TCP", "port": PORT}]
    names = [{"protocol": protocol, "port": DNS_PORT} for protocol in ("UDP", "TCP")]
    return [
        _policy(namespace, "policy-default-deny", {"podSelector": everybody, "policyTypes": ["Ingress", "Egress"]}),
        _policy(
            namespace,
            "policy-friends-in",
            {
                "podSelector": servers,
                "policyTypes": ["Ingress"],
                "ingress": [{"from": [{"podSelector": friends}], "ports": web}],
            },
        ),
        # This includes strangers: they are stopped by the ingress policy of the servers.
        _policy(
            namespace,
            "policy-out-to-servers",
            {
                "podSelector": everybody,
                "policyTypes": ["Egress"],
                "egress": [{"to": [{"podSelector": servers}], "ports": web}],
            },
        ),
        # To any destination, since the name server may be on the pod's own host.
        _policy(
            namespace,
            "policy-names",
            {"podSelector": everybody, "policyTypes": ["Egress"], "egress": [{"ports": names}]},
        ),
    ]


def expected_connections(
    nodes: Sequence[str], addresses: Mapping[str, Sequence[str]], service_name: str, outside: str
) -> list[Connection]:
    """Return the connections to test while the policies are enforced.

    addresses: one address for each family by the name of the pod; service_name: full DNS name of the Service; outside:
    host:port of a server that accepts everybody, but that no policy allows as a destination.
    """
    cast = actors(nodes)
    found = []
    for source in ("policy-friend", "policy-stranger"):
        role, node = cast[source]
        for name, (kind, its_node) in cast.items():
            if kind != "server":
                continue
            where = "the same node" if node == its_node else "another node"
            allowed = role == "friend"
            rule = "allowed by policy-friends-in" if allowed else "denied by policy-default-deny, no policy allows it"
            for address in addresses[name]:
                over = " over IPv6" if ":" in address else ""
                words = f"from the {role} on {node} to the server on {its_node}{over} ({where}): {rule}"
                found.append(Connection(source, at(address, PORT), allowed, words))
    node = cast["policy-friend"][1]
    found += [
        Connection(
            "policy-friend",
            f"{service_name}:{SERVICE_PORT}",
            True,
            f"from the friend on {node} to the servers by the name of their Service: allowed by policy-friends-in and "
            "policy-names",
        ),
        Connection(
            "policy-friend",
            outside,
            False,
            f"from the friend on {node} to {outside}: denied by policy-default-deny, no policy allows it",
        ),
    ]
    return found


def before(found: Sequence[Connection]) -> list[Connection]:
    """Return the same connections without policies. All must succeed, or a denial would prove nothing."""
    return [
        Connection(
            way.source, way.target, True, f"{way.words.partition(': ')[0]}: allowed, since there are no policies yet"
        )
        for way in found
    ]


def fault(way: Connection, connected: bool, said: str) -> str:
    """Return what is wrong with the result of a connection, or an empty string. said: the output of agnhost."""
    words = " ".join(said.split())
    path, _separator, rule = way.words.partition(": ")
    if way.allowed:
        return "" if connected else f"the connection {path} failed ({words or 'no answer'}), but it is {rule}"
    if connected:
        return f"the connection {path} succeeded, but it is {rule}"
    return "" if words.startswith(DENIALS) else f"the connection {path} could not be tested ({words or 'no answer'})"
