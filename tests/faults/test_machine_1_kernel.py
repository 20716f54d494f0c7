# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What needs a virtual machine, but no cluster: AppArmor, project quotas, and the kernel's part of iSCSI."""

from __future__ import annotations

import os

import pytest
import quota_cases
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_programs import files_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.sandbox import sandbox
from faults_lab import CHECKOUT, FOLDER, Lab, hand_on, take_over, wait_for
from jinja2 import Environment
from plainkube_lab.access import installing

INVENTORY = SHARED_LAB = "molecule/vm/inventory"
HOST, UNIT = "machine", "plainkube-log-shipping"
PLAYBOOK = """
- hosts: machine
  gather_facts: false
  roles: [plainkube.cluster.host, plainkube.cluster.log_shipping]
"""
# Like Ubuntu's, it attaches to the program, and only allows the usual places.
PROFILE = """include <tunables/global>
profile rsyslogd /usr/sbin/rsyslogd {
  include <abstractions/base>
  include <abstractions/nameservice>
  /usr/sbin/rsyslogd mr,
  /etc/rsyslog.{conf,d/**} r,
  /var/{log,spool/rsyslog}/** rwk,
}
"""


@pytest.fixture(scope="module")
def lab(request, tmp_path_factory):
    found, playbook = Lab(CHECKOUT / INVENTORY), tmp_path_factory.mktemp("kernel") / "play.yml"
    take_over(found, kept=bool(os.environ.get("KEEP")))
    found.ssh(HOST, installing("apparmor"), timeout=1200)
    found.ssh(HOST, "tee /etc/apparmor.d/usr.sbin.rsyslogd | apparmor_parser --replace", PROFILE)
    playbook.write_text(PLAYBOOK)
    options = {"plainkube_log_server": "syslog+tcp://127.0.0.1:6514", "plainkube_iscsi_clients": True}
    # Emulation makes each package slow.
    few = {"host_packages": {"Debian": ["socat"]}, "plainkube_network_policy": False}
    found.converge(extra={**options, **few}, playbook=str(playbook))
    yield found
    hand_on(found, request.session)


def test_logs_are_shipped_under_an_enforced_profile(lab):
    assert "Permission denied" in lab.ssh(HOST, "rsyslogd -N1 -f /etc/plainkube/log-shipping/rsyslog.conf 2>&1; true")
    assert lab.ssh(HOST, f"cat /proc/$(systemctl show -P MainPID {UNIT})/attr/current") == f"{UNIT} (enforce)\n"
    lab.ssh(HOST, "systemd-run socat -u TCP-LISTEN:6514,bind=127.0.0.1,fork OPEN:/run/received,creat,append")
    lab.ssh(HOST, f"systemctl restart {UNIT}; logger of-the-journal; mkdir -p /var/log/pods/a_b_c/d")
    lab.ssh(HOST, "echo $(date -u +%FT%T.%NZ) stdout F of-a-container >>/var/log/pods/a_b_c/d/0.log")
    for line in ("of-the-journal", "of-a-container"):
        wait_for(line, lambda line=line: line in lab.ssh(HOST, "cat /run/received", fatal=False), 120)
    assert lab.ssh(HOST, f"dmesg | grep 'DENIED.*profile=.{UNIT}'", fatal=False) == ""


def test_the_iscsi_initiator_starts_when_it_is_used(lab):
    # Nothing listens there.
    lab.ssh(HOST, "timeout 20 iscsiadm --mode discovery --type sendtargets --portal 127.0.0.1", fatal=False)
    assert lab.ssh(HOST, "systemctl is-active iscsid; ls /sys/class/iscsi_transport").split()[0] == "active"
    assert "iscsi_tcp" in lab.ssh(HOST, "cat /proc/modules")


def volume_sizes():
    """Return the files of the component by their path, for the API of quota_cases.py."""
    unit, jinja = f"/etc/systemd/system/{quota_cases.UNIT}.service", Environment()
    jinja.filters |= {"bool": bool, "plainkube.cluster._compute": lambda exceptions, _name: sandbox(exceptions)}
    template = jinja.from_string((CHECKOUT / f"roles/local_storage/templates{unit}.j2").read_text())
    facts = {"api_endpoint": f"http://127.0.0.1:{quota_cases.API_PORT}"}
    program = files_of("/usr/local/lib/plainkube/volume-sizes", "plugins/module_utils/_host/volume_sizes.py")
    files = {file["path"]: file["content"] for file in program}
    return {**files, unit: template.render(cluster_facts=facts, local_storage_enforce_sizes=True)}


@pytest.mark.parametrize("kind", quota_cases.FORMAT)
def test_volumes_are_limited_to_their_size(lab, kind):
    lab.ssh(HOST, installing("e2fsprogs xfsprogs"), timeout=1200)
    files = volume_sizes()
    added = [path for path in files if not lab.ssh(HOST, f"ls {path}", fatal=False)]
    try:
        for path in added:
            lab.ssh(HOST, f"mkdir -p $(dirname {path}) && cat >{path} && chmod 755 {path}", files[path])
        cases = (FOLDER / "quota_cases.py").read_text()
        assert lab.ssh(HOST, f"systemctl daemon-reload && python3 - {kind}", cases, timeout=900) == "passed\n"
    finally:
        lab.ssh(HOST, f"rm -f {' '.join(added)} && systemctl daemon-reload")
