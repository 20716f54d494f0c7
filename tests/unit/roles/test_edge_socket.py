# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The check with which keepalived decides which edge host has the addresses."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[3] / "roles/edge/files/edge_socket.py"


def test_a_new_host_leaves_the_addresses_to_others_until_it_has_the_proxy_of_the_pool(tmp_path):
    command = [sys.executable, "-IS", PROGRAM, tmp_path / "admin.sock", tmp_path / "listeners.cfg"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (1, "haproxy is not installed yet\n")
