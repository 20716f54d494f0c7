# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the stages of the life test share: one cluster with every option, and its clients.

make proof hands the cluster from one stage to the next. A stage that pytest runs alone installs it. With KEEP set, the
lab stays, and -k or --deselect goes on from a later step. test_edge_pair.py uses the same clients at its edge hosts.
"""

from __future__ import annotations

import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from all_options import shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from faults_lab import FOLDER, Lab, api_at, fill_mirror, hand_on, take_over, wait_for
from plainkube_lab.access import lab_folder
from procedures import no_write_lost

INVENTORY = "faults-life"
STATE = lab_folder(INVENTORY) / "state"
# It is saved with the lab, for a later stage.
SNAPSHOT = lab_folder(INVENTORY) / "etcd.db"
# The addresses of the demo's page: that of its Ingress, and that of its Service.
PAGES = {
    INVENTORY: ("10.89.92.111", "10.89.92.101"),
    "faults-options": ("10.89.97.100", "10.89.97.101"),
    "faults-ingress": ("10.89.70.101",),
    "faults-update": ("10.89.87.101",),
}
BETWEEN_REQUESTS = 0.5
KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
IMAGES = [image["name"] for record in optional().values() for image in record.get("images", ())]


def hosts(request, inventory=INVENTORY, installed=True):
    """Yield the lab, for the fixture of a file."""
    fill_mirror(*IMAGES)
    lab = Lab(FOLDER / "inventories" / inventory)
    take_over(lab, kept=bool(os.environ.get("KEEP")))
    share_processors(lab)
    if installed:
        if not lab.ssh("control-1", "find /etc -path /etc/kubernetes/admin.conf"):
            lab.converge()
        has_booted(lab)
    yield lab
    hand_on(lab, request.session)


def share_processors(lab):
    # The idle cluster needs most of two cores. As its equals, Ansible's modules would starve it until leases expire.
    lab.each([*lab.nodes], "systemctl set-property ssh.service CPUWeight=25")
    # So would one pod that starts beside an API server, since the kubelet weighs pods as if the host had all cores.
    lab.each(lab.members("control_plane"), "systemctl set-property system.slice CPUWeight=400")


def has_booted(lab):
    """Wait for a cluster that may have lost power, as a restored lab has. Return how long its pages took."""
    took = wait_for("the pages", lambda: all(map(shows_demo, PAGES[lab.description.name])), 300)
    ready = f"{KUBECTL} wait --all-namespaces --all --for=condition=Available deployments --timeout=180s"
    lab.ssh("control-1", ready, timeout=200)
    return took


def pages_answer(lab, works=shows_demo):
    wait_for("the pages", lambda: all(map(works, PAGES[lab.description.name])), 60)


class Failure(NamedTuple):
    """A request without the page. moved: its address went to another host while it was under way."""

    began: str
    address: str
    moved: bool


def _holder(address):
    return [line.split()[3] for line in Path("/proc/net/arp").read_text().splitlines() if line.split()[0] == address]


@contextmanager
def asking_for_pages(lab, name, works=shows_demo):
    """Ask for the page at each of its addresses, without retries. Yield a list that has the failures afterwards."""
    failures, asked, ended = [], [], threading.Event()

    def ask(address):
        began, holder = time.strftime("%H:%M:%S"), _holder(address)
        if not works(address):
            failures.append(Failure(began, address, holder != _holder(address)))

    def begin():
        while not ended.wait(BETWEEN_REQUESTS):
            asked.extend(pool.submit(ask, address) for address in PAGES[lab.description.name])

    pages_answer(lab, works)
    with ThreadPoolExecutor(64) as pool:
        client = pool.submit(begin)
        try:
            yield failures
        finally:
            ended.set()
            client.result()
            for request in asked:
                request.result()
            print(f"{name}: {len(asked)} web requests, of which these failed: {failures}")
    assert len(asked) > 10


@contextmanager
def pages_served(lab, name, moves=0, works=shows_demo):
    """No request fails, except one that is under way at a planned move of its address: its connection cannot follow."""
    with asking_for_pages(lab, name, works) as failures:
        yield
    assert ([failure for failure in failures if not failure.moved], failures[moves:]) == ([], [])


@contextmanager
def served(lab, name, moves=0):
    """Ask for the pages and write to the API. Nothing may be lost."""
    with pages_served(lab, name, moves), no_write_lost(lab, "control-1", name):
        yield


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
