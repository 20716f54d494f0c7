# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Fetching the artifacts and images that a host will need in the background, while the run goes on.

Nothing depends on it. Whoever needs an artifact waits for its lock, fetches it if it is still missing, and reports what
is wrong.
"""

from __future__ import annotations

import contextlib
import os
import signal
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path
from typing import Any

from .._artifacts import artifacts_io
from .._artifacts.artifacts import version_directory
from .._base import commands
from .._base.errors import PlainkubeError

LONGEST_SECONDS = 1800


def start(root: str, items: Sequence[dict[str, Any]], arch: str, pulls: Sequence[str] | None = None) -> None:
    """Start a process that stores artifacts without putting them to use, and ends by itself.

    pulls: only if containerd runs. It then imports the images among the artifacts, and pulls these.
    """
    os.umask(0o022)
    Path(root).mkdir(parents=True, exist_ok=True)
    # What is in use only changes in the host's turn.
    new = [item for item in items if item["reference"] or not Path(version_directory(root, item)).exists()]
    if child := os.fork():
        os.waitpid(child, 0)
        return
    try:
        _detach()
        with ThreadPoolExecutor(artifacts_io.AT_ONCE) as pool:
            pool.map(partial(_fetch, root, arch, pulls is not None), new)
            pool.map(_pull, pulls or ())
    finally:
        os._exit(0)


def _detach() -> None:
    """Go on in a process for which neither SSH nor sudo waits."""
    os.setsid()
    nothing = os.open(os.devnull, os.O_RDWR)
    for stream in range(3):
        os.dup2(nothing, stream)
    if os.fork():
        os._exit(0)
    signal.alarm(LONGEST_SECONDS)


def _fetch(root: str, arch: str, imports: bool, item: dict[str, Any]) -> None:
    # After a reset, root is gone, and this fails.
    with contextlib.suppress(PlainkubeError, OSError):
        artifacts_io.act_without_host_lock(root, [item], arch, only_beside=not (imports and item["reference"]))


def _pull(reference: str) -> None:
    with contextlib.suppress(PlainkubeError):
        commands.run(
            ["crictl", "pull", "--", reference], artifacts_io.IMPORT_SECONDS, environment={"PATH": commands.PATH}
        )
