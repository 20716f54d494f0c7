# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who else has an object: another Helm release, Flux or Argo CD. The marks of an owner that is gone do not count."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cache
from typing import NamedTuple

from ...module_utils._kubernetes.api import Object, Resource
from .._api.objects import Key, key
from . import fields, history, plan
from .cluster import Cluster

FLUX = frozendict({"helm.toolkit.fluxcd.io": "HelmRelease", "kustomize.toolkit.fluxcd.io": "Kustomization"})
ARGO, TRACKING = "argoproj.io", "argocd.argoproj.io/tracking-id"


class GitOpsOwner(NamedTuple):
    """A custom resource of a GitOps controller. Without a namespace, it can be in any."""

    program: str
    group: str
    kind: str
    namespace: str
    name: str


def gitops_owners(live: Object) -> Iterator[GitOpsOwner]:
    """Yield the resources of Flux and Argo CD that a stored object names as its owner."""
    labels, (group, kind, _namespace, name) = live["metadata"].get("labels") or {}, key(live)
    for flux, owner in FLUX.items():
        if f"{flux}/name" in labels:
            yield GitOpsOwner("Flux", flux, owner, labels.get(f"{flux}/namespace", ""), labels[f"{flux}/name"])
    application, _colon, tracked = plan.annotations_of(live).get(TRACKING, "").partition(":")
    # Operators copy the annotation to what they create, so it names its object.
    if not (tracked.startswith(f"{group}/{kind}:") and tracked.endswith(f"/{name}")):
        is_synced = any(str(entry.get("manager")).startswith("argocd") for entry in fields.entries(live))
        application = labels.get("app.kubernetes.io/instance", "") if is_synced else ""
    if application:
        namespace, _underscore, name = application.rpartition("_")
        yield GitOpsOwner("Argo CD", ARGO, "Application", namespace, name)


class Owners:
    """Finds owners outside the inventory. ours: the namespace/name of each release that is or was in it."""

    def __init__(self, cluster: Cluster, ours: Collection[str]) -> None:
        self._cluster, self._ours = cluster, ours
        self._listed, self._keys_of = cache(self._list), cache(self._read_keys)

    def of(self, live: Object) -> str:
        """Return who else has a stored object, or nothing."""
        release = plan.release_of(live)
        if not (owner := self.in_git(live)) and release and release not in self._ours:
            return f"the Helm release {release}" if key(live) in self._keys_of(release) else ""
        return owner

    def in_git(self, live: Object) -> str:
        """Return the resource of Flux or Argo CD that has a stored object, or nothing."""
        for one in gitops_owners(live):
            for namespace, name in self._listed(one.group, one.kind):
                if name == one.name and one.namespace in ("", namespace):
                    return f"{one.program}'s {one.kind} {namespace}/{name}"
        return ""

    def _list(self, group: str, kind: str) -> list[tuple[str, str]]:
        version = plan.served_version(group, kind, self._cluster.apis)
        found = self._cluster.listed(Resource(version, f"{kind.lower()}s"), "") if version else []
        return [(one["metadata"]["namespace"], one["metadata"]["name"]) for one in found]

    def _read_keys(self, release: str) -> set[Key]:
        namespace, _slash, name = release.partition("/")
        return {key(thing) for revision in history.read(self._cluster, namespace, name) for thing in revision.things}
