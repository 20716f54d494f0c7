# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Running the main() of a module in the worker of its action.

Packing a module and importing the Kubernetes client in a new interpreter takes longer than most modules' work.
"""

from __future__ import annotations

import io
import json
import os
from collections.abc import Mapping
from contextlib import ExitStack, chdir, redirect_stderr, suppress
from importlib import import_module
from typing import Any, NoReturn

from ansible.module_utils.common.json import Direction, get_module_encoder

from .._run.task_arguments import validated
from .cluster_api import remove_key_files

MODULES = "ansible_collections.plainkube.cluster.plugins.modules"


class Ended(BaseException):
    """The module has given its result. Like SystemExit, this passes the module's error handling."""


class InlineModule:
    """What the modules that use the API need of AnsibleModule. It does not hide secrets in the result."""

    def __init__(self, arguments: Mapping[str, Any], check_mode: bool, diff: bool) -> None:
        self.params = _as_sent(arguments, Direction.CONTROLLER_TO_MODULE)
        self.check_mode, self._diff = check_mode, diff
        self._result: dict[str, Any] = {}

    def run(self, name: str, directory: str, environment: Mapping[str, str]) -> dict[str, Any]:
        """Return the result of a module, and leave the process as it was for a loop's next item."""
        with ExitStack() as stack, chdir(directory), redirect_stderr(io.StringIO()), suppress(Ended):
            stack.callback(remove_key_files)
            stack.callback(os.environ.update, dict(os.environ))
            stack.callback(os.environ.clear)
            os.environ.update(environment)
            import_module(f"{MODULES}.{name}").main(self._declare)
        return _as_sent(self._result, Direction.MODULE_TO_CONTROLLER)

    def _declare(self, argument_spec: dict[str, Any], supports_check_mode: bool, **rules: Any) -> InlineModule:
        self.params = validated(self.params, argument_spec, **rules)
        if self.check_mode and not supports_check_mode:
            self.exit_json(skipped=True)
        return self

    def warn(self, warning: str) -> None:
        """Add a warning to the result."""
        self._result.setdefault("warnings", []).append(warning)

    def exit_json(self, **result: Any) -> NoReturn:
        """End the module with its result."""
        self._result.update(result)
        raise Ended

    def fail_json(self, **result: Any) -> NoReturn:
        """End the module with a failure."""
        self.exit_json(**{**result, "failed": True})


def _as_sent(data: Mapping[str, Any], direction: Direction) -> dict[str, Any]:
    """Return data as it arrives from another process: with plain types, and no text that counts as a template."""
    plain: dict[str, Any] = json.loads(json.dumps(dict(data), cls=get_module_encoder("legacy", direction)))
    return plain
