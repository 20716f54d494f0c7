# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Where a host has certificates besides its files, as options of the module certificate_info."""

from __future__ import annotations

from typing import Any

from .._components import tls_ports
from .._expiry import sources
from .scope import Scope


def ports(scope: Scope) -> list[Any]:
    """Return its TLS ports."""
    return list(sources.ports(scope.task.variable, tls_ports.of_host(scope.task)))


def texts(scope: Scope) -> Any:
    """Return the certificates in its variables."""
    return sources.texts(scope.task.variable)


def third_party_names(scope: Scope) -> list[str]:
    """Return the names of the servers that it uses."""
    return list(_by_name(scope))


def third_parties(scope: Scope, shared: str) -> list[Any]:
    """Return these servers, without those whose names an earlier host of the play has in the fact `shared`."""
    left = _by_name(scope)
    for host in scope.variables["ansible_play_hosts"]:
        if not left or host == scope.variables["inventory_hostname"]:
            break
        for name in scope.variables["hostvars"][host].get(shared, ()):
            left.pop(name, None)
    return list(left.values())


def _by_name(scope: Scope) -> dict[str, Any]:
    return {endpoint["name"]: endpoint for endpoint in sources.third_parties(scope.task.variable)}
