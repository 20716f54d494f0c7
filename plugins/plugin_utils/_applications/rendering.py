# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects of an application: from its manifests, or as kustomize or Helm render them."""

from __future__ import annotations

import contextlib
import json
import shutil
import tempfile
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import decoded
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.applications import is_remote
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Object, title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.manifests import objects_in

Application = Mapping[str, Any]

SUFFIXES = (".json", ".yaml", ".yml")
SECONDS = 300


class Capabilities(NamedTuple):
    """What a chart may ask about the cluster. apis: group/version, and group/version/Kind."""

    kubernetes: str
    apis: frozenset[str]


class Files(NamedTuple):
    """The user's files. bases: where relative paths begin, in order. read: returns a file's content, decrypted."""

    bases: Sequence[str]
    read: Callable[[str], bytes | str]

    def find(self, given: str) -> Path:
        """Return the path of a file or directory. Raises PlainkubeError."""
        places = list(dict.fromkeys(Path(base, Path(given).expanduser()).absolute() for base in self.bases))
        for place in places:
            if place.exists():
                return place
        raise PlainkubeError(f"{' or '.join(map(str, places))} does not exist on the controller")


def check(application: Application, files: Files) -> None:
    """Raise PlainkubeError if a file or program is missing, or a manifest is wrong. Uses no network."""
    if application.get("manifests"):
        _of_manifests(application["manifests"], files)
    elif application.get("kustomize"):
        _kustomize(application, files)
    else:
        _helm(application, files)
        _values(application, files)


def rendered(application: Application, files: Files, capabilities: Capabilities) -> list[Object]:
    """Return the objects of an application. Raises PlainkubeError."""
    if application.get("manifests"):
        things = _of_manifests(application["manifests"], files)
    elif application.get("kustomize"):
        things = _printed_by(_kustomize(application, files))
    else:
        things = _of_chart(application, files, capabilities)
    if not things:
        raise PlainkubeError("it has no objects. To remove all of them, remove the application")
    return things


def _of_manifests(given: Iterable[str], files: Files) -> list[Object]:
    places = [files.find(name) for name in given]
    things = _read([path for place in places for path in _manifests_at(place)], files)
    for place in places:
        if not place.is_dir() and not _read([place], files):
            raise PlainkubeError(f"{place} has no objects. If that is intended, remove it from manifests")
    return things


def _read(paths: Iterable[Path], files: Files) -> list[Object]:
    return objects_in((str(path), files.read(str(path))) for path in paths)


def doubts(application: Application, files: Files, leaving: Sequence[Object]) -> Iterator[str]:
    """Yield signs that objects have left an application's directories by mistake: empty files, and moved ones."""
    listed = [files.find(name) for name in application.get("manifests") or ()]
    read = {path for place in listed for path in _manifests_at(place)}
    for path in sorted(read):
        if not _read([path], files):
            yield f"{title(leaving[0])} would be deleted, and {path} has no objects. Fill that file, or delete it."
    below = {path for place in listed for path in place.glob("*/**/*") if _is_manifest(path) and path.is_file()}
    for path in sorted(below - read):
        # Not every such file is a manifest.
        with contextlib.suppress(PlainkubeError):
            names = {(thing["kind"], thing["metadata"]["name"]) for thing in _read([path], files)}
            for thing in leaving:
                if (thing["kind"], thing["metadata"]["name"]) in names:
                    yield (
                        f"{title(thing)} would be deleted, because {path} is in a subdirectory. Add {path.parent} to "
                        "manifests, or delete the object with kubectl."
                    )


def _is_manifest(path: Path) -> bool:
    return path.suffix.lower() in SUFFIXES and path.name[0] != "."


def _manifests_at(place: Path) -> Iterator[Path]:
    if not place.is_dir():
        yield place
        return
    paths = [path for path in sorted(place.iterdir()) if _is_manifest(path)]
    if any(path.stem.lower() == "kustomization" for path in paths):
        raise PlainkubeError(f"{place} has a kustomization. List it under kustomize, not under manifests")
    if not paths:
        raise PlainkubeError(f"{place} has no file that ends in {', '.join(SUFFIXES)}")
    yield from paths


def _is_installed(program: str) -> bool:
    return shutil.which(program, path=commands.search_path()) is not None


def _kustomize(application: Application, files: Files) -> list[str]:
    directory = str(files.find(application["kustomize"]))
    for command in (["kustomize", "build"], ["kubectl", "kustomize"]):
        if _is_installed(command[0]):
            return [*command, directory]
    raise PlainkubeError("neither kustomize nor kubectl is installed on the controller")


def _helm(application: Application, files: Files) -> list[str]:
    if not _is_installed("helm"):
        raise PlainkubeError("helm is not installed on the controller")
    chart = application["chart"] if is_remote(application) else str(files.find(application["chart"]))
    options = {"namespace": "namespace", "repo": "repository", "version": "version"}
    given = [f"--{option}={application[key]}" for option, key in options.items() if key in application]
    return ["helm", "template", *given, "--include-crds", "--skip-tests", "--", application["name"], chart]


def _values(application: Application, files: Files) -> list[str]:
    """Return the texts with a chart's values. Later ones take precedence."""
    paths = [str(files.find(name)) for name in application.get("values_files", ())]
    inline = json.dumps(application.get("values", {}), default=str, ensure_ascii=False)
    return [*(decoded(files.read(path), path) for path in paths), inline]


def _of_chart(application: Application, files: Files, capabilities: Capabilities) -> list[Object]:
    program, verb, *rest = _helm(application, files)
    options = [f"--kube-version={capabilities.kubernetes}", f"--api-versions={','.join(sorted(capabilities.apis))}"]
    # Values may be secret, so they are no arguments. Only this user can enter the directory.
    with tempfile.TemporaryDirectory() as directory:
        for number, text in enumerate(_values(application, files), start=1):
            path = Path(directory, f"values-{number}.yaml")
            path.write_text(text, encoding="utf-8")
            options.append(f"--values={path}")
        first, second = (_printed_by([program, verb, *options, *rest]) for _time in range(2))
    if changing := [title(thing) for thing in first if thing not in second]:
        raise PlainkubeError(
            f"the chart renders {', '.join(changing)} differently each time, so every run would replace its passwords "
            "or certificates. Give it fixed ones, or a Secret that exists, in its values"
        )
    return first


def _printed_by(command: Sequence[str]) -> list[Object]:
    done = commands.run(command, SECONDS)
    if done.rc:
        raise PlainkubeError(f"{command[0]} failed: {' '.join(done.stderr.split())}")
    return objects_in([(f"the output of {command[0]}", _without_download(done.stdout))])


def _without_download(text: str) -> str:
    """Return Helm's output without the lines with which it reports a download from an OCI registry."""
    lines = text.splitlines(keepends=True)
    while lines and lines[0].startswith(("Pulled: ", "Digest: ")):
        del lines[0]
    return "".join(lines)
