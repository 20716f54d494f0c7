# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Follows a packet through kube-proxy's nftables rules. Pure functions on the output of nft -j.

No packet is sent. The result follows from the rules, for the three kinds of senders that they distinguish. Rules of an
unknown kind are reported, and their effect is not guessed.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .firewall_view import PROTOCOL_NAMES

SOURCES = {
    "pod": "a pod",
    "host": "this host",
    "outside": "elsewhere",
}
# kube-proxy's base chains, in the order in which a new connection passes them.
BEFORE_TRANSLATION = ("firewall-check",)
TRANSLATION = "services"
AFTER_TRANSLATION = ("nodeport-endpoints-check", "service-endpoints-check", "cluster-ips-check")
# Prefixes of the chains for one port of a Service, and what such a chain does.
CHAIN_KINDS = {
    "service": "all endpoints of a Service port",
    "local": "only the endpoints on this host, for traffic policy Local",
    "external": "traffic from outside the cluster: node ports, load balancers, external addresses",
    "endpoint": "one endpoint, remembered for the client's next connection (session affinity)",
    "firewall": "the source ranges of a load balancer",
}
CHAINS_AT_MOST = 50


@dataclass(frozen=True)
class Packet:
    """The first packet of a connection. source: a key of SOURCES."""

    source: str
    address: str
    protocol: str
    port: int


@dataclass
class Verdict:
    """What the rules do with a packet.

    chains: the Service's chains on the way. endpoints: (address, port), one of which gets the packet. verdict:
    rejected, dropped or empty. masqueraded: it leaves with this host's address. affinity_seconds: how long a client
    keeps its endpoint. only_from: allowed source ranges. unknown: rules of an unknown kind.
    """

    chains: list[str] = field(default_factory=list)
    endpoints: list[tuple[str, int]] = field(default_factory=list)
    verdict: str = ""
    masqueraded: bool = False
    affinity_seconds: int = 0
    only_from: list[str] = field(default_factory=list)
    unknown: list[str] = field(default_factory=list)

    @property
    def decided(self) -> bool:
        """Whether later rules no longer matter."""
        return bool(self.endpoints or self.verdict)


class Table:
    """An nftables table."""

    def __init__(self, listing: Mapping[str, Any]) -> None:
        """listing: output of nft -j list table."""
        self.chains: dict[str, list[dict[str, Any]]] = {}
        self.maps: dict[str, dict[tuple[Any, ...], Any]] = {}
        self.sets: dict[str, dict[str, Any]] = {}
        for entry in listing.get("nftables", ()):
            if "chain" in entry:
                self.chains.setdefault(entry["chain"]["name"], [])
            elif "rule" in entry:
                self.chains.setdefault(entry["rule"]["chain"], []).append(entry["rule"])
            elif "map" in entry:
                elements, types = entry["map"].get("elem", ()), entry["map"].get("type", ())
                self.maps[entry["map"]["name"]] = {_named(_key(key), types): value for key, value in elements}
            elif "set" in entry:
                self.sets[entry["set"]["name"]] = entry["set"]

    @property
    def there(self) -> bool:
        """Whether kube-proxy has created its chains."""
        return TRANSLATION in self.chains


def _key(value: Any) -> tuple[Any, ...]:
    """Return the key of a map element, which is wrapped if it has a comment."""
    if isinstance(value, dict) and "elem" in value:
        value = value["elem"]["val"]
    return tuple(value["concat"]) if isinstance(value, dict) and "concat" in value else (value,)


def _named(key: tuple[Any, ...], types: Any) -> tuple[Any, ...]:
    """Return the key of a map element with the name of its protocol. types: those of its parts."""
    kinds = dict(enumerate(types if isinstance(types, list) else [types]))
    return tuple(_protocol(part) if kinds.get(place) == "inet_proto" else part for place, part in enumerate(key))


def _protocol(value: Any) -> Any:
    """Return the name of a protocol. Without /etc/protocols, nft prints its number."""
    return PROTOCOL_NAMES.get(str(value), value)


def follow(table: Table, packet: Packet) -> Verdict:
    """Return what happens to a packet."""
    fate = Verdict()
    for chain in (*BEFORE_TRANSLATION, TRANSLATION, *AFTER_TRANSLATION):
        _enter(table, chain, packet, fate, 0)
        if fate.decided:
            break
    return fate


def _enter(table: Table, name: str, packet: Packet, fate: Verdict, depth: int) -> None:
    """Follow a chain. An unknown chain, or a loop, ends the path."""
    if chain_kind(name) and name not in fate.chains:
        fate.chains.append(name)
    if depth > CHAINS_AT_MOST:
        fate.unknown.append(f"chain {name} is part of a loop")
        return
    # For a random choice, every alternative is followed to its own end.
    before = len(fate.endpoints)
    for number, rule in enumerate(table.chains.get(name, ()), start=1):
        left = _obey(table, rule, packet, fate, depth, f"rule {number} of chain {name}")
        if left or fate.verdict or len(fate.endpoints) > before:
            return


def _obey(table: Table, rule: Mapping[str, Any], packet: Packet, fate: Verdict, depth: int, title: str) -> bool:
    """Apply a rule, and return whether it leaves the chain (goto, return)."""
    for statement in rule.get("expr", ()):
        kind, value = next(iter(statement.items()))
        if kind == "match":
            if not _matches(table, value, packet, fate, title):
                return False
        elif kind == "mangle":
            # The only mark that kube-proxy sets requests masquerading.
            fate.masqueraded = True
        elif kind == "set":
            affinity = table.sets.get(str(value.get("set", "")).lstrip("@"), {})
            fate.affinity_seconds = max(fate.affinity_seconds, int(affinity.get("timeout", 0)))
        elif kind == "vmap":
            targets = _verdicts(table, value, packet)
            for target in targets:
                _verdict(table, target, packet, fate, depth)
            return bool(targets)
        elif kind == "dnat":
            fate.endpoints += [end for end in _destinations(value) if end not in fate.endpoints]
        elif kind in ("jump", "goto", "reject", "drop"):
            _verdict(table, statement, packet, fate, depth)
            return bool(kind == "goto")
        elif kind in ("return", "accept"):
            return True
        elif kind not in ("counter", "masquerade"):
            fate.unknown.append(f"{title}: {kind}")
            return False
    return False


def _verdict(table: Table, statement: Mapping[str, Any], packet: Packet, fate: Verdict, depth: int) -> None:
    """Apply the verdict of a rule or of a map element."""
    kind, value = next(iter(statement.items()))
    if kind in ("jump", "goto"):
        _enter(table, value["target"], packet, fate, depth + 1)
    elif kind in ("reject", "drop"):
        fate.verdict = "rejected" if kind == "reject" else "dropped"


def _verdicts(table: Table, vmap: Mapping[str, Any], packet: Packet) -> list[Mapping[str, Any]]:
    """Return a map's verdicts for a packet: all possible ones for a random choice, or the one for its key."""
    key, data = vmap["key"], vmap["data"]
    if isinstance(key, dict) and "numgen" in key:
        return [element[1] for element in data.get("set", ())]
    elements = table.maps.get(data[1:], {}) if isinstance(data, str) else {_key(e[0]): e[1] for e in data["set"]}
    parts = key["concat"] if isinstance(key, dict) and "concat" in key else [key]
    wanted = tuple(_value(part, packet) for part in parts)
    return [elements[wanted]] if wanted in elements else []


def _value(expression: Any, packet: Packet) -> Any:
    """Return a packet's value for an expression, or None if it is unknown."""
    if not isinstance(expression, dict):
        return None
    looked = expression.get("payload", {}).get("field") or expression.get("meta", {}).get("key")
    return {"daddr": packet.address, "dport": packet.port, "l4proto": packet.protocol}.get(looked)


def _matches(table: Table, match: Mapping[str, Any], packet: Packet, fate: Verdict, title: str) -> bool:
    """Return whether a packet matches a condition."""
    left, right, same = match["left"], match["right"], match["op"] != "!="
    looked = left if isinstance(left, dict) else {}
    if looked.get("ct", {}).get("key") == "state":
        return True
    if looked.get("payload", {}).get("field") == "saddr":
        return _source_matches(right, same, packet, fate)
    if "fib" in looked and right == "local":
        local = packet.source == "host" if "saddr" in looked["fib"]["flags"] else True
        return bool(local == same)
    # These only match packets that were translated before.
    if "concat" in looked and right == "@hairpin-connections":
        return False
    value = _value(left, packet)
    if value is None:
        fate.unknown.append(f"{title}: a condition on {', '.join(looked) or left}")
        return False
    members = _members(table, right)
    if looked.get("meta", {}).get("key") == "l4proto":
        members = [_protocol(member) for member in members]
    return bool((value in members) == same)


def _source_matches(right: Any, same: bool, packet: Packet, fate: Verdict) -> bool:
    """Return whether the sender matches. There are three kinds of senders, and each network in the rules stands for
    one."""
    if isinstance(right, str):
        # An affinity set, which sends known clients to their previous endpoint, or an endpoint that connects to itself.
        return False
    if not same and any("firewall-" in chain for chain in fate.chains):
        fate.only_from += [network for network in _networks(right) if network not in fate.only_from]
        return False
    # All other networks in kube-proxy's rules are pod networks.
    return (packet.source == "pod") == same


def _networks(right: Any) -> list[str]:
    """Return the networks on the right side of a condition as text."""
    if isinstance(right, dict) and "set" in right:
        return [network for item in right["set"] for network in _networks(item)]
    if isinstance(right, dict) and "prefix" in right:
        return [f"{right['prefix']['addr']}/{right['prefix']['len']}"]
    return [str(right)]


def _members(table: Table, right: Any) -> Sequence[Any]:
    if isinstance(right, str) and right.startswith("@"):
        members: Sequence[Any] = table.sets.get(right[1:], {}).get("elem", ())
        return members
    if isinstance(right, dict) and "prefix" in right:
        return _Network(f"{right['prefix']['addr']}/{right['prefix']['len']}")
    return right["set"] if isinstance(right, dict) and "set" in right else (right,)


class _Network(list[str]):
    """A network that supports `address in network`."""

    def __init__(self, network: str) -> None:
        super().__init__()
        self.network = ipaddress.ip_network(network)

    def __contains__(self, address: object) -> bool:
        return ipaddress.ip_address(str(address)) in self.network


def _destinations(dnat: Mapping[str, Any]) -> list[tuple[str, int]]:
    """Return the possible targets of a translation: one, or the values of a map with random choice."""
    address = dnat.get("addr")
    if isinstance(address, dict) and "map" in address:
        values = [element[1] for element in address["map"]["data"]["set"]]
        return [(str(value["concat"][0]), int(value["concat"][1])) for value in values]
    return [(str(address), int(dnat.get("port", 0)))]


# --- Counting ---------------------------------------------------------------------------------------------------------


def chain_kind(name: str) -> str:
    """Return the kind of a Service port's chain, empty for kube-proxy's fixed chains."""
    kind, _separator, rest = name.partition("-")
    return kind if kind in CHAIN_KINDS and "/" in rest else ""


def service_of(chain: str) -> str:
    """Return namespace/name/protocol/port of a chain's Service, empty for other chains.

    A chain is named KIND-HASH-NAMESPACE/NAME/PROTOCOL/PORT, followed by __ADDRESS/PORT for an endpoint.
    """
    return chain.split("-", 2)[2].partition("__")[0] if chain_kind(chain) else ""


@dataclass(frozen=True)
class Counts:
    """The number of rules in a table, and the reasons.

    kinds: (chains, rules) by kind of chain, '' for the fixed ones. ports: the number of Service ports. endpoints: the
    number of different endpoints.
    """

    kinds: Mapping[str, tuple[int, int]]
    ports: int
    endpoints: int

    @property
    def chains(self) -> int:
        """The number of chains."""
        return sum(chains for chains, _rules in self.kinds.values())

    @property
    def rules(self) -> int:
        """The number of rules."""
        return sum(rules for _chains, rules in self.kinds.values())


def count(table: Table) -> Counts:
    """Return the reasons for the number of rules in a kube-proxy table."""
    kinds: dict[str, tuple[int, int]] = {}
    ports, endpoints = set(), set()
    for name, rules in table.chains.items():
        kind = chain_kind(name)
        chains, before = kinds.get(kind, (0, 0))
        kinds[kind] = (chains + 1, before + len(rules))
        if kind:
            ports.add(service_of(name))
            endpoints |= {end for rule in rules for end in _all_destinations(rule)}
    return Counts(kinds, len(ports), len(endpoints))


def _all_destinations(rule: Mapping[str, Any]) -> Iterable[tuple[str, int]]:
    return (
        end for statement in rule.get("expr", ()) if "dnat" in statement for end in _destinations(statement["dnat"])
    )


def counts_in_words(counts: Counts) -> list[str]:
    """Return the counts as text, one line for each kind of chain."""
    fixed = counts.kinds.get("", (0, 0))
    lines = [f"{fixed[1]} in {fixed[0]} chains: fixed, the same on every host"]
    for kind, what_for in CHAIN_KINDS.items():
        if kind in counts.kinds:
            chains, rules = counts.kinds[kind]
            lines.append(f"{rules} in {chains} {'chain' if chains == 1 else 'chains'} {kind}-*: {what_for}")
    return lines
