# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Project quotas of XFS and ext4: one limit for a directory with all in it. See quotactl(2)."""

from __future__ import annotations

import ctypes
import errno
import fcntl
import os
import stat
import struct
from contextlib import suppress
from itertools import count
from typing import NamedTuple

from .._base.system_calls import QUOTACTL_FD, system_call

# Far above the projects of administrators and of the kubelet.
OURS = range(0x504B0000, 0x504C0000)
GET_ATTRIBUTES, SET_ATTRIBUTES, ATTRIBUTES, INHERIT = 0x801C581F, 0x401C5820, struct.Struct("5I8x"), 0x200
GET_QUOTA, SET_QUOTA, QUOTA, BOTH_LIMITS = 0x80000702, 0x80000802, struct.Struct("8QI4x"), 5
# A file with content takes a block, so this only limits empty ones. They could use up the inodes of the disk.
BYTES_PER_FILE = 4096
OPEN = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK


class Quota(NamedTuple):
    """The limit and the usage of a project. A limit of 0 is none."""

    limit: int
    used: int
    files: int


def project_of(file: int) -> int:
    """Return the project of an open file, 0 for none."""
    return int(ATTRIBUTES.unpack(fcntl.ioctl(file, GET_ATTRIBUTES, bytes(ATTRIBUTES.size)))[3])


def quota_of(directory: int, project: int) -> Quota:
    """Return a project's quota on the file system of an open directory."""
    answer = ctypes.create_string_buffer(QUOTA.size)
    # XFS has no entry for an unused project.
    with suppress(FileNotFoundError):
        system_call(QUOTACTL_FD, directory, GET_QUOTA, project, answer)
    kibibytes, _soft, used, _most_files, _soft_files, files, *_times = QUOTA.unpack(answer.raw)
    return Quota(kibibytes * 1024, used, files)


def set_limit(directory: int, project: int, limit: int) -> None:
    """Set a project's limit in bytes."""
    wanted = QUOTA.pack(-(-limit // 1024), 0, 0, -(-limit // BYTES_PER_FILE), 0, 0, 0, 0, BOTH_LIMITS)
    system_call(QUOTACTL_FD, directory, SET_QUOTA, project, ctypes.create_string_buffer(wanted))


def new_project(directory: int) -> int:
    """Return a project that no file has."""
    project = next(one for one in count(OURS.start) if not quota_of(directory, one).files)
    set_limit(directory, project, 0)
    return project


def assign(directory: int, project: int) -> None:
    """Put a tree into a project, while a pod may work in it.

    A file without the project cannot be renamed into a directory that hands it on, so all files come first.
    """
    for inherit in (0, INHERIT):
        for _path, _directories, names, parent in os.fwalk(dir_fd=directory):
            _set(parent, project, inherit)
            for name in names:
                _set_by_name(parent, name, project)


def _set_by_name(parent: int, name: str, project: int) -> None:
    try:
        if stat.S_ISREG(os.stat(name, dir_fd=parent, follow_symlinks=False).st_mode):
            file = os.open(name, OPEN, dir_fd=parent)
            try:
                _set(file, project, 0)
            finally:
                os.close(file)
    except OSError as error:
        # The pod has just deleted, replaced or leased it.
        if error.errno not in (errno.ENOENT, errno.ELOOP, errno.EWOULDBLOCK):
            raise


def _set(file: int, project: int, flag: int) -> None:
    flags, extent, extents, found, cow = ATTRIBUTES.unpack(fcntl.ioctl(file, GET_ATTRIBUTES, bytes(ATTRIBUTES.size)))
    if (found, flags) != (project, flags | flag):
        fcntl.ioctl(file, SET_ATTRIBUTES, ATTRIBUTES.pack(flags | flag, extent, extents, project, cow))
