# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The revisions of a release, which Helm stores as Secrets.

Two things that Helm has no command for are done here: ending the operation of a process that was killed, and hiding
objects from Helm, so that it does not delete them. Hidden objects are comments in the stored manifest. Nothing is lost
if a run ends before it has shown them again, and this file reads them as if they were not hidden.
"""

from __future__ import annotations

import base64
import gzip
import json
import re
from collections.abc import Collection, Iterable
from datetime import UTC, datetime
from functools import cached_property

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.present import present
from ...module_utils._base.waiting import attempts
from ...module_utils._kubernetes.api import RESOURCES, Object
from .._api import objects
from .._api.object_set import POLL_SECONDS
from . import fields, helm
from .cluster import Cluster

DEPLOYED, FAILED, UNINSTALLED = "deployed", "failed", "uninstalled"
SUCCEEDED = (DEPLOYED, "superseded")
HIDDEN = "#plainkube: "
# A comment ends at each of YAML's line breaks, which a text can contain.
LINE_START = r"(?<![^\n\r\x85\u2028\u2029])"


class Revision:
    """One revision. Its content is read when it is first needed. began, ended: by the clock of the API server."""

    def __init__(self, cluster: Cluster, metadata: Object) -> None:
        self._cluster, self._namespace = cluster, metadata["namespace"]
        self._path = RESOURCES["Secret"].path(self._namespace, metadata["name"])
        self.labels: dict[str, str] = metadata["labels"]
        self.number, self.status = int(self.labels["version"]), self.labels["status"]
        self.began: str = metadata["creationTimestamp"]
        self.ended: str = max([self.began, *(entry.get("time", "") for entry in metadata.get("managedFields", ()))])

    @cached_property
    def content(self) -> Object:
        """What helm status prints as JSON."""
        return _unpacked(present(self._cluster.api.get(self._path)))

    @cached_property
    def _manifest(self) -> str:
        return re.sub(LINE_START + HIDDEN, "", self.content.get("manifest", ""))

    @cached_property
    def _parts(self) -> list[tuple[str, list[Object]]]:
        return list(helm.parts(self._manifest))

    def _placed(self, things: Iterable[Object]) -> list[Object]:
        return self._cluster.placed(map(self._cluster.served, things), self._namespace)

    @property
    def things(self) -> list[Object]:
        """Its objects, without hooks, in versions that the API serves."""
        return self._placed(thing for _text, things in self._parts for thing in things)

    @cached_property
    def hooks(self) -> list[Object]:
        """The objects of its hooks."""
        return self._placed(hooks_of(self.content))

    @property
    def chart(self) -> str:
        """The name and version of its chart."""
        return "{name} {version}".format_map(self.content["chart"]["metadata"])

    @property
    def is_readable(self) -> bool:
        """Whether the API serves all versions in its manifest. Otherwise, Helm can neither upgrade nor uninstall it."""
        return all(self._cluster.serves(thing) for _text, things in self._parts for thing in things)

    @property
    def lacks_installation_hooks(self) -> bool:
        """Whether an installation has ended before its hooks had succeeded."""
        return any(
            {"pre-install", "post-install"} & set(hook.get("events", ()))
            and hook.get("last_run", {}).get("phase") != "Succeeded"
            for hook in self.content.get("hooks", ())
        )

    def has_definition(self, name: str) -> bool:
        """Return whether the crds/ of its chart name a CRD. Helm does not store those of subcharts."""
        files = (one["data"] for one in self.content["chart"].get("files") or () if one["name"].startswith("crds/"))
        return any(name.encode() in base64.b64decode(data or "") for data in files)

    def show(self, keys: Collection[objects.Key]) -> None:
        """Let Helm only see these objects, and only if it can read them."""

        def is_shown(things: list[Object]) -> bool:
            return all(map(self._cluster.serves, things)) and all(objects.key(x) in keys for x in self._placed(things))

        hidden = {text for text, things in self._parts if not is_shown(things)}
        self._store_manifest(
            "".join(
                re.sub(f"{LINE_START}(?=.)", HIDDEN, text) if text in hidden or f"{text}\n" in hidden else text
                for text in re.split(f"(?m)({helm.BETWEEN})", self._manifest)
            )
        )

    def show_all(self) -> None:
        """Give it its whole manifest again."""
        self._store_manifest(self._manifest)

    def _store_manifest(self, manifest: str) -> None:
        if manifest != self.content.get("manifest", ""):
            self._store({"manifest": manifest})

    def mark_failed(self, description: str) -> None:
        """Record that it has failed."""
        self.status = FAILED
        self._store({"info": {"status": FAILED, "description": description}})

    def _store(self, changes: Object) -> None:
        # Helm may have changed its status since it was read, or have deleted it as too old.
        if self._cluster.check or not (secret := self._cluster.api.get(self._path)):
            return
        self.content = fields.merged(_unpacked(secret), changes)
        packed = base64.b64encode(base64.b64encode(gzip.compress(json.dumps(self.content).encode()))).decode()
        new = {"metadata": {"labels": {"status": self.content["info"]["status"]}}, "data": {"release": packed}}
        status, answer = self._cluster.api.ask(
            "update", self._path, fields.merged(secret, new), fieldManager=fields.HELM
        )
        if status != 200:
            raise PlainkubeError(f"revision {self.number} of its release cannot be stored: {answer.get('message')}")


def _unpacked(secret: Object) -> Object:
    return dict(json.loads(gzip.decompress(base64.b64decode(base64.b64decode(secret["data"]["release"])))))


def hooks_of(content: Object) -> list[Object]:
    """Return the objects of a revision's hooks."""
    return [thing for hook in content.get("hooks", ()) for thing in helm.objects_of(hook["manifest"])]


def read(cluster: Cluster, namespace: str, name: str, first: int = 0) -> list[Revision]:
    """Return the revisions from the last one that has succeeded, oldest first. All may have objects in the cluster.

    first: the number of an earlier one to begin with.
    """
    listed = cluster.api.list_metadata(RESOURCES["Secret"].path(namespace), labelSelector=f"owner=helm,name={name}")
    found: list[Revision] = []
    for revision in sorted((Revision(cluster, one["metadata"]) for one in listed), key=lambda one: one.number):
        if revision.status == UNINSTALLED or (revision.status in SUCCEEDED and not 0 < first < revision.number):
            found.clear()
        if revision.status != UNINSTALLED:
            found.append(revision)
    return found


def is_pending(revisions: list[Revision]) -> bool:
    """Return whether a process of Helm is at work, or was killed."""
    return bool(revisions) and revisions[-1].status not in (*SUCCEEDED, FAILED)


def _age(revision: Revision) -> float:
    return (datetime.now(UTC) - datetime.fromisoformat(revision.began)).total_seconds()


def settled(cluster: Cluster, namespace: str, name: str, seconds: int) -> list[Revision]:
    """Like read(), when Helm has finished. An operation that is older than seconds is marked as failed."""
    for last in attempts(0 if cluster.check else seconds, POLL_SECONDS):
        found = read(cluster, namespace, name)
        if is_pending(found) and (last or _age(found[-1]) > seconds):
            found[-1].mark_failed("Interrupted")
        if not is_pending(found):
            break
    return found
