# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stops the pods of a host in turns, and powers it off. The API is not told, so the next boot starts them again."""

from __future__ import annotations

import json
import os
import time
from collections.abc import Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from .._base import commands
from .._base.errors import PlainkubeError

Object = Mapping[str, Any]
# The turns, as messages name them.
TURNS = ("without volumes", "with volumes", "of DaemonSets or with a system priority")
SYSTEM_PRIORITY = 2_000_000_000
CONTROL_PLANE = ("kube-controller-manager.service", "kube-scheduler.service", "kube-apiserver.service")
COMMAND_SECONDS = 300
# The kubelet gives a container this much even if its hook has used up the grace period.
LEAST_SECONDS = 2


def turn_of(pod: Object) -> int:
    """Return when a pod stops: clients come before their databases, and those before DNS, the ingress and storage."""
    owners = {owner["kind"] for owner in pod["metadata"].get("ownerReferences", ())}
    if "DaemonSet" in owners or pod["spec"].get("priority", 0) >= SYSTEM_PRIORITY:
        return 2
    return int(any("persistentVolumeClaim" in volume for volume in pod["spec"].get("volumes", ())))


def sidecars_of(pod: Object) -> list[str]:
    """Return the containers that only stop after the others of their pod."""
    return [one["name"] for one in pod["spec"].get("initContainers", ()) if one.get("restartPolicy") == "Always"]


def _run(*argv: str) -> str:
    return commands.output(argv, PlainkubeError, COMMAND_SECONDS)


def running_containers() -> list[Object]:
    """Return the containers as crictl lists them."""
    return list(json.loads(_run("crictl", "ps", "--output=json"))["containers"])


def stop_container(container: Object, seconds: int) -> None:
    """Stop a container as the kubelet does: its hook, its signal, and SIGKILL after these seconds."""
    end = time.monotonic() + seconds
    hook = json.loads(container["annotations"].get("io.kubernetes.container.preStopHandler", "{}"))
    if "exec" in hook:
        commands.printed_by(["crictl", "exec", "--sync", container["id"], *hook["exec"]["command"]], seconds)
    left = max(round(end - time.monotonic()), LEAST_SECONDS)
    commands.printed_by(["crictl", "stop", f"--timeout={left}", container["id"]], left + COMMAND_SECONDS)


def _stop_in_its_time(container: Object) -> None:
    stop_container(container, int(container["annotations"].get("io.kubernetes.pod.terminationGracePeriod", 30)))


def stop_pods(spared: Collection[str], sidecars: Mapping[str, Sequence[str]]) -> int:
    """Stop the kubelet and all pods except the spared ones, and return how many. Both arguments have UIDs of pods."""

    def pod_of(container: Object) -> str:
        return str(container["labels"].get("io.kubernetes.pod.uid"))

    def due() -> list[Object]:
        return [container for container in running_containers() if pod_of(container) not in spared]

    _run("systemctl", "stop", "kubelet.service")
    containers = due()
    last = [one for one in containers if one["metadata"]["name"] in sidecars.get(pod_of(one), ())]
    for group in ([one for one in containers if one not in last], last):
        with ThreadPoolExecutor(len(group) or 1) as threads:
            list(threads.map(_stop_in_its_time, group))
    if left := sorted({one["labels"].get("io.kubernetes.pod.name", one["id"]) for one in due()}):
        raise PlainkubeError(f"These pods have not stopped: {', '.join(left)}. Read journalctl -u containerd.")
    # The server of a volume may be among the next pods.
    os.sync()
    return len(set(map(pod_of, containers)))


def stop_control_plane() -> None:
    """Stop the services that need etcd."""
    _run("systemctl", "stop", *CONTROL_PLANE)


def power_off() -> None:
    """Power the host off, after this call has answered."""
    _run("systemd-run", "--quiet", "--on-active=3", "--timer-property=AccuracySec=1s", "systemctl", "poweroff")
