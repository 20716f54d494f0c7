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
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from functools import cached_property, reduce
from itertools import batched
from pathlib import Path
from urllib.parse import urlsplit

import yaml

from ...module_utils._base import json_text
from ...module_utils._base.user_files import documents
from ...module_utils._contract.applications import is_remote, is_url
from ...module_utils._kubernetes.api import Object
from . import fields, helm
from .sources import Application, Capabilities, Files

EXACT_VERSION = re.compile(r"v?\d+\.\d+\.\d+([-+]\S+)?")
# Linux limits one argument to 128 KiB, and the name of a kind with its group and version can have 381 bytes.
KINDS_IN_ARGUMENT = 300


class Chart(ExitStack):
    """A chart that is downloaded when it is first needed, and deleted at the end of the block."""

    def __init__(self, application: Application, files: Files) -> None:
        """Read the values. Uses no network. Raises PlainkubeError."""
        super().__init__()
        helm.require()
        self.application = application
        self._path = None if is_remote(application) else files.find(application["chart"])
        self._authority = files.find(application["ca_file"]) if application.get("ca_file") else None
        self.contents = ["--skip-tests", *([] if application.get("skip_crds") else ["--include-crds"])]
        values: Object = reduce(fields.merged, _values(application, files), {})
        self.values = json_text.dumps(values, sort_keys=True)

    def fetch(self) -> Path:
        """Return its directory or archive. Raises PlainkubeError."""
        if not self._path:
            destination = Path(self.enter_context(tempfile.TemporaryDirectory()))
            try:
                _download(self.application, self._authority, destination, helm.run)
            except helm.HelmError as error:
                # The user may have logged in with Helm, or have a plugin for this source.
                with suppress(helm.HelmError):
                    _download(self.application, self._authority, destination, helm.run_as_user)
                if not any(destination.iterdir()):
                    raise error
            self._path = next(destination.iterdir())
        return self._path

    @property
    def _is_exact(self) -> bool:
        return bool(EXACT_VERSION.fullmatch(self.application.get("version", "")))

    @cached_property
    def description(self) -> str:
        """That of a revision. It changes with the chart and its values. For an exact version, nothing is downloaded."""
        found = hashlib.sha256(self.values.encode() + (b"skip_crds" if self.application.get("skip_crds") else b""))
        if is_remote(self.application) and self._is_exact:
            found.update(json.dumps([self.application.get(key) for key in ("repository", "chart", "version")]).encode())
        else:
            for file in sorted(_files_in(self.fetch())):
                found.update(b"\0".join([b"", os.fsencode(file.relative_to(self.fetch())), file.read_bytes()]))
        return f"Applied by Plainkube, inputs {found.hexdigest()[:16]}"

    @cached_property
    def title(self) -> str:
        """Its name, and the version that Helm has found."""
        metadata = yaml.load(helm.run(["show", "chart", "--", str(self.fetch())]), yaml.BaseLoader)
        return f"{metadata['name']} {metadata['version']}"

    @property
    def notes(self) -> list[str]:
        """What the user should know about its source."""
        if not is_remote(self.application) or is_url(self.application) or self._is_exact:
            return []
        version = self.application["version"]
        return [f"its version {version} is a range, so any run can install another chart. Now it is {self.title}."]

    def command(self, *words: str) -> list[str]:
        """Return a command of Helm for this chart, which reads the values from its standard input."""
        name, namespace = self.application["name"], self.application["namespace"]
        return [*words, f"--namespace={namespace}", "--values=-", "--", name, str(self.fetch())]

    def rendered(self, capabilities: Capabilities, *options: str) -> str:
        """Return its manifests, hooks and CRDs, without asking a cluster. Raises PlainkubeError."""
        parts = batched(sorted(capabilities.apis), KINDS_IN_ARGUMENT, strict=False)
        known = [f"--kube-version={capabilities.kubernetes}", *(f"--api-versions={','.join(part)}" for part in parts)]
        return helm.run(self.command("template", *known, *self.contents, *options), self.values)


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


def _download(application: Application, authority: Path | None, destination: Path, run: Callable[..., str]) -> None:
    trust = [f"--ca-file={authority}"] if authority else []
    options = [f"--destination={destination}", *trust, *(["--plain-http"] if application.get("plain_http") else [])]
    options += [] if is_url(application) else [f"--version={application['version']}"]
    # Only this user can enter the directory, in which Helm keeps the password during the download.
    with tempfile.TemporaryDirectory() as private:
        *source, chart = _source(application, Path(private), trust, run)
        run(["pull", *options, *source, "--", chart])


def _source(application: Application, private: Path, trust: list[str], run: Callable[..., str]) -> list[str]:
    """Return the options with which Helm finds a chart, and then its name. Logs in, if there is a user name."""
    chart, repository = application["chart"], application.get("repository")
    if str(repository).startswith("oci://"):
        chart, repository = f"{str(repository).rstrip('/')}/{chart}", None
    if not application.get("username"):
        return [f"--repo={repository}", chart] if repository else [chart]
    user, password = application["username"], str(application["password"])
    own = [f"--repository-config={private / 'repositories.yaml'}", f"--repository-cache={private}"]
    if repository:
        run(
            ["repo", "add", *own, *trust, f"--username={user}", "--password-stdin", "--", "private", repository],
            password,
        )
        return [*own, f"private/{chart}"]
    if is_url(application):
        # Other than as an argument, Helm only takes a password for a repository. This one has a single chart.
        entry = {"name": "private", "url": chart, "username": user, "password": password}
        index = {"apiVersion": "v1", "entries": {"chart": [{"name": "chart", "version": "1.0.0", "urls": [chart]}]}}
        (private / "repositories.yaml").write_text(json_text.dumps({"repositories": [entry]}), "utf-8")
        (private / "private-index.yaml").write_text(json_text.dumps(index), "utf-8")
        return [*own, "private/chart"]
    login = {"auth": base64.b64encode(f"{user}:{password}".encode()).decode()}
    (private / "registries.json").write_text(json.dumps({"auths": {urlsplit(chart).netloc: login}}))
    return [f"--registry-config={private / 'registries.json'}", chart]
