# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every wait for pods quotes the warning of a pod whose sandbox does not start."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.modules._verify_workload import Workload
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import handover
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import ObjectSet
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.rollout import Rollout
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures import rotation_api
from api_servers import ApiServer
from role_templates import CHECKOUT

CAUSE = 'Failed to create pod sandbox: failed to pull image "registry.k8s.io/pause": 403 Forbidden'
QUOTED = f"The last warning about pod web: {CAUSE}"
EVENTS = [("Warning", "An earlier problem"), ("Warning", CAUSE), ("Warning", "Back-off pulling"), ("Normal", "Fine")]


@pytest.fixture
def daemonset(api_server: ApiServer, namespace: str) -> Iterator[dict[str, Any]]:
    """A DaemonSet with one waiting pod, and the Events that a kubelet would write."""
    api = api_server.api()

    def create(kind: str, metadata: dict[str, Any], **fields: Any) -> dict[str, Any]:
        head = {"apiVersion": RESOURCES[kind].api_version, "kind": kind}
        body = {**head, "metadata": {"namespace": namespace, **metadata}, **fields}
        return {**api.apply(body, "tests", force=True)[0], **head}

    labels, spec = {"app": "web", handover.REVISION: "1"}, {"containers": [{"name": "web", "image": "web"}]}
    template = {"metadata": {"labels": labels}, "spec": spec}
    owner = create("DaemonSet", {"name": "web"}, spec={"selector": {"matchLabels": labels}, "template": template})
    reference = {"apiVersion": "apps/v1", "kind": "DaemonSet", "name": "web", "uid": owner["metadata"]["uid"]}
    create("ServiceAccount", {"name": "default"})
    metadata = {"name": "web", "labels": labels, "ownerReferences": [{**reference, "controller": True}]}
    pod = create("Pod", metadata, spec={**spec, "nodeName": "node-1"})
    about = {"kind": "Pod", "namespace": namespace, "name": "web", "uid": pod["metadata"]["uid"]}
    for second, (kind, message) in enumerate(EVENTS):
        time = f"2026-01-01T00:00:0{second}Z"
        create("Event", {"name": f"web.{second}"}, involvedObject=about, type=kind, message=message, lastTimestamp=time)
    yield owner
    api_server.kubectl("-n", namespace, "delete", "daemonsets,pods,events", "--all", "--force", "--wait=false")


def test_the_waits_of_objects_the_ingress_and_the_smoke_test(
    api_server: ApiServer, namespace: str, daemonset: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(handover, "MARGIN_SECONDS", 0)
    monkeypatch.setattr(handover, "_start_seconds", lambda _daemonset: 0)
    options = {"uid": "", "dual_stack": False, "partial": False, "nodes": [], "deadline": -1}
    smoke_test = Workload({**options, "kubeconfig": str(api_server.kubeconfig), "namespace": namespace})
    for wait in (
        lambda: ObjectSet(api_server.api(), "tests", False).wait_for_pods([daemonset], 0),
        lambda: Rollout(api_server.api(), "tests")._await([daemonset], 1, (), 0),
        lambda: rotation_api.restart(api_server.api(), daemonset, "now", 0.1),
        lambda: handover.Handover(api_server.api(), namespace)._wait_for_node("node-1", [], [daemonset]),
        lambda: smoke_test.wait("some pods are not ready"),
    ):
        with pytest.raises(PlainkubeError) as caught:
            wait()
        assert QUOTED in str(caught.value)


@pytest.mark.usefixtures("daemonset")
def test_a_failed_health_check_that_needs_pods(api_server: ApiServer, namespace: str, tmp_path: Path) -> None:
    def check(labels: str, kubeconfig: Path) -> dict[str, Any]:
        pods = {"namespace": namespace, "labelSelector": labels, "fieldSelector": "spec.hostNetwork=false"}
        definition = {"type": "file", "path": "/nowhere", "_pods": pods}
        arguments = {"checks": ["web"], "definitions": {"web": definition}, "deadline": 0}
        variables = {"cluster_admin_kubeconfig": str(kubeconfig), "ansible_python_interpreter": sys.executable}
        return {"plainkube.cluster.health": arguments, "vars": variables, "ignore_errors": True}

    cases = [("app=web", api_server.kubeconfig), ("app=other", api_server.kubeconfig), ("app=web", tmp_path / "none")]
    tasks = [{**check(*case), "register": f"case{at}"} for at, case in enumerate(cases)]
    tasks.append({"copy": {"content": "{{ [case0.msg, case1.msg, case2.msg] | to_json }}", "dest": f"{tmp_path}/said"}})
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "localhost", "gather_facts": False, "tasks": tasks}]))
    command = [sys.executable, "-m", "ansible.cli.playbook", "-i,", tmp_path / "play.yml"]
    subprocess.run(command, cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, check=True)
    said = json.loads((tmp_path / "said").read_text())
    assert [(QUOTED in text, "/nowhere exists" in text) for text in said] == [(True, True), *[(False, True)] * 2]
