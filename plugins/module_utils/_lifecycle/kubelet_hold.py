# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stops the kubelet of a host for a while, so that its pods keep running although restored data does not have them."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import partial
from typing import Any

from .._base import commands
from .._base.errors import PlainkubeError
from .._base.waiting import wait_for
from .._checks.checks import attempt, in_parallel
from .host_shutdown import running_containers, stop_container

UNIT, KUBELET = "plainkube-kubelet-hold.service", "kubelet.service"
# After this time the kubelet starts by itself, in case the run has failed or was killed.
HOLD_SECONDS = 300
# An ingress pod accepts requests for 15 s after it was told to stop.
GRACE_SECONDS = 30
START_SECONDS = 60


def _run(*argv: str) -> str:
    return commands.output(argv, PlainkubeError, 120)


def _is_active(unit: str) -> bool:
    return commands.printed_by(["systemctl", "is-active", unit]).strip() == "active"


def hold(program: str, url: str, node: str) -> bool:
    """Run a program instead of the kubelet, and return whether that was running. Starting it ends the hold."""
    if not _is_active(KUBELET):
        return False
    settings = (f"Conflicts={KUBELET}", f"After={KUBELET}", f"ExecStopPost=-/bin/systemctl start --no-block {KUBELET}")
    options = (f"--unit={UNIT}", "--description=holds the kubelet during a restore of etcd", "--quiet", "--collect")
    command = ("/usr/bin/python3", "-Ic", program, url, node, str(HOLD_SECONDS))
    _run("systemd-run", *options, *(f"--property={one}" for one in settings), *command)
    return True


def is_held() -> bool:
    """Return whether the kubelet waits for resume()."""
    return _is_active(UNIT)


def resume(restored: Collection[str], requests: Sequence[Mapping[str, Any]], address: str) -> str:
    """Stop the pods whose UIDs are not restored, and start the kubelet. Return why the requests still fail then."""
    try:
        # A kubelet that starts would kill them within seconds, before their clients have moved to another host.
        uids = (None, *restored)
        gone = [one for one in running_containers() if one["labels"].get("io.kubernetes.pod.uid") not in uids]
        in_parallel([partial(stop_container, container, GRACE_SECONDS) for container in gone])
    finally:
        _run("systemctl", "start", KUBELET)

    def failure() -> str:
        result = attempt({"type": "http_all", "requests": requests, "own_address": address})
        return "" if result.ok else result.seen

    return wait_for(failure, START_SECONDS, 1) if gone else ""
