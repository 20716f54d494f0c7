# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What sshd does with its configuration, whatever the files seem to say."""

from __future__ import annotations

import glob
import re
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from .._base import commands
from .._base.text_files import text_of

CONFIGURATION = "/etc/ssh/sshd_config"
# sshd's own limit.
DEEPEST_INCLUDE = 16


class Line(NamedTuple):
    """A setting in a file. key: in lower case. match: the condition under which it applies, or empty."""

    path: str
    key: str
    value: str
    match: str


def effective(path: str = CONFIGURATION) -> dict[str, str]:
    """Return the settings outside of Match blocks, in lower case. Empty if there is no sshd that accepts the file."""
    found: dict[str, list[str]] = {}
    for line in commands.printed_by(["sshd", "-T", "-f", path]).lower().splitlines():
        key, _space, value = line.partition(" ")
        found.setdefault(key, []).append(value)
    return {key: " ".join(values) for key, values in found.items()}


def ports(path: str = CONFIGURATION) -> list[int]:
    """Return the ports of sshd. Ansible may know another one, or none, as behind a port forward."""
    activated = commands.printed_by(["systemctl", "list-sockets", "--no-legend", "ssh.socket", "sshd.socket"])
    addresses = f"{effective(path).get('listenaddress', '')} {activated}"
    return sorted({int(port) for port in re.findall(r":(\d+)\s", addresses)})


def lines(path: str = CONFIGURATION, match: str = "", depth: int = 0) -> Iterator[Line]:
    """Yield the settings in a file and in those that it includes, each of which begins with a line without a key."""
    yield Line(path, "", "", match)
    for key, value in re.findall(r"(?m)^[ \t]*(\w+)[ \t=]+([^#\n]*)", text_of(path)):
        if key.lower() == "match":
            match = value.strip()
        elif key.lower() != "include":
            yield Line(path, key.lower(), " ".join(value.replace('"', "").split()), match)
        elif depth < DEEPEST_INCLUDE:
            for pattern in value.replace('"', "").split():
                for included in sorted(glob.glob(str(Path(CONFIGURATION).parent / pattern))):  # noqa: PTH207
                    yield from lines(included, match, depth + 1)
