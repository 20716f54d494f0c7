# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sysctls that Kubernetes needs: what the kernel has now, and which files of the host set other values."""

from __future__ import annotations

import os
from collections.abc import Mapping
from pathlib import Path

from .._base.text_files import text_of

OUR_FILE = "/etc/sysctl.d/zz-plainkube.conf"
# `sysctl -p` and `sysctl --system` apply this file after all others. systemd does not.
LEGACY_FILE = "/etc/sysctl.conf"
# Of files with the same name, systemd reads only the first in this order.
DIRECTORIES = ("/etc/sysctl.d", "/run/sysctl.d", "/usr/local/lib/sysctl.d", "/usr/lib/sysctl.d")
KERNEL = "/proc/sys"


def parse(text: str) -> dict[str, str]:
    """Return the settings in the text of a sysctl.d file, with dots in the keys. The last line for a key wins."""
    found = {}
    for line in text.splitlines():
        key, equals, value = line.strip().partition("=")
        if equals and not key.startswith(("#", ";")):
            found[key.strip().lstrip("-").replace("/", ".")] = " ".join(value.split())
    return found


def kernel_file(key: str, root: str = "") -> Path:
    """Return the file in which the kernel has a key's value."""
    return Path(root + KERNEL, key.replace(".", "/"))


def ineffective(wanted: Mapping[str, str], root: str = "") -> list[str]:
    """Return a line for each key that has another value in the kernel. Keys that it does not have are left out."""
    live = {key: " ".join(text_of(str(kernel_file(key, root))).split()) for key in wanted}
    return [f"{key} is {live[key]}, not {value}" for key, value in wanted.items() if live[key] not in ("", value)]


def locked(wanted: Mapping[str, str], root: str = "") -> list[str]:
    """Return the lines of ineffective() for keys that cannot be written, as in most containers."""
    fixed = {key: value for key, value in wanted.items() if not os.access(kernel_file(key, root), os.W_OK)}
    return ineffective(fixed, root)


def all_files(root: str = "") -> list[Path]:
    """Return the files that systemd applies, in their order."""
    files = {path.name: path for directory in reversed(DIRECTORIES) for path in Path(root + directory).glob("*.conf")}
    return [files[name] for name in sorted(files)]


def contradictions(wanted: Mapping[str, str], root: str = "") -> dict[str, list[str]]:
    """Return the files that are applied after ours and set other values, each with these settings."""
    later = [str(path) for path in all_files(root) if path.name > Path(OUR_FILE).name]
    found = {}
    for path in [*later, root + LEGACY_FILE]:
        settings = [
            f"{key} = {value}" for key, value in parse(text_of(path)).items() if wanted.get(key, value) != value
        ]
        if settings:
            found[path[len(root) :]] = settings
    return found
