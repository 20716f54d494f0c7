#!/usr/bin/python3
# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives Services of the type LoadBalancer an address, and connects it to their endpoints without a reload of haproxy.

haproxy has a fixed number of listeners with empty slots. Each port of a Service gets one, and a packet rule redirects
its address to it. While the API does not answer, everything stays as it is.
"""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

# All are installed next to this program.
from edge_backends import Collection, HAProxy, say, write
from edge_servers import (
    ClusterAnswerError,
    Places,
    Target,
    closings,
    make_changes,
    node_port_targets,
    pod_targets,
    read_slots,
)
from edge_socket import FILLED
from node_routes import ROUTE_PROTOCOL, node_parts, pod_networks, present_routes, route_commands
from pool_follower import Follower, items_of, run
from service_addresses import (
    PROXY,
    TABLE,
    Service,
    Way,
    address_of,
    held,
    listeners,
    name_of,
    packet_rules,
    sources_of,
    tcp_ports,
)
from service_limits import proxy_limits

CONFIGURATION = "/etc/plainkube/load-balancer/configuration.json"
NODES = "/api/v1/nodes?"


def has_table() -> bool:
    """Return whether the packet rules are loaded. Raises OSError."""
    return f"table {TABLE}\n" in run(["nft", "list", "tables", "ip"])


class Balancer(Follower):
    """Keeps haproxy's slots, the packet rules and the routes up to date."""

    ip_mode, manager = PROXY, "plainkube-service-addresses"

    def __init__(self, configuration: Mapping[str, Any]) -> None:
        super().__init__(configuration)
        self.nodes = Collection(NODES)
        self.watched += [self.nodes] if configuration["reach"] == "pods" else []
        self.places = Places(configuration["nodes"], [configuration["pod_network"]])
        self.haproxy = HAProxy(configuration["socket"])
        self.ports = range(configuration["ports"][0], configuration["ports"][1] + 1)
        state = Path(configuration["listeners_file"])
        self.listeners: dict[str, int] = json.loads(state.read_text(encoding="utf-8")) if state.exists() else {}
        # The listeners that may have servers. At the start, that is unknown.
        self.busy = set(self.ports)
        self.rules = ""
        # Each begins with "namespace/name:port: ".
        self.port_faults: list[str] = []

    def serve(self, services: Sequence[Service]) -> list[str]:
        """Update the routes and the listeners, and return what has failed. Raises OSError."""
        faults = list(self.route())
        self.port_faults = list(self.forward(services))
        return faults + self.port_faults

    def limits(self, service: Service) -> list[str]:
        """Return the fields that a proxy cannot honour, and the ports that this host could not connect."""
        own = f"{name_of(service)}:"
        of_ports = [f"Port {fault.removeprefix(own)}." for fault in self.port_faults if fault.startswith(own)]
        return [*proxy_limits(service, self.given["reach"]), *of_ports]

    def forward(self, services: Sequence[Service]) -> Iterator[str]:
        """Update the slots, and then the packet rules that lead to them. Yields what has failed."""
        holders = held(services, self.given["pool"], self.given["reserved"])
        wanted = {
            f"{name_of(service)}:{port}": (service, port)
            for service in services
            for port in tcp_ports(service)
            if name_of(service) in holders
        }
        chosen = listeners(list(wanted), self.listeners, self.ports)
        yield from (f"{name}: all {len(self.ports)} listeners are in use" for name in wanted if name not in chosen)
        ways = {
            name: Way(address_of(service), port, sources_of(service), chosen[name])
            for name, (service, port) in wanted.items()
            if name in chosen
        }
        if chosen != self.listeners:
            # No address may lead to a listener while it changes from one Service to another.
            self._load([way for name, way in ways.items() if name in self.listeners])
            write(self.given["listeners_file"], json.dumps(chosen, indent=2) + "\n")
            self.listeners = chosen
        slices = self.slices_by_service()
        for name, listener in chosen.items():
            service, port = wanted[name]
            find = pod_targets if self.given["reach"] == "pods" else node_port_targets
            try:
                targets = find(service, slices.get(name_of(service), {}), str(port), self.places)
            except ClusterAnswerError as error:
                yield f"{name}: {error}"
                targets = {}
            yield from self._fill(name, listener, targets)
        for listener in sorted(self.busy - set(chosen.values())):
            yield from self._fill(f"listener {listener}", listener, {})
        self._load(list(ways.values()))
        self.haproxy.ask(f"set server {FILLED}/yes state ready")

    def _fill(self, name: str, listener: int, targets: Mapping[tuple[str, int], Target]) -> Iterator[str]:
        backend = f"listener{listener}"
        answers = (self.haproxy.ask(f"show servers state {backend}"), self.haproxy.ask(f"show stat {backend} 4 -1"))
        slots = read_slots(*answers).get(backend, [])
        changes, left_over = make_changes(backend, slots, targets)
        if targets or any(slot.state != "maint" for slot in slots):
            self.busy.add(listener)
        else:
            self.busy.discard(listener)
        yield from (f"{name}: {fault}" for fault in self.haproxy.apply(name, [*closings(backend, slots), *changes]))
        if left_over:
            yield f"{name}: {len(left_over)} endpoints have no slot: raise load_balancer_slots"

    def _load(self, ways: Sequence[Way]) -> None:
        rules = packet_rules(ways, self.given["pool"], self.ports)
        # A reload of the host's firewall may have deleted the table.
        if rules != self.rules or not has_table():
            run(["nft", "--file", "-"], rules)
            self.rules = rules

    def route(self) -> Iterator[str]:
        """Set a route to the pods of each node, if they are reached directly. Yields what has failed."""
        nodes = {node["metadata"]["name"]: node for node in items_of(self.nodes)}
        known = {name: node for name, node in nodes.items() if name in self.places.nodes}
        parts, _faults = node_parts(known, pod_networks(self.given["pod_network"], str(self.given["node_prefix"])))
        wanted = {part: self.places.nodes[name] for name, own in parts.items() for part in own}
        present = present_routes(run(["ip", "-4", "-j", "route", "show", "proto", ROUTE_PROTOCOL]))
        for command in route_commands(present, wanted):
            try:
                run(command)
                say(" ".join(command))
            except OSError as error:
                yield f"{error}. With load_balancer_reach: pods, edge hosts and nodes must share a network"


def main() -> None:
    """Run for ever, or do one thing for haproxy's unit.

    --save keeps the state of its servers for a reload. --guard closes the pool until there are packet rules.
    """
    given = json.loads(Path(CONFIGURATION).read_text(encoding="utf-8"))
    if sys.argv[1:] == ["--save"]:
        HAProxy(given["socket"]).save(given["state_file"])
    elif sys.argv[1:] == ["--guard"]:
        if not has_table():
            run(["nft", "--file", "-"], packet_rules([], given["pool"], given["ports"]))
    else:
        Balancer(given).follow()


if __name__ == "__main__":
    main()
