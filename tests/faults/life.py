# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the files of the life test share: one cluster with every option and every kind of host, and its clients.

The tests run in order, and make faults hands the cluster from one file to the next. A file that runs alone installs it.
With KEEP set, the lab stays, and -k or --deselect goes on from a later step.
"""

from __future__ import annotations

import os
import threading
import time
from contextlib import contextmanager

from all_options import shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from faults_lab import FOLDER, Lab, api_at, fill_mirror, hand_on, take_over, wait_for
from procedures import no_write_lost

SHARED, OF_POOL = "10.89.97.100", "10.89.97.101"
OF_INGRESS = "10.89.97.111"
EDGES, WORKERS = ["edge-1", "edge-2"], ["worker-1", "worker-2"]
KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
IMAGES = [image["name"] for record in optional().values() for image in record.get("images", ())]


def hosts(request, installed=True):
    """Yield the lab, for the fixture of a file."""
    fill_mirror(*IMAGES)
    lab = Lab(FOLDER / "inventories" / request.module.INVENTORY)
    take_over(lab, kept=bool(os.environ.get("KEEP")))
    # The idle cluster needs most of two cores. As its equals, Ansible's modules would starve it until leases expire.
    lab.each([*lab.nodes], "systemctl set-property ssh.service CPUWeight=25")
    # So would one pod that starts beside an API server, since the kubelet weighs pods as if the host had all cores.
    lab.each(lab.members("control_plane"), "systemctl set-property system.slice CPUWeight=400")
    if installed and not lab.ssh("control-1", "find /etc -path /etc/kubernetes/admin.conf"):
        lab.converge()
        pages_answer()
    yield lab
    hand_on(lab, request.session)


def pages_answer():
    wait_for("the pages", lambda: all(map(shows_demo, (SHARED, OF_POOL, OF_INGRESS))), 60)


@contextmanager
def served(lab, name):
    """Ask for the pages and write to the API. Nothing may be lost."""
    with pages_served(name), no_write_lost(lab, "control-1", name):
        yield


@contextmanager
def pages_served(name):
    """Ask for the page at both addresses of the edge, without retries. No request may fail."""
    answers, ended = [], threading.Event()

    def ask(address):
        while not ended.wait(0.5):
            answers.append((time.strftime("%H:%M:%S"), address, shows_demo(address)))

    pages_answer()
    clients = [threading.Thread(target=ask, args=[address], daemon=True) for address in (SHARED, OF_POOL)]
    for client in clients:
        client.start()
    try:
        yield
    finally:
        ended.set()
        for client in clients:
            client.join()
        failed = [(when, address) for when, address, answered in answers if not answered]
        print(f"{name}: {len(answers)} web requests, of which these failed: {failed}")
    assert failed == []


def keeper(lab):
    [pod] = api_at(lab, "control-1").list_namespaced_pod("demo", label_selector="app=keeper").items
    return pod.metadata.name


def till(lab):
    """Return the password with which the chart's server answers, whether the webhook has seen it, and its hooks."""
    host = lab.members("control_plane")[0]
    listed = api_at(lab, host).list_namespaced_pod("till", label_selector="app=till").items
    [pod] = [pod for pod in listed if not pod.metadata.deletion_timestamp]
    answer = lab.ssh(host, f"{KUBECTL} get --raw /api/v1/namespaces/till/services/till:8080/proxy/")
    hooks = lab.ssh(host, f"{KUBECTL} -n till get jobs -o jsonpath={{.items[*].metadata.name}}").split()
    assert len(answer) == 16
    return answer, "added-label" in pod.metadata.labels, hooks


def nodes(lab):
    return api_at(lab, "control-1").list_node().items
