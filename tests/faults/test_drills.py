# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""run_drill.yml on a real cluster. To keep the reports, set DRILL_REPORTS to a folder."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from faults_lab import CHECKOUT, environment, program, wait_for
from killed_run import KilledRun
from kubernetes import client
from procedures import NAMESPACE, any_api, cordoned, said, web_service

INVENTORY = SHARED_LAB = "faults-monitoring"
PLAYBOOK = "playbooks/run_drill.yml"
HOSTS = ["alpha", "beta", "gamma"]
SHIPPED = CHECKOUT / "plugins/data/drills"
NAMES = sorted(path.stem for path in SHIPPED.glob("*.yml"))
FAULT = "ls -d /etc/systemd/system/{,*/}plainkube-drill* /var/lib/plainkube/drill; nft list tables | grep drill"


def faults(lab):
    """Return what hosts and the API still have of a fault."""
    found = lab.each(HOSTS, f"bash -c '{FAULT}' 2>/dev/null; true")
    return [*"".join(found.values()).split(), *cordoned(lab)]


def own_experiment(folder, name, **changes):
    """Return the path of a shipped experiment in which some keys are replaced."""
    path = folder / "own.yml"
    path.write_text(yaml.safe_dump({**yaml.safe_load((SHIPPED / f"{name}.yml").read_text()), **changes}))
    return str(path)


@pytest.fixture
def inputs(lab, tmp_path):
    """The variables of a confirmed drill. Afterwards, no fault is left."""
    yield {"confirm": lab.description.name, "drill_report_dir": str(tmp_path / "reports")}
    for report in tmp_path.glob("reports/*") if os.environ.get("DRILL_REPORTS") else ():
        shutil.copy(report, Path(os.environ["DRILL_REPORTS"], report.stem.rpartition("-")[0] + report.suffix))
    wait_for("the end of all faults", lambda: not faults(lab), 180)


@pytest.fixture
def registry(lab):
    """A web server on a host, as a mirror in the inventory."""
    address = lab.nodes["gamma"].address
    server = f"python3 -m http.server --bind {address} --directory /run/drill-registry 5000"
    lab.ssh("gamma", f"systemd-run --collect --unit=drill-registry -p RuntimeDirectory=drill-registry {server}")
    yield {"container_runtime_registry_mirrors": {"docker.io": [f"http://{address}:5000"]}}
    lab.ssh("gamma", "systemctl stop drill-registry")


def zone_of_a_web_pod(lab):
    core = any_api(lab)
    node = max(pod.spec.node_name for pod in core.list_namespaced_pod(NAMESPACE).items)
    return core.read_node(node).metadata.labels["topology.kubernetes.io/zone"]


def behind_the_ingress(lab):
    """Return the URL of the web service at the edge."""
    path = {"path": "/hostname", "pathType": "Exact", "backend": {"service": {"name": "web", "port": {"number": 80}}}}
    ingress = {"metadata": {"name": "web"}, "spec": {"rules": [{"http": {"paths": [path]}}]}}
    networking = client.NetworkingV1Api(any_api(lab).api_client)
    if not networking.list_namespaced_ingress(NAMESPACE).items:
        networking.create_namespaced_ingress(NAMESPACE, ingress)
    return f"http://{lab.nodes['front'].address}/hostname"


def report_of(inputs):
    (path,) = Path(inputs["drill_report_dir"]).glob("*.json")
    assert path.with_suffix(".html").is_file()
    return json.loads(path.read_text())


def test_a_dry_run_and_a_missing_confirmation_change_nothing(lab, inputs):
    before = lab.processes(HOSTS)
    extra = {**inputs, "confirm": "", "drill_name": "zone-lost"}
    assert "cut alpha off from the other hosts" in said(lab.converge("--check", extra=extra, playbook=PLAYBOOK))
    run = lab.site(extra=extra, playbook=PLAYBOOK)
    assert run.code != 0
    assert f"-e confirm={lab.description.name}" in said(run)
    assert (lab.processes(HOSTS), faults(lab)) == (before, [])
    assert not Path(inputs["drill_report_dir"]).exists()


def test_a_fault_that_takes_the_quorum_is_refused(lab, inputs, tmp_path):
    action = {"hosts": "all-nodes", "stop": ["etcd", "kube-apiserver"], "seconds": 10}
    extra = {**inputs, "drill_name": own_experiment(tmp_path, "etcd-leader-killed", action=action)}
    words = said(lab.site("--check", extra=extra, playbook=PLAYBOOK))
    assert "loses its quorum" in words
    assert "no API server is left" in words


@pytest.mark.parametrize("name", NAMES)
def test_the_hypothesis_of_a_shipped_drill_holds(lab, inputs, request, name):
    extra = {**inputs, "drill_name": name, "drill_urls": [web_service(lab)]}
    extra |= request.getfixturevalue("registry") if name == "registry-unreachable" else {}
    if name == "zone-lost":
        extra |= {"drill_target": zone_of_a_web_pod(lab), "drill_urls": [behind_the_ingress(lab)]}
    run = lab.site(extra=extra, playbook=PLAYBOOK)
    assert f"{name} has held. No fault is left on any host. The cluster is healthy." in said(run)
    assert (run.code, faults(lab)) == (0, [])
    report = report_of(inputs)
    writes = next(probe["samples"] for probe in report["probes"] if probe["kind"] == "api-writes")
    assert len(writes) > report["fault_seconds"] / 3


def test_an_abort_ends_the_fault_early_and_fails_the_run(lab, inputs, tmp_path):
    path = own_experiment(tmp_path, "dns-down", abort={"outage": {"cluster-dns": 5}})
    run = lab.site(extra={**inputs, "drill_name": path}, playbook=PLAYBOOK)
    assert "The drill own was aborted: Service of cluster DNS failed for" in said(run)
    assert run.code != 0
    assert faults(lab) == []
    assert report_of(inputs)["fault_seconds"] < 30


@pytest.mark.parametrize("name", ["control-plane-host-stopped", "node-drained", "dns-down"])
def test_the_cluster_heals_after_the_controller_is_killed(lab, inputs, name):
    extra = {**inputs, "drill_name": name, "drill_seconds": 30}
    run = KilledRun(lab.site_command(extra=extra, playbook=PLAYBOOK))
    if name == "node-drained":
        run.when(lambda: cordoned(lab))
    else:
        run.at("before drill:drill_step.watch")
    assert faults(lab)
    assert bool(cordoned(lab)) == (name == "node-drained")
    wait_for("the rollback", lambda: not faults(lab), 150)
    lab.converge(extra={"verify_workload": False}, playbook="playbooks/verify_cluster.yml")


def test_a_fault_ends_if_its_program_is_killed(lab, inputs):
    extra = {**inputs, "drill_name": "node-drained", "drill_target": "beta", "drill_seconds": 120}
    KilledRun(lab.site_command(extra=extra, playbook=PLAYBOOK)).when(lambda: cordoned(lab))
    assert cordoned(lab) == {"beta": True}
    # As after a boot, /run has no notes.
    lab.ssh("beta", "systemctl kill -s STOP plainkube-drill; rm -r /run/plainkube-drill")
    lab.ssh("beta", "systemctl kill -s KILL plainkube-drill")
    wait_for("the rollback", lambda: not faults(lab), 30)


def test_a_power_failure_ends_the_cordon(lab, inputs):
    extra = {**inputs, "drill_name": "node-drained", "drill_target": "beta", "drill_seconds": 900}
    KilledRun(lab.site_command(extra=extra, playbook=PLAYBOOK)).when(lambda: cordoned(lab))
    assert cordoned(lab) == {"beta": True}
    lab.cut_power("beta")
    lab.start_node("beta")
    wait_for("the uncordon", lambda: not cordoned(lab), 180)


def test_chaos_toolkit_validates_the_exported_experiments(lab, tmp_path):
    lab.converge(extra={"drill_export_dir": str(tmp_path / "chaos")}, playbook="playbooks/export_drills.yml")
    subprocess.run([sys.executable, "-m", "venv", tmp_path / "venv"], check=True)
    subprocess.run([tmp_path / "venv/bin/pip", "install", "--quiet", "chaostoolkit"], check=True)
    chaos = [tmp_path / "venv/bin/chaos", "--no-version-check", "--no-log-file"]
    variables = {**environment(), "PATH": f"{Path(program('ansible-playbook')).parent}:{os.environ['PATH']}"}
    for name in NAMES:
        subprocess.run([*chaos, "validate", tmp_path / f"chaos/{name}.chaos.json"], env=variables, check=True)
