# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""maintain_hosts.yml updates and reboots a virtual machine."""

from __future__ import annotations

import os

import pytest
from faults_lab import CHECKOUT, Lab
from procedures import cordoned, said

PLAYBOOK = "playbooks/maintain_hosts.yml"
# An installed package, and a newer one that asks for a reboot, from the only source that the host has.
OFFER = """set -e
mkdir -p /srv/drill/package/DEBIAN && cd /srv/drill
for version in 1 2; do
  printf 'Package: drill\\nVersion: %s\\nArchitecture: all\\nMaintainer: none\\nDescription: drill\\n' \\
    $version >package/DEBIAN/control
  dpkg-deb --build package $version.deb
  printf '#!/bin/sh\\ntouch /run/reboot-required\\n' >package/DEBIAN/postinst && chmod 755 package/DEBIAN/postinst
done
dpkg --install 1.deb
{ cat package/DEBIAN/control; echo "Filename: ./2.deb"; stat -c 'Size: %s' 2.deb; } >Packages
echo "SHA256: $(sha256sum <2.deb | cut -c-64)" >>Packages
"""
SOURCES = "rm -f /etc/apt/sources.list.d/*; echo '{}' >/etc/apt/sources.list"
BOOT = "cat /proc/sys/kernel/random/boot_id"


@pytest.fixture(scope="module")
def lab():
    found = Lab(CHECKOUT / "molecule/vm/inventory")
    found.lab("create")
    found.converge()
    yield found
    if not os.environ.get("KEEP"):
        found.lab("destroy")


def test_a_machine_is_updated_and_rebooted_in_one_drain(lab):
    assert "kubelet" in lab.ssh("machine", "systemd-inhibit --list"), "the first reboot would not wait for pods"
    lab.ssh("alpha", SOURCES.format(""))
    lab.ssh("machine", OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./"), timeout=600)
    booted, others = lab.ssh("machine", BOOT), lab.processes(["alpha"])
    run = lab.converge(playbook=PLAYBOOK)
    assert "machine: drain, install updates" in said(run)
    assert lab.ssh("machine", "dpkg-query --show --showformat='${Version}' drill") == "2"
    assert lab.ssh("machine", BOOT) != booted
    assert (cordoned(lab), lab.processes(["alpha"])) == ({}, others)
    assert lab.converge(playbook=PLAYBOOK).changed == set()
