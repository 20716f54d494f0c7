# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The plan of an upgrade on a running cluster. tests/faults has the upgrade itself, which needs a second release."""

from __future__ import annotations

import subprocess

from lab_cluster import CHECKOUT, inventory


def test_a_cluster_that_is_up_to_date_has_only_the_last_stage_of_its_control_plane_left():
    command = ["ansible-playbook", "-i", str(inventory()), "playbooks/upgrade_cluster.yml", "--check"]
    done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Stage 1 of 1, finalize: check that the control plane runs" in done.stdout
    assert "Nothing stands in the way" in done.stdout
    assert done.stdout.rpartition("WHAT WOULD CHANGE")[2].lstrip(" *\n").startswith("Stage 1 of 1, finalize")
