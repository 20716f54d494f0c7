# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading a host's system: its release, kernel, memory and clock."""

from __future__ import annotations

import ctypes
import gzip
import platform
import socket
from collections.abc import Iterable
from pathlib import Path
from typing import Any

from .._base import commands
from .._base.text_files import text_of
from . import facts as host_facts
from . import netlink

# The result of adjtimex(2) if no time service synchronizes the clock, and a size that holds its structure on any
# architecture.
TIME_ERROR = 5
TIMEX_BYTES = 512


def system_facts() -> dict[str, Any]:
    """Return what identifies a host and its system, its memory, addresses and clock."""
    release = host_facts.os_release(text_of("/etc/os-release"))
    return {
        "first_process": text_of("/proc/1/comm").strip(),
        "systemd_booted": Path("/run/systemd/system").is_dir(),
        "systemd_version": systemd_version(),
        "kernel": platform.release(),
        "architecture": platform.machine(),
        "distribution": release.get("PRETTY_NAME", "unknown"),
        "family": host_facts.family(release),
        "hostname": socket.gethostname(),
        "machine_id": text_of("/etc/machine-id").strip(),
        "product_uuid": text_of("/sys/class/dmi/id/product_uuid").strip(),
        "memory_mib": memory_mib(),
        "swap": [line.split()[0] for line in text_of("/proc/swaps").splitlines()[1:]],
        "addresses": sorted({found["address"].partition("/")[0] for found in netlink.interfaces()}),
        "selinux_enforcing": text_of("/sys/fs/selinux/enforce").strip() == "1",
        "time_synchronized": time_synchronized(),
    }


def systemd_version() -> int:
    """Return systemd's version, or 0 if it is not installed."""
    words = commands.printed_by(["systemctl", "--version"]).split()
    return int(words[1]) if len(words) > 1 and words[1].isdigit() else 0


def memory_mib() -> int:
    """Return the size of the memory, or 0 if it is unknown."""
    for line in text_of("/proc/meminfo").splitlines():
        if line.startswith("MemTotal:"):
            return int(line.split()[1]) // 1024
    return 0


def time_synchronized() -> bool | None:
    """Return whether a time service synchronizes the kernel's clock, or None if that is unknown."""
    try:
        state = ctypes.CDLL(None).adjtimex(ctypes.create_string_buffer(TIMEX_BYTES))
    except (OSError, AttributeError):
        return None
    return None if state < 0 else bool(state != TIME_ERROR)


def kernel_module_states(names: Iterable[str]) -> dict[str, str]:
    """Return for each kernel module whether it is loaded, built in, available or missing."""
    directory = f"/lib/modules/{platform.release()}"
    builtin, available = text_of(f"{directory}/modules.builtin"), text_of(f"{directory}/modules.dep")
    configuration = kernel_configuration()
    filesystems = text_of("/proc/filesystems").split()
    states = {}
    for name in names:
        signs = [f"/sys/module/{name}", *host_facts.MODULE_SIGNS.get(name, ())]
        shown = name in filesystems or any(Path(sign).exists() for sign in signs)
        states[name] = host_facts.module_state(name, shown, builtin, available, configuration)
    return states


def kernel_configuration() -> str:
    """Return the options with which the running kernel was built."""
    try:
        with gzip.open("/proc/config.gz", "rt") as stream:
            return stream.read()
    except OSError:
        return text_of(f"/boot/config-{platform.release()}")


def control_groups() -> dict[str, Any]:
    """Return the version of the control groups, and their controllers."""
    unified = Path("/sys/fs/cgroup/cgroup.controllers")
    if unified.exists():
        return {"cgroup_version": 2, "cgroup_controllers": unified.read_text(encoding="ascii").split()}
    rows = [line.split() for line in text_of("/proc/cgroups").splitlines() if not line.startswith("#")]
    return {"cgroup_version": 1, "cgroup_controllers": [row[0] for row in rows if row[-1] == "1"]}
