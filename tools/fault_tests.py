# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make faults and make proof: run the fault tests file by file with all their cases, and record their results.

A file is left out while the paths that it names in tests/faults/paths.yml are as they were when it passed. The others
run in the order of their last pass, oldest first. So the command goes on where it stopped, even after a fix.
The test of the defaults comes first, and then the stages of the life test. Their lab is saved after each one, so they
go on there too.
"""

from __future__ import annotations

import argparse
import math
import os
import re
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import fault_passes
import saved_stage
from fault_passes import FOLDER, RECORD, Run, git

CHECKOUT = Path(__file__).resolve().parent.parent
# With these variables, a file may run on another lab than its own, or only in part.
OVERRIDES = ("KEEP", "LAB_INVENTORY", "PYTEST_ADDOPTS")
FIRST = "test_defaults.py"
SHARED_LAB = re.compile(r'^INVENTORY = SHARED_LAB = "(.+)"$', re.MULTILINE)
# Tests print their figures, which docs/performance.md quotes.
OUTPUT = ("--verbose", "--tb=short", "-rA", "--durations=0", "--durations-min=30")
PASSED, FAILED, NOT_RUN = "passed", "FAILED", "not run: it needs the stage before it"


def changes_since(commit: str) -> list[str]:
    """Return the files in which the checkout differs from a commit, except the record."""
    changed = git(CHECKOUT, "diff", "--name-only", "--no-renames", commit, "--", f":!{RECORD}")
    code = ("playbooks", "plugins", "roles", "tests", "tools")
    return changed + git(CHECKOUT, "ls-files", "--others", "--exclude-standard", "--", *code)


def due(runs: dict[str, Run]) -> list[str]:
    """Return the files that have not passed on this code. Those without a pass come first, then the oldest."""
    ages = {commit: age for age, commit in enumerate(git(CHECKOUT, "rev-list", "--topo-order", "HEAD"))}
    passes = {name: run.commit for name, run in runs.items() if run.content}
    names = fault_passes.without_pass(CHECKOUT, runs, changes_since("HEAD"))
    return sorted(names, key=lambda name: -ages.get(passes.get(name, ""), len(ages)))


def lab_of(name: str) -> str:
    """Return the lab that a file shares with others, or else the file's name."""
    shared = SHARED_LAB.search((CHECKOUT / FOLDER / name).read_text(encoding="utf-8"))
    return shared[1] if shared else name


def by_lab(names: list[str]) -> list[str]:
    """Return the files once each. Those that share a lab take the place of the first of them, sorted by name."""
    labs = [lab_of(name) for name in names]
    return sorted(set(names), key=lambda name: (labs.index(lab_of(name)), name))


def handover(names: list[str], results: list[str]) -> str:
    """Return whether the next file takes the lab of the one before it, and whether it leaves it to the one after."""
    before, own, after = ["", *map(lab_of, names), ""][len(results) :][:3]
    words = {"take": before == own and results[-1] != FAILED, "leave": after == own}
    return " ".join(word for word, applies in words.items() if applies)


def doubt(commit: str) -> str:
    """Return why a pass would not count for a commit, or an empty text if it would."""
    reasons = [f"{name} is set" for name in OVERRIDES if os.environ.get(name)]
    reasons += [f"{name} differs from commit {commit[:8]}" for name in changes_since(commit)]
    return reasons[0] if reasons else ""


def run_pytest(name: str, report: Path, sharing: str) -> int:
    """Run all cases of a file, and return the exit status."""
    command = [sys.executable, "-m", "pytest", *OUTPUT, f"--junitxml={report}", f"{FOLDER}/{name}"]
    with subprocess.Popen(
        command, cwd=CHECKOUT, env={**os.environ, "FAULTS": "all", "LAB_HANDOVER": sharing}
    ) as process:
        try:
            return process.wait()
        except KeyboardInterrupt:
            # pytest has got the signal too, and is destroying its lab.
            process.wait()
            sys.exit(f"\nInterrupted in {name}. To go on, run the same command again.")


def content_of(name: str) -> str:
    """Return what identifies the committed paths of a file."""
    return fault_passes.digest(fault_passes.named_paths(CHECKOUT)[name], fault_passes.tree_of(CHECKOUT, "HEAD"))


def run_file(name: str, sharing: str, saves: bool = False) -> str:
    """Run a file, record its failure or its whole pass, and return its result. saves: the lab, after a pass."""
    (commit,) = git(CHECKOUT, "rev-parse", "HEAD")
    if reason := doubt(commit):
        print(f"A pass will not be recorded: {reason}.", flush=True)
    begin = time.monotonic()
    with tempfile.TemporaryDirectory() as folder:
        report = Path(folder, "report.xml")
        passed = run_pytest(name, report, sharing) == 0
        if passed and ElementTree.parse(report).find(".//skipped") is not None:
            reason = "a test was skipped or is expected to fail"
    if reason := reason or doubt(commit):
        return f"no failure, but not recorded: {reason}" if passed else FAILED
    fault_passes.record(CHECKOUT, name, commit, math.ceil((time.monotonic() - begin) / 60), passed)
    if passed and saves:
        saved_stage.save(content_of(name))
    return PASSED if passed else FAILED


def stages_for(wanted: list[str]) -> list[str]:
    """Return the stages that lead to the wanted ones: from the saved lab if that comes before them, or else all."""
    stages = fault_passes.stages(CHECKOUT)
    if not (numbers := [number for number, name in enumerate(stages) if name in wanted]):
        return []
    label = saved_stage.label()
    first = next((number + 1 for number in range(numbers[0]) if content_of(stages[number]) == label), 0)
    return stages[first : numbers[-1] + 1]


def run_stages(names: list[str]) -> Iterator[str]:
    """Run stages on one cluster, and yield the result of each. None runs after a failure."""
    stages, result = fault_passes.stages(CHECKOUT), ""
    try:
        if names[0] != stages[0]:
            saved_stage.restore()
        for name in names:
            if result in (FAILED, NOT_RUN):
                result = NOT_RUN
            else:
                print(f"\n--- {name} (stage {stages.index(name) + 1} of {len(stages)})", flush=True)
                result = run_file(name, "leave" if name == stages[0] else "take leave", saves=name != stages[-1])
            yield result
        if (names[-1], result) == (stages[-1], PASSED):
            saved_stage.discard()
    finally:
        if not os.environ.get("KEEP"):
            saved_stage.destroy()


def run_all(first: list[str], stages: list[str], others: list[str]) -> Iterator[str]:
    """Run these files in this order, and yield the result of each."""
    for name in first:
        print(f"\n--- {name} (the defaults)", flush=True)
        yield run_file(name, "")
    if stages:
        yield from run_stages(stages)
    results: list[str] = []
    for number, name in enumerate(others, 1):
        print(f"\n--- {name} ({number} of {len(others)})", flush=True)
        results.append(run_file(name, handover(others, results)))
        yield results[-1]


def main() -> int:
    """Run the files, and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("files", nargs="*", metavar="FILE", help="run these files, even if they have passed")
    parser.add_argument("--proof", action="store_true", help="only the files that each release needs on its own code")
    options = parser.parse_args()
    chosen = options.files
    if unknown := sorted(set(chosen) - set(fault_passes.files(CHECKOUT))):
        parser.error(f"{FOLDER} has no file {', '.join(unknown)}")
    if not (CHECKOUT / ".git").exists():
        sys.exit("Run make faults in a Git clone: it records the commit on which each file passes.")
    runs = fault_passes.read(CHECKOUT)
    scope = fault_passes.proof(CHECKOUT) if options.proof else fault_passes.files(CHECKOUT)
    names = chosen or [name for name in due(runs) if name in scope]
    first, stages = [FIRST] if FIRST in names else [], stages_for(names)
    others = by_lab([name for name in names if name not in (FIRST, *fault_passes.stages(CHECKOUT))])
    results, lines, begin = [], [], time.monotonic()
    for result, name in zip(run_all(first, stages, others), [*first, *stages, *others], strict=True):
        results.append(result)
        lines.append(f"{name:<36}{(time.monotonic() - begin) / 60:4.0f} min  {result}")
        begin = time.monotonic()
    print("", *lines, sep="\n")
    if fault_passes.read(CHECKOUT) != runs:
        print(f"Commit {RECORD} to keep these results.")
    print(f"Files without a pass on this code: {len(set(scope) & set(due(fault_passes.read(CHECKOUT))))}")
    return 1 if FAILED in results else 0


if __name__ == "__main__":
    sys.exit(main())
