# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects of an application: from its manifests, or as kustomize or Helm render them."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from ...module_utils._base import commands
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.user_files import Document
from ...module_utils._kubernetes.api import Object, title
from .._api.manifests import documents_in, line_named, objects_in
from .._api.objects import key, resources_of
from . import helm
from .charts import Chart
from .revising import summary
from .sources import SECONDS, Application, Capabilities, Files, about, is_installed

SUFFIXES = (".json", ".yaml", ".yml")


def check(application: Application, files: Files) -> None:
    """Raise PlainkubeError if a file or program is missing, or a file is wrong. Uses no network."""
    if application.get("manifests"):
        _of_manifests(application["manifests"], files)
    elif application.get("kustomize"):
        _kustomize(application, files)
    else:
        Chart(application, files)


def rendered(application: Application, files: Files, capabilities: Capabilities) -> list[Object]:
    """Return the objects of an application. Raises PlainkubeError."""
    if application.get("manifests"):
        things = [document.data for document in _of_manifests(application["manifests"], files)]
    elif application.get("kustomize"):
        things = _of_kustomization(application, files)
    else:
        with Chart(application, files) as chart:
            things = _of_chart(chart, capabilities)
    if not things:
        raise PlainkubeError("it has no objects. To remove all of them, remove the application")
    return things


def _of_manifests(given: Iterable[str], files: Files) -> list[Document]:
    places = [files.find(name) for name in given]
    found = documents_in((str(path), files.read(str(path))) for place in places for path in _manifests_at(place))
    for place in places:
        if not place.is_dir() and str(place) not in {document.source for document in found}:
            raise PlainkubeError(f"{place} has no objects. If that is intended, remove it from manifests")
    return found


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


def _kustomize(application: Application, files: Files) -> list[str]:
    directory = str(files.find(application["kustomize"]))
    for command in (["kustomize", "build"], ["kubectl", "kustomize"]):
        if is_installed(command[0]):
            return [*command, directory]
    raise PlainkubeError("neither kustomize nor kubectl is installed on the controller")


def _of_kustomization(application: Application, files: Files) -> list[Object]:
    command = _kustomize(application, files)
    done = commands.run(command, SECONDS)
    if done.rc:
        raise PlainkubeError(f"{command[0]} failed: {' '.join(done.stderr.split())}")
    return objects_in([(f"the output of {command[0]}", done.stdout)])


def _of_chart(chart: Chart, capabilities: Capabilities) -> list[Object]:
    options = ["--no-hooks"] if chart.application.get("skip_hooks") else []
    first, second = (objects_in([(helm.SOURCE, chart.rendered(capabilities, *options))]) for _time in range(2))
    if changing := [title(thing) for thing in first if thing not in second]:
        raise PlainkubeError(
            f"the chart renders {', '.join(changing)} differently each time, so every run would replace its passwords "
            "or certificates. Set helm_release: true, or give it fixed ones in its values"
        )
    return first


def place_of(application: Application, files: Files, thing: Object, refusal: str) -> str:
    """Return the file and line that a refusal of the API is about, or nothing if the object has no manifest."""
    for document in _of_manifests(application.get("manifests") or (), files):
        group, kind, namespace, name = key(document.data)
        if key(thing) in ((group, kind, namespace or application["namespace"], name), (group, kind, "", name)):
            return f"{document.source}: line {line_named(document, refusal)}: "
    return ""


def apis_defined_by(things: Sequence[Object]) -> set[str]:
    """Return what these CustomResourceDefinitions add to a chart's capabilities."""
    return {name for api, kind in resources_of(things) for name in (api, f"{api}/{kind}")}


def render_all(applications: Sequence[Application], files: Files, capabilities: Capabilities) -> list[list[Object]]:
    """Return the objects of each application. A chart knows the kinds that earlier applications define."""
    found = []
    for application in applications:
        with about(application["name"]):
            found.append(rendered(application, files, capabilities))
        capabilities = capabilities._replace(apis=capabilities.apis | apis_defined_by(found[-1]))
    return found


def foreseen(applications: Sequence[Application], files: Files, kubernetes: str) -> list[Object]:
    """Return what the applications would create in a cluster that does not exist yet. Raises PlainkubeError."""
    plain = [one for one in applications if not one.get("chart") or one.get("helm_release") is False]
    found = [
        thing for things in render_all(plain, files, Capabilities(kubernetes, frozenset(["v1"]))) for thing in things
    ]
    for application in (one for one in applications if one not in plain):
        # It is not rendered, because it may look something up.
        with about(application["name"]), Chart(application, files) as chart:
            found.append({**summary(application["namespace"], application["name"]), "chart": chart.title})
    return found
