# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The oldest allowed ansible-core builds a cluster, and older ones say which is needed."""

import subprocess
import sys

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.ansible_release import oldest_ansible
from faults_lab import CHECKOUT, environment, program, run_command


def with_ansible(version, folder):
    """Return an environment in which this release is found first."""
    install = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile", "--target", folder]
    subprocess.run([*install, f"ansible-core=={version}"], check=True)
    variables = {**environment(), "PYTHONPATH": str(folder)}
    assert f"[core {version}]" in run_command([program("ansible-playbook"), "--version"], CHECKOUT, variables).output
    return variables


# Those of Debian 12 and Ubuntu 24.04.
@pytest.mark.parametrize("version", ["2.14.18", "2.16.3"])
def test_an_older_release_gets_one_sentence(version, tmp_path):
    variables = with_ansible(version, tmp_path)
    for playbook in ("site.yml", "playbooks/describe_cluster.yml", "playbooks/audit-workloads.yml"):
        run = run_command([program("ansible-playbook"), playbook], CHECKOUT, variables)
        error = run.output.partition("ERROR! ")[2].strip()
        assert error == f"plainkube.cluster needs ansible-core {oldest_ansible()} or newer, but this is {version}."
        assert run.code != 0


def test_the_oldest_release_builds_a_cluster(single, tmp_path):
    run = run_command(single.site_command(), CHECKOUT, with_ansible(oldest_ansible(), tmp_path))
    assert run.code == 0, run.output[-6000:]
    assert single.converge().changed_themselves == set()
