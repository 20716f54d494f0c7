# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a step with this machine as its host."""

from __future__ import annotations

import json
import subprocess
import sys
from typing import Any
from unittest.mock import Mock

from ansible_collections.plainkube.cluster.plugins.action._step import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES


class Here(ActionModule):
    def on_host(self, module: str, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        """Run the module as Ansible sends it, in a Python that cannot import the collection."""
        program = (ROLES.parent / f"plugins/modules/{module}.py").read_text()
        program = program.replace("<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>", json.dumps(arguments))
        return json.loads(subprocess.check_output([sys.executable, "-IS"], input=program, text=True, timeout=300))


def run_step(step: str, /, check: bool = False, variables: dict[str, Any] | None = None, **arguments: Any) -> Any:
    """Return the result of a step, also if it fails."""
    action = Here(Mock(args={"do": step, **arguments}, check_mode=check), Mock(), Mock(), Mock(), Mock())
    action._discovered = {}
    try:
        return action.answer({"inventory_hostname": "here", **(variables or {})})
    except PlainkubeError as error:
        return {"failed": True, "msg": str(error)}
