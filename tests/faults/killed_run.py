# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Kills a run at a stop point (see callbacks/stop_points.py), or once its work shows on a host."""

from __future__ import annotations

import os
import signal
import subprocess
import tempfile
from pathlib import Path

from callbacks.stop_points import REACHED
from faults_lab import CHECKOUT, RUN_AT_MOST, environment, wait_for
from plainkube_lab import podman


def stopping_at(point):
    """Return the environment of a run in a checkout."""
    return {"ANSIBLE_CALLBACK_PLUGINS": "tests/faults/callbacks", "STOP_AT": point}


class KilledRun:
    """An ansible-playbook run whose process group gets SIGKILL. It must not end before that."""

    def __init__(self, command):
        self.command, self.output = command, ""

    def at(self, point, only_if=lambda: True):
        """Kill the run when it reaches a point. Unless only_if holds, it goes on until it reaches that point again."""
        passed = 0

        def is_due():
            nonlocal passed
            if self.output.count(REACHED) == passed:
                return False
            if only_if():
                return True
            passed += 1
            self.process.send_signal(signal.SIGUSR1)
            return False

        self.when(is_due, point)

    def when(self, condition, point=""):
        """Kill the run as soon as a condition holds, which can be in the middle of a task."""

        def is_due():
            self.output = Path(log.name).read_text(errors="replace")
            assert self.process.poll() is None, f"the run has ended too early {point}:\n{self.output[-3000:]}"
            return condition()

        with tempfile.NamedTemporaryFile() as log:
            self.process = subprocess.Popen(
                self.command,
                cwd=CHECKOUT,
                env={**environment(), **stopping_at(point)},
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=subprocess.STDOUT,
                start_new_session=True,
            )
            try:
                wait_for("the moment of the kill", is_due, RUN_AT_MOST, pause=0.2)
            finally:
                if self.process.poll() is None:
                    self._kill()

    def _kill(self):
        os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


def exists(lab, host, path):
    """Return a condition for KilledRun.when(). It looks into the container, because logins would slow the run down."""
    pid = podman.podman("inspect", "--format={{.State.Pid}}", lab.nodes[host].container).stdout.strip()
    return lambda: os.path.lexists(f"/proc/{pid}/root{path}")
