# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The drop-ins of containerd that the inventory asks for."""

from __future__ import annotations

import tomllib
from collections.abc import Mapping
from typing import Any

from ...module_utils._base.text_files import HEADER


def drop_ins(given: Mapping[Any, str]) -> list[dict[str, Any]]:
    """Return the files of a record for these names and texts. Raises ValueError."""
    return [
        {"path": f"/etc/containerd/conf.d/{name}.toml", "content": _content(text), "mode": "0600", "secret": True}
        for name, text in given.items()
    ]


def _content(text: str) -> str:
    # containerd would convert a file without a version from its oldest format.
    version = "" if "version" in tomllib.loads(text) else "version = 3\n"
    lines = text.replace("\r\n", "\n").strip()
    return f"# {HEADER}, from container_runtime_drop_ins.\n{version}{lines}\n"
