# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An inventory as plain data, and the machines that a run with it leaves behind, for the comparison with the record."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from functools import cache, cached_property

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import contract_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.facts import derived_facts, with_missing_hosts
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory, group_variables
from ansible_collections.plainkube.cluster.plugins.module_utils._record import comparison, founding, sources
from ansible_collections.plainkube.cluster.plugins.module_utils._record.comparison import Seen
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record import parse
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.meanings import protected
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of
from sound_inventory import SOUND, SPECIFICATION

RELEASE = "1.2.0"


@cache
def defaults():
    texts = [(ROLES / role / "defaults/main.yml").read_text(encoding="utf-8") for role in role_names()]
    return {name: value for text in texts for name, value in (yaml.safe_load(text) or {}).items()}


@cache
def inputs_of_roles():
    """Return the inputs of each role's specification."""
    return {role: specification_of(role) for role in role_names()}


@cache
def protected_defaults():
    return {name: defaults()[name] for names in inputs_of_roles().values() for name in protected(names)}


@dataclass(frozen=True)
class Plan:
    """addresses: of each host. variables: what the user has set, for all hosts. of_hosts: the same for single hosts."""

    addresses: dict
    groups: dict
    variables: dict
    of_hosts: dict = field(default_factory=dict)

    def setting_for(self, host, **variables):
        return replace(self, of_hosts={**self.of_hosts, host: variables})

    def setting(self, **variables):
        return replace(self, variables={**self.variables, **variables})

    def omitting(self, *names):
        return replace(self, variables={name: value for name, value in self.variables.items() if name not in names})

    def without(self, *hosts):
        groups = {group: [name for name in names if name not in hosts] for group, names in self.groups.items()}
        return replace(
            self, addresses={name: own for name, own in self.addresses.items() if name not in hosts}, groups=groups
        )

    def adding(self, name, address, *groups):
        more = {group: [*self.groups.get(group, ()), name] for group in groups}
        return replace(self, addresses={**self.addresses, name: address}, groups={**self.groups, **more})

    def renaming(self, old, new):
        return self.without(old).adding(new, self.addresses[old], *self.groups_of(old))

    def groups_of(self, host):
        return [group for group, names in self.groups.items() if host in names]

    @cached_property
    def inventory(self):
        own = {name: value for name, value in self.variables.items() if name.startswith("plainkube_")}
        shared = {**SOUND, "plainkube_metrics": own.get("plainkube_monitoring", False), **own}
        groups = group_variables(shared)
        hosts = {
            name: {**shared, "plainkube_address": address}
            for name, address in self.addresses.items()
            if set(groups) & set(self.groups_of(name))
        }
        return Inventory(self.groups, hosts, dict.fromkeys(hosts, tuple(own)))

    def faults(self):
        return contract_faults(SPECIFICATION, self.inventory, lambda _version, _overrides: [])

    @cached_property
    def facts(self):
        inventory, known = self.inventory, protected_defaults()
        inputs = {host: {**self.variables, **self.of_hosts.get(host, {})} for host in inventory.hosts}
        facts = derived_facts(self.shared, inventory.hosts, inventory.groups)
        given = sources.given(inventory, inputs, known, lambda host, name: inputs[host][name] == known[name])
        return {**facts, "_given": given}

    @property
    def shared(self):
        return next(iter(self.inventory.hosts.values()))

    def wanted(self, release=RELEASE):
        return comparison.wanted_by(self.facts, self.shared["plainkube_cluster_name"], release)


@dataclass
class Site:
    """machines: what each one shows, by its address. clusters: the name of the one that it has joined."""

    machines: dict = field(default_factory=dict)
    clusters: dict = field(default_factory=dict)

    def seen(self, plan, limit=None):
        wanted, found = plan.wanted(), {}
        for name, host in wanted.hosts.items():
            cluster = self.clusters.get(host.address, wanted.cluster)
            shown = self.machines.get(host.address, Seen(f"machine at {host.address}"))
            in_run = limit is None or name in limit
            if in_run or host.keeps_record:
                found[name] = replace(shown, other_cluster=cluster * (cluster != wanted.cluster), in_run=in_run)
        return found

    def compare(self, plan, limit=None, copy=None):
        return comparison.compare(plan.wanted(), self.seen(plan, limit), copy)

    def refusals(self, plan):
        """Return everything that stops site.yml before its first change, if no other API server answers."""
        if faults := plan.faults():
            return list(map(str, faults))
        verdict = self.compare(plan)
        omitted = list(verdict.omitted.values()) if plan.wanted().protection else []
        founded = founding.judge(plan.wanted(), self.seen(plan), founding.Keys("/keys"), lambda _addresses: "")[0]
        return [*verdict.faults, *omitted, *founded]

    def run(self, plan, limit=None):
        """Install the hosts of a run that is not refused, and return its verdict."""
        verdict, wanted = self.compare(plan, limit), plan.wanted()
        assert not verdict.faults
        record = parse(verdict.record.text(), "The record")
        nodes = {name: replace(host, machine="") for name, host in record.hosts.items() if host.is_node}
        members = [host.address for host in record.hosts.values() if "etcd" in host.roles]
        for name, shown in self.seen(plan, limit).items():
            host = wanted.hosts[name]
            self.clusters[host.address] = wanted.cluster
            self.machines[host.address] = Seen(
                shown.machine,
                has_ca=True,
                has_joined=host.is_node,
                node_name=name * host.is_node,
                has_etcd="etcd" in host.roles,
                record=record if host.keeps_record else None,
                nodes=nodes if "control_plane" in host.roles else {},
                members=members if "etcd" in host.roles else [],
            )
        return verdict

    def change(self, **shown):
        """Let all machines show something else."""
        self.machines = {address: replace(machine, **shown) for address, machine in self.machines.items()}

    def lists(self, plan):
        """Return the facts from which a run writes the hosts' lists of each other."""
        missing = [{"name": name, **vars(host)} for name, host in self.compare(plan).missing.items()]
        return with_missing_hosts(plan.facts, plan.shared, missing)


def cluster(name, network, edge=False):
    """Return a cluster with three control-plane hosts, three workers, a monitoring host and many options."""
    numbers = {"control-1": 11, "control-2": 12, "control-3": 13, "worker-1": 21, "worker-2": 22, "worker-3": 23}
    numbers |= {"watch": 31, **({"edge-1": 41, "edge-2": 42} if edge else {})}
    control, workers = ([host for host in numbers if host.startswith(kind)] for kind in ("control", "worker"))
    groups = {"etcd": control, "control_plane": control, "workers": workers, "ingress": workers[:2]}
    groups |= {"monitoring": ["watch"], **({"edge": ["edge-1", "edge-2"]} if edge else {})}
    variables = {
        "plainkube_cluster_name": name,
        "plainkube_monitoring": True,
        "plainkube_api_address": f"{network}.100",
        "plainkube_ingress_address": f"{network}.101",
        "plainkube_load_balancer_addresses": [f"{network}.110-{network}.113"],
        "plainkube_backup_repository": f"rest:https://backups.example.org/{name}",
        "plainkube_backup_password": f"the password of {name}",
        "plainkube_backup_environment": {"TOKEN": f"the token of {name}"},
        "etcd_backup_keep": {"daily": 400},
        **({"plainkube_edge_address": f"{network}.102", "plainkube_edge_interface": "eth0"} if edge else {}),
    }
    return Plan({host: f"{network}.{number}" for host, number in numbers.items()}, groups, variables)


def installed(*plans):
    site = Site()
    for plan in plans:
        assert site.refusals(plan) == []
        site.run(plan)
    return site
