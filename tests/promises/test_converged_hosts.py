# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With every option on, skipping the phases without work hides no difference."""

from __future__ import annotations

from faults_lab import CHECKOUT, FOLDER

DRIFTING = {"beta": ["nodes", "hosts", "and_edge"], "store": ["etcd"], "watch": ["monitoring"]}


def test_no_difference_of_any_record_is_overlooked(lab, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", f"{FOLDER}:{CHECKOUT / 'extensions/lab'}")
    run = lab.converge("--check", extra={"drifting": DRIFTING}, playbook="tests/promises/hidden_drift.yml")
    print(run.output)
    for tried in ("kubelet: kubelet.service", "etcd-files: /etc/etcd/pki/", "prometheus: /etc/", "firewall: /etc/"):
        assert tried in run.output
