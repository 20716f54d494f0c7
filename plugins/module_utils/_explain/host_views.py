# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What exists on a host, and what each thing is for: explanations from facts. Pure functions.

Unknown things are never left out, but listed at the end. expected is always the result of host_ports.expected_on.
"""

from __future__ import annotations

import fnmatch
import ipaddress
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._base.clock_skew import not_valid_yet
from .._base.plain_text import number_of
from .._components.host_kinds import kinds_of
from .._host.iptables import BUILT_IN_CHAINS
from .proxy_rules import Counts, counts_in_words

SOMEBODY_ELSE = "unknown: not managed by plainkube.cluster"
# Certificates are renewed when a third of their lifetime is left. One with less time left was not renewed.
DAYS_TOO_FEW = 14
LINK_LOCAL = ipaddress.ip_network("169.254.0.0/16")
ROUTE_TABLES = {"77": "kube-router"}
# Number or name of a route's protocol (ip-route(8), "proto") -> who created it.
ROUTE_PROTOCOLS: dict[str, str] = {
    "76": "node-routes",
    "17": "kube-router",
    "kernel": "the kernel, for an address of this host",
    "static": "the host's own network configuration",
    "boot": "the host's own network configuration",
    "dhcp": "the host's own network configuration (DHCP)",
    "ra": "the host's own network configuration (router advertisement)",
}
# Mounts that any Linux host has, whether or not it belongs to a cluster.
SYSTEM_MOUNTS = (
    "/",
    "/boot*",
    "/dev*",
    "/etc/*",
    "/proc*",
    "/sys*",
    "/tmp",
    "/run",
    "/run/lock",
    "/run/user/*",
    "/run/.containerenv",
)
# It listens on any free port, for the streams of the kubelet's exec, attach and port-forward.
AT_RANDOM = "containerd"
DEFAULT_RULES = ("local", "main", "default")


@dataclass(frozen=True)
class Chain:
    """A chain of the packet filter. targets: for each rule, the chain that it jumps to, @ and its interface, or ""."""

    name: str
    targets: Sequence[str] = ()


@dataclass(frozen=True)
class FilterTable:
    """A table of the packet filter. counts: the reasons for the number of kube-proxy's rules."""

    family: str
    name: str
    chains: Sequence[Chain] = ()
    counts: Counts | None = None

    @property
    def rules(self) -> int:
        """The number of rules in the table."""
        return sum(len(chain.targets) for chain in self.chains)


@dataclass(frozen=True)
class Facts:
    """Everything read from a host at one time. Times are seconds since 1970."""

    now: float = 0.0
    units: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    other_services: Sequence[str] = ()
    listeners: Sequence[Mapping[str, Any]] = ()
    links: Sequence[Mapping[str, Any]] = ()
    routes: Sequence[Mapping[str, Any]] = ()
    rules: Sequence[Mapping[str, Any]] = ()
    tables: Sequence[FilterTable] = ()
    firewall: Mapping[str, Any] = field(default_factory=dict)
    mounts: Sequence[str] = ()
    certificates: Mapping[str, Mapping[str, float]] = field(default_factory=dict)
    old_tables: Sequence[str] = ()
    unreadable: Sequence[str] = ()


def known_as(expected: Mapping[str, Any], kind: str, name: str) -> tuple[str, str, str]:
    """Return the name or pattern that matches a thing, its owner and its purpose, or empty strings if it is unknown."""
    things = expected.get(kind, {})
    pattern = name if name in things else next((key for key in things if fnmatch.fnmatchcase(name, key)), "")
    owner, what_for = things.get(pattern, ("", ""))
    return pattern, owner, what_for


# --- Units ------------------------------------------------------------------------------------------------------------


def units(facts: Facts) -> list[dict[str, Any]]:
    """Return the cluster's units on this host."""
    return [
        {
            "name": name,
            "state": unit["state"],
            "well": unit["well"],
            "seconds": max(0.0, facts.now - unit["since"]) if unit["since"] else 0.0,
            "what_for": unit["what_for"],
        }
        for name, unit in facts.units.items()
    ]


# --- Ports ------------------------------------------------------------------------------------------------------------


def is_own(address: str) -> bool:
    """Return whether an address can only be reached from the host itself."""
    parsed = ipaddress.ip_address(address.partition("%")[0])
    return parsed.is_loopback or (parsed.version == 4 and parsed in LINK_LOCAL)


def ports(facts: Facts, expected: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return what listens on this host, and for whom, and what should listen but does not."""
    rows: Sequence[Mapping[str, Any]] = expected.get("ports", ())
    found, used = [], set()
    for listener in facts.listeners:
        own = is_own(listener["address"])
        number = _row_of(listener, rows, own)
        row: Mapping[str, Any] = rows[number] if number is not None else {}
        is_range = "-" in row.get("port", "")
        if is_range and number in used:
            continue
        used.add(number)
        _process, owner, by_chance = known_as(expected, "listeners", listener["process"])
        found.append(
            {
                **listener,
                "port": row["port"] if is_range else str(listener["port"]),
                "state": "listens",
                "known": bool(row or by_chance),
                "what_for": row.get("what_for") or by_chance or SOMEBODY_ELSE,
                "from": row.get("from") or (["load balancers"] if owner == "kube-proxy" and not own else []),
                "addresses": row.get("addresses", []),
                # Pods reach the link-local address of the DNS cache through the firewall.
                "local": own and "pods" not in row.get("from", ()),
                # Meant for the host only, but others can reach it.
                "exposed": bool(row) and row["local"] and not own,
            }
        )
    for number, row in enumerate(rows):
        if number not in used and row["program"] != AT_RANDOM:
            found.append(
                {
                    "protocol": row["protocol"],
                    "address": "",
                    "port": row["port"],
                    "process": row["program"],
                    "pid": 0,
                    "state": "not listening" if row["program"] and row["port"] else "the kernel",
                    "known": True,
                    "what_for": row["what_for"],
                    "from": row["from"],
                    "addresses": row["addresses"],
                    "local": row["local"],
                    "exposed": False,
                }
            )
    return found


def has_port(row: Mapping[str, Any], port: int) -> bool:
    """Return whether a row has this port. Nothing listens on a range without a program, such as the node ports."""
    first, _dash, last = row["port"].partition("-")
    return int(first) <= port <= int(last) if last and row["program"] else row["port"] == str(port)


def _row_of(listener: Mapping[str, Any], rows: Sequence[Mapping[str, Any]], own: bool) -> int | None:
    """Return the index of a listener's port. For a listener that only the host can reach, local ports come
    first."""
    fits = [
        number
        for number, row in enumerate(rows)
        if row["protocol"] == listener["protocol"]
        # ansible_port may be the port of another host that forwards connections to this one.
        and (
            has_port(row, listener["port"])
            or (row["program"] in ("sshd", AT_RANDOM) and row["program"] == listener["process"])
        )
        # The kernel listens without a process, and systemd listens for socket-activated services.
        and listener["process"] in ("", "systemd", row["program"])
    ]
    return next((number for number in fits if rows[number]["local"] == own), fits[0] if fits else None)


# --- Interfaces and routes --------------------------------------------------------------------------------------------


def interfaces(facts: Facts, expected: Mapping[str, Any], address: str) -> list[dict[str, Any]]:
    """Return the interfaces. The host ends of pod interfaces are counted for each bridge."""
    found, pods = [], Counter[str]()
    for link in facts.links:
        name = link["ifname"]
        addresses = [f"{item['local']}/{item['prefixlen']}" for item in link.get("addr_info", ())]
        own = address in {item.partition("/")[0] for item in addresses}
        if fnmatch.fnmatchcase(name, "veth*") and not own:
            pods[link.get("master", "")] += 1
            continue
        what_for = "this host's address in the cluster" if own else known_as(expected, "interfaces", name)[2]
        shown = [item for item in addresses if not item.startswith("fe80:")]
        found.append(
            {
                "name": name,
                "mtu": link.get("mtu", 0),
                "addresses": shown,
                "known": bool(what_for),
                "what_for": what_for or SOMEBODY_ELSE,
            }
        )
    for bridge, count in pods.items():
        where = f" on {bridge}" if bridge else ""
        found.append(
            {
                "name": "veth*",
                "mtu": 0,
                "addresses": [],
                "known": True,
                "what_for": f"{number_of(count, 'pod interface')}{where}",
            }
        )
    return found


def routes(facts: Facts, cluster: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the routes, except for those that the kernel adds for its own addresses."""
    nodes = {
        item[key]: item["name"]
        for item in cluster.get("topology", {}).get("nodes", ())
        for key in ("address", "address_ipv6")
        if item.get(key)
    }
    found = []
    for route in facts.routes:
        if route.get("table") == "local" or route["dst"].startswith(("fe80:", "ff00:")):
            continue
        # ip omits the protocol of routes without one, such as flannel's.
        gateway, protocol = route.get("gateway", ""), str(route.get("protocol", "boot"))
        writer = ROUTE_PROTOCOLS.get(protocol)
        if protocol == "boot" and gateway in nodes and cluster.get("network") == "flannel":
            writer = "flanneld"
        what_for = f"by {writer}" if writer else SOMEBODY_ELSE
        if gateway in nodes and route["dst"] != "default":
            what_for = f"pods of {nodes[gateway]}, {what_for}"
        elif fnmatch.fnmatchcase(route.get("dev", ""), "flannel*") and route["dst"] != "default":
            what_for, writer = "pods of other nodes, by flanneld", "flanneld"
        elif route.get("dev") in ("cni0", "kube-bridge"):
            what_for = f"pods of this host, {what_for}"
        table = str(route.get("table", "main"))
        found.append(
            {
                "to": route["dst"],
                "via": gateway,
                "dev": route.get("dev", ""),
                "table": table,
                "known": writer is not None or table in ROUTE_TABLES,
                "what_for": what_for,
            }
        )
    return found


def routing_rules(facts: Facts) -> list[dict[str, Any]]:
    """Return the rules that select a routing table, except for the three that every host has."""
    found = []
    for rule in facts.rules:
        table = str(rule.get("table", ""))
        if table in DEFAULT_RULES and rule.get("src") == "all":
            continue
        who = ROUTE_TABLES.get(table)
        words = " ".join(f"{key} {rule[key]}" for key in ("src", "dst", "fwmark", "iif", "oif") if key in rule)
        found.append(
            {
                "priority": rule.get("priority", 0),
                "rule": f"{words} table {table}",
                "known": who is not None,
                "what_for": who or SOMEBODY_ELSE,
            }
        )
    return found


# --- Packet filter ----------------------------------------------------------------------------------------------------


def filter_tables(facts: Facts, expected: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the tables of the packet filter: who owns each, and why it has this number of rules."""
    found = []
    for table in facts.tables:
        _name, owner, what_for = known_as(expected, "tables", table.name)
        details: list[str] = []
        unknown: list[str] = []
        if table.counts is not None:
            details = counts_in_words(table.counts)
            ports_of, ends = number_of(table.counts.ports, "port"), number_of(table.counts.endpoints, "endpoint")
            what_for += f"; {ports_of} of Services, {ends}"
        elif not owner:
            owners, details, unknown = _chains_in_words(table, expected)
            owner, what_for = ", ".join(owners) or SOMEBODY_ELSE, "written through iptables" if owners else ""
        found.append(
            {
                "family": table.family,
                "name": table.name,
                "chains": len(table.chains),
                "rules": table.rules,
                "owner": owner,
                "what_for": what_for,
                "details": details,
                "unknown": unknown,
                "known": owner != SOMEBODY_ELSE and not unknown,
            }
        )
    return found


def _chains_in_words(table: FilterTable, expected: Mapping[str, Any]) -> tuple[list[str], list[str], list[str]]:
    """Return owners, descriptions and unknown parts of a table that several programs write to."""
    owners: list[str] = []
    groups: dict[tuple[str, str], list[int]] = {}
    unknown = []
    for chain in table.chains:
        known, owner, what_for = known_as(expected, "chains", chain.name)
        if known:
            groups.setdefault((owner, what_for), []).append(len(chain.targets))
        elif chain.name in BUILT_IN_CHAINS:
            strange = sum(not known_as(expected, "chains", target)[0] for target in chain.targets)
            if strange:
                unknown.append(f"{number_of(strange, 'rule')} of chain {chain.name}")
        else:
            unknown.append(f"chain {chain.name} ({number_of(len(chain.targets), 'rule')})")
    lines = []
    for (owner, what_for), sizes in groups.items():
        owners += [owner] if owner not in owners else []
        if sum(sizes):
            lines.append(f"{sum(sizes)} in {number_of(len(sizes), 'chain')} of {owner}: {what_for}")
    return owners, lines, unknown


# --- Mounts and certificates ------------------------------------------------------------------------------------------


def mounts(facts: Facts, expected: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the cluster's mounts, counted by purpose, and the unknown ones."""
    counts: Counter[tuple[str, str]] = Counter()
    found = []
    for point in facts.mounts:
        pattern, _owner, what_for = known_as(expected, "mounts", point)
        if pattern:
            counts[pattern, what_for] += 1
        elif not any(fnmatch.fnmatchcase(point, known) for known in SYSTEM_MOUNTS):
            found.append({"what_for": SOMEBODY_ELSE, "count": 1, "point": point, "known": False})
    known = [
        {"what_for": what_for, "count": count, "point": pattern, "known": True}
        for (pattern, what_for), count in counts.items()
    ]
    return known + found


def certificates(facts: Facts, expected: Mapping[str, Any]) -> list[dict[str, Any]]:
    """Return the certificates, sorted by expiry."""
    return [
        {
            "path": path,
            "days": int((dates["notAfter"] - facts.now) // 86400),
            "not_valid_yet": not_valid_yet(dates["notBefore"], facts.now),
            "what_for": known_as(expected, "certificates", path)[2],
        }
        for path, dates in sorted(facts.certificates.items(), key=lambda item: (item[1]["notAfter"], item[0]))
    ]


# --- Explanation ------------------------------------------------------------------------------------------------------


def explain(
    facts: Facts, expected: Mapping[str, Any], cluster: Mapping[str, Any], host: str, address: str
) -> dict[str, Any]:
    """Return everything on a host with its purpose, the problems, and what is unknown."""
    answer: dict[str, Any] = {
        "kinds": kinds_of(cluster.get("topology", {}), host),
        "units": units(facts),
        "ports": ports(facts, expected),
        "interfaces": interfaces(facts, expected, address),
        "routes": routes(facts, cluster),
        "routing_rules": routing_rules(facts),
        "tables": filter_tables(facts, expected),
        "firewall": dict(facts.firewall),
        "mounts": mounts(facts, expected),
        "certificates": certificates(facts, expected),
        "unreadable": list(facts.unreadable),
    }
    answer["wrong"] = list(_wrong(answer))
    answer["unknown"] = list(_unknown(answer, facts))
    return answer


def _wrong(answer: Mapping[str, Any]) -> Iterable[str]:
    for unit in answer["units"]:
        if not unit["well"]:
            yield f"{unit['name']} is {unit['state']}: {unit['what_for']}; see journalctl -u {unit['name']}"
    for port in answer["ports"]:
        if port["state"] == "not listening":
            place = f"{port['protocol']} {port['port']}"
            yield (
                f"nothing listens on {place}, but {port['process']} should: {port['what_for']}; "
                "plainkube.cluster.verify_cluster shows why"
            )
        if port["exposed"]:
            place = f"{port['address']} port {port['port']}"
            yield (
                f"{port['process']} listens on {place}, so other hosts can reach it; it should only listen locally: "
                "remove the setting that changes its address, and run site.yml"
            )
    for certificate in answer["certificates"]:
        if certificate["not_valid_yet"]:
            yield f"{certificate['path']} is not valid yet; check the clock, and run site.yml, which renews it"
        elif certificate["days"] < DAYS_TOO_FEW:
            yield f"{certificate['path']} expires in {certificate['days']} days; run site.yml, which renews it"


def _unknown(answer: Mapping[str, Any], facts: Facts) -> Iterable[str]:
    for port in answer["ports"]:
        if not port["known"]:
            who = port["process"] or "an unknown process"
            yield f"{port['protocol']} {place_of(port)}: {who}"
    for interface in answer["interfaces"]:
        if not interface["known"]:
            yield f"interface {interface['name']} {' '.join(interface['addresses'])}".rstrip()
    for route in answer["routes"]:
        if not route["known"]:
            yield f"route {route['to']} {'via ' + route['via'] if route['via'] else 'on ' + route['dev']}"
    for rule in answer["routing_rules"]:
        if not rule["known"]:
            yield f"routing rule {rule['rule']}"
    for table in answer["tables"]:
        if table["owner"] == SOMEBODY_ELSE:
            yield f"table {table['family']} {table['name']}: {number_of(table['rules'], 'rule')}"
        else:
            yield from (f"table {table['family']} {table['name']}: {words}" for words in table["unknown"])
    if facts.old_tables:
        yield f"legacy iptables tables (see iptables-legacy-save): {', '.join(facts.old_tables)}"
    yield from (f"mount {mount['point']}" for mount in answer["mounts"] if not mount["known"])
    if facts.other_services:
        yield f"services: {', '.join(name.removesuffix('.service') for name in facts.other_services)}"


def place_of(port: Mapping[str, Any]) -> str:
    """Return the address and number of a port."""
    address = f"[{port['address']}]" if ":" in port["address"] else port["address"]
    return ":".join(part for part in (address, port["port"]) if part)
