# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The README's figures are those of docs/performance.md. To change one, copy its row from there."""

from __future__ import annotations

import re
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
BEFORE, FIGURES, AFTER = re.split(r"(?s)\n## Figures\n(.*?)(?=\n## )", (ROOT / "README.md").read_text(encoding="utf-8"))
MEASURED = re.compile(r"\d[\d.,]* (?:m?s|seconds|min|minutes|hours|[MG]i?B|requests|changes)\b")


def test_each_figure_of_the_readme_is_a_row_of_the_performance_page() -> None:
    rows = [line for line in FIGURES.splitlines() if line.startswith("| ")]
    assert any(MEASURED.search(row) for row in rows)
    page = (ROOT / "docs/performance.md").read_text(encoding="utf-8").splitlines()
    assert [row for row in rows if row not in page] == []


def test_the_readme_has_no_figures_outside_that_table() -> None:
    assert MEASURED.findall(BEFORE + re.sub(r"(?m)^\|.*", "", FIGURES) + AFTER) == []
