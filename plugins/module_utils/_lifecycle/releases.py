# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Kubernetes each host runs, and keeping that while an upgrade is paused. Pure functions."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple


class Release(NamedTuple):
    """The Kubernetes of one host. A part that the host does not have is empty.

    control_plane: the version of its API server. emulated: the minor release as which that one behaves, if it is an
    older one. node: the version of its kubelet.
    """

    control_plane: str = ""
    emulated: str = ""
    node: str = ""

    @property
    def serves(self) -> str:
        """The minor release as which its API server behaves."""
        return self.emulated or minor(self.control_plane)


def minor(version: str) -> str:
    """Return 1.37 for 1.37.3."""
    return ".".join(version.split(".")[:2])


def numbers(version: str) -> tuple[int, ...]:
    """Return a version in a form that can be compared."""
    return tuple(int(part) for part in version.split(".") if part.isdecimal())


def minors_between(older: str, newer: str) -> int:
    """Return by how many minor releases the second version is ahead of the first."""
    return numbers(newer)[1] - numbers(older)[1]


def newest(versions: Iterable[str]) -> str:
    """Return the highest of these versions, or an empty string."""
    return max(versions, key=numbers, default="")


def release_of(facts: Mapping[str, Any]) -> Release:
    """Return what a host runs. facts: those of preflight."""
    control_plane = facts["versions"]["kubernetes"] if facts["asked"]["control_plane"] else ""
    control_plane, node = (
        version if numbers(version) else "" for version in (control_plane, facts["kubernetes_version"])
    )
    emulated = facts.get("emulated_version", "")
    return Release(control_plane, emulated if control_plane and emulated != minor(control_plane) else "", node)


def is_paused(releases: Iterable[Release], patch_upgrades: Collection[str] = ()) -> bool:
    """Return whether an upgrade has begun and is not finished. patch_upgrades: the targets that hosts have noted."""
    listed = list(releases)
    versions = {version for release in listed for version in (release.control_plane, release.node) if version}
    minors = {minor(part) for release in listed for part in release if part}
    return len(minors) > 1 or (len(versions) > 1 and not versions.isdisjoint(patch_upgrades))


def served_version(releases: Iterable[Release], known: Sequence[str]) -> str:
    """Return the version as which the oldest API server behaves. known: the catalogue's, if no host has its patch."""
    listed = list(releases)
    masters = [release for release in listed if release.control_plane]
    line = min((release.serves for release in masters), key=numbers, default="")
    for versions in (
        [one.control_plane for one in masters],
        [one.node for one in masters],
        [one.node for one in listed],
        known,
    ):
        if found := newest(version for version in versions if version and minor(version) == line):
            return found
    # A run that leaves out the control plane.
    return min((release.node for release in listed if release.node), key=numbers, default="")


def held(releases: Mapping[str, Release], known: Sequence[str]) -> dict[str, Release]:
    """Return what each host must run so that a paused upgrade stays as it is. A new host joins the oldest."""
    served = served_version(releases.values(), known)
    masters = [release for release in releases.values() if release.control_plane]
    oldest = min(masters, key=lambda one: (numbers(one.serves), numbers(one.control_plane)), default=Release(served))
    return {
        name: (release if release.control_plane else oldest)._replace(node=release.node or served)
        for name, release in releases.items()
    }


def pause_warning(releases: Iterable[Release]) -> str:
    """Return what site.yml says about a paused upgrade."""
    target = newest(version for release in releases for version in (release.control_plane, release.node))
    return (
        f"The upgrade to Kubernetes {target} is not finished, so every host keeps the versions that it runs. To go on, "
        f"run plainkube.cluster.upgrade_cluster -e plainkube_kubernetes_version={target}"
    )
