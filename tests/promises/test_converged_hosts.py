# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With every option on, a converged host enters few tasks, and that hides no difference."""

from __future__ import annotations

import json

from faults_lab import FOLDER

DRIFTING = {"beta": ["nodes", "hosts", "and_edge"], "store": ["etcd"], "watch": ["monitoring"]}


def test_no_difference_of_any_record_is_overlooked(lab, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", f"{FOLDER}:{FOLDER.parent / 'lab'}")
    run = lab.converge("--check", extra={"drifting": DRIFTING}, playbook="tests/promises/hidden_drift.yml")
    print(run.output)
    for tried in ("kubelet: kubelet.service", "etcd-files: /etc/etcd/pki/", "prometheus: /etc/", "firewall: /etc/"):
        assert tried in run.output


def test_a_lookup_that_changes_for_one_host_is_found_and_applied_there(lab, tmp_path):
    value = tmp_path / "pods"
    variables = {"node_maximum_pods": f"{{{{ lookup('ansible.builtin.file', '{value}') | int }}}}"}
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": {"beta": variables}}}))
    inventory = ["-i", str(tmp_path / "hosts.yml")]
    value.write_text("110")
    # A new feature must not add to these. Put what it does on a host into a record.
    assert lab.converge("--check", *inventory).entered_tasks("beta") == [
        "Inspect the host",
        "Compare the host with all its components",
        "Compare the host with the controls",
        "Install the lock-out guard",
        "Apply the controls, one host first",
        "Check every component of the host",
    ]
    value.write_text("100")
    for words in (["--check"], []):
        run = lab.converge(*words, *inventory)
        assert (run.changed, run.changed_tasks("beta")) == ({"beta"}, ["plainkube.cluster.node : Run the kubelet"])
        assert "Run the kubelet" not in run.entered_tasks("alpha")
    assert lab.converge().changed == {"beta"}
