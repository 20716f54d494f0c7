# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ansible hides the credentials of a kubeconfig that a module gets as data."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
TOKEN = "made-up-token-4711"


def test_a_result_that_quotes_the_token_does_not_show_it(tmp_path: Path) -> None:
    # The error quotes the name of the context that does not exist.
    arguments = {"kubeconfig": {"users": [{"name": "me", "user": {"token": TOKEN}}]}, "context": TOKEN}
    (tmp_path / "arguments.json").write_text(json.dumps(arguments))
    task = {"plainkube.cluster.quota_info": {name: f"{{{{ {name} }}}}" for name in arguments}}
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]))
    playbook = Path(sys.executable).with_name("ansible-playbook")
    command = [playbook, "-i", "/dev/null", "-vvv", f"-e@{tmp_path}/arguments.json", tmp_path / "play.yml"]
    done = subprocess.run(command, cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    assert "context '$REDACTED$' does not exist" in done.stdout
    assert TOKEN not in done.stdout + done.stderr
