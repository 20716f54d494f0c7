# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the evidence says is wrong."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from enum import IntEnum
from typing import Any, NamedTuple

from ...module_utils._base.plain_text import number_of
from ...module_utils._explain.node import Verdict
from ...module_utils._kubernetes.api import Object
from .._expiry import listing

FULL, NEARLY_FULL = 98, 90
# The share of the last five minutes in which all tasks have waited for memory or the disk.
STALLED_PERCENT = 10


class Rank(IntEnum):
    """The order of findings: likely causes come before their symptoms."""

    SILENT_HOST = 0
    CAUSE = 1
    CLUSTER = 2
    CHECK = 3
    HOST_WARNING = 4
    WORKLOAD = 5
    NOTE = 6

    @property
    def level(self) -> str:
        """The heading in the summary."""
        return "CRITICAL" if self <= Rank.CHECK else "NOTE" if self == Rank.NOTE else "WARNING"


class Finding(NamedTuple):
    """see: the file with the details, below the directory of the host or of the cluster."""

    rank: int
    text: str
    see: str = ""


def of_host(files: Mapping[str, str], facts: Mapping[str, Any], running: Sequence[str]) -> Iterator[Finding]:
    """Yield the findings of a host. running: the units that must run."""
    down = set()
    for name, unit in facts.get("units", {}).items():
        if unit["failed"] or (name in running and not unit["running"]):
            down.add(name)
            yield Finding(Rank.CAUSE, f"{name} is not running: {unit['state']}", f"journal/{name}.log")
        elif unit["restarts"]:
            text = f"{name} has ended and was restarted {number_of(unit['restarts'], 'time')}"
            yield Finding(Rank.HOST_WARNING, text, f"journal/{name}.log")
    for failed in facts.get("checks", {}).get("failures", ()):
        if failed["unit"] not in down:
            yield Finding(Rank.CHECK, f"The check {failed['name']} fails: {failed['seen']}", "checks.txt")
    for warning in facts.get("checks", {}).get("warnings", ()):
        yield Finding(Rank.HOST_WARNING, warning, "checks.txt")
    for name in re.findall(r"(?m)^\S+", files.get("system/failed-units.txt", "")):
        if name not in down:
            yield Finding(Rank.HOST_WARNING, f"{name} has failed", "system/failed-units.txt")
    yield from _of_system(files)


def _of_system(files: Mapping[str, str]) -> Iterator[Finding]:
    for file, what in (("system/disks.txt", "space"), ("system/inodes.txt", "inodes")):
        for device, used, mount in re.findall(r"(?m)^(\S+) .* (\d+)% (/.*)", files.get(file, "")):
            # Images are always full, and the mounts of containers repeat their disk.
            if int(used) >= NEARLY_FULL and not device.startswith("/dev/loop") and not mount.startswith("/run/"):
                rank = Rank.CAUSE if int(used) >= FULL else Rank.HOST_WARNING
                yield Finding(rank, f"{mount} has used {used}% of its {what}", file)
    for kind, share in re.findall(r"(memory|io):full .*avg300=(\d+)", files.get("system/pressure.txt", "")):
        if int(share) >= STALLED_PERCENT:
            text = f"All processes have waited for {kind.replace('io', 'disks')} in {share}% of the last 5 minutes"
            yield Finding(Rank.HOST_WARNING, text, "system/pressure.txt")
    kernel = files.get("journal/kernel.log", "")
    if killed := re.findall(r"Killed process \d+ \((.*?)\)", kernel):
        text = f"The kernel has killed {number_of(len(killed), 'process')} for lack of memory, last {killed[-1]}"
        yield Finding(Rank.HOST_WARNING, text, "journal/kernel.log")
    if "nf_conntrack: table full" in kernel:
        yield Finding(Rank.HOST_WARNING, "The conntrack table was full, and packets were dropped", "journal/kernel.log")
    if "NTPSynchronized=no" in files.get("system/clock.txt", ""):
        yield Finding(Rank.HOST_WARNING, "The clock is not synchronised", "system/clock.txt")
    if missing := re.findall(r"(?m)^(/.*): No such file", files.get("files.txt", "")):
        yield Finding(Rank.HOST_WARNING, f"Missing files of the cluster: {', '.join(missing)}", "files.txt")


def of_node(name: str, verdict: Verdict) -> Iterator[Finding]:
    """Yield why a node is NotReady, or was last time."""
    text = f"The node{verdict.sentence.removeprefix(name)}"
    if verdict.state == "ready" and verdict.evidence:
        yield Finding(Rank.NOTE, text, "node.txt")
    elif verdict.cause or verdict.state == "not-ready":
        # An API that does not answer has its cause on other hosts.
        yield Finding(Rank.CHECK if verdict.cause == "api" else Rank.CAUSE, f"{text} {verdict.advice}", "node.txt")


def of_certificates(lines: Sequence[listing.Line]) -> Iterator[Finding]:
    """Yield the certificates that are not valid, or expire soon."""
    for line in lines:
        if line["state"] == listing.FUTURE:
            text = f"The certificate {line['places'][0]['place']} is not valid before {line['not_before']}"
            yield Finding(Rank.CAUSE, text, "certificates.txt")
        elif line["state"] in (listing.EXPIRED, listing.EXPIRES):
            rank, verb = (
                (Rank.CAUSE, "has expired") if line["state"] == listing.EXPIRED else (Rank.HOST_WARNING, "expires")
            )
            yield Finding(
                rank, f"The certificate {line['places'][0]['place']} {verb}: {line['not_after']}", "certificates.txt"
            )


def _name(thing: Object) -> str:
    return f"{thing['metadata']['namespace']}/{thing['metadata']['name']}"


def _conditions(thing: Object) -> dict[str, Object]:
    return {condition["type"]: condition for condition in thing.get("status", {}).get("conditions", ())}


def _why(condition: Object) -> str:
    return str(condition.get("message") or condition.get("reason") or "no reason given")


def is_unready(pod: Object) -> bool:
    """Return whether a pod should be ready and is not."""
    return pod["status"].get("phase") != "Succeeded" and _conditions(pod).get("Ready", {}).get("status") != "True"


def _trouble(pod: Object) -> str:
    """Return what is wrong with a pod, or nothing."""
    status = pod["status"]
    containers = [*status.get("initContainerStatuses", ()), *status.get("containerStatuses", ())]
    reasons = [state.get("reason") for one in containers for state in one.get("state", {}).values()]
    reasons = [reason for reason in reasons if reason not in (None, "Completed")]
    words = []
    if is_unready(pod):
        scheduled = _conditions(pod).get("PodScheduled", {})
        why = _why(scheduled) if scheduled.get("status") == "False" else status.get("reason") or next(iter(reasons), "")
        words.append(f"is not ready ({why or status.get('phase')})")
    worst: Object = max(containers, key=lambda one: one["restartCount"], default={})
    if worst.get("restartCount") and status.get("phase") != "Succeeded":
        last = worst.get("lastState", {}).get("terminated")
        end = f", last at {last.get('finishedAt')} ({last.get('reason')}, exit code {last['exitCode']})" if last else ""
        words.append(f"has restarted {worst['name']} {number_of(worst['restartCount'], 'time')}{end}")
    return " and ".join(words)


def of_cluster(found: Mapping[str, Any]) -> Iterator[Finding]:
    """Yield the findings in the objects of the API."""
    if failing := re.findall(r"(?m)^\[-\](\S+)", found.get("readyz", "")):
        yield Finding(Rank.CLUSTER, f"The API server is not ready: {', '.join(failing)}", "readyz.txt")
    for node in found.get("nodes", ()):
        name = node["metadata"]["name"]
        for kind, condition in _conditions(node).items():
            if (condition["status"] == "True") != (kind == "Ready"):
                state = "is NotReady" if kind == "Ready" else f"has {kind}"
                text = f"Node {name} {state} since {condition.get('lastTransitionTime')}: {_why(condition)}"
                yield Finding(Rank.CLUSTER, text, "nodes.yml")
        if node["spec"].get("unschedulable"):
            yield Finding(Rank.HOST_WARNING, f"Node {name} is cordoned", "nodes.yml")
    for service in found.get("apiservices", ()):
        if (available := _conditions(service).get("Available", {})).get("status") == "False":
            text = f"The API {service['metadata']['name']} is not available: {_why(available)}"
            yield Finding(Rank.HOST_WARNING, text, "apiservices.yml")
    yield from _of_workloads(found)


def _of_workloads(found: Mapping[str, Any]) -> Iterator[Finding]:
    for kind in ("Deployment", "StatefulSet", "DaemonSet"):
        for one in found.get(f"{kind.lower()}s", ()):
            status = one.get("status", {})
            wanted = status.get("desiredNumberScheduled", one.get("spec", {}).get("replicas", 0))
            if (ready := status.get("numberReady", status.get("readyReplicas", 0))) < wanted:
                yield Finding(
                    Rank.WORKLOAD, f"{kind} {_name(one)} has {ready} of {wanted} pods ready", f"{kind.lower()}s.yml"
                )
    for pod in sorted(found.get("pods", ()), key=is_unready, reverse=True):
        if trouble := _trouble(pod):
            node = f" on {pod['spec']['nodeName']}" if "nodeName" in pod["spec"] else ""
            yield Finding(Rank.WORKLOAD, f"Pod {_name(pod)}{node} {trouble}", "pods.yml")
    for claim in found.get("persistentvolumeclaims", ()):
        if (phase := claim["status"].get("phase")) != "Bound":
            yield Finding(Rank.WORKLOAD, f"The volume claim {_name(claim)} is {phase}", "persistentvolumeclaims.yml")
    for budget in found.get("poddisruptionbudgets", ()):
        status, policy = budget["status"], budget.get("spec", {}).get("unhealthyPodEvictionPolicy")
        protects = status.get("currentHealthy") or policy != "AlwaysAllow"
        if protects and status.get("expectedPods") and not status.get("disruptionsAllowed"):
            text = f"The disruption budget {_name(budget)} allows no eviction, so a drain would wait"
            yield Finding(Rank.NOTE, text, "poddisruptionbudgets.yml")
