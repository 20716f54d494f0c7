# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Planted secrets in the audit log of a real API server with the role's policy, and in what leaves the host."""

from __future__ import annotations

import json
import sys
from importlib import import_module

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts
from api_servers import CHECKOUT, ApiServer
from role_templates import plain_jinja

POLICY = CHECKOUT / "roles/control_plane/templates/etc/kubernetes/audit-policy.yml.j2"
PLANTED = "planted-9f3a"
CONTAINER = {"name": "a", "image": "example.org/a", "args": [PLANTED], "env": [{"name": "A", "value": PLANTED}]}
POD = {"containers": [CONTAINER]}
TEMPLATE = {"metadata": {"labels": {"a": "b"}}, "spec": POD}
SET = {"selector": {"matchLabels": {"a": "b"}}, "template": TEMPLATE}
JOB = {"template": {"spec": {**POD, "restartPolicy": "Never"}}}
SCHEMA = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
DEFINITION = {
    "group": "example.org",
    "scope": "Namespaced",
    "names": {"plural": "databases", "kind": "Database"},
    "versions": [{"name": "v1", "served": True, "storage": True, "schema": SCHEMA}],
}
OBJECTS = {
    "v1 Pod": {"spec": {**POD, "nodeName": "none"}},
    "v1 PodTemplate": {"template": TEMPLATE},
    "v1 ReplicationController": {"spec": {"template": TEMPLATE}},
    "v1 ConfigMap": {"data": {"a": PLANTED}},
    "v1 Secret": {"stringData": {"a": PLANTED}},
    **{f"apps/v1 {kind}": {"spec": SET} for kind in ("Deployment", "ReplicaSet", "StatefulSet", "DaemonSet")},
    "apps/v1 ControllerRevision": {"revision": 1, "data": SET},
    "batch/v1 Job": {"spec": JOB},
    "batch/v1 CronJob": {"spec": {"schedule": "@daily", "jobTemplate": {"spec": JOB}}},
    "example.org/v1 Database": {"spec": {"password": PLANTED}},
}


@pytest.fixture(scope="module")
def server(tmp_path_factory):
    rule = {"level": "Request", "namespaces": ["kube-public"], "verbs": ["create"]}
    policy = plain_jinja()
    policy.filters["to_json"] = json.dumps
    text = policy.from_string(POLICY.read_text()).render(control_plane_audit_rules=[rule])
    started = ApiServer(tmp_path_factory.mktemp("audit"), audit_policy=text)
    yield started
    started.stop()


def apply(server, objects, *options, name="planted"):
    items = [
        {"apiVersion": kind.split()[0], "kind": kind.split()[1], "metadata": {"name": name}, **content}
        for kind, content in objects.items()
    ]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    server.kubectl("apply", "--validate=false", "--filename=-", *options, stdin=listed)


def logged(server, since, count, *verbs):
    """Return the lines about requests of kubectl with these verbs. The server writes each after its answer."""

    def lines():
        found = server.audit_log.read_bytes()[since:].split(b"\n")[:-1]
        wanted = (line for line in found if b'"userAgent":"kubectl' in line and b'"ResponseComplete"' in line)
        return [line for line in wanted if json.loads(line)["verb"] in verbs]

    for _last in attempts(60, 0.05):
        if len(lines()) >= count:
            break
    assert len(lines()) >= count
    return lines()


def test_changes_of_workloads_and_custom_resources_are_logged_without_their_contents(server):
    apply(
        server, {"apiextensions.k8s.io/v1 CustomResourceDefinition": {"spec": DEFINITION}}, name="databases.example.org"
    )
    server.kubectl("wait", "--for=condition=Established", "crd/databases.example.org")
    since = server.audit_log.stat().st_size
    apply(server, OBJECTS)
    apply(server, OBJECTS, "--server-side")
    debugger = {"metadata": {"name": "planted"}, "spec": {"ephemeralContainers": [{**CONTAINER, "name": "debugger"}]}}
    path = "/api/v1/namespaces/default/pods/planted/ephemeralcontainers"
    server.kubectl("replace", f"--raw={path}", "--filename=-", stdin=json.dumps(debugger))

    events = list(map(json.loads, logged(server, since, 2 * len(OBJECTS) + 1, "create", "patch", "update")))
    assert len({event["objectRef"]["resource"] for event in events}) == len(OBJECTS)
    assert {(event["user"]["username"], event["objectRef"]["name"]) for event in events} == {("admin", "planted")}
    assert PLANTED.encode() not in server.audit_log.read_bytes()[since:]


def test_permissions_and_what_a_rule_asks_for_are_logged_with_their_contents(server):
    since = server.audit_log.stat().st_size
    server.kubectl("create", "rolebinding", "readers", "--clusterrole=view", "--group=the-readers")
    apply(server, {"apps/v1 Deployment": {"spec": SET}}, "--namespace=kube-public")
    text = b"".join(logged(server, since, 2, "create"))
    assert b"the-readers" in text
    assert PLANTED.encode() in text


def test_commands_queries_and_refusals_do_not_leave_the_host(server, monkeypatch):
    monkeypatch.syspath_prepend(CHECKOUT / "roles/log_shipping/files")
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    reader = import_module("log_reader")
    apply(server, {kind: OBJECTS[kind] for kind in ("v1 Pod", "batch/v1 Job")}, name="other")
    since = server.audit_log.stat().st_size
    # All three fail: there is no kubelet, the pod has no address, and a Job's template cannot change.
    server.kubectl("exec", "other", "--", "login", f'--password="{PLANTED}"', check=False)
    server.kubectl("get", f"--raw=/api/v1/namespaces/default/pods/other/proxy/login?token={PLANTED}", check=False)
    server.kubectl("set", "image", "job/other", "a=example.org/b", check=False)

    logged(server, since, 1, "patch")
    lines = [line for line in server.audit_log.read_bytes()[since:].splitlines() if PLANTED.encode() in line]
    sent = reader.messages("/var/log/kube-apiserver/audit.log", lines)
    assert PLANTED.encode() not in sent
    events = [json.loads(line[line.index(b"{") :]) for line in sent.splitlines()]
    assert {event["objectRef"].get("subresource", event["verb"]) for event in events} == {"exec", "proxy", "patch"}
    assert {(event["user"]["username"], event["objectRef"]["name"]) for event in events} == {("admin", "other")}
    assert (events[-1]["responseStatus"]["code"], events[-1]["responseStatus"]["reason"]) == (422, "Invalid")
    # The reader cuts a long line.
    cut = [line[: line.rindex(PLANTED.encode()) + len(PLANTED)] for line in lines]
    assert PLANTED.encode() not in reader.messages("audit.log", cut)
