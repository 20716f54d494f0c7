# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ports on which the components of a host serve TLS, for the list of certificates and for key rotations."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ...module_utils._components.host_ports import LOOPBACK
from ...module_utils._components.records import listed, records
from .._run.rendering import Renderer
from .host_states import is_wanted
from .records import role_of


class TlsPort(NamedTuple):
    """certificate: the path of what it serves, and authority: its CA. Both are empty if the program makes its own."""

    name: str
    address: str
    number: int
    certificate: str
    authority: str


def of_host(task: Renderer) -> Iterator[TlsPort]:
    """Yield the ports that have the key tls in their record."""
    leaves = [item for record in records().values() for item in listed(record, "certificates")]
    authorities = {"": "", **{item["certificate"]: item["authority"] for item in leaves}}
    for name in records():
        role = role_of(name)
        for port in listed(role.records[name], "ports"):
            if "tls" in port and is_wanted(task, name):
                tls = role.renderer(task).template(port["tls"])
                address = tls.get("address") or (task.variable("plainkube_address") if "from" in port else LOOPBACK)
                number = task.variable("plainkube_api_port") if port["port"] == "{api}" else port["port"]
                path = tls.get("certificate", "")
                yield TlsPort(tls.get("name", name), address, int(number), path, authorities[path])
