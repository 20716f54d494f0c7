# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The revisions of a release, which Helm stores as Secrets.

Two things that Helm has no command for are done here: ending the operation of a process that was killed, and taking an
object out of a release without deleting it.
"""

from __future__ import annotations

import base64
import gzip
import json
from collections.abc import Collection
from datetime import datetime, timezone
from functools import cached_property

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Object
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import POLL_SECONDS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import fields, helm
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import Cluster

DEPLOYED, FAILED, UNINSTALLED = "deployed", "failed", "uninstalled"
SUCCEEDED = (DEPLOYED, "superseded")


class Revision:
    """One revision. Its content is read when it is first needed."""

    def __init__(self, cluster: Cluster, metadata: Object) -> None:
        self._cluster, self._namespace = cluster, metadata["namespace"]
        self._path = RESOURCES["Secret"].path(self._namespace, metadata["name"])
        self.number, self.status = int(metadata["labels"]["version"]), metadata["labels"]["status"]
        self.began = datetime.fromisoformat(metadata["creationTimestamp"])

    @cached_property
    def content(self) -> Object:
        """What helm status prints as JSON."""
        packed = present(self._cluster.api.get(self._path))["data"]["release"]
        return dict(json.loads(gzip.decompress(base64.b64decode(base64.b64decode(packed)))))

    @cached_property
    def things(self) -> list[Object]:
        """Its objects, without hooks."""
        return self._cluster.placed(helm.objects_of(self.content.get("manifest", "")), self._namespace)

    @cached_property
    def hooks(self) -> list[Object]:
        """The objects of its hooks."""
        return self._cluster.placed(hooks_of(self.content), self._namespace)

    def disown(self, keys: Collection[objects.Key]) -> None:
        """Take objects out of its manifest, so that Helm does not delete them."""
        if not any(objects.key(thing) in keys for thing in self.things):
            return
        texts = []
        for text, things in helm.parts(self.content["manifest"]):
            rest = [one for one in self._cluster.placed(things, self._namespace) if objects.key(one) not in keys]
            texts += [text] if len(rest) == len(things) else [f"# An item\n{json.dumps(one)}\n" for one in rest]
        self._store({"manifest": "---\n".join(texts)})

    def forget_hooks(self) -> None:
        """Keep Helm from running its hooks."""
        self._store({"hooks": []})

    def mark_failed(self, description: str) -> None:
        """Record that it has failed."""
        self.status = FAILED
        self._store({"info": {"status": FAILED, "description": description}})

    def _store(self, changes: Object) -> None:
        if self._cluster.check:
            return
        self.content = fields.merged(self.content, changes)
        packed = base64.b64encode(base64.b64encode(gzip.compress(json.dumps(self.content).encode()))).decode()
        new = {"metadata": {"labels": {"status": self.status}}, "data": {"release": packed}}
        secret = fields.merged(present(self._cluster.api.get(self._path)), new)
        status, answer = self._cluster.api.ask("update", self._path, secret, fieldManager=fields.HELM)
        if status != 200:
            raise PlainkubeError(f"revision {self.number} of its release cannot be stored: {answer.get('message')}")


def hooks_of(content: Object) -> list[Object]:
    """Return the objects of a revision's hooks."""
    return [thing for hook in content.get("hooks", ()) for thing in helm.objects_of(hook["manifest"])]


def read(cluster: Cluster, namespace: str, name: str) -> list[Revision]:
    """Return the revisions from the last one that has succeeded, oldest first. All may have objects in the cluster."""
    listed = cluster.api.list_metadata(RESOURCES["Secret"].path(namespace), labelSelector=f"owner=helm,name={name}")
    found: list[Revision] = []
    for revision in sorted((Revision(cluster, one["metadata"]) for one in listed), key=lambda one: one.number):
        if revision.status in (*SUCCEEDED, UNINSTALLED):
            found.clear()
        if revision.status != UNINSTALLED:
            found.append(revision)
    return found


def is_pending(revisions: list[Revision]) -> bool:
    """Return whether a process of Helm is at work, or was killed."""
    return bool(revisions) and revisions[-1].status not in (*SUCCEEDED, FAILED)


def settled(cluster: Cluster, namespace: str, name: str, seconds: int) -> list[Revision]:
    """Like read(), when Helm has finished. An operation that is older than seconds is marked as failed."""
    for last in attempts(0 if cluster.check else seconds, POLL_SECONDS):
        found = read(cluster, namespace, name)
        if is_pending(found) and (last or (datetime.now(timezone.utc) - found[-1].began).total_seconds() > seconds):
            found[-1].mark_failed("Interrupted")
        if not is_pending(found):
            break
    return found
