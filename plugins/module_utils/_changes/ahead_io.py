# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fetching a new host's artifacts while its package manager works."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import artifacts_io
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ROOT
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._host import installing_io


def install_packages(lists: Sequence[Mapping[str, Sequence[str]]], items: list[dict[str, Any]], arch: str) -> list[str]:
    """Install the missing packages and return their names, and fetch artifacts meanwhile. Raises PackageError."""
    os.umask(0o022)
    with ThreadPoolExecutor(1) as beside:
        beside.submit(fetch, ROOT, items, arch)
        return installing_io.install(lists, False)


def fetch(root: str, items: list[dict[str, Any]], arch: str) -> None:
    """Store the artifacts of which the host has no version yet, without putting them to use.

    A failure may be for lack of a package, such as the CAs. The component tries again later, and reports its own.
    """
    if new := [item for item in items if not Path(root, item["name"]).exists()]:
        with contextlib.suppress(PlainkubeError, OSError):
            artifacts_io.act(root, new, arch, only_beside=True)
