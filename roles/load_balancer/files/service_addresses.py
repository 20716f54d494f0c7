#!/usr/bin/python3
# Managed by plainkube.cluster, role load_balancer.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Service of the type LoadBalancer gets which address, and which packets reach it. Nothing here does any I/O.

Services are written by tenants. Only numbers and parsed addresses of theirs become part of a packet rule.

A Service that has lost an address gets a condition for it, and one for each substitute. True tells since when it has
the address, and False since when it no longer has it. Tenants cannot write conditions, and they end with the Service.
"""

from __future__ import annotations

import ipaddress
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

TABLE = "ip plainkube_load_balancer"
CONDITION = "plainkube.io/LoadBalanced"
# An address follows, to make the type of its condition.
ADDRESS_CONDITION = "plainkube.io/Address-"
# After this time, clients know a Service's new address, and a return would break them.
SETTLED_AFTER = timedelta(days=7)
TIME_FORMAT = "%Y-%m-%dT%H:%M:%SZ"
# So that one Service cannot use up the listeners of all.
MOST_PORTS = 16
# A namespace for which so many free addresses are held gets no other one. So it cannot collect the whole pool.
MOST_HELD = 3
HELD_BY_OTHER = "loadBalancerIP is still held for the namespace that had it before."
HOLDS_MANY = f"{MOST_HELD} former addresses of this namespace are still held for it. Use one of those."
ALL_HELD = "The pool has no free address, but some are still held for the namespaces that had them before."
# The values of ipMode. Edge hosts are proxies. With VIP, kube-proxy forwards packets to the address on every node.
PROXY, VIP = "Proxy", "VIP"
RANGES_ANNOTATION = "service.beta.kubernetes.io/load-balancer-source-ranges"

Service = Mapping[str, Any]


@dataclass(frozen=True)
class Grant:
    """The address of a Service, empty if it has none, why it was refused something, and what does not work there."""

    address: str = ""
    problem: str = ""
    limits: tuple[str, ...] = ()

    @property
    def message(self) -> str:
        """The text of the Service's condition, empty if it needs none."""
        return " ".join([self.problem, *self.limits]).strip()


@dataclass(frozen=True)
class Way:
    """A port of a Service at its address, the networks that may connect, and the port of haproxy that serves it."""

    address: str
    port: int
    sources: tuple[str, ...]
    listener: int


def name_of(thing: Mapping[str, Any]) -> str:
    """Return namespace/name."""
    return "{namespace}/{name}".format_map(thing["metadata"])


def ours(services: Sequence[Service]) -> list[Service]:
    """Return the Services that no other load balancer is named for, the oldest first."""
    found = [service for service in services if not service["spec"].get("loadBalancerClass")]
    return sorted(found, key=lambda service: (service["metadata"]["creationTimestamp"], name_of(service)))


def tcp_ports(service: Service) -> list[int]:
    """Return the ports of a Service that are forwarded."""
    ports = service["spec"].get("ports", ())
    return [int(port["port"]) for port in ports if port.get("protocol", "TCP") == "TCP"][:MOST_PORTS]


def address_of(service: Service) -> str:
    """Return the address in a Service's status, which tenants cannot write."""
    entries = service.get("status", {}).get("loadBalancer", {}).get("ingress") or [{}]
    return str(entries[0].get("ip", ""))


def _annotated_ranges(service: Service) -> list[str]:
    text = (service["metadata"].get("annotations") or {}).get(RANGES_ANNOTATION)
    return text.split(",") if text else []


def _refusal(service: Service, mode: str) -> str:
    """Return why a Service can have no address."""
    has_ipv4 = "IPv4" in service["spec"].get("ipFamilies", ["IPv4"])
    if mode == PROXY:
        return "" if has_ipv4 and tcp_ports(service) else "Only TCP over IPv4 is forwarded."
    if _annotated_ranges(service) and not service["spec"].get("loadBalancerSourceRanges"):
        return (
            f"kube-proxy does not read {RANGES_ANNOTATION}, and would let everybody in. Set loadBalancerSourceRanges."
        )
    if not sources_of(service):
        return "loadBalancerSourceRanges has no IPv4 network, so kube-proxy would let everybody in."
    return "" if has_ipv4 else "Only IPv4 is forwarded."


def held(
    services: Sequence[Service], pool: Sequence[str], reserved: Mapping[str, str], mode: str = PROXY
) -> dict[str, str]:
    """Return the addresses that Services have and may keep, by their names. reserved: namespaces by address."""
    holders: dict[str, str] = {}
    in_pool = set(pool)
    for service in (service for service in services if not _refusal(service, mode)):
        address, namespace = address_of(service), service["metadata"]["namespace"]
        if address in in_pool and reserved.get(address, namespace) == namespace:
            holders.setdefault(address, name_of(service))
    return {name: address for address, name in holders.items()}


def _history(service: Service, now: str) -> dict[str, dict[str, str]]:
    """Return the conditions of a Service's addresses, the first one first. Empty once it has settled at a new one."""
    found = {
        item["type"].removeprefix(ADDRESS_CONDITION): item
        for item in service.get("status", {}).get("conditions") or ()
        if item["type"].startswith(ADDRESS_CONDITION)
    }
    present = found.get(address_of(service), {})
    if present.get("status") == "True":
        settled = datetime.fromisoformat(now.rstrip("Z")) - SETTLED_AFTER
        return {} if present["lastTransitionTime"] < settled.strftime(TIME_FORMAT) else found
    return found


def _claims(
    services: Sequence[Service], holding: Mapping[str, str], pool: Sequence[str], reserved: Mapping[str, str], now: str
) -> dict[str, str]:
    """Return the one address of the pool that each Service has or is to get back, by its name.

    Of the Services that have had an address, only the last one can claim it.
    """
    histories = {name_of(service): _history(service, now) for service in services}
    # Newest first. The sort is stable, so the older Service wins a tie.
    past = sorted(
        ((item["lastTransitionTime"], own, name) for name, items in histories.items() for own, item in items.items()),
        key=lambda entry: entry[0],
        reverse=True,
    )
    last = {address: name for name, address in holding.items()}
    for service in services:
        last.setdefault(address_of(service), name_of(service))
    for _time, address, name in past:
        last.setdefault(address, name)
    in_pool, found = set(pool), {}
    for service in services:
        name, namespace, present = name_of(service), service["metadata"]["namespace"], address_of(service)
        is_pinned = name in holding and service["spec"].get("loadBalancerIP") == present
        for address in [present] if is_pinned else [*histories[name], present]:
            if address in in_pool and last[address] == name and reserved.get(address, namespace) == namespace:
                found[name] = address
                break
    return found


def in_use(
    services: Sequence[Service], pool: Sequence[str], reserved: Mapping[str, str], now: str, mode: str = PROXY
) -> dict[str, str]:
    """Return the namespace of each address that a Service has, or is to get back."""
    holding = held(services, pool, reserved, mode)
    pairs = [*_claims(services, holding, pool, reserved, now).items(), *holding.items()]
    return {address: name.partition("/")[0] for name, address in pairs}


class _Free:
    """The addresses that no Service has. reserved, holds: the only namespace that may get each of some addresses."""

    def __init__(self, addresses: Sequence[str], reserved: Mapping[str, str], holds: Mapping[str, str]) -> None:
        self.reserved = reserved
        self.owners = {address: reserved.get(address, holds.get(address, "")) for address in addresses}
        self.queues: dict[str, deque[str]] = {"": deque()}
        for address in (address for address in addresses if address not in reserved):
            self.queues.setdefault(self.owners[address], deque()).append(address)

    def allows(self, address: str, namespace: str) -> bool:
        """Return whether a namespace may ask for an address."""
        owner = self.owners.get(address)
        return owner == namespace or (owner == "" and len(self.queues.get(namespace, ())) < MOST_HELD)

    def next_for(self, namespace: str) -> str:
        """Return an address that is held for a namespace, or else one for anybody. Empty if there is none."""
        return next(iter(self.queues.get(namespace) or self.queues[""]), "")

    def take(self, address: str) -> None:
        """Note that a Service has an address, which need not have been free."""
        owner = self.owners.pop(address, None)
        if owner is not None and address not in self.reserved:
            self.queues[owner].remove(address)

    @property
    def has_held(self) -> bool:
        return any(queue for owner, queue in self.queues.items() if owner)


def grants(
    services: Sequence[Service],
    pool: Sequence[str],
    reserved: Mapping[str, str],
    now: str,
    mode: str = PROXY,
    holds: Mapping[str, str] | None = None,
) -> dict[str, Grant]:
    """Return what each Service gets, by its name. None loses its address, or its former one, to another Service.

    holds: the namespace that has had each address lately.
    """
    holding = held(services, pool, reserved, mode)
    claims = _claims(services, holding, pool, reserved, now)
    # An address that its Service leaves now is only free in the next round, because that write can fail.
    taken = {*holding.values(), *claims.values()}
    free = _Free([address for address in pool if address not in taken], reserved, holds or {})
    found = {}
    # Those that ask for an address first, or another one could be given just that.
    for service in sorted(services, key=lambda service: not service["spec"].get("loadBalancerIP")):
        name, namespace = name_of(service), service["metadata"]["namespace"]
        address, asked = claims.get(name, ""), service["spec"].get("loadBalancerIP", "")
        if problem := _refusal(service, mode):
            address = ""
        elif free.allows(asked, namespace):
            address = asked
        elif asked and asked != address:
            problem = "loadBalancerIP is not a free address of the pool, or is reserved."
            if asked in free.owners and asked not in reserved:
                problem = HELD_BY_OTHER if free.owners[asked] else HOLDS_MANY
        elif not (address := address or free.next_for(namespace)):
            problem = ALL_HELD if free.has_held else "The pool has no free address."
        if mode == PROXY and len(tcp_ports(service)) < len(service["spec"].get("ports", ())):
            problem = problem or f"Only the first {MOST_PORTS} TCP ports are forwarded."
        free.take(address)
        found[name] = Grant(address, problem)
    return {name: found[name] for name in map(name_of, services)}


def _address_conditions(service: Service, address: str, now: str) -> list[dict[str, str]]:
    """Return what a Service remembers once it has this address, which may be empty."""
    if address and address == service["spec"].get("loadBalancerIP"):
        return []
    found, before = _history(service, now), address_of(service)
    if before != address:
        for one, status, reason in ((before, "False", "Withdrawn"), (address, "True", "Given")):
            item = {"type": ADDRESS_CONDITION + one, "status": status, "reason": reason, "message": ""}
            found.update({one: {**item, "lastTransitionTime": now}} if one else {})
    return [] if list(found) == [address] else list(found.values())


def status_for(service: Service, grant: Grant, now: str, mode: str = PROXY) -> dict[str, Any]:
    """Return the status that tells a Service's owner what it got, or nothing if it has that already."""
    status = service.get("status", {})
    conditions = status.get("conditions") or []
    own = [item["message"] for item in conditions if item["type"] == CONDITION]
    entries = [{"ip": grant.address, "ipMode": mode}] if grant.address else None
    history = _address_conditions(service, grant.address, now)
    if (
        status.get("loadBalancer", {}).get("ingress") == entries
        and own == ([grant.message] if grant.message else [])
        and history == [item for item in conditions if item["type"].startswith(ADDRESS_CONDITION)]
    ):
        return {}
    reason = "Refused" if grant.problem else "Limited"
    problem = {"type": CONDITION, "status": "False", "reason": reason, "message": grant.message}
    others = [item for item in conditions if not item["type"].startswith((CONDITION, ADDRESS_CONDITION))]
    return {
        "loadBalancer": {"ingress": entries},
        "conditions": [*others, *([{**problem, "lastTransitionTime": now}] if grant.message else []), *history],
    }


def sources_of(service: Service) -> tuple[str, ...]:
    """Return the IPv4 networks that may connect. A range that cannot be read lets nobody in."""
    given = service["spec"].get("loadBalancerSourceRanges") or _annotated_ranges(service) or ["0.0.0.0/0"]
    return tuple(map(str, ipaddress.collapse_addresses(_networks(given))))


def _networks(texts: Sequence[str]) -> Iterator[ipaddress.IPv4Network]:
    for text in texts:
        try:
            yield ipaddress.IPv4Network(text.strip(), strict=False)
        except ValueError:
            continue


def listeners(wanted: Sequence[str], before: Mapping[str, int], ports: Sequence[int]) -> dict[str, int]:
    """Return haproxy's port for each wanted name. It keeps the one that it had. Some get none if all are in use."""
    names, usable = set(wanted), set(ports)
    kept = {name: port for name, port in before.items() if name in names and port in usable}
    used = set(kept.values())
    free = [port for port in ports if port not in used]
    return {**kept, **dict(zip((name for name in wanted if name not in kept), free))}


def packet_rules(ways: Sequence[Way], pool: Sequence[str], ports: Sequence[int]) -> str:
    """Return the table that hands connections to haproxy. Replacing it does not affect established connections."""
    redirects = "".join(
        f"    ip daddr {way.address} tcp dport {way.port} ip saddr {{ {', '.join(way.sources)} }} "
        f"redirect to :{way.listener}\n"
        for way in ways
        if way.sources
    )
    return f"""table {TABLE} {{}}
delete table {TABLE}
table {TABLE} {{
  chain services {{
    type nat hook prerouting priority dstnat - 1;
{redirects}  }}
  chain nothing_else {{
    type filter hook input priority filter;
    iifname "lo" accept
    ct status dnat accept
    ct direction reply accept
    tcp dport {ports[0]}-{ports[-1]} reject with tcp reset
    ip daddr {{ {", ".join(pool)} }} meta l4proto tcp reject with tcp reset
    ip daddr {{ {", ".join(pool)} }} meta l4proto != icmp drop
  }}
}}
"""
