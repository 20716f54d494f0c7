# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts with the habits of Ubuntu and the RHEL family, in two routed networks. The tests follow each other."""

from __future__ import annotations

import os
import re
from concurrent.futures import ThreadPoolExecutor

import habits
import pytest
from faults_lab import FOLDER, Lab, take_over, wait_for
from procedures import NEW_LIBRARY, said

UBUNTU, RHEL = "like-ubuntu", "like-rhel"
TRACES = "find /etc /opt /usr/local /var/lib -path '*plainkube*'"


@pytest.fixture(scope="module")
def lab():
    found = Lab(FOLDER / "inventories/faults-habits")
    take_over(found, kept=bool(os.environ.get("KEEP")))
    return found


def test_the_hosts_take_on_their_habits(lab):
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda *words: lab.ssh(*words, timeout=900), (UBUNTU, RHEL), (habits.UBUNTU, habits.RHEL)))
    wait_for("netplan's routes", lambda: " via " in lab.ssh(UBUNTU, "ip route get 10.89.99.12"), 30)
    assert " via " in lab.ssh(RHEL, "ip route get 10.89.99.140")


def test_routed_hosts_are_refused_with_plain_routes(lab):
    run = lab.site(extra={"plainkube_network": "bridge"})
    assert re.search("is behind a router.*set plainkube_network: flannel", said(run))
    assert (run.code != 0, *lab.each([UBUNTU, RHEL], TRACES).values()) == (True, "", "")


def test_each_firewall_is_named_with_its_commands_before_any_change(lab):
    run = lab.site()
    output = said(run)
    assert (run.code != 0, *lab.each([UBUNTU, RHEL], TRACES).values()) == (True, "", "")
    for host, port, firewall in ((RHEL, 2379, "firewalld"), (UBUNTU, 6443, "ufw")):
        named = re.search(
            rf"{host}: nothing arrives at[^`]* TCP port {port} [^`]*{firewall} is on[^`]*`([^`]+)", output
        )
        lab.ssh(host, named[1])


def test_the_hosts_become_a_hardened_cluster_for_which_no_benchmark_is_claimed(lab):
    said(lab.converge())
    report = said(lab.converge(playbook="playbooks/harden_hosts.yml"))
    assert f"which does not cover {UBUNTU}" in report
    assert "sudo-rs has no log file" in report
    assert "maxauthtries 4" in lab.ssh(UBUNTU, "sshd -T")
    assert lab.ssh(UBUNTU, "systemctl is-enabled ssh.service ssh.socket").split() == ["disabled", "enabled"]


def test_the_cluster_works_after_a_restart_of_the_network_services_and_needs_no_change(lab):
    lab.ssh(UBUNTU, "systemctl restart systemd-networkd ufw")
    lab.ssh(RHEL, "systemctl restart NetworkManager firewalld")
    said(lab.converge(playbook="playbooks/verify_cluster.yml"))
    assert "cni0:unmanaged" in lab.ssh(RHEL, "nmcli --terse --fields DEVICE,STATE device")
    assert lab.converge().changed == set()


def test_needrestart_leaves_the_proxies_to_the_maintenance(lab):
    before = lab.processes([UBUNTU])
    printed = lab.ssh(UBUNTU, f"{NEW_LIBRARY}; needrestart -r a -l 2>&1")
    assert "plainkube-api-proxy" in printed.partition("being deferred")[2]
    assert lab.processes([UBUNTU]) == before
