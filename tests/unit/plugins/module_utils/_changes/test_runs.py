# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.runs_io import FollowedError, enter
from ansible_collections.plainkube.cluster.plugins.plugin_utils.this_run import has_entered, presented


def test_the_latest_run_goes_on_and_the_one_before_stops(tmp_path: Path) -> None:
    place, first, second = str(tmp_path / "place"), tmp_path / "first", tmp_path / "second"
    for folder in (first, second):
        folder.mkdir()

    def step(run: Path, **variables: str) -> None:
        enter(presented(str(run), "n1", variables), place)
        has_entered(str(run), "n1")

    step(first)
    step(first)
    step(second, awx_job_id="7", awx_user_name="alice")
    with pytest.raises(FollowedError, match="alice, by job 7 of AWX, has started another run"):
        step(first)
    step(second)
    # The first run can still begin on a host that the second run has not reached yet.
    assert presented(str(first), "n2", {})["begins"]


@pytest.mark.parametrize("left", ["", '{"id": "a'])
def test_what_a_boot_or_a_kill_leaves_keeps_nobody_away(tmp_path: Path, left: str) -> None:
    place = tmp_path / "place"
    place.write_text(left)
    enter({"id": "mine", "who": "me", "begins": False}, str(place))
    assert "mine" in place.read_text()
