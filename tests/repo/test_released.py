# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sample inventories of the latest release are still valid."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
INVENTORIES = sorted(path.parent for path in ROOT.glob("tests/released/*/inventories/*/hosts.yml"))
assert INVENTORIES


@pytest.mark.parametrize("inventory", INVENTORIES, ids=lambda path: path.name)
def test_a_sample_inventory_of_a_release_is_valid(inventory: Path) -> None:
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    command = [program, "-i", str(inventory), "playbooks/included/validate_inventory.yml", "--tags", "always"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Group the hosts by their role" in done.stdout
