# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading plugins/data/catalogue.yml, which describes every artifact, and filling in its templates.

Runs on the controller.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from .._base.errors import PlainkubeError
from .._base.own_yaml import load_yaml
from .download import CHECKSUM

CATALOGUE = str(Path(__file__).resolve().parents[2] / "data" / "catalogue.yml")
# The kernel's name of an architecture -> the name in Go releases.
ARCHITECTURES = {"x86_64": "amd64", "amd64": "amd64", "aarch64": "arm64", "arm64": "arm64"}
VERSION = re.compile(r"([0-9]+\.[0-9]+)\.[0-9]+")


class CatalogueError(PlainkubeError):
    """The catalogue cannot be read, or does not contain what was requested."""


@dataclass(frozen=True)
class Artifact:
    """One artifact of one version for one architecture."""

    name: str
    version: str
    arch: str
    kind: str  # file, archive or image
    file: str  # path inside the version's directory of a mirror
    url: str  # at the publisher; empty for an image, which comes from a registry
    published: str  # URL of the publisher's checksum; may be empty
    sha256: str  # pinned in the catalogue or by the user; empty if not pinned
    members_in: str  # directory inside the archive
    members: tuple[str, ...]  # the installed files, relative to the version's directory on a host
    links: str  # directory of the links on a host; empty for none
    image: dict[str, Any] = field(default_factory=dict)
    build: dict[str, Any] = field(default_factory=dict)

    @property
    def title(self) -> str:
        """Name and version for messages."""
        return f"{self.name} {self.version}"

    @property
    def mirror_path(self) -> str:
        """Path of the file inside a mirror."""
        return posixpath.join(self.name, self.version, self.file)

    @property
    def reference(self) -> str:
        """The reference of an image, empty for other artifacts."""
        return str(self.image.get("reference", ""))


def load(path: str = CATALOGUE) -> dict[str, Any]:
    """Read a catalogue. Raises CatalogueError if the file is missing or not a catalogue."""
    import yaml  # the controller has PyYAML; hosts may not

    try:
        catalogue = load_yaml(Path(path).read_bytes())
    except OSError as error:
        raise CatalogueError(f"catalogue {path}: cannot be read: {error.strerror}") from error
    except yaml.YAMLError as error:
        raise CatalogueError(f"catalogue {path}: is not valid YAML: {error}") from error
    if not isinstance(catalogue, dict) or not isinstance(catalogue.get("artifacts"), list):
        raise CatalogueError(f"catalogue {path}: has no list 'artifacts'")
    return catalogue


def entries(catalogue: dict[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the entries by artifact name, in the order of the catalogue."""
    return {name: entry for entry in catalogue["artifacts"] for name in entry["names"]}


def fault_of(catalogue: dict[str, Any], name: str, version: str) -> str | None:
    """Return what is wrong with this name and version, or None if the catalogue has them."""
    known = entries(catalogue)
    if name not in known:
        return f"artifact {name!r} is not in the catalogue; it has {', '.join(sorted(known))}"
    if version not in known[name]["versions"]:
        return (
            f"{name} {version!r} is not in the catalogue; it has {', '.join(known[name]['versions'])}. "
            "Choose one of these, or add a patch release with its checksums (plainkube_artifact_checksums)"
        )
    return None


def release_line(version: Any) -> str:
    """Return the minor release of a version, such as 1.37 for 1.37.4; empty if it is not a full version."""
    matched = VERSION.fullmatch(version) if isinstance(version, str) else None
    return matched[1] if matched else ""


def can_be_added(known: list[str], version: Any) -> bool:
    """Return whether a version is a patch release of a known minor release.

    Another minor release may need other files or settings, and so a new release of this collection.
    """
    return bool(release_line(version)) and release_line(version) in map(release_line, known)


def with_versions(catalogue: dict[str, Any], added: Mapping[str, Iterable[str]]) -> dict[str, Any]:
    """Return the catalogue with further versions ({name: versions}) after its own, so that the defaults do not change.

    A new patch release is compatible with the same versions as the others of its minor release.
    """
    wanted: dict[str, set[str]] = {}
    for name, entry in entries(catalogue).items():
        wanted.setdefault(entry.get("version_of", name), set()).update(added.get(name, ()))

    def extended(known: list[str], components: list[str]) -> list[str]:
        new = {version for component in components for version in wanted.get(component, ())} - set(known)
        return known + sorted(version for version in new if can_be_added(known, version))

    return {
        **catalogue,
        "artifacts": [
            {
                **entry,
                "versions": extended(entry["versions"], [entry.get("version_of", name) for name in entry["names"]]),
            }
            for entry in catalogue["artifacts"]
        ],
        "compatibility": {
            minor: {component: extended(versions, [component]) for component, versions in row.items()}
            for minor, row in catalogue.get("compatibility", {}).items()
        },
    }


def checksum_faults(catalogue: dict[str, Any], checksums: Mapping[str, Any]) -> Iterator[tuple[str, str, str]]:
    """Yield the faults of a user's checksums: the value, what is wrong with it, and what to do."""
    known = entries(catalogue)
    shape = 'name: {"version": {amd64: checksum, arm64: checksum}}'
    for name, versions in checksums.items():
        if name not in known:
            yield f"artifact {name!r}", f"is not one of {', '.join(sorted(known))}", "Correct the name."
            continue
        if not isinstance(versions, Mapping) or not all(isinstance(sums, Mapping) for sums in versions.values()):
            yield f"{name}: {versions!r}", f"does not have the form {shape}", "Correct it."
            continue
        for version, sums in versions.items():
            if version not in known[name]["versions"] and not can_be_added(known[name]["versions"], version):
                lines = sorted({release_line(own) for own in known[name]["versions"]})
                problem = f"is not a patch release of {' or '.join(lines)} in quotes"
                remedy = "Other minor releases need a newer release of this collection."
                if can_be_added(known[name]["versions"], str(version).removeprefix("v")):
                    problem, remedy = "must be written without the v", f'Write "{version[1:]}".'
                elif str(version) in lines:
                    remedy = "Add the patch number."
                yield f"{name} {version!r}", problem, remedy
            for arch, sha256 in sums.items():
                if arch not in catalogue["architectures"]:
                    yield f"{name} {version}: {arch!r}", "is not amd64 or arm64", "Correct the architecture."
                elif not CHECKSUM.match(str(sha256)):
                    yield (
                        f"{name} {version} {arch}: {sha256!r}",
                        "is not a SHA-256 of 64 hexadecimal digits in lower case",
                        "Copy the publisher's checksum without the prefix sha256:.",
                    )


def with_checksums(catalogue: dict[str, Any], checksums: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the catalogue with a user's checksums and the versions that they add; they take precedence over its own.

    Raises CatalogueError with all faults at once.
    """
    if not checksums:
        return catalogue
    if not isinstance(checksums, Mapping):
        raise CatalogueError(f"plainkube_artifact_checksums is {checksums!r}, not a mapping of names to versions")
    faults = [f"{value} {problem}. {remedy}" for value, problem, remedy in checksum_faults(catalogue, checksums)]
    if faults:
        raise CatalogueError("plainkube_artifact_checksums: " + " ".join(faults))
    merged = {name: dict(versions) for name, versions in catalogue.get("checksums", {}).items()}
    for name, versions in checksums.items():
        for version, sums in versions.items():
            own = merged.setdefault(name, {})
            own[version] = {**own.get(version, {}), **sums}
    return {**with_versions(catalogue, checksums), "checksums": merged}


def resolve(catalogue: dict[str, Any], name: str, version: str, arch: str) -> Artifact:
    """Return an artifact with its templates filled in. Raises CatalogueError if the catalogue does not have it."""
    fault = fault_of(catalogue, name, version)
    if fault:
        raise CatalogueError(fault)
    if arch not in catalogue.get("architectures", ARCHITECTURES.values()):
        raise CatalogueError(f"{name} {version}: no files for architecture {arch!r}, only for amd64 and arm64")
    parts = [*version.split("."), "", ""]
    values = {"name": name, "version": version, "arch": arch, "major": parts[0], "minor": parts[1], "patch": parts[2]}
    entry = {
        key: _fill(value, values) for key, value in entries(catalogue)[name].items() if key not in ("names", "versions")
    }
    sha256 = catalogue.get("checksums", {}).get(name, {}).get(version, {}).get(arch, "")
    if sha256 and not CHECKSUM.match(sha256):
        raise CatalogueError(
            f"{name} {version} {arch}: checksum {sha256!r} in the catalogue is not 64 hexadecimal digits"
        )
    kind = entry["kind"]
    return Artifact(
        name=name,
        version=version,
        arch=arch,
        kind=kind,
        file=entry["file"],
        url=entry.get("url", ""),
        published=entry.get("published", ""),
        sha256=sha256,
        members_in=entry.get("members_in", ""),
        members=tuple(entry.get("members") or {"file": (name,), "image": (f"{name}.tar",)}[kind]),
        links=entry.get("links", ""),
        image=entry.get("image", {}),
        build=entry.get("build", {}),
    )


def image_reference(catalogue: dict[str, Any], name: str, version: str) -> tuple[str, str]:
    """Return an image's reference with its tag, and its digest in the registry, empty if unknown.

    Raises CatalogueError.
    """
    entry = entries(catalogue).get(name, {})
    if "image" not in entry:
        raise CatalogueError(f"{name!r} is not an image of the catalogue")
    reference: str = _fill(entry["image"]["reference"], {"name": name, "version": version})
    return reference, entry["image"].get("digests", {}).get(version, "")


def describe(catalogue: dict[str, Any], name: str, version: str) -> dict[str, Any]:
    """Return the description of an artifact that does not depend on the host's architecture. Raises CatalogueError."""
    artifact = resolve(catalogue, name, version, "amd64")
    return {
        "name": name,
        "version": version,
        "kind": artifact.kind,
        "members": list(artifact.members),
        "links": artifact.links,
        "shared": name in catalogue.get("shared", ()),
        "reference": artifact.reference,
        "pinned": catalogue.get("checksums", {}).get(name, {}).get(version, {}),
    }


def _fill(value: Any, values: dict[str, str]) -> Any:
    if isinstance(value, str):
        try:
            return value.format_map(values)
        except (KeyError, ValueError, IndexError) as error:
            raise CatalogueError(
                f"{values['name']} {values['version']}: cannot fill in {value!r} of the catalogue: {error}"
            ) from error
    if isinstance(value, list):
        return [_fill(item, values) for item in value]
    if isinstance(value, dict):
        return {_fill(key, values): _fill(item, values) for key, item in value.items()}
    return value
