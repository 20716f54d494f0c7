# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs mutation tests on the code that protects quorum, data and keys, and shows the surviving mutants.

    make mutants                           all of GUARDS
    make mutants FILE=quorum.py       one file

Fails if the tests kill fewer than 90% of the mutants. Message texts are not mutated. mutmut skips decorated functions,
such as properties: mutate those by hand. An equivalent mutant, such as `or 1` instead of `or 0` before a comparison
with 1000, cannot be killed.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from fnmatch import fnmatch
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
WORK = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "plainkube" / "mutants"
COLLECTION = "ansible_collections/plainkube/cluster"
NOTICED_AT_LEAST = 0.9

# Files under plugins, each with the unit tests under tests/unit/plugins that should kill its mutants.
GUARDS = {
    "module_utils/_checks/etcd.py": ["module_utils/_checks/test_etcd.py"],
    "module_utils/_etcd/cluster.py": [
        "module_utils/_etcd/test_cluster.py",
        "module_utils/_etcd_members/test_quorum.py",
    ],
    "module_utils/_etcd_members/first_start.py": ["module_utils/_etcd_members/test_first_start.py"],
    "module_utils/_etcd_members/members.py": ["module_utils/_etcd_members/test_members.py"],
    "module_utils/_etcd_members/quorum.py": ["module_utils/_etcd_members/test_quorum.py"],
    "module_utils/_host/units.py": ["module_utils/_host/test_units.py", "modules/test_units_module.py"],
    "plugin_utils/_run/rolling_locks.py": ["plugin_utils/_run/test_rolling_locks.py"],
    "module_utils/_etcd_restore/restore.py": ["module_utils/_etcd_restore/test_restore.py"],
    "module_utils/_etcd_backup/snapshots.py": ["module_utils/_etcd_backup/test_snapshots.py"],
    "module_utils/_reset/reset.py": ["module_utils/_reset/test_reset.py"],
    "plugin_utils/_components/reset_permission.py": ["plugin_utils/_components/test_reset_permission.py"],
    "plugin_utils/_pki/cluster_identity.py": ["plugin_utils/_pki/test_cluster_identity.py"],
    "plugin_utils/_pki/leaf_certificates.py": ["plugin_utils/_pki/test_leaf_certificates.py"],
    "plugin_utils/_pki/x509.py": ["plugin_utils/_pki/test_leaf_certificates.py"],
}
# In these files, only the functions whose names end with these patterns are guards.
FUNCTIONS = {
    "module_utils/_etcd_restore/restore.py": ["_faults", "_steps", "must_stage", "may_finish"],
    "module_utils/_etcd_backup/snapshots.py": ["_faults", "files_to_prune", "reusable_snapshot"],
    "module_utils/_reset/reset.py": ["faults", "mounts_to_undo", "is_below"],
    "plugin_utils/_components/reset_permission.py": ["_fault*", "_healthy"],
    "plugin_utils/_pki/cluster_identity.py": ["_Comparer*"],
    "plugin_utils/_pki/leaf_certificates.py": ["present_from", "_refuse_strangers"],
    "plugin_utils/_pki/x509.py": ["issue_leaf", "_key_usage", "is_issued_by"],
}

CONFIGURATION = """\
[tool.mutmut]
source_paths = ["ansible_collections"]
only_mutate = {files}
pytest_add_cli_args_test_selection = {tests}
disable_mutation_types = ["string"]
# Tests that start processes of their own must not meet those of mutmut.
process_isolation = "forkserver"
use_git_change_detection = false

[tool.pytest.ini_options]
addopts = "-q --import-mode=importlib -p no:cacheprovider"
pythonpath = [".", "tests/unit"]
"""


def prepare(guards: dict[str, list[str]]) -> None:
    """Copy the code under test: the checkout contains a symlink to itself, which mutmut would follow forever."""
    shutil.rmtree(WORK, ignore_errors=True)
    ignored = shutil.ignore_patterns("__pycache__")
    for folder in ("plugins", "roles"):
        shutil.copytree(CHECKOUT / folder, WORK / COLLECTION / folder, ignore=ignored)
    shutil.copy(CHECKOUT / "galaxy.yml", WORK / COLLECTION)
    shutil.copytree(CHECKOUT / "tests/unit", WORK / "tests/unit", ignore=ignored)
    files = [f"*/{name}" for name in guards]
    tests = sorted({f"tests/unit/plugins/{test}" for tests in guards.values() for test in tests})
    text = CONFIGURATION.format(files=json.dumps(files), tests=json.dumps(tests))
    (WORK / "pyproject.toml").write_text(text, encoding="utf-8")


def mutmut(*words: str, quiet: bool = True) -> str:
    """Run mutmut on the copy and return what it prints."""
    command = [sys.executable, "-m", "mutmut", *words]
    done = subprocess.run(command, cwd=WORK, stdout=subprocess.PIPE if quiet else None, text=True, check=True)
    return done.stdout or ""


def main() -> int:
    wanted = sys.argv[1:]
    guards = {name: tests for name, tests in GUARDS.items() if not wanted or Path(name).name in wanted}
    if not guards:
        print(f"No such file: {' '.join(wanted)}. Known: {', '.join(Path(name).name for name in GUARDS)}")
        return 2
    prepare(guards)
    patterns = [
        f"*.{name.removesuffix('.py').replace('/', '.')}.*{function}__mutmut_*"
        for name in guards
        for function in FUNCTIONS.get(name, [""])
    ]
    mutmut("run", *patterns, quiet=False)
    results = (line.strip().rsplit(": ", 1) for line in mutmut("results", "--all", "true").splitlines() if ": " in line)
    verdicts = {name: verdict for name, verdict in results if any(fnmatch(name, pattern) for pattern in patterns)}
    alive = [name for name, verdict in verdicts.items() if verdict not in ("killed", "timeout", "caught by type check")]
    for name in alive:
        print(f"\n{name.rpartition('plugins.')[2]}: {verdicts[name]}")
        # Skip the diff for mutants that no test covers.
        if verdicts[name] != "no tests":
            lines = mutmut("show", name).splitlines()
            print("\n".join(line for line in lines if line[:1] in "+-" and line[:3] not in ("+++", "---")))
    share = 1 - len(alive) / len(verdicts) if verdicts else 0
    print(f"\nThe unit tests notice {len(verdicts) - len(alive)} of {len(verdicts)} faults ({share:.0%}).")
    return int(share < NOTICED_AT_LEAST)


if __name__ == "__main__":
    sys.exit(main())
