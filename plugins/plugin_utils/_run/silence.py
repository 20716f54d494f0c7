# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeping the arguments and results of a module out of logs."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any


@contextmanager
def silenced(play_context: Any) -> Iterator[None]:
    """Prevent the connection from showing results of modules with -vvv inside this context."""
    before, play_context.no_log = play_context.no_log, True
    try:
        yield
    finally:
        play_context.no_log = before
