# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading a member's settings from the text of its unit."""

from __future__ import annotations

import posixpath
import re

ETCD_DATA = "/var/lib/etcd"


def data_directory(unit_text: str) -> str:
    """Return the data folder from the text of an etcd unit."""
    found = re.search(r"--data-dir=(\S+)", unit_text)
    return posixpath.normpath(found.group(1)) if found else ETCD_DATA


def member_name(unit_text: str) -> str:
    """Return the name of the member from the text of an etcd unit, empty if there is none."""
    found = re.search(r"--name=(\S+)", unit_text)
    return found.group(1) if found else ""


def log_directory(unit_text: str, data_dir: str) -> str:
    """Return the folder of the write-ahead log from the text of an etcd unit. Without it, a member has no data."""
    found = re.search(r"--wal-dir=(\S+)", unit_text)
    return found.group(1) if found else posixpath.join(data_dir, "member", "wal")
