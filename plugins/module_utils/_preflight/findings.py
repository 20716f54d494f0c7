# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the checks of preflight take and return."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

Facts = Mapping[str, Any]
# The problem, and what to do.
Words = tuple[str, str]


@dataclass(frozen=True)
class Finding:
    """A problem of one or several hosts."""

    host: str
    problem: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.host}: {self.problem}. {self.remedy}"
