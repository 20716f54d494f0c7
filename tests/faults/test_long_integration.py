# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The integration tests that take too long for CI. This needs no lab."""

from __future__ import annotations

import subprocess

from faults_lab import CHECKOUT, program


def test_the_long_integration_tests_pass():
    command = [program("pytest"), "--numprocesses=4", "--dist=loadfile", "-m", "long", "tests/integration"]
    assert subprocess.run(command, cwd=CHECKOUT, check=False).returncode == 0
