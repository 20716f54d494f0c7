# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""explain_node.yml names the cause of real faults, while they last and after their repair."""

from __future__ import annotations

from contextlib import contextmanager

import pytest
from certificates_past import Past
from faults_lab import api_at, is_ready, printed_keys, wait_for
from plainkube_lab.access import lab_folder

INVENTORY = SHARED_LAB = "faults-monitoring"
WITNESS, VICTIM = "alpha", "gamma"
CERTIFICATES = ["/var/lib/kubelet/pki/kubelet-client-current.pem", "/etc/kubernetes/pki/kubelet-bootstrap.crt"]
SIGNAL = "systemctl kill --kill-whom=main --signal={} containerd"
# The kubelet cannot even start on this disk, so it evicts no pod and deletes no image.
FILL = """set -e; systemctl stop kubelet; mkdir /run/full; mount -t tmpfs -o size=1m,nr_inodes=32 full /run/full
cp -a /var/lib/kubelet/config.yaml /var/lib/kubelet/pki /run/full; cat /dev/zero > /run/full/zeros || true
touch $(seq -f /run/full/%g 32) || true; mount --bind /run/full /var/lib/kubelet; systemctl start --no-block kubelet"""
FREE = "systemctl stop kubelet; umount /var/lib/kubelet /run/full; rmdir /run/full; systemctl start kubelet"
CUT = """nft 'add table ip cut; add chain ip cut out { type filter hook output priority 0; }
add rule ip cut out ip daddr != 127.0.0.1 tcp dport 6443 reject with tcp reset'"""
# The fault, its repair, and the cause during it and afterwards.
FAULTS = {
    "stopped": (
        "systemctl stop kubelet",
        "systemctl start kubelet",
        "the kubelet is stopped",
        "the kubelet was stopped",
    ),
    "frozen": (SIGNAL.format("STOP"), SIGNAL.format("CONT"), "containerd is frozen", "containerd did not answer"),
    "disk": (FILL, FREE, "the disk of /var/lib/kubelet is full", "a disk was full"),
    "cut": (CUT, "nft delete table ip cut", "the kubelet cannot reach the API", "the kubelet could not reach the API"),
    # A running node-routes would write the file again as soon as the node is NotReady.
    "cni": (
        "systemctl stop node-routes; rm /etc/cni/net.d/10-plainkube.conflist",
        "systemctl restart node-routes",
        "its CNI configuration is missing",
        "the CNI configuration was missing",
    ),
}


def explained(lab, *words, **extra):
    run = lab.converge(*words, extra=extra, playbook="playbooks/explain_node.yml")
    assert (run.changed, printed_keys(run)) == (set(), [])
    findings = run.output.partition("Show the findings")[2].partition("PLAY RECAP")[0]
    print(f"{run.seconds:.0f} s", findings)
    return " ".join(findings.split())


@contextmanager
def broken(lab, fault, repair):
    api = api_at(lab, WITNESS)
    try:
        lab.ssh(VICTIM, fault)
        wait_for("NotReady", lambda: not is_ready(api, VICTIM), 180)
        yield
    finally:
        lab.ssh(VICTIM, repair)
        wait_for("Ready", lambda: is_ready(api, VICTIM), 120)


def assert_last_time(lab, cause):
    said = explained(lab, "--limit", VICTIM)
    assert f"{VICTIM} is Ready; it was last NotReady for" in said
    assert f"UTC, because {cause}" in said


def test_healthy_nodes_get_one_line_each(lab):
    said = explained(lab, "--check")
    assert all(f"{host} is Ready" in said for host in lab.members("workers"))
    assert "What to do" not in said


def test_a_host_that_does_not_answer_is_not_called_healthy(lab):
    said = explained(lab, "--limit", VICTIM, ansible_port=1)
    assert f"{VICTIM} is Ready in the API, but its host could not be checked" in said
    assert "Connection refused" in said


@pytest.mark.parametrize("name", FAULTS)
def test_the_cause_is_named(lab, name):
    fault, repair, present, past = FAULTS[name]
    with broken(lab, fault, repair):
        assert f"{VICTIM} is NotReady because {present}." in explained(lab, "--limit", VICTIM)
    assert_last_time(lab, past)


def test_an_expired_certificate_is_named(lab):
    past = Past(lab_folder(lab.description.name) / "state")
    for path in CERTIFICATES:
        lab.send(VICTIM, past.text(lab.ssh(VICTIM, f"cat {path}")).encode(), f"/root/{path.rpartition('/')[2]}")
    each = f"for path in {' '.join(CERTIFICATES)}; do copy=/root/$(basename $path); %s; done"
    each += "; systemctl restart --no-block kubelet"
    with broken(lab, each % "cp $path $copy.valid; cat $copy > $path", each % "cat $copy.valid > $path; rm $copy*"):
        said = explained(lab, "--limit", VICTIM)
        assert f"{VICTIM} is NotReady because the kubelet's client certificate has expired." in said
    assert_last_time(lab, "the kubelet's client certificate had expired")
