# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A temporary namespace for a test. Its content is removed after the test, or by itself if the run was killed."""

from __future__ import annotations

import itertools
import re
from collections.abc import Mapping, Sequence
from typing import Any

from .._base.errors import PlainkubeError
from .._base.present import present
from .api import RESOURCES, Api, ApiError

FIELD_MANAGER = "plainkube"
# The label that identifies these namespaces, so that no other one is ever removed.
MARK = {"app.kubernetes.io/managed-by": "plainkube", "app.kubernetes.io/name": "probe"}
# Longer than any test takes.
LIFETIME_SECONDS = 1800
UNAVAILABLE_API = "NamespaceDeletionDiscoveryFailure"

Object = dict[str, Any]


def expiry(namespace: str, image: str, seconds: int) -> Object:
    """Return a Job without pods. When its time is over, the API server removes it with everything that it owns."""
    container = {"name": "none", "image": image}
    return {
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": {"name": "expiry", "namespace": namespace},
        "spec": {
            "parallelism": 0,
            "activeDeadlineSeconds": seconds,
            "ttlSecondsAfterFinished": 0,
            "template": {"spec": {"restartPolicy": "Never", "containers": [container]}},
        },
    }


def owned_by(job: Mapping[str, Any], things: Sequence[Object]) -> list[Object]:
    """Return the objects with the Job as their owner, so that they are removed with it. job: as the API returned it."""
    owner = {"apiVersion": "batch/v1", "kind": "Job", "name": job["metadata"]["name"], "uid": job["metadata"]["uid"]}
    return [{**thing, "metadata": {**thing["metadata"], "ownerReferences": [owner]}} for thing in things]


def obstacles(namespace: Mapping[str, Any]) -> dict[str, str]:
    """Return what keeps a deleted namespace from going: the message of each condition, by its type."""
    conditions = namespace.get("status", {}).get("conditions") or ()
    return {item["type"]: item.get("message", "") for item in conditions if item["status"] == "True"}


def _is_expendable(namespace: Mapping[str, Any]) -> bool:
    metadata = namespace["metadata"]
    return "deletionTimestamp" in metadata or MARK.items() <= (metadata.get("labels") or {}).items()


class ScratchNamespace:
    """A temporary namespace in a cluster.

    While an aggregated API such as metrics-server is down, deleted namespaces are emptied but keep their names. The
    next one is then called NAME-next-1, and so on. At most one of them is not deleted.
    """

    def __init__(self, api: Api, name: str) -> None:
        self.api = api
        self.first_name = name
        self.name = name
        self.job: Object = {}

    def _all(self) -> dict[str, Object]:
        """Return the temporary namespaces of this name and its successors, also deleted ones, by name."""
        found = filter(_is_expendable, self.api.list(RESOURCES["Namespace"].path()))
        ours = re.compile(rf"{re.escape(self.first_name)}(-next-\d+)?")
        return {item["metadata"]["name"]: item for item in found if ours.fullmatch(item["metadata"]["name"])}

    def _in_use(self) -> list[Object]:
        return [item["metadata"] for item in self._all().values() if not item["metadata"].get("deletionTimestamp")]

    def find(self) -> None:
        """Take the name of the namespace that an earlier task has made, if there is one."""
        self.name = next((metadata["name"] for metadata in self._in_use()), self.first_name)

    def uid(self) -> str:
        """Return the UID of the namespace, or an empty string if it does not exist or is being deleted."""
        found = self.api.get(RESOURCES["Namespace"].path(name=self.name))
        return "" if found is None or found["metadata"].get("deletionTimestamp") else str(found["metadata"]["uid"])

    def remove(self) -> None:
        """Delete the namespace with its content. The API server completes this in the background.

        Raises PlainkubeError for a namespace that was not created as a temporary one.
        """
        self._refuse_foreign(self.first_name)
        for metadata in self._in_use():
            self.api.delete({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": metadata["name"]}})

    def vacate(self) -> list[str]:
        """Remove what earlier runs have left, and take a free name. Returns what must be waited for before make()."""
        self.remove()
        left = self._all()
        names = itertools.chain([self.first_name], (f"{self.first_name}-next-{n}" for n in itertools.count(1)))
        waiting = {name: obstacles(item) for name, item in left.items() if UNAVAILABLE_API not in obstacles(item)}
        self.name = next(iter(waiting), None) or next(name for name in names if name not in left)
        self._refuse_foreign(self.name)
        return [
            ": ".join([f"namespace {name} of an earlier run is still being removed", *reasons.values()])
            for name, reasons in waiting.items()
        ]

    def _refuse_foreign(self, name: str) -> None:
        found = self.api.get(RESOURCES["Namespace"].path(name=name))
        if found and not _is_expendable(found):
            raise PlainkubeError(
                f"namespace {name} exists, but was not created for this test, which would delete it with its "
                "content: choose another name"
            )

    def make(self, image: str, lifetime: int = LIFETIME_SECONDS, labels: Mapping[str, str] | None = None) -> str:
        """Create the namespace and the Job that ends it, and return the namespace's UID. Raises ApiError."""
        namespace = {
            "apiVersion": "v1",
            "kind": "Namespace",
            "metadata": {"name": self.name, "labels": {**(labels or {}), **MARK}},
        }
        made, _changed = self.api.apply(namespace, FIELD_MANAGER)
        self.job, _changed = self.api.apply(expiry(self.name, image, lifetime), FIELD_MANAGER)
        return str(made["metadata"]["uid"])

    def fill(self, things: Sequence[Object]) -> None:
        """Create objects in the namespace that are removed with it. Raises the first ApiError."""
        # An earlier call may have created the namespace.
        job = self.job or present(self.api.get(RESOURCES["Job"].path(self.name, "expiry")))
        for answer in self.api.apply_all(owned_by(job, things), FIELD_MANAGER):
            if isinstance(answer, ApiError):
                raise answer
