# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the objects of all kinds that an API server stores. It needs no client library, so it also runs on hosts."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Callable, NamedTuple
from urllib.parse import urlencode

from .._base.errors import PlainkubeError

Object = dict[str, Any]
# Returns the answer for a path. Raises PlainkubeError.
Get = Callable[[str], Object]

# An object can have 1.5 MB.
PAGE = 40
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
API_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
# Built-in kinds that say what happens in one cluster, or on its nodes and disks.
OF_ONE_CLUSTER = frozenset(
    {
        "CSINode",
        "CSIStorageCapacity",
        "CertificateSigningRequest",
        "ClusterTrustBundle",
        "ControllerRevision",
        "Event",
        "IPAddress",
        "Job",
        "Lease",
        "LeaseCandidate",
        "Node",
        "PersistentVolume",
        "Pod",
        "PodCertificateRequest",
        "ResourceSlice",
        "ServiceCIDR",
        "StorageVersion",
        "StorageVersionMigration",
        "VolumeAttachment",
    }
)


class Listing(NamedTuple):
    """unreadable: the reason for each kind whose objects are unknown."""

    things: list[Object]
    unreadable: dict[str, str]


def everything(get: Get) -> Listing:
    """Return all objects but those of OF_ONE_CLUSTER and of aggregated APIs. Raises PlainkubeError."""
    definitions = list(pages(get, DEFINITIONS))
    found = Listing([], {})
    for api_version, kind, plural in [*_built_in(get, definitions), *_custom(definitions)]:
        try:
            listed = list(pages(get, f"{group_path(api_version)}/{plural}"))
        except PlainkubeError as error:
            found.unreadable[kind] = str(error)
        else:
            found.things.extend({"apiVersion": api_version, "kind": kind, **thing} for thing in listed)
    return found


def pages(get: Get, path: str) -> Iterator[Object]:
    """Yield the objects of a collection."""
    following: dict[str, str] = {}
    while True:
        page = get(f"{path}?{urlencode({'limit': PAGE, **following})}")
        yield from page.get("items") or ()
        following = {"continue": page["metadata"].get("continue", "")}
        if not following["continue"]:
            return


def group_path(api_version: str) -> str:
    """Return the path of an API group in one version."""
    return f"/apis/{api_version}" if "/" in api_version else f"/api/{api_version}"


def _built_in(get: Get, definitions: list[Object]) -> list[tuple[str, str, str]]:
    others = {service["spec"]["group"] for service in pages(get, API_SERVICES) if service["spec"].get("service")}
    others |= {definition["spec"]["group"] for definition in definitions}
    groups = [group for group in get("/apis")["groups"] if group["name"] not in others]
    found: dict[tuple[str, str], tuple[str, str, str]] = {}
    # The preferred version of a group comes first.
    for version in ["v1", *(version["groupVersion"] for group in groups for version in group["versions"])]:
        for resource in get(group_path(version))["resources"]:
            if {"list", "create"} <= set(resource["verbs"]) and resource["kind"] not in OF_ONE_CLUSTER:
                entry = (version, resource["kind"], resource["name"])
                found.setdefault((version.rpartition("/")[0], resource["kind"]), entry)
    return list(found.values())


def _custom(definitions: list[Object]) -> Iterator[tuple[str, str, str]]:
    """Yield each kind in the version in which it is stored, which needs no conversion webhook."""
    for spec in (definition["spec"] for definition in definitions):
        if served := [version for version in spec["versions"] if version["served"]]:
            version = max(served, key=lambda version: version["storage"])
            yield f"{spec['group']}/{version['name']}", spec["names"]["kind"], spec["names"]["plural"]
