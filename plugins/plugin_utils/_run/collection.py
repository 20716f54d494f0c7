# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The release of this collection."""

from __future__ import annotations

from pathlib import Path

from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._components.records import ROLES


def release() -> str:
    """Return the version. An installed collection has a manifest in place of galaxy.yml."""
    about = load_yaml(next(filter(Path.exists, map(ROLES.with_name, ("galaxy.yml", "MANIFEST.json")))).read_bytes())
    return str(about.get("collection_info", about)["version"])
