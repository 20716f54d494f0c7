# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The default-deny nftables configuration on the firewall page, derived from the components' records."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_kinds import (
    GROUPS,
    PLACES,
    PROTOCOL_NUMBERS,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_ports import (
    EVERY_ADDRESS,
    Port,
    all_ports,
)

# The sources of the records that have IPv6 addresses too.
WITH_IPV6 = ("controller", "clients", "nodes", "pods")

DEFINITIONS = """\
#!/usr/sbin/nft -f
# Your addresses and networks. Where you have none, write 127.0.0.1, or ::1 for IPv6.
define CONTROLLER = {{ 198.51.100.10 }}
define CLIENTS = {{ 203.0.113.0/24 }}
define ETCD = {{ 192.0.2.11, 192.0.2.12, 192.0.2.13 }}
define CONTROL_PLANE = {{ 192.0.2.11, 192.0.2.12, 192.0.2.13 }}
define NODES = {{ 192.0.2.11, 192.0.2.12, 192.0.2.13, 192.0.2.21 }}
define EDGE = {{ 127.0.0.1 }}
define MONITORING = {{ 127.0.0.1 }}
# plainkube_bgp_peers
define PEERS = {{ 127.0.0.1 }}
# plainkube_pod_cidr, and plainkube_pod_cidr_ipv6
define PODS = {{ {pod_cidr} }}
define PODS_IPV6 = {{ ::1 }}
# plainkube_service_cidr, and plainkube_service_cidr_ipv6
define SERVICES = {{ {service_cidr} }}
define SERVICES_IPV6 = {{ ::1 }}
define NODES_IPV6 = {{ ::1 }}
define CONTROLLER_IPV6 = {{ ::1 }}
define CLIENTS_IPV6 = {{ ::1 }}

# Your ports: those of all ingress instances, and of all services of the edge.
define SSH_PORTS = {{ 22 }}
define API_PORTS = {{ {api_port} }}
define INGRESS_HTTP_PORTS = {{ {http_port} }}
define INGRESS_HTTPS_PORTS = {{ {https_port} }}
define INGRESS_PING_PORTS = {{ {ping_port} }}
define EDGE_PORTS = {{ {http_port}, {https_port}, {api_port} }}
"""

BASE_CHAINS = """\
# Replaces this table in one transaction, and leaves all others alone.
table inet host_firewall {}
delete table inet host_firewall
table inet host_firewall {
  chain input {
    type filter hook input priority filter; policy drop;
    ct state established,related accept
    iifname "lo" accept
    # IPv6 needs neighbour discovery, and the answers of routers and DHCPv6 servers.
    meta l4proto icmpv6 accept
    ip6 saddr fe80::/10 udp dport 546 accept
    jump this_host
  }

  chain forward {
    type filter hook forward priority filter; policy drop;
    ct state established,related accept
    # Packets between the pods of one host pass here too.
    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
    # NetworkPolicies still apply: a packet must pass all tables.
    ip saddr $PODS accept
    ip6 saddr $PODS_IPV6 accept
    ip saddr { $NODES, $EDGE } ip daddr $PODS accept
    ip6 saddr $NODES_IPV6 ip6 daddr $PODS_IPV6 accept
    # Node ports and host ports are forwarded to pods. The same ports at the address of a Service are not for clients.
    ct original ip daddr $SERVICES drop
    ct original ip6 daddr $SERVICES_IPV6 drop
    ct status dnat jump this_host
  }
"""


def example(defaults: Mapping[str, Any]) -> list[str]:
    """Return the lines of the configuration. defaults: the values that DEFINITIONS refers to."""
    lines = [*DEFINITIONS.format_map(defaults).splitlines(), "", *BASE_CHAINS.splitlines(), ""]
    lines += [
        "  # Delete the lines of the groups that this host is not in.",
        "  chain this_host {",
        "    jump to_hosts",
    ]
    lines += [*(f"    jump to_{group}" for group in GROUPS), "  }"]
    # The base chains accept pod addresses and ICMPv6.
    rows = [row for row in all_ports() if row.sources != ("itself",) and row.protocol not in ("any", "icmpv6")]
    for place in ("hosts", *GROUPS):
        rules = [f"    {line}" for row in rows if row.hosts == place for line in _rules(row)]
        lines += ["", f"  # To {PLACES[place]}", f"  chain to_{place} {{", *rules, "  }"]
    return [*lines, "}"]


def _rules(row: Port) -> Iterator[str]:
    """Yield a comment, and a rule for each address family in which the port is reached."""
    condition = row.condition.replace("`", "")
    yield f"# {row.purpose}" + (f" ({condition})" if condition else "")
    sources = ("etcd", "nodes", "edge", "monitoring") if row.sources == ("hosts",) else row.sources
    yield f"ip saddr {_any_of([source.upper() for source in sources])} {_traffic(row)} accept"
    ipv6 = [f"{source.upper()}_IPV6" for source in sources if source in WITH_IPV6]
    if ipv6 and row.port and (row.address == EVERY_ADDRESS or row.program in ("", "sshd")):
        yield f"ip6 saddr {_any_of(ipv6)} {_traffic(row)} accept"


def _any_of(names: list[str]) -> str:
    listed = ", ".join(f"${name}" for name in names)
    return listed if len(names) == 1 else f"{{ {listed} }}"


def _traffic(row: Port) -> str:
    if not row.port:
        return f"ip protocol {PROTOCOL_NUMBERS.get(row.protocol, row.protocol)}"
    port = f"${row.port.strip('{}').upper()}_PORTS" if row.port.startswith("{") else row.port
    if not row.program and "clients" in row.sources:
        # The kernel has already replaced the port with that of a pod.
        return f"meta l4proto {row.protocol} ct original proto-dst {port}"
    return f"{row.protocol} dport {port}"
