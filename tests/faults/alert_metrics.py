# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the selectors in the alerting rules of a live Prometheus that match nothing that it has scraped."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils._monitoring.alerts import TOKEN

# Takes a path and parameters, and returns `data` of the answer.
Get = Callable[..., Any]

# Label values that only an incident produces. The label must still exist.
INCIDENT_VALUES = re.compile(r'\b(code|rcode|reason|ready|condition(?=="ReplicaFailure"))=~?"[^"]*"')
# Metrics without any series while all pods are well, or without a pool. A target must still describe them.
INCIDENT_METRICS = re.compile(r"kube_(pod_(deletion_timestamp|(init_)?container_status_\w+)|service_(spec|status)_\w+)")


def selectors(expression: str) -> list[str]:
    """Return the series selectors of a PromQL expression."""
    return sorted({match["selector"] for match in TOKEN.finditer(expression) if match["selector"]})


def names(selector: str) -> list[str]:
    """Return the metrics of a selector. A pattern for the name can have one optional part."""
    pattern = re.search(r'__name__=~"(\w*)\((\w+)\)\?(\w*)"', selector)
    return [pattern.expand(r"\1\3"), pattern.expand(r"\1\2\3")] if pattern else [selector.partition("{")[0]]


def is_scraped(get: Get, selector: str) -> bool:
    if not all(INCIDENT_METRICS.fullmatch(name) for name in names(selector)):
        return bool(get("/api/v1/query", query=INCIDENT_VALUES.sub(r'\1!=""', selector))["result"])
    return all(get("/api/v1/metadata", metric=name) for name in names(selector))


def missing_metrics(get: Get) -> dict[str, list[str]]:
    """Return the selectors without series, by alert, for all rules that Prometheus has loaded.

    Nothing is excused: the cluster needs a ResourceQuota, a StatefulSet, a request through the ingress, a DNS query,
    both probes, an edge host and one run of each backup unit, or the alerts that need them are in the result.
    """
    rules = [rule for group in get("/api/v1/rules", type="alert")["groups"] for rule in group["rules"]]
    assert rules, "Prometheus has no alerting rules"
    missing = {rule["name"]: [one for one in selectors(rule["query"]) if not is_scraped(get, one)] for rule in rules}
    return {alert: found for alert, found in missing.items() if found}
