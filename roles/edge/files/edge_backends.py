#!/usr/bin/python3
# Managed by plainkube.cluster, role edge.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Updates haproxy's backends with the ready endpoints of the cluster, through haproxy's socket and without a reload.

The servers of a backend are slots: each has an address or is empty (in maintenance). A new endpoint gets an empty slot.
An endpoint that terminates is drained, and its slot becomes empty when its last connection has ended. While the API
does not answer, the slots stay as they are.
"""

from __future__ import annotations

import argparse
import csv
import http.client
import ipaddress
import json
import os
import re
import socket
import sys
import threading
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

# Installed next to this program.
from api_watch import Api, apply_event, notify

CONFIGURATION = "/etc/plainkube/edge/backends.json"
# The digest of haproxy's configuration, both in the file and in the answer to "show info".
DESCRIPTION = re.compile(r"^ *description:? (\w+)$", re.MULTILINE)
RETRY_SECONDS = 2.0
# Interval for comparing the slots, because haproxy may have restarted, and connections may have ended.
COMPARE_SECONDS = 2.0
HAPROXY_SECONDS = 5.0
# An unchanged message is repeated only after this time.
REPEAT_SECONDS = 600.0
HEAVIEST = 256
# Bits of srv_admin_state for maintenance and for drain, each set by command or inherited. 0x04 only records the initial
# configuration.
MAINTENANCE_BITS = 0x01 | 0x02 | 0x20
DRAIN_BITS = 0x08 | 0x10

INGRESS_LABEL = "node-role.kubernetes.io/ingress"
# Load balancers of cloud providers skip nodes with this label too.
EXCLUDE_LABEL = "node.kubernetes.io/exclude-from-external-load-balancers"
SERVICE_LABEL = "kubernetes.io/service-name"

Address = tuple[str, int]
Objects = Mapping[str, Mapping[str, Any]]


@dataclass(frozen=True)
class Target:
    """The desired state of a server: ready, or drain if it gets no new connections."""

    state: str = "ready"
    weight: int = 1


@dataclass(frozen=True)
class Slot:
    """The current state of a server in haproxy: ready, drain or maint."""

    name: str
    address: Address
    state: str
    weight: int
    sessions: int


@dataclass(frozen=True)
class Change:
    """Commands for haproxy's socket that belong together, and a log message."""

    commands: tuple[str, ...]
    words: str


class ClusterAnswerError(ValueError):
    """The objects of the cluster do not describe valid servers."""


class RefusedError(Exception):
    """haproxy does not accept a command."""


class Places:
    """The addresses of nodes and pods according to the inventory.

    A node writes its own address and those of its pods to the API, so a compromised node could redirect clients. So the
    addresses of nodes come from the inventory, and those of pods must be in the pod networks or belong to a node.
    """

    def __init__(self, nodes: Sequence[Mapping[str, str]], pod_networks: Sequence[str]) -> None:
        self.nodes = {node["name"]: node["address"] for node in nodes}
        self.pod_networks = [ipaddress.ip_network(network) for network in pod_networks]
        own = (node.get(key) for node in nodes for key in ("address", "address_ipv6"))
        self.node_addresses = {ipaddress.ip_address(address) for address in own if address}

    def of_pod(self, text: str) -> str:
        """Return the address of a pod in haproxy's notation, or an empty string if no pod can have it."""
        try:
            address = ipaddress.ip_address(text)
        except ValueError:
            return ""
        # The text after a % can be anything, even commands for haproxy.
        if "%" in text:
            return ""
        known = address in self.node_addresses or any(address in network for network in self.pod_networks)
        return str(address) if known else ""


# Objects of the cluster -> desired servers


def node_takes_traffic(node: Mapping[str, Any]) -> bool:
    """Return whether a node is ready, not being deleted, and not excluded by its label."""
    metadata = node.get("metadata", {})
    conditions = node.get("status", {}).get("conditions", [])
    ready = any(item["type"] == "Ready" and item["status"] == "True" for item in conditions)
    return ready and not metadata.get("deletionTimestamp") and EXCLUDE_LABEL not in metadata.get("labels", {})


def ingress_targets(nodes: Objects, port: int, places: Places) -> dict[Address, Target]:
    """Return the ingress hosts as servers. Those that are not ready are drained.

    If none is ready, the cause is probably not on the hosts. Then only excluded hosts are drained, and haproxy's own
    health checks decide about the others.
    """
    hosts = {
        name: node
        for name, node in nodes.items()
        if INGRESS_LABEL in node["metadata"].get("labels", {}) and name in places.nodes
    }
    takers = {name for name, node in hosts.items() if node_takes_traffic(node)}
    if not takers:
        takers = {name for name, node in hosts.items() if EXCLUDE_LABEL not in node["metadata"].get("labels", {})}
    return {(places.nodes[name], port): Target("ready" if name in takers else "drain") for name in hosts}


def service_port(service: Mapping[str, Any], wanted: str) -> Mapping[str, Any]:
    """Return a Service's port by name or number, or its only port if wanted is empty. Raises ClusterAnswerError."""
    ports = [port for port in service["spec"].get("ports", []) if port.get("protocol", "TCP") == "TCP"]
    found: list[Mapping[str, Any]] = [
        port for port in ports if not wanted or wanted in (port.get("name"), str(port["port"]))
    ]
    if len(found) != 1:
        names = ", ".join(f"{port.get('name', '')} {port['port']}".strip() for port in ports)
        raise ClusterAnswerError(f"port {wanted or '(the only one)'} is not one of the Service's TCP ports: {names}")
    return found[0]


def endpoint_states(slices: Objects) -> Iterator[tuple[Mapping[str, Any], Mapping[str, Any], str]]:
    """Yield (slice, endpoint, ready or drain) for all endpoints that are ready or still serving.

    If none is ready, endpoints that are terminating but still serving are used, as kube-proxy does.
    """
    found = []
    for piece in slices.values():
        for endpoint in piece.get("endpoints") or []:
            conditions = endpoint.get("conditions", {})
            # A missing condition means ready (EndpointSlice API).
            ready = conditions.get("ready") is not False
            serving = ready if conditions.get("serving") is None else bool(conditions["serving"])
            if ready or serving:
                found.append((piece, endpoint, "ready" if ready else "drain"))
    if any(state == "ready" for _piece, _endpoint, state in found):
        yield from found
    else:
        yield from ((piece, endpoint, "ready") for piece, endpoint, _state in found)


def pod_targets(service: Mapping[str, Any], slices: Objects, wanted_port: str, places: Places) -> dict[Address, Target]:
    """Return the pods of a Service as servers. Raises ClusterAnswerError."""
    name = service_port(service, wanted_port).get("name") or ""
    targets: dict[Address, Target] = {}
    for piece, endpoint, state in endpoint_states(slices):
        number = next((port["port"] for port in piece.get("ports") or [] if (port.get("name") or "") == name), None)
        if number is None:
            continue
        for address in filter(None, map(places.of_pod, endpoint["addresses"])):
            if targets.get((address, number)) != Target("ready"):
                targets[(address, number)] = Target(state)
    return targets


def node_port_targets(
    service: Mapping[str, Any], slices: Objects, wanted_port: str, places: Places
) -> dict[Address, Target]:
    """Return the nodes with endpoints of a Service, at its node port. The weight is the number of ready endpoints.

    Raises ClusterAnswerError.
    """
    port = service_port(service, wanted_port).get("nodePort")
    if not port:
        raise ClusterAnswerError(f"a Service of type {service['spec'].get('type')} has no node port")
    ready: dict[Address, int] = {}
    for _piece, endpoint, state in endpoint_states(slices):
        address = places.nodes.get(endpoint.get("nodeName") or "")
        if address:
            ready[(address, port)] = ready.get((address, port), 0) + (state == "ready")
    return {
        address: Target("ready", min(number, HEAVIEST)) if number else Target("drain")
        for address, number in ready.items()
    }


# Desired servers -> commands for haproxy


def slot_state(admin_state: int) -> str:
    """Return the administrative state for the bits that haproxy reports."""
    if admin_state & MAINTENANCE_BITS:
        return "maint"
    return "drain" if admin_state & DRAIN_BITS else "ready"


def read_slots(servers_state: str, statistics: str) -> dict[str, list[Slot]]:
    """Return each backend's slots from the answers to `show servers state` and `show stat -1 4 -1`."""
    rows = csv.DictReader(statistics.lstrip("# ").splitlines())
    sessions = {(row["pxname"], row["svname"]): int(row["scur"] or 0) for row in rows}
    slots: dict[str, list[Slot]] = {}
    columns: list[str] = []
    for line in servers_state.splitlines():
        words = line.split()
        if line.startswith("# "):
            columns = words[1:]
        elif columns and len(words) >= len(columns):
            row = dict(zip(columns, words))
            backend, name = row["be_name"], row["srv_name"]
            slots.setdefault(backend, []).append(
                Slot(
                    name,
                    (row["srv_addr"], int(row["srv_port"])),
                    slot_state(int(row["srv_admin_state"])),
                    int(row["srv_uweight"]),
                    sessions.get((backend, name), 0),
                )
            )
    return slots


def saved_state(servers_state: str) -> str:
    """Return the answer to `show servers state` in a form that haproxy reads without warnings.

    haproxy writes a port for agent checks even for servers without such checks, and warns about it when it reads it.
    """
    lines, columns = [], []
    for line in servers_state.splitlines():
        words = line.split()
        if line.startswith("# "):
            columns = words[1:]
        elif columns and len(words) == len(columns) and "srv_agent_port" in columns:
            words[columns.index("srv_agent_port")] = "0"
            line = " ".join(words)
        lines.append(line)
    return "\n".join(lines) + "\n"


def shown(address: Address) -> str:
    return f"[{address[0]}]:{address[1]}" if ":" in address[0] else f"{address[0]}:{address[1]}"


def make_changes(
    backend: str, slots: Sequence[Slot], targets: Mapping[Address, Target]
) -> tuple[list[Change], list[Address]]:
    """Return the changes from the slots to the targets, and the addresses for which there is no free slot."""
    changes: list[Change] = []
    placed: dict[Address, Slot] = {}
    free = []
    # If several slots have the same address, keep the one that is in use.
    for slot in sorted(slots, key=lambda slot: (slot.state == "maint", -slot.sessions)):
        target = targets.get(slot.address)
        if target and slot.address not in placed and not (slot.state == "maint" and target.state == "drain"):
            placed[slot.address] = slot
            changes += _to_target(backend, slot, target)
        elif slot.state != "maint" and slot.sessions:
            if slot.state == "ready":
                words = f"{shown(slot.address)} was removed, waiting for {slot.sessions} connections to end"
                changes.append(Change((f"set server {backend}/{slot.name} state drain",), words))
        elif slot.state != "maint":
            words = f"{shown(slot.address)} was removed"
            changes.append(Change((f"set server {backend}/{slot.name} state maint",), words))
            free.append(slot)
        else:
            free.append(slot)

    # Servers come before others go, or there would be a moment without any.
    first = [change for change in changes if change.commands[0].endswith("state ready")]
    missing = [address for address in sorted(targets) if address not in placed and targets[address].state == "ready"]
    # Old connections of a slot must not continue with its new address, so slots without connections are used first.
    free.sort(key=lambda slot: (slot.sessions, slot.state != "maint"))
    for address, slot in zip(missing, free):
        server, weight = f"set server {backend}/{slot.name}", targets[address].weight
        commands = (
            f"{server} addr {address[0]} port {address[1]}",
            f"{server} weight {weight}",
            f"{server} state ready",
        )
        change = Change(commands, f"{shown(address)} was added in {slot.name}")
        (first if slot.state == "maint" else changes).append(change)
    return [*first, *(change for change in changes if change not in first)], missing[len(free) :]


def _to_target(backend: str, slot: Slot, target: Target) -> Iterator[Change]:
    server = f"set server {backend}/{slot.name}"
    if slot.weight != target.weight and target.state == "ready":
        yield Change((f"{server} weight {target.weight}",), f"{shown(slot.address)} has weight {target.weight}")
    if slot.state != target.state:
        words = {"ready": "takes connections", "drain": "gets no new connections"}[target.state]
        yield Change((f"{server} state {target.state}",), f"{shown(slot.address)} {words}")


def strangers(nodes: Objects, slices: Objects, reach: str, places: Places) -> list[str]:
    """Return the nodes and addresses in the cluster that are ignored, because they do not match the inventory."""
    endpoints = [endpoint for _piece, endpoint, _state in endpoint_states(slices)]
    names = [*nodes, *(endpoint["nodeName"] for endpoint in endpoints if reach == "nodes" and endpoint.get("nodeName"))]
    addresses = [address for endpoint in endpoints if reach == "pods" for address in endpoint["addresses"]]
    return [f"node {name!r}" for name in sorted(set(names) - set(places.nodes))] + [
        repr(address) for address in sorted(set(addresses)) if not places.of_pod(address)
    ]


class HAProxy:
    """haproxy's socket."""

    def __init__(self, path: str) -> None:
        self.path = path

    def ask(self, command: str) -> str:
        """Return the answer to a command. Raises OSError, and RefusedError for more than one command."""
        if ";" in command or "\n" in command:
            raise RefusedError(f"{command!r} is more than one command")
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as channel:
            channel.settimeout(HAPROXY_SECONDS)
            channel.connect(self.path)
            channel.sendall(command.encode() + b"\n")
            answer = b""
            while part := channel.recv(65536):
                answer += part
        return answer.decode("utf-8", "replace").strip()

    def slots(self) -> dict[str, list[Slot]]:
        return read_slots(self.ask("show servers state"), self.ask("show stat -1 4 -1"))

    def change(self, change: Change) -> None:
        """Apply a change. Raises OSError, and RefusedError with haproxy's message if it refuses a command."""
        for command in change.commands:
            answer = self.ask(command)
            # If a command succeeds, haproxy prints nothing, except for a new address, which it confirms.
            if answer and " addr " not in command:
                raise RefusedError(f"haproxy answers to '{command}': {answer}")
            if answer and "changed from" not in answer and "no need to change" not in answer:
                raise RefusedError(f"haproxy answers to '{command}': {answer}")

    def save(self, path: str) -> None:
        """Save the state of all servers for haproxy's next start or reload."""
        text = self.ask("show servers state")
        if "# be_id" in text:
            write(path, saved_state(text))


# The API


class Collection:
    """All objects that a path of the API lists. items is None until it was read for the first time."""

    def __init__(self, path: str) -> None:
        self.path = path
        self.items: dict[str, dict[str, Any]] | None = None
        self.fault = ""
        # Selects the API server. It increases after each failure, so that the next server is tried.
        self.turn = 0

    def follow(self, api: Api, news: threading.Event) -> None:
        """Keep the objects up to date, forever. While the API does not answer, they stay as they are."""
        while True:
            try:
                self._once(api, news)
                self.fault = ""
            except (OSError, http.client.HTTPException, ValueError) as error:
                if not self.fault:
                    say(f"{error}; servers stay as they are, trying again every {RETRY_SECONDS:g} s")
                self.fault = str(error) or type(error).__name__
                self.turn += 1
                time.sleep(RETRY_SECONDS)

    def _once(self, api: Api, news: threading.Event) -> None:
        items, version = api.collection(self.path, self.turn)
        self._take(items, news)
        while True:
            for event in api.changes(self.path, version, self.turn):
                latest = apply_event(items, event)
                if latest is None:
                    return
                version = latest
                self._take(items, news)

    def _take(self, items: dict[str, dict[str, Any]], news: threading.Event) -> None:
        # A copy, because the main thread reads it at the same time.
        latest = dict(items)
        if self.fault:
            say(f"the API answers again for {self.path.rstrip('?&')}")
            self.fault = ""
        if latest != self.items:
            self.items = latest
            news.set()


class Backend:
    """A backend of haproxy, and the objects of the cluster that determine its servers."""

    def __init__(self, definition: Mapping[str, Any], collections: dict[str, Collection], places: Places) -> None:
        def collection(path: str) -> Collection:
            return collections.setdefault(path, Collection(path))

        self.name: str = definition["name"]
        self.definition = definition
        self.places = places
        self.services = self.slices = None
        self.nodes = None
        if definition["backends"] == "cluster_ingress":
            self.nodes = collection(f"/api/v1/nodes?labelSelector={INGRESS_LABEL}&")
        else:
            namespace, name = definition["namespace"], definition["service"]
            self.services = collection(f"/api/v1/namespaces/{namespace}/services?fieldSelector=metadata.name%3D{name}&")
            self.slices = collection(
                f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices?"
                f"labelSelector={SERVICE_LABEL}%3D{name}&"
            )

    def targets(self) -> dict[Address, Target] | None:
        """Return the desired servers, or None while the objects are unknown. Raises ClusterAnswerError."""
        parts = [part for part in (self.services, self.slices, self.nodes) if part]
        known = [part.items for part in parts]
        if any(items is None for items in known):
            return None
        nodes = (self.nodes.items if self.nodes else None) or {}
        if not (self.services and self.slices):
            return ingress_targets(nodes, self.definition["port"], self.places)
        service = (self.services.items or {}).get(self.definition["service"])
        if service is None:
            raise ClusterAnswerError("the Service no longer exists")
        find = node_port_targets if self.definition["reach"] == "nodes" else pod_targets
        return find(service, self.slices.items or {}, self.definition["port"], self.places)

    def strangers(self) -> list[str]:
        """Return the nodes and addresses that are ignored, because they do not match the inventory."""
        nodes, slices = ((part.items if part else None) or {} for part in (self.nodes, self.slices))
        return strangers(nodes, slices, self.definition.get("reach", ""), self.places)


class Keeper:
    """Keeps the servers of all backends up to date."""

    def __init__(self, configuration: Mapping[str, Any]) -> None:
        self.collections: dict[str, Collection] = {}
        places = Places(configuration["nodes"], configuration["pod_networks"])
        self.backends = [Backend(definition, self.collections, places) for definition in configuration["backends"]]
        self.haproxy = HAProxy(configuration["socket"])
        self.state_file: str = configuration["state_file"]
        self.status_file: str = configuration["status_file"]
        self.said: dict[str, tuple[str, float]] = {}
        self.status: dict[str, Any] = {}

    def reconcile(self) -> bool:
        """Update the slots of all backends. Return whether the desired servers of all backends were known.

        Raises OSError if haproxy does not answer.
        """
        complete, touched = True, False
        slots = self.haproxy.slots()
        for backend in self.backends:
            try:
                targets = backend.targets()
            except ClusterAnswerError as error:
                self.complain(backend.name, f"{error}; its servers stay as they are")
                continue
            if targets is None:
                complete = False
                continue
            changes, left_over = make_changes(backend.name, slots.get(backend.name, []), targets)
            faults = []
            for change in changes:
                try:
                    self.haproxy.change(change)
                    say(f"{backend.name}: {change.words}")
                except RefusedError as error:
                    # Continue with the other changes.
                    faults.append(str(error))
            touched = touched or bool(changes)
            if left_over:
                left = ", ".join(shown(address) for address in left_over)
                faults.append(f"no slot is left for {left}: raise the number of slots of this service")
            if unknown := backend.strangers():
                faults.append(f"ignoring {', '.join(unknown)}, not in the inventory: run site.yml")
            self.complain(backend.name, "; ".join(faults))
        if touched:
            self.haproxy.save(self.state_file)
            slots = self.haproxy.slots()
        self.write_status(slots)
        return complete

    def complain(self, about: str, words: str) -> None:
        """Log a problem. Log it again only if it changes, or after a while."""
        before, when = self.said.get(about, ("", 0.0))
        now = time.monotonic()
        if words and (words != before or now - when > REPEAT_SECONDS):
            say(f"{about}: {words}")
            when = now
        self.said[about] = (words, when)

    def write_status(self, slots: Mapping[str, Sequence[Slot]]) -> None:
        status = {
            "faults": sorted({part.fault for part in self.collections.values() if part.fault}),
            "backends": {
                backend.name: {
                    "servers": {
                        shown(slot.address): slot.state for slot in slots.get(backend.name, []) if slot.state != "maint"
                    },
                    "free_slots": sum(slot.state == "maint" for slot in slots.get(backend.name, [])),
                    "fault": self.said.get(backend.name, ("", 0.0))[0],
                }
                for backend in self.backends
            },
        }
        if status != self.status:
            write(self.status_file, json.dumps({"changed": int(time.time()), **status}, indent=2) + "\n", 0o644)
            self.status = status

    def run(self, api: Api) -> None:
        """Update the servers, forever."""
        news = threading.Event()
        for collection in self.collections.values():
            threading.Thread(target=collection.follow, args=(api, news), daemon=True).start()
        while True:
            try:
                news.clear()
                if self.reconcile():
                    notify("READY=1")
                self.complain("haproxy", "")
            except OSError as error:
                self.complain("haproxy", f"{error}; trying again every {COMPARE_SECONDS:g} s")
            notify("WATCHDOG=1")
            news.wait(COMPARE_SECONDS)


def say(words: str) -> None:
    print(words, flush=True)


def write(path: str, text: str, mode: int = 0o600) -> None:
    """Replace a file atomically."""
    temporary = path + ".new"
    descriptor = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, mode)
    with os.fdopen(descriptor, "w", encoding="utf-8") as stream:
        os.fchmod(stream.fileno(), mode)
        stream.write(text)
        stream.flush()
        os.fsync(stream.fileno())
    Path(temporary).rename(path)


def reload_fault(haproxy: HAProxy, path: str) -> str:
    """Return why haproxy does not run with this configuration file, or an empty string if it does."""
    wanted = DESCRIPTION.findall(Path(path).read_text(encoding="utf-8"))
    try:
        running = DESCRIPTION.findall(haproxy.ask("show info"))
    except OSError as error:
        return f"haproxy does not answer: {error}"
    return "" if running == wanted else f"haproxy runs with an older version of {path}: its last reload failed"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--configuration", default=CONFIGURATION, help="configuration file")
    parser.add_argument("--save", action="store_true", help="only save the state of haproxy's servers, for a reload")
    parser.add_argument("--ask", action="store_true", help="only check that haproxy runs with its current file")
    options = parser.parse_args()
    configuration = json.loads(Path(options.configuration).read_text(encoding="utf-8"))
    keeper = Keeper(configuration)
    if options.save:
        keeper.haproxy.save(keeper.state_file)
    elif options.ask:
        fault = reload_fault(keeper.haproxy, configuration["haproxy_file"])
        say(fault or "haproxy runs with its current configuration")
        sys.exit(1 if fault else 0)
    else:
        keeper.run(Api(configuration["servers"], *(configuration[name] for name in ("ca", "certificate", "key"))))


if __name__ == "__main__":
    main()
