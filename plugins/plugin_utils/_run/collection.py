# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The release of this collection."""

from __future__ import annotations

from pathlib import Path

import yaml

from ...module_utils._components.records import ROLES


def release() -> str:
    """Return the version. An installed collection has a manifest in place of galaxy.yml."""
    about = yaml.safe_load(
        next(filter(Path.exists, map(ROLES.with_name, ("galaxy.yml", "MANIFEST.json")))).read_bytes()
    )
    return str(about.get("collection_info", about)["version"])
