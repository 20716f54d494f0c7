# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a module and returns its result together with its stderr."""

from __future__ import annotations

from typing import Any

from module_processes import run


def run_module(name: str, arguments: dict[str, Any], check: bool = False, diff: bool = False) -> dict[str, Any]:
    """Run a module as on a host and return its result, with its stderr under `stderr_text`."""
    ended = run(name, arguments, check, diff)
    # Put msg first: it explains a failure, and pytest shows only the first entries of a long result.
    first = {name: value for name, value in ended.answer.items() if name == "msg"}
    return {**first, **ended.answer, "stderr_text": ended.stderr}
