# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The scrape jobs and alerts of the cluster, from `metrics` and `alerts` in the components' records."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ...module_utils._artifacts.proxies import Proxy
from ...module_utils._components.host_ports import LOOPBACK
from ...module_utils._components.records import ports
from .._monitoring import alerts, notifying, scraping
from .._monitoring.sources import Sources
from .scope import Scope

HEARTBEAT_URL = "kube_monitoring_heartbeat_url"


def endpoints(scope: Scope) -> list[dict[str, Any]]:
    """Return the entries under `metrics`, each with the hosts of its component."""
    return _sources(scope).endpoints()


def jobs(scope: Scope, directory: str) -> list[scraping.Job]:
    """Return Prometheus' scrape jobs. directory: where it has its certificate."""
    collector = scraping.Collector(_cluster(scope), directory, ports()["metrics-proxy"]["https"])
    return scraping.jobs(endpoints(scope), collector)


def probes(scope: Scope, urls: Mapping[str, list[str]]) -> list[scraping.Job]:
    """Return the jobs for the blackbox exporter. urls: by job."""
    exporter, cluster = f"{LOOPBACK}:{ports()['blackbox-exporter']['http']}", _cluster(scope)
    return [scraping.probe_job(name, own, cluster, exporter, _proxy(scope)) for name, own in urls.items() if own]


def registries(scope: Scope) -> list[str]:
    """Return the URLs at which the nodes' registries and mirrors answer."""
    return _sources(scope).registry_urls()


def rules(scope: Scope, runbook: str) -> Any:
    """Return the groups of alerting rules. runbook: the URL of the page that explains them."""
    return alerts.with_runbook(_sources(scope).rule_groups(), runbook)


def page(scope: Scope) -> str:
    """Return that page."""
    return alerts.page(_sources(scope).rule_groups())


def heartbeat(scope: Scope) -> list[Any]:
    """Return the groups of rules for the heartbeat."""
    return [notifying.HEARTBEAT_GROUP] if scope.task.variable(HEARTBEAT_URL) else []


def alertmanager(scope: Scope) -> dict[str, Any]:
    """Return its configuration."""
    names = ("kube_monitoring_receivers", "kube_monitoring_routes", HEARTBEAT_URL)
    receivers, routes, url = map(scope.task.variable, names)
    return notifying.settings(receivers, routes, url, url and _proxy(scope).of(url))


def _sources(scope: Scope) -> Sources:
    return Sources(scope.templar, scope.variables)


def _proxy(scope: Scope) -> Proxy:
    return Proxy(scope.task.variable("plainkube_http_proxy"), tuple(scope.task.variable("cluster_facts")["no_proxy"]))


def _cluster(scope: Scope) -> Any:
    return scope.task.variable("plainkube_cluster_name")
