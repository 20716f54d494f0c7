# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Production is lost, and its twin takes over. The tests run in order."""

from __future__ import annotations

import json
import time
from http.client import HTTPConnection
from types import SimpleNamespace

import pytest
from etcd_faults import STORE_ACCESS, backup_store
from faults_lab import FOLDER, Lab, api_at, fill_mirror, overlay, wait_for
from kubernetes import client, config
from life import till
from plainkube_lab.access import lab_folder
from procedures import said

PASSWORD = "only-production-knows-this"
NODE_PORT = 30080


def state(lab):
    return lab_folder(lab.description.name) / "state"


def add_till(core):
    """Add a Secret and a server that answers with it. Unlike the chart, they are in no inventory."""
    image = core.list_namespaced_pod("shop", label_selector="app=shop").items[0].spec.containers[0].image
    named, labels = {"metadata": {"name": "till"}}, {"app": "till"}
    core.create_namespaced_secret("shop", {**named, "stringData": {"password": PASSWORD}})
    variable = {"name": "SERVE_PORT_8080", "valueFrom": {"secretKeyRef": {"name": "till", "key": "password"}}}
    container = {"name": "till", "image": image, "args": ["porter"], "env": [variable]}
    template = {"metadata": {"labels": labels}, "spec": {"containers": [container]}}
    deployment = {**named, "spec": {"selector": {"matchLabels": labels}, "template": template}}
    client.AppsV1Api(core.api_client).create_namespaced_deployment("shop", deployment)
    spec = {"type": "NodePort", "selector": labels, "ports": [{"port": 8080, "nodePort": NODE_PORT}]}
    core.create_namespaced_service("shop", {**named, "spec": spec})


def answer(address):
    try:
        connection = HTTPConnection(address, NODE_PORT, timeout=2)
        connection.request("GET", "/")
        return connection.getresponse().read().decode()
    except OSError:
        return ""


def versions(core):
    things = [*core.list_secret_for_all_namespaces().items, *core.list_namespaced_config_map("kube-system").items]
    return {thing.metadata.uid: thing.metadata.resource_version for thing in things}


@pytest.fixture(scope="module")
def labs(tmp_path_factory, with_helm):
    fill_mirror("local-path-provisioner", "busybox")
    production, twin = (Lab(FOLDER / "inventories" / name) for name in ("faults-production", "faults-twin"))
    for lab in (production, twin):
        lab.renew()
    folder = tmp_path_factory.mktemp("store")
    # Production's gateway disappears with its last host.
    with backup_store(twin, folder) as repository:
        own = {"plainkube_backup_repository": repository, "plainkube_backup_environment": STORE_ACCESS}
        theirs = {
            "plainkube_twin_repository": repository,
            "plainkube_twin_environment": STORE_ACCESS,
            "twin_state_dir": str(state(production)),
            "plainkube_foreign_variables": ["twin_state_dir"],
        }
        production.converge(extra=own)
        add_till(api_at(production, "alpha"))
        production.converge(extra=own, playbook="playbooks/backup_etcd.yml")
        production.converge(extra=own, playbook="playbooks/backup_volumes.yml")
        twin.converge(extra=theirs)
        grown = overlay(twin, tmp_path_factory.mktemp("grown"), {"extra": {"ansible_host": "10.89.96.12"}})
        yield SimpleNamespace(
            production=production, twin=twin, grown=grown, own=own, theirs=theirs, store=folder / "files"
        )
    for lab in (production, grown):
        lab.lab("destroy")


def refresh(labs):
    return labs.twin.site(extra=labs.theirs, playbook="playbooks/refresh_twin.yml")


def test_the_twin_runs_no_cronjob_and_no_workload(labs):
    # Its hourly backup would write to the repository.
    labs.production.ssh("alpha", "systemctl stop 'etcd-*.timer' 'volume-*.timer'")
    stored = {path: path.stat().st_mtime_ns for path in labs.store.rglob("*")}
    first, began = refresh(labs), time.monotonic()
    assert first.code == 0, first.output[-5000:]
    assert "would not come up" not in said(first)
    second = refresh(labs)
    print(f"First refresh: {first.seconds:.0f} s. Second: {second.seconds:.0f} s")
    assert (second.code, second.changed) == (0, set()), second.output[-3000:]
    assert {path: path.stat().st_mtime_ns for path in labs.store.rglob("*")} == stored
    assert labs.twin.converge(extra=labs.theirs).changed == set()
    # The CronJob's schedule is every minute.
    time.sleep(max(0, began + 65 - time.monotonic()))
    core = api_at(labs.twin, "spare")
    assert (
        core.list_namespaced_pod("shop").items
        == client.BatchV1Api(core.api_client).list_namespaced_job("shop").items
        == []
    )
    assert {secret.metadata.name for secret in core.list_namespaced_secret("shop").items} == {
        "shop",
        "till",
        "sh.helm.release.v1.shop.v1",
    }


def test_the_comparison_names_a_planted_difference_and_no_other(labs):
    apps = client.AppsV1Api(api_at(labs.production, "alpha").api_client)
    apps.patch_namespaced_deployment("till", "shop", {"spec": {"replicas": 2}})
    other = {"compare_clusters_other_kubeconfig": str(state(labs.production) / "admin.conf")}
    output = labs.twin.converge(extra={**labs.theirs, **other}, playbook="playbooks/compare_clusters.yml").output
    said = " ".join(output.split())
    assert "faults-twin and faults-production: 1 difference." in said, output
    assert "Deployment shop/till: spec.replicas is 1 in faults-twin, 2 in faults-production" in said
    assert "Unknown" not in said


def test_the_wrong_direction_is_refused(labs):
    core = api_at(labs.production, "alpha")
    before = versions(core)
    reverse = {**labs.theirs, "plainkube_twin_of": "faults-twin", "plainkube_twin_password": "any"}
    reverse["plainkube_twin_repository"] += "-of-the-twin"
    for extra, words in (({}, "is no twin"), (reverse, "has pods in demo, shop, till, so it is in use")):
        run = labs.production.site(extra={**labs.own, **extra}, playbook="playbooks/refresh_twin.yml")
        assert (run.code, run.changed) == (2, set()), run.output[-3000:]
        assert words in " ".join(run.output.split())
    assert versions(core) == before


def test_without_production_a_grown_twin_answers_with_its_secret(labs):
    assert answer("10.89.95.11") == PASSWORD
    generated = till(labs.production)[0]
    labs.grown.lab("create")
    early = labs.twin.site(extra={**labs.theirs, "confirm": "faults-twin"}, playbook="playbooks/activate_twin.yml")
    assert (early.code, early.changed, "still answers" in said(early)) == (2, set(), True)
    labs.production.cut_power("alpha")
    began = time.monotonic()
    grown = labs.grown.converge(extra=labs.theirs)
    confirmed = {**labs.theirs, "confirm": "faults-twin"}
    labs.grown.converge("--check", extra=confirmed, playbook="playbooks/activate_twin.yml")
    assert answer("10.89.96.12") == ""
    activation = labs.grown.converge(extra=confirmed, playbook="playbooks/activate_twin.yml")
    wait_for("the first answer", lambda: answer("10.89.96.12") == PASSWORD, 60, 0.2)
    seconds = {"worker": grown.seconds, "activation": activation.seconds, "in all": time.monotonic() - began}
    print(f"Seconds from production's end to the first answer: {json.dumps({k: round(v) for k, v in seconds.items()})}")
    assert labs.grown.converge(extra=confirmed, playbook="playbooks/activate_twin.yml").changed == set()
    core = api_at(labs.twin, "spare")
    assert core.read_namespaced_persistent_volume_claim("data", "shop").status.phase == "Bound"
    # Its webhook works, and no hook has run again.
    assert till(labs.twin) == (generated, True, [])


def test_production_s_kubeconfig_is_refused(labs):
    settings = client.Configuration()
    config.load_kube_config(str(state(labs.production) / "admin.conf"), client_configuration=settings)
    settings.host, settings.ssl_ca_cert = "https://10.89.96.11:6443", str(state(labs.twin) / "pki/cluster.crt")
    with pytest.raises(client.ApiException, match="401"):
        client.CoreV1Api(client.ApiClient(settings)).list_namespace()


def test_an_active_twin_is_not_refreshed_and_does_not_install_its_release_again(labs):
    core = api_at(labs.twin, "spare")
    before, run = versions(core), refresh(labs)
    assert (run.code, run.changed) == (2, set())
    assert "faults-twin was activated" in run.output
    assert versions(core) == before
    chart, run = till(labs.twin), labs.grown.converge(extra=labs.theirs)
    assert (run.changed, "Application demo: this former twin keeps" in said(run)) == (set(), True)
    assert till(labs.twin) == chart
