# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A playbook or role under its name from 0.3.0 fails, and says what to use instead."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import role_names

ROOT = Path(__file__).resolve().parents[2]
ROLES = {"audit": "workload_audit", "dns_cache": "node_dns", "tenancy": "quota"}


def refusal(*arguments: str) -> str:
    """Run ansible-playbook, which must fail in a task, and return its output."""
    command = [str(Path(sys.executable).with_name("ansible-playbook")), *arguments]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 2, done.stdout + done.stderr
    return " ".join(done.stdout.split())


@pytest.mark.parametrize("options", [[], ["--limit", "workers", "--tags", "etcd", "--check"]], ids=["plain", "limited"])
def test_a_job_with_the_old_name_of_a_playbook_fails(options: list[str]) -> None:
    """A backup job that succeeded without doing anything would be worse than one that is not found."""
    said = refusal("-i", "inventories/ha", "playbooks/backup-etcd.yml", *options)
    assert "This playbook was renamed. Run playbooks/backup_etcd.yml instead." in said


def test_every_old_playbook_gives_a_name_that_exists() -> None:
    paths = list(ROOT.glob("playbooks/*-*.yml"))
    assert len(paths) == 13
    for path in paths:
        (play,) = yaml.safe_load(path.read_text(encoding="utf-8"))
        new = play["vars"]["cluster_renamed_playbook"]
        assert new == path.name.replace("-", "_")
        assert path.with_name(new).is_file()


def test_the_old_name_of_a_role_gives_the_new_one(tmp_path: Path) -> None:
    assert {path.name for path in ROOT.glob("roles/*")} - set(role_names()) == set(ROLES)
    for old, new in ROLES.items():
        play = {"hosts": "localhost", "gather_facts": False, "roles": [f"plainkube.cluster.{old}"]}
        (tmp_path / "play.yml").write_text(yaml.safe_dump([play]))
        assert f"Use plainkube.cluster.{new} instead" in refusal(str(tmp_path / "play.yml"))
