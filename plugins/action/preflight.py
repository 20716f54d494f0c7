# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action preflight: checks the facts of all hosts of the play and fails once with all their faults."""

from __future__ import annotations

import sys
from importlib.util import find_spec
from typing import Any

from ansible.utils.display import Display
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import with_checksums
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    shipped_catalogue,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import CertificateError
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.preflight import evaluate
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.running_versions import Choice, choose
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import compare, hosts_from
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction, Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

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
}
TOGETHER = [["hosts", "cluster_name", "state_dir"]]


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
        hosts = {host: said[host].get("facts") for host in names if host not in left_out}
        report = evaluate(hosts, left_out, arguments["hosts"])
        choice = self._versions(arguments, hosts)
        faults = [*map(str, report.faults), *choice.faults, *self._state_faults(arguments, hostvars)]
        for warning in [*map(str, report.warnings), *filter(None, [choice.newer])]:
            display.warning(printable(warning))
        if faults:
            raise Faults(f"The hosts have {number_of(len(faults), 'error')}; nothing was changed.", faults)
        msg = f"{number_of(len(hosts), 'host')} checked without errors."
        complete = [host for host in hosts if said[host].get("complete")]
        return {"changed": False, "msg": msg, "versions": choice.versions, "complete_hosts": complete}

    @staticmethod
    def _versions(arguments: dict[str, Any], hosts: dict[str, Any]) -> Choice:
        """Return the version of each component: the requested ones, or those that the cluster runs."""
        wanted, overrides = arguments["kubernetes_version"], arguments["component_versions"]
        catalogue = with_checksums(shipped_catalogue(), arguments["checksums"])
        if wanted is None or None in hosts.values():  # nobody asks, or the run ends here anyway
            return Choice()
        if wanted:
            return Choice(component_versions(wanted, overrides, catalogue))
        left_out = sorted(set(arguments["needed"] or ()) - set(hosts))
        return choose(list(hosts.values()), left_out, overrides, catalogue)

    @staticmethod
    def _state_faults(arguments: dict[str, Any], hostvars: Any) -> tuple[str, ...]:
        """Return the differences between the controller's state folder and the cluster that the hosts belong to."""
        if arguments["hosts"] is None:
            return ()
        hosts, unknown = hosts_from(arguments["hosts"], hostvars, arguments["facts"])
        try:
            return compare(StateFolder(arguments["state_dir"]), arguments["cluster_name"], hosts, unknown).faults
        except CertificateError as error:
            return (str(error),)
