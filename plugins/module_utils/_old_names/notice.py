# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The warning about an old name."""

from __future__ import annotations


def notice(old: str, new: str) -> str:
    """Return the warning. Ansible prints equal warnings once, wherever they come from."""
    return f"{old} is an old name, which keeps working. Its successor is {new}."
