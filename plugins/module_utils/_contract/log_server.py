# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of plainkube_log_server, and of the inputs of the role log_shipping that depend on it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from .faults import Fault, Variables, each
from .names import is_address, is_dns_name

VARIABLE = "plainkube_log_server"
URL = re.compile(
    r"(?:gelf|syslog)\+(?P<transport>tcp|tls)://(?P<host>[0-9A-Za-z.-]+|\[[0-9A-Fa-f:]+\]):(?P<port>[0-9]{1,5})"
)
CA, NAME = "log_shipping_ca", "log_shipping_server_name"
CERTIFICATE, KEY = "log_shipping_certificate", "log_shipping_certificate_key"
LOG_FILES = [CA, CERTIFICATE, KEY]
ONLY_WITH_TLS = ("log_shipping_audit", NAME, *LOG_FILES)


def log_server_faults(inputs: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield what is wrong with the URL, and inputs that do not fit it.

    inputs: the inputs of roles that each host sets. Wrong types are reported elsewhere.
    """
    url = shared.get(VARIABLE)
    if not url or not isinstance(url, str):
        return
    problems = {host: {"": list(_problems(url, given))} for host, given in inputs.items()}
    for hosts, found in each(problems, ""):
        yield from (Fault(hosts, variable, "", problem, remedy) for variable, problem, remedy in found)


def _is_host(host: str) -> bool:
    if host.startswith("["):
        return is_address(host[1:-1])
    return is_address(host) if re.fullmatch("[0-9.]+", host) else is_dns_name(host.lower())


def _problems(url: str, given: Variables) -> Iterator[tuple[str, str, str]]:
    parts = URL.fullmatch(url)
    # The message does not repeat the URL, which may contain a password.
    if not parts or not _is_host(parts["host"]) or not 0 < int(parts["port"]) < 65536:
        remedy = "Write gelf+tls://, gelf+tcp://, syslog+tls:// or syslog+tcp://, then only host:port."
        yield VARIABLE, "is not the URL of a log server", remedy
    elif parts["transport"] == "tcp":
        for name in filter(given.get, ONLY_WITH_TLS):
            yield name, f"needs TLS, but {VARIABLE} is not encrypted", "Use +tls in the URL, or remove this variable."
    else:
        if is_address(parts["host"].strip("[]")) and not given.get(NAME):
            problem = "has an IP address, but rsyslog only checks the DNS names in a certificate"
            yield VARIABLE, problem, f"Use the server's name, or set {NAME} to it."
        for one, other in ((CERTIFICATE, KEY), (KEY, CERTIFICATE)):
            if given.get(one) and not given.get(other):
                yield one, f"is set without {other}", "Set both or neither."
