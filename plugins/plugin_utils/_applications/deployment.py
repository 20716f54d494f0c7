# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies the applications in their order, and then prunes what none of them has any more."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import partial

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    RESOURCES,
    Api,
    Object,
    Resource,
    path_of,
    title,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import POLL_SECONDS, ObjectSet, Outcome
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.owners import claims_by_owner
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import plan
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.rendering import (
    Application,
    Capabilities,
    Files,
    doubts,
    rendered,
)

# The kinds of objects that applications have had. Without it, every kind in the cluster would have to be searched.
RECORD = {
    "apiVersion": "v1",
    "kind": "ConfigMap",
    "metadata": {"name": "plainkube-applications", "namespace": "kube-system"},
}

Kinds = dict[str, Resource]


@contextmanager
def about(application: Application) -> Iterator[None]:
    """Name the application in errors."""
    try:
        yield
    except PlainkubeError as error:
        raise PlainkubeError(f"Application {application['name']}: {error}") from error


def apis_defined_by(things: Sequence[Object]) -> set[str]:
    """Return what these CustomResourceDefinitions add to a chart's capabilities."""
    return {name for api, kind in objects.resources_of(things) for name in (api, f"{api}/{kind}")}


def render_all(applications: Sequence[Application], files: Files, capabilities: Capabilities) -> list[list[Object]]:
    """Return the objects of each application. A chart knows the kinds that earlier applications define."""
    found = []
    for application in applications:
        with about(application):
            found.append(rendered(application, files, capabilities))
        capabilities = capabilities._replace(apis=capabilities.apis | apis_defined_by(found[-1]))
    return found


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


class Deployment:
    """One run over all applications. kept: what it has not pruned, and why."""

    def __init__(self, api: Api, files: Files, check: bool) -> None:
        self._api, self._files, self._check = api, files, check
        self._set = ObjectSet(api, "", check)
        self._kinds: Kinds = {}
        self.kept: list[str] = []

    def converge(self, applications: Sequence[Application], contents: Sequence[list[Object]]) -> Outcome:
        """Apply, wait and prune. contents: the objects of each application. Raises PlainkubeError."""
        defined = objects.resources_of(thing for things in contents for thing in things)
        steps = {}
        for application, things in zip(applications, contents):
            with about(application):
                namespace = application["namespace"]
                placed = [plan.placed(thing, self._resource(thing, defined), namespace) for thing in things]
                steps[application["name"]] = plan.steps(placed, application["name"], namespace)
        wanted = {name: [thing for step in own for thing in step] for name, own in steps.items()}
        recorded = self._recorded()
        searched = {**recorded, **self._kinds}
        live = self._labelled(searched)
        keys = {objects.key(thing) for things in wanted.values() for thing in things}
        unwanted = [thing for thing in live if _is_ours(thing) and objects.key(thing) not in keys]
        deleted = self._deletable(unwanted)
        if refusals := [*plan.conflicts(wanted, live), *self._doubts(applications, deleted)]:
            raise PlainkubeError("\n".join(["No application was changed.", *refusals]))
        copies = {objects.key(thing) for thing in live if objects.TWIN_COPY in thing["metadata"]["labels"]}
        # First, so that the next run finds what an interrupted one has created.
        self._record(searched, recorded)
        for application in applications:
            with about(application):
                for step in steps[application["name"]]:
                    things = [plan.adopted(thing) if objects.key(thing) in copies else thing for thing in step]
                    self._apply(things, application["deadline"])
        # A claim may have got its owner meanwhile.
        deleted = self._deletable(deleted)
        self._prune(deleted, searched)
        left = {_kind_of(thing): searched[_kind_of(thing)] for thing in unwanted if thing not in deleted}
        self._record({**left, **self._kinds}, searched)
        return self._set.outcome

    def _deletable(self, unwanted: Sequence[Object]) -> list[Object]:
        """Return those of these objects that may be deleted, and note why the others stay."""
        inherited = Counter(plan.application_of(thing) for thing in unwanted if plan.is_inherited(thing))
        self.kept += [
            f"Application {name}: this former twin keeps {number_of(count, 'recovered object')} that the inventory "
            f"does not have. Add to plainkube_applications what you need, and delete the rest with kubectl. Labels: "
            f"{objects.PART_OF}={plan.PREFIX}{name},{objects.TWIN_COPY},!{plan.ADOPTED}"
            for name, count in sorted(inherited.items())
        ]
        own, found = [thing for thing in unwanted if not plan.is_inherited(thing)], []
        listed = self._api.list_metadata(RESOURCES["PersistentVolumeClaim"].path()) if own else ()
        claims = claims_by_owner(listed, self._owner)
        for thing in own:
            if reason := plan.reason_to_keep(thing, claims):
                self.kept.append(f"{title(thing)} is in no application, but stays: {reason}. Delete it with kubectl.")
            else:
                found.append(thing)
        return found

    def _owner(self, reference: Object, namespace: str) -> Object | None:
        resource = self._set.resource(reference)
        return self._api.get(resource.path(namespace, reference["name"])) if resource else None

    def _doubts(self, applications: Sequence[Application], deleted: Sequence[Object]) -> Iterator[str]:
        for application in applications:
            if leaving := [thing for thing in deleted if plan.application_of(thing) == application["name"]]:
                yield from doubts(application, self._files, leaving)

    def _resource(self, thing: Object, defined: Mapping[tuple[str, str], Resource]) -> Resource | None:
        resource = defined.get((thing["apiVersion"], thing["kind"])) or self._set.resource(thing)
        if resource and thing["kind"] not in objects.SHARED:
            self._kinds[_kind_of(thing)] = resource
        return resource

    def _recorded(self) -> Kinds:
        stored = json.loads(((self._api.get(path_of(RECORD)) or {}).get("data") or {}).get("kinds", "{}"))
        return {kind: Resource(kind.rpartition("/")[0], *rest) for kind, rest in stored.items()}

    def _record(self, kinds: Kinds, before: Kinds) -> None:
        if kinds != before and not self._check:
            stored = {kind: [resource.plural, resource.namespaced] for kind, resource in sorted(kinds.items())}
            self._api.apply({**RECORD, "data": {"kinds": json.dumps(stored)}}, objects.FIELD_MANAGER, force=True)

    def _labelled(self, kinds: Kinds) -> list[Object]:
        """Return the metadata of the objects of these kinds that belong to any set."""
        served = {kind: resource for kind, resource in kinds.items() if self._set.resource(_object_of(kind))}
        return [
            {**_object_of(kind), "metadata": thing["metadata"]}
            for kind, resource in served.items()
            for thing in self._api.list_metadata(resource.path(), labelSelector=objects.PART_OF)
        ]

    def _apply(self, step: list[Object], deadline: int) -> None:
        jobs = list(filter(plan.is_job, step))
        for job in jobs:
            live = self._api.get(path_of(job))
            if live and plan.must_run_again(job, live):
                self._api.delete(objects.identity(live), dry_run=self._check)
                if self._check:
                    self._set.outcome.created.append(job)
                    step = [thing for thing in step if thing is not job]
        self._set.converge(step, deadline)
        for job in jobs if deadline and not self._check else ():
            if missing := wait_for(partial(self._unfinished, job), deadline, POLL_SECONDS):
                command = objects.describe_command(job)
                raise PlainkubeError(f"{title(job)}: {missing} after {deadline} s. To see why, run: {command}")

    def _unfinished(self, job: Object) -> str:
        return plan.unfinished(self._api.get(path_of(job)) or job)

    def _prune(self, unwanted: Sequence[Object], kinds: Kinds) -> None:
        # Custom resources go first: their finalizers need the controller that may be removed too.
        custom = [thing for thing in unwanted if thing["kind"] not in RESOURCES]
        phases = objects.in_phases(thing for thing in unwanted if thing["kind"] in RESOURCES)
        for thing in [*custom, *(thing for phase in reversed(phases) for thing in phase)]:
            resource, metadata = kinds[_kind_of(thing)], thing["metadata"]
            path = resource.path(metadata.get("namespace", ""), metadata["name"])
            if "deletionTimestamp" not in metadata and self._api.delete(
                objects.identity(thing), self._check, path=path
            ):
                self._set.outcome.removed.append(thing)


def _is_ours(thing: Object) -> bool:
    label = thing["metadata"]["labels"][objects.PART_OF]
    return bool(label.startswith(plan.PREFIX)) and objects.is_part_of(thing, label)


def _kind_of(thing: Object) -> str:
    return f"{thing['apiVersion']}/{thing['kind']}"


def _object_of(kind: str) -> Object:
    api_version, _slash, name = kind.rpartition("/")
    return {"apiVersion": api_version, "kind": name}
