# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _reset: tells its module what components leave on a host according to their records."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils._base.errors import printable
from ..module_utils._components.records import cleanups
from ..module_utils._host.facts import REMOVE_NETWORK
from ..module_utils._preflight.preflight_io import foreign_networks
from ..plugin_utils._run.base_action import BaseAction


class ActionModule(BaseAction):
    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        result = self.on_host("_reset", {"leavings": cleanups(), **self._task.args}, task_vars)
        if not result.get("failed") and self._templar.template(task_vars.get("plainkube_network")) == "none":
            [names] = self.call(task_vars, partial(foreign_networks))
            if names:
                stays = f"A reset does not remove your own pod network ({', '.join(names)}) from a host."
                self._display.warning(printable(f"{stays} {REMOVE_NETWORK}"))
        return result
