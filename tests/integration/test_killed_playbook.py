# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""When ansible-playbook is killed, no task of the collection goes on on the controller."""

from __future__ import annotations

import json
import os
import select
import subprocess
import sys
from pathlib import Path

CHECKOUT = Path(__file__).resolve().parents[2]
PATIENCE = 60
HOSTS = 3


def read(pipe: int) -> bytes | None:
    """Return the next byte of a pipe: empty if all writers have ended, and None if nothing happens."""
    return os.read(pipe, 1) if select.select([pipe], [], [], PATIENCE)[0] else None


def test_the_tasks_of_a_killed_playbook_end_with_it(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "running")
    running = os.open(tmp_path / "running", os.O_RDONLY | os.O_NONBLOCK)
    # The hosts' Python, which never answers.
    python = tmp_path / "python"
    python.write_text(f"#!/bin/sh\n(printf x; sleep {3 * PATIENCE}) > {tmp_path}/running\n")
    python.chmod(0o755)
    item = {"path": str(tmp_path / "file"), "content": "text", "mode": "0600"}
    tasks = [{"plainkube.cluster.files": {"items": [item]}}]
    play = {"hosts": "all", "connection": "local", "gather_facts": False, "tasks": tasks}
    (tmp_path / "play.yml").write_text(json.dumps([play]))
    hosts = ",".join(f"host{number}" for number in range(HOSTS))
    command = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", hosts, str(tmp_path / "play.yml")]
    environment = {**os.environ, "ANSIBLE_PYTHON_INTERPRETER": str(python), "ANSIBLE_LOCAL_TEMP": str(tmp_path)}
    with subprocess.Popen(command, cwd=CHECKOUT, env=environment, stdin=subprocess.DEVNULL) as playbook:
        begun = [read(running) for _host in range(HOSTS)]
        playbook.kill()
    assert begun == [b"x"] * HOSTS
    assert read(running) == b"", "a task is still running"
    os.close(running)
