# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each playbook that changes nothing limits its wait for hosts. The fault tests run them with hosts down."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.silent_hosts import ONLY_READS
from playbook_files import playbooks, reading_playbooks

ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.parametrize("path", reading_playbooks(ROOT), ids=lambda path: path.stem)
def test_each_play_that_reaches_hosts_says_that_it_only_reads(path: Path) -> None:
    plays = [
        play
        for play in yaml.safe_load(path.read_bytes())
        if play.get("hosts") != "localhost" and "require_work" not in play.get("ansible.builtin.import_playbook", "")
    ]
    assert [play["name"] for play in plays if not play.get("vars", {}).get(ONLY_READS)] == []


def test_no_other_playbook_does() -> None:
    """A host that a run reboots must get a second chance."""
    marked = {path for path in playbooks(ROOT) if ONLY_READS in path.read_text(encoding="utf-8")}
    assert marked == set(reading_playbooks(ROOT)) - {ROOT / "playbooks/export_drills.yml"}
