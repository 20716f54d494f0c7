# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes objects of another cluster as they were there, with their owners and field managers."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.present import present
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Api, ApiError, Object, Request, Unreachable, title
from ...module_utils._kubernetes.kinds import Discovery
from ...module_utils._kubernetes.listing import Listing, everything
from .._api import objects
from .._api.object_set import ESTABLISHED_SECONDS
from . import holding, plan, portable
from .portable import COPY, MANAGER

# Controllers write new objects too, so an update can be out of date.
TRIES = 8
PAUSE_SECONDS = 0.2


def listing(api: Api) -> Listing:
    """Return the objects of a cluster. Raises PlainkubeError."""

    def get(path: str) -> Object:
        status, answer = api.ask("list", path)
        if status != 200:
            raise PlainkubeError(f"{api.url}: {answer.get('message')}")
        return answer

    return everything(get)


class Writer:
    """changes: what it has done to each object. problems: what the API has refused."""

    def __init__(self, api: Api) -> None:
        self._api, self._kinds = api, Discovery(api)
        self.changes: list[tuple[str, str]] = []
        self.problems: list[str] = []

    def each(self, work: Callable[[Object], str], things: Sequence[Object]) -> None:
        """Do the work for all objects, even if some fail. Raises Unreachable."""
        for thing, answer in zip(things, self._api.in_parallel(work, things), strict=True):
            name = title(holding.released(thing))
            if isinstance(answer, Unreachable):
                raise answer
            if isinstance(answer, ApiError):
                self.problems.append(f"{name}: {answer.reason}")
            elif answer:
                self.changes.append((name, answer))

    def create(self, thing: Object) -> str:
        """Create an object unless it exists. Raises ApiError."""
        return "" if self._api.get(self._path(thing)) else self.copy(thing)

    def copy(self, thing: Object) -> str:
        """Create or replace an object, and return which of the two. Raises ApiError."""
        path, wanted = self._path(thing), self._complete(thing)
        for _attempt in range(TRIES):
            live = self._api.get(path)
            if live and not plan.may_replace(live):
                return ""
            status, answer = self._update(live, wanted) if live else self._create(wanted)
            if status != 409:
                break
        if status in (200, 201) and portable.cleaned(answer).get("status") != thing.get("status"):
            body = {**answer, "status": thing.get("status")}
            status, answer = self._api.ask("update", f"{path}/status", body, fieldManager=MANAGER)
        if status not in (200, 201):
            raise _refusal(thing, answer)
        version = self._restore_managers(thing, answer)["metadata"]["resourceVersion"]
        if thing["kind"] == "CustomResourceDefinition":
            wait_for(lambda: objects.missing_service(self._api.get(path) or {}), ESTABLISHED_SECONDS, PAUSE_SECONDS)
        return "new" if not live else "changed" if version != live["metadata"]["resourceVersion"] else ""

    def delete(self, thing: Object) -> str:
        """Delete an object that was read. Raises ApiError."""
        return "removed" if self._api.delete(objects.identity(thing), path=self._path(thing)) else ""

    def _path(self, thing: Object, name: str | None = None) -> str:
        resource, metadata = self._kinds.resource(thing), thing["metadata"]
        if resource is None:
            raise _refusal(thing, {"message": f"the API does not serve {thing['kind']} of {thing['apiVersion']}"})
        return resource.path(metadata.get("namespace", ""), metadata["name"] if name is None else name)

    def _complete(self, thing: Object) -> Object:
        """Return an object with the label of copies, and with the UIDs that its owners have here."""
        labels = {**portable.labels(thing), COPY: portable.digest(thing)}
        metadata = {**portable.without_managers(thing)["metadata"], "labels": labels}
        references = []
        for owner in metadata.get("ownerReferences", ()):
            found = self._api.get(self._path({**owner, "metadata": metadata}, owner["name"]))
            if found is None:
                raise _refusal(thing, {"message": f"its owner {owner['kind']} {owner['name']} is missing"})
            references.append({**owner, "uid": found["metadata"]["uid"]})
        return {**thing, "metadata": {**metadata, "ownerReferences": references}}

    def _create(self, thing: Object, **query: str) -> tuple[int, Object]:
        return self._api.ask("create", self._path(thing, ""), thing, fieldManager=MANAGER, **query)

    def _update(self, live: Object, thing: Object) -> tuple[int, Object]:
        """Update an object, or delete and create it if only its immutable fields are in the way."""
        own = {name: value for name, value in live["metadata"].items() if name in ("resourceVersion", "finalizers")}
        path, body = self._path(thing), {**thing, "metadata": {**thing["metadata"], **own}}
        status, answer = self._api.ask("update", path, body, fieldManager=MANAGER)
        holds_more = thing["kind"] in objects.FIRST or plan.has_data(live)
        # The API only reports that the name is taken if the object is valid.
        if status != 422 or holds_more or self._create(thing, dryRun="All")[0] != 409:
            return status, answer
        self.delete(live)
        wait_for(lambda: self._api.get(path), ESTABLISHED_SECONDS, PAUSE_SECONDS)
        return self._create(thing)

    def _restore_managers(self, thing: Object, live: Object) -> Object:
        """Give the fields back to those who manage them in the other cluster, or their next apply could remove none."""
        wanted, path = portable.managers(thing), self._path(thing)
        for _attempt in range(TRIES if wanted else 0):
            of_status = [
                entry for entry in live["metadata"].get("managedFields", ()) if entry.get("subresource") == "status"
            ]
            body = {**live, "metadata": {**live["metadata"], "managedFields": [*wanted, *of_status]}}
            status, answer = self._api.ask("update", path, body, fieldManager=MANAGER)
            if status == 200:
                return answer
            if status != 409:
                break
            live = present(self._api.get(path))
        if wanted:
            raise _refusal(thing, answer)
        return live


def _refusal(thing: Object, answer: Object) -> ApiError:
    return ApiError(Request("write", title(thing)), str(answer.get("message")))
