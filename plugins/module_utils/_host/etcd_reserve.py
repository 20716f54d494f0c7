# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program etcd-reserve: it keeps space for etcd on a file system that pods write to.

The kubelet needs ten seconds or more to evict a pod that fills the disk, and etcd exits at its first failed write.
ext4 has blocks that only root may use, which includes root in a container. This program gives them to etcd's user.
Where they are too few, it holds a file without a name instead, and gives up a part of it whenever the disk is full.
"""

from __future__ import annotations

import os
import pwd
import signal
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from .._base.mounts import MOUNTINFO, Mount, mount_of, mounts_in
from .._base.system_calls import FSCONFIG, FSPICK, system_call
from .._base.text_files import text_of

MIB = 1 << 20
# Writable layers, logs and emptyDirs. The volumes of pods are mounted below the last one.
OF_PODS = ("/var/lib/containerd", "/var/log/pods", "/var/lib/kubelet")
# Twice a segment of etcd's write-ahead log.
PART = 128 * MIB
# A pod that keeps writing takes each part, so they must last until the kubelet has evicted it.
SECONDS_FOR_PART = 10
# A file system with less free space gives none to the file: the kubelet would be near to deleting images.
FREE_SHARE = 0.2
AT_FDCWD, SET_STRING, RECONFIGURE = -100, 1, 7


def shared_file_system(data_directory: str, mounts: list[Mount]) -> Mount | None:
    """Return the mount of the whole file system that etcd shares with pods, or None.

    A container that only sees parts of a file system must not change it.
    """
    used = [mount_of(path, mounts) for path in OF_PODS if Path(path).is_dir()]
    used += [one for one in mounts if one.point.startswith(f"{OF_PODS[-1]}/")]
    device = mount_of(data_directory, mounts).device
    own = [one for one in mounts if one.device == device]
    # The top of btrfs is often not mounted.
    whole = [one for one in own if one.kind == "btrfs" or (one.kind in ("ext4", "xfs") and one.root == "/")]
    return whole[0] if whole and any(one.device == device for one in used) else None


def _give_blocks(point: str, user: int) -> bool:
    # The program mount would also apply the options in fstab, and the flags of this unit's sandbox.
    try:
        with open(system_call(FSPICK, AT_FDCWD, os.fsencode(point), 0), "rb") as context:
            system_call(FSCONFIG, context.fileno(), SET_STRING, b"resuid", b"%d" % user, 0)
            system_call(FSCONFIG, context.fileno(), RECONFIGURE, None, None, 0)
    except OSError as error:
        print(f"Cannot set resuid={user} on {point}: {error.strerror}.", flush=True)
        return False
    return True


@contextmanager
def reserved_blocks(mount: Mount, user: int) -> Iterator[int]:
    """Give ext4's reserved blocks to a user, unless somebody else has them. Yield how many bytes that is."""
    owners = [option for option in mount.options if option.startswith("resuid=")]
    is_free = owners in ([], ["resuid=0"], [f"resuid={user}"])
    if not (mount.kind == "ext4" and is_free and _give_blocks(mount.point, user)):
        yield 0
        return
    try:
        space = os.statvfs(mount.point)
        yield (space.f_bfree - space.f_bavail) * space.f_frsize
    finally:
        _give_blocks(mount.point, 0)


def adjust(file: int, wanted: int) -> bool:
    """Let the file grow by a part if there is room, or shrink if the disk is full. Return whether it has shrunk."""
    space, held = os.statvfs(file), os.fstat(file).st_size
    free = space.f_bavail * space.f_frsize
    if held and free < PART:
        os.ftruncate(file, max(0, held - PART))
        print(f"The disk is full: released {min(held, PART) // MIB} of {held // MIB} MiB for etcd.", flush=True)
        return True
    if held < wanted and free - PART > max(PART, FREE_SHARE * space.f_blocks * space.f_frsize):
        os.posix_fallocate(file, held, min(PART, wanted - held))
    return False


def keep(data_directory: str, size: int, user: int) -> None:
    """Keep the space for as long as etcd shares this file system."""

    def shared() -> Mount | None:
        return shared_file_system(data_directory, mounts_in(text_of(MOUNTINFO)))

    if not (size and Path(data_directory).is_dir() and (mount := shared())):
        return
    with reserved_blocks(mount, user) as reserved, ExitStack() as stack:
        space = os.statvfs(mount.point)
        lacking = max(0, min(size, space.f_blocks * space.f_frsize // 25) - reserved)
        print(f"{mount.point}: {reserved // MIB} MiB in reserved blocks, {lacking // MIB} MiB in a file.", flush=True)
        file = stack.enter_context(tempfile.TemporaryFile(dir=data_directory)) if lacking else None
        while (now := shared()) and now.device == mount.device:
            time.sleep(SECONDS_FOR_PART if not file or adjust(file.fileno(), lacking) else 1)


def main() -> None:
    """The arguments are etcd's data directory, and the bytes to keep."""
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    user = pwd.getpwnam("etcd").pw_uid
    while True:
        keep(sys.argv[1], int(sys.argv[2]), user)
        time.sleep(5)
