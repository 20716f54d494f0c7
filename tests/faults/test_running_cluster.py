# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A running cluster during configuration changes, host loss, a host joining, a CIS scan and invalid input."""

from __future__ import annotations

import itertools
import json
import shutil
import time
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from bench_scale import connections, hollow
from bench_services import Cluster
from faults_lab import (
    NO_FLAGS,
    UNITS,
    Lab,
    api_at,
    at_once,
    fill_mirror,
    is_ready,
    overlay,
    restarted,
    wait_for,
)
from kubernetes import client
from plainkube_lab import podman
from plainkube_lab.model import LABEL

INVENTORY = SHARED_LAB = "faults"
CLUSTER_DNS, CACHE = "10.96.0.10", "169.254.20.10"
CACHE_SECONDS = 30
ETCD, OLDER_ETCD = "etcd.service", "3.6.14"


# A changed setting


def test_a_changed_setting_restarts_what_it_is_for_and_one_host_at_a_time(lab: Lab) -> None:
    flag = {"control_plane_apiserver_extra_arguments": {"event-ttl": "2h"}}
    setting = {"etcd_heartbeat_milliseconds": 150}
    steps: list[tuple[dict[str, Any], list[str]]] = [
        (flag, ["kube-apiserver.service"]),
        ({**flag, **setting}, ["etcd.service"]),
        (NO_FLAGS, ["etcd.service", "kube-apiserver.service"]),
    ]
    before = lab.processes()
    for extra, units in steps:
        with lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as findings:
            run = lab.converge(extra=extra)
            found = findings()
        after = lab.processes()
        changed = restarted(before, after) - lab.former_leaders(before)
        groups = {"etcd.service": "etcd", "kube-apiserver.service": "control_plane"}
        assert changed == {(host, unit) for unit in units for host in lab.members(groups[unit])}, extra
        for unit in units:
            assert at_once(after[key] for key in changed if key[1] == unit) == [], unit
        assert found["failed"] == [], extra
        # Probes covered the whole run, at two per second unless a response was slow.
        assert found["asked"] > run.seconds / 2, found
        before = after


# Another version of etcd


def test_etcd_moves_one_minor_back_and_forth_member_after_member(lab: Lab) -> None:
    older = {"etcd_version": OLDER_ETCD, "etcd_allow_downgrade": True}
    fill_mirror(f"etcd={OLDER_ETCD}")
    pids = {key: process.pid for key, process in lab.processes().items()}
    refused = lab.site(extra={"etcd_version": OLDER_ETCD})
    assert refused.code != 0
    assert """To downgrade, set -e '{"etcd_allow_downgrade": true}'""" in " ".join(refused.output.split())
    assert {key: process.pid for key, process in lab.processes().items()} == pids
    members = lab.members("etcd")
    # The files before this one may have left some.
    lab.each(members, "rm -rf /var/lib/etcd-snapshots/*")
    newest = component_versions("")["etcd"]
    for extra, version in [(older, OLDER_ETCD), ({"etcd_version": newest}, newest)]:
        with lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as findings:
            before, leader = lab.processes(), leader_of_etcd(lab)
            lab.converge(extra=extra)
            after = lab.processes()
            found = findings()
        assert {host for host in members if after[host, ETCD].pid != before[host, ETCD].pid} == set(members)
        turns = sorted(members, key=lambda host: after[host, ETCD].stopped)
        assert turns[-1] == leader, "the leader goes last"
        for first, second in itertools.pairwise(turns):
            assert after[first, ETCD].ready <= after[second, ETCD].stopped
        said = lab.each(members, "set -a; . /etc/etcd/etcdctl.env; etcdctl endpoint status -w json")
        versions = [entry["Status"]["version"] for text in said.values() for entry in json.loads(text)]
        assert set(versions) == {version}
        assert found["failed"] == [], found
        snapshots = lab.each(members, "ls /var/lib/etcd-snapshots 2>/dev/null || true")
        assert any(text.strip() for text in snapshots.values()), "no snapshot was taken before the move"


def leader_of_etcd(lab: Lab) -> str:
    """Return the host of the etcd leader."""
    host = lab.members("etcd")[0]
    text = lab.ssh(host, "set -a; . /etc/etcd/etcdctl.env; etcdctl endpoint status -w json")
    leader = next(
        entry["Endpoint"]
        for entry in json.loads(text)
        if entry["Status"]["leader"] == entry["Status"]["header"]["member_id"]
    )
    return next(name for name, node in lab.nodes.items() if f"//{node.address}:" in leader)


# A lost host


def test_a_lost_control_plane_host_is_not_missed_and_comes_back_by_itself(lab: Lab, web_service: str) -> None:
    lost = lab.members("control_plane")[0]
    others = [host for host in lab.nodes if host != lost]
    left = next(host for host in lab.members("control_plane") if host != lost)
    api = api_at(lab, left)
    name = f"{CLUSTER_DNS}/kubernetes.default.svc.cluster.local"
    with ExitStack() as stack:
        api_answers = [
            stack.enter_context(lab.asking(host, "api", f"/api/v1/nodes/{host}")) for host in (left, lab.worker)
        ]
        # Until the loss is detected, some attempts go to the lost host. Retrying must succeed.
        dns_answers = stack.enter_context(lab.asking(lab.worker, "dns", name, tries=20, patience=1))
        web_answers = stack.enter_context(lab.asking(left, "http", web_service, tries=20, patience=1))
        lab.stop_node(lost)
        try:
            noticed = wait_for(f"{lost} is known to be lost", lambda: not is_ready(api, lost), 120)
            # Wait for the lease to expire and the Service rules to be updated.
            time.sleep(10)
            during = [findings() for findings in (*api_answers, dns_answers, web_answers)]
            print(f"{lost} was noticed after {noticed:.0f} s")
            with (
                lab.asking(lab.worker, "dns", name, tries=1, patience=2) as dns_later,
                lab.asking(lab.worker, "http", web_service, tries=1, patience=2) as web_later,
            ):
                time.sleep(10)
                later = [dns_later(), web_later()]
        finally:
            lab.start_node(lost)
    for found in (*during, *later):
        assert found["failed"] == [], found
    assert all(found["asked"] for found in (*during, *later))
    back = wait_for(f"{lost} is Ready again", lambda: is_ready(api, lost), 240)
    print(f"{lost} was Ready {back:.0f} s after its start, of {len(others) + 1} hosts")
    everything = {(host, unit) for host in lab.members("control_plane") for unit in UNITS}
    wait_for(f"all units of {lost} run", lambda: everything <= set(lab.processes()), 60)
    lab.converge()


# DNS


def test_known_names_are_answered_while_the_cluster_has_no_name_server(lab: Lab) -> None:
    first, name = lab.members("control_plane")[0], "kubernetes.default.svc.cluster.local"
    apps = client.AppsV1Api(api_at(lab, first).api_client)

    def scale(replicas: int) -> None:
        apps.patch_namespaced_deployment_scale("coredns", "kube-system", {"spec": {"replicas": replicas}})

    def answers() -> bool:
        with lab.asking(lab.worker, "dns", f"{CLUSTER_DNS}/{name}", tries=1, patience=1) as asked:
            time.sleep(1)
            return not asked()["failed"]

    before = apps.read_namespaced_deployment_scale("coredns", "kube-system").spec.replicas
    assert answers()
    with lab.asking(lab.worker, "dns", f"{CACHE}/{name}", tries=1, patience=2) as of_cache:
        time.sleep(1)
        scale(0)
        try:
            wait_for("the cluster has no name server", lambda: not answers(), 60)
            # Longer than the cache's TTL.
            time.sleep(CACHE_SECONDS + 5)
        finally:
            scale(before)
        wait_for("the cluster has its name servers again", answers, 60)
        known = of_cache()
    assert known["asked"] > 2 * CACHE_SECONDS
    assert known["failed"] == []


# A new host


@pytest.fixture
def joining(lab: Lab, tmp_path: Path) -> Iterator[tuple[Lab, str]]:
    """Yield the lab with an extra worker, and that worker's name. Remove the worker afterwards."""
    name = "epsilon"
    shutil.copytree(lab.inventory, tmp_path / "inventory")
    network = lab.nodes[lab.worker].address.rpartition(".")[0]
    addition = {"workers": {"hosts": {name: {"ansible_host": f"{network}.15"}}}}
    (tmp_path / "inventory" / "joining.yml").write_text(yaml.safe_dump({"all": {"children": addition}}))
    larger = Lab(tmp_path / "inventory")
    larger.lab("create")
    yield larger, name
    api = api_at(lab, lab.members("control_plane")[0])
    if name in [node.metadata.name for node in api.list_node().items]:
        api.delete_node(name)
    podman.podman("rm", "--force", "--time", "0", larger.nodes[name].container)
    volumes = podman.podman("volume", "ls", "--quiet", "--filter", f"label={LABEL}={lab.description.name}").stdout
    mine = [volume for volume in volumes.split() if volume.startswith(larger.nodes[name].container)]
    podman.podman("volume", "rm", *mine)
    # This run takes the worker out of the cluster's record, which the next test would count as a change.
    lab.converge()


def test_a_new_host_joins_without_a_restart_on_the_others(lab: Lab, joining: tuple[Lab, str]) -> None:
    larger, name = joining
    before = lab.processes()
    run = larger.converge()
    # The new node's labels and the record are written in tasks of the first control-plane host.
    first = lab.members("control_plane")[0]
    assert run.changed == {name, first}
    assert run.changed_tasks(first) == [
        "plainkube.cluster.dns : Label the nodes and run CoreDNS",
        "plainkube.cluster.cluster : Write the cluster's record",
    ]
    after = lab.processes()
    assert {key: process.pid for key, process in after.items()} == {key: process.pid for key, process in before.items()}
    assert is_ready(api_at(lab, first), name)
    routes = lab.ssh(lab.worker, "ip route show proto 76")
    assert f"via {larger.nodes[name].address} " in routes
    again = larger.converge()
    assert again.changed == set(), again.output[-9000:]


# What a host can lose -> a command that removes it, and one that prints something if the host has it.
IMAGES = "ctr --namespace k8s.io images"
LOSSES = {
    "package": ("dpkg --purge socat", "command -v socat"),
    "user": ("userdel kube-scheduler", "getent passwd kube-scheduler"),
    "image": (f"{IMAGES} list -q | grep agnhost | xargs {IMAGES} remove", f"{IMAGES} list -q | grep agnhost"),
}


@pytest.mark.parametrize("lost", LOSSES)
def test_what_only_one_host_lacks_is_added(lab: Lab, lost: str) -> None:
    """If no host lacks anything, these tasks are skipped once for all. The first host must not decide that alone."""
    remove, show = LOSSES[lost]
    lab.ssh(lab.worker, remove)
    assert not lab.ssh(lab.worker, show, fatal=False)
    assert lab.converge().changed_themselves == {lab.worker}
    assert lab.ssh(lab.worker, show)


# Invalid input


def refused(lab: Lab, *words: str) -> str:
    """Assert that a run fails before it changes anything, and return its output."""
    marker = "/run/plainkube-faults-marker"
    lab.each([*lab.nodes], f"touch {marker}")
    run = lab.site(*words)
    written = lab.each([*lab.nodes], f"find /etc /opt /usr /var/lib/kubelet/config.yaml -xdev -newer {marker} -type f")
    assert run.code != 0
    assert run.changed == set()
    assert set(written.values()) == {""}, written
    return " ".join(run.output.split())


def test_a_copied_machine_is_named(lab: Lab) -> None:
    first, copy = lab.members("control_plane")[0], lab.worker
    ids = lab.each([first, copy], "cat /etc/machine-id")
    lab.ssh(copy, "cat > /etc/machine-id", ids[first])
    try:
        said = refused(lab)
    finally:
        lab.ssh(copy, "cat > /etc/machine-id", ids[copy])
    assert f"{first}, {copy}: the hosts have the same machine-id {ids[first].strip()}" in said
    assert "run systemd-machine-id-setup" in said


def test_an_unreachable_host_is_named(lab: Lab, tmp_path: Path) -> None:
    network = lab.nodes[lab.worker].address.rpartition(".")[0]
    wrong = overlay(lab, tmp_path, {"absent": {"ansible_host": f"{network}.99"}})
    del wrong.nodes["absent"]
    said = refused(wrong)
    assert "fatal: [absent]: UNREACHABLE!" in said
    assert f"Make sure this host can be reached over ssh: ssh: connect to host {network}.99 port 22" in said


def test_a_clock_two_minutes_off_is_named(lab: Lab, tmp_path: Path) -> None:
    # The lab's hosts share this machine's clock, so fake the time in one host's Python.
    name, folder = lab.worker, "/srv/plainkube-faults"
    skew = "import time\n_time = time.time\ntime.time = lambda: _time() + 120\n"
    lab.ssh(name, f"mkdir -p {folder} && cat > {folder}/sitecustomize.py", skew)
    lab.ssh(name, f"cat > {folder}/python", f'#!/bin/sh\nPYTHONPATH={folder} exec /usr/bin/python3 "$@"\n')
    lab.ssh(name, f"chmod 0755 {folder}/python")
    try:
        said = refused(overlay(lab, tmp_path, {name: {"ansible_python_interpreter": f"{folder}/python"}}))
    finally:
        lab.ssh(name, f"rm -r {folder}")
    assert f"{name}: the clock is 120" in said or f"{name}: the clock is 119" in said
    assert "s ahead of the others" in said
    assert "Run a time service there" in said


# Short-lived certificates, and connections that spread

MINUTES = 10
# Each keeps at least ten long-running watches open.
KUBELETS = 30


@pytest.mark.long
def test_ten_minutes_renew_a_kubelet_s_certificate_and_spread_the_connections_after_a_restart(lab: Lab) -> None:
    """The connections are those of real API clients, which reconnect when a server asks them to."""
    cluster = Cluster(lab.inventory)
    cluster.nodes = [lab.nodes[name] for name in lab.members("control_plane")]
    restarting = {"control_plane_apiserver_extra_arguments": {"event-ttl": "4h"}}
    with hollow(cluster, KUBELETS):
        lab.converge(extra={**restarting, "plainkube_kubelet_certificate_minutes": MINUTES})
        at_first = connections(cluster)
        outlives_its_certificate(lab, lab.worker)
        found = connections(cluster)
        print(f"connections to each API server: {at_first}, ten minutes later {found}")
        assert sum(found.values()) >= KUBELETS
        assert max(found.values()) <= sum(found.values()) / 2, (at_first, found)
    lab.converge(extra={**NO_FLAGS, "plainkube_kubelet_certificate_minutes": 129600})


def outlives_its_certificate(lab: Lab, host: str) -> None:
    path = "/var/lib/kubelet/pki/kubelet-client-current.pem"
    # The first certificate is valid for months. Delete it so that the kubelet requests one, as after a long outage.
    lab.ssh(host, f"systemctl stop kubelet && rm {path} /etc/kubernetes/kubelet.conf && systemctl start kubelet")
    serial = f"openssl x509 -noout -serial -in {path} 2>/dev/null || true"
    wait_for("a first short-lived certificate", lambda: bool(lab.ssh(host, serial)), 60)
    first = lab.ssh(host, serial)
    process = lab.processes([host])[host, "kubelet.service"]
    api = api_at(lab, lab.members("control_plane")[0])
    wait_for("the node is Ready", lambda: is_ready(api, host), 60)
    unready: list[float] = []

    def renewed() -> bool:
        if not is_ready(api, host):
            unready.append(time.monotonic())
        return lab.ssh(host, serial) != first

    took = wait_for("a certificate of another serial number", renewed, MINUTES * 60, pause=5)
    print(f"renewed after {took:.0f} s of {MINUTES} minutes")
    # The second certificate must keep the node working after the first one expires.
    with lab.asking(host, "api", f"/api/v1/nodes/{host}") as findings:
        time.sleep(max(0.0, MINUTES * 60 - took) + 30)
        found = findings()
    assert not unready
    assert is_ready(api, host)
    assert lab.processes([host])[host, "kubelet.service"].pid == process.pid
    assert (found["asked"] > 0, found["failed"]) == (True, [])
