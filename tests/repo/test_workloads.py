# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every workload in the records is one whose bad settings the task _objects notices and takes back."""

from __future__ import annotations

import pytest
import yaml
from template_variables import ROOT, computed_once, rendered_with, variables_of
from test_templates import collection, monkeypatch_module  # noqa: F401

INVENTORY = "ha"
RECORDS = {
    name: (path.parent, record)
    for path in sorted(ROOT.glob("roles/*/component.yml"))
    for name, record in yaml.safe_load(path.read_text()).items()
    if "objects" in record
}
TEMPLATES = {role / "templates" / name for role, record in RECORDS.values() for name in record["objects"]}
WITH_PODS = ("Pod", "ReplicaSet", "Deployment", "DaemonSet", "StatefulSet", "Job", "CronJob")


def has_workload(template):
    return any(f"kind: {kind}" in template.read_text().splitlines() for kind in WITH_PODS)


COMPONENTS = [
    name
    for name, (role, record) in RECORDS.items()
    if any(has_workload(role / "templates" / one) for one in record["objects"])
]


@pytest.fixture(scope="module")
def api():
    from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects, pods, trial

    return objects, pods, trial


def objects_of(name, **inputs):
    role, record = RECORDS[name]
    variables = {**next(iter(variables_of(role.name, INVENTORY).values())), **computed_once(INVENTORY), **inputs}
    if name == "nginx":
        variables["ingress_nginx_instances"] = variables["cluster_facts"]["ingress_instances"]
    texts = [rendered_with(role / "templates" / one, variables) for one in record["objects"]]
    return [thing for text in texts for thing in yaml.load_all(text, yaml.CSafeLoader) if thing]


def test_no_workload_is_outside_the_records():
    assert set(filter(has_workload, ROOT.glob("roles/*/templates/**/*.j2"))) - TEMPLATES == set()
    assert {"coredns", "traefik", "nginx", "metrics-server"} <= set(COMPONENTS)


@pytest.mark.parametrize("name", COMPONENTS)
def test_its_task_names_its_set(name):
    """The way back is kept under that name."""
    named = {
        task["plainkube.cluster._objects"].get("name", "").replace("{{ ingress_controller_name }}", name)
        for path in ROOT.glob("roles/*/tasks/*.yml")
        if "cluster._objects" in path.read_text()
        for task in yaml.safe_load(path.read_text())
        if "plainkube.cluster._objects" in task
    }
    assert RECORDS[name][1]["object_set"] in named


@pytest.mark.parametrize("name", COMPONENTS)
def test_a_bad_setting_shows_in_a_pod_and_all_objects_can_be_taken_back(name, api):
    objects, pods, trial = api
    things = objects_of(name)
    assert {thing["kind"] for thing in things} <= {*objects.REMOVABLE, *objects.SHARED}
    workloads = [thing for thing in things if thing["kind"] in WITH_PODS]
    assert workloads
    for workload in workloads:
        assert workload["kind"] in pods.REVISIONS
        assert all("readinessProbe" in container for container in workload["spec"]["template"]["spec"]["containers"])
    read = [thing for workload in workloads for thing in trial.read_by(workload, things)]
    unread = [thing["metadata"]["name"] for thing in things if thing["kind"] == "ConfigMap" and thing not in read]
    assert unread == [], "A trial pod would not get its own copy of these."


@pytest.mark.parametrize("name", COMPONENTS)
def test_a_busy_host_gets_more_than_a_second_for_each_probe(name):
    workloads = [thing for thing in objects_of(name) if thing["kind"] in WITH_PODS]
    containers = [one for workload in workloads for one in workload["spec"]["template"]["spec"]["containers"]]
    probes = [probe for one in containers for key, probe in one.items() if key.endswith("Probe")]
    assert min(probe.get("timeoutSeconds", 1) for probe in probes) > 1


@pytest.mark.parametrize("name", COMPONENTS)
def test_without_a_trial_each_input_of_a_config_map_replaces_the_pods(name, api):
    _objects, _pods, trial = api
    things, (role, _record) = objects_of(name), RECORDS[name]
    for number, workload in enumerate(things):
        if workload["kind"] not in WITH_PODS or trial.is_possible(workload):
            continue
        for variable in yaml.safe_load((role / "defaults/main.yml").read_text()):
            other = objects_of(name, **{variable: "other"})
            if trial.read_by(other[number], other) != trial.read_by(workload, things):
                assert other[number]["spec"]["template"] != workload["spec"]["template"], variable
