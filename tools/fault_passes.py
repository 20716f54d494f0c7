# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The record of the fault tests' passes. A pass counts as long as the paths that its file names keep their content."""

from __future__ import annotations

import fnmatch
import hashlib
import re
import subprocess
from collections.abc import Iterable
from dataclasses import asdict, dataclass
from pathlib import Path

import yaml

FOLDER = "tests/faults"
RECORD = f"{FOLDER}/passed.yml"
PATHS = f"{FOLDER}/paths.yml"
HEADER = "---\n# The last run of each file. One without content has failed. Only make faults writes this.\n"


@dataclass(frozen=True)
class Run:
    """The last run of a file.

    content: the digest of what has passed, None after a failure. attempts: this run and the failures just before it.
    """

    commit: str
    content: str | None = None
    minutes: int | None = None
    attempts: int | None = None


def git(checkout: Path, *arguments: str) -> list[str]:
    """Return the lines that a git command prints."""
    command = ["git", "-c", "core.quotePath=false", *arguments]
    return subprocess.check_output(command, cwd=checkout, text=True).splitlines()


def files(checkout: Path) -> list[str]:
    """Return the names of the files of fault tests."""
    return sorted(path.name for path in (checkout / FOLDER).glob("test_*.py"))


def stages(checkout: Path) -> list[str]:
    """Return the files of the life test in their order. Each goes on with the cluster of the one before it."""
    return fnmatch.filter(files(checkout), "test_life_*")


def proof(checkout: Path) -> list[str]:
    """Return the files of make proof."""
    return [*stages(checkout), *yaml.safe_load((checkout / PATHS).read_bytes())["proof"]]


def named_paths(checkout: Path) -> dict[str, list[str]]:
    """Return the patterns of the paths that each file tests. A stage also depends on the stages before it."""
    table, life = yaml.safe_load((checkout / PATHS).read_bytes()), stages(checkout)
    entries = {name: [f"{FOLDER}/{name}", *table["files"].get(name, ["product"])] for name in files(checkout)}
    for number, name in enumerate(life, 1):
        entries[name] = [*(f"{FOLDER}/{stage}" for stage in life[:number]), "product", "life"]
    return {name: [path for one in own for path in table["groups"].get(one, [one])] for name, own in entries.items()}


def matching(patterns: Iterable[str], paths: Iterable[str]) -> list[str]:
    """Return the paths that match a pattern, or are in a directory that does. No test runs a README."""
    named = re.compile("|".join(fnmatch.translate(f"{pattern}/*") for pattern in patterns))
    return [path for path in paths if named.match(f"{path}/") and not path.endswith("README.md")]


def tree_of(checkout: Path, commit: str) -> dict[str, str]:
    """Return a line with the mode, hash and name of each file of a commit, by its name."""
    return {line.partition("\t")[2]: line for line in git(checkout, "ls-tree", "-r", commit)}


def digest(patterns: Iterable[str], tree: dict[str, str]) -> str:
    """Return what identifies the content of these paths, in whichever commit."""
    return hashlib.sha256("\n".join(tree[path] for path in matching(patterns, tree)).encode()).hexdigest()[:20]


def read(checkout: Path) -> dict[str, Run]:
    """Return the last run by file. Exit if the record is damaged, for example by a merge."""
    try:
        runs = {name: Run(**entry) for name, entry in yaml.safe_load((checkout / RECORD).read_bytes()).items()}
    except OSError, yaml.YAMLError, AttributeError, TypeError:
        raise SystemExit(f"{RECORD} does not map files to their last runs. Restore it with git.") from None
    return {name: runs[name] for name in files(checkout) if name in runs}


def write(checkout: Path, runs: dict[str, Run]) -> None:
    """Write the record, with a line for each file."""
    entries = {name: {key: value for key, value in asdict(run).items() if value} for name, run in runs.items()}
    (checkout / RECORD).write_text(HEADER + yaml.safe_dump(entries, default_flow_style=None, width=160), "utf-8")


def record(checkout: Path, name: str, commit: str, minutes: int | None = None, passed: bool = True) -> None:
    """Record the run of a file on a commit. A failure replaces an earlier pass."""
    runs = read(checkout)
    failures = runs[name].attempts if name in runs and not runs[name].content else 0
    content = digest(named_paths(checkout)[name], tree_of(checkout, commit)) if passed else None
    write(checkout, {**runs, name: Run(commit, content, minutes, (failures or 0) + 1)})


def without_pass(checkout: Path, runs: dict[str, Run], uncommitted: Iterable[str] = ()) -> list[str]:
    """Return the files that have not passed on the content of HEAD, or that name one of the uncommitted paths."""
    tree = tree_of(checkout, "HEAD") | dict.fromkeys(uncommitted, "uncommitted")
    named = named_paths(checkout)
    return [name for name in named if name not in runs or runs[name].content != digest(named[name], tree)]


def not_passed_since_release(checkout: Path) -> list[str]:
    """Return the files that a release of HEAD still needs. The previous release's passes count for unchanged paths."""
    return without_pass(checkout, read(checkout))
