# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""maintain_hosts.yml updates and reboots a virtual machine."""

from __future__ import annotations

import os

import pytest
from faults_lab import CHECKOUT, Lab, hand_on, take_over
from procedures import cordoned, only_offered, said

INVENTORY = SHARED_LAB = "molecule/vm/inventory"
PLAYBOOK = "playbooks/maintain_hosts.yml"
BOOT = "cat /proc/sys/kernel/random/boot_id"


@pytest.fixture(scope="module")
def lab(request):
    found = Lab(CHECKOUT / INVENTORY)
    take_over(found, kept=bool(os.environ.get("KEEP")))
    found.converge()
    with only_offered(found, "machine"):
        yield found
    hand_on(found, request.session)


def test_a_machine_is_updated_and_rebooted_in_one_drain(lab):
    assert "kubelet" in lab.ssh("machine", "systemd-inhibit --list"), "the first reboot would not wait for pods"
    booted, others = lab.ssh("machine", BOOT), lab.processes(["alpha"])
    run = lab.converge(playbook=PLAYBOOK)
    assert "machine: drain, install updates" in said(run)
    assert lab.ssh("machine", "dpkg-query --show --showformat='${Version}' drill") == "2"
    assert lab.ssh("machine", BOOT) != booted
    assert (cordoned(lab), lab.processes(["alpha"])) == ({}, others)
    assert lab.converge(playbook=PLAYBOOK).changed == set()
