# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the manifests for an audit from files and directories."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence
from pathlib import Path
from typing import Any

from ..._base.file_nodes import FAULTS_SHOWN
from ..._base.user_files import read_bytes
from .errors import AuditError
from .manifest_shapes import NAMESPACE
from .manifests import Manifests

# Documented by the fragment audit_manifests.
ARGUMENTS: dict[str, dict[str, Any]] = {
    "manifests": {"type": "list", "elements": "path", "default": []},
    "manifests_namespace": {"type": "str", "default": "default"},
}
ENDINGS = (".yaml", ".yml", ".json")
# Files that mark a directory of templates or patches, and the command that turns it into manifests.
UNRENDERED = {
    "Chart.yaml": "helm template",
    **dict.fromkeys(("kustomization.yaml", "kustomization.yml", "Kustomization"), "kubectl kustomize"),
}


def read_manifests(paths: Sequence[str], kinds: Collection[str], namespace: str) -> Manifests:
    """Return the objects of some kinds in files and directories. Raises PlainkubeError."""
    if not namespace or not NAMESPACE.accepts(namespace):
        raise AuditError(f"manifests_namespace: must be {NAMESPACE.wanted}, not {namespace!r}")
    found = Manifests(kinds, namespace)
    for given in paths:
        if not given.strip():
            raise AuditError("manifests: a path is empty; name a file or a folder")
        # Ansible splits "a, b" at the comma and keeps the space.
        path = given if os.path.lexists(given) else given.strip()
        is_directory = os.path.isdir(path)  # noqa: PTH112 - Path.is_dir() raises for directories that may not be read
        files = _files_in(Path(path), set()) if is_directory else [Path(path)]
        count = sum(found.read(read_bytes(file), str(file), may_be_other=is_directory) for file in files)
        if not count and not found.faults:
            advice = f"Only files that end in {', '.join(ENDINGS)} are read" if is_directory else "Check what wrote it"
            raise AuditError(f"nothing was audited: {path} has no Kubernetes objects. {advice}.")
    if found.faults:
        raise AuditError("\n".join(found.faults[:FAULTS_SHOWN]))
    return found


def _files_in(directory: Path, seen: set[Path]) -> Iterator[Path]:
    """Yield the manifests in and below a directory, without hidden ones. seen: where links have led before."""
    if directory.resolve() in seen:
        return
    seen.add(directory.resolve())
    try:
        entries = [(path, path.is_dir()) for path in sorted(directory.iterdir()) if not path.name.startswith(".")]
    except OSError as error:
        raise AuditError(f"{directory}: cannot read the folder: {error.strerror}") from error
    for path, _is_directory in entries:
        if path.name in UNRENDERED:
            raise AuditError(
                f"{directory} has a {path.name}, so its files are not what a cluster gets. Save the output of "
                f"{UNRENDERED[path.name]} to a file, and audit that."
            )
    for path, is_directory in entries:
        if is_directory:
            yield from _files_in(path, seen)
        elif path.suffix.lower() in ENDINGS:
            yield path
