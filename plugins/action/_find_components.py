# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds the optional components on a host, for roles that run without preflight."""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._changes.optional_io import find
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.removal import traces
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction


class ActionModule(BaseAction):
    """One host."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        return {"changed": False, "components": self.call(task_vars, partial(find, traces()))[0]}
