# Managed by plainkube.cluster, role edge.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which servers a backend of haproxy needs, and the commands that lead there. Nothing here does any I/O."""

from __future__ import annotations

import csv
import ipaddress
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

HEAVIEST = 256
# Bits of srv_admin_state for maintenance and for drain, each set by command or inherited. 0x04 only records the initial
# configuration.
MAINTENANCE_BITS = 0x01 | 0x02 | 0x20
DRAIN_BITS = 0x08 | 0x10

# Each server that haproxy checks has a twin with this prefix, which is used if all fail their checks.
ANYWAY = "_anyway_"
# Behind a node port, some checks of a healthy node lead to the pods of a lost one. So one failure proves nothing.
UNREACHABLE_SECONDS = 10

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
    """The current state of a server in haproxy: ready, drain or maint. health: up, silent, or down otherwise."""

    name: str
    address: Address
    state: str
    weight: int
    sessions: int
    health: str = "up"

    @property
    def is_checked(self) -> bool:
        """Whether it is not the twin of another server."""
        return not self.name.startswith(ANYWAY)


@dataclass(frozen=True)
class Change:
    """Commands for haproxy's socket that belong together, and a log message."""

    commands: tuple[str, ...]
    words: str


class ClusterAnswerError(ValueError):
    """The objects of the cluster do not describe valid servers."""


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


def health_of(row: Mapping[str, str]) -> str:
    """Return the health in a row of `show stat`. A server that refuses connections may still be finishing others."""
    if not row.get("status", "").startswith("DOWN"):
        return "up"
    # While a check runs, haproxy shows the previous result with a star, and without its reason.
    result = row["check_status"].lstrip("* ")
    unreachable = result == "L4TOUT" or (row["check_status"] == "L4CON" and "refused" not in row["last_chk"])
    is_silent = result in ("L6TOUT", "L7TOUT") or (unreachable and int(row["lastchg"]) >= UNREACHABLE_SECONDS)
    return "silent" if is_silent else "down"


def read_slots(servers_state: str, statistics: str) -> dict[str, list[Slot]]:
    """Return each backend's slots from the answers to `show servers state` and `show stat -1 4 -1`."""
    rows = csv.DictReader(statistics.lstrip("# ").splitlines())
    figures = {(row["pxname"], row["svname"]): row for row in rows}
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
                    int(figures.get((backend, name), {}).get("scur") or 0),
                    health_of(figures.get((backend, name), {})),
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


def closings(backend: str, slots: Sequence[Slot]) -> list[Change]:
    """Return the changes that close the connections to silent servers, if clients can go to another one."""
    checked = [slot for slot in slots if slot.is_checked and slot.state != "maint"]
    if not any((slot.state, slot.health) == ("ready", "up") for slot in checked):
        return []
    silent = {slot.address for slot in checked if slot.health == "silent"}
    return [
        Change(
            (f"shutdown sessions server {backend}/{slot.name}",),
            f"{shown(slot.address)} does not answer, closing {slot.sessions} connections",
        )
        for slot in slots
        if slot.address in silent and slot.sessions
    ]


def make_changes(
    backend: str, slots: Sequence[Slot], targets: Mapping[Address, Target]
) -> tuple[list[Change], list[Address]]:
    """Return the changes from the slots to the targets, and the addresses for which there is no free slot.

    The changes of twins have no words.
    """
    changes, left_over = _changes(backend, [slot for slot in slots if slot.is_checked], targets)
    of_twins, _left_over = _changes(backend, [slot for slot in slots if not slot.is_checked], targets)
    return [*changes, *(Change(change.commands, "") for change in of_twins)], left_over


def _changes(
    backend: str, slots: Sequence[Slot], targets: Mapping[Address, Target]
) -> tuple[list[Change], list[Address]]:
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
