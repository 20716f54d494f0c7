# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster of life.py is maintained. After a backup, its ingress changes and its CA is rotated."""

from __future__ import annotations

import pytest
from etcd_faults import put, save_snapshot
from faults_lab import api_at
from life import (
    INVENTORY,
    KUBECTL,
    SNAPSHOT,
    STATE,
    hosts,
    keeper,
    pages_answer,
    served,
    till,
)
from procedures import LIBRARY_IN_USE, NEW_LIBRARY, cordoned, only_offered, said, slow_database

ROTATION = {"confirm": INVENTORY, "rotate_keys_only": ["cluster"], "rotate_keys_settle_seconds": 30}


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def test_both_workers_are_maintained(lab):
    workers = lab.members("workers")
    lab.each(workers, NEW_LIBRARY)
    with only_offered(lab, "worker-1"), slow_database(lab, "control-1"), served(lab, "maintenance", moves=4):
        # A container cannot reboot.
        run = lab.converge("-e", "maintain_reboot=never", playbook="playbooks/maintain_hosts.yml")
    assert "worker-1: drain, install updates" in said(run)
    assert (lab.ssh("worker-1", "dpkg-query --show --showformat='${Version}' drill"), cordoned(lab)) == ("2", {})
    assert {*lab.each(workers, LIBRARY_IN_USE).values()} == {"libssl.so.3\n"}
    lab.ssh("control-1", f"{KUBECTL} delete namespace slow", timeout=180)


def ingress_pods(lab):
    pods = api_at(lab, "control-1").list_pod_for_all_namespaces(label_selector="app.kubernetes.io/name=traefik").items
    return {pod.metadata.uid for pod in pods}


def test_the_ingress_changes_after_a_backup(lab):
    put(lab, "before-the-backup")
    save_snapshot(lab, "control-1", SNAPSHOT.parent)
    put(lab, "after-the-backup")
    before = ingress_pods(lab)
    with served(lab, "ingress", moves=2):
        said(lab.converge(extra={"ingress_traefik_log_level": "WARN"}))
    assert (len(before), before & ingress_pods(lab)) == (2, set())


def test_a_rotation_names_an_application_and_does_not_restart_it(lab):
    pod, authority = keeper(lab), STATE / "pki/cluster.crt"
    old, chart = authority.read_text(), till(lab)
    with served(lab, "rotation", moves=2):
        run = lab.converge(
            extra={**ROTATION, "rotate_keys_accept_dependents": True}, playbook="playbooks/rotate_keys.yml"
        )
    assert f"Pod demo/{pod} may use the API" in said(run)
    assert (keeper(lab), till(lab)) == (pod, chart)
    assert {*lab.each([*lab.nodes], "cat /etc/plainkube/metrics/ca.crt").values()} == {authority.read_text()} != {old}
    pages_answer(lab)
