# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base class of the actions that plan or drain for a procedure."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Api
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.api_action import ApiAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults


class ProcedureAction(ApiAction):
    """Runs once for all hosts of the play, on the controller."""

    _requires_connection = False

    def variable(self, task_vars: dict[str, Any], name: str) -> Any:
        """Return a variable of the contract."""
        return self._templar.template(task_vars[name])

    @contextmanager
    def api(self, task_vars: dict[str, Any]) -> Iterator[Api]:
        """Yield a connection to an API server that answers. Raises PlainkubeError, also in check mode."""
        with connect(self.variable(task_vars, "cluster_admin_kubeconfig"), False, self.login(task_vars)) as api:
            yield present(api)


def registered(task_vars: dict[str, Any], name: str) -> dict[str, Any]:
    """Return what a task has registered on each host of the play that still answers."""
    found = {host: task_vars["hostvars"][host].get(name) for host in sorted(task_vars["ansible_play_hosts"])}
    return {host: result for host, result in found.items() if result and not result.get("skipped")}


def refuse(what: str, refusals: list[str]) -> None:
    """Fail the task with all refusals at once, if there are any."""
    if distinct := list(dict.fromkeys(refusals)):
        raise Faults(f"{what} has {number_of(len(distinct), 'obstacle')}; nothing was changed.", distinct)
