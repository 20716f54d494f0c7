# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs playbooks against this machine as one or more cluster hosts, with a private copy of /etc."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from quick_python import quick_python

CHECKOUT = Path(__file__).resolve().parents[3]
PLAYBOOK = Path(sys.executable).with_name("ansible-playbook")
# Runs in a separate mount namespace, so the copy replaces /etc for this command only.
SCRIPT = 'mount --bind "$0" /etc && exec "$@"'


class PrivateEtc:
    """A copy of /etc that tests can add files to."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder / "etc"
        shutil.copytree("/etc", self.folder, symlinks=True, ignore_dangling_symlinks=True)

    def write(self, files: Mapping[str, str]) -> None:
        """Write files into the copy, keyed by their absolute path under /etc."""
        for path, text in files.items():
            target = self.folder / Path(path).relative_to("/etc")
            target.parent.mkdir(parents=True, exist_ok=True)
            target.write_text(text)

    def remove(self, *paths: str) -> None:
        """Remove files and folders from the copy."""
        for path in paths:
            target = self.folder / Path(path).relative_to("/etc")
            if target.is_dir():
                shutil.rmtree(target)
            else:
                target.unlink(missing_ok=True)

    def play(
        self, play: Path, inventory: Mapping[str, Any], variables: Mapping[str, Any], *options: str
    ) -> subprocess.CompletedProcess[str]:
        """Run a playbook against this machine, with `variables` as extra vars."""
        hosts = play.with_suffix(".hosts.json")
        hosts.write_text(json.dumps(inventory))
        given = {"ansible_connection": "local", "ansible_python_interpreter": quick_python(), **variables}
        command = [str(PLAYBOOK), "-i", str(hosts), "-e", json.dumps(given), str(play), *options]
        return subprocess.run(
            ["unshare", "--mount", "sh", "-c", SCRIPT, str(self.folder), *command],
            cwd=CHECKOUT,
            env={**os.environ, "ANSIBLE_STDOUT_CALLBACK": "ansible.builtin.default", "ANSIBLE_NOCOLOR": "1"},
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
