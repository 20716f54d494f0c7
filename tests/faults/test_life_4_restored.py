# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster of life.py loses a host, goes back to the backup of an earlier stage, and gets a new host."""

from __future__ import annotations

import limits
import pytest
from etcd_faults import hashes, names, restore
from faults_lab import FOLDER, api_at, is_ready, wait_for
from life import (
    BETWEEN_REQUESTS,
    INVENTORY,
    KUBECTL,
    PAGES,
    SNAPSHOT,
    asking_for_pages,
    hosts,
    keeper,
    nodes,
    pages_answer,
    served,
    share_processors,
)
from plainkube_lab import podman
from procedures import members, said

# The inventory without control-3.
REMAINING = {"plainkube_etcd_group": "remaining", "plainkube_control_plane_group": "remaining"}
DEMO = "app.kubernetes.io/name=demo"


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def test_a_lost_control_plane_host_is_removed_and_the_next_run_passes(lab):
    with served(lab, "loss"):
        # Without its link, the host closes no connection.
        podman.podman("exec", lab.nodes["control-3"].container, "ip", "link", "set", "eth0", "down")
        podman.podman("rm", "--force", "--time=0", lab.nodes["control-3"].container)
        podman.podman("volume", "rm", *(f"{lab.nodes['control-3'].container}-{name}" for name in podman.VOLUMES))
        wait_for("control-3 to be NotReady", lambda: not is_ready(api_at(lab, "control-1"), "control-3"), 180)
        lost = {"host": "control-3", "confirm": INVENTORY, "remove_node_lost": True}
        assert "etcd has 2 members now" in said(lab.converge(extra=lost, playbook="playbooks/remove_node.yml"))
        said(lab.converge(extra=REMAINING))


def renumber_the_demo(lab):
    """Give its pods new addresses, as a reboot does."""

    def ready_addresses():
        pods = api_at(lab, "control-1").list_namespaced_pod("demo", label_selector=DEMO).items
        return {pod.status.pod_ip for pod in pods if all(one.ready for one in pod.status.container_statuses)}

    before = ready_addresses()
    lab.each(lab.members("workers"), f"crictl pods --quiet --state=ready --label={DEMO} | xargs -r crictl stopp")
    wait_for("three pods with new addresses", lambda: len(ready_addresses() - before) == 3, 120)


def test_an_older_backup_is_restored_without_that_host_or_a_restart_of_the_application(lab):
    """The backup is older than the CA, than the pods of the ingress, and than the addresses of the demo's pods."""
    renumber_the_demo(lab)
    pod = keeper(lab)
    with asking_for_pages(lab, "restore") as failures:
        run = restore(lab, etcd_restore_snapshot=str(SNAPSHOT), **REMAINING)
        said(lab.converge(extra=REMAINING))
    ingress, service = (BETWEEN_REQUESTS * sum(one.address == page for one in failures) for page in PAGES[INVENTORY])
    assert ingress <= limits.RESTORE
    assert service <= limits.RESTORE_OF_OTHER_ENDPOINTS
    assert "the restored ingress does not serve" not in said(run)
    assert "The backup has the Node control-3, which is not in the inventory" in said(run)
    assert names(lab) & {"before-the-backup", "after-the-backup"} == {"before-the-backup"}
    assert (keeper(lab), len(nodes(lab))) == (pod, 3)
    pages_answer(lab)
    lab.ssh("control-1", f"{KUBECTL} apply -f -", (FOLDER / "manifests/slow.yml").read_text())
    # Its pod needs a new volume.
    lab.ssh("control-1", f"{KUBECTL} -n slow rollout status deployment/scratch --timeout=150s", timeout=180)
    lab.ssh("control-1", f"{KUBECTL} delete namespace slow --wait=false")


def test_a_new_host_joins(lab):
    lab.lab("create")
    share_processors(lab)
    with served(lab, "joining"):
        said(lab.converge(extra={"plainkube_etcd_group": "etcd", "plainkube_control_plane_group": "control_plane"}))
    assert (members(lab, "control-1"), len(hashes(lab))) == (dict.fromkeys(lab.members("etcd"), True), 1)
    assert is_ready(api_at(lab, "control-1"), "control-3")
    # The firewalls of the others accept the new host.
    lab.ssh("control-3", f"timeout 5 bash -c ': </dev/tcp/{lab.nodes['worker-1'].address}/10250'")
