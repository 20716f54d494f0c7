# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tests try the same generated cases everywhere, and make fuzz tries others."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
TEST = """
import source
from hypothesis import given, settings, strategies

@settings(max_examples=60)
@given(strategies.integers())
def test_numbers(number):
    assert settings().database is None
    print(number, file=open("cases", "a"))
"""


def test_only_the_seed_decides_which_cases_are_tried(tmp_path: Path) -> None:
    (tmp_path / "tests").mkdir()
    for name in ("Makefile", "tests/conftest.py"):
        shutil.copy(ROOT / name, tmp_path / name)
    (tmp_path / ".venv").symlink_to(sys.prefix)
    (tmp_path / "tests/test_numbers.py").write_text(TEST)

    def tried(*command: str, constant: int = 0, **variables: str) -> tuple[list[str], str]:
        (tmp_path / "cases").write_text("")
        (tmp_path / "source.py").write_text(f"NUMBERS = {list(range(1000, 1000 + constant))}\n")
        environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(tmp_path), **variables}
        done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return (tmp_path / "cases").read_text().split(), done.stdout

    usual, _said = tried(".venv/bin/pytest", "tests")
    assert tried(".venv/bin/pytest", "tests", constant=50, CI="true")[0] == usual
    fuzz = ["make", "--old-file=dev", "fuzz", "TESTS=tests", "TIMES=2"]
    new, said = tried(*fuzz)
    assert len(new) == 2 * len(usual)
    assert new[: len(usual)] != usual
    assert tried(*fuzz, *re.findall(r"SEED=\d+", said))[0] == new
