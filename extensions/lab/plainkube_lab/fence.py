# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An nftables table for each lab, which keeps packets for the lab's own addresses from leaving this machine.

Without it, they follow the default route whenever the lab has no better one: before kube-proxy has its rules, after a
pod's node is gone, or when the bridge has disappeared with the last container.
"""

from __future__ import annotations

import contextlib
import json
import re
import tempfile
from collections.abc import Iterable, Iterator
from ipaddress import IPv4Network, IPv6Network, ip_network
from pathlib import Path

import yaml

from . import podman
from .model import CLUSTER_NETWORKS, Lab
from .system import find_program, run, warn

Network = IPv4Network | IPv6Network
DEFAULTS = Path(__file__).resolve().parents[3] / "roles/cluster/defaults/main.yml"
# podman gives containers the name servers of the second file if the first names a local resolver.
RESOLVER_FILES = (Path("/etc/resolv.conf"), Path("/run/systemd/resolve/resolv.conf"))
# No kernel forwards the link-local addresses of IPv6.
LINK_LOCAL = ip_network("169.254.0.0/16")
# Shorter prefixes are default routes in parts, as VPNs set them.
SHORTEST_PREFIX = 8


def install(lab: Lab) -> None:
    """Create or replace the lab's table in one transaction. The lab's network must exist, but its bridge need not."""
    bridge = podman.bridge(lab)
    _replace(lab, chains(lab, bridge, list(cluster_networks(lab)), list(_routed(bridge)), _name_servers()))


def remove(lab: Lab) -> None:
    """Remove the lab's table, if it exists."""
    _replace(lab, {})


def cluster_networks(lab: Lab) -> Iterator[Network]:
    """Yield the networks of pods and Services."""
    defaults = yaml.safe_load(DEFAULTS.read_text(encoding="utf-8"))
    values = {name: defaults[name] for name in CLUSTER_NETWORKS} | dict(lab.cluster_networks)
    for name, value in values.items():
        try:
            if value:
                yield ip_network(value, strict=False)
        except ValueError:
            warn(f"{name} is {value!r}, so its packets can leave this machine: write it as a network, not a template")


def chains(
    lab: Lab, bridge: str, cluster: list[Network], routed: list[Network], name_servers: list[Network]
) -> dict[str, list[str]]:
    """Return the rules of each chain. routed: the networks to which this machine has routes of its own."""
    nodes = [ip_network(subnet) for subnet in (lab.subnet, lab.subnet_ipv6) if subnet]
    inner = [*cluster, LINK_LOCAL]
    shared = [network for network in routed if any(map(network.overlaps, [*nodes, *cluster]))]
    lookups = _each("daddr", name_servers, "meta l4proto { tcp, udp } th dport 53 accept")
    return {
        "filter hook forward priority filter": [
            f'oifname "{bridge}" accept',
            *_each("daddr", nodes, "counter drop"),
            # Other labs, and clusters in other containers, use the same addresses for their pods.
            f'iifname != "{bridge}" accept',
            *_each("saddr", inner, "counter drop"),
            *lookups,
            *_each("daddr", inner, "counter drop"),
        ],
        # The machine would answer by its default route.
        "filter hook input priority filter": [
            f'iifname != "{bridge}" accept',
            "ct direction reply accept",
            *_each("saddr", inner, "counter drop"),
        ],
        # Link-local addresses stay open here: a machine in a cloud gets its time and its settings from them.
        "filter hook output priority filter": [
            f'oifname {{ "lo", "{bridge}" }} accept',
            *_each("daddr", shared, "accept"),
            *lookups,
            *_each("daddr", nodes, "counter drop"),
            # Whoever logs in from a real network with such addresses is not locked out.
            "ct state established ct direction reply accept",
            *_each("daddr", cluster, "counter drop"),
        ],
        # podman masquerades whatever a node sends to an address outside its subnet, even across the bridge to another
        # node's pods. Only the first translation counts, and this one changes nothing.
        "nat hook postrouting priority srcnat - 1": [
            f'oifname "{bridge}" {_family(subnet)} saddr {subnet} snat {_family(subnet)} to {_family(subnet)} saddr'
            for subnet in nodes
        ],
    }


def _family(network: Network) -> str:
    return "ip" if network.version == 4 else "ip6"


def _each(field: str, networks: Iterable[Network], rest: str) -> list[str]:
    return [f"{_family(network)} {field} {network} {rest}" for network in networks]


def _replace(lab: Lab, rules: dict[str, list[str]]) -> None:
    table = f"inet plainkube-lab-{lab.name}"
    lines = [f"add table {table}", f"delete table {table}", *([f"add table {table}"] if rules else [])]
    for kind, of_chain in rules.items():
        chain = f"{table} {kind.split()[2]}"
        lines += [f"add chain {chain} {{ type {kind}; }}", *(f"add rule {chain} {rule}" for rule in of_chain)]
    with tempfile.NamedTemporaryFile("w", suffix=".nft") as file:
        print(*lines, sep="\n", file=file, flush=True)
        run([find_program("nft") or "nft", "--file", file.name])


def _routed(bridge: str) -> Iterator[Network]:
    for family in ("-4", "-6"):
        for route in json.loads(run(["ip", "-json", family, "route", "show", "table", "all"]).stdout or "[]"):
            if route["dst"] != "default" and route.get("type", "unicast") == "unicast" and route.get("dev") != bridge:
                network = ip_network(route["dst"])
                if network.prefixlen >= SHORTEST_PREFIX:
                    yield network


def _name_servers() -> list[Network]:
    text = "\n".join(path.read_text(errors="replace") for path in RESOLVER_FILES if path.exists())
    found = []
    for address in re.findall(r"(?m)^nameserver\s+([^\s%#;]+)", text):
        with contextlib.suppress(ValueError):
            found.append(ip_network(address))
    return found
