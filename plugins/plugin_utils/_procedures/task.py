# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the steps of procedures use: their task, the API, and refusals."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import Any

from ansible.utils.display import Display

from ...module_utils._base.errors import PlainkubeError, printable
from ...module_utils._base.plain_text import number_of
from ...module_utils._base.present import present
from ...module_utils._kubernetes.api import Api
from .._api.api_action import ApiAction
from .._api.cluster_api import connect
from .._api.control_plane_hosts import Login
from .._run.base_action import Faults
from .._run.changing_action import ChangingAction
from .._run.orphans import end_if_orphaned


class ProcedureAction(ApiAction, ChangingAction):
    """An action that may both use the API and change its host."""


class Task:
    """The task that has called a step: its host, its variables, and the ways to the host and the API."""

    def __init__(self, action: ProcedureAction, variables: dict[str, Any]) -> None:
        self.action, self.variables, self.host = action, variables, str(variables["inventory_hostname"])
        self.id, self.check_mode, self.diff = action._task._uuid, action._task.check_mode, action._task.diff
        self.templar, self.loader, self.connection = action._templar, action._loader, action._connection

    def variable(self, name: str) -> Any:
        """Return a variable of the contract, or an input of the role."""
        return self.templar.template(self.variables[name])

    def registered(self, name: str, *, may_be_skipped: bool = False) -> dict[str, Any]:
        """Return the result of each host of the play that has run a task. Raises PlainkubeError if there is none.

        may_be_skipped: accept that all remaining hosts have skipped the task.
        """
        hostvars = self.variables["hostvars"]
        found = {host: hostvars[host].get(name) for host in sorted(self.variables["ansible_play_hosts"])}
        results = {host: result for host, result in found.items() if result and not result.get("skipped")}
        if not (results or (may_be_skipped and any(found.values()))):
            raise PlainkubeError(f"No host has a result in {name}. Run the whole playbook, from its first task.")
        return results

    def call(self, *calls: partial[Any]) -> list[Any]:
        """Call functions of module_utils on the host, and return their answers. Raises HostError."""
        return self.action.call(self.variables, *calls)

    def locked_call(self, *calls: partial[Any]) -> list[Any]:
        """Like call(), but fail if a later run has taken the host's lock."""
        return self.action.locked_call(self.variables, *calls)

    @property
    def run_id(self) -> str:
        """The ID of this run."""
        return str(self.action.run_of(self.variables)["id"])

    def login(self) -> Login:
        """Return the control-plane hosts, for a tunnel to the API."""
        return self.action.login(self.variables)

    @contextmanager
    def api(self) -> Iterator[Api]:
        """Yield a connection to an API server that answers. Raises PlainkubeError, also in check mode."""
        with connect(self.variable("cluster_admin_kubeconfig"), False, self.login()) as api:
            yield present(api)


def say(words: str) -> None:
    """Show what a step waits for."""
    end_if_orphaned()
    Display().display(printable(words))


def refuse(what: str, refusals: list[str]) -> None:
    """Fail the task with all refusals at once, if there are any."""
    if distinct := list(dict.fromkeys(refusals)):
        raise Faults(f"{what} has {number_of(len(distinct), 'obstacle')}; nothing was changed.", distinct)
