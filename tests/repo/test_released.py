# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a release offered is still there, and its sample inventories are still valid."""

from __future__ import annotations

import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import surface
import yaml

ROOT = Path(__file__).resolve().parents[2]
INVENTORIES = sorted(path.parent for path in surface.RELEASED.glob("*/inventories/*/hosts.yml"))


@pytest.fixture(scope="module")
def present() -> set[str]:
    return surface.surface(ROOT, strict=False)


@pytest.mark.parametrize("release", surface.releases(), ids=lambda path: path.name)
def test_the_surface_of_a_release_is_still_there(release: Path, present: set[str]) -> None:
    promised = surface.promised(release)
    assert len(promised) > 1000
    assert sorted(promised - present - surface.WITHDRAWN.keys()) == []


def test_every_release_has_its_surface_and_inventories(present: set[str]) -> None:
    assert len(surface.releases()) >= 2
    assert {path.parents[1] for path in INVENTORIES} == set(surface.releases())
    assert present & surface.WITHDRAWN.keys() == set()


def test_the_surface_for_the_next_release_holds_and_has_nothing_private(present: set[str]) -> None:
    command = [sys.executable, "tests/released/surface.py", "dump"]
    lines = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout.splitlines()
    assert {"playbook site.yml", "role quota", "variable plainkube_pod_cidr"} < set(lines) <= present
    assert [line for line in lines if re.match(r"\w+ _", line)] == []


def test_a_name_that_is_missing_or_only_fails_does_not_count(tmp_path: Path) -> None:
    for folder in ("playbooks", "roles"):
        shutil.copytree(ROOT / folder, tmp_path / folder)
    shutil.copy(ROOT / "Makefile", tmp_path)
    (tmp_path / "playbooks/reset.yml").unlink()
    (tmp_path / "roles/quota/tasks/main.yml").write_text("- ansible.builtin.fail: {msg: renamed}")
    found = surface.surface(tmp_path, strict=False)
    assert {"playbook playbooks/backup-etcd.yml", "role audit"} < found
    assert not {"playbook playbooks/reset.yml", "role quota", "role tenancy", "variable quota_file"} & found


def content(inventory: Path) -> str:
    return repr([yaml.safe_load(path.read_text(encoding="utf-8")) for path in sorted(inventory.rglob("*.yml"))])


# Most inventories stay the same from one release to the next.
DISTINCT = list({content(path): path for path in INVENTORIES}.values())


@pytest.mark.parametrize("inventory", DISTINCT, ids=lambda path: f"{path.parents[1].name}-{path.name}")
def test_a_sample_inventory_of_a_release_is_valid(inventory: Path) -> None:
    program = str(Path(sys.executable).with_name("ansible-playbook"))
    command = [program, "-i", str(inventory), "playbooks/included/validate_inventory.yml", "--tags", "always"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "Group the hosts by their role" in done.stdout
