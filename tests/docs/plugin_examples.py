# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The examples in the documentation of plugins."""

from __future__ import annotations

import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"


def examples(plugin: str, site: Mapping[str, str] = frozendict()) -> list[dict[str, Any]]:
    """Return the tasks of a plugin such as modules/files. site: what a reader replaces, such as addresses."""
    (text,) = re.findall(r'(?s)\nEXAMPLES = r"""(.*?)"""', (PLUGINS / f"{plugin}.py").read_text(encoding="utf-8"))
    for printed, own in site.items():
        text = text.replace(printed, own)
    tasks: list[dict[str, Any]] = yaml.safe_load(text)
    return tasks
