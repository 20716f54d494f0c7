# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record of the commit on which each file of fault tests last passed, and its table in docs/support.md."""

from __future__ import annotations

import re
import subprocess
from pathlib import Path

import yaml

FOLDER = "tests/faults"
RECORD = f"{FOLDER}/passed.yml"
PAGE = "docs/support.md"
HEADER = "---\n# The commit on which each file last passed with all its cases. Only make faults writes this.\n"
# A row of the page: the file, what it tests, and its status.
ROW = re.compile(r"(?m)^(\| `(test_\w+\.py)` \|.*\|)[^|\n]*\|$")


def git(checkout: Path, *arguments: str) -> list[str]:
    """Return the lines that a git command prints."""
    return subprocess.check_output(["git", *arguments], cwd=checkout, text=True).splitlines()


def files(checkout: Path) -> list[str]:
    """Return the names of the files of fault tests."""
    return sorted(path.name for path in (checkout / FOLDER).glob("test_*.py"))


def read(checkout: Path) -> dict[str, str]:
    """Return the commit of the last pass by file. Exit if the record is damaged, for example by a merge."""
    try:
        passes = yaml.load((checkout / RECORD).read_bytes(), yaml.BaseLoader)
    except (OSError, yaml.YAMLError):
        passes = None
    if not isinstance(passes, dict) or not all(re.fullmatch("[0-9a-f]{40,}", str(value)) for value in passes.values()):
        raise SystemExit(f"{RECORD} does not map files to commits. Restore it with git.")
    return {name: passes[name] for name in files(checkout) if name in passes}


def with_statuses(page: str, passes: dict[str, str]) -> str:
    """Return the text of the page with the status of each file."""
    return ROW.sub(lambda row: f"{row[1]} {passes.get(row[2], '')[:8] or 'none'} |", page)


def record(checkout: Path, name: str, commit: str) -> None:
    """Write the pass of a file to the record and to the page."""
    passes = {**read(checkout), name: commit}
    (checkout / RECORD).write_text(HEADER + yaml.safe_dump(passes), encoding="utf-8")
    page = checkout / PAGE
    page.write_text(with_statuses(page.read_text(encoding="utf-8"), passes), encoding="utf-8")


def not_passed_since_release(checkout: Path) -> list[str]:
    """Return the files without a pass on a commit between the previous release and HEAD."""
    # A clone may lack the tag, but it has the commit that set the version.
    (release,) = git(checkout, "log", "--max-count=1", "--format=%H", "-G^version:", "--", "galaxy.yml")
    since = git(checkout, "rev-list", "--ancestry-path", f"{release}..HEAD")
    passes = read(checkout)
    return [name for name in files(checkout) if passes.get(name) not in since]
