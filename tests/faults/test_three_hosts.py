# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Three hosts share the addresses of the API, the ingress and Services. The client is outside, and never retries.

The tests run in order.
"""

from __future__ import annotations

import json
import socket
import ssl
import threading
import time
from contextlib import closing, contextmanager
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from itertools import pairwise

import limits
import pytest
import sick
from all_options import EMPTY
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.drain_io import FIELD_MANAGER
from faults_lab import api_at, wait_for
from plainkube_lab.access import lab_folder
from procedures import ANNOTATION, NEW_LIBRARY, SOURCES, said

INVENTORY = "faults-three"
STATE = lab_folder(INVENTORY) / "state"
CLIENT, API, INGRESS, ECHO, NEAR, FREE = (f"10.89.98.{number}" for number in (1, 100, 101, 110, 111, 112))
USUAL = {API: ["alpha"], INGRESS: ["alpha"], ECHO: ["alpha"], NEAR: ["gamma"]}
OFF = {"plainkube_api_address": EMPTY, "plainkube_ingress_address": EMPTY, "plainkube_load_balancer_addresses": []}


def get(address, path, seconds=5):
    if address == API:
        trust = ssl.create_default_context(cafile=STATE / "pki/cluster.crt")
        connection = HTTPSConnection(API, 6443, timeout=seconds, context=trust)
    else:
        connection = HTTPConnection(address, timeout=seconds)
    with closing(connection):
        connection.request("GET", path)
        return connection.getresponse().read().decode()


def datagram(seconds):
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.settimeout(seconds)
        client.connect((ECHO, 53))
        client.send(b"hostname")
        return client.recv(100).decode()


QUESTIONS = {
    "API": lambda seconds: get(API, "/livez", seconds) == "ok",
    "Ingress": lambda seconds: "Your cluster works" in get(INGRESS, "/", seconds),
    "TCP": lambda seconds: get(ECHO, "/hostname", seconds).startswith("echo-"),
    "UDP": lambda seconds: datagram(seconds).startswith("echo-"),
}


def answers(name, seconds=5):
    try:
        return QUESTIONS[name](seconds)
    except OSError, HTTPException:
        return False


@contextmanager
def asking(limit):
    """Begin a request of each kind four times a second. Yield when each has ended, by kind and success.

    No kind may go without an answer for more than limit seconds.
    """
    results, ended = {(name, good): [] for name in QUESTIONS for good in (True, False)}, threading.Event()

    def ask(name):
        results[name, answers(name, 10)].append(time.monotonic())

    def begin():
        requests = []
        while not ended.wait(0.25):
            for name in QUESTIONS:
                requests.append(threading.Thread(target=ask, args=[name], daemon=True))
                requests[-1].start()
        for request in requests:
            request.join()

    client = threading.Thread(target=begin, daemon=True)
    began = time.monotonic()
    client.start()
    try:
        time.sleep(2)
        yield results
    finally:
        end, gaps = time.monotonic(), {}
        ended.set()
        client.join()
        for name in QUESTIONS:
            good = results[name, True]
            gaps[name] = max(later - earlier for earlier, later in pairwise([began, *good, end]))
            print(f"{name}: {len(good)} answered, {len(results[name, False])} failed, longest gap {gaps[name]:.1f} s")
    assert max(gaps.values()) <= limit, gaps


def holders(lab, hosts=("alpha", "beta", "gamma")):
    found = lab.each([*hosts], "ip -o address")
    return {address: [host for host in hosts if f"{address}/" in found[host]] for address in USUAL}


def settled(lab):
    wait_for("one holder for each address", lambda: holders(lab) == USUAL, 180)
    wait_for("all answers", lambda: all(map(answers, QUESTIONS)), 60)


def test_all_answer_at_their_addresses_and_a_second_run_changes_nothing(lab):
    settled(lab)
    assert f"server: https://{API}:6443" in (STATE / "admin.conf").read_text()
    assert get(NEAR, "/clientip").startswith(f"{CLIENT}:")
    assert lab.converge().changed == set()


@pytest.mark.parametrize("place", [(FREE, 80), (ECHO, 443), (ECHO, 22)])
def test_no_other_listener_answers_in_the_pool(lab, place):
    with pytest.raises(ConnectionRefusedError):
        socket.create_connection(place, 5)


def test_a_service_says_why_it_is_not_served(lab):
    core, spec = api_at(lab, "alpha"), {"type": "LoadBalancer", "selector": {"app": "none"}, "ports": [{"port": 80}]}

    def reasons(name):
        return [one.message for one in core.read_namespaced_service(name, "default").status.conditions or ()]

    for name, reason in (("idle", "The Service has no ready endpoint."), ("late", "The pool has no free address.")):
        core.create_namespaced_service("default", {"metadata": {"name": name}, "spec": spec})
        wait_for(reason, lambda name=name, reason=reason: reasons(name) == [reason], 30)
    assert reasons("echo") == reasons("near") == []
    for name in ("late", "idle"):
        core.delete_namespaced_service(name, "default")


def test_a_held_address_is_free_once_its_entry_is_deleted(lab):
    core, spec = api_at(lab, "alpha"), {"type": "LoadBalancer", "selector": {"app": "none"}, "ports": [{"port": 80}]}
    core.create_namespaced_service("kube-public", {"metadata": {"name": "next"}, "spec": spec})

    def status():
        return core.read_namespaced_service("next", "kube-public").status

    wait_for("the reason", lambda: "still held" in str(status().conditions), 30)
    editor = f"KUBECONFIG=/etc/kubernetes/admin.conf KUBE_EDITOR='sed -i /{FREE}/d'"
    lab.ssh("alpha", f"{editor} kubectl -n kube-system edit configmap plainkube-load-balancer")
    wait_for("the address", lambda: [one.ip for one in status().load_balancer.ingress or ()] == [FREE], 30)
    core.delete_namespaced_service("next", "kube-public")


def accepts(place):
    try:
        socket.create_connection(place, 3).close()
    except OSError:
        return False
    return True


def test_source_ranges_cover_the_address_and_the_node_port(lab):
    core = api_at(lab, "alpha")
    echo, near = (core.read_namespaced_service(name, "default").spec.ports[0].node_port for name in ("echo", "near"))
    places = [(ECHO, 80), *((node.address, echo) for node in lab.nodes.values())]

    def allow(ranges):
        core.patch_namespaced_service("echo", "default", {"spec": {"loadBalancerSourceRanges": ranges}})

    try:
        allow(["10.89.98.2/32"])
        wait_for("the end of its access", lambda: not any(map(accepts, places)), 30)
        lab.each([*lab.nodes], "nft delete table inet plainkube_source_ranges")
        wait_for("the rules again", lambda: not any(map(accepts, places)), 30)
        assert accepts((lab.nodes["gamma"].address, near))
        allow([f"{CLIENT}/32"])
        wait_for("the allowed client", lambda: all(map(accepts, places)), 60)
    finally:
        allow(None)
    settled(lab)


def test_an_address_in_use_or_outside_the_network_is_refused(lab):
    run = lab.site(extra={"plainkube_api_address": CLIENT, "plainkube_ingress_address": "192.0.2.7"})
    assert (run.code != 0, run.changed) == (True, set())
    assert f"{CLIENT} of plainkube_api_address is in use by the machine with" in said(run)
    assert "192.0.2.7 of plainkube_ingress_address is outside the network of eth0 (10.89.98.0/24)" in said(run)


@pytest.mark.parametrize(
    ("unit", "holder", "limit"),
    [("kube-apiserver", "alpha", limits.FROZEN_API_SERVER), ("plainkube-api-proxy", "beta", limits.FROZEN_API_PROXY)],
)
def test_the_api_answers_while_a_process_of_its_holder_is_frozen(lab, unit, holder, limit):
    with asking(limit), sick.frozen(lab, "alpha", unit):
        time.sleep(15)
        assert (holders(lab)[API], [answers("API") for _ in range(10)]) == ([holder], [True] * 10)
    settled(lab)


@pytest.mark.parametrize("fault", [sick.stopped, sick.frozen], ids=["stopped", "frozen"])
def test_all_addresses_leave_a_host_whose_checker_does_not_answer(lab, fault):
    moved = {**{address: ["beta"] for address in USUAL}, NEAR: ["gamma"]}
    with asking(limits.SICK_CHECKER), fault(lab, "alpha", "plainkube-address-check"):
        wait_for("the move", lambda: holders(lab) == moved, 20)
        assert [name for name in QUESTIONS if not answers(name)] == []
    settled(lab)


def test_only_its_own_address_leaves_a_dead_ingress(lab):
    with asking(limits.FROZEN_INGRESS):
        lab.ssh("alpha", "kill -STOP $(pidof traefik)")
        wait_for("the move", lambda: holders(lab) == {**USUAL, INGRESS: ["beta"]}, 15)
        assert answers("Ingress")
    lab.ssh("alpha", "kill -KILL $(pidof traefik)", fatal=False)
    settled(lab)


def test_all_addresses_leave_a_host_without_power(lab):
    with asking(limits.HOLDER_WITHOUT_POWER), sick.without_power(lab, "alpha"):
        time.sleep(15)
        assert holders(lab, ["beta", "gamma"]) == {**{address: ["beta"] for address in USUAL}, NEAR: ["gamma"]}
        assert [name for name in QUESTIONS if not answers(name)] == []
    settled(lab)


def moves_first(lab, playbook, *words):
    """Run a procedure that takes alpha. A request that is under way when its address moves cannot survive."""
    with asking(limits.PLANNED_MOVE) as results:
        run = lab.converge(*words, playbook=playbook)
    said(run)
    tasks = [task.rpartition(" : ")[2] for task in run.changed_tasks("alpha")]
    assert tasks[0] == "Move the shared addresses to other nodes"
    assert [name for name in QUESTIONS if len(results[name, False]) > 1] == []


def test_maintenance_moves_the_addresses_first(lab):
    lab.each([*lab.nodes], SOURCES.format(""))
    lab.ssh("alpha", NEW_LIBRARY)
    moves_first(lab, "playbooks/maintain_hosts.yml", "-e", "maintain_reboot=never")
    settled(lab)


def test_an_upgrade_moves_the_addresses_first(lab):
    """It finishes a node that a killed run has left, which needs no second release. The life test has a whole one."""
    node = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "alpha", "annotations": {ANNOTATION: "upgrade"}}}
    apply = f"kubectl --kubeconfig=/etc/kubernetes/admin.conf apply --server-side --field-manager={FIELD_MANAGER} -f -"
    lab.ssh("alpha", apply, json.dumps({**node, "spec": {"unschedulable": True}}))
    moves_first(lab, "playbooks/upgrade_cluster.yml")
    settled(lab)


def test_they_are_turned_off_and_on_again_with_the_firewall(lab):
    said(lab.converge(extra=OFF))
    left = lab.each([*lab.nodes], "ip address; nft list ruleset; ls /etc/plainkube /etc/systemd/system")
    words = (*USUAL, "VRRP", "node_pool", "node-pool", "shared-addresses", "address-check")
    assert [word for word in words if word in "".join(left.values())] == []
    said(lab.converge())
    settled(lab)


def test_a_removal_moves_the_addresses_first(lab):
    moves_first(lab, "playbooks/remove_node.yml", "-e", "host=alpha", "-e", f"confirm={INVENTORY}")
    assert holders(lab) == {**{address: ["beta"] for address in USUAL}, NEAR: ["gamma"]}
