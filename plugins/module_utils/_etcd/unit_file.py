# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading a member's settings from the text of its unit."""

from __future__ import annotations

import posixpath

from .._host.unit_text import flag_value

ETCD_DATA = "/var/lib/etcd"


def data_directory(unit_text: str) -> str:
    """Return the data directory from the text of an etcd unit."""
    return posixpath.normpath(flag_value(unit_text, "data-dir") or ETCD_DATA)


def member_name(unit_text: str) -> str:
    """Return the name of the member from the text of an etcd unit, empty if there is none."""
    return flag_value(unit_text, "name")


def log_directory(unit_text: str, data_dir: str) -> str:
    """Return the directory of the write-ahead log from the text of an etcd unit. Without it, a member has no data."""
    return flag_value(unit_text, "wal-dir") or posixpath.join(data_dir, "member", "wal")
