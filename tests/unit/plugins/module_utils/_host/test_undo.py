# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host import undo


class Place:
    """A host's files under a folder, and their rollback copies."""

    def __init__(self, folder: Path) -> None:
        self.kept = str(folder / "undo")
        self.config, self.link, self.new = folder / "etc/config", folder / "bin/program", folder / "etc/new/more"
        self.config.parent.mkdir()
        self.link.parent.mkdir()
        self.config.write_text("old")
        self.config.chmod(0o640)
        self.link.symlink_to("/opt/program/1")
        self.paths = [str(path) for path in (self.config, self.link, self.new.parent, self.new)]

    def change(self) -> None:
        self.config.write_text("new")
        self.config.chmod(0o600)
        self.link.unlink()
        self.link.symlink_to("/opt/program/2")
        self.new.parent.mkdir(exist_ok=True)
        self.new.write_text("new")

    def is_old(self) -> bool:
        mode = self.config.stat().st_mode & 0o777
        return (self.config.read_text(), mode, str(self.link.readlink()), self.new.parent.exists()) == (
            "old",
            0o640,
            "/opt/program/1",
            False,
        )


@pytest.fixture
def place(tmp_path: Path) -> Place:
    return Place(tmp_path)


def test_everything_is_put_back_as_it_was(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    place.change()
    assert not place.is_old()
    assert undo.restore("proxy", place.kept) == place.paths
    assert place.is_old()


def test_what_is_kept_is_for_root_alone(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    for path in Path(place.kept, "proxy").iterdir():
        assert path.stat().st_mode & 0o077 == 0
    assert Path(place.kept, "proxy").stat().st_mode & 0o077 == 0


def test_the_last_state_that_worked_survives_a_run_that_was_cut_off(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    place.change()
    # The next run finds the first run's unfinished change, and also fails.
    assert undo.unfinished(place.kept) == ["proxy"]
    undo.save("proxy", [*place.paths, str(place.config.with_name("third"))], place.kept)
    place.config.with_name("third").touch()
    undo.restore("proxy", place.kept)
    assert place.is_old()
    assert not place.config.with_name("third").exists()


def test_a_change_that_has_ended_leaves_nothing(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    undo.forget("proxy", place.kept)
    assert undo.unfinished(place.kept) == []
    assert list(Path(place.kept).iterdir()) == []


def test_what_somebody_else_put_into_a_new_folder_stays(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    place.change()
    place.new.with_name("foreign").touch()
    undo.restore("proxy", place.kept)
    assert place.new.with_name("foreign").exists()
    assert not place.new.exists()


def test_a_host_that_boots_in_the_middle_of_a_change_goes_back(
    place: Place, capsys: pytest.CaptureFixture[str]
) -> None:
    undo.save("proxy", place.paths, place.kept)
    place.change()
    assert undo.main(place.kept) == 0
    assert place.is_old()
    assert "proxy: a change was interrupted" in capsys.readouterr().out


def test_a_component_that_cannot_go_back_holds_up_no_other_one(
    place: Place, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    blocked = tmp_path / "blocked/config"
    blocked.parent.mkdir()
    blocked.write_text("old")
    undo.save("dns", [str(blocked)], place.kept)
    undo.save("proxy", place.paths, place.kept)
    place.change()
    blocked.unlink()
    blocked.parent.rmdir()
    blocked.parent.write_text("a file")
    assert undo.main(place.kept) == 1
    assert place.is_old()
    assert "dns: a change was interrupted and cannot be rolled back" in capsys.readouterr().out
    assert undo.unfinished(place.kept) == ["dns"]


def test_what_did_not_change_is_not_written_again(place: Place) -> None:
    undo.save("proxy", place.paths, place.kept)
    before = place.config.stat(), place.link.lstat()
    undo.restore("proxy", place.kept)
    assert (place.config.stat(), place.link.lstat()) == before
