# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The integration tests with etcd 3.3 to 3.5, which CI leaves out. This needs no lab."""

from __future__ import annotations

import subprocess

from faults_lab import CHECKOUT, program


def test_the_modules_work_with_old_versions_of_etcd():
    command = [program("pytest"), "--numprocesses=4", "--dist=loadfile", "-m", "old_etcd", "tests/integration"]
    assert subprocess.run(command, cwd=CHECKOUT, check=False).returncode == 0
