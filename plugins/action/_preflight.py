# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _preflight: checks the facts of all hosts of the play and fails once with all their faults."""

from __future__ import annotations

import sys
from importlib.util import find_spec
from typing import Any

from ansible.utils.display import Display

from ..module_utils._artifacts.catalogue import with_checksums
from ..module_utils._artifacts.versions import shipped_catalogue
from ..module_utils._base.errors import printable
from ..module_utils._base.plain_text import number_of
from ..module_utils._components.states import KEPT, LEAVING, WANTED, hosts_by_component, kept_warning
from ..module_utils._contract.shared_addresses import Share, routers
from ..module_utils._host.certificates import CertificateError
from ..module_utils._preflight.preflight import evaluate
from ..plugin_utils._components import running_versions
from ..plugin_utils._components.phases import partial_run_faults
from ..plugin_utils._pki.cluster_identity import compare, format_faults, hosts_from
from ..plugin_utils._pki.lost_keys import is_lost
from ..plugin_utils._pki.state_directory import StateDirectory
from ..plugin_utils._record.run import Run
from ..plugin_utils._run.base_action import BaseAction, Faults
from ..plugin_utils._run.rendering import Rendered
from ..plugin_utils._run.task_arguments import validated
from ..plugin_utils._status import production
from ..plugin_utils._text.host_groups import by_cause

display = Display()
ARGUMENTS = {
    "facts": {"type": "str", "required": True},
    "cluster_name": {"type": "str"},
    "state_dir": {"type": "str"},
    "needed": {"type": "list", "elements": "str"},
    "hosts": {"type": "list", "elements": "str"},
    "kubernetes_version": {"type": "str"},
    "component_versions": {"type": "dict", "default": {}},
    "checksums": {"type": "dict", "default": {}},
    "controller_packages": {"type": "list", "elements": "str", "default": []},
    "_keep_versions": {"type": "bool", "default": False},
    "_compare": {"type": "bool", "default": False},
    "_left_out": {"type": "list", "elements": "dict", "default": []},
}
TOGETHER = [["hosts", "cluster_name", "state_dir"]]


def _without(leaving: dict[str, Any] | None, facts: dict[str, Any] | None) -> dict[str, Any] | None:
    """Return a host's facts without what it still knows of the hosts that this run removes."""
    if not (leaving and facts):
        return facts
    peers = [address for address in facts["etcd_peers"] if address not in leaving["addresses"].values()]
    nodes = {name: leads for name, leads in facts["cluster_nodes"].items() if name not in leaving["names"]}
    return {**facts, "etcd_peers": peers, "cluster_nodes": nodes}


def _as_peer(host: str, facts: dict[str, Any] | None, shares: list[Share]) -> dict[str, Any] | None:
    """Return a host's facts without the addresses that stay with edge hosts which the inventory lacks."""
    if not facts:
        return facts
    own = {router["address"] for router in routers(shares, host)}
    asked = [router for router in facts["asked"]["_routers"] if router["address"] in own]
    return {**facts, "asked": {**facts["asked"], "_routers": asked}}


class ActionModule(BaseAction):
    """Checks facts that an earlier task gathered, without connecting to hosts."""

    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENTS, required_together=TOGETHER)
        if missing := " ".join(name for name in arguments["controller_packages"] if not find_spec(name)):
            advice = f"Install them with: {sys.executable} -m pip install {missing}"
            raise Faults("Python packages are missing on the controller; nothing was changed.", [advice])
        name, hostvars = arguments["facts"], task_vars["hostvars"]
        # Groups that are created during the run list their hosts in the order in which they answered.
        names = sorted(task_vars["ansible_play_hosts_all"])
        said = {host: hostvars[host].get(name, {}) for host in names}
        needed = names if arguments["needed"] is None else arguments["needed"]
        left_out = [host for host in names if said[host].get("unreachable") and host not in needed]
        # Only the validation sets these, as a fact.
        of_run = hostvars[names[0]].get("cluster_facts", {})
        leaving = of_run.get("_leaving")
        hosts = {host: _without(leaving, said[host].get("facts")) for host in names if host not in left_out}
        outside = {one["host"]: one["versions"] for one in arguments["_left_out"] if one["versions"]}
        choice = self._versions(arguments, {**outside, **hosts})
        # rotate_keys.yml then proves in its own way that the hosts are one cluster.
        recovers = "__cluster_recovering" in task_vars and self._templar.template(task_vars["__cluster_recovering"])
        strangers = self._state_faults(arguments, hostvars, recovers)
        # Its faults come first, since they are the causes of others. The record of another cluster says nothing.
        record = {}
        if arguments["_compare"] and not strangers:
            record = Run(Rendered(self._templar, task_vars), hosts, arguments["_left_out"]).compare()
        if with_peers := record.get("facts"):
            hosts = {host: _as_peer(host, facts, with_peers["_shares"]) for host, facts in hosts.items()}
        report = evaluate(hosts, left_out, arguments["hosts"], outside)
        faults = [*map(str, report.faults), *choice.faults, *strangers]
        inspected = {host: said[host].get("inspected", {}) for host in hosts}
        faults += partial_run_faults(of_run.get("_skipped_phases", []), inspected)
        if (leaving or recovers) and (silent := [host for host, facts in hosts.items() if facts is None]):
            lost = ",".join([*(leaving["names"] if leaving else ()), *silent])
            faults.append(
                f"If they are lost too, make sure that they are powered off, and add -e rotate_keys_lost_hosts={lost}"
                if recovers
                else f"If more hosts are lost, remove all together: -e host={lost}"
            )
        # The upgrade says more about versions itself.
        about_versions = "" if task_vars.get("__cluster_upgrading") else choice.newer
        components = {host: inspected[host].get("_states", {}) for host in hosts}
        kept = [kept_warning(*found) for found in hosts_by_component(components, KEPT).items()]
        for warning in [*by_cause(map(str, report.warnings), hosts), *filter(None, [about_versions]), *kept]:
            display.warning(printable(warning))
        if faults:
            raise Faults(f"The hosts have {number_of(len(faults), 'error')}; nothing was changed.", faults)
        msg = f"{number_of(len(hosts), 'host')} checked without errors."
        complete = [host for host in hosts if said[host].get("complete")]
        internal = {
            "_held": {host: release._asdict() for host, release in choice.held.items()},
            # Phases skip the hooks of the other optional components.
            "_active": list(hosts_by_component(components, WANTED, LEAVING)),
            "_turned_off": list(hosts_by_component(components, LEAVING)),
            "_new_hosts": [host for host in hosts if inspected[host].get("_is_new")],
            "_new_nodes": [host for host in hosts if inspected[host].get("_is_new_node")],
            "_record": record,
            "_reminder": self._reminder(task_vars, hosts) if record else "",
        }
        return {"changed": False, "msg": msg, "versions": choice.versions, "complete_hosts": complete, **internal}

    def _reminder(self, task_vars: dict[str, Any], hosts: dict[str, Any]) -> str:
        """Return the lines of the summary about what production lacks."""
        variables = Rendered(self._templar, task_vars)
        told = {facts["_cluster"].get("has_regular_run") for facts in hosts.values()} - {None}
        topology, declined = variables["cluster_facts"]["topology"], variables[production.DECLINED]
        names = production.lacking(topology, task_vars["hostvars"], any(told) if told else None, declined)
        return "\n".join(production.lines(names))

    @staticmethod
    def _versions(arguments: dict[str, Any], hosts: dict[str, Any]) -> running_versions.Choice:
        """Return the version of each component: the requested ones, or those that the cluster runs."""
        if arguments["kubernetes_version"] is None or None in hosts.values():  # nobody asks, or the run ends anyway
            return running_versions.Choice()
        wanted = (arguments[name] for name in ("kubernetes_version", "component_versions", "_keep_versions"))
        catalogue = with_checksums(shipped_catalogue(), arguments["checksums"])
        return running_versions.for_run(running_versions.Request(*wanted), hosts, arguments["needed"] or (), catalogue)

    @staticmethod
    def _state_faults(arguments: dict[str, Any], hostvars: Any, recovers: bool) -> tuple[str, ...]:
        """Return the differences between the controller's state directory and the cluster that the hosts belong to."""
        if arguments["hosts"] is None:
            return ()
        hosts, unknown = hosts_from(arguments["hosts"], hostvars, arguments["facts"])
        try:
            directory = StateDirectory(arguments["state_dir"])
            if recovers and is_lost(directory):
                return tuple(format_faults(hosts))
            return compare(directory, arguments["cluster_name"], hosts, unknown).faults
        except CertificateError as error:
            return (str(error),)
