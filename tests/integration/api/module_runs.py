# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run modules and return their results, including failures."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from module_processes import run


@dataclass(frozen=True)
class Answer:
    """A module's JSON result, standard error and exit status."""

    result: dict[str, Any]
    stderr: str
    code: int

    @property
    def message(self) -> str:
        """The failure message."""
        return str(self.result.get("msg", ""))


def run_module(module: str, arguments: dict[str, Any], *, check: bool = False, diff: bool = False) -> Answer:
    """Run one of the collection's modules and return its result, even if it failed."""
    ended = run(module, arguments, check, diff)
    return Answer(ended.answer, ended.stderr, ended.code)
