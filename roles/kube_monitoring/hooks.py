# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks of the monitoring's inputs that concern more than one value. amtool checks the rest on the host."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import (
    INVENTORY,
    Fault,
    Variables,
    each,
    shown,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import MONITORING

RECEIVERS, ROUTES = "kube_monitoring_receivers", "kube_monitoring_routes"
URLS = ("kube_monitoring_probes", "kube_monitoring_registries")


def monitoring_faults(inputs: Mapping[str, Variables], shared: Variables) -> Iterator[Fault]:
    """Yield settings with which no metrics or alerts would arrive. Wrong types are reported elsewhere.

    inputs: the inputs of roles that each host sets.
    """
    if shared.get(MONITORING) is not True:
        return
    if shared.get("plainkube_metrics") is False:
        yield Fault(INVENTORY, "plainkube_metrics", "", f"is false, but {MONITORING} needs it", "Remove it.")
    known: set[str] = set()
    for hosts, receivers in each(inputs, RECEIVERS):
        names = [receiver.get("name") for receiver in _mappings(receivers)]
        known.update(map(str, names))
        for number, name in enumerate(names):
            if not name or not isinstance(name, str) or name in names[:number]:
                yield Fault(hosts, f"{RECEIVERS}[{number}]", "", "has no name of its own", "Give it one, as text.")
    for hosts, routes in each(inputs, ROUTES):
        for name in sorted(set(_receivers_in(routes)) - known):
            yield Fault(hosts, ROUTES, shown(name), f"is not in {RECEIVERS}", "Add it there, or correct the name.")
    for variable in URLS:
        for hosts, urls in each(inputs, variable):
            if isinstance(urls, list) and any(re.match(r"\w+://[^/]*@", str(url)) for url in urls):
                problem = "has a URL with credentials, which every alert about it would show"
                yield Fault(hosts, variable, "", problem, "Use a URL that needs no login.")


def _mappings(items: Any) -> list[Mapping[str, Any]]:
    return [item for item in items if isinstance(item, Mapping)] if isinstance(items, list) else []


def _receivers_in(routes: Any) -> Iterator[str]:
    for route in _mappings(routes):
        if "receiver" in route:
            yield str(route["receiver"])
        yield from _receivers_in(route.get("routes"))
