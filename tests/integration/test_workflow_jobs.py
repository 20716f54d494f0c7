# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Real playbooks with the extra variables that AWX gives the jobs of a workflow. None connects to a host."""

from __future__ import annotations

import json

import pytest
from awx_extravars import extravars
from faults_lab import CHECKOUT, environment, program, run_command

JOB = {
    "awx_job_id": 7,
    "awx_workflow_job_id": 6,
    "awx_job_template_name": "prod: step",
    "awx_project_revision": "a" * 40,
}


@pytest.fixture
def job(tmp_path):
    def run(playbook, *words, **variables):
        (tmp_path / "extravars").write_text(extravars({**JOB, **variables}))
        command = [program("ansible-playbook"), "-i", "inventories/single-node", f"-e@{tmp_path}/extravars"]
        settings = {**environment(), "HOME": str(tmp_path), "ANSIBLE_CALLBACK_RESULT_FORMAT": "json"}
        return run_command([*command, *words, str(playbook)], CHECKOUT, {**settings, "ANSIBLE_SHOW_CUSTOM_STATS": "1"})

    return run


def test_a_step_refuses_another_revision_than_that_of_its_plan(job):
    plan = job("playbooks/included/validate_inventory.yml", "--check", etcd_version="3.7.3")
    assert "belongs to other software" not in " ".join(plan.output.split())
    artifacts = json.JSONDecoder().raw_decode(plan.output.partition("RUN: ")[2])[0]
    assert job("playbooks/describe_cluster.yml", **artifacts).code == 0
    pushed = job("playbooks/describe_cluster.yml", **artifacts, awx_project_revision="b" * 40)
    assert (pushed.code != 0, "TASK" in pushed.output) == (True, False)
    assert "for revision aaaaaaaaaaaa, but the project has bbbbbbbbbbbb now" in " ".join(pushed.output.split())


@pytest.mark.parametrize("drifts", [True, False])
def test_drift_fails_a_dry_run_which_ends_with_what_differs(job, drifts, tmp_path):
    tasks = [{"name": "Set a value", "debug": {}, "changed_when": drifts}, {"plainkube.cluster._step": {"do": "drift"}}]
    (tmp_path / "plays.yml").write_text(json.dumps([{"hosts": "localhost", "tasks": [task]} for task in tasks]))
    run = job(tmp_path / "plays.yml", "--check")
    last = "would change Set a value" if drifts else "Nothing would change on localhost."
    assert (run.code != 0, " ".join(run.output.split()).endswith(last)) == (drifts, True), run.output


def test_a_job_says_which_report_it_loses(job, tmp_path):
    files = {"workload_audit_manifests": str(CHECKOUT / "docs/examples/demo.yml"), "workload_audit_fail_on": "never"}
    run = job("playbooks/audit_workloads.yml", **files, workload_audit_report_json=f"{tmp_path}/audit.json")
    assert f"{tmp_path}/audit.json is deleted when this AWX job ends" in " ".join(run.output.split())


@pytest.mark.parametrize(("namespace", "fails"), [("plainkube-verify", False), ("shop", True)])
def test_the_smoke_test_fails_no_audit(job, namespace, fails, tmp_path):
    spec = {"containers": [{"name": "probe", "image": "probe:1", "securityContext": {"privileged": True}}]}
    pod = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "probe", "namespace": namespace}, "spec": spec}
    (tmp_path / "pod.yml").write_text(json.dumps(pod))
    files = [f"{tmp_path}/pod.yml", str(CHECKOUT / "docs/examples/demo.yml")]
    run = job("playbooks/audit_workloads.yml", workload_audit_manifests=files)
    assert bool(run.code) == fails, run.output
