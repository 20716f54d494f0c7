# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads what the debug tasks of a playbook show, with ansible-core alone."""

import json
import os
import re
import subprocess
from collections.abc import Sequence
from pathlib import Path
from typing import Any

CHECKOUT = Path(__file__).resolve().parents[1]
AS_JSON = frozendict(
    ANSIBLE_STDOUT_CALLBACK="ansible.builtin.default",
    ANSIBLE_CALLBACK_RESULT_FORMAT="json",
    ANSIBLE_DISPLAY_OK_HOSTS="true",
    ANSIBLE_VERBOSITY="0",
    ANSIBLE_FORCE_COLOR="0",
    ANSIBLE_NOCOLOR="1",
)


class PlaybookError(Exception):
    """A playbook has failed. The text is its output."""


def messages(*words: str | Path) -> dict[str, Any]:
    """Run the checkout's ansible-playbook, and return the last message of each host. Raises PlaybookError."""
    command: Sequence[str | Path] = [CHECKOUT / ".venv/bin/ansible-playbook", *words]
    done = subprocess.run(
        command, cwd=CHECKOUT, env={**os.environ, **AS_JSON}, capture_output=True, text=True, check=False
    )
    if done.returncode:
        raise PlaybookError(done.stdout + done.stderr)
    results = re.findall(r"(?ms)^ok: \[(\S+)\] => (\{$.*?^\})", done.stdout)
    return {host: result["msg"] for host, text in results if "msg" in (result := json.loads(text))}


def description(inventory: str | Path, *words: str) -> dict[str, Any]:
    """Return what describe_cluster.yml says about an inventory. Raises PlaybookError."""
    shown = messages("-i", inventory, "playbooks/describe_cluster.yml", *words).values()
    return next(message for message in shown if isinstance(message, dict))
