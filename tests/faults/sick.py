# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Making a host of a lab sick for a while, and the clients that notice it."""

from __future__ import annotations

import json
import shlex
import subprocess
import time
from contextlib import contextmanager
from statistics import median

from etcd_faults import ETCDCTL
from faults_lab import FOLDER, api_at, wait_for
from plainkube_lab import podman
from plainkube_lab.access import ssh_command

NO_PEERS = """table inet sick {
  chain in { type filter hook input priority -10; tcp dport 2380 drop; tcp sport 2380 drop; }
}
"""
# All members pause for 5.9 s and work for 1 s, in step, for 150 s at most. An interval and two checks fit into a pause.
LIMP = """import os, signal, sys, time
member, start = int(sys.argv[1]), float(sys.argv[2])
for round in range(22):
    for offset, number in ((0, signal.SIGSTOP), (5.9, signal.SIGCONT)):
        time.sleep(max(0, start + 6.9 * round + offset - time.time()))
        os.kill(member, number)
"""


def _states(lab, host, proxy):
    """Return the name and the state of each server that a proxy checks."""
    command = f"echo show stat -1 4 -1 | socat stdio /run/{proxy}/admin.sock | grep -v _any | cut -s -d, -f2,18"
    return [line.split(",") for line in lab.ssh(host, command).splitlines()]


@contextmanager
def _between(lab, host, begin, end):
    lab.ssh(host, begin)
    try:
        yield
    finally:
        lab.ssh(host, end)


def cut_off(lab, host):
    return _between(lab, host, f"echo {shlex.quote(NO_PEERS)} | nft -f -", "nft delete table inet sick")


def frozen(lab, host, unit):
    return _between(lab, host, f"systemctl kill --signal=STOP {unit}", f"systemctl kill --signal=CONT {unit}")


def stopped(lab, host, unit):
    return _between(lab, host, f"systemctl stop {unit}", f"systemctl start {unit}")


def steered_to(lab, host, server):
    """Send the new connections of a host to one API server. Its proxy would choose the one with the fewest."""
    others = [name for name in lab.members("control_plane") if name != server]
    words = ";".join(f"set server kube-apiserver/{name} state {{0}}" for name in others)
    command = f"echo '{words}' | socat stdio /run/plainkube-api-proxy/admin.sock"
    # The proxy may still avoid this server because of the fault before.
    wait_for(f"{host} uses {server}", lambda: [server, "UP"] in _states(lab, host, "plainkube-api-proxy"), 30)
    return _between(lab, host, command.format("drain"), command.format("ready"))


@contextmanager
def without_power(lab, host):
    """The host loses its link first, so that it closes no connection."""
    podman.podman("exec", lab.nodes[host].container, "ip", "link", "set", "eth0", "down")
    lab.cut_power(host)
    try:
        yield
    finally:
        lab.lab("create")


@contextmanager
def limping(lab):
    """Make all etcd members so slow that they only pass a check now and then."""
    words = f"$(systemctl show -P MainPID etcd) {time.time() + 5}"
    lab.each(lab.members("etcd"), f"systemd-run --collect --unit=limp python3 -c {shlex.quote(LIMP)} {words}")
    try:
        yield
    finally:
        lab.each(lab.members("etcd"), "systemctl stop limp; systemctl kill --signal=CONT etcd")


def members_in_use(lab, host):
    """Return how many members the etcd proxy of a host finds healthy."""
    return sum(state.startswith("UP") for _name, state in _states(lab, host, "plainkube-etcd-proxy"))


def leads(lab, host):
    [member] = json.loads(lab.ssh(host, f"{ETCDCTL} endpoint status --write-out=json"))
    return member["Status"]["leader"] == member["Status"]["header"]["member_id"]


@contextmanager
def writing(lab, host, label, patience=5):
    """Write from a host (see write.py). Yield a list that has the results afterwards. No acknowledged write is lost."""
    command = "python3 -c " + shlex.join([(FOLDER / "write.py").read_text(), label, str(patience)])
    results = []
    with subprocess.Popen(
        ssh_command(lab.nodes[host], command), stdin=subprocess.PIPE, stdout=subprocess.PIPE
    ) as clients:
        yield results
        results += json.loads(clients.communicate(timeout=patience + 30)[0])
    good = [write for write in results if not write["fault"]]
    assert good, {write["fault"] for write in results}
    print(f"{label}: {len(good)} of {len(results)} writes, in {1000 * median(write['took'] for write in good):.0f} ms")
    stored = api_at(lab, "control-1").list_namespaced_event("default", label_selector=f"writer={label}").items
    assert {write["name"] for write in good} <= {event.metadata.name for event in stored}


def ready_since(lab):
    """Return since when each node has been ready, or None."""
    return {
        node.metadata.name: condition.last_transition_time if condition.status == "True" else None
        for node in api_at(lab, "control-1").list_node().items
        for condition in node.status.conditions
        if condition.type == "Ready"
    }
