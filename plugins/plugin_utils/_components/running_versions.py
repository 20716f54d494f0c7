# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Choosing the versions of a cluster whose inventory does not set plainkube_kubernetes_version.

A new release of the collection must not upgrade a running cluster by accident: Kubernetes, etcd and containerd stay as
they are. The other components always have the version that was tested with this release.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ...module_utils._artifacts.catalogue import can_be_added, release_line
from ...module_utils._artifacts.versions import component_versions, kubernetes_versions, newest_version, version_faults
from ...module_utils._lifecycle import releases

type Facts = Mapping[str, Any]
type Catalogue = dict[str, Any]

NAMES = frozendict(kubernetes="Kubernetes", etcd="etcd", containerd="containerd")
# The roles of the hosts on which each of them runs.
USERS = frozendict(kubernetes=("control_plane", "worker"), etcd=("etcd",), containerd=("control_plane", "worker"))


@dataclass(frozen=True)
class Choice:
    """The version of each component, or faults. newer: a sentence about newer versions, empty if there are none.

    held: the Kubernetes of each host, if all must stay as they are.
    """

    versions: Mapping[str, str] = field(default_factory=dict)
    faults: Sequence[str] = ()
    newer: str = ""
    held: Mapping[str, releases.Release] = field(default_factory=dict)


class Request(NamedTuple):
    """What the inventory sets. keep: the run is a procedure that is about something else than these versions."""

    kubernetes: str
    overrides: Mapping[str, str]
    keep: bool = False


def for_run(request: Request, hosts: Mapping[str, Facts], needed: Sequence[str], catalogue: Catalogue) -> Choice:
    """Return the requested versions, or those that the cluster runs if it must keep them.

    hosts: all whose versions are known, also outside the run. needed: those of etcd and of the control plane.
    """
    running = {name: releases.release_of(facts) for name, facts in hosts.items()}
    paused = releases.is_paused(running.values(), {facts.get("_patch_upgrade", "") for facts in hosts.values()})
    holds = paused or (request.keep and any(map(any, running.values())))
    if request.kubernetes and not holds:
        return Choice(component_versions(request.kubernetes, request.overrides, catalogue))
    installed = {name for facts in hosts.values() for name in NAMES if facts["versions"][name]} if holds else set()
    overrides = {name: version for name, version in request.overrides.items() if name not in installed}
    choice = choose(list(hosts.values()), sorted(set(needed) - set(hosts)), overrides, catalogue)
    if not holds:
        return choice
    known = kubernetes_versions(catalogue)
    versions = {**choice.versions, "kubernetes": releases.served_version(running.values(), known)}
    newer = releases.pause_warning(running.values()) if paused else ""
    return Choice(versions, choice.faults, newer, releases.held(running, known))


def choose(
    hosts: Sequence[Facts], left_out: Sequence[str], overrides: Mapping[str, str], catalogue: Catalogue
) -> Choice:
    """Return the versions that the cluster runs, or the newest ones for a new cluster.

    hosts: the facts of all hosts of this run. left_out: other hosts of etcd and of the control plane.
    """
    running, unknown = {}, []
    for component, roles in USERS.items():
        users = [facts for facts in hosts if any(facts["asked"][role] for role in roles)]
        found = _installed(component, users)
        running[component] = max(filter(release_line, found), key=_numbers, default="")
        if users and not running[component] and (found or left_out):
            unknown.append(NAMES[component])
    if unknown:
        return Choice(faults=[_unknown_fault(unknown, left_out)])
    kubernetes = running.pop("kubernetes") or newest_version(overrides, catalogue)
    if kubernetes not in kubernetes_versions(catalogue):
        return Choice(faults=[_kubernetes_fault(kubernetes, catalogue)])
    kept = {component: version for component, version in running.items() if version and component not in overrides}
    faults = [*version_faults(kubernetes, overrides, catalogue), *_component_faults(kubernetes, kept, catalogue)]
    if faults:
        return Choice(faults=faults)
    versions = component_versions(kubernetes, {**overrides, **kept}, catalogue)
    return Choice(versions, newer=_newer(versions, overrides, catalogue))


def _installed(component: str, users: Sequence[Facts]) -> set[str]:
    """Return the installed versions of a component.

    Hosts of etcd and of the control plane decide. A worker may have been down during the last upgrade.
    """
    needed = [facts for facts in users if facts["asked"]["etcd"] or facts["asked"]["control_plane"]]
    for some in (needed, users):
        found = {facts["versions"][component] for facts in some} - {""}
        if found:
            return found
    return set()


def _unknown_fault(unknown: Sequence[str], left_out: Sequence[str]) -> str:
    names = " and ".join(unknown)
    if left_out:
        return (
            f"Cannot tell which version of {names} the cluster runs, since this run leaves out {', '.join(left_out)}. "
            "Run it without --limit, or set plainkube_kubernetes_version."
        )
    return (
        f"Cannot tell which version of {names} the cluster runs, since the programs in /usr/local/bin are not links "
        "that this collection has created. If something else has installed them, move them away. Otherwise, set "
        "plainkube_kubernetes_version."
    )


def _kubernetes_fault(running: str, catalogue: Catalogue) -> str:
    begin = f"The cluster runs Kubernetes {running}, which this release of the collection does not have."
    newest = _newest_patch(running, catalogue)
    if not newest:
        return f"{begin} Use a release of the collection that supports Kubernetes {release_line(running)}."
    if _numbers(running) > _numbers(newest):
        return (
            f"{begin} Bring back the file with its checksums (plainkube_checksums_file), or set "
            f"plainkube_kubernetes_version: {running}."
        )
    return (
        f"{begin} Set plainkube_kubernetes_version: {newest} to upgrade, or keep {running} by adding its checksums to "
        "plainkube_artifact_checksums."
    )


def _component_faults(kubernetes: str, kept: Mapping[str, str], catalogue: Catalogue) -> list[str]:
    faults = []
    for component, version in kept.items():
        allowed = catalogue["compatibility"][release_line(kubernetes)][component]
        if version not in allowed:
            keep = f", or keep {version} by adding its checksums to plainkube_artifact_checksums"
            faults.append(
                f"The cluster runs {component} {version}, which this release of the collection does not have for "
                f"Kubernetes {kubernetes}. Set plainkube_versions: {{{component}: {allowed[0]}}} to upgrade"
                f"{keep if can_be_added(allowed, version) else ''}."
            )
    return faults


def _newer(versions: Mapping[str, str], overrides: Mapping[str, str], catalogue: Catalogue) -> str:
    """Return which newer versions one run would install, and how. Another minor release needs more than a run."""
    newest = _newest_patch(versions["kubernetes"], catalogue)
    tested = component_versions(newest, overrides, catalogue)
    newer = [
        f"{name} {tested[component]} (running: {versions[component]})"
        for component, name in NAMES.items()
        if _numbers(tested[component]) > _numbers(versions[component])
    ]
    if not newer:
        return ""
    return (
        f"There are newer versions: {', '.join(newer)}. To install them, run site.yml with "
        f"-e plainkube_kubernetes_version={newest}."
    )


def _newest_patch(version: str, catalogue: Catalogue) -> str:
    """Return the default patch release of the same minor release, or an empty string."""
    lines = (known for known in kubernetes_versions(catalogue) if release_line(known) == release_line(version))
    return next(lines, "")


def _numbers(version: str) -> tuple[int, ...]:
    return tuple(map(int, version.split(".")))
