# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All linters pass. No rule is disabled globally: exceptions are marked on the affected line."""

from __future__ import annotations

import os
import subprocess
import sys
import tomllib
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
SOURCES = ("plugins", "roles")


def of_hosts(*folders: str) -> list[str]:
    """Return the files in these folders that ruff checks for Python 3.9."""
    settings = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["tool"]["ruff"]
    files = {
        str(path.relative_to(ROOT)) for pattern in settings["per-file-target-version"] for path in ROOT.glob(pattern)
    }
    return sorted(name for name in files if name.startswith(folders))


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
        ("vermin", "--target=3.9-", "--violations", "--no-tips", *of_hosts(*SOURCES)),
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
