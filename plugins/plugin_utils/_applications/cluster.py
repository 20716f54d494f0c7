# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster during one run over the applications: reading and applying objects, and what has changed."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import NamedTuple

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Api, ApiError, Object, Request, Resource, Unreachable, content, title
from .._api import objects
from .._api.object_set import ESTABLISHED_SECONDS, ObjectSet, apply_one, refusal
from . import plan
from .fields import without_nulls
from .writing import Write


class Refusal(NamedTuple):
    """An object that the API has not accepted."""

    thing: Object
    error: ApiError


class Refused(PlainkubeError):
    """The API has not accepted some objects."""

    def __init__(self, refusals: Sequence[Refusal]) -> None:
        self._refusals = refusals
        super().__init__(self.located(lambda _thing, _reason: ""))

    def located(self, place: Callable[[Object, str], str]) -> str:
        """Return the message. place: returns the file and line for an object and its refusal, if it has them."""
        lines = [place(thing, error.reason) + refusal(thing, error) for thing, error in self._refusals]
        return "\n".join(line.replace(objects.FIX_THE_SOURCE, "Correct it, and run this again.") for line in lines)


def served_apis(api: Api) -> frozenset[str]:
    """Return the groups and kinds that the API serves, as Helm names them. One request lists those of all groups."""
    accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList"
    found = set()
    for group in (item for root in ("/api", "/apis") for item in (api.get(root, accept) or {}).get("items", ())):
        for version in group["versions"]:
            name = "/".join(filter(None, [group["metadata"].get("name"), version["version"]]))
            kinds = (resource.get("responseKind", {}).get("kind") for resource in version.get("resources", ()))
            found |= {name, *(f"{name}/{kind}" for kind in kinds if kind)}
    return frozenset(found)


class Cluster:
    """notes: what the user should know about this run."""

    def __init__(self, api: Api, check: bool) -> None:
        self.api, self.check, self.objects = api, check, ObjectSet(api, "", check)
        self.outcome = self.objects.outcome
        self.notes: list[str] = []
        self._apis: frozenset[str] = frozenset()

    @property
    def apis(self) -> frozenset[str]:
        """The groups and kinds that the API serves."""
        self._apis = self._apis or served_apis(self.api)
        return self._apis

    def forget_apis(self) -> None:
        """Ask for them again, because CRDs may have changed."""
        self._apis = frozenset()

    @property
    def changes(self) -> int:
        """How many changes this run has made."""
        return 0 if self.check else len(self.outcome.created) + len(self.outcome.updated) + len(self.outcome.removed)

    def serves(self, thing: Object) -> bool:
        """Return whether the API serves an object's kind in its version."""
        return f"{thing['apiVersion']}/{thing['kind']}" in self.apis

    def served(self, thing: Object) -> Object:
        """Return an object with another apiVersion, if the API only serves its kind in that."""
        other = "" if self.serves(thing) else plan.served_version(*objects.key(thing)[:2], self.apis)
        return {**thing, "apiVersion": other} if other else thing

    def update(self, live: Object, change: Callable[[Object], Object]) -> Object:
        """Change a stored object as a whole, and return the result. Raises ApiError."""
        return Write(self.api, self.path(live), objects.FIELD_MANAGER, self.check).update(live, change)

    def placed(self, things: Iterable[Object], namespace: str) -> list[Object]:
        """Return the objects with this namespace where they need one and name none."""
        return [plan.placed(thing, self.objects.discovery.resource(thing), namespace) for thing in things]

    def path(self, thing: Object) -> str:
        """Return the path of an object, or nothing if the API does not serve its kind."""
        return self.objects.discovery.path(thing)

    def live(self, thing: Object) -> Object | None:
        """Return an object as it is stored. Raises ApiError."""
        return self.api.get(path) if (path := self.path(thing)) else None

    def existing(self, things: Iterable[Object]) -> dict[objects.Key, Object]:
        """Return those of these objects that exist, as they are stored. Raises PlainkubeError."""
        return {objects.key(live): live for live in self.objects.in_parallel(self.live, things) if live}

    def listed(self, resource: Resource, selector: str) -> list[Object]:
        """Return the metadata of the objects with some labels, none if the API does not serve their kind."""
        try:
            return list(self.api.list_metadata(resource.path(), labelSelector=selector))
        except ApiError as error:
            if error.status != 404:
                raise
        return []

    def objection(self, thing: Object) -> tuple[int, str]:
        """Return the status and the reason with which the API would refuse an object. Writes nothing."""
        query = {"fieldManager": objects.FIELD_MANAGER, "force": "true", "dryRun": "All"}
        path = self.path(thing)
        status, answer = self.api.ask_once("patch", path, without_nulls(thing), **query) if path else (404, {})
        return status, str(answer.get("message", "")) if status >= 400 else ""

    def note_change(self, before: Object | None, after: Object) -> None:
        """Add an object to the outcome."""
        if before is None:
            self.outcome.created.append(after)
        elif content(before) != content(after):
            self.outcome.updated.append((before, after))

    def apply(self, things: Sequence[Object]) -> None:
        """Apply objects in parallel. Raises PlainkubeError."""
        if refusals := self.offer(things):
            raise Refused(refusals)

    def offer(self, things: Sequence[Object]) -> list[Refusal]:
        """Apply objects in parallel, and return those that the API refuses. Raises PlainkubeError if it is silent."""
        refusals = []
        for thing, answer in zip(things, self.api.in_parallel(self._apply_one, things), strict=True):
            if isinstance(answer, Unreachable):
                raise PlainkubeError(refusal(thing, answer))
            if isinstance(answer, ApiError):
                refusals.append(Refusal(thing, answer))
            else:
                self.note_change(*answer)
                self.objects.wait_for_definitions([answer[1]])
                if thing["kind"] == "CustomResourceDefinition" and not self.check:
                    wait_for(partial(self._is_announced_wrongly, answer[1]), ESTABLISHED_SECONDS, 0.2)
        return refusals

    def _is_announced_wrongly(self, definition: Object) -> bool:
        """Return whether the API's list of kinds, which Helm reads, still differs from a CRD."""
        spec = definition["spec"]
        names = {f"{spec['group']}/{one['name']}/{spec['names']['kind']}": one["served"] for one in spec["versions"]}
        kind = {name for name in self.apis if name.split("/")[::2] == [spec["group"], spec["names"]["kind"]]}
        if is_wrong := kind != {name for name, is_served in names.items() if is_served}:
            self.forget_apis()
        return is_wrong

    def _apply_one(self, thing: Object) -> tuple[Object | None, Object]:
        path, before = self.path(thing), self.live(thing)

        def write() -> Object:
            if not path:
                reason = f"the API does not know the kind {thing['kind']} of {thing['apiVersion']}"
                raise ApiError(Request("patch", title(thing)), reason, 404)
            return Write(self.api, path, objects.FIELD_MANAGER, self.check).make(thing, before)

        return apply_one(thing, before, self.check, write)
