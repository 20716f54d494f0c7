#!/usr/bin/python3
# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives Services of the type LoadBalancer an address, and connects it to their endpoints without a reload of haproxy.

haproxy has a fixed number of listeners with empty slots. Each port of a Service gets one, and a packet rule redirects
its address to it. While the API does not answer, everything stays as it is.
"""

from __future__ import annotations

import http.client
import json
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

# All are installed next to this program.
from api_watch import Api, Objects, notify
from edge_backends import COMPARE_SECONDS, Collection, HAProxy, say, write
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
from service_addresses import (
    TABLE,
    Grant,
    Service,
    Way,
    address_of,
    grants,
    held,
    listeners,
    name_of,
    ours,
    packet_rules,
    sources_of,
    status_for,
    tcp_ports,
)

CONFIGURATION = "/etc/plainkube/load-balancer/configuration.json"
SERVICES = "/api/v1/services?fieldSelector=spec.type%3DLoadBalancer&"
SLICES = "/apis/discovery.k8s.io/v1/endpointslices?"
NODES = "/api/v1/nodes?"
API_SECONDS = 5


class AllNamespaces(Api):
    """Collections keep objects by their names, which repeat in other namespaces. So it wraps each under its UID."""

    def collection(self, path: str, turn: int = 0) -> tuple[Objects, str]:
        """Return the wrapped objects at a path, and the version for a watch."""
        with self.get(path, 30, turn) as response:
            answer = json.load(response)
        return {item["metadata"]["uid"]: _wrapped(item) for item in answer["items"]}, answer["metadata"][
            "resourceVersion"
        ]

    def changes(self, path: str, version: str, turn: int = 0) -> Iterator[dict[str, Any]]:
        """Yield the watch events with wrapped objects."""
        return ({**event, "object": _wrapped(event["object"])} for event in super().changes(path, version, turn))


def _wrapped(item: Mapping[str, Any]) -> dict[str, Any]:
    metadata = item.get("metadata", {})
    return {"metadata": {"name": metadata.get("uid"), "resourceVersion": metadata.get("resourceVersion")}, "item": item}


def _items(collection: Collection) -> list[Any]:
    return [wrapped["item"] for wrapped in (collection.items or {}).values()]


def run(argv: Sequence[str], text: str = "") -> str:
    """Return what a program prints. Raises OSError."""
    done = subprocess.run(argv, input=text, capture_output=True, text=True, check=False)
    if done.returncode:
        raise OSError(f"{' '.join(argv)}: {' '.join(done.stderr.split())}")
    return done.stdout


def has_table() -> bool:
    """Return whether the packet rules are loaded. Raises OSError."""
    return f"table {TABLE}\n" in run(["nft", "list", "tables", "ip"])


def is_here(address: str) -> bool:
    """Return whether this host has an address."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as probe:
        try:
            probe.connect((address, 9))
        except OSError:
            return False
        return bool(probe.getsockname()[0] == address)


class Balancer:
    """Keeps the Services' addresses, haproxy's slots, the packet rules and the routes up to date."""

    def __init__(self, configuration: Mapping[str, Any], api: Api) -> None:
        self.given, self.api = configuration, api
        self.services, self.slices, self.nodes = Collection(SERVICES), Collection(SLICES), Collection(NODES)
        self.places = Places(configuration["nodes"], [configuration["pod_network"]])
        self.haproxy = HAProxy(configuration["socket"])
        self.ports = range(configuration["ports"][0], configuration["ports"][1] + 1)
        state = Path(configuration["listeners_file"])
        self.listeners: dict[str, int] = json.loads(state.read_text(encoding="utf-8")) if state.exists() else {}
        # The listeners that may have servers. At the start, that is unknown.
        self.busy = set(self.ports)
        # The versions of Services that a change of ours has replaced.
        self.outdated: set[str] = set()
        self.rules = ""
        self.faults: list[str] = []

    def reconcile(self) -> None:
        """Bring everything in line with the cluster. Raises OSError."""
        services = ours(_items(self.services))
        faults = [*self.route(), *self.forward(services)]
        # One host writes, so that no address is given twice.
        if is_here(self.given["shared_address"]):
            faults += self.give_addresses(services)
        for fault in faults:
            if fault not in self.faults:
                say(fault)
        self.faults = faults

    def give_addresses(self, services: Sequence[Service]) -> Iterator[str]:
        """Write the status of Services. Yields what has failed."""
        self.outdated &= {service["metadata"]["resourceVersion"] for service in services}
        # The watch has not shown our last change yet, so its address still seems free.
        if self.outdated:
            return
        granted = grants(services, self.given["pool"], self.given["reserved"])
        for service in services:
            try:
                self._write_status(service, granted[name_of(service)])
            except (OSError, http.client.HTTPException) as error:
                yield f"{name_of(service)}: cannot set its address: {error}"

    def _write_status(self, service: Service, grant: Grant) -> None:
        if status := status_for(service, grant, time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())):
            version = service["metadata"]["resourceVersion"]
            path = "/api/v1/namespaces/{namespace}/services/{name}/status".format_map(service["metadata"])
            patch = {"metadata": {"resourceVersion": version}, "status": status}
            with self.api.get(path, API_SECONDS, self.services.turn, patch) as response:
                if json.load(response)["metadata"]["resourceVersion"] != version:
                    self.outdated.add(version)
            say(f"{name_of(service)} has {grant.address or 'no address'}. {grant.problem}".rstrip())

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
        slices = self._slices_by_service()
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

    def _slices_by_service(self) -> dict[str, Objects]:
        found: dict[str, Objects] = {}
        for piece in _items(self.slices):
            metadata = piece["metadata"]
            service = (metadata.get("labels") or {}).get("kubernetes.io/service-name")
            if piece["addressType"] == "IPv4":
                found.setdefault(f"{metadata['namespace']}/{service}", {})[metadata["name"]] = piece
        return found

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
        nodes = {node["metadata"]["name"]: node for node in _items(self.nodes)}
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

    def follow(self) -> None:
        """Reconcile after each change in the cluster, and every few seconds, forever."""
        news = threading.Event()
        watched = [self.services, self.slices, *([self.nodes] if self.given["reach"] == "pods" else [])]
        for collection in watched:
            threading.Thread(target=collection.follow, args=(self.api, news), daemon=True).start()
        while True:
            news.clear()
            try:
                if all(collection.items is not None for collection in watched):
                    self.reconcile()
                    notify("READY=1")
            except OSError as error:
                if self.faults != [str(error)]:
                    say(f"{error}; trying again every {COMPARE_SECONDS:g} s")
                self.faults = [str(error)]
            notify("WATCHDOG=1")
            news.wait(COMPARE_SECONDS)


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
        Balancer(given, AllNamespaces(given["servers"], given["ca"], given["certificate"], given["key"])).follow()


if __name__ == "__main__":
    main()
