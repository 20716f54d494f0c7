# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""site.yml with --tags or from a scheduler, on replayed hosts and against a real API server."""

from __future__ import annotations

import json
from contextlib import ExitStack

import bench_replay
import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._record.record_io import RECORD
from api_servers import CHECKOUT

FILES = {
    "hosts": "/etc/sysctl.d/95-plainkube.conf",
    "etcd": "/etc/systemd/system/etcd.service",
    "control_plane": "/etc/systemd/system/kube-scheduler.service",
    "nodes": "/var/lib/kubelet/config.yaml",
    "services": "/etc/systemd/system/etcd-backup@.service",
}
OBJECTS = {
    "cluster": RESOURCES["ConfigMap"].path("kube-system", "coredns"),
    "applications": RESOURCES["ConfigMap"].path("default", "shop"),
}
EDITED = "edited by hand"


class Cluster:
    def __init__(self, replayed):
        self.replayed, self.api = replayed, replayed.server.api()
        self.host = replayed.folder / "hosts" / f"{bench_replay.FIRST_ADDRESS}.json"

    def site(self, *options, inventory="few"):
        return bench_replay.run(self.replayed, inventory, "-e", '{"verify_workload": false}', *options)

    def record(self):
        return json.loads(json.loads(self.host.read_text())["texts"][RECORD])

    def drift(self):
        host = json.loads(self.host.read_text())
        for path in FILES.values():
            host["files"][path]["digest"] = EDITED
        self.host.write_text(json.dumps(host))
        for path in OBJECTS.values():
            self.api.ask("delete", path)

    def drifted(self):
        files = json.loads(self.host.read_text())["files"]
        edited = {phase for phase, path in FILES.items() if files[path]["digest"] == EDITED}
        return edited | {phase for phase, path in OBJECTS.items() if not self.api.get(path)}


@pytest.fixture(scope="module")
def cluster():
    with ExitStack() as cleanup:
        replayed = bench_replay.small_cluster(CHECKOUT, bench_replay.WORKERS_BEFORE + 1, cleanup)
        manifest = replayed.folder / "shop.json"
        manifest.write_text(json.dumps({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "shop"}}))
        given = {"plainkube_applications": [{"name": "shop", "namespace": "default", "manifests": [str(manifest)]}]}
        for inventory in ("few", "many"):
            (replayed.folder / inventory / "group_vars/all/shop.json").write_text(json.dumps(given))
        found = Cluster(replayed)
        found.site("--tags", "applications")
        yield found


@pytest.mark.long
def test_each_tag_repairs_the_drift_of_its_phase_and_of_no_other(cluster):
    cluster.drift()
    left = {*FILES, *OBJECTS}
    # Backwards, so that each run has an earlier difference to leave alone.
    for phase in ("applications", "services", "cluster", "nodes", "control_plane", "etcd", "hosts"):
        cluster.site("--tags", phase)
        left.remove(phase)
        assert cluster.drifted() == left, phase
    assert cluster.site()["changed_hosts"] == []


@pytest.mark.long
def test_a_partial_run_protects_what_it_adds_and_forgets_nothing_that_is_still_there(cluster):
    cluster.site("--tags", "nodes", "-e", '{"node_extra_config": {"podsPerCore": 9}}')
    assert "node_extra_config" in cluster.record()["options"]
    assert cluster.site("--tags", "etcd", "-e", '{"node_extra_config": {}}')["changed_hosts"] == []
    assert "node_extra_config" in cluster.record()["options"]
    cluster.site("-e", '{"node_extra_config": {}}')
    assert "node_extra_config" not in cluster.record()["options"]


@pytest.mark.long
def test_a_new_host_is_refused_without_the_phases_that_it_needs(cluster):
    before = cluster.record()
    with pytest.raises(SystemExit, match="worker-03: a new host needs every phase"):
        cluster.site("--tags", "nodes", inventory="many")
    assert cluster.record() == before


def test_only_a_whole_regular_run_is_noted(cluster, monkeypatch):
    monkeypatch.setenv("PLAINKUBE_REGULAR_RUN", "true")
    for options, noted in ((["--tags", "cleanup"], None), ([], "began succeeded")):
        assert cluster.site(*options)["changed_hosts"] == []
        assert json.loads(cluster.host.read_text())["texts"].get("regular run") == noted
