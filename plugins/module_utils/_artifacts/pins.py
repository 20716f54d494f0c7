# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The checksums that are kept beside an inventory, and the patch releases that need only their number.

The file has the format of sha256sum, with the paths of a mirror. Lines are only ever appended. Runs on the controller.
"""

from __future__ import annotations

import fcntl
import os
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError
from .._base.user_files import decoded, read_bytes
from .catalogue import Artifact, can_be_added, entries, release_line
from .download import DownloadError, fetch_text
from .mirror import Mirror
from .proxies import Proxy
from .sources import Fetch, not_published, published_checksum
from .versions import shipped_catalogue

# Ansible does not take a file with this ending for an inventory.
NAME = "plainkube-checksums.txt"
HEADING = "# SHA-256 checksums that plainkube.cluster has pinned. Review new lines, and commit this file.\n"
LINE = re.compile(r"([0-9a-f]{64}) [ *](([^/\s]+)/([^/\s]+)/\S+)\s*")


class PinsError(PlainkubeError):
    """The file of checksums cannot be read or extended."""


def place(given: Any, inventory_sources: Iterable[str]) -> str:
    """Return the path of the file: the given one, or that beside the first inventory. Empty if there is neither."""
    if given:
        return str(Path(str(given)).expanduser().absolute())
    for source in map(Path, inventory_sources):
        if os.path.exists(source):  # noqa: PTH110 - a list of hosts can be too long for a path
            return str((source if source.is_dir() else source.parent) / NAME)
    return ""


def read(path: str) -> dict[str, str]:
    """Return the checksums by their path in a mirror. Raises PlainkubeError."""
    found: dict[str, str] = {}
    text = decoded(read_bytes(path), path) if path and os.path.lexists(path) else ""
    for number, line in enumerate(text.splitlines(), 1):
        if line.strip()[:1] in ("", "#"):
            continue
        if not (parts := LINE.fullmatch(line)):
            raise PinsError(f"{path}, line {number}: is not a SHA-256 and NAME/VERSION/FILE. Correct it")
        if found.setdefault(parts[2], parts[1]) != parts[1]:
            raise PinsError(f"{path}, line {number}: is a second checksum for {parts[2]}. Find out which is right")
    return found


def add(path: str, sums: Mapping[str, str]) -> list[str]:
    """Append the checksums that the file lacks, and return their paths. Raises PlainkubeError if it has others."""
    try:
        with open(path, "a+", encoding="utf-8") as stream:
            fcntl.flock(stream, fcntl.LOCK_EX)
            known = read(path)
            for name in sums:
                if known.get(name, sums[name]) != sums[name]:
                    raise PinsError(
                        f"{name} has the SHA-256 {sums[name]}, but {path} has {known[name]}. Find out who changed it"
                    )
            new = sorted(sums.keys() - known.keys())
            stream.seek(0)
            last = stream.read()[-1:]
            if new:
                stream.write({"": HEADING, "\n": ""}.get(last, "\n") + "".join(f"{sums[n]}  {n}\n" for n in new))
                stream.flush()
                os.fsync(stream.fileno())
    except OSError as error:
        raise PinsError(
            f"Cannot pin checksums in {path}: {error.strerror}. Make it writable, or set plainkube_checksums_file"
        ) from error
    return new


def checksum_to_pin(artifact: Artifact, source: str, folder: str, proxy: Proxy, fetch: Fetch = fetch_text) -> str:
    """Return the checksum that hosts need and the artifact lacks, or an empty string. Raises ArtifactsError.

    It is that of the file in the controller's folder if hosts get that file, and otherwise the publisher's.
    """
    mirror = Mirror(Path(folder))
    noted = mirror.checksum(artifact) if folder and not (source == "upstream" and artifact.url) else ""
    if artifact.sha256:
        return noted if noted != artifact.sha256 and mirror.built(artifact) else ""
    try:
        return noted or (artifact.published and published_checksum(artifact, proxy, fetch))
    except DownloadError as error:
        raise not_published(artifact, error) from error


def is_new(artifact: Artifact) -> bool:
    """Return whether an artifact is a release of which neither the catalogue nor the inventory has a checksum."""
    known = entries(shipped_catalogue()).get(artifact.name)
    return bool(known and not artifact.sha256 and artifact.version not in known["versions"])


def _requested(versions: Mapping[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield the patch releases that the catalogue lacks, of the components whose publishers name checksums.

    One that is older than all in the catalogue may have been left out because it does not work.
    """
    known = entries(shipped_catalogue())
    for component, version in versions.items():
        parts = [entry for name, entry in known.items() if entry.get("version_of", name) == component]
        if parts and all("published" in entry for entry in parts) and can_be_added(parts[0]["versions"], version):
            patches = [
                int(own.split(".")[2]) for own in parts[0]["versions"] if release_line(own) == release_line(version)
            ]
            if int(version.split(".")[2]) > min(patches) and version not in parts[0]["versions"]:
                yield component, version


def of_inventory(given: Any, kubernetes: Any, overrides: Any, file: Any, inventory_sources: Iterable[str]) -> Any:
    """Return plainkube_artifact_checksums with the file's, and with an empty entry for each requested patch release.

    What has the wrong form stays as it is, for the validation. Raises PlainkubeError.
    """
    catalogue, merged = shipped_catalogue(), dict[str, Any]()
    versions = {**(overrides if isinstance(overrides, Mapping) else {}), "kube-apiserver": kubernetes}
    for name, version in _requested(versions):
        merged[name] = {version: {}}
    known = entries(catalogue)
    for path, sha256 in read(place(file, inventory_sources)).items():
        name, version, rest = path.split("/", 2)
        # The file outlives the minor releases of a catalogue.
        if name in known and can_be_added(known[name]["versions"], version):
            named = [arch for arch in catalogue["architectures"] if arch in rest] or catalogue["architectures"]
            merged.setdefault(name, {}).setdefault(version, {}).update(dict.fromkeys(named, sha256))
    return _over(merged, given or {})


def _over(lower: Any, upper: Any) -> Any:
    if not (isinstance(lower, Mapping) and isinstance(upper, Mapping)):
        return upper
    return {**lower, **{key: _over(lower.get(key), value) for key, value in upper.items()}}
