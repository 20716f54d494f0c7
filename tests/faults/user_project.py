# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A user's project: a folder with the installed tarball, the manual's ansible.cfg and a lab's inventory."""

from __future__ import annotations

import json
import os
import shutil
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from documented_commands import printed
from faults_lab import CHECKOUT, RUN_AT_MOST, Lab, Run, program, run_command, wait_for


class Project:
    """A folder with the installed collection and an inventory, in which playbooks can be run."""

    def __init__(self, folder: Path, lab: Lab) -> None:
        self.folder, self.lab, self.prefix = folder, lab, list[str]()
        shutil.copytree(lab.inventory, folder / "inventory")
        (folder / "ansible.cfg").write_text(printed("docs/install.md", "ini")[0])
        foreign = [name for name in os.environ if name.startswith("ANSIBLE_") or name == "PYTHONPATH"]
        self.environment = {
            **{name: value for name, value in os.environ.items() if name not in foreign},
            "ANSIBLE_NOCOLOR": "1",
            # Overrides the default path in the user's home directory.
            "ANSIBLE_COLLECTIONS_PATH": str(folder / "collections"),
        }

    def done(self, *command: str, folder: Path | None = None) -> str:
        """Run a command, assert that it succeeds, and return its output."""
        done = subprocess.run(
            command,
            cwd=folder or self.folder,
            env=self.environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=RUN_AT_MOST,
            check=False,
        )
        assert done.returncode == 0, done.stdout
        return done.stdout

    def install(self, clone: Path) -> None:
        """Install the tarball of the last commit, as docs/install.md says."""
        self.done("git", "clone", "--quiet", str(CHECKOUT), str(clone))
        (clone / ".venv").symlink_to(Path(sys.prefix))
        # Skip the dev target: the virtual environment already has its packages.
        self.done("make", "--old-file=dev", "collection", folder=clone)
        self.done(program("ansible-galaxy"), "collection", "install", str(*clone.glob("plainkube-cluster-*.tar.gz")))
        shutil.rmtree(clone)

    def run(self, playbook: str, *words: str, **extra: Any) -> Run:
        """Run a playbook of this folder, or of the collection, on the lab's hosts."""
        command = [program("ansible-playbook"), "-i", "inventory", playbook, *words, "-e", json.dumps(extra)]
        return run_command([*self.prefix, *command], self.folder, self.environment)

    def command(self, playbook, *words):
        name = playbook if playbook.endswith(".yml") else f"plainkube.cluster.{playbook}"
        return [program("ansible-playbook"), "-i", "inventory", *words, name]

    def play(self, playbook, *words):
        run = run_command(["timeout", "900", *self.command(playbook, *words)], self.folder, self.environment)
        print(f"{playbook} has ended with {run.code} after {run.seconds:.1f} s:\n{run.output[-5000:]}", flush=True)
        return run

    def status(self):
        """Return the JSON report, with the run's duration, and its problems by subject."""
        run = self.play("status", "-e", "status_report_json=status.json")
        state = json.loads((self.folder / "status.json").read_text())
        (self.folder / "status.json").unlink()
        assert (run.code == 0, run.changed) == (state["well"], set())
        assert len(run.output.splitlines()) <= 40
        return {**state, "seconds": run.seconds, "about": {one["subject"]: one for one in state["problems"]}}

    def wait_until_well(self):
        wait_for("a cluster that is well", lambda: self.status()["well"], 120, 3)

    @contextmanager
    def killed_afterwards(self, playbook, *words):
        with subprocess.Popen(
            self.command(playbook, *words),
            cwd=self.folder,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            start_new_session=True,
        ) as process:
            try:
                yield process
            finally:
                os.killpg(process.pid, signal.SIGKILL)
