# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeping the arguments and results of a module out of logs."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from ansible import constants as C
from ansible.utils.display import Display


@contextmanager
def without_logging(connection: Any) -> Iterator[None]:
    """Prevent the connection from showing results of modules with -vvv inside this context."""
    # The connection has its own copy of the action's play context.
    context = connection._play_context
    before = context.no_log
    # It also hides why a login fails, so it is only set where results would be shown.
    context.no_log = before or max(Display().verbosity, C.LOG_VERBOSITY or 0) > 2
    try:
        yield
    finally:
        context.no_log = before
