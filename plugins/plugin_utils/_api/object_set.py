# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads, applies and deletes the objects of a set."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import attempts
from ...module_utils._kubernetes.api import RESOURCES, Api, ApiError, NotTried, Object, Unreachable, path_of, title
from ...module_utils._kubernetes.kinds import Discovery, list_kind
from ...module_utils._kubernetes.pod_warnings import last_warning
from . import objects, pods
from .applied_fields import is_applied
from .former_objects import FORMER, Query
from .handover import Handover, RolledBack
from .objects import Key, key

# The API serves a new kind a few seconds after its definition.
ESTABLISHED_SECONDS = 60
POLL_SECONDS = 0.3


@dataclass
class Outcome:
    """What changed, or would change: each object before and after."""

    created: list[Object] = field(default_factory=list)
    updated: list[tuple[Object, Object]] = field(default_factory=list)
    removed: list[Object] = field(default_factory=list)
    unchanged: int = 0

    @property
    def changed(self) -> bool:
        """Whether any object changed."""
        return bool(self.created or self.updated or self.removed)

    @property
    def diff(self) -> list[dict[str, str]]:
        """Return one entry for each object that changed."""
        return self.diff_with(())

    def diff_with(self, shipped: Collection[str]) -> list[dict[str, str]]:
        """Return the diff, with only one line for the objects with these titles."""
        return [
            *(objects.difference(None, thing, shipped) for thing in self.created),
            *(objects.difference(before, after, shipped) for before, after in self.updated),
            *(objects.difference(thing, None) for thing in self.removed),
        ]


class ObjectSet:
    """The objects of one set in a cluster. name: empty if nothing should be labelled or removed."""

    def __init__(self, api: Api, name: str, check: bool = False) -> None:
        self._api = api
        self._name = name
        self._check = check
        self.discovery = Discovery(api)
        self.live: dict[Key, Object] = {}
        self.outcome = Outcome()

    def read(self, wanted: Sequence[Object], replaces: str) -> tuple[list[Object], list[Object]]:
        """Read the set. Return its objects that are not wanted, and those of the set that it replaces.

        Raises PlainkubeError if they cannot be removed.
        """
        self.expect(wanted)
        kept = {key(thing) for thing in wanted}
        live = self._marked(self._name)
        former = [thing for thing in ([] if live else self._former(self._name)) if key(thing) not in kept]
        replaced = self._marked(replaces) or self._former(replaces)
        self.live = {key(thing): thing for thing in live}
        obsolete = [thing for thing in live if key(thing) not in kept]
        if wanted:
            self._check_names(kept, replaces, replaced)
            self._check_classes([*obsolete, *former, *replaced])
        # Do this first: as soon as one object has the label, the next run no longer searches for old ones.
        self.remove(former)
        return obsolete, replaced

    def apply(self, things: Iterable[Object]) -> list[Object]:
        """Apply objects in the order of their dependencies, and return the results. Raises PlainkubeError."""
        applied: list[Object] = []
        for phase in objects.in_phases(things):
            now = self._apply(phase)
            self.wait_for_definitions(now)
            applied += now
        return applied

    def planned(self, things: Iterable[Object]) -> Outcome:
        """Return what apply() would change."""
        dry_run = ObjectSet(self._api, self._name, check=True)
        dry_run.live, dry_run.discovery = self.live, self.discovery
        dry_run.apply(things)
        return dry_run.outcome

    def expect(self, things: Iterable[Object]) -> None:
        """Learn the kinds that these objects define, which the API may not serve yet."""
        self.discovery.known |= objects.resources_of(things)

    def _marked(self, name: str) -> list[Object]:
        """Return the objects of a set. Without a name, nothing is searched."""
        query: dict[str, Any] = {"labelSelector": f"{objects.PART_OF}={name}"}
        found = self.find([(kind, query) for kind in objects.REMOVABLE if name])
        return [thing for thing in found if objects.is_part_of(thing, name)]

    def _former(self, name: str) -> list[Object]:
        return [thing for thing in self.find(FORMER.get(name, ())) if objects.was_ours(thing)]

    def _check_names(self, wanted: Collection[Key], name: str, replaced: Iterable[Object]) -> None:
        """Raise PlainkubeError if an object of the replaced set has the name of a wanted one."""
        if taken := [title(thing) for thing in replaced if key(thing) in wanted]:
            raise PlainkubeError(
                f"{', '.join(taken)}: {name} uses these names until all its pods have been replaced. Choose others."
            )

    def _check_classes(self, removed: Sequence[Object]) -> None:
        """Raise PlainkubeError if Ingresses would be left without an IngressClass."""
        classes = [thing["metadata"]["name"] for thing in removed if thing["kind"] == "IngressClass"]
        if not classes:
            return
        own = {key(thing) for thing in removed}
        others = [thing for thing in self.find([("Ingress", {})]) if key(thing) not in own]
        if unserved := objects.unserved(others, classes):
            raise PlainkubeError(
                f"These Ingresses would no longer be served, because the IngressClass {' and '.join(classes)} would be "
                f"removed: {', '.join(unserved)}. Give them a class that remains, or delete them."
            )

    def hand_over(self, replaced: list[Object], applied: Iterable[Object]) -> list[Object]:
        """Replace the pods of the other set. Returns what remains of it."""
        new = [thing for thing in applied if thing["kind"] == "DaemonSet"]
        if not replaced or not new:
            return replaced
        old = [thing for thing in replaced if thing["kind"] == "DaemonSet"]
        try:
            Handover(self._api, new[0]["metadata"]["namespace"]).replace(old, new)
        except RolledBack:
            # Otherwise, its IngressClass could remain the default one, which nobody serves.
            self.remove(self._marked(self._name))
            raise
        self.outcome.removed += old
        return [thing for thing in replaced if thing["kind"] != "DaemonSet"]

    def find(self, queries: Iterable[Query]) -> list[Object]:
        """Return the objects that the queries find. Kinds that this API server lacks are skipped."""

        def find(query: Query) -> list[Object]:
            kind, parameters = query
            try:
                return list(list_kind(self._api, kind, **parameters))
            except ApiError as error:
                if error.status == 404:
                    return []
                raise

        return [thing for answer in self.in_parallel(find, queries) for thing in answer]

    def remove_leftovers(self) -> None:
        """Delete the pods that an interrupted replacement has left without a DaemonSet."""
        accounts = [thing for thing in self.outcome.removed if thing["kind"] == "ServiceAccount"]
        for namespace in {thing["metadata"]["namespace"] for thing in accounts}:
            Handover(self._api, namespace).remove_leftovers()

    def _apply(self, things: Sequence[Object]) -> list[Object]:
        """Apply objects in parallel and return the results."""
        applied = []
        for thing, (before, after) in zip(things, self.in_parallel(self._apply_one, things), strict=True):
            if before is None:
                self.outcome.created.append(after)
            elif before is after:
                self.outcome.unchanged += 1
            else:
                self.outcome.updated.append((before, after))
            applied.append({**after, "apiVersion": thing["apiVersion"], "kind": thing["kind"]})
        return applied

    def _apply_one(self, thing: Object) -> tuple[Object | None, Object]:
        """Return the object before and after; the same one twice if nothing changed."""
        resource = self.discovery.resource(thing)
        if resource is None and not self._check:
            raise PlainkubeError(
                f"{title(thing)}: the API does not know the kind {thing['kind']} of {thing['apiVersion']}. "
                "Install its CustomResourceDefinition first."
            )
        if resource is None:
            return None, thing
        metadata = thing["metadata"]
        if resource.namespaced and not metadata.get("namespace"):
            thing = {**thing, "metadata": {**metadata, "namespace": "default"}}
        path = resource.path(thing["metadata"].get("namespace", ""), metadata["name"])
        before = self.live.get(key(thing)) or self._api.get(path)
        return apply_one(thing, before, self._check, lambda: self._write(thing, before, path))

    def _write(self, thing: Object, before: Object | None, path: str) -> Object:
        """Return the object as it is afterwards: before itself if nothing changed."""
        if before and is_applied(thing, before, objects.FIELD_MANAGER):
            return before
        if (
            before
            and thing["kind"] == "StorageClass"
            and thing.get("reclaimPolicy") not in (None, before["reclaimPolicy"])
        ):
            return self._replace(before, thing)
        after, word = self._api.apply(
            thing, objects.FIELD_MANAGER, force=True, dry_run=self._check, live=before or {}, path=path
        )
        return before if before and word == "unchanged" else after

    def _replace(self, before: Object, thing: Object) -> Object:
        """Create an object anew, because a field of it cannot change. The old one stays if the new one is invalid."""
        trial = {**thing, "metadata": {**thing["metadata"], "name": "plainkube-trial"}}
        self._api.apply(trial, objects.FIELD_MANAGER, dry_run=True)
        if self._check:
            return thing
        self._api.delete(objects.identity(before))
        return self._api.apply(thing, objects.FIELD_MANAGER)[0]

    def remove(self, things: Iterable[Object]) -> None:
        """Delete objects, and their dependencies last."""
        for phase in reversed(objects.in_phases(things)):

            def remove(thing: Object) -> bool:
                return self._api.delete(objects.identity(thing), dry_run=self._check)

            gone = self.in_parallel(remove, phase)
            self.outcome.removed += [thing for thing, was_there in zip(phase, gone, strict=True) if was_there]

    def wait_for_definitions(self, applied: Iterable[Object]) -> None:
        """Wait until the API serves the kinds that were just defined."""
        if not self._check:
            definitions = [thing for thing in applied if thing["kind"] == "CustomResourceDefinition"]
            self._wait(definitions, objects.missing_service, ESTABLISHED_SECONDS)

    def wait_for_pods(
        self, applied: Iterable[Object], deadline: int, missing: Callable[[Object, int], str] = objects.missing_pods
    ) -> None:
        """Wait until the workloads among these objects are ready. Raises PlainkubeError."""
        waiting = [thing for thing in applied if objects.has_pods(thing) and objects.missing_pods(thing)]
        lost = {key(thing): self.lost_pods(thing) for thing in waiting if thing["kind"] == "DaemonSet"}
        self._wait(waiting, lambda thing: missing(thing, lost.get(key(thing), 0)), deadline)

    def lost_pods(self, daemonset: Object) -> int:
        """Return how many of a DaemonSet's pods need no waiting, because their nodes are down."""
        lost = objects.lost_nodes(self._api.list(RESOURCES["Node"].path()))
        return sum(pod["spec"].get("nodeName") in lost for pod in pods.of(self._api, daemonset))

    def _wait(self, things: Iterable[Object], missing: Callable[[Object], str], seconds: int) -> None:
        """Read objects repeatedly until nothing is missing. Raises PlainkubeError after the given time."""
        things = [thing for thing in things if missing(thing)]
        for _last in attempts(seconds, POLL_SECONDS):
            fresh = [{**(self._api.get(path_of(thing)) or thing), "kind": thing["kind"]} for thing in things]
            if not (things := [thing for thing in fresh if missing(thing)]):
                return
        lines = [f"{title(thing)}: {missing(thing)} after {seconds} s" for thing in things]
        cause = last_warning(self._api, pods.of(self._api, things[0])) if things[0]["kind"] in objects.WITH_PODS else ""
        raise PlainkubeError(f"{'; '.join(lines)}.{cause} To see why, run: {objects.describe_command(things[0])}")

    def in_parallel[Item, Answer](self, work: Callable[[Item], Answer], on: Iterable[Item]) -> list[Answer]:
        """Run work on all items in parallel. Raises PlainkubeError with all errors."""
        items = list(on)
        answers = self._api.in_parallel(work, items)
        errors = [(item, answer) for item, answer in zip(items, answers, strict=True) if isinstance(answer, ApiError)]
        if errors:
            # If the server does not answer, report that once and not for each object.
            lines = [refusal(item, error) for item, error in errors if not isinstance(error, NotTried)]
            raise PlainkubeError("\n".join(dict.fromkeys(lines)))
        return [answer for answer in answers if not isinstance(answer, ApiError)]


def apply_one(
    thing: Object, before: Object | None, check: bool, write: Callable[[], Object]
) -> tuple[Object | None, Object]:
    """Call write, unless the object must be left alone. Return the object before and after. Raises ApiError."""
    if before and objects.only_has_to_exist(thing):
        return before, before
    if not before and thing["kind"] == "Node":
        # The kubelet registers the Node, which may be impossible now: the host is down, or not part of this run.
        return thing, thing
    try:
        return before, write()
    except ApiError as error:
        # In check mode, its namespace or kind may not exist yet.
        if check and error.status == 404:
            return None, thing
        raise


def refusal(item: object, error: ApiError) -> str:
    """Return which object the API refused, why, and what to do."""
    if isinstance(error, Unreachable):
        return (
            f"The API server does not answer the controller: {error.reason}. Check that the API servers are running, "
            "then run this again."
        )
    name = title(item) if isinstance(item, dict) else error.request.words
    if "failed calling webhook" in error.reason:
        return f"{name}: {error.reason.rstrip('.')}. Repair or remove this admission webhook, then run this again."
    return f"{name}: {error.reason.rstrip('.')}. {objects.remedy(error.status, error.reason)}".rstrip()
