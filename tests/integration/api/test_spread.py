# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The real scheduler spreads replicas with the role's configuration, whichever nodes have a zone."""

from __future__ import annotations

import subprocess
from collections import Counter

import pytest
from api_servers import artifacts
from role_templates import rendered

NODES = ("a", "b", "c")


def pod(namespace, name, app, cpu, **spec):
    container = {"name": "main", "image": "example.org/main", "resources": {"requests": {"cpu": cpu}}}
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "namespace": namespace, "labels": {"app": app}},
        "spec": {"containers": [container], "tolerations": [{"operator": "Exists"}], **spec},
    }


@pytest.mark.parametrize("zones", [{}, {"a": "north"}], ids=["no zones", "one node has a zone"])
def test_replicas_spread_although_one_node_is_emptier(clean_server, namespace, tmp_path, zones):
    server = clean_server
    workers = {name: {"plainkube_zone": zones.get(name, "")} for name in NODES}
    text = rendered("control_plane", "etc/kubernetes/scheduler.yml.j2", tmp_path, workers)
    text = text.replace("/run/credentials/kube-scheduler.service/kubeconfig", str(server.kubeconfig))
    (tmp_path / "scheduler.yml").write_text(text)
    for name in NODES:
        zone = {"topology.kubernetes.io/zone": zones[name]} if name in zones else {}
        metadata = {"name": name, "labels": {"kubernetes.io/hostname": name, **zone}}
        node = {"apiVersion": "v1", "kind": "Node", "metadata": metadata}
        server.apply(node)
        server.set_status(node, {"allocatable": {"cpu": "10", "memory": "64Gi", "pods": "110"}})
    service = {"selector": {"app": "web"}, "ports": [{"port": 80}]}
    server.apply(
        {"apiVersion": "v1", "kind": "ServiceAccount", "metadata": {"name": "default", "namespace": namespace}},
        {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web", "namespace": namespace}, "spec": service},
    )
    server.apply(*(pod(namespace, f"other-{name}", "other", "2", nodeName=name) for name in NODES[1:]))
    server.apply(*(pod(namespace, f"web-{number}", "web", "10m") for number in range(6)))

    def placed():
        pods = server.api().list(f"/api/v1/namespaces/{namespace}/pods")
        return Counter(item["spec"].get("nodeName") for item in pods if item["metadata"]["labels"]["app"] == "web")

    program = artifacts({"kube-scheduler": server.version})["kube-scheduler"]
    program.chmod(0o755)
    command = [program, f"--config={tmp_path}/scheduler.yml", "--secure-port=0", "--leader-elect=false"]
    # wait_until shows this log.
    with (
        (server.folder / "kube-controller-manager.log").open("wb") as log,
        subprocess.Popen(command, stdout=log, stderr=log) as scheduler,
    ):
        try:
            server.wait_until(lambda: None not in placed(), "All replicas have a node")
        finally:
            scheduler.kill()
    assert placed() == dict.fromkeys(NODES, 2)
