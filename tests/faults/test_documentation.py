# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs the documented commands as a reader would. tests/docs/commands.yml defines how, and in which order.

Select commands by their text with -k, for example -k "etcdctl or make". Most others depend on earlier commands.
"""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable
from functools import cache
from pathlib import Path

import pytest
from documented_commands import Step, load
from faults_lab import CHECKOUT, RUN_AT_MOST, Lab
from plainkube_lab.access import lab_folder, ssh_command
from plainkube_lab.system import cache_folder

# Read by the `lab` fixture.
INVENTORY = "faults-documentation"
PLAN = load()
DOCUMENTED = PLAN.documented()
NOT_COPIED = shutil.ignore_patterns(".venv", ".git", ".ansible", ".cache", ".*_cache", "output", "*.tar.gz")
# Exit status after SIGPIPE, when the reader of a pipe exits early.
ENDED_BY_READER = 141

Shell = Callable[[str, str], subprocess.CompletedProcess[str]]


@pytest.fixture(scope="module")
def checkout(lab: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A copy of the checkout in which the documented inventories point to the lab."""
    assert lab.inventory.name == INVENTORY, f"LAB_INVENTORY must name the lab {INVENTORY}: commands.yml is for it"
    copy = tmp_path_factory.mktemp("docs") / "plainkube.cluster"
    shutil.copytree(CHECKOUT, copy, symlinks=True, ignore=NOT_COPIED)
    (copy / ".venv").symlink_to(Path(sys.prefix))
    # Backdate the requirements files: the virtual environment already satisfies them.
    for path in copy.glob("*.txt"):
        os.utime(path, (0, 0))
    for name in ("lab", "mine"):
        shutil.rmtree(copy / "inventories" / name, ignore_errors=True)
        shutil.copytree(lab.inventory, copy / "inventories" / name)
    # Some commands change the kubeconfig.
    shutil.copy(lab_folder(lab.description.name) / "state" / "admin.conf", copy / "admin.conf")
    return copy


@pytest.fixture(scope="module")
def shell(lab: Lab, checkout: Path, with_helm: None) -> Shell:
    """A function that runs a script on the controller or a host. Commands repeated across pages run only once."""
    environment = {
        **os.environ,
        "PATH": f"{checkout}/.venv/bin:{os.environ['PATH']}",
        "ANSIBLE_NOCOLOR": "1",
        "KUBECONFIG": str(checkout / "admin.conf"),
        "CHECKOUT": str(CHECKOUT),
        "CACHE": str(cache_folder()),
        "LAB": str(lab_folder(lab.description.name)),
    }

    @cache
    def run(place: str, script: str) -> subprocess.CompletedProcess[str]:
        command = ["bash", "-o", "pipefail", "-c", script]
        if place != "controller":
            command = ssh_command(lab.nodes[place], shlex.join(command))
        return subprocess.run(
            command,
            check=False,
            cwd=checkout,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            errors="replace",
            timeout=RUN_AT_MOST,
        )

    return run


@pytest.mark.parametrize("step", PLAN.steps(), ids=str)
def test_a_documented_command_works(shell: Shell, step: Step) -> None:
    page, text = DOCUMENTED.get(step.command, ("tests/docs/commands.yml", ""))
    place, script = PLAN.place(step), PLAN.script(step, text)
    done = shell(place, script.replace(".venv/bin/", ""))
    # Ansible names the cause before a long result.
    cause = "".join(done.stdout.partition("[ERROR]")[1:])[:3000] or done.stdout[-3000:]
    assert done.returncode in (0, step.status, ENDED_BY_READER), f"{page}, on {place}:\n{script}\n{cause}"
