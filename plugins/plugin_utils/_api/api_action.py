# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The base classes of action plugins that use the API."""

from __future__ import annotations

import sys
from contextlib import ExitStack, suppress
from typing import Any, ClassVar

from ansible.module_utils.secrets import register_secrets

from ...module_utils._kubernetes.api import DIRECT, HAS_KUBERNETES, ROUTE, NoKubeconfig, secrets_in
from .._run.base_action import BaseAction
from .cluster_api import route_to
from .control_plane_hosts import Login
from .inline_module import InlineModule


class ApiAction(BaseAction):
    """An action that uses the API from the controller."""

    def login(self, task_vars: dict[str, Any]) -> Login:
        """Return the control-plane hosts, with this task's keywords and the password from the command line."""
        keywords = {"remote_user": self._task.remote_user, "port": self._task.port}
        return Login(self._templar, task_vars, password=self._play_context.password, **keywords)


class ApiModuleAction(ApiAction):
    """Runs a module. On the controller, gives it the route to the inventory's cluster, and runs it in this worker."""

    MODULE: ClassVar[str]

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        return self.run_module(self._task.args, task_vars)

    def run_module(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the module's result. Raises NoRoute."""
        # Ansible then hides them in its output, and in the log of the module's host.
        register_secrets(secrets_in(arguments))
        # A tunnel would end before a module that runs in the background.
        if self._task.async_val:
            name = f"plainkube.cluster.{self.MODULE}"
            started: dict[str, Any] = self._execute_module(name, arguments, task_vars=task_vars, wrap_async=True)
            return started
        login = self.login(task_vars)
        here = HAS_KUBERNETES and self._connection.transport == "local"
        chosen = any(arguments.get(name) for name in ("host", "context", "proxy"))
        route = ""
        with ExitStack() as stack:
            if here and not chosen and login.is_for(arguments.get("kubeconfig")):
                # Each module has its own answer to a missing kubeconfig.
                with suppress(NoKubeconfig):
                    route = stack.enter_context(route_to(arguments["kubeconfig"], login, self._task.check_mode))
            environment = {ROUTE: route} if route else {}
            # A tunnel starts its relays from this process, so no module may change its environment and directory.
            tunnelled = bool(route) and not route.startswith(DIRECT)
            if here and not tunnelled and not self._needs_own_process(arguments, task_vars):
                module = InlineModule(arguments, bool(self._task.check_mode), bool(self._task.diff))
                return module.run(self.MODULE, self.directory(), environment)
            stack.callback(setattr, self._task, "environment", self._task.environment)
            self._task.environment = [*(self._task.environment or []), environment]
            return self.on_host(self.MODULE, arguments, task_vars)

    def directory(self) -> str:
        """Return where relative paths begin on the controller."""
        return str(self._loader.get_basedir())

    def _needs_own_process(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> bool:
        """Return whether the task has another user, environment or interpreter, or secrets that Ansible must hide."""
        variables = task_vars.get("ansible_delegated_vars", {}).get(self._task.delegate_to, task_vars)
        return bool(
            self._connection.become
            or any(self._task.environment or ())
            or self._templar.template(variables.get("ansible_python_interpreter")) != sys.executable
            or arguments.get("api_key")
            or secrets_in(arguments)
        )
