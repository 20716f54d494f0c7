# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The error of a tenants document, and its message."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ..._base.errors import PlainkubeError

FAULTS_SHOWN = 100


class DocumentError(PlainkubeError):
    """A tenants document has faults. The message has one line for each."""


def message(faults: Sequence[Any], source: str) -> str:
    """Return the message for a document with faults."""
    count = "one fault" if len(faults) == 1 else f"{len(faults)} faults"
    lines = [f"- {fault}" for fault in faults[:FAULTS_SHOWN]]
    more = [f"- and {len(faults) - FAULTS_SHOWN} more"] if len(faults) > FAULTS_SHOWN else []
    return "\n".join([f"{source} has {count}; nothing was written.", *lines, *more])
