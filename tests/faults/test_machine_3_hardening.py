# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""OpenSCAP judges a virtual machine before and after its hardening, with the host firewall on."""

from __future__ import annotations

import os
import re
import shlex
import subprocess
from fnmatch import fnmatchcase

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._hardening.controls import turned_on
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.hardening_data import shipped
from faults_lab import CHECKOUT, RUN_AT_MOST, Lab, take_over, wait_for
from plainkube_lab.access import installing, ssh_command
from procedures import said

INVENTORY = SHARED_LAB = "molecule/vm/inventory"
ON = {"plainkube_hardening": True, "plainkube_firewall": True}
# Only the package of Debian's development release has the CIS profiles. Its index is valid for only a week, which a
# cache may exceed. apt still checks the signature.
PROFILES = """set -e
mkdir -p /srv/profiles/lists/partial && cd /srv/profiles
sed -n '1s/ bookworm / sid /p' /etc/apt/sources.list >sid.list
apt="apt-get -qq -o Dir::Etc::SourceList=$PWD/sid.list -o Dir::State::Lists=$PWD/lists -o Dir::Cache::pkgcache="
$apt -o Acquire::Check-Valid-Until=false update >&2
$apt download ssg-debian >&2
dpkg-deb --extract ssg-debian_*.deb .
cat usr/share/xml/scap/ssg/content/ssg-debian12-ds.xml
"""
# The lab's own settings for sshd go, and the time service asks nobody outside the lab.
STOCK = """set -e
sed -i '/^Max/d; /^PermitRootLogin/d' /etc/ssh/sshd_config.d/lab.conf
mkdir -p /etc/systemd/timesyncd.conf.d
printf '[Time]\\nNTP=127.0.0.1\\n' >/etc/systemd/timesyncd.conf.d/lab.conf
"""
SCAN = "oscap xccdf eval --skip-validation --progress --profile cis_level1_server /root/profiles.xml"
SCAN_SECONDS = 1200
# Exit codes of oscap and of timeout.
SOME_RULES_FAIL, TIMED_OUT = 2, 124
BOOT = "cat /proc/sys/kernel/random/boot_id"


@pytest.fixture(scope="module")
def lab():
    found = Lab(CHECKOUT / INVENTORY)
    take_over(found, kept=bool(os.environ.get("KEEP")))
    found.converge()
    found.ssh("machine", STOCK + installing("openscap-scanner"), timeout=RUN_AT_MOST)
    found.send("machine", found.ssh("alpha", PROFILES, timeout=300).encode(), "/root/profiles.xml")
    yield found
    if not os.environ.get("KEEP"):
        found.lab("destroy")


def with_sudo(lab, command, timeout=60):
    """Run a command on the machine, on which root can no longer log in."""
    ssh, *rest = ssh_command(lab.nodes["machine"], f"sudo sh -c {shlex.quote(command)}")
    return subprocess.run([ssh, "-l", "admin", *rest], capture_output=True, text=True, timeout=timeout, check=False)


def scan(lab):
    """Return the rules that pass, and those that fail."""
    # OpenSCAP 1.3.7 occasionally deadlocks. Only a scan without a verdict is repeated.
    for _attempt in range(2):
        done = with_sudo(lab, f"timeout {SCAN_SECONDS} {SCAN}", SCAN_SECONDS + 60)
        if done.returncode != TIMED_OUT:
            break
        print(f"The scan timed out after {done.stdout.splitlines()[-1:]}")
    results = dict(re.findall(r"content_rule_(\S+):(\w+)", done.stdout))
    assert done.returncode in (0, SOME_RULES_FAIL), done.stderr
    assert len(results) > 350
    passed, failed = ({rule for rule in results if results[rule] in words} for words in (("pass",), ("fail", "error")))
    print(f"{len(passed)} rules pass, {len(failed)} fail")
    return passed, failed


def matching(rules, entries):
    return {rule for rule in rules for entry in entries for pattern in entry["rules"] if fnmatchcase(rule, pattern)}


def judge(before, after):
    """Check that only listed exceptions fail."""
    controls = turned_on(shipped("controls"), ())
    exceptions = shipped("exceptions")["exceptions"]
    by_sake = {
        sake: matching(after[1], [entry for entry in exceptions if entry["for"] == sake])
        for sake in ("kubernetes", "site", "scanner")
    }
    by_sake["site"] |= matching(after[1], [controls["ssh-groups"]])
    print({sake: (len(rules), sorted(rules)) for sake, rules in by_sake.items()})
    assert sorted(after[1].difference(*by_sake.values())) == []
    assert len(by_sake["kubernetes"]) <= 15
    assert len(after[1]) < len(before[1]) / 2


def reboot(lab):
    booted = with_sudo(lab, BOOT).stdout
    with_sudo(lab, "systemctl reboot")
    wait_for("the reboot", lambda: with_sudo(lab, BOOT).stdout not in ("", booted), 600, pause=5)
    with_sudo(lab, "systemctl is-system-running --wait", 600)


def test_only_listed_exceptions_fail_and_the_cluster_survives_a_reboot(lab):
    before = scan(lab)
    assert "Exceptions: Kubernetes needs it" in said(lab.converge(playbook="playbooks/harden_hosts.yml"))
    lab.converge(extra=ON)
    reboot(lab)
    lab.converge(extra=ON, playbook="playbooks/verify_cluster.yml")
    assert lab.converge(extra=ON).changed == set()
    judge(before, scan(lab))
