# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a host uses that a safeguard would cut. A host that has the safeguard reports nothing."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any

from .._base.text_files import text_of
from .._host import firewall_table
from .._host.listening import listeners
from .preflight_io import with_owner

# Distributions run these for their own questions. Somebody who asks them shows up among the connections.
CLIENTS = re.compile(r"avahi-daemon|dhclient|dhcpcd|NetworkManager|ntpd|rpcbind|rpc\.statd|systemd-(network|resolve)d")
# From here on, the kernel gives ports to clients.
EPHEMERAL = 32768
ONE_WAY = re.compile(r"src=(\S+) dst=(\S+) (?:sport=(\d+) dport=(\d+))?")
MOST_CONNECTIONS = 5000
BASE_MODULES = "/etc/modprobe.d/plainkube-base.conf"

# The protocol, the client, the address and port that this asked for, and those that have answered.
Connection = tuple[str, str, str, int, str, int]


def of_network(facts: Mapping[str, Any]) -> dict[str, Any]:
    """Return the servers of a host without our firewall, and the connections of one whose rules let pods do more."""
    rules = text_of(firewall_table.FILE)
    if "chain of_pods" in rules:
        return {}
    sockets = [{**found, "protocol": protocol} for protocol in ("tcp", "udp") for found in listeners(None, protocol)]
    listening = {(found["protocol"], found["port"]) for found in sockets}
    seen = connections(text_of("/proc/net/nf_conntrack"))
    found = {
        "servers": [] if rules else list(_servers(sockets)),
        "connections": [one for one in seen if not is_reversed(one, facts["addresses"], listening)],
    }
    return {"_in_use": found}


def is_reversed(connection: Connection, own: Collection[str], listening: Collection[tuple[str, int]]) -> bool:
    """Return whether the host is the client. If tracking began later, the kernel takes any sender for that."""
    protocol, _client, _asked, _asked_port, server, port = connection
    return protocol in ("tcp", "udp") and server in own and (protocol, port) not in listening


def of_kernel(_facts: Mapping[str, Any]) -> dict[str, Any]:
    """Return the kernel's modules that are in use, on a host that may still load any."""
    rows = [] if text_of(BASE_MODULES) else map(str.split, text_of("/proc/modules").splitlines())
    return {"_modules_in_use": [row[0] for row in rows if row[2] != "0"]}


def _servers(sockets: Iterable[dict[str, Any]]) -> Iterator[dict[str, Any]]:
    for found in map(with_owner, sockets):
        # The kernel's own UDP ports are those of tunnels, and its TCP ports those of an NFS client.
        is_client = found["port"] >= EPHEMERAL and (found["protocol"] == "udp") == bool(found["process"])
        address = ipaddress.ip_address(found["address"])
        is_local = (getattr(address, "ipv4_mapped", None) or address).is_loopback or address.is_link_local
        if not (found["ours"] or is_client or is_local or CLIENTS.fullmatch(found["process"])):
            yield {"protocol": found["protocol"], "port": found["port"], "program": found["process"] or "the kernel"}


def connections(table: str) -> list[Connection]:
    """Return the answered connections in /proc/net/nf_conntrack, without the ports of their clients."""
    found = set()
    for line in table.splitlines():
        ways = ONE_WAY.findall(line)
        # The kernel does not count a connection as assured if the host has refused it.
        if len(ways) == 2 and "[UNREPLIED]" not in line and (" tcp " not in line or "[ASSURED]" in line):
            (client, asked, _port, asked_port), (server, _client, port, _client_port) = ways
            client, asked, server = (str(ipaddress.ip_address(one)) for one in (client, asked, server))
            found.add((line.split()[2], client, asked, int(asked_port or 0), server, int(port or 0)))
    return sorted(found)[:MOST_CONNECTIONS]
