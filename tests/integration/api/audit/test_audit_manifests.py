# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Manifests get the findings that the same objects get in a real API server, and need neither it nor an inventory."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.workload_manifests import BUILT_IN_ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import shipped_rules
from audit_examples import ROOT, examples, whole
from module_runs import run_module

pytestmark = pytest.mark.long

OWN = {"title": "t", "why": "w", "fix": "f", "severity": "low"}
# Rules that report the values of fields with defaults.
DEFAULTS = {
    "Workload": "[pod.spec.[restartPolicy, dnsPolicy, terminationGracePeriodSeconds], containers[].[imagePullPolicy,"
    " ports[].protocol, readinessProbe.[periodSeconds, timeoutSeconds, failureThreshold], resources.*.[cpu, memory]],"
    " spec.[replicas, revisionHistoryLimit, backoffLimit, concurrencyPolicy, failedJobsHistoryLimit],"
    " spec.strategy.[type, rollingUpdate.maxUnavailable], spec.updateStrategy.type]",
    "DaemonSet": "spec.updateStrategy.rollingUpdate.maxUnavailable",
    "Service": "spec.[type, ports[].[targetPort, protocol]]",
    "NetworkPolicy": "spec.[podSelector, policyTypes]",
    "HorizontalPodAutoscaler": "spec.minReplicas",
}
RULES = [
    *({"id": rule["id"], "enabled": True} for rule in shipped_rules()),
    *(
        {**OWN, "id": kind.lower(), "kinds": [kind], "expression": f"to_string({text})"}
        for kind, text in DEFAULTS.items()
    ),
]
JANE = {"kind": "RoleBinding", "subjects": [{"kind": "User", "name": "jane"}]}
# Objects whose findings depend on what the API server adds or drops.
WITH_DEFAULTS = [
    {
        "kind": "Deployment",
        "annotations": None,
        "pod": {"serviceAccount": "shop", "nodeSelector": None},
        "containers": [
            {
                "ports": [{"containerPort": 80}],
                "resources": None,
                "livenessProbe": {"httpGet": {"port": 80}, "periodSeconds": 0},
                "readinessProbe": {"httpGet": {"port": 80, "path": "/", "scheme": "HTTP"}},
            },
            {"name": "side", "image": "side", "resources": {"limits": {"cpu": 1}}},
        ],
    },
    {"kind": "Job", "template": {"labels": {"app.kubernetes.io/name": "night"}}},
    {"kind": "StatefulSet"},
    {"kind": "DaemonSet"},
    {"kind": "Service", "spec": {"type": "LoadBalancer", "selector": {"app": "shop"}, "ports": [{"port": 80}]}},
    {"kind": "NetworkPolicy", "spec": {"egress": [{}]}},
    {"kind": "LimitRange", "spec": {"limits": [{"type": "Container", "max": {"memory": "1Gi"}, "min": {"cpu": "1m"}}]}},
    {**JANE, "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}},
]


def manifests():
    """Return the examples of all rules, each in a namespace of its own, without what only a cluster writes."""
    things = []
    cases = [case.objects for both in examples("x").values() for case in both.values()]
    for number, objects in enumerate([*cases, [whole(entry, "x") for entry in WITH_DEFAULTS]]):
        namespace = f"manifests-{number}"
        labels = next((thing["metadata"].get("labels") for thing in objects if thing["kind"] == "Namespace"), None)
        things.append(whole({"kind": "Namespace", "name": namespace, "labels": labels}, ""))
        for thing in objects:
            if RESOURCES[thing["kind"]].namespaced:
                metadata = {key: value for key, value in thing["metadata"].items() if key != "managedFields"}
                kept = {key: value for key, value in thing.items() if key != "status"}
                things.append({**kept, "metadata": {**metadata, "namespace": namespace}})
    return things


def test_manifests_and_a_cluster_have_the_same_findings(api_server, tmp_path):
    things, file = manifests(), tmp_path / "all.yml"
    file.write_text(yaml.dump_all(things, Dumper=yaml.CSafeDumper))
    # test_audit.py leaves it on the shared server. An example binds it, but the manifests lack it.
    api_server.kubectl("delete", "clusterrole", "debuggers", "--ignore-not-found")
    try:
        api_server.kubectl("apply", "--validate=false", "-f", str(file))
        for thing in things:
            if thing["kind"] == "DaemonSet":
                counts = dict.fromkeys(("currentNumberScheduled", "desiredNumberScheduled", "numberReady"), 3)
                api_server.set_status(thing, {**counts, "numberMisscheduled": 0})
        options = {"namespaces": ["manifests-*"], "fail_on": "never", "shipped_rules": shipped_rules(), "rules": RULES}
        in_cluster = run_module("workload_audit", {**options, "kubeconfig": str(api_server.kubeconfig)})
        in_files = run_module("workload_audit", {**options, "manifests": [str(file)]})
    finally:
        api_server.clean()
    assert (in_cluster.code, in_files.code) == (0, 0), in_cluster.message + in_files.message
    skipped = {entry["rule"] for entry in in_files.result["skipped_rules"] if not entry["objects"]}

    def findings(answer):
        return {
            (item["rule"], item["namespace"], item["kind"], item["name"]): (item["parts"], item["state"])
            for item in answer.result["findings"]
            if item["rule"] not in skipped
        }

    assert findings(in_files) == findings(in_cluster)
    assert len(skipped) == 7 and len({rule for rule, *_object in findings(in_files)}) > 45
    lines = file.read_text().splitlines()
    assert {lines[item["line"] - 1].partition(":")[0] for item in in_files.result["findings"]} == {"apiVersion"}


def test_the_built_in_roles_allow_what_the_audit_assumes(api_server):
    # Each includes the one before. No controller manager runs here to aggregate them.
    real = set()
    for name in ("view", "edit", "admin"):
        path = RESOURCES["ClusterRole"].path(name=f"system:aggregate-to-{name}")
        real |= permissions(api_server.api().get(path)["rules"])
        assumed = permissions(BUILT_IN_ROLES[name])
        resources = {resource for _group, resource, _verb in permissions(BUILT_IN_ROLES["admin"])}
        relevant = {entry for entry in real if entry[1] in resources and entry[0] != "extensions"}
        assert assumed == {entry for entry in relevant if entry[2] != "deletecollection"}


def permissions(rules):
    return {
        (group, resource, verb)
        for rule in rules
        for group in rule.get("apiGroups", ())
        for resource in rule["resources"]
        for verb in rule["verbs"]
    }


@pytest.mark.parametrize(
    ("playbook", "role", "code", "words"),
    [
        ("audit_workloads", "workload_audit", 2, "high: memory-limit-missing: Deployment shop/shop: app (in/a.yml:1)"),
        ("audit_ingress", "ingress_audit", 0, "Ingress shop/web in in/a.yml:3: protection-lost"),
    ],
)
def test_the_playbooks_need_no_inventory(tmp_path, playbook, role, code, words):
    notes = {"nginx.ingress.kubernetes.io/enable-modsecurity": "true"}
    things = [{"kind": "Deployment"}, {"kind": "Ingress", "name": "web", "annotations": notes, "spec": {}}]
    (tmp_path / "in").mkdir()
    (tmp_path / "in/a.yml").write_text("\n---\n".join(json.dumps(whole(thing, "")) for thing in things))
    variables = {"manifests_namespace": "shop", "report_sarif": "audit.sarif"}
    command = [str(Path(sys.executable).parent / "ansible-playbook"), f"plainkube.cluster.{playbook}"]
    command += ["-e", f"{role}_manifests=in", "-e", json.dumps({f"{role}_{key}": variables[key] for key in variables})]
    (tmp_path / "ansible.cfg").write_text(f"[defaults]\ncollections_path = {ROOT / 'collections'}\n")
    environment = {**os.environ, "ANSIBLE_CONFIG": str(tmp_path / "ansible.cfg")}
    done = subprocess.run(command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False)
    assert done.returncode == code and words in done.stdout, done.stdout + done.stderr
    assert "skipping: [localhost]" not in done.stdout.partition("Audit every")[2]
    assert "need a cluster, and were skipped" in done.stdout + done.stderr
    assert '"uri": "in/a.yml"' in (tmp_path / "audit.sarif").read_text()
