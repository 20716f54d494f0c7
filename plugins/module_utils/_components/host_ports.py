# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ports that each host needs, derived from the components' records and the cluster's settings.

The contract, preflight, explain_host and the firewall page use the same list. Runs only on the controller.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from .host_kinds import GROUPS, PLACES, kinds_of
from .records import ports, purposes, records
from .states import KEPT

# The variants of a component that need a port, as the firewall page words them. "" means all.
CONDITIONS: dict[str, str] = {
    "": "",
    "host_gw": "with flannel's `host-gw`",
    "vxlan": "with flannel's `vxlan`",
    "wireguard": "with flannel's `wireguard`",
    "wireguard_ipv6": "with flannel's `wireguard` and dual-stack",
    "dual_stack": "with dual-stack",
    "bgp_tunnel": "with `plainkube_bgp_tunnel`",
    "kube_router": "with network `kube_router`",
    "ingress": "for each instance in `plainkube_ingress_instances`",
    "edge": "for each service in `plainkube_edge_services`",
    "api_address": "with `plainkube_api_address`",
}


@dataclass(frozen=True)
class Port:
    """An entry under "ports" in a component's record: a port that a program listens on, or traffic that must pass.

    hosts: where the component runs. sources: who connects, as keys of PLACES; by default the host itself. port: a
    number, a range, a {name} that is filled in here, or empty for protocols without ports. program: the base name of
    the listening program, by default the component's name, empty for the kernel. only: a key of CONDITIONS. address:
    the address that the program binds, or a {name}; by default loopback for local ports and else the host's address.
    tried_from: the groups of hosts without whose connections the cluster cannot work.
    """

    component: str
    hosts: str
    sources: tuple[str, ...]
    protocol: str
    port: str
    program: str
    purpose: str
    only: str = ""
    address: str = ""
    tried_from: tuple[str, ...] = ()

    @property
    def condition(self) -> str:
        """When the port is needed, in the words of the firewall page. Empty if always."""
        option = records()[self.component].get("option")
        return CONDITIONS[self.only] or (f"with {option}" if option else "")


EVERY_ADDRESS = "0.0.0.0"

# The settings of a cluster that determine its ports, with their defaults. api_port must be given too.
# "_states" has the state of each component with a condition, unless it is absent.
CLUSTER: dict[str, Any] = {
    "topology": {},
    "ssh_port": 22,
    "_ssh_ports": [],
    "pod_cidrs": [],
    "network": "bridge",
    "backend": "",
    "bgp_tunnel": "none",
    "node_dns_address": "",
    "ingress": "",
    "ingress_instances": [],
    "edge_services": [],
    "_api_address": "",
    "_pool": [],
    "_states": {},
}
TUNNELS = ("vxlan", "wireguard")
INGRESS_PORTS = {"{ingress_http}": "http_port", "{ingress_https}": "https_port", "{ingress_ping}": "ping_port"}
LOOPBACK = "127.0.0.1"

Cluster = Mapping[str, Any]


def all_ports() -> list[Port]:
    """Return the ports of all components' records."""
    return [
        Port(
            name,
            "hosts" if record["hosts"] == "and_edge" else record["hosts"],
            tuple(entry.get("from", ["itself"])),
            entry.get("protocol", "tcp"),
            str(entry.get("port", "")),
            entry.get("program", name),
            entry["purpose"],
            entry.get("only", ""),
            entry.get("address", ""),
            tuple(entry.get("tried_from", ())),
        )
        for name, record in records().items()
        for entry in record.get("ports", ())
    ]


def expected_on(cluster: Cluster, host: str) -> dict[str, Any]:
    """Return what to expect on a host: its ports, and the purpose of everything that a component may have.

    The result has ports (the rows of ports_of), units (name -> purpose), idle (the units that need not run), and for
    each kind of purposes() the names or patterns with their component and purpose.
    """
    cluster = complete(cluster)
    kinds = ["hosts", "and_edge", *kinds_of(cluster["topology"], host)]

    def nearness(entry: tuple[str, Mapping[str, Any]]) -> tuple[bool, bool]:
        """Sort the components that run on this host last: their purpose counts if several have the same thing."""
        name, record = entry
        return record["hosts"] in kinds, _counts(cluster, name)

    known: dict[str, Any] = {"ports": ports_of(cluster, host), "units": {}, "idle": []}
    for name, record in sorted(records().items(), key=nearness):
        # Without units that the distribution starts.
        units = [unit for unit in record.get("units", ()) if unit.get("enabled", True)]
        kept = f" (turned off, but kept for {record['kept_for']})" if cluster["_states"].get(name) == KEPT else ""
        known["units"].update({unit["name"]: record["purpose"] + kept for unit in units})
        known["idle"] += [unit["name"] for unit in units if unit.get("state") == "stopped"]
        for kind, things in purposes(record).items():
            if kind != "listeners" or _counts(cluster, name):
                known.setdefault(kind, {}).update({thing: [name, purpose] for thing, purpose in things.items()})
    return known


def complete(cluster: Cluster) -> dict[str, Any]:
    """Return the settings that determine a cluster's ports, with defaults."""
    return {**CLUSTER, **cluster}


def _counts(cluster: Cluster, component: str) -> bool:
    """Return whether the ports of a component count on its hosts. They do for as long as it runs."""
    return "when" not in records()[component] or component in cluster["_states"]


def conditions(cluster: Cluster) -> set[str]:
    """Return the keys of CONDITIONS that apply to a cluster."""
    meant = complete(cluster)
    network, backend = meant["network"], meant["backend"]
    dual_stack = len(meant["pod_cidrs"]) > 1
    held = {
        "": True,
        "host_gw": network == "flannel" and backend not in TUNNELS,
        "kube_router": network == "kube_router",
        "vxlan": network == "flannel" and backend == "vxlan",
        "wireguard": network == "flannel" and backend == "wireguard",
        "wireguard_ipv6": network == "flannel" and backend == "wireguard" and dual_stack,
        "dual_stack": dual_stack,
        "bgp_tunnel": network == "kube_router" and meant["bgp_tunnel"] != "none",
        "ingress": bool(meant["ingress_instances"]),
        "edge": bool(meant["edge_services"]),
        "api_address": bool(meant["_api_address"]),
    }
    return {name for name, holds in held.items() if holds}


def ports_of(cluster: Cluster, host: str) -> list[dict[str, Any]]:
    """Return a host's ports, those for local use included, with one row for each.

    A row has from (descriptions of the clients), addresses (of the clients in the inventory, and the pod
    networks), protocol, port, program, listens_at (its address), what_for (its purpose) and local (only the host itself
    connects).
    """
    cluster = complete(cluster)
    return [_row(cluster, defined, host, *port) for defined, port in needed(cluster, host)]


def listeners(cluster: Cluster, host: str) -> list[dict[str, Any]]:
    """Return the TCP ports that must be free on a host, each with its address and the process that will listen there.

    The SSH port is left out: it is already in use.
    """
    cluster = complete(cluster)
    return [
        {"port": int(port), "address": address, "process": defined.program or cluster["ingress"]}
        for defined, (port, address, _note) in needed(cluster, host)
        if defined.protocol == "tcp" and port.isdecimal() and defined.program != "sshd"
    ]


def taken_ports(places: Iterable[str] = GROUPS) -> dict[int, str]:
    """Return the fixed TCP ports on hosts of these kinds, with the program that uses each."""
    return {
        int(defined.port): defined.program
        for defined in all_ports()
        if defined.protocol == "tcp" and defined.port.isdecimal() and defined.hosts in places
    }


def node_ports() -> range:
    """Return the ports that Kubernetes gives to Services of the type NodePort."""
    first, last = map(int, str(ports()["kube-proxy"]["node_ports"]).split("-"))
    return range(first, last + 1)


def needed(cluster: Cluster, host: str) -> Iterator[tuple[Port, tuple[str, str, str]]]:
    """Yield the ports that are needed on a host, each with its definition. cluster: as complete() returns it."""
    held, kinds = conditions(cluster), ["hosts", *kinds_of(cluster["topology"], host)]
    addresses = (
        item["address"] for group in GROUPS for item in cluster["topology"].get(group, ()) if item["name"] == host
    )
    own = next(addresses, "")
    for defined in all_ports():
        if defined.only in held and defined.hosts in kinds and _counts(cluster, defined.component):
            yield from ((defined, port) for port in _ports(cluster, defined, host, own))


def _ports(cluster: Cluster, defined: Port, host: str, own: str) -> Iterator[tuple[str, str, str]]:
    """Yield the actual ports of a definition on a host, each with its address and a note for its purpose.

    own: the host's address.
    """
    by_default = LOOPBACK if defined.sources == ("itself",) else own
    named = {"": by_default, "{node_dns}": cluster["node_dns_address"], "{api}": cluster["_api_address"]}
    address = named.get(defined.address, defined.address)
    plain = {"{ssh}": cluster["ssh_port"], "{api}": cluster["api_port"]}
    if defined.port in INGRESS_PORTS:
        for instance in cluster["ingress_instances"]:
            if host in instance["host_names"]:
                yield str(instance[INGRESS_PORTS[defined.port]]), address, f"instance {instance['name']}"
    elif defined.port == "{edge}":
        for service in cluster["edge_services"]:
            yield str(service["port"]), service.get("address", EVERY_ADDRESS), str(service["name"])
    elif defined.port == "{ssh}" and cluster["_ssh_ports"]:
        yield from ((str(port), address, "") for port in cluster["_ssh_ports"])
    elif defined.port == "{pods}":
        yield from ((str(network), address, "") for network in cluster["pod_cidrs"])
    elif defined.port == "{pool}":
        networks = ipaddress.collapse_addresses(map(ipaddress.IPv4Network, cluster["_pool"]))
        yield from ((str(network), address, "") for network in networks)
    else:
        yield str(plain.get(defined.port, defined.port)), address, ""


def _row(cluster: Cluster, defined: Port, host: str, port: str, address: str, note: str) -> dict[str, Any]:
    topology = cluster["topology"]
    sources = set(defined.sources)
    hosts = [
        item
        for group in GROUPS
        for item in topology.get(group, ())
        if (group in sources or "hosts" in sources) and item["name"] != host
    ]
    return {
        "from": [PLACES[source] for source in defined.sources if topology.get(source) != []],
        "addresses": sorted({item["address"] for item in hosts})
        + (list(cluster["pod_cidrs"]) if "pods" in sources else []),
        "protocol": defined.protocol,
        "port": port,
        "program": defined.program,
        "listens_at": address,
        "what_for": defined.purpose + (f" ({note})" if note else ""),
        "local": defined.sources == ("itself",),
    }


def words(row: Mapping[str, Any]) -> str:
    """Return a row as a line of text."""
    place = " ".join(part for part in (row["protocol"], row["port"]) if part)
    return f"{place} from {', '.join(row['from'])}: {row['what_for']}"


def firewall(cluster: Cluster) -> dict[str, list[str]]:
    """Return the traffic that each host's firewall must allow, as lines of text by host name."""
    cluster = complete(cluster)
    hosts = {item["name"] for group in GROUPS for item in cluster["topology"].get(group, ())}
    return {host: firewall_of_host(cluster, host)[host] for host in sorted(hosts)}


def firewall_of_host(cluster: Cluster, host: str) -> dict[str, list[str]]:
    """Return the entry of one host in the result of firewall(), or nothing if it is not a host of the cluster."""
    if not kinds_of(cluster["topology"], host):
        return {}
    return {host: [words(row) for row in ports_of(cluster, host) if not row["local"]]}


# --- The firewall page ------------------------------------------------------------------------------------------------

PORT_WORDS = {
    "{ssh}": "those of sshd (22)",
    "{api}": "`plainkube_api_port` ({api_port})",
    "{pods}": "addresses of `plainkube_pod_cidr`, and of `plainkube_pod_cidr_ipv6`",
    "{pool}": "addresses of `plainkube_load_balancer_addresses`",
    "{ingress_http}": "`http_port` ({http_port})",
    "{ingress_https}": "`https_port` ({https_port})",
    "{ingress_ping}": "`ping_port` ({ping_port})",
    "{edge}": "`port`",
}


def page_tables(defaults: Mapping[str, int]) -> list[str]:
    """Return the tables of the firewall page, in Markdown. defaults: the port numbers that PORT_WORDS refers to."""
    lines: list[str] = []
    for place in ("hosts", *GROUPS):
        open_rows = [item for item in all_ports() if item.hosts == place and item.sources != ("itself",)]
        if open_rows:
            lines += ["", f"## To {PLACES[place]}", "", *_page_table(open_rows, defaults)]
    lines += [
        "",
        "## Local ports",
        "",
        "Do not open these ports. They listen on addresses that only the host itself can reach.",
        "",
        *_page_table([item for item in all_ports() if item.sources == ("itself",)], defaults),
    ]
    return lines


def _page_table(rows: Sequence[Port], defaults: Mapping[str, int]) -> list[str]:
    rows = sorted(rows, key=lambda row: ([*PLACES].index(row.hosts), row.port.zfill(5), row.protocol))
    local = rows[0].sources == ("itself",)
    head = "| On" if local else "| From"
    lines = [f"{head} | Protocol | Port | Listens | Purpose | Condition |", "|---|---|---|---|---|---|"]
    for row in rows:
        first = PLACES[row.hosts] if local else ", ".join(PLACES[source] for source in row.sources)
        port = PORT_WORDS.get(row.port, row.port).format_map(defaults)
        port = port or ("random" if row.program == "containerd" else "-")
        listens = f"`{row.program}`" if row.program else "the kernel"
        lines.append(f"| {first} | {row.protocol} | {port} | {listens} | {row.purpose} | {row.condition or 'always'} |")
    return lines
