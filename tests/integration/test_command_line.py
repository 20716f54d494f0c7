# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Playbooks judge -e before their first task. A script stands in for ssh, and no host answers."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
INVENTORY = """
[masters]
control-1 ansible_host=198.51.100.11
[etcd:children]
masters
[workers]
worker-1 ansible_host=198.51.100.21
worker-2 ansible_host=198.51.100.22
[databases]
db-1
[all:vars]
plainkube_cluster_name="{{ cluster_name }}"
plainkube_control_plane_group=masters
upgrade_batch_size=2
plainkube_foreign_variables=['pipeline_*', 'http_proxy']
backends="{{ hostvars | select('match', '*') }}"
"""
OWN_PLAY = """
- import_playbook: plainkube.cluster.reset
- {hosts: localhost, gather_facts: false, tasks: [{debug: {msg: done}, when: node == 'a'}]}
"""


@pytest.fixture
def run(tmp_path):
    """Return a function that returns whether a run got as far as ssh, and its output."""
    (tmp_path / "hosts.ini").write_text(INVENTORY)
    (tmp_path / "ssh").write_text(f"#!/bin/sh\ntouch {tmp_path}/contacted\nexit 255\n")
    (tmp_path / "ssh").chmod(0o755)

    def play(playbook, *words, file="{}"):
        (tmp_path / "extra.yml").write_text(file)
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", tmp_path / "hosts.ini", playbook, *words]
        command += ["-e", f"cluster_name=prod plainkube_state_dir={tmp_path}/state", "-e", f"@{tmp_path}/extra.yml"]
        environment = {**os.environ, "ANSIBLE_SSH_EXECUTABLE": str(tmp_path / "ssh")}
        done = subprocess.run(
            command, cwd=ROOT, env=environment, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL
        )
        return (tmp_path / "contacted").exists(), " ".join(f"{done.stderr} {done.stdout}".split())

    return play


def test_a_reset_of_one_host_by_the_words_of_a_removal_is_refused(run):
    contacted, output = run("playbooks/reset.yml", "-e", "host=worker-2", "-e", "confirm=prod")
    assert (contacted, "TASK [" in output) == (False, False)
    assert "reset.yml does not read host." in output
    assert "To choose hosts, use --limit." in output


def test_answers_from_awx_are_checked(run):
    answers = "{awx_job_id: 1, batch_size: !unsafe '1', node: !unsafe 198.51.100.11}"
    contacted, output = run("plainkube.cluster.upgrade_cluster", file=answers)
    assert (contacted, "mean upgrade_batch_size?" in output, "read batch_size, node." in output) == (False, True, True)


def test_a_script_runs_with_variables_that_the_inventory_reads_or_lists_and_those_of_awx(run):
    site_wide = "{http_proxy: 'http://proxy.example.org', pipeline_id: 7, awx_job_id: 1, ansible_user: admin}"
    contacted, output = run("playbooks/reset.yml", "--limit", "worker-2", "-e", "confirm='my prod'", file=site_wide)
    assert (contacted, "does not read" in output, "An -e" in output) == (True, False, False), output


def test_a_word_without_a_value_is_refused(run):
    contacted, output = run("playbooks/reset.yml", "-e", "confirm=prod s3cret")
    assert (contacted, "not NAME=VALUE" in output, "s3cret" in output) == (False, True, False), output


def test_an_audit_does_not_pass_without_its_second_file(run):
    _contacted, output = run("playbooks/audit_ingress.yml", "-e", "ingress_audit_manifests=good.yml bad.yml")
    assert ("not NAME=VALUE" in output, "Nothing was done" in output, "good.yml" in output) == (True, True, False)


def test_a_harmless_playbook_runs_and_its_warning_is_shown_once_and_in_the_summary(run):
    contacted, output = run("playbooks/explain_host.yml", "-e", "kubernetes_version=1")
    assert contacted, output
    assert [part.count("mean plainkube_kubernetes_version?") for part in output.split("NEEDS ATTENTION")] == [1, 1]


def test_the_own_plays_of_a_user_may_read_a_word(run, tmp_path):
    (tmp_path / "own.yml").write_text(OWN_PLAY)
    contacted, output = run(tmp_path / "own.yml", "-e", "node=worker-1 hosts=worker-2")
    assert (contacted, "reset.yml does not read hosts." in output) == (False, True), output
