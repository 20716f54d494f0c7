# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The space that etcd-reserve keeps, on real file systems that a pod's root fills."""

from __future__ import annotations

import os
import subprocess
from contextlib import ExitStack

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.mounts import MOUNTINFO, mount_of, mounts_in
from ansible_collections.plainkube.cluster.plugins.module_utils._base.text_files import text_of
from ansible_collections.plainkube.cluster.plugins.module_utils._host import etcd_reserve
from ansible_collections.plainkube.cluster.plugins.module_utils._host.etcd_reserve import MIB, PART

ETCD = 64001
POD = ["setpriv", "--bounding-set=-sys_resource"]


def mounts():
    return mounts_in(text_of(MOUNTINFO))


@pytest.fixture
def disk(tmp_path):
    """Return a function that mounts 2 GiB of ext4."""
    with ExitStack() as stack:

        def mounted(percent=5, options="noatime"):
            image, place = tmp_path / "image", tmp_path / "my disk"
            place.mkdir()
            subprocess.run(["mkfs.ext4", "-q", "-N1000", "-O^has_journal", f"-m{percent}", image, "2G"], check=True)
            subprocess.run(["mount", "-o", f"loop,{options}", image, place], check=True)
            stack.callback(subprocess.run, ["umount", "--recursive", place], check=True)
            place.chmod(0o777)
            return place

        yield mounted


def fill(place):
    assert subprocess.run([*POD, "fallocate", "-l", "3G", place / "pod"], capture_output=True, check=False).returncode


def etcd_writes(place):
    """Return whether etcd's user gets a segment of the write-ahead log."""
    command = ["fallocate", "-l", "64M", "wal"]
    done = subprocess.run(command, cwd=place, user=ETCD, group=ETCD, capture_output=True, check=False)
    (place / "wal").unlink(missing_ok=True)
    return done.returncode == 0


def test_a_pod_cannot_take_the_reserved_blocks_until_they_are_given_back(disk):
    place = disk(options="noatime,nodelalloc,errors=remount-ro")
    before = mount_of(place, mounts())
    with etcd_reserve.reserved_blocks(before, ETCD) as reserved:
        assert reserved >= 2048 * MIB // 20
        assert set(mount_of(place, mounts()).options) == {*before.options, f"resuid={ETCD}"}
        fill(place)
        assert etcd_writes(place)
    assert mount_of(place, mounts()) == before
    assert not etcd_writes(place)


def test_blocks_that_are_somebody_else_s_stay_so(disk):
    place = disk(options="resuid=7")
    with etcd_reserve.reserved_blocks(mount_of(place, mounts()), ETCD) as reserved:
        assert reserved == 0
    assert "resuid=7" in mount_of(place, mounts()).options


def test_without_reserved_blocks_a_file_gives_its_space_in_parts_and_takes_it_back(disk):
    place = disk(percent=0)
    with (place / "reserve").open("wb") as file:

        def after(looks):
            for _look in range(looks):
                etcd_reserve.adjust(file.fileno(), 3 * PART)
            return os.fstat(file.fileno()).st_blocks * 512 // PART

        assert after(5) == 3
        for left in (2, 1):
            fill(place)
            assert not etcd_writes(place)
            assert after(1) == left
            assert etcd_writes(place)
        os.truncate(place / "pod", 1500 * MIB)
        assert after(5) == 1
        (place / "pod").unlink()
        assert after(5) == 3


def test_only_a_whole_file_system_that_pods_use_gets_a_reserve(disk, tmp_path, monkeypatch):
    place, kubelet = disk(), tmp_path / "kubelet"
    (kubelet / "volume").mkdir(parents=True)
    monkeypatch.setattr(etcd_reserve, "OF_PODS", (str(kubelet),))
    assert etcd_reserve.shared_file_system(f"{place}/etcd", mounts()) is None
    subprocess.run(["mount", "--bind", place / "lost+found", kubelet / "volume"], check=True)
    seen = mounts()
    subprocess.run(["umount", kubelet / "volume"], check=True)
    assert etcd_reserve.shared_file_system(f"{place}/etcd", seen).point == str(place)
    as_in_a_container = [one for one in seen if one.point != str(place)]
    assert etcd_reserve.shared_file_system(f"{kubelet}/volume", as_in_a_container) is None
    monkeypatch.setattr(etcd_reserve, "OF_PODS", (str(place / "lost+found"), str(kubelet)))
    assert etcd_reserve.shared_file_system(f"{place}/etcd", mounts()).point == str(place)
