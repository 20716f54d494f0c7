# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs Helm, and reads the manifests that it prints and stores."""

from __future__ import annotations

import os
import re
import tempfile
from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from ...module_utils._base import commands
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.file_nodes import Node
from ...module_utils._base.user_files import yaml_text
from ...module_utils._base.yaml_nodes import YamlReader
from ...module_utils._kubernetes.api import Api, Object
from .._api import objects
from .sources import SECONDS, is_installed

# The first that can take objects over.
OLDEST = (3, 17)
SOURCE = "the output of helm"
# The API quotes a patch that it refuses, with the contents of a Secret.
PATCH = re.compile(r'Invalid value: "?\{.*\}"?')
BETWEEN = r"^---(?:[ \t].*)?\r?\n"
SCHEMA = re.compile(r"(?m)^spec:[ \t]*\n(?:[ #].*\n|\n)+")
FROM_CRDS = re.compile(r"[^/\n]+(/charts/[^/\n]+)*/crds/.*\n")
# All other variables of Helm are the user's own configuration.
TUNING = ("HELM_BURST_LIMIT", "HELM_MAX_HISTORY", "HELM_QPS")
HOMES = ("HELM_CACHE_HOME", "HELM_CONFIG_HOME", "HELM_DATA_HOME", "DOCKER_CONFIG", "KUBECACHEDIR")


class HelmError(PlainkubeError):
    """Helm has ended with an error."""


def require() -> None:
    """Raise PlainkubeError if the controller has no Helm."""
    if not is_installed("helm"):
        raise PlainkubeError("helm is not installed on the controller")


def run(
    words: Sequence[str], given: str = "", seconds: int = SECONDS, environment: Mapping[str, str | None] | None = None
) -> str:
    """Return what Helm prints, without the user's configuration. given: its standard input. Raises PlainkubeError."""
    foreign = dict.fromkeys(name for name in os.environ if name.startswith("HELM_") and name not in TUNING)
    with tempfile.TemporaryDirectory() as home:
        return _run(words, given, seconds, {**foreign, **dict.fromkeys(HOMES, home), **(environment or {})})


def run_as_user(words: Sequence[str], given: str = "") -> str:
    """Like run(), with the user's logins and plugins."""
    # With HELM_DEBUG, it would print secrets.
    return _run(words, given, SECONDS, {"HELM_DEBUG": None})


def _run(words: Sequence[str], given: str, seconds: int, environment: Mapping[str, str | None]) -> str:
    require()
    done = commands.run(["helm", *words], seconds, given.encode(), environment, detached=False)
    if done.rc:
        # Warnings come first.
        reason = re.split(r"(?m)^Error: ", done.stderr, maxsplit=1)[-1]
        raise HelmError(f"helm {words[0]} failed: {' '.join(PATCH.sub('Invalid value', reason).split())}")
    return done.stdout


@cache
def version() -> tuple[int, ...]:
    """Return Helm's major and minor version."""
    return tuple(map(int, re.findall(r"\d+", run(["version", "--short"]))[:2]))


def client_side() -> list[str]:
    """Return the options with which Helm writes as version 3 does. Server-side apply refuses some common charts."""
    return ["--server-side=false"] if version() >= (4,) else []


class Connection(NamedTuple):
    """Helm's way to the API, which is the one that api has found."""

    api: Api
    kubeconfig: str

    def run(self, words: Sequence[str], given: str = "", seconds: int = SECONDS) -> str:
        """Like run(), on this cluster, whichever one the user's environment names."""
        proxies = dict.fromkeys(name for name in os.environ if re.match("(?i:https?_proxy|no_proxy)", name))
        own = {"KUBECONFIG": self.kubeconfig, "HELM_KUBEAPISERVER": self.api.url, "HTTPS_PROXY": self.api.proxy or None}
        return run(words, given, seconds, {**proxies, **own})


class _Reader(YamlReader):
    """Of two equal keys, Helm takes the last."""

    def put(self, mapping: dict[str, Node], key: str, node: Node) -> None:
        mapping[key] = node


def _read(text: str) -> Iterator[Object]:
    for data in (node.plain() for node in _Reader(yaml_text(text, SOURCE), SOURCE, names=False).documents()):
        for thing in data["items"] or () if objects.is_list(data) else [data]:
            # A hook can have only a generateName. Helm reports whatever else is no object.
            if objects.is_object(thing):
                yield thing


def parts(manifest: str) -> Iterator[tuple[str, list[Object]]]:
    """Yield each document of a manifest with its objects. The spec of a CRD, often a megabyte, stays text."""
    for text in re.split(f"(?m){BETWEEN}", manifest + "\n"):
        if re.search(r"(?m)^kind: CustomResourceDefinition$", text) and (schema := SCHEMA.search(text)):
            yield text, [{**thing, "spec": schema[0].rstrip()} for thing in _read(text.replace(schema[0], ""))]
        else:
            yield text, list(_read(text))


def objects_of(manifest: str) -> list[Object]:
    """Return the objects of a manifest, as parts() reads them."""
    return [thing for _text, things in parts(manifest) for thing in things]


def split(rendered: str) -> tuple[list[Object], list[Object]]:
    """Return the objects that helm template has printed: those from crds/, and those from templates."""
    definitions: dict[objects.Key, Object] = {}
    others: list[Object] = []
    for text in re.split(r"(?m)^---\n# Source: ", rendered)[1:]:
        if FROM_CRDS.match(text):
            definitions |= {objects.key(thing): thing for thing in _read(f"# {text}")}
        else:
            others += objects_of(f"# {text}")
    return list(definitions.values()), others
