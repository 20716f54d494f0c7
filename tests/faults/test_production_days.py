# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Typical production incidents: a firewall reload, a powered-off worker, a full disk and API server restarts."""

from __future__ import annotations

import json
import shlex
import socketserver
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml
from faults_lab import CHECKOUT, FOLDER, NO_FLAGS, Lab, api_at, is_ready, overlay, restarted, wait_for
from unused_images import image_archive

INVENTORY = SHARED_LAB = "faults"
PING_PORT = 8082


# A reload of the host's firewall


@contextmanager
def outside_server(address: str) -> Iterator[tuple[int, list[str]]]:
    """Serve HTTP on this machine, outside the cluster. Yield the port and a list that collects client addresses."""
    asked: list[str] = []

    class Answer(socketserver.StreamRequestHandler):
        def handle(self) -> None:
            asked.append(self.client_address[0])
            while self.rfile.readline().strip():
                pass
            self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Length: 7\r\n\r\noutside")

    with socketserver.ThreadingTCPServer((address, 0), Answer) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server.server_address[1], asked
        server.shutdown()


def test_after_a_reload_of_the_firewall_everything_answers_again_within_a_minute(lab: Lab, web_service: str) -> None:
    command = "systemctl start nftables && systemctl reload nftables"
    (host,) = lab.members("ingress")
    other = next(name for name in lab.nodes if name != host)
    pods = api_at(lab, lab.members("control_plane")[0]).list_namespaced_pod("lost-host").items
    pod = next(item.status.pod_ip for item in pods if item.spec.node_name == host)
    assert "flush ruleset" in lab.ssh(host, "cat /etc/nftables.conf"), "not Debian's own file"
    gateway = lab.nodes[host].address.rpartition(".")[0] + ".1"
    curl = "curl --silent --fail --max-time 2"
    with outside_server(gateway) as (port, asked):
        dial = f"http://{pod}:8080/dial?host={gateway}&port={port}&protocol=http&request=x"

        def faults() -> list[str]:
            """Return the traffic paths that are broken."""
            found = []
            if not lab.ssh(host, f"{curl} {web_service}", fatal=False):
                found.append("Services")
            if "OK" not in lab.ssh(other, f"{curl} http://{lab.nodes[host].address}:{PING_PORT}/ping", fatal=False):
                found.append("the ingress")
            if "outside" not in lab.ssh(host, f"{curl} {shlex.quote(dial)}", fatal=False):
                found.append("pods to the outside")
            return found

        assert faults() == []
        # With the unit that restores the rules stopped, verification must report the cause.
        lab.ssh(host, f"systemctl stop packet-rules && {command}")
        try:
            broken = faults()
            verified = lab.site(playbook="playbooks/verify_cluster.yml")
        finally:
            lab.ssh(host, "systemctl start packet-rules")
        assert "the ingress" in broken, broken
        assert "pods to the outside" in broken, broken
        assert verified.code != 0
        said = " ".join(verified.output.split())
        assert "all packet rules of this host were deleted, probably by a reload of its firewall" in said, said[-3000:]
        wait_for("everything answers again", lambda: not faults(), 60)
        # With the unit running, the rules are restored automatically.
        lab.ssh(host, command)
        took = wait_for("everything answers again", lambda: not faults(), 60)
        print(f"{command}: everything answered again after {took:.0f} s")
        assert set(asked) == {lab.nodes[host].address}, "pods have their node's address outside"
        lab.ssh(host, "systemctl stop nftables")
        wait_for("everything answers again after the end of the firewall", lambda: not faults(), 60)


# A powered-off worker


def test_a_worker_that_is_off_is_skipped_and_reported(lab: Lab) -> None:
    flag = {"control_plane_apiserver_extra_arguments": {"event-ttl": "3h"}}
    lab.stop_node(lab.worker)
    try:
        run = lab.site(extra=flag)
        units = lab.each(lab.members("control_plane"), "cat /etc/systemd/system/kube-apiserver.service")
    finally:
        lab.start_node(lab.worker)
    assert run.code == 4, run.output[-6000:]
    assert all("--event-ttl=3h" in unit for unit in units.values()), "the others were not finished"
    end = " ".join(run.output[-3000:].split())
    assert f"No answer from {lab.worker}. Run this again when they are back." in end, end
    api = api_at(lab, lab.members("control_plane")[0])
    wait_for("the worker is back", lambda: is_ready(api, lab.worker), 120)
    lab.converge(extra=NO_FLAGS)


# A disk filled with images


@pytest.fixture
def small_disk(lab: Lab, tmp_path: Path) -> Iterator[str]:
    """Give the worker a 4 GiB image disk and the role's default eviction thresholds, and yield its name."""
    host, folder = lab.worker, "/var/lib/containerd"
    defaults = yaml.safe_load((CHECKOUT / "roles/node/defaults/main.yml").read_text())
    limits = {"node_eviction_hard": defaults["node_eviction_hard"]}
    stop = "systemctl stop kubelet; crictl rmp --all --force >/dev/null 2>&1; systemctl stop containerd"
    lab.ssh(host, f"{stop}; mount -t tmpfs -o size=4g,mode=0711 tmpfs {folder} && systemctl start containerd kubelet")
    overlay(lab, tmp_path, {host: limits}).converge()
    yield host
    lab.ssh(host, f"{stop}; umount {folder} && systemctl start containerd kubelet")
    lab.converge()


def test_unused_images_are_deleted_before_a_full_disk_taints_the_node(lab: Lab, small_disk: str) -> None:
    api = api_at(lab, lab.members("control_plane")[0])

    def used() -> int:
        """Return the percentage of the disk that is in use."""
        return int(lab.ssh(small_disk, "df --output=pcent /var/lib/containerd | tail -1").strip().rstrip("%"))

    def under_pressure() -> bool:
        return any(
            taint.key == "node.kubernetes.io/disk-pressure" for taint in api.read_node(small_disk).spec.taints or []
        )

    number = 0
    while used() < 77:
        number += 1
        lab.send(small_disk, image_archive(f"example.org/unused:{number}", mebibytes=150), "/tmp/image.tar")
        lab.ssh(small_disk, "ctr --namespace k8s.io images import /tmp/image.tar && rm /tmp/image.tar")
    full = used()
    assert full < 85
    seen = []

    def cleaned() -> bool:
        seen.append(under_pressure())
        return used() <= 66

    # The kubelet looks at images every five minutes, and never deletes one at the first look.
    took = wait_for("unused images are deleted", cleaned, 660, pause=5)
    print(f"{number} unused images filled {full} % of the disk; {used()} % after {took:.0f} s")
    assert not any(seen), "the node was tainted first"


# API servers that restart under many watches

WATCHES = 100


def test_watches_end_with_their_api_server_alone(lab: Lab) -> None:
    hosts = [*lab.nodes]
    flag = {"control_plane_apiserver_extra_arguments": {"event-ttl": "4h"}}
    command = "python3 -c " + shlex.join([(FOLDER / "watch.py").read_text(), str(WATCHES // len(hosts)), "1200"])
    lab.converge(extra=flag)
    before = lab.processes()
    with ThreadPoolExecutor(len(hosts)) as pool:
        watching = {host: pool.submit(lab.ssh, host, command, timeout=1300) for host in hosts}
        time.sleep(10)
        lab.converge(extra=NO_FLAGS)
        after = lab.processes()
        time.sleep(30)
        lab.each(hosts, "touch /run/plainkube-watches-end")
        found = {host: json.loads(result.result()) for host, result in watching.items()}
    servers: Counter[str] = Counter()
    for answers in found.values():
        servers.update(answers["servers"])
    new = [after[key] for key in restarted(before, after) if key[1] == "kube-apiserver.service"]
    restarts = [(process.stopped, process.ready) for process in new]
    assert len(restarts) == len(lab.members("control_plane"))
    ends = [end for answers in found.values() for end in answers["ends"]]
    print(f"{len(ends)} connections ended; connected afterwards: {servers}")
    outside = [end for end in ends if not any(stopped <= end[0] <= ready for stopped, ready in restarts)]
    assert outside == [], (outside, restarts)
    assert sum(servers.values()) == WATCHES
