# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From a kind to its objects: finding their path, and listing them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from .api import RESOURCES, Api, Object, Resource
from .listing import group_path


def list_kind(api: Api, kind: str, namespace: str = "", **query: Any) -> Iterator[Object]:
    """Yield the objects of a kind in RESOURCES with apiVersion and kind, which lists leave out. Raises ApiError."""
    resource = RESOURCES[kind]
    for thing in api.list(resource.path(namespace), **query):
        yield {"apiVersion": resource.api_version, "kind": kind, **thing}


class Discovery:
    """The kinds that an API server serves. It is only asked for those that are not known yet."""

    def __init__(self, api: Api) -> None:
        self._api = api
        self.known = {(resource.api_version, kind): resource for kind, resource in RESOURCES.items()}

    def resource(self, thing: Mapping[str, Any]) -> Resource | None:
        """Return the resource of an object's kind, None if the API does not know it. Raises ApiError."""
        api_version, kind = thing["apiVersion"], thing["kind"]
        if (api_version, kind) not in self.known:
            for entry in (self._api.get(group_path(api_version)) or {}).get("resources", ()):
                if "/" not in entry["name"]:
                    self.known[api_version, entry["kind"]] = Resource(api_version, entry["name"], entry["namespaced"])
        return self.known.get((api_version, kind))

    def path(self, thing: Mapping[str, Any]) -> str:
        """Return the path of an object, or nothing if the API does not know its kind. Raises ApiError."""
        resource, metadata = self.resource(thing), thing["metadata"]
        return resource.path(metadata.get("namespace", ""), metadata["name"]) if resource else ""
