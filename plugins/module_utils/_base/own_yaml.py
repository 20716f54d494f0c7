# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Loads the YAML that the collection ships or has written. For the files of users, see user_files."""

from __future__ import annotations

import contextlib
from typing import Any

LOADER: Any = None
# The controller has PyYAML; hosts may not.
with contextlib.suppress(ImportError):
    import yaml

    # Ten times as fast, if PyYAML was built with it.
    LOADER = getattr(yaml, "CSafeLoader", yaml.SafeLoader)


def load_yaml(content: bytes | str) -> Any:
    """Return the data of a document. Raises yaml.YAMLError."""
    return yaml.load(content, Loader=LOADER)
