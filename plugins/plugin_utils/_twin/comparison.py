# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The differences between two clusters in versions, settings and objects, as their APIs show them."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from ...module_utils._kubernetes.api import RESOURCES, Api, ApiError, Object, title
from ...module_utils._lifecycle.obstacles import is_ready
from .._api.objects import LAST_APPLIED, Key
from . import holding, portable
from .writer import listing

# The role control_plane writes there what the API does not show.
SETTINGS = RESOURCES["ConfigMap"].path("kube-system", "plainkube-settings")
OF_NODES = frozendict(
    kubeletVersion="kubelet",
    containerRuntimeVersion="container runtime",
    osImage="operating system",
    kernelVersion="kernel",
    architecture="architecture",
)
# Settings of the kubelet that follow from the address, the role or the size of its host.
OF_ONE_HOST = ("address", "registerWithTaints", "resolvConf", "kubeReserved", "systemReserved", "providerID")
ABSENT = object()
FIELDS_SHOWN = 5


@dataclass
class Description:
    """One cluster. values: versions and settings by their source, which is empty if it is unknown.

    unreadable: the kinds whose objects are unknown. unknown: all that could not be read, with the reason.
    """

    name: str
    values: dict[str, dict[str, str]]
    things: dict[Key, Object]
    unreadable: set[str]
    unknown: list[str]


def describe(api: Api, ignore: Sequence[str]) -> Description:
    """Read a cluster. A twin is described as it would be after its activation. Raises PlainkubeError."""
    found, nodes = listing(api), list(api.list(RESOURCES["Node"].path()))
    unknown = [f"the kind {kind}: {reason}" for kind, reason in found.unreadable.items()]
    recorded = json.loads(((api.get(SETTINGS) or {}).get("data") or {}).get("cluster.json", "{}"))
    if not recorded:
        unknown.append("the settings of its inventory and the version of etcd, because site.yml has not recorded them")
    of_nodes = [
        {f"Version {word}": node["status"]["nodeInfo"][name] for name, word in OF_NODES.items()} for node in nodes
    ]
    values = {
        "api": {"Version Kubernetes": (api.get("/version") or {})["gitVersion"]},
        "nodes": _merged(of_nodes),
        "components": {f"Version {name}": version for name, version in recorded.get("versions", {}).items()},
        "inventory": _settings(recorded.get("settings", {})),
        "kubelets": _merged(list(_kubelets(api, nodes, unknown))),
    }
    things = portable.selected(holding.as_if_active(found.things), ignore)
    return Description(recorded.get("name", api.url), values, things, set(found.unreadable), unknown)


def _settings(values: Object) -> dict[str, str]:
    return {f"Setting {name}": json.dumps(value, sort_keys=True) for name, value in values.items()}


def _kubelets(api: Api, nodes: Sequence[Object], unknown: list[str]) -> Iterator[dict[str, str]]:
    def configuration(node: Object) -> Object | None:
        path = RESOURCES["Node"].path(name=node["metadata"]["name"])
        return api.get(f"{path}/proxy/configz") if is_ready(node) else None

    for node, answer in zip(nodes, api.in_parallel(configuration, nodes), strict=True):
        if answer is None or isinstance(answer, ApiError):
            unknown.append(f"the kubelet of {node['metadata']['name']}: {answer.reason if answer else 'not ready'}")
        else:
            given = answer["kubeletconfig"].items()
            yield _settings({f"kubelet.{name}": value for name, value in given if name not in OF_ONE_HOST})


def _merged(nodes: Sequence[dict[str, str]]) -> dict[str, str]:
    """Return the distinct values that nodes have, so that their number makes no difference."""
    names = {name for node in nodes for name in node}
    return {name: " or ".join(sorted({node.get(name, "not set") for node in nodes})) for name in names}


def differences(one: Description, other: Description, ignore: Sequence[str] = ()) -> list[str]:
    """Return one line for each version, setting and object that differs. No line has the text of an object."""
    lines = []
    for source, ours in one.values.items():
        theirs = other.values[source]
        for name in sorted({*ours, *theirs}) if ours and theirs else ():
            first, second = (side.get(name, "not set") for side in (ours, theirs))
            if first != second and not portable.matches(name, ignore):
                lines.append(f"{name}: {first} in {one.name}, {second} in {other.name}")
    for place in sorted({*one.things, *other.things}, key=lambda place: (place[2], place)):
        if place[1] not in one.unreadable | other.unreadable:
            lines += _object_lines(one.things.get(place), other.things.get(place), (one.name, other.name))
    return lines


def _object_lines(one: Object | None, other: Object | None, names: tuple[str, str]) -> list[str]:
    if not (one and other):
        return [f"{title(one or other or {})}: only in {names[0] if one else names[1]}"]
    fields = [_field_words(*found, names) for found in _fields(_content(one), _content(other), "")]
    more = f"; and {len(fields) - FIELDS_SHOWN} more fields" if len(fields) > FIELDS_SHOWN else ""
    return [f"{title(one)}: {'; '.join(fields[:FIELDS_SHOWN])}{more}"] if fields else []


def _content(thing: Object) -> Object:
    metadata = portable.without_managers(thing)["metadata"]
    notes = {name: text for name, text in metadata.get("annotations", {}).items() if name != LAST_APPLIED}
    return {**thing, "metadata": {"labels": {}, **metadata, "annotations": notes}}


def _fields(one: Any, other: Any, path: str) -> Iterator[tuple[str, Any, Any]]:
    if isinstance(one, dict) and isinstance(other, dict):
        for name in sorted({*one, *other}):
            yield from _fields(one.get(name, ABSENT), other.get(name, ABSENT), f"{path}.{name}".lstrip("."))
    elif isinstance(one, list) and isinstance(other, list) and len(one) == len(other):
        for number, pair in enumerate(zip(one, other, strict=True)):
            yield from _fields(pair[0], pair[1], f"{path}[{number}]")
    elif one != other:
        yield path, one, other


def _field_words(path: str, one: Any, other: Any, names: tuple[str, str]) -> str:
    if one is ABSENT or other is ABSENT:
        return f"{path} is only in {names[1] if one is ABSENT else names[0]}"
    # Any other text may be a password.
    if path.endswith("].image") or all(isinstance(value, int) for value in (one, other)):
        return f"{path} is {json.dumps(one)} in {names[0]}, {json.dumps(other)} in {names[1]}"
    return f"{path} differs"
