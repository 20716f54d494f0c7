# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""explain_node.yml still answers when it reaches neither a host nor the API."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def test_nodes_that_nothing_is_known_of_are_unknown(tmp_path):
    ssh = tmp_path / "ssh"
    ssh.write_text("#!/bin/sh\necho No route to host >&2\nexit 255\n")
    ssh.chmod(0o755)
    first, second = {"one": {"ansible_host": "192.0.2.11"}}, {"two": {"ansible_host": "192.0.2.12"}}
    groups = {"etcd": {"hosts": first}, "control_plane": {"hosts": first}, "workers": {"hosts": second}}
    variables = {"ansible_ssh_executable": str(ssh), "plainkube_state_dir": str(tmp_path / "state")}
    inventory = tmp_path / "hosts.json"
    inventory.write_text(json.dumps({"all": {"vars": variables, "children": groups}}))
    command = [Path(sys.executable).parent / "ansible-playbook", "-i", inventory, "playbooks/explain_node.yml"]
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    findings = " ".join(done.stdout.partition("Show the findings")[2].split())
    assert all(f"{host} is in an unknown state" in findings for host in ("one", "two"))
    assert "No route to host" in findings
    assert "admin.conf: the file does not exist" in findings
    assert not (tmp_path / "state").exists()
