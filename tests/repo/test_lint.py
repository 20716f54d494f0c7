# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All linters pass. No rule is disabled globally: exceptions are marked on the affected line."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
BIN = Path(sys.executable).parent
# Python scripts without a file extension.
SCRIPTS = sorted(
    f"tools/{path.name}"
    for path in (ROOT / "tools").iterdir()
    if path.is_file() and not path.suffix and "python" in path.read_text(encoding="utf-8").partition("\n")[0]
)


def lint(command: tuple[str, ...]) -> None:
    # ansible-lint looks for its helpers in PATH.
    environment = {**os.environ, "PATH": f"{BIN}{os.pathsep}{os.environ['PATH']}", "NO_COLOR": "1"}
    answer = subprocess.run(
        [str(BIN / command[0]), *command[1:]], cwd=ROOT, env=environment, capture_output=True, text=True, check=False
    )
    assert answer.returncode == 0, answer.stdout + answer.stderr


@pytest.mark.parametrize(
    "command",
    [("ruff", "check", ".", *SCRIPTS), ("ruff", "format", "--check", ".", *SCRIPTS), ("mypy",)],
    ids=lambda command: " ".join(command[:2]),
)
def test_a_quick_linter_has_nothing_to_say(command: tuple[str, ...]) -> None:
    lint(command)


@pytest.mark.parametrize(
    "command",
    [
        ("vermin", "--target=3.9-", "--violations", "--no-tips", "plugins/module_utils", "plugins/modules", "roles"),
        ("yamllint", "--strict", "."),
        ("ansible-lint", "--offline", "--strict"),
        ("python", "tests/sanity/run.py", "--quick"),
    ],
    ids=lambda command: " ".join(command[:2]),
)
def test_a_linter_has_nothing_to_say(command: tuple[str, ...]) -> None:
    lint(command)


def test_no_lint_rule_is_skipped_as_a_whole() -> None:
    settings = yaml.safe_load((ROOT / ".ansible-lint").read_text(encoding="utf-8"))
    assert settings["profile"] == "production"
    assert not {"skip_list", "warn_list"} & set(settings)


def test_each_release_of_ansible_has_the_same_exceptions() -> None:
    """Only the Python versions differ. ansible-test reads just its own release's file, so drift would go unnoticed."""
    first, *others = [
        Counter(re.sub(r"import-3\.\d+", "import", line) for line in path.read_text(encoding="utf-8").splitlines())
        for path in sorted((ROOT / "tests" / "sanity").glob("ignore-*.txt"))
    ]
    assert [line for other in others for line in (first - other) + (other - first)] == []
