# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With an older Python or ansible-core, make and every playbook say in one sentence what to install. No lab."""

import os
import re
import subprocess

import pytest
from faults_lab import CHECKOUT, environment, run_command
from other_pythons import environment_of
from playbook_files import playbooks

SENTENCE = r"Install Python 3\.15 and ansible-core 2\.22 or newer on the controller: plainkube\.cluster does not run on"


# Debian 12's own, that of release 1.2.0, and an old Python alone. No older ansible-core starts on Python 3.15.
@pytest.mark.parametrize(("python", "ansible"), [("", "2.14.18"), ("", "2.19.15"), ("3.14", "2.22.1")])
def test_every_playbook_says_what_to_install(python, ansible, tmp_path):
    programs = environment_of(python, tmp_path / "venv", f"ansible-core=={ansible}")
    (tmp_path / "own.yml").write_text("[{hosts: localhost, roles: [plainkube.cluster.cluster]}]")
    for playbook in (CHECKOUT / "site.yml", *playbooks(CHECKOUT), tmp_path / "own.yml"):
        # Not even a run that fails to stop reaches a host.
        command = [programs / "ansible-playbook", "-i", "localhost,", "--connection=local", "--check", playbook]
        run = run_command(command, CHECKOUT, environment())
        said = " ".join(run.output.split())
        assert re.search(rf"{SENTENCE} Python {python}\S+ with ansible-core {ansible}\.", said), run.output
        assert (run.code != 0, re.findall("PLAY|SyntaxError|Traceback", said)) == (True, []), run.output


@pytest.mark.parametrize(
    "target", ["cluster", "destroy", "kubeconfig", "inventory", "execution-environment", "test", "site"]
)
def test_make_says_what_to_install(target):
    command = ["make", "--no-print-directory", target, "PYTHON=/usr/bin/python3"]
    done = subprocess.run(command, cwd=CHECKOUT, env={"PATH": os.defpath}, capture_output=True, text=True, check=False)
    sentence, _of_make = done.stderr.splitlines()
    assert (done.returncode, done.stdout, sentence.startswith("Install Python 3.15 or newer")) == (2, "", True)
