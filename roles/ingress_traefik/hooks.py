# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each middleware for all requests must exist: Traefik drops every route that names a missing one."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import Fault, Variables, each, shown

EVERY_REQUEST, MIDDLEWARES = "ingress_traefik_every_request", "ingress_traefik_middlewares"


def middleware_faults(inputs: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield the names for all requests that no middleware has. inputs: those of roles that each host sets."""
    missing = {
        host: {EVERY_REQUEST: [name for name in used if str(name) not in map(str, defined)]}
        for host, given in inputs.items()
        if isinstance(used := given.get(EVERY_REQUEST), list)
        and isinstance(defined := given.get(MIDDLEWARES, {}), Mapping)
    }
    for hosts, names in each(missing, EVERY_REQUEST):
        for name in names:
            remedy = "Define it there, or write its name without @file."
            yield Fault(hosts, EVERY_REQUEST, shown(name), f"is not in {MIDDLEWARES}", remedy)
