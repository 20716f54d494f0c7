# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The syntaxes that inputs can declare. Each accepts what the program that gets the value does."""

from __future__ import annotations

import ipaddress
import re
import tomllib
from collections.abc import Callable
from typing import NamedTuple

from ...module_utils._components.host_kinds import GROUPS
from ...module_utils._components.states import keepable
from ...module_utils._contract import directories, names
from ...module_utils._contract.values import WRONG_LABEL_KEY, WRONG_LABEL_VALUE
from ...module_utils._hardening.controls import switches
from ...module_utils._kubernetes.quantities import QuantityError, parse_quantity
from .._text.systemd_text import FLAG_NAME
from .._text.unwritable import NOT_IN_A_LINE
from .calendars import is_calendar
from .hardening_data import shipped

DECIMAL = r"([0-9]+\.?[0-9]*|\.[0-9]+)"
PERCENT = r"0*(100(\.0*)?|[0-9]{1,2}(\.[0-9]*)?|\.[0-9]+)%"
HAPROXY_TIME = r"[0-9]+(us|ms|s|m|h|d)|0"
HAPROXY_UNIT = "Write a whole number with one unit, such as 500ms, 30s, 10m or 1h. HAProxy reads a number alone as ms."
HAPROXY_TIMEOUTS = (
    *("check", "client", "client-fin", "client-hs", "connect", "http-keep-alive", "http-request"),
    *("queue", "server", "server-fin", "tarpit", "tunnel"),
)
# A size below this lacks its unit, or has m (thousandths) instead of M.
SMALLEST_BYTES = 2**20
FIREWALL_SOURCES = ("hosts", *GROUPS, "pods", "controller", "clients")
RANGE = re.compile(r"(-?[0-9]+)\.\.([0-9]*)")


class Syntax(NamedTuple):
    """A test for the text of a value, and the message if it fails."""

    fits: Callable[[str], object]
    problem: str
    remedy: str = "Correct it."
    has_lines: bool = False


def _like(pattern: str) -> Callable[[str], object]:
    return re.compile(pattern).fullmatch


def _is_bytes(text: str) -> bool:
    try:
        amount = parse_quantity(text)
    except QuantityError:
        return False
    return amount == 0 or amount >= SMALLEST_BYTES


def _is_cidr(text: str) -> bool:
    try:
        ipaddress.ip_network(text, strict=False)
    except ValueError:
        return False
    return text.partition("/")[2].isdigit()


def _is_network(text: str) -> bool:
    return "%" not in text and (names.is_address(text) or (_is_cidr(text) and not _has_lost_a_digit(text)))


def _has_lost_a_digit(text: str) -> bool:
    """Return whether this is like 198.51.100.7/2: an address in a network larger than any site's."""
    given = ipaddress.ip_interface(text)
    return given.ip != given.network.network_address and given.network.prefixlen < {4: 8, 6: 16}[given.version]


def _is_port_range(text: str) -> bool:
    found = re.fullmatch(r"([1-9][0-9]{0,4})(?:-([1-9][0-9]{0,4}))?", text)
    return bool(found and int(found[1]) < int(found[2] or 65536) and int(found[2] or 0) < 65536)


def _is_host(text: str) -> bool:
    return names.is_address(text.strip("[]")) or names.is_dns_name(text.lower().removesuffix(".").replace("_", "-"))


def _is_host_and_port(text: str) -> bool:
    host, _colon, port = text.rpartition(":")
    return _is_host(host) and port.isdecimal() and 0 < int(port) < 65536


def _is_name_server(text: str) -> bool:
    """Return whether CoreDNS can forward to this: addresses with a protocol and a port, or resolver files."""
    servers = [re.sub(r"^(dns|tls)://|%[\w.-]+", "", word) for word in text.split()]
    return bool(servers) and all(
        re.fullmatch(r"/[\w./-]+", server)
        or names.is_address(server)
        or (_is_host_and_port(server) and names.is_address(server.rpartition(":")[0].strip("[]")))
        for server in servers
    )


def _is_toml(text: str) -> bool:
    try:
        tomllib.loads(text)
    except tomllib.TOMLDecodeError:
        return False
    return True


SYNTAXES = {
    "line": Syntax(lambda _text: True, ""),
    "secret": Syntax(
        lambda text: not NOT_IN_A_LINE.search(text),
        "has a line break or an invisible character, which would become a part of the secret",
        "Remove it. Give ansible-vault a secret with printf %s instead of echo. In YAML, write >- instead of > or |.",
        has_lines=True,
    ),
    "word": Syntax(_like(r"""[^\s"'\\#]+"""), "is not one word without quotes"),
    "go_duration": Syntax(
        _like(rf"({DECIMAL}(ns|us|µs|ms|s|m|h))+|0"),
        "is not a duration",
        "Write it with the units ms, s, m or h and without spaces, such as 30s or 1h30m.",
    ),
    # Numbers that only make sense as milliseconds stay valid: that is how HAProxy's own examples are written.
    "haproxy_interval": Syntax(_like(rf"{HAPROXY_TIME}|[1-9][0-9]{{2,}}"), "needs a unit of time", HAPROXY_UNIT),
    "haproxy_duration": Syntax(_like(rf"{HAPROXY_TIME}|[0-9]+000"), "needs a unit of time", HAPROXY_UNIT),
    "haproxy_timeout_name": Syntax(HAPROXY_TIMEOUTS.__contains__, f"is not one of {', '.join(HAPROXY_TIMEOUTS)}"),
    "nginx_duration": Syntax(
        _like(r"([0-9]+(ms|[smhdwMy]) ?)*[0-9]+(ms|[smhdwMy])?( [0-9]+s?)?"),
        "is not a duration of NGINX",
        "Write whole numbers with the units ms, s, m, h or d, such as 75s or 1h30m.",
    ),
    "nginx_size": Syntax(_like("[0-9]+[kKmMgG]?"), "is not a size of NGINX", "Write it like 512k, 8m or 1g."),
    "systemd_size": Syntax(
        _like(rf"({DECIMAL} ?[KMGTPE] ?)+|[0-9]{{7,}}B?|{PERCENT}|infinity"),
        "is not a size of systemd",
        "Write it like 512M or 2G, without i or B. systemd counts in powers of 1024.",
    ),
    "systemd_cpu": Syntax(_like(rf"{DECIMAL}%"), "is not a percentage", "Write 50% for half a CPU, or 200% for two."),
    "calendar": Syntax(
        is_calendar,
        "is not a schedule in the syntax of systemd's OnCalendar",
        "Write it like hourly, *:0/15 or Sun *-*-* 02:00, in quotes. systemd does not read the syntax of cron.",
    ),
    "restic_subset": Syntax(
        _like(rf"{PERCENT}|[0-9]+/[0-9]+|[0-9]+[bBkKmMgGtT]"), "is not a part of the data", "Write it like 10% or 5G."
    ),
    "bytes": Syntax(
        _is_bytes,
        "is not a size of Kubernetes of at least 1Mi",
        "Write it like 512Mi or 1Gi, without B. A number alone means bytes, and m thousandths of a byte.",
    ),
    "bytes_or_percent": Syntax(
        lambda text: _is_bytes(text) or re.fullmatch(PERCENT, text),
        "is neither a size of Kubernetes of at least 1Mi nor a percentage",
        "Write it like 200Mi, 1Gi or 10%.",
    ),
    "count_or_percent": Syntax(
        _like(rf"{DECIMAL}([kMG]i?|Ki)?|{PERCENT}"), "is neither a number nor a percentage", "Write it like 1000 or 5%."
    ),
    "cpu": Syntax(_like(rf"{DECIMAL}[mun]?"), "is not an amount of CPU", "Write 500m for half a CPU, or 2 for two."),
    "reserved_resource": Syntax(
        _like("cpu|memory|ephemeral-storage|pid"), "is not one of cpu, memory, ephemeral-storage, pid"
    ),
    "eviction_signal": Syntax(
        _like(r"(memory|allocatableMemory|pid)\.available|(node|image|container)fs\.(available|inodesFree)"),
        "is not an eviction signal",
        "Use one such as memory.available, nodefs.available, nodefs.inodesFree, imagefs.available or pid.available.",
    ),
    "argument_name": Syntax(
        FLAG_NAME.fullmatch, "is not the name of an argument", "Write the name alone, without leading dashes."
    ),
    "environment_name": Syntax(_like("[A-Za-z_][A-Za-z0-9_]*"), "is not the name of an environment variable"),
    "sysctl": Syntax(_like(r"[^\s=#;]+"), "is not the name of a sysctl", "Write it like vm.swappiness."),
    "limit": Syntax(_like("-?[0-9]+|unlimited|infinity|/.*"), "is not a whole number or unlimited"),
    "release": Syntax(
        _like(r"[0-9]+\.[0-9]+\.[0-9]+\S*"), "is not a release", "Write it with the patch number and without the v."
    ),
    "kernel": Syntax(_like(r"[0-9]+(\.\S+)?"), "is not a release of Linux", 'Write it like "5.13".'),
    "image": Syntax(
        _like(r"[\w.:\[\]-]+(/[a-z0-9._-]+)*(:\w[\w.-]*)?(@\w+:[0-9a-f]+)?"),
        "is not the name of an image",
        "Write it like registry.example.org/folder/name:1.2.3, without https://.",
    ),
    "absolute_path": Syntax(_like("/.*"), "is not an absolute path", "Write the path on the host, beginning with /."),
    "directory": Syntax(
        directories.WELL_FORMED.fullmatch,
        "is not the absolute path of a directory",
        "Write the path on the host, beginning with /, without . and .. as parts and without the characters *?[$\\.",
    ),
    "controller_path": Syntax(_like("/.*"), "is not an absolute path", "Write the whole path on the controller."),
    "url": Syntax(_like(r"https?://[^/\s]+\S*"), "is not a URL", "Begin it with https:// or http://."),
    "address": Syntax(names.is_address, "is not an IP address", "Write only the address, without port or prefix."),
    "network": Syntax(
        _is_network,
        "is not an IP address or network, or its prefix has lost a digit",
        "Write it like 192.0.2.7 or 192.0.2.0/24.",
    ),
    "firewall_source": Syntax(
        lambda text: text in FIREWALL_SOURCES or _is_network(text),
        f"is neither an IP address or network nor one of {', '.join(FIREWALL_SOURCES)}, or its prefix has lost a digit",
        "A firewall cannot use DNS names.",
    ),
    "hardening_switch": Syntax(
        lambda text: text in switches(shipped("controls")),
        "is neither a topic nor a control",
        "docs/hardening-controls.md lists them.",
    ),
    "kept_component": Syntax(
        lambda text: text in keepable(),
        "is not a component that is kept after it was turned off",
        "docs/options.md lists them.",
    ),
    "file_name": Syntax(_like(r"\w[\w.-]*"), "is not the name of a file", "Use letters, digits, - and _."),
    "toml": Syntax(_is_toml, "is not TOML", "Write it as a block of text, after a |.", has_lines=True),
    "group_name": Syntax(_like(r"[\w][\w.@-]*"), "is not the name of a group"),
    "port_range": Syntax(_is_port_range, "is not a port or a range of ports", "Write it like 9100 or 7000-7010."),
    "listen_address": Syntax(
        lambda text: _is_host(text.rpartition("@")[2]) or text in ("*", ""),
        "is not an address to listen on",
        "Write only the address, without a port.",
    ),
    "host": Syntax(
        lambda text: _is_host(text.removeprefix("*.")),
        "is neither a DNS name nor an IP address",
        "Write it without https:// and port.",
    ),
    "host_or_all": Syntax(
        lambda text: text == "*" or _is_host(text.removeprefix("*.")),
        "is neither a DNS name nor *",
        "Write it without https:// and port.",
    ),
    "dns_zone": Syntax(
        lambda text: text == "." or _is_host(text) or _is_cidr(text), "is not a DNS name", "Write it like example.org."
    ),
    "host_and_port": Syntax(_is_host_and_port, "is not an address with a port", "Write it like 192.0.2.1:443."),
    "name_server": Syntax(
        _is_name_server,
        "is neither the address of a name server nor the path of a resolver file",
        "Write it like 192.0.2.53, 192.0.2.53:5353 or /etc/resolv.conf.",
    ),
    "node_port_network": Syntax(
        lambda text: text == "primary" or _is_cidr(text), "is neither primary nor a network such as 192.0.2.0/24"
    ),
    "no_netmask": Syntax(
        lambda text: "." not in text.partition("/")[2],
        "has a netmask, which Kubernetes cannot read",
        "Write the prefix length instead, such as /16 for /255.255.0.0.",
    ),
    "interface": Syntax(
        _like(r"""[^\s/"'\\{}]{1,15}"""), "is not the name of an interface", "Use at most 15 characters, such as eth0."
    ),
    "namespace": Syntax(
        names.DNS_LABEL.fullmatch, "is not the name of a namespace", "Use at most 63 letters a-z, digits and -."
    ),
    "object_pattern": Syntax(
        _like(r"[A-Z*]\S* \S.*"), "is not a kind and a name", "Write it like Namespace ci, or Secret shop/test-*."
    ),
    "label_key": Syntax(names.is_label_key, WRONG_LABEL_KEY),
    "label_value": Syntax(names.is_label_value, WRONG_LABEL_VALUE),
    "toleration_operator": Syntax(_like("Exists|Equal|Gt|Lt"), "is not Exists or Equal"),
    "taint_effect": Syntax(
        _like("NoSchedule|PreferNoSchedule|NoExecute"), "is not NoSchedule, PreferNoSchedule or NoExecute"
    ),
}


def syntax(name: str) -> Syntax:
    """Return a syntax by its name, or that of a range of numbers such as 1..255 or 0.., which has no upper end."""
    found = RANGE.fullmatch(name)
    if not found:
        return SYNTAXES[name]
    least, most = float(found[1]), float(found[2] or "inf")
    return Syntax(
        lambda text: re.fullmatch(rf"-?{DECIMAL}(e[+-]?[0-9]+)?", text) and least <= float(text) <= most,
        f"is not a number from {found[1]} to {found[2]}" if found[2] else f"is not a number of at least {found[1]}",
    )
