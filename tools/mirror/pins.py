# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checksums for an inventory: for artifacts without a pinned one, and for those that were built."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.download import (
    DownloadError,
    checksum_in,
    fetch_text,
)

from mirror.fill import FillError, Mirror

AT_ONCE = 8


def checksum(artifact: Artifact, mirror: Mirror) -> tuple[str, str]:
    """Return an artifact's SHA-256 and its origin: from the mirror, or else from the publisher.

    Both are empty for artifacts that the catalogue pins. Raises FillError.
    """
    built, noted = mirror.built(artifact), mirror.checksum(artifact)
    if artifact.sha256 and not (noted and built):
        return "", ""
    if noted:
        return noted, f"built from {built}" if built else "downloaded by tools/artifacts"
    if not artifact.published:
        raise FillError(
            f"{artifact.title}: no publisher provides its checksum. Run tools/artifacts fill --arch {artifact.arch} "
            f"--only {artifact.name}={artifact.version}, then run this again"
        )
    try:
        published = checksum_in(fetch_text(artifact.published), artifact.file)
    except DownloadError as error:
        raise FillError(f"{artifact.title}: {error}") from error
    if not published:
        raise FillError(f"{artifact.title}: {artifact.published} has no SHA-256 for {artifact.file}")
    return published, f"published at {artifact.published}"


def checksums(artifacts: Sequence[Artifact], mirror: Mirror) -> tuple[list[tuple[Artifact, str, str]], list[str]]:
    """Return the artifacts that need a checksum, with their SHA-256 and its origin, and all errors."""

    def ask(artifact: Artifact) -> tuple[str, str] | str:
        try:
            return checksum(artifact, mirror)
        except FillError as error:
            return str(error)

    with ThreadPoolExecutor(AT_ONCE) as pool:
        answers = list(zip(artifacts, pool.map(ask, artifacts), strict=True))
    found = [(artifact, *answer) for artifact, answer in answers if not isinstance(answer, str) and answer[0]]
    return found, [answer for _artifact, answer in answers if isinstance(answer, str)]


def as_yaml(found: Iterable[tuple[Artifact, str, str]]) -> str:
    """Return checksums as the inventory variable for them."""
    lines, above = ["plainkube_artifact_checksums:"], ("", "")
    for artifact, sha256, proof in sorted(found, key=lambda one: (one[0].name, one[0].version, one[0].arch)):
        if artifact.name != above[0]:
            lines.append(f"  {artifact.name}:")
        if (artifact.name, artifact.version) != above:
            lines.append(f'    "{artifact.version}":')
        above = (artifact.name, artifact.version)
        lines.append(f"      {artifact.arch}: {sha256} # {proof}")
    return "\n".join(lines) + "\n"
