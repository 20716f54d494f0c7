# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which hosts need updates or a reboot, and in which order. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple


class HostNeeds(NamedTuple):
    """What a host needs.

    updates: it has some pending. reboot: why one is due, or empty. unsettled: a killed run has left it out of service.
    outdated: our services that still use files that an update has replaced.
    """

    updates: bool
    reboot: str
    unsettled: bool = False
    outdated: Sequence[str] = ()


def reboot_reason(requested: bool, running: str, installed: Sequence[str]) -> str:
    """Return why a host needs a reboot, or an empty string.

    requested: the distribution says so. installed: its kernels, the newest last.
    """
    # Another flavour, such as cloud-amd64, is not an update. A container runs a kernel that it does not have.
    alike = [kernel for kernel in installed if _flavour(kernel) == _flavour(running)]
    if running in alike and running != alike[-1]:
        return f"it runs kernel {running}, and has {alike[-1]}"
    return "an update asks for it" if requested else ""


def uses_replaced_files(maps: str) -> bool:
    """Return whether a process runs code from a file that no longer exists. maps: the text of /proc/PID/maps."""
    return bool(re.search(r"(?m)^\S+ ..x. \S+ \S+ \d+ +/(usr|lib\w*|s?bin)/.* \(deleted\)$", maps))


def _flavour(kernel: str) -> str:
    return re.sub(r"[^a-z]|deb|el", "", kernel)


def order(hosts: Mapping[str, HostNeeds], quorum: Collection[str], leader: str) -> list[str]:
    """Return the hosts that need something: an unsettled one first, then those outside the quorum, etcd's leader last.

    quorum: the hosts of etcd and of the control plane.
    """
    due = [name for name, host in hosts.items() if any(host)]
    return sorted(due, key=lambda name: (not hosts[name].unsettled, name in quorum, name == leader, name))


def line(name: str, host: HostNeeds, is_drained: bool, outages: Sequence[str]) -> str:
    """Return what happens to a host, for the plan. outages: what stops while it reboots."""
    parts = ["install updates"] if host.updates else []
    parts += [f"reboot, since {host.reboot}"] if host.reboot else []
    parts += [f"restart {', '.join(host.outdated)}"] if host.outdated and not host.reboot else []
    parts = [*(["drain"] if is_drained else []), *(parts or ["finish what a killed run has begun"])]
    warning = f". It has no spare, so during a reboot {' and '.join(outages)}" if outages else ""
    return f"{name}: {', '.join(parts)}{warning}"


def is_kured(daemonset: Mapping[str, Any]) -> bool:
    """Return whether a DaemonSet runs kured. Its chart can give it any name."""
    images = (container["image"] for container in daemonset["spec"]["template"]["spec"]["containers"])
    return daemonset["metadata"]["name"] == "kured" or any(re.search(r"(^|/)kured([:@]|$)", one) for one in images)
