# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which a shutdown stops pods and their containers."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import host_shutdown

CLAIM = {"volumes": [{"persistentVolumeClaim": {"claimName": "data"}}]}


@pytest.mark.parametrize(
    ("owner", "spec", "turn"),
    [
        ("ReplicaSet", {"volumes": [{"emptyDir": {}}], "priority": 1000}, 0),
        ("StatefulSet", CLAIM, 1),
        ("DaemonSet", CLAIM, 2),
        ("ReplicaSet", {"priority": 2_000_000_000}, 2),
    ],
)
def test_clients_stop_before_databases_and_those_before_what_they_need(owner, spec, turn):
    assert host_shutdown.turn_of({"metadata": {"ownerReferences": [{"kind": owner}]}, "spec": spec}) == turn


@pytest.fixture
def host(monkeypatch):
    """Return the running containers, and those that have stopped with their seconds."""

    def container(pod, name):
        labels = {"io.kubernetes.pod.uid": pod, "io.kubernetes.pod.name": pod}
        notes = {"io.kubernetes.pod.terminationGracePeriod": "7"}
        return {"id": name, "metadata": {"name": name}, "labels": labels, "annotations": notes}

    running, stopped = [container("web", "proxy"), container("web", "main"), container("db", "db")], []

    def stop(one, seconds):
        stopped.append((one["id"], seconds))
        running[:] = [other for other in running if other is not one or one.get("hangs")]

    monkeypatch.setattr(host_shutdown, "_run", lambda *argv: stopped.append(argv[-1]))
    monkeypatch.setattr(host_shutdown, "running_containers", running.copy)
    monkeypatch.setattr(host_shutdown, "stop_container", stop)
    monkeypatch.setattr(host_shutdown.os, "sync", lambda: None)
    return running, stopped


def test_the_kubelet_stops_first_and_a_sidecar_last(host):
    assert host_shutdown.stop_pods(["db"], {"web": ["proxy"]}) == 1
    assert host[1] == ["kubelet.service", ("main", 7), ("proxy", 7)]


def test_a_pod_that_does_not_stop_ends_the_run(host):
    host[0][2]["hangs"] = True
    with pytest.raises(PlainkubeError, match="have not stopped: db"):
        host_shutdown.stop_pods(["web"], {})
