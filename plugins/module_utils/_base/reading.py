# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the output of a host's commands. Changes nothing."""

from __future__ import annotations

import json
from collections.abc import Sequence
from typing import Any

from . import commands
from .errors import PlainkubeError

COMMAND_SECONDS = 20


class ReadError(PlainkubeError):
    """Something could not be read. The message says why."""


def run(argv: Sequence[str]) -> str:
    """Return the output of a command. Raises ReadError with the command's own error message."""
    return commands.output(argv, ReadError, COMMAND_SECONDS)


def run_json(argv: Sequence[str]) -> Any:
    """Return the parsed JSON output of a command, or None if it prints nothing. Raises ReadError."""
    printed = run(argv)
    try:
        return json.loads(printed) if printed.strip() else None
    except ValueError as error:
        raise ReadError(f"{' '.join(argv)}: the output is not JSON: {error}") from None
