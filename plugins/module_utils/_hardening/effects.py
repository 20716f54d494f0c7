# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Whether controls hold, as the kernel and the programs that read their files see it."""

from __future__ import annotations

import contextlib
import os
import stat
from collections.abc import Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from .._base.text_files import text_of
from .._host import sshd_config, sysctls
from .controls import SYSCTLS

# These programs read a list of users with the rights of their group.
READERS = {"/etc/cron.allow": "/usr/bin/crontab", "/etc/at.allow": "/usr/bin/at"}
# The mode with which the control creates these lists.
LIST_MODE = 0o640


def kernel_differences(wanted: Mapping[str, str], root: str = "") -> tuple[dict[str, tuple[str, str]], list[str]]:
    """Return the present and the wanted value of each setting to repair, by its file, and a line for each other one."""
    kernel, repairs, others = Path(root + sysctls.KERNEL), {}, []
    files = {path: key for key in sorted(wanted) for path in sorted(kernel.glob(key.replace(".", "/")))}
    for path, key in files.items():
        # The interfaces of pods come and go.
        live = " ".join(text_of(str(path)).split())
        if live not in ("", wanted[key]):
            name = ".".join(path.relative_to(kernel).parts)
            if obstacle := _obstacle(path, name, key, wanted[key], root):
                others.append(f"{name} is {live}, not {wanted[key]}: {obstacle}")
            else:
                repairs[str(path)] = live, wanted[key]
    return repairs, others


def _obstacle(path: Path, name: str, key: str, value: str, root: str) -> str:
    """Return why a setting cannot have our value. In sysctl.d, a name wins over a pattern, and else the later file."""
    if not os.access(path, os.W_OK):
        return "this host may not change it"
    is_loose = key.endswith("*.rp_filter") and text_of(str(path)).strip() == "2"
    if is_loose and Path(f"{root}/run/NetworkManager").exists():
        return "NetworkManager loosens it for Multipath TCP, unless connection.mptcp-flags is disabled"
    for file in sysctls.all_files(root):
        for other, theirs in sysctls.parse(text_of(str(file))).items():
            wins = ("*" not in other, file.name) > ("*" not in key, Path(SYSCTLS).name)
            if wins and theirs != value and fnmatchcase(name, other):
                return f"{str(file).removeprefix(root)} sets that"
    return ""


def set_in_kernel(repairs: Mapping[str, tuple[str, str]]) -> Iterator[str]:
    """Write the repairs of kernel_differences(), and yield a line for each that the kernel refuses."""
    for path, (live, value) in repairs.items():
        try:
            Path(path).write_text(value, encoding="ascii")
        except FileNotFoundError:
            continue
        except OSError as error:
            yield f"{path} is {live}, not {value}: {error.strerror}"


def sshd_differences(settings: Mapping[str, str], path: str = sshd_config.CONFIGURATION) -> Iterator[str]:
    """Yield the settings that sshd does not use, or not for every connection."""
    effective, lines = sshd_config.effective(path), list(sshd_config.lines(path))
    if not effective:
        yield "sshd -T fails, so it is unknown whether the controls for SSH hold"
        return
    for key, value in settings.items():
        words = set(value.lower().split())
        if set(effective.get(key.lower(), "").split()) != words:
            yield f"sshd uses {key} {effective.get(key.lower(), '')}, not {value}"
        for line in lines:
            if line.match and line.key == key.lower() and not set(line.value.lower().split()) <= words:
                yield f"{line.path} has {key} {line.value} under Match {line.match}, which wins over {value}"


def loaded_modules(forbidden: Sequence[str]) -> Iterator[str]:
    """Yield a line if the kernel has modules from before they were forbidden."""
    loaded = {line.partition(" ")[0] for line in text_of("/proc/modules").splitlines()}
    if names := [name for name in forbidden if name.replace("-", "_") in loaded]:
        yield f"These forbidden kernel modules stay loaded until the next boot: {', '.join(names)}"


def unreadable_lists(readers: Mapping[str, str] = READERS) -> dict[str, int]:
    """Return the group that each list needs, if it is as the control leaves it and its program cannot read it."""
    found = {}
    for path, program in readers.items():
        with contextlib.suppress(FileNotFoundError):
            file, reader = os.lstat(path), Path(program).stat()
            if reader.st_mode & stat.S_ISGID and file.st_mode == stat.S_IFREG | LIST_MODE and not file.st_gid:
                found[path] = reader.st_gid
    return found
