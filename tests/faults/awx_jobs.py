# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs playbooks as AWX jobs do: with ansible-runner in the execution environment, and the files that AWX writes.

Each job has its own container and folder. Jobs share only the credentials of their template.
"""

from __future__ import annotations

import json
import os
import secrets
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import unseal
from awx_extravars import extravars
from faults_lab import CHECKOUT, RECAP, RUN_AT_MOST, Lab, Run
from killed_run import KilledRun, stopping_at
from plainkube_lab import podman
from plainkube_lab.access import lab_cache, login_key
from plainkube_lab.system import cache_folder

IMAGE = "localhost/plainkube-ee"
# The image's user, who has no sudo and no access to the machine that runs the tests.
OWNER = "1000:0"
# Inventory variables that refer to files that exist only on this machine.
OF_THIS_MACHINE = {"ansible_ssh_private_key_file", "ansible_ssh_common_args", "lab_folder", "plainkube_state_dir"}
MIRROR = "/srv/plainkube-mirror"
ENVIRONMENT = {
    "ANSIBLE_COLLECTIONS_PATH": (
        "/runner/requirements_collections:collections:~/.ansible/collections:/usr/share/ansible/collections"
    ),
    "ANSIBLE_HOST_KEY_CHECKING": "False",
    "ANSIBLE_RETRY_FILES_ENABLED": "False",
    "ANSIBLE_SSH_CONTROL_PATH_DIR": "/runner/cp",
    # Unlike in AWX, which uses colours.
    "ANSIBLE_NOCOLOR": "True",
}


class Jobs:
    """Runs jobs for one cluster, one at a time."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self.lab, self.folder, self.number = lab, folder, 0
        self.passphrase = secrets.token_hex(32)
        # Extra variables that credentials inject into each job. AWX passes empty fields too.
        self.credentials = {
            "plainkube_state_passphrase": self.passphrase,
            "plainkube_state_former_passphrase": "",
        }

    def inventory(self) -> str:
        """Return the inventory as the script that AWX writes. All hosts are managed with become."""
        listing = json.loads(json.dumps(self.lab.groups))
        for host, known in listing["_meta"]["hostvars"].items():
            kept = {name: value for name, value in known.items() if name not in OF_THIS_MACHINE}
            listing["_meta"]["hostvars"][host] = {**kept, "ansible_become": True, "plainkube_artifact_folder": MIRROR}
        return f"#! /usr/bin/env python3\n# -*- coding: utf-8 -*-\nprint({json.dumps(listing, sort_keys=True)!r})\n"

    def _write_folder(self, words: tuple[str, ...], answers: dict[str, Any]) -> Path:
        """Write the private data directory of the next job."""
        folder = self.private_data
        for name in ("cp", "env", "inventory"):
            (folder / name).mkdir(parents=True)
        # Like a project that AWX has fetched, the clone contains only committed files.
        source = f"file://{CHECKOUT}"
        subprocess.run(["git", "clone", "--quiet", "--depth=1", source, str(folder / "project")], check=True)
        about = {f"{program}_job_id": self.number for program in ("awx", "tower")}
        given = {**answers, **about, "awx_user_name": "tests", **self.credentials}
        files = {
            "env/cmdline": " ".join(["-u root --diff", *words]),
            "env/envvars": json.dumps(ENVIRONMENT),
            "env/extravars": extravars(given),
            "env/ssh_key": login_key().read_text(encoding="utf-8"),
            "inventory/hosts": self.inventory(),
        }
        for name, text in files.items():
            (folder / name).write_text(text, encoding="utf-8")
        (folder / "inventory/hosts").chmod(0o700)
        subprocess.run(["chown", "--recursive", OWNER, str(folder)], check=True)
        return folder

    def command(self, playbook: str, *words: str, **answers: Any) -> list[str]:
        """Prepare the next job, and return the command that runs it."""
        self.number += 1
        folder = self._write_folder(words, answers)
        return [
            "env", f"CONTAINERS_CONF={lab_cache() / 'containers.conf'}",
            "podman", "run", "--rm", "--name", self.container, f"--pidfile={folder}/pid", "--network=host",
            # ansible-runner flushes its output only after events, and the line at a stop point is none.
            "--env=PYTHONUNBUFFERED=1",
            f"--volume={folder}:/runner", f"--volume={cache_folder() / 'mirror'}:{MIRROR}:ro",
            IMAGE, "ansible-runner", "run", "/runner", "--playbook", playbook, "--ident", str(self.number),
        ]  # fmt: skip

    @property
    def private_data(self) -> Path:
        """Return the folder of the last job."""
        return self.folder / f"awx_{self.number}"

    @property
    def container(self) -> str:
        """Return the name of the last job's container."""
        return f"plainkube-awx-{self.lab.description.name}-{self.number}"

    def forget(self) -> None:
        """Remove the last job's container and folder."""
        podman.podman("rm", "--force", "--ignore", "--time", "0", self.container)
        shutil.rmtree(self.private_data)

    def run(self, playbook: str, *words: str, fails: bool = False, **answers: Any) -> Run:
        """Run a job, assert how it ends, and keep its output in a file. words: extra ansible-playbook options."""
        command, begin = self.command(playbook, *words, **answers), time.monotonic()
        log = self.folder / f"job-{self.number}.log"
        print(f"{playbook} {' '.join(words)}: {log}")
        try:
            with log.open("wb") as stream:
                done = subprocess.run(
                    command,
                    check=False,
                    stdin=subprocess.DEVNULL,
                    stdout=stream,
                    stderr=subprocess.STDOUT,
                    timeout=RUN_AT_MOST,
                )
        finally:
            self.forget()
        output = log.read_text(encoding="utf-8", errors="replace")
        assert bool(done.returncode) == fails, f"{output[-6000:]}\n{self.journals()}"
        assert [name for name, value in self.credentials.items() if "pass" in name and value and value in output] == []
        changed = {match[1] for match in RECAP.finditer(output) if match[2] != "0"}
        return Run(done.returncode, output, time.monotonic() - begin, changed)

    def journals(self) -> str:
        """Return the hosts' failed units and recent warnings, which are lost when the lab is destroyed."""
        command = (
            "systemctl list-units --failed --no-legend; journalctl --no-pager --quiet --priority=warning --lines=20"
        )
        return "\n".join(f"{host}:\n{self.lab.ssh(host, command, fatal=False)}" for host in self.lab.nodes)

    def authority(self, host: str) -> str:
        """Return the certificate of the cluster's CA in the newest sealed state on a host; empty if there is none."""
        newest = "ls /var/lib/plainkube-state/*/*.vault | tail -1 | xargs --no-run-if-empty cat"
        state = unseal(self.lab.ssh(host, newest), [self.passphrase])
        return state.files["pki/cluster.crt"].strip() if state else ""


class KilledJob(KilledRun):
    """A job whose container is killed."""

    def __init__(self, jobs: Jobs, playbook: str, **answers: Any) -> None:
        self.jobs = jobs
        super().__init__(jobs.command(playbook, **answers))

    def at(self, point: str) -> None:
        (self.jobs.private_data / "env/envvars").write_text(json.dumps({**ENVIRONMENT, **stopping_at(point)}))
        super().at(point)

    def _kill(self) -> None:
        # Equivalent to podman kill, which would take a second.
        os.kill(int((self.jobs.private_data / "pid").read_text()), signal.SIGKILL)
        self.process.wait()
        self.jobs.forget()


def build_execution_environment() -> None:
    """Build the image as make execution-environment does."""
    subprocess.run([sys.executable, str(CHECKOUT / "tools/execution-environment")], check=True)
