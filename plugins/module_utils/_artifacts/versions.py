# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The component versions that are compatible with each Kubernetes version.

Runs on the controller.
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache
from typing import Any

from .._base.errors import PlainkubeError
from .catalogue import entries, image_reference, load, with_checksums


class VersionsError(PlainkubeError):
    """A version is unknown, or not compatible with the others."""


@lru_cache(maxsize=1)
def shipped_catalogue() -> dict[str, Any]:
    """Return the collection's own catalogue."""
    return load()


def kubernetes_versions(catalogue: dict[str, Any]) -> list[str]:
    """Return the versions of Kubernetes in the catalogue, newest first."""
    return list(entries(catalogue)["kube-apiserver"]["versions"])


def newest_version(overrides: Any, catalogue: dict[str, Any]) -> str:
    """Return the newest version of Kubernetes that is compatible with the overrides, or the newest if none is."""
    known = kubernetes_versions(catalogue)
    return next((version for version in known if not version_faults(version, overrides, catalogue)), known[0])


def version_faults(version: Any, overrides: Any = None, catalogue: dict[str, Any] | None = None) -> list[str]:
    """Return what is wrong with a Kubernetes version and the component versions that override its defaults.

    Without a version, the overrides must be compatible with any.
    """
    catalogue = catalogue or shipped_catalogue()
    version = str(version) or newest_version(overrides, catalogue)
    if version.startswith("v") and version[1:] in kubernetes_versions(catalogue):
        return [f"Kubernetes version {version!r} must be written without the v: {version[1:]!r}"]
    if patches := [known for known in kubernetes_versions(catalogue) if known.rpartition(".")[0] == version]:
        return [f"Kubernetes version {version!r} is incomplete: add the patch number, as in {patches[0]!r}"]
    if version not in kubernetes_versions(catalogue):
        return [
            f"Kubernetes version {version!r} is unknown: choose one of {', '.join(kubernetes_versions(catalogue))}, "
            "or a newer patch release. An older one needs its checksums (plainkube_artifact_checksums)"
        ]
    minor = version.rpartition(".")[0]
    allowed = catalogue["compatibility"][minor]
    if not isinstance(overrides or {}, dict):
        return [f'the versions for Kubernetes {version} are {overrides!r}, not a mapping such as {{etcd: "3.6.14"}}']
    faults = []
    for component, chosen in sorted((overrides or {}).items()):
        if component not in allowed:
            faults.append(
                f"{component!r} is not a component whose version can be set: choose one of {', '.join(sorted(allowed))}"
            )
        elif not isinstance(chosen, str):
            faults.append(f"{component}: the version {chosen!r} is not text: put it in quotes")
        elif chosen not in allowed[component]:
            faults.append(
                f"{component} {chosen} is not compatible with Kubernetes {version}: "
                f"choose {' or '.join(allowed[component])}, or remove {component} to get {allowed[component][0]}"
            )
    return faults


def component_versions(
    version: Any, overrides: Any = None, catalogue: dict[str, Any] | None = None, checksums: Any = None
) -> dict[str, str]:
    """Return the version of each component, "kubernetes" included: the defaults with the user's overrides.

    version: if it is empty, the newest. checksums: the user's, which add versions to the catalogue. Raises
    VersionsError with all faults at once, and CatalogueError if the checksums have faults.
    """
    catalogue = with_checksums(catalogue or shipped_catalogue(), checksums)
    version = version or newest_version(overrides, catalogue)
    faults = version_faults(version, overrides, catalogue)
    if faults:
        raise VersionsError("; ".join(faults))
    defaults = {
        component: choices[0] for component, choices in catalogue["compatibility"][version.rpartition(".")[0]].items()
    }
    return {"kubernetes": version, **defaults, **(overrides or {})}


def shipped_versions(version: Any, overrides: Any, checksums: Any) -> dict[str, str]:
    """Return component_versions() for the collection's catalogue."""
    return component_versions(version, overrides, checksums=checksums)


def shipped_image(name: str, version: Any, sources: Iterable[str]) -> str:
    """Return the reference of an image, with its digest if all nodes pull it from a registry. Raises CatalogueError."""
    reference, digest = image_reference(shipped_catalogue(), name, str(version))
    # An archive is imported by its tag, and an image that was built from source has another digest.
    return f"{reference}@{digest}" if digest and "archive" not in sources else reference
