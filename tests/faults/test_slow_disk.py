# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One etcd member has a slow disk: the cluster still works, and verify_cluster.yml names the member."""

from __future__ import annotations

import re

from faults_lab import Lab

INVENTORY = "faults-disk"
MEMBER = "machine"
WRITES_PER_SECOND = 20


def test_verify_names_the_member_whose_disk_is_slow(lab: Lab) -> None:
    device = lab.ssh(MEMBER, "findmnt --noheadings --output SOURCE --target /var/lib/etcd").strip()
    lab.ssh(MEMBER, f"systemctl set-property --runtime etcd IOWriteIOPSMax='{device} {WRITES_PER_SECOND}'")
    try:
        # Enough writes for a meaningful 99th percentile.
        put = "set -a; . /etc/etcd/etcdctl.env; for i in $(seq 150); do etcdctl put /slow-disk $i >/dev/null; done"
        lab.ssh("alpha", put, timeout=300)
        run = lab.site(playbook="playbooks/verify_cluster.yml")
    finally:
        lab.ssh(MEMBER, "systemctl set-property --runtime etcd IOWriteIOPSMax=")
    assert run.code == 0, run.output[-4000:]
    said = " ".join(run.output.split())
    print([line for line in run.output.splitlines() if "etcd member" in line])
    # On a busy machine, all members exceed the limit. Only the figures tell the slow disk from the others.
    warned = re.findall(r"etcd member (\w+): the fsync of its write-ahead log takes (\d+) ms", said)
    milliseconds, slowest = max((int(figure), member) for member, figure in warned)
    assert slowest == MEMBER
    assert milliseconds >= 1000 / WRITES_PER_SECOND
    summary = [line for line in run.output.splitlines() if line.startswith("etcd member")]
    assert f" {milliseconds} ms" in " ".join(summary)
    assert "the limit is 10 ms: give etcd a faster disk" in said
