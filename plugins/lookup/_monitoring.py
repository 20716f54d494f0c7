# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The lookup _monitoring."""

from __future__ import annotations

DOCUMENTATION = r"""
name: _monitoring
short_description: "[INTERNAL] The metrics endpoints, scrape jobs and alerts of the cluster"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Derives them from C(metrics) and C(alerts) in the components' records.
options:
  _terms:
    description:
      - V(endpoints) returns the entries under C(metrics), each with the C(hosts) of its component.
      - V(jobs) returns Prometheus' scrape jobs, and V(probes) those for the blackbox exporter.
      - V(registries) returns the URLs at which the nodes' registries and mirrors answer.
      - V(rules) returns the groups of alerting rules, V(page) a page that explains them, and V(inhibitions) the
        inhibition rules for Alertmanager.
      - V(alertmanager) returns its configuration, and V(heartbeat) the groups of rules for the heartbeat.
    required: true
    choices: [alertmanager, endpoints, heartbeat, inhibitions, jobs, page, probes, registries, rules]
  directory:
    description: For V(jobs), where the collector has its certificate.
    type: str
  urls:
    description: For V(probes), the URLs by job.
    type: dict
  runbook:
    description: For V(rules), the URL of the page.
    type: str
"""

EXAMPLES = r"""
- name: Show what has metrics
  ansible.builtin.debug:
    msg: "{{ lookup('plainkube.cluster._monitoring', 'endpoints') | map(attribute='job') }}"
"""

RETURN = r"""
_raw:
  description: One value for each term.
  type: list
"""

from collections.abc import Callable, Mapping
from typing import Any

from ansible.plugins.lookup import LookupBase

from ..module_utils._artifacts.proxies import Proxy
from ..module_utils._components.host_ports import LOOPBACK
from ..module_utils._components.records import ports
from ..plugin_utils._monitoring import alerts, notifying, scraping
from ..plugin_utils._monitoring.sources import Sources

HEARTBEAT_URL = "kube_monitoring_heartbeat_url"


def _proxy(variable: Callable[[str], Any]) -> Proxy:
    return Proxy(variable("plainkube_http_proxy"), tuple(variable("cluster_facts")["no_proxy"]))


def _alertmanager(variable: Callable[[str], Any]) -> dict[str, Any]:
    receivers, routes, url = map(variable, ("kube_monitoring_receivers", "kube_monitoring_routes", HEARTBEAT_URL))
    return notifying.settings(receivers, routes, url, url and _proxy(variable).of(url))


class LookupModule(LookupBase):
    """The lookup plugin."""

    def run(self, terms: list[str], variables: Mapping[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the value of each term."""
        self.set_options(var_options=variables, direct=kwargs)
        sources = Sources(self._templar, variables or {})
        answers: dict[str, Callable[[], Any]] = {
            "alertmanager": lambda: _alertmanager(sources.task.variable),
            "endpoints": sources.endpoints,
            "heartbeat": lambda: [notifying.HEARTBEAT_GROUP] if sources.task.variable(HEARTBEAT_URL) else [],
            "inhibitions": alerts.inhibitions,
            "jobs": lambda: self._jobs(sources),
            "page": lambda: alerts.page(sources.rule_groups()),
            "probes": lambda: self._probes(sources.task.variable),
            "registries": sources.registry_urls,
            "rules": lambda: alerts.with_runbook(sources.rule_groups(), self.get_option("runbook")),
        }
        return [answers[term]() for term in terms]

    def _jobs(self, sources: Sources) -> list[scraping.Job]:
        collector = scraping.Collector(
            sources.task.variable("plainkube_cluster_name"),
            self.get_option("directory"),
            ports()["metrics-proxy"]["https"],
        )
        return scraping.jobs(sources.endpoints(), collector)

    def _probes(self, variable: Callable[[str], Any]) -> list[scraping.Job]:
        proxy = _proxy(variable)
        exporter = f"{LOOPBACK}:{ports()['blackbox-exporter']['http']}"
        return [
            scraping.probe_job(name, urls, variable("plainkube_cluster_name"), exporter, proxy)
            for name, urls in self.get_option("urls").items()
            if urls
        ]
