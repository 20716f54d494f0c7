# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The contents of an etcd member's data folder, and whether it has an unfinished restore."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import member_data
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore.restore_journal import (
    OPEN,
    PHASES,
    Journal,
    RestoreError,
    layout,
)
from ansible_collections.plainkube.cluster.plugins.modules import etcd_restore_info


@pytest.mark.parametrize("phase", PHASES)
def test_a_restore_that_is_not_over_is_seen(tmp_path: Path, phase: str) -> None:
    data = tmp_path / "etcd"
    assert member_data.open_restore(str(data)) == ""
    journal = Path(layout(str(data), False, "").journal)
    journal.write_text(Journal("t1", phase, "", "", 1, 1).text())
    assert (f"The restore t1 has not finished ({phase})" in member_data.open_restore(str(data))) == (phase in OPEN)
    journal.write_text("{")
    assert str(journal) in member_data.open_restore(str(data))


def test_an_api_server_that_a_restore_stopped_is_seen(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(member_data, "UNIT_DIRECTORY", tmp_path)
    data = str(tmp_path / "etcd")
    (tmp_path / "kube-apiserver.service").touch()
    # It was disabled by something other than a restore.
    assert not member_data.stopped_by_restore(data)
    Path(layout(data, False, "").claim).touch()
    assert member_data.stopped_by_restore(data)
    (tmp_path / "multi-user.target.wants").mkdir()
    (tmp_path / "multi-user.target.wants/kube-apiserver.service").symlink_to(tmp_path / "kube-apiserver.service")
    assert not member_data.stopped_by_restore(data)


def test_data_that_a_changed_folder_leaves_behind_is_found(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    old, new = tmp_path / "old", tmp_path / "new"

    def seen(unit: str, path: Path) -> tuple[bool, str]:
        monkeypatch.setattr(member_data, "our_text", lambda _path: unit)
        found = member_data.etcd_data(str(path))
        return found["log"], found["left_in"]

    unit = f"ExecStart=/usr/local/bin/etcd --data-dir={old}"
    assert seen("", new) == seen(unit, old) == seen(unit, new) == (False, "")
    # A failed start leaves a database but no write-ahead log.
    (old / "member/snap").mkdir(parents=True)
    (old / "member/snap/db").touch()
    assert seen(unit, old) == seen(unit, new) == (False, "")
    (old / "member/wal").mkdir()
    assert seen(unit, old) == (True, "")
    assert seen(unit, new) == (False, str(old))
    (new / "member/wal").mkdir(parents=True)
    # The operator has to decide which of the two is current.
    assert seen(unit, new) == (True, str(old))
    assert seen(f"{unit} --wal-dir={tmp_path / 'log'}", old) == (False, "")


def test_the_data_of_another_member_is_not_replaced(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The inventory gives beta the address of gamma, which is one of the two remaining healthy members."""
    unit = f"ExecStart=/usr/local/bin/etcd --name=gamma --data-dir={tmp_path}"
    monkeypatch.setattr(member_data, "our_text", lambda _path: unit)
    parameters = {name: option.get("default") for name, option in etcd_restore_info.ARGUMENTS.items()}
    parameters.update(data_dir=str(tmp_path), endpoints=[], timeout=1)
    with pytest.raises(
        RestoreError, match="this host runs the etcd member gamma, which is another host in the inventory"
    ):
        etcd_restore_info.gather({**parameters, "others": ["alpha", "gamma"]})
    assert not etcd_restore_info.gather({**parameters, "others": ["alpha", "beta"]})["running"]


def test_data_is_not_replaced_below_the_mount_point_of_its_disk(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The disk was not mounted at boot. Mounting it would bring back the old data and hide all writes made since."""
    data = tmp_path / "disk/etcd"
    data.mkdir(parents=True)
    monkeypatch.setattr(member_data, "FSTAB", str(tmp_path / "fstab"))
    monkeypatch.setattr(member_data, "MOUNTS", str(tmp_path / "mountinfo"))
    (tmp_path / "mountinfo").write_text("22 1 8:1 / / rw - ext4 /dev/sda1 rw\n")
    assert member_data.replace_refusal(str(data)) == ""
    (tmp_path / "fstab").write_text(f"/dev/sda1 / ext4\n/dev/sdb1 {tmp_path}/disk/ ext4 nofail\n")
    assert f"{data} is on {tmp_path}/disk, which is in /etc/fstab but not mounted" in (
        member_data.replace_refusal(str(data))
    )
    (tmp_path / "mountinfo").write_text(
        f"22 1 8:1 / / rw - ext4 /dev/sda1 rw\n23 22 8:17 / {tmp_path}/disk rw - ext4 /dev/sdb1 rw\n"
    )
    assert member_data.replace_refusal(str(data)) == ""


def test_data_with_a_log_elsewhere_is_not_replaced(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Restored data has its own write-ahead log, which a member with --wal-dir would not read."""
    unit = f"ExecStart=/usr/local/bin/etcd --data-dir={tmp_path}"
    for option, words in {"": "", " --wal-dir=/ssd/wal": f"move the log to {tmp_path}/member/wal"}.items():
        monkeypatch.setattr(member_data, "our_text", lambda _path, option=option: unit + option)
        refusal = member_data.replace_refusal(str(tmp_path))
        assert bool(words) == bool(refusal)
        assert words in refusal


def test_the_peer_url_is_recorded_once_the_member_has_data() -> None:
    own = "ETCD_INITIAL_CLUSTER=alpha=https://192.0.2.11:2380"
    assert (
        member_data.recorded_peer_url(f"# Managed\n{own}\nETCD_INITIAL_CLUSTER_STATE=existing\n")
        == "https://192.0.2.11:2380"
    )
    assert member_data.recorded_peer_url(f"{own},beta=https://192.0.2.12:2380\n") == ""
