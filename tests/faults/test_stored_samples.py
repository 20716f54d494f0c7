# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tool with which make release writes samples works with today's code. This needs no lab."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

from faults_lab import CHECKOUT


def test_samples_of_this_checkout_open_like_those_of_a_release(tmp_path: Path) -> None:
    write = [sys.executable, "tools/stored-samples", str(CHECKOUT), str(tmp_path / "checkout/stored")]
    subprocess.run(write, cwd=CHECKOUT, check=True)
    tests = [
        "tests/unit/test_stored_samples.py",
        "tests/integration/etcd/test_released_backups.py",
        "tests/integration/api/test_released_records.py",
    ]
    variables = {**os.environ, "PLAINKUBE_RELEASED": str(tmp_path)}
    subprocess.run([sys.executable, "-m", "pytest", "--quiet", *tests], cwd=CHECKOUT, env=variables, check=True)
