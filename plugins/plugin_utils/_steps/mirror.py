# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filling the controller's folder of artifacts for the inventory's versions, and pinning their checksums."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from ...module_utils._artifacts import pins
from ...module_utils._artifacts.artifacts import refuse
from ...module_utils._artifacts.catalogue import Artifact, entries, resolve
from ...module_utils._artifacts.mirror import Mirror, download
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.plain_text import number_of
from .._components.artifact_supply import catalogue_for, fetch_once, keep_pins, settings
from .._procedures.task import Task, say
from .._run.steps import Result

AT_ONCE = 4


def run(task: Task, *, versions: dict[str, str], architectures: list[str], images: bool, fill: bool) -> Result:
    """Pin what the catalogue has no checksum for. With fill, first download what the folder lacks.

    versions: of each component. images: whether nodes import them from archives.
    """
    where = settings(task.action, {}, task.variables)
    mirror = Mirror(Path(where["folder"]).expanduser())
    wanted = _artifacts(catalogue_for(where), versions, architectures, images)
    missing = [one for one in wanted if fill and not mirror.is_intact(one)]
    sums: dict[str, str] = {}

    def fetch(artifact: Artifact) -> None:
        download(artifact, mirror, where["proxy"])
        say(f"Downloaded {artifact.mirror_path}")

    def pin(artifact: Artifact) -> None:
        # What was downloaded has been compared with the publisher's checksum.
        source = "push" if artifact in missing else where["source"]
        if sha256 := pins.checksum_to_pin(artifact, source, str(mirror.folder), where["proxy"], fetch_once):
            sums[artifact.mirror_path] = sha256

    if task.check_mode:
        pinned = [one.mirror_path for one in wanted if not one.sha256 and (fill or one.published)]
        faults = {}
    else:
        faults = _each(fetch, missing)
        faults |= _each(pin, [one for one in wanted if one.mirror_path not in faults])
        pinned = keep_pins(where, sums)
    refuse(list(dict.fromkeys(faults.values())))
    have = "would get" if task.check_mode else "got"
    lines = [f"{mirror.folder} {have} {len(missing)} of {number_of(len(wanted), 'file')}."] if fill else []
    lines.append(f"{where['pins']} {have} {number_of(len(pinned), 'new checksum')}.")
    lines += ["Review and commit that file."] if pinned and not task.check_mode else []
    return {"changed": bool(missing or pinned), "msg": f"Kubernetes {versions['kubernetes']}: {' '.join(lines)}"}


def _artifacts(catalogue: dict[str, Any], versions: dict[str, str], archs: list[str], images: bool) -> list[Artifact]:
    """Return all that a cluster with these versions can need, whichever options it turns on."""
    found = {}
    for name, entry in entries(catalogue).items():
        component = "kubernetes" if "kubelet" in entry["names"] else entry.get("version_of", name)
        if component in versions and (images or "image" not in entry):
            for artifact in (resolve(catalogue, name, versions[component], arch) for arch in archs):
                found[artifact.mirror_path] = artifact
    return list(found.values())


def _each(work: Callable[[Artifact], None], artifacts: Sequence[Artifact]) -> dict[str, str]:
    """Work on all artifacts, and return the errors by their path in the mirror."""

    def fault(artifact: Artifact) -> str:
        try:
            work(artifact)
        except (PlainkubeError, OSError) as error:
            return str(error)
        return ""

    with ThreadPoolExecutor(AT_ONCE) as pool:
        return {one.mirror_path: text for one, text in zip(artifacts, pool.map(fault, artifacts), strict=True) if text}
