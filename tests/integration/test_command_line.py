# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Playbooks refuse mistakes in -e before their first task. Their only host is this machine."""

import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]


def refusal(folder, playbook, *extra, variables=""):
    """Return why the run is refused. Without a mistake, it ends because its tags select no task."""
    (folder / "hosts.yml").write_text(f"all: {{hosts: {{here: {{ansible_connection: local}}}}, vars: {{{variables}}}}}")
    command = [Path(sys.executable).with_name("ansible-playbook"), "-i", folder / "hosts.yml", "--tags", "none"]
    command += [f"playbooks/{playbook}.yml", *(word for option in extra for word in ("-e", option))]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    assert (done.returncode != 0, "TASK [" in done.stdout) == (True, False), done.stdout
    return " ".join(done.stderr.split())


@pytest.mark.parametrize(
    ("playbook", "extra", "words"),
    [
        ("upgrade_cluster", "upgrade_rollback=true", "Did you mean upgrade_roll_back?"),
        ("upgrade_cluster", '{"stop_after": "soak"}', "Did you mean upgrade_stop_after?"),
        ("grant_access", "grant_access_revoke=alice", "which has grant_access_"),
        ("audit_workloads", "workload_audit_manifests=good.yml, bad.yml", "has further words after a space"),
    ],
)
def test_a_mistake_is_refused(tmp_path, playbook, extra, words):
    assert words in refusal(tmp_path, playbook, extra)


def test_other_variables_are_tolerated(tmp_path):
    others = "awx_job_id=1 upgrade_ticket=7 etcd_allow_downgrade=true audit_fail_on=never grant_access_hour=1"
    passed_on = 'upgrade_stop_after: "{{ stop_after }}"'
    assert "selects no task" in refusal(tmp_path, "upgrade_cluster", others, "stop_after=soak", variables=passed_on)
