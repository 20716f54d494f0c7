# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real maintenance and a real removal on three hosts with all roles. The cluster has two hosts afterwards."""

from __future__ import annotations

from faults_lab import api_at
from procedures import LIBRARY_IN_USE, NEW_LIBRARY, OFFER, RESTARTING, SOURCES, cordoned, members, no_write_lost, said


def test_a_host_is_drained_and_gets_its_update_and_uses_it(lab):
    lab.each(["alpha", "gamma"], SOURCES.format(""))
    lab.ssh("beta", OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./"))
    lab.ssh("beta", NEW_LIBRARY)
    # A container cannot reboot. tests/faults/test_machine_2_maintenance.py does that with a virtual machine.
    # Deletion protection asks for the settings of the scenario's previous step.
    run = lab.converge("-e", "maintain_reboot=never", extra=RESTARTING, playbook="playbooks/maintain_hosts.yml")
    assert "beta: drain, install updates, restart " in said(run)
    assert lab.ssh("beta", LIBRARY_IN_USE) == "libssl.so.3\n"
    assert [task for task in run.changed_tasks("beta") if "Drain" in task]
    assert lab.ssh("beta", "dpkg-query --show --showformat='${Version}' drill") == "2"
    assert cordoned(lab) == {}


def test_a_host_leaves_etcd_and_the_api(lab):
    extra = {**RESTARTING, "host": "gamma", "confirm": lab.description.name}
    with no_write_lost(lab, "alpha", "removal"):
        run = lab.converge(extra=extra, playbook="playbooks/remove_node.yml")
    assert "gamma is no longer part of the cluster" in said(run)
    assert members(lab, "alpha") == {"alpha": True, "beta": True}
    assert {node.metadata.name for node in api_at(lab, "alpha").list_node().items} == {"alpha", "beta"}
    assert lab.ssh("gamma", "ls -d /etc/kubernetes /opt/plainkube 2>/dev/null || true") == ""
