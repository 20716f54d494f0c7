# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The source of each artifact and its accepted checksums. Runs on the controller.

Mirrors are untrusted storage: their own checksums are never used. A checksum comes from the catalogue, the inventory or
the controller's own directory, or from the publisher if the host downloads directly from there.
"""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any
from urllib.parse import quote

from .._base.user_files import decoded, read_bytes
from .artifacts import ArtifactsError
from .catalogue import Artifact
from .download import DownloadError, checksum_in, fetch_text
from .proxies import NONE, Proxy

PINNED = "pinned in the catalogue or the inventory"
# Takes a URL and the keyword proxy. Raises DownloadError.
Fetch = Callable[..., str]


class NoChecksumError(ArtifactsError):
    """No trusted checksum is known for an artifact of a mirror."""

    def __init__(self, artifact: Artifact) -> None:
        """Keep the artifact, so that one message can name all of them."""
        super().__init__(no_checksum([artifact]))
        self.artifact = artifact


def no_checksum(artifacts: Sequence[Artifact]) -> str:
    """Return the message about artifacts of one host without a trusted checksum."""
    names = ", ".join(artifact.title for artifact in artifacts)
    return (
        f"{names}: no checksum is known, and those of a mirror are not trusted. Run {_playbook(artifacts[0])} on a "
        "machine with Internet access, and keep the file of checksums that it writes beside the inventory "
        "(docs/closed-network.md)"
    )


def supply(
    artifact: Artifact, source: str, directory: str, proxy: Proxy = NONE, fetch: Fetch = fetch_text
) -> dict[str, Any]:
    """Return the source of one artifact.

    The result has sums (each accepted SHA-256 with its origin), built (those that the controller built itself), origin
    and advice for messages, and one of url (the host downloads it, through proxy unless that is empty), path (a file on
    the host) or local (a file on the controller that is copied to the host). Raises ArtifactsError.
    """
    if source == "upstream" and artifact.url:
        return _from_publisher(artifact, proxy, fetch)
    # Publishers do not offer images as files: fill_mirror puts them into the controller's directory.
    if source in ("upstream", "push"):
        return _from_directory(artifact, directory)
    known = _known_sums(artifact, directory)
    if not known["sums"]:
        raise NoChecksumError(artifact)
    if source.startswith("file://"):
        path = posixpath.join(source[len("file://") :], artifact.mirror_path)
        advice = f"Fill this mirror folder on the host ({_playbook(artifact)}), or correct plainkube_artifact_source"
        return {"path": path, "origin": path, "advice": advice, **known}
    url = source.rstrip("/") + "/" + quote(artifact.mirror_path)
    advice = f"Fill the mirror ({_playbook(artifact)}), or correct plainkube_artifact_source"
    return {"url": url, "proxy": proxy.of(url), "origin": url, "advice": advice, **known}


def _playbook(artifact: Artifact) -> str:
    """Return the playbook that adds the artifact to a mirror."""
    return "plainkube.cluster.fill_mirror" + (f" -e mirror_architectures={artifact.arch}" * (artifact.arch != "amd64"))


def published_checksum(artifact: Artifact, proxy: Proxy = NONE, fetch: Fetch = fetch_text) -> str:
    """Return the SHA-256 that the publisher names. Raises DownloadError."""
    if sha256 := checksum_in(fetch(artifact.published, proxy=proxy.of(artifact.published)), artifact.file):
        return sha256
    raise DownloadError(f"{artifact.published} contains no SHA-256 for {artifact.file}")


def not_published(artifact: Artifact, error: DownloadError) -> ArtifactsError:
    """Return the error about a checksum that the controller did not get from the publisher."""
    remedy = f"Check that the controller can reach it, or use a mirror ({_playbook(artifact)}; docs/closed-network.md)"
    if error.status == 404:
        remedy = "Check that this version has been released"
    return ArtifactsError(f"{artifact.title}: cannot get its checksum: {error}. {remedy}")


def _from_publisher(artifact: Artifact, proxy: Proxy, fetch: Fetch) -> dict[str, Any]:
    advice = f"Check that the host can reach it, or use a mirror ({_playbook(artifact)}; plainkube_artifact_source)"
    sha256, proof = artifact.sha256, PINNED
    if not sha256:
        try:
            sha256, proof = published_checksum(artifact, proxy, fetch), f"published at {artifact.published}"
        except DownloadError as error:
            raise not_published(artifact, error) from error
    place = {"url": artifact.url, "proxy": proxy.of(artifact.url), "origin": artifact.url}
    return {**place, "advice": advice, "sums": {sha256: proof}, "built": []}


def _from_directory(artifact: Artifact, directory: str) -> dict[str, Any]:
    if not directory:
        raise ArtifactsError(
            f"{artifact.title}: no folder to copy it from: set plainkube_artifact_folder, a folder on the controller"
        )
    path = Path(directory, artifact.mirror_path)
    advice = f"Run {_playbook(artifact)}"
    if not path.is_file():
        raise ArtifactsError(f"{artifact.title}: {path} does not exist on the controller. {advice}")
    known = _known_sums(artifact, directory)
    if not known["sums"]:
        raise ArtifactsError(f"{artifact.title}: {path}.sha256 contains no SHA-256 for {path.name}. {advice}")
    return {"local": str(path), "origin": str(path), "advice": advice, **known}


def recorded_checksum(path: Path) -> str | None:
    """Return the SHA-256 in the file NAME.sha256 next to an artifact, None if there is none. Raises FileError."""
    note = path.with_name(f"{path.name}.sha256")
    return checksum_in(decoded(read_bytes(note), str(note)), path.name) if note.is_file() else None


def _known_sums(artifact: Artifact, directory: str) -> dict[str, Any]:
    """Return the checksums that the controller knows: the pinned one, and the one in its folder.

    The second counts only if none is pinned, or if the file was built from source.
    """
    sums = {artifact.sha256: PINNED} if artifact.sha256 else {}
    path = Path(directory, artifact.mirror_path)
    note = path.with_name(path.name + ".sha256")
    built = path.with_name(path.name + ".built").is_file()
    noted = recorded_checksum(path) if directory and (built or not sums) else None
    if noted:
        sums[noted] = f"recorded in {note} on the controller"
    return {"sums": sums, "built": [noted] if noted and built else []}
