# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base classes of action plugins that use the API."""

from __future__ import annotations

from contextlib import ExitStack, suppress
from typing import Any, ClassVar

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    HAS_KUBERNETES,
    ROUTE,
    NoKubeconfig,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import route_to
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.control_plane_hosts import Login
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction


class ApiAction(BaseAction):
    """An action that uses the API from the controller."""

    def login(self, task_vars: dict[str, Any]) -> Login:
        """Return the control-plane hosts, with this task's keywords and the password from the command line."""
        keywords = {"remote_user": self._task.remote_user, "port": self._task.port}
        return Login(self._templar, task_vars, password=self._play_context.password, **keywords)


class ApiModuleAction(ApiAction):
    """Runs a module. On the controller, gives it the route to the inventory's cluster."""

    MODULE: ClassVar[str]

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.run_module(self._task.args, task_vars)

    def run_module(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the module's result. Raises NoRoute."""
        # A tunnel would end before a module that runs in the background.
        if self._task.async_val:
            name = f"plainkube.cluster.{self.MODULE}"
            started: dict[str, Any] = self._execute_module(name, arguments, task_vars=task_vars, wrap_async=True)
            return started
        login = self.login(task_vars)
        here = HAS_KUBERNETES and self._connection.transport == "local"
        chosen = any(arguments.get(name) for name in ("host", "context", "proxy"))
        with ExitStack() as stack:
            if here and not chosen and login.is_for(arguments.get("kubeconfig")):
                # Each module has its own answer to a missing kubeconfig.
                with suppress(NoKubeconfig):
                    route = stack.enter_context(route_to(arguments["kubeconfig"], login, self._task.check_mode))
                    stack.callback(setattr, self._task, "environment", self._task.environment)
                    self._task.environment = [*(self._task.environment or []), {ROUTE: route}]
            return self.on_host(self.MODULE, arguments, task_vars)
