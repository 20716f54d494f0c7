# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts of the cluster of life.py fall sick and drift."""

from __future__ import annotations

import json
import time
from contextlib import ExitStack, closing
from http.client import HTTPConnection

import limits
import pytest
import sick
from drift import is_repaired
from etcd_faults import ETCDCTL, put
from faults_lab import FOLDER, api_at, is_ready, restarted, wait_for
from kubernetes.client import ApiException
from life import (
    INVENTORY,
    KUBECTL,
    PAGES,
    hosts,
    nodes,
    pages_answer,
    served,
)
from plainkube_lab.access import installing
from procedures import said

# One host of each kind drifts, so that the others keep the cluster up.
DRIFTING = {
    **dict.fromkeys(("etcd", "control_plane", "first_control_plane"), "control-2"),
    **dict.fromkeys(("nodes", "hosts", "ingress", "and_edge", "monitoring"), "worker-1"),
    "edge": None,
}


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def healthy(lab):
    wait_for("etcd", lambda: all(sick.members_in_use(lab, host) == 3 for host in lab.members("control_plane")), 120)
    lab.converge(playbook="playbooks/verify_cluster.yml")


def survives(lab, host, fault, drill, meanwhile):
    """Writes succeed again within the limit of a drill and stay so, and the other hosts are not disturbed."""
    others = [name for name in lab.nodes if name != host]
    processes, ready = lab.processes(others), sick.ready_since(lab)
    with ExitStack() as clients:
        # The connection that one client keeps must lead to the host that falls sick.
        with sick.steered_to(lab, "worker-1", host):
            writes = clients.enter_context(sick.writing(lab, "worker-1", f"sick-{time.time():.0f}"))
            time.sleep(5)
        began = time.time()
        with fault:
            meanwhile()
            ended = time.time()
            # Those that have begun must end while the fault lasts.
            time.sleep(5)
    during = [write for write in writes if began - 1 <= write["began"] <= ended]
    failed = [(round(write["began"] - began, 1), write["kept"], write["fault"]) for write in during if write["fault"]]
    print(f"{host}: {len(failed)} of {len(during)} writes failed, the last ones after", sorted(failed)[-3:])
    assert [failure for failure in failed if failure[0] > limits.of_writes(drill)] == []
    assert {write["kept"] for write in during if write["began"] > ended - 5} == {True, False}
    wait_for(
        "its return", lambda: sick.members_in_use(lab, host) == 3 and is_ready(api_at(lab, "control-1"), host), 180
    )
    assert restarted(processes, lab.processes(others)) == set()
    assert {**sick.ready_since(lab), host: None} == {**ready, host: None}
    return failed


def test_etcd_restarts_member_by_member(lab):
    """So the API servers' connections are no longer spread as in a new cluster."""
    before = lab.processes()
    with served(lab, "restart"):
        said(lab.converge(extra={"etcd_heartbeat_milliseconds": 110}))
    assert {host for host, unit in restarted(before, lab.processes()) if unit == "etcd.service"} == {
        *lab.members("etcd")
    }


@pytest.mark.parametrize("fault", ["cut off", "frozen"])
def test_a_sick_etcd_leader_costs_seconds(lab, fault):
    host = next(host for host in lab.members("etcd") if sick.leads(lab, host))
    ready = sick.ready_since(lab)

    def is_noticed():
        time.sleep(35)
        assert [sick.members_in_use(lab, name) for name in lab.members("control_plane")] == [2, 2, 2]

    if fault == "cut off":
        survives(lab, host, sick.cut_off(lab, host), "etcd-member-cut-off", is_noticed)
    else:
        survives(lab, host, sick.frozen(lab, host, "etcd"), "etcd-leader-frozen", is_noticed)
    assert sick.ready_since(lab) == ready


@pytest.mark.parametrize("unit", ["kube-apiserver", "plainkube-etcd-proxy"])
def test_a_sick_api_server_costs_seconds_and_is_named(lab, unit):
    def verify():
        time.sleep(20)
        run = lab.site("--limit=control-2", "-e", "verify_deadline=5", playbook="playbooks/verify_cluster.yml")
        assert (run.code != 0, "https://10.89.92.12:6443/readyz" in said(run)) == (True, True)

    fault = sick.frozen(lab, "control-2", unit)
    assert survives(lab, "control-2", fault, "api-server-frozen", verify), "no client has met the fault"


def far():
    """Return the pod that answers behind the ingress, or an empty text."""
    try:
        with closing(HTTPConnection(PAGES[INVENTORY][0], timeout=5)) as connection:
            connection.request("GET", "/far")
            answer = connection.getresponse()
            return answer.read().decode() if answer.status == 200 else ""
    except OSError:
        return ""


def test_a_sick_host_without_power_costs_seconds_and_its_pods_are_avoided(lab):
    lab.ssh("control-1", f"{KUBECTL} apply -f -", (FOLDER / "manifests/far.yml").read_text())
    wait_for("both pods", lambda: len({far(), far(), far()} - {""}) == 2, 120)
    answers = []

    def ask():
        end = time.monotonic() + 30
        while time.monotonic() < end:
            answers.append(far())
            time.sleep(0.25)
        assert is_ready(api_at(lab, "control-1"), "control-3")

    fault = sick.without_power(lab, "control-3")
    assert survives(lab, "control-3", fault, "control-plane-host-stopped", ask), "no client has met the fault"
    print(f"{answers.count('')} of {len(answers)} web requests failed")
    # Each ingress host had one idle connection to that pod. A request that was sent on it is not sent again.
    assert (answers.count("") <= 2, len(answers) > 15) == (True, True)
    lab.ssh("control-1", f"{KUBECTL} delete namespace far --wait=false")


def test_sick_members_that_are_all_slower_than_their_checks_still_answer(lab):
    # A proxy closes its connections to a server once, when it gives that server up.
    hosts = lab.members("control_plane")
    with sick.limping(lab):
        print(wait_for("failed checks", lambda: not any(sick.members_in_use(lab, host) for host in hosts), 100))
        with sick.writing(lab, "worker-1", "slow", patience=30) as writes:
            time.sleep(40)
    # In the first half, etcd is still busy with the API servers' new connections.
    late = sorted(writes, key=lambda write: write["began"])[len(writes) // 2 :]
    print([write["fault"] for write in writes if write["fault"]])
    assert [write["fault"] for write in late if write["fault"]] == []
    healthy(lab)


def test_sick_members_with_a_full_database_are_still_read_and_repaired(lab):
    [member] = json.loads(lab.ssh("control-1", f"{ETCDCTL} endpoint status --write-out=json"))
    alarm = json.dumps({"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": member["Status"]["header"]["member_id"]})
    tls = "--cacert ca.crt --cert health.crt --key health.key"
    lab.ssh("control-1", installing("curl"))
    lab.ssh("control-1", f"cd /etc/etcd/pki; curl -sf {tls} https://127.0.0.1:2379/v3/maintenance/alarm -d '{alarm}'")
    with pytest.raises(ApiException, match="database space exceeded"):
        put(lab, "too-much")
    time.sleep(5)
    assert (sick.members_in_use(lab, "control-1"), len(nodes(lab))) == (3, 4)
    said(lab.converge("-e", "defragment_min_fragmentation=0.1", playbook="playbooks/defragment_etcd.yml"))
    put(lab, "after-the-repair")
    healthy(lab)


def test_the_drift_of_every_record_is_found_and_repaired(lab, tmp_path, monkeypatch):
    is_repaired(lab, DRIFTING, tmp_path, monkeypatch)
    pages_answer(lab)
