# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""System calls that Python has no function for. Their numbers are the same on all architectures."""

from __future__ import annotations

import ctypes
import os
from typing import Any

FSCONFIG, FSPICK, QUOTACTL_FD = 431, 433, 443


def system_call(*arguments: Any) -> int:
    """Return the result of the call whose number is the first argument. Raises OSError."""
    words = [ctypes.c_long(one) if isinstance(one, int) else one for one in arguments]
    result: int = ctypes.CDLL(None, use_errno=True).syscall(*words)
    if result < 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
    return result
