# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The folder of a mirror, and downloading into it. Runs on the controller."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import tarfile
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import BinaryIO

from .._base.atomic_files import hash_file
from .._base.errors import PlainkubeError
from .catalogue import Artifact
from .download import DownloadError
from .download import download as download_file
from .proxies import NONE, Proxy
from .sources import published_checksum, recorded_checksum


class FillError(PlainkubeError):
    """An artifact is not available."""


@dataclass(frozen=True)
class Mirror:
    """A folder with <name>/<version>/<file>, <file>.sha256 next to each file, and <file>.built next to built files."""

    folder: Path

    def path(self, artifact: Artifact) -> Path:
        """Return the path of an artifact's file."""
        return self.folder / artifact.mirror_path

    def checksum(self, artifact: Artifact) -> str:
        """Return the recorded SHA-256 of an artifact, empty if it is incomplete: the checksum is written last."""
        path = self.path(artifact)
        return (recorded_checksum(path) or "") if path.is_file() else ""

    def built(self, artifact: Artifact) -> str:
        """Return the source from which an artifact was built, empty if it was downloaded."""
        with contextlib.suppress(OSError):
            return _beside(self.path(artifact), ".built").read_text().strip()
        return ""

    def is_intact(self, artifact: Artifact) -> bool:
        """Return whether the mirror has the pinned file, or else the one that it has recorded."""
        noted = self.checksum(artifact)
        wanted = noted if self.built(artifact) else artifact.sha256 or noted
        return bool(noted) and hash_file(str(self.path(artifact))) == wanted

    def publish(self, artifact: Artifact, write: Callable[[BinaryIO], None], built: str = "") -> int:
        """Create the artifact's file by calling `write`, then publish it with its checksum. Returns its size."""
        path = self.path(artifact)
        path.parent.mkdir(parents=True, exist_ok=True)
        _beside(path, ".sha256").unlink(missing_ok=True)
        with _replacing(path, 0o755 if artifact.kind == "file" else 0o644) as stream:
            write(stream)
        note = _beside(path, ".built")
        if built:
            note.write_text(f"{built}\n")
        else:
            note.unlink(missing_ok=True)
        with _replacing(_beside(path, ".sha256"), 0o644) as stream:
            stream.write(f"{hash_file(str(path))}  {path.name}\n".encode())
        return path.stat().st_size


def _beside(path: Path, suffix: str) -> Path:
    return path.with_name(path.name + suffix)


@contextlib.contextmanager
def _replacing(path: Path, mode: int) -> Iterator[BinaryIO]:
    """Yield a file to write, which gets its final name only when it is complete."""
    temporary = _beside(path, ".part")
    try:
        with temporary.open("wb") as stream:
            yield stream
            stream.flush()
            os.fsync(stream.fileno())
        temporary.chmod(mode)
        temporary.rename(path)
    finally:
        temporary.unlink(missing_ok=True)


def image_source(artifact: Artifact) -> str:
    """Return the name by which an image is pulled. skopeo accepts either a tag or a digest, not both."""
    digest = artifact.image.get("digests", {}).get(artifact.version)
    return f"{artifact.reference.rpartition(':')[0]}@{digest}" if digest else artifact.reference


def download(artifact: Artifact, mirror: Mirror, proxy: Proxy = NONE) -> int:
    """Download an artifact from its publisher into the mirror, and return its size. Raises FillError."""
    partial = _beside(mirror.path(artifact), ".partial")
    partial.parent.mkdir(parents=True, exist_ok=True)
    if artifact.kind == "image":
        wanted, origin = artifact.sha256, image_source(artifact)
        _pull(artifact, partial, proxy)
    else:
        try:
            wanted, origin = artifact.sha256 or published_checksum(artifact, proxy), artifact.url
            download_file(artifact.url, str(partial), proxy=proxy.of(artifact.url))
        except DownloadError as error:
            raise FillError(f"{artifact.title}: {error}") from error
    try:
        if wanted and (found := hash_file(str(partial))) != wanted:
            raise FillError(
                f"{artifact.title}: the SHA-256 of {origin} is {found} instead of {wanted}. The download was "
                "discarded: find out who changed it"
            )
        with partial.open("rb") as source:
            return mirror.publish(artifact, lambda stream: shutil.copyfileobj(source, stream, 1 << 20))
    finally:
        partial.unlink()


def _pull(artifact: Artifact, target: Path, proxy: Proxy) -> None:
    """Write an image's archive without times and owners, so that a second pull has the pinned checksum."""
    if not shutil.which("skopeo"):
        raise FillError("Images are pulled with skopeo. Install that package")
    pulled, source = _beside(target, ".pulled"), image_source(artifact)
    pulled.unlink(missing_ok=True)
    command = ["skopeo", "copy", "--quiet", "--override-os", "linux", "--override-arch", artifact.arch]
    # Without the folder, because skopeo would end the path at a colon.
    command += [f"docker://{source}", f"oci-archive:{pulled.name}:{artifact.reference}"]
    through = {"HTTPS_PROXY": proxy.url, "NO_PROXY": ",".join(proxy.exceptions)} if proxy.url else {}
    try:
        done = subprocess.run(
            command, cwd=target.parent, env={**os.environ, **through}, capture_output=True, text=True, check=False
        )
        if done.returncode:
            raise FillError(f"{artifact.title}: skopeo cannot copy {source}: {done.stderr.strip()[-400:]}")
        with tarfile.open(pulled) as old, tarfile.open(target, "w") as archive:
            for member in sorted(filter(tarfile.TarInfo.isfile, old), key=lambda member: member.name):
                entry = tarfile.TarInfo(member.name)
                entry.size = member.size
                archive.addfile(entry, old.extractfile(member))
    finally:
        pulled.unlink(missing_ok=True)
