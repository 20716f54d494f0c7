# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the components' records say about metrics and alerts, for the whole cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ansible.template import trust_as_template

from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._contract.registries import REGISTRIES
from .._components.records import Role, of_all_roles
from .._expiry.sources import registries
from .._run.rendering import Renderer
from . import alerts, scraping

type Host = Mapping[str, str]


def _of_kind(topology: Mapping[str, Any], kind: str) -> list[Host]:
    every = {host["name"]: host for group in ("all", "edge", "monitoring") for host in topology[group]}
    return [every[name] for name, kinds in sorted(topology["kinds"].items()) if kind in kinds]


class Sources:
    """Renders records with the variables of a host that runs the component: a collector's host may lack them."""

    def __init__(self, templar: Any, variables: Mapping[str, Any]) -> None:
        self._templar, self._variables = templar, variables
        self.task = Renderer(templar, variables)
        facts = self.task.variable("cluster_facts")
        self._topology, self._peers = facts["topology"], facts.get("_peers", facts["topology"])
        self._renderers = {variables["inventory_hostname"]: self.task}

    def endpoints(self) -> list[dict[str, Any]]:
        """Return the metrics endpoints of the cluster, each with the hosts of its component."""
        return [
            {**scraping.DEFAULTS, **entry, "hosts": _of_kind(self._peers, record["hosts"])}
            for _role, record, known in self._records("metrics")
            for entry in known.template(record["metrics"])
        ]

    def rule_groups(self) -> list[dict[str, Any]]:
        """Return the groups of all alerting rules: the fixed ones, and those that depend on a role's inputs."""
        texts = [
            known.file(trust_as_template((role.directory / "templates" / template).read_text("utf-8")), ())
            for role, record, known in self._records("alerts")
            for template in record["alerts"]
        ]
        of_roles = [group for text in texts for group in load_yaml(str(text))["groups"]]
        jobs = {"probe", "registry", *(str(endpoint["job"]) for endpoint in self.endpoints())}
        return alerts.of_cluster(f'cluster="{self.task.variable("plainkube_cluster_name")}"', jobs, of_roles)

    def registry_urls(self) -> list[str]:
        """Return where to ask the nodes' registries, except for those that only answer with a client certificate."""
        variable = self._as_on(_of_kind(self._topology, "nodes")).variable
        closed = {f"https://{item['name']}/v2/" for item in variable(REGISTRIES, []) if item.get("client_certificate")}
        urls = dict.fromkeys(scraping.registry_url(url) for _kind, _name, url in registries(variable))
        return [url for url in urls if url not in closed]

    def _records(self, key: str) -> Iterator[tuple[Role, Any, Renderer]]:
        for role in of_all_roles():
            for record in role.records.values():
                if key in record and _of_kind(self._peers, record["hosts"]):
                    # The variables of hosts that the inventory lacks are unknown.
                    hosts = _of_kind(self._topology, record["hosts"])
                    known = role.renderer(self._as_on(hosts) if hosts else self.task)
                    if known.template(record.get("when", True)):
                        yield role, record, known

    def _as_on(self, hosts: list[Host]) -> Renderer:
        """Return a renderer for this host if it is among these, or else for the first of them."""
        names, here = [host["name"] for host in hosts], self._variables["inventory_hostname"]
        name = here if here in names else names[0]
        if name not in self._renderers:
            there = self._variables["hostvars"].raw_get(name)
            self._renderers[name] = Renderer(self._templar, {**self._variables, **there})
        return self._renderers[name]
