# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Writes one of a user's objects.

Server-side apply does most of it. But it keeps fields that an earlier tool has set, and refuses some objects that
kubectl apply accepts. Those are written whole.
"""

from __future__ import annotations

import contextlib
import re
from collections.abc import Callable
from dataclasses import dataclass

from ...module_utils._kubernetes.api import Api, ApiError, Conflict, Object, request_of
from . import fields

INVALID = (400, 422)
# Items of a list with the same key, and a default that a new value excludes.
ONLY_WHOLE = re.compile("duplicate entries for key|rollingUpdate: ")
# Controllers write the object too, so an update can be out of date.
TRIES = 8


@dataclass(frozen=True)
class Write:
    """The requests for the object at a path."""

    api: Api
    path: str
    manager: str
    dry_run: bool
    # Also remove the fields that Helm has left.
    is_thorough: bool = False

    def make(self, thing: Object, live: Object | None) -> Object:
        """Make the stored object like this one, and return the result. Raises ApiError."""
        return self._repeated(lambda now: self._leniently(fields.as_stored(thing), now), live)

    def update(self, live: Object, change: Callable[[Object], Object]) -> Object:
        """Store a changed object, including its managers, and return the result. Raises ApiError."""
        return self._repeated(lambda now: self._send(change(now)) if now else live, live)

    def _repeated(self, attempt: Callable[[Object | None], Object], live: Object | None) -> Object:
        for _attempt in range(TRIES - 1):
            with contextlib.suppress(Conflict):
                return attempt(live)
            live = self.api.get(self.path)
        return attempt(live)

    def _leniently(self, thing: Object, live: Object | None) -> Object:
        try:
            return self._exactly(thing, live)
        except ApiError as error:
            if error.status in INVALID and fields.without_nulls(thing) != thing:
                return self._leniently(fields.without_nulls(thing), live)
            if not ONLY_WHOLE.search(error.reason):
                raise
        return self._whole(fields.merged(fields.without_source(live), thing, fields.UNIONS) if live else thing)

    def _exactly(self, thing: Object, live: Object | None) -> Object:
        withdrawn = fields.withdrawn_keys(thing, live, self.manager) if live else set()
        managers = {(one.get("manager"), one["operation"]) for one in fields.entries(live)} if live else set()
        if withdrawn or managers - {(self.manager, "Apply")}:
            applied = self._apply(thing, dry_run=True)
            wanted = fields.without_leftovers(applied, self.manager, self.is_thorough)
            if withdrawn:
                wanted["data"] = {name: text for name, text in wanted.get("data", {}).items() if name not in withdrawn}
            # Together with the new fields, so that there is one rollout.
            if wanted != applied:
                applied = self._unless_immutable(wanted) or applied
            if self.dry_run:
                return applied
        return self._apply(thing, self.dry_run)

    def _unless_immutable(self, thing: Object) -> Object | None:
        try:
            return self._whole(thing)
        except ApiError as error:
            if error.status not in INVALID:
                raise
        return None

    def _apply(self, thing: Object, dry_run: bool) -> Object:
        return self.api.apply(thing, self.manager, force=True, dry_run=dry_run, live={}, path=self.path)[0]

    def _whole(self, thing: Object) -> Object:
        metadata = {name: value for name, value in thing["metadata"].items() if name != "managedFields"}
        return self._send({**thing, "metadata": metadata})

    def _send(self, thing: Object) -> Object:
        verb, path = ("update", self.path) if "uid" in thing["metadata"] else ("create", self.path.rpartition("/")[0])
        query = {"fieldManager": self.manager, "fieldValidation": "Strict"} | (
            {"dryRun": "All"} if self.dry_run else {}
        )
        status, answer = self.api.ask(verb, path, thing, **query)
        if status == 409:
            raise Conflict(request_of(verb, path), str(answer.get("message")), {})
        if status not in (200, 201):
            raise ApiError(request_of(verb, path), str(answer.get("message")), status)
        return answer
