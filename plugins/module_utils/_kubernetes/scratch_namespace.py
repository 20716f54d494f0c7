# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A temporary namespace for a test. Its content is removed after the test, or by itself if the run was killed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api, ApiError

FIELD_MANAGER = "plainkube"
# The label that identifies these namespaces, so that no other one is ever removed.
MARK = {"app.kubernetes.io/managed-by": "plainkube", "app.kubernetes.io/name": "probe"}
# Longer than any test takes.
LIFETIME_SECONDS = 1800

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


class ScratchNamespace:
    """A temporary namespace in a cluster."""

    def __init__(self, api: Api, name: str) -> None:
        self.api = api
        self.name = name
        self.job: Object = {}

    def uid(self) -> str:
        """Return the UID of the namespace, or an empty string if it does not exist or is being deleted."""
        found = self.api.get(RESOURCES["Namespace"].path(name=self.name))
        return "" if found is None or found["metadata"].get("deletionTimestamp") else str(found["metadata"]["uid"])

    def remove(self) -> bool:
        """Delete the namespace with its content. Returns whether it still exists; the API server deletes in the
        background.

        Raises PlainkubeError for a namespace that was not created as a temporary one.
        """
        found = self.api.get(RESOURCES["Namespace"].path(name=self.name))
        if found is None:
            return False
        if not MARK.items() <= (found["metadata"].get("labels") or {}).items():
            raise PlainkubeError(
                f"namespace {self.name} exists, but was not created for this test, which would delete it with its "
                "content: choose another name"
            )
        if not found["metadata"].get("deletionTimestamp"):
            self.api.delete({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": self.name}})
        return True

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
