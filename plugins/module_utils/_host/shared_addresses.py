# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The addresses that a node shares with others: which ones it holds, and moving them away and back."""

from __future__ import annotations

import re
from pathlib import Path

from .._base.text_files import our_text, text_of
from .._base.waiting import wait_for
from . import netlink

CONFIGURATION = "/etc/plainkube/shared-addresses.conf"
# keepalived lowers the host's priority while this file has a 1. A reboot deletes it.
AWAY = Path("/run/plainkube-shared-addresses/away")
# Another host takes over after three announcements with a lower priority than its own.
MOVE_SECONDS = 10


def configured() -> set[str]:
    """Return the addresses that this host can hold."""
    return set(re.findall(r"(?m)^ +([0-9.]+)/32$", our_text(CONFIGURATION)))


def held() -> list[str]:
    """Return the addresses that this host holds now."""
    return sorted(configured() & {found["address"].partition("/")[0] for found in netlink.interfaces()})


def is_away() -> bool:
    """Return whether the host leaves the addresses to others."""
    return text_of(str(AWAY)).strip() == "1"


def move_away() -> list[str]:
    """Let other hosts take the addresses, and return those that none has taken."""
    AWAY.parent.mkdir(exist_ok=True)
    AWAY.write_text("1\n", encoding="utf-8")
    return wait_for(held, MOVE_SECONDS, 0.2)


def come_back() -> bool:
    """Let this host hold the addresses that it can serve. Return whether it had left them to others."""
    if not is_away():
        return False
    AWAY.write_text("0\n", encoding="utf-8")
    return True
