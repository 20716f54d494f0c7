# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""No other test runs the benchmarks, so a renamed function would break them unnoticed."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

BENCH = Path(__file__).resolve().parents[1] / "bench"


def test_the_benchmarks_find_what_they_import():
    names = sorted(path.stem for path in BENCH.glob("bench*.py"))
    assert len(names) > 5
    # One of them has its programs as text.
    program = f"import {', '.join(names)}; exec(bench_etcd.TAKE.splitlines()[0])"
    done = subprocess.run([sys.executable, "-c", program], cwd=BENCH, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
