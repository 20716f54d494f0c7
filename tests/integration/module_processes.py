# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Run modules as separate processes, as on a host: arguments on standard input, JSON on standard output.

`start_module` returns the process, so a test can stop or kill it. `run` waits for the result and is much faster.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.data_files import document
from quick_python import COLLECTIONS, PACKAGE, quick_python

SCHEMA = document("tenants.schema.json")
# Arguments that the modules' action plugins add.
SHIPPED = {"quota": {"schema": SCHEMA}, "quota_info": {"schema": SCHEMA}}
# Keep the tests away from the developer's own clusters.
FOREIGN = ("K8S_AUTH_", "KUBECONFIG")


@dataclass(frozen=True)
class Ended:
    """What a module printed, and its exit status."""

    stdout: str
    stderr: str
    code: int

    @property
    def answer(self) -> dict[str, Any]:
        """The module's JSON; anything else fails the test."""
        try:
            found: dict[str, Any] = json.loads(self.stdout)
        except ValueError:
            raise AssertionError(f"no JSON, exit status {self.code}: {self.stdout}\n{self.stderr}") from None
        return found


def input_of(name: str, arguments: dict[str, Any], check: bool, diff: bool) -> str:
    """Return what Ansible sends to a module."""
    sent = {
        **SHIPPED.get(name, {}),
        **arguments,
        "_ansible_check_mode": check,
        "_ansible_diff": diff,
        "_ansible_remote_tmp": "/tmp",
    }
    return json.dumps({"ANSIBLE_MODULE_ARGS": sent})


def environment() -> dict[str, str]:
    """Return the environment of a module."""
    kept = {name: value for name, value in os.environ.items() if not name.startswith(FOREIGN)}
    return {**kept, "PYTHONPATH": str(COLLECTIONS)}


def start_module(
    name: str, arguments: dict[str, Any], check: bool = False, diff: bool = False, python: str = sys.executable
) -> subprocess.Popen[str]:
    """Start a module in its own process group and return the process."""
    process = subprocess.Popen(
        [python, "-m", f"{PACKAGE}.{name}"],
        env=environment(),
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
    )
    assert process.stdin
    process.stdin.write(input_of(name, arguments, check, diff))
    process.stdin.close()
    process.stdin = None
    return process


def run(name: str, arguments: dict[str, Any], check: bool = False, diff: bool = False) -> Ended:
    """Run a module to completion."""
    process = start_module(name, arguments, check, diff, quick_python())
    stdout, stderr = process.communicate(timeout=300)
    return Ended(stdout, stderr, process.returncode)
