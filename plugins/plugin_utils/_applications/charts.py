# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An application's chart and values. Neither values nor passwords become arguments of Helm."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack
from functools import cached_property, reduce
from pathlib import Path
from urllib.parse import urlsplit

from ansible_collections.plainkube.cluster.plugins.module_utils._base.user_files import documents
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.applications import is_remote
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Object
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import fields, helm
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import (
    Application,
    Capabilities,
    Files,
)

EXACT_VERSION = re.compile(r"v?\d+\.\d+\.\d+([-+]\S+)?")


class Chart(ExitStack):
    """A chart that is downloaded when it is first needed, and deleted at the end of the block."""

    def __init__(self, application: Application, files: Files) -> None:
        """Read the values. Uses no network. Raises PlainkubeError."""
        super().__init__()
        helm.require()
        self.application = application
        self._path = None if is_remote(application) else files.find(application["chart"])
        values: Object = reduce(fields.merged, _values(application, files), {})
        self.values = json.dumps(values, ensure_ascii=False, sort_keys=True)

    def fetch(self) -> Path:
        """Return its directory or archive. Raises PlainkubeError."""
        self._path = self._path or _download(self.application, Path(self.enter_context(tempfile.TemporaryDirectory())))
        return self._path

    @cached_property
    def digest(self) -> str:
        """A short text that changes with the chart and its values. For an exact version, nothing is downloaded."""
        found = hashlib.sha256(self.values.encode())
        if is_remote(self.application) and EXACT_VERSION.fullmatch(self.application["version"]):
            found.update(json.dumps([self.application.get(key) for key in ("repository", "chart", "version")]).encode())
        else:
            for file in sorted(_files_in(self.fetch())):
                found.update(b"\0".join([b"", os.fsencode(file.relative_to(self.fetch())), file.read_bytes()]))
        return found.hexdigest()[:16]

    def command(self, *words: str) -> list[str]:
        """Return a command of Helm for this chart, which reads the values from its standard input."""
        name, namespace = self.application["name"], self.application["namespace"]
        return [*words, f"--namespace={namespace}", "--values=-", "--", name, str(self.fetch())]

    def rendered(self, capabilities: Capabilities) -> str:
        """Return its manifests, hooks and CRDs, without asking a cluster. Raises PlainkubeError."""
        known = [f"--kube-version={capabilities.kubernetes}", f"--api-versions={','.join(sorted(capabilities.apis))}"]
        return helm.run(self.command("template", *known, "--include-crds", "--skip-tests"), self.values)


def _values(application: Application, files: Files) -> Iterator[Object]:
    """Yield the sets of values. Later ones take precedence."""
    for path in (str(files.find(name)) for name in application.get("values_files", ())):
        for document in documents(files.read(path), path):
            if not isinstance(document.data, dict):
                raise document.error((), "the values of a chart must be a mapping")
            yield document.data
    yield json.loads(json.dumps(application.get("values") or {}, default=str))


def _files_in(chart: Path) -> Iterator[Path]:
    if chart.is_file():
        yield chart
    for directory, below, names in os.walk(chart, followlinks=True):
        below[:] = [name for name in below if name != ".git"]
        yield from (file for name in names if (file := Path(directory, name)).is_file())


def _download(application: Application, destination: Path) -> Path:
    # Only this user can enter the directory, in which Helm keeps the password during the download.
    with tempfile.TemporaryDirectory() as private:
        *options, chart = _source(application, Path(private))
        helm.run(["pull", f"--version={application['version']}", f"--destination={destination}", *options, "--", chart])
    return next(destination.iterdir())


def _source(application: Application, private: Path) -> list[str]:
    """Return the options with which Helm finds a chart, and then its name. Logs in, if there is a user name."""
    chart, repository = application["chart"], application.get("repository")
    if not application.get("username"):
        return [f"--repo={repository}", chart] if repository else [chart]
    user, password = application["username"], str(application["password"])
    if repository:
        own = [f"--repository-config={private / 'repositories.yaml'}", f"--repository-cache={private}"]
        helm.run(["repo", "add", *own, f"--username={user}", "--password-stdin", "--", "private", repository], password)
        return [*own, f"private/{chart}"]
    login = {"auth": base64.b64encode(f"{user}:{password}".encode()).decode()}
    (private / "registries.json").write_text(json.dumps({"auths": {urlsplit(chart).netloc: login}}))
    return [f"--registry-config={private / 'registries.json'}", chart]
