# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeps a key that a later task writes on the controller out of Git."""

from __future__ import annotations

from pathlib import Path

from .._procedures.task import Task
from .._run import git_ignore
from .._run.steps import PathName, Result


def run(task: Task, *, folder: PathName, pattern: str) -> Result:
    """Add a pattern to the .gitignore of a folder."""
    is_missing = not git_ignore.is_ignored(Path(folder), pattern)
    if not task.check_mode:
        git_ignore.ignore(Path(folder), pattern)
    return {"changed": is_missing}
