# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The stages of an upgrade of Kubernetes, and which of them are left. Pure functions.

There is no journal: the stage follows from what the hosts run. The role upgrade carries the stages out.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from .releases import Release, minor, minors_between, newest, numbers, served_version

# In their order, with what they do.
STAGES = {
    "snapshot": "take and verify a snapshot of etcd",
    "control_plane": "run the control plane {target}{emulating}, one host at a time",
    "soak": "watch the control plane, and run the smoke test",
    "finalize": "end the emulation, one host at a time. From here on, there is no way back",
    "canary": "upgrade one node",
    "nodes": "upgrade the other nodes",
}
BACK = "back"
PATCH_BACK = "To go back to another patch release, name it in plainkube_kubernetes_version, without upgrade_roll_back."
# How many minor releases a kubelet may be behind the API servers.
NODE_SKEW = 3


class Request(NamedTuple):
    """What the operator asks for. Without a target, a paused upgrade goes on. With roll_back, nothing ever does.

    replaced: the version that the control plane ran before its present one, if that is known.
    """

    target: str = ""
    stop_after: str = "nodes"
    roll_back: bool = False
    replaced: str = ""


class NodeRelease(NamedTuple):
    """What a node runs. unsettled: a run was killed while it upgraded or drained this node."""

    release: Release
    unsettled: bool = False


class Stage(NamedTuple):
    """A stage that is left. release: what its hosts run afterwards, as far as this stage decides."""

    title: str
    hosts: list[str]
    release: Release = Release()


@dataclass
class Plan:
    """What a run does, or why it must not start.

    former: the version to which a failure takes the control plane back, empty if that is no longer possible.
    later: the stages that are left after this run. done: those that earlier runs have finished.
    is_patch: some hosts get another patch release, and none another minor release.
    """

    target: str = ""
    former: str = ""
    stages: dict[str, Stage] = field(default_factory=dict)
    later: list[str] = field(default_factory=list)
    refusals: list[str] = field(default_factory=list)
    done: list[str] = field(default_factory=list)
    is_patch: bool = False

    @property
    def nodes(self) -> list[str]:
        """The nodes that this run upgrades, in their order."""
        return [host for name in ("canary", "nodes") if name in self.stages for host in self.stages[name].hosts]


def target_of(request: Request, releases: Sequence[Release], known: Sequence[str]) -> str:
    """Return the version that the control plane runs in the end."""
    installed = newest(release.control_plane for release in releases)
    target = request.target or installed
    # The inventory may already name the new version.
    return served_version(releases, known) if request.roll_back and minors_between(installed, target) >= 0 else target


def plan(request: Request, hosts: Mapping[str, NodeRelease], known: Sequence[str], snapshot: str = "") -> Plan:
    """Return the stages that are left. known: the catalogue's versions. snapshot: the last one before an upgrade."""
    masters = {name: host.release for name, host in sorted(hosts.items()) if host.release.control_plane}
    if not masters:
        return Plan(refusals=["No host runs a control plane yet. Create the cluster with site.yml."])
    releases = [host.release for host in hosts.values()]
    target, served = target_of(request, releases, known), served_version(releases, known)
    installed = newest(release.control_plane for release in masters.values())
    if minors_between(installed, target) < 0:
        return _way_back(request, target, masters, snapshot)
    if refusal := _step_refusal(served, installed, target, known):
        return Plan(target, refusals=[refusal])
    others = {part for release in releases for part in release if part} - {target}
    is_patch = bool(others) and all(minor(version) == minor(target) for version in others)
    has_finished = bool(snapshot and request.replaced) and minors_between(request.replaced, target) > 0
    if request.roll_back and (others or has_finished):
        return Plan(target, refusals=[PATCH_BACK if is_patch else no_rollback_message(installed, snapshot)])
    former = _former(target, served, list(masters.values()))
    emulated = minor(served) if minor(served) != minor(target) else ""
    stages = _forward(target, former, emulated, list(masters), hosts)
    allowed = list(STAGES)[: list(STAGES).index(request.stop_after) + 1]
    later = [name for name in stages if name not in allowed and (name != "finalize" or emulated)]
    chosen = {name: stage for name, stage in stages.items() if name in allowed}
    return Plan(target, former, chosen, later, done=_done(target, former, masters.values(), stages), is_patch=is_patch)


def _done(target: str, former: str, masters: Collection[Release], left: Collection[str]) -> list[str]:
    """Return the stages that earlier runs have finished, if nodes are still waiting. A soak leaves no trace."""
    running = [release.control_plane == target for release in masters]
    found = {
        "snapshot": any(running),
        "control_plane": all(running),
        "soak": not former,
        "finalize": not former and all(release.serves == minor(target) for release in masters),
        "canary": "canary" not in left,
    }
    return [name for name, is_done in found.items() if is_done] if {"canary", "nodes"} & set(left) else []


def _step_refusal(served: str, installed: str, target: str, known: Sequence[str]) -> str:
    if minors_between(served, target) <= 1:
        return ""
    step = newest(version for version in known if minors_between(served, version) == 1)
    first = installed if minor(installed) != minor(served) else step
    return (
        f"The cluster runs Kubernetes {served}, and API servers cannot skip a minor release. Upgrade to {first} first: "
        f"-e plainkube_kubernetes_version={first}"
    )


def _former(target: str, served: str, masters: Sequence[Release]) -> str:
    """Return the version that the control plane leaves, if it can still go back to it."""
    if minor(served) != minor(target):
        return "" if any(release.serves == minor(target) for release in masters) else served
    # Their kubelets are upgraded last, so these tell the former patch release.
    versions = [version for release in masters for version in (release.control_plane, release.node)]
    return newest(version for version in versions if version != target and minor(version) == minor(target))


def _forward(
    target: str, former: str, emulated: str, masters: list[str], hosts: Mapping[str, NodeRelease]
) -> dict[str, Stage]:
    """Return all stages that are left. Those of the control plane change nothing on hosts that have passed them."""
    # Workers first: a control-plane host is the worse canary.
    left = sorted(
        (name for name, host in hosts.items() if host.release.node and (host.release.node != target or host.unsettled)),
        key=lambda name: (not hosts[name].unsettled, name in masters, name),
    )
    canary = [] if any(host.release.node == target and not host.unsettled for host in hosts.values()) else left[:1]
    found = {
        "snapshot": (masters[:1] if former else [], Release()),
        "control_plane": (masters if former else [], Release(target, emulated)),
        "soak": (masters if former else [], Release()),
        "finalize": (masters, Release(target)),
        "canary": (canary, Release(node=target)),
        "nodes": (left[len(canary) :], Release(node=target)),
    }
    titles = {**STAGES, **({} if emulated else {"finalize": "check that the control plane runs {target}"})}
    words = {"target": target, "emulating": f", emulating {emulated}" if emulated else ""}
    return {name: Stage(titles[name].format(**words), *stage) for name, stage in found.items() if stage[0]}


def _way_back(request: Request, target: str, masters: Mapping[str, Release], snapshot: str) -> Plan:
    installed = newest(release.control_plane for release in masters.values())
    if any(numbers(release.serves) > numbers(minor(target)) for release in masters.values()):
        return Plan(target, refusals=[no_rollback_message(installed, snapshot)])
    if not request.roll_back:
        refusal = (
            f"The upgrade to Kubernetes {installed} has begun, but plainkube_kubernetes_version is {target}. To go on, "
            f"add -e plainkube_kubernetes_version={installed}. To go back, add -e upgrade_roll_back=true."
        )
        return Plan(target, refusals=[refusal])
    return Plan(target, stages={BACK: back_to(target, list(masters))})


def back_to(version: str, masters: list[str]) -> Stage:
    """Return the stage that takes the control plane back, also after a failure."""
    return Stage(f"take the control plane back to {version}, one host at a time", masters, Release(version))


def no_rollback_message(installed: str, snapshot: str) -> str:
    """Return the message that the control plane cannot go back."""
    last = (
        f"The last snapshot before that is {snapshot}" if snapshot else "No etcd host has a snapshot from before that"
    )
    return (
        f"The control plane cannot go back: an API server has run as Kubernetes {minor(installed)}, and may have "
        f'stored what an older one cannot read. {last}. See "Go back" in docs/upgrade.md.'
    )


def skew_refusals(target: str, kubelets: Mapping[str, str]) -> list[str]:
    """Return the nodes that API servers of this version would not support. kubelets: of all nodes in the API."""
    return [
        f"The kubelet of {name} is {version}, which API servers of {minor(target)} do not support. "
        + ("Upgrade this node first, or remove it." if minors_between(version, target) > 0 else "Remove this node.")
        for name, version in sorted(kubelets.items())
        if len(numbers(version)) > 1 and not 0 <= minors_between(version, target) <= NODE_SKEW
    ]


def component_refusals(
    running: Mapping[str, str], now: Mapping[str, list[str]], then: Mapping[str, list[str]]
) -> list[str]:
    """Return the components that have to move first. now and then: the versions that each Kubernetes accepts."""
    found = []
    for name in ("etcd", "containerd"):
        if running[name] not in then[name]:
            both = next((version for version in then[name] if version in now[name]), then[name][0])
            found.append(
                f"The new Kubernetes needs another {name} than {running[name]}. That is a step of its own: set "
                f"plainkube_versions: {{{name}: {both}}}, and run site.yml first."
            )
    return found


def outcome(done: Plan, left_out: Sequence[str], in_workflow: bool = False) -> str:
    """Return what a run says when all its stages have passed."""
    if BACK in done.stages:
        return f"The control plane is back on Kubernetes {done.target}. Everything that was written meanwhile is kept."
    if not done.later:
        rest = f", except on {', '.join(left_out)}: run this again when they answer" if left_out else " on all hosts"
        return f"The cluster runs Kubernetes {done.target}{rest}."
    go_on, go_back = (
        f"run this again with -e plainkube_kubernetes_version={done.target}",
        "run it with -e upgrade_roll_back=true",
    )
    if in_workflow:
        go_on, go_back = "approve the next step", 'deny that step, and use the template "upgrade"'
    is_open = "control_plane" in done.stages and "finalize" in done.later
    way_back = f" To go back to {done.former}, {go_back}." if is_open else ""
    return f"The upgrade is paused before the stage {done.later[0]}. To go on, {go_on}.{way_back}"
