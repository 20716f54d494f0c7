# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies the applications in their order, and then prunes what none of them has any more."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import number_of
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Object
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.objects import Key, key
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import (
    applying,
    helm,
    history,
    namespaces,
    plan,
    pruning,
    releases,
    rendering,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.charts import Chart
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import Cluster, Refused
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.record import Record, kind_of, object_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import (
    Application,
    Capabilities,
    Files,
    about,
)


class Deployment:
    """One run over the applications."""

    def __init__(self, cluster: Cluster, kubeconfig: str, files: Files, kubernetes: str, is_held: bool = False) -> None:
        """is_held: the cluster is a twin, which gets its record from the other cluster."""
        self._cluster, self._files, self._kubernetes = cluster, files, kubernetes
        self._helm = helm.Connection(cluster.api, kubeconfig)
        self._record = Record(cluster.api, read_only=cluster.check or is_held)
        # By application: the objects that it has, and either what its source has or its release.
        self._wanted: dict[str, list[Object]] = {}
        self._sources: dict[str, list[Object]] = {}
        self._releases: dict[str, releases.Release] = {}
        self._live = self._labelled()

    def converge(self, applications: Sequence[Application], early: bool = False) -> None:
        """Apply, wait and prune. early: these are not all, and their pods may not run yet. Raises PlainkubeError."""
        with ExitStack() as charts:
            self._prepare(applications, charts)
            for application in applications:
                with self._about(application):
                    self._apply(application, early)
        if not early:
            self._prune()
            namespaces.remove_other_levels(self._cluster, namespaces.levels(applications))

    def _prepare(self, applications: Sequence[Application], charts: ExitStack) -> None:
        """Read and check all sources, without a change to the cluster."""
        for application in applications:
            with self._about(application):
                if self._is_release(application):
                    chart = charts.enter_context(Chart(application, self._files))
                    release = self._releases[application["name"]] = releases.Release(self._cluster, self._helm, chart)
                    self._wanted[release.name] = release.things
        plain = [one for one in applications if one["name"] not in self._releases]
        contents = rendering.render_all(plain, self._files, self._capabilities())
        declared = self._cluster.placed((one for own in contents for one in own if one["kind"] in objects.SHARED), "")
        levels = [namespaces.named(one["namespace"], one.get("pod_security", "")) for one in applications]
        namespaces.shared([*declared, *levels])
        shared = namespaces.shared(declared)
        self._cluster.objects.expect(declared)
        for application, things in zip(plain, contents, strict=True):
            with self._about(application):
                placed = self._cluster.placed(things, application["namespace"])
                self._sources[application["name"]] = [shared.get(key(thing), thing) for thing in placed]
                self._steps(application)
                applying.require_schema(self._cluster, self._wanted[application["name"]])
        self._live = self._labelled()
        if refusals := [*plan.conflicts(self._wanted, self._live), *self._doubts(plain)]:
            raise PlainkubeError("\n".join(["No application was changed.", *refusals]))

    @contextmanager
    def _about(self, application: Application) -> Iterator[None]:
        """Name the application in errors, and the file and line of a refused object."""
        with about(application["name"]):
            try:
                yield
            except Refused as error:
                raise PlainkubeError(error.located(partial(rendering.place_of, application, self._files))) from error

    def _capabilities(self) -> Capabilities:
        return Capabilities(self._kubernetes, rendering.served_apis(self._cluster.api))

    def _applied_for(self, name: str) -> list[Object]:
        return [thing for thing in self._live if plan.is_labelled(thing) and plan.application_of(thing) == name]

    def _is_release(self, application: Application) -> bool:
        wish = application.get("helm_release", True if _id(application) in self._record.releases else None)
        if not application.get("chart") or wish is False or (wish is None and self._applied_for(application["name"])):
            return False
        if helm.version() >= helm.OLDEST:
            return True
        needed = f"a release needs Helm {'.'.join(map(str, helm.OLDEST))} or newer on the controller"
        if wish:
            raise PlainkubeError(needed)
        self._cluster.notes.append(f"Application {application['name']}: its chart is only rendered, because {needed}.")
        return False

    def _steps(self, application: Application) -> list[list[Object]]:
        """Return an application's steps, with the kinds that the API serves by now, and note what it has."""
        name = application["name"]
        steps = plan.steps(self._cluster.placed(self._sources[name], application["namespace"]), name)
        self._wanted[name] = [thing for step in steps for thing in step]
        for thing in self._wanted[name]:
            if thing["kind"] not in objects.SHARED and (resource := self._cluster.objects.resource(thing)):
                self._record.kinds[kind_of(thing)] = resource
        return steps

    def _apply(self, application: Application, early: bool) -> None:
        name, home = application["name"], namespaces.named(application["namespace"])
        declared = [thing for thing in self._sources.get(name, ()) if key(thing) == key(home)]
        self._cluster.apply(declared or [home])
        if application.get("pod_security"):
            namespaces.set_level(self._cluster, application["namespace"], application["pod_security"])
        if name in self._releases:
            self._apply_release(application, early)
            return
        steps, leaving = self._steps(application), self._leaving(name)
        # First, so that the next run finds what an interrupted one has created.
        self._record.save()
        copies = {key(thing) for thing in self._live if objects.TWIN_COPY in thing["metadata"]["labels"]}
        for step in steps:
            things = [plan.adopted(one) if key(one) in copies else one for one in step if key(one) != key(home)]
            is_awaited = not early or step is not steps[-1]
            applying.apply(self._cluster, things, leaving, application["deadline"] if is_awaited else 0)

    def _apply_release(self, application: Application, early: bool) -> None:
        release, record = self._releases[application["name"]], self._record

        def claim(things: Sequence[Object], live: Collection[Object]) -> set[Key]:
            self._wanted.pop(release.name)
            others = self._keys()
            self._wanted[release.name] = list(things)
            if conflicts := plan.conflicts(self._wanted, live):
                raise PlainkubeError("\n".join(conflicts))
            return others

        is_inherited = record.releases.setdefault(_id(application), record.cluster) != record.cluster
        record.save()
        was_rendered = any(thing["kind"] not in plan.WITH_DATA for thing in self._applied_for(release.name))
        release.converge(releases.Circumstances(self._capabilities, claim, was_rendered, is_inherited, not early))
        record.releases[_id(application)] = record.cluster

    def _keys(self) -> set[Key]:
        """Return what the applications have. Pods may use what a hook has left, such as a Secret."""
        hooks = [hook for release in self._releases.values() for hook in release.hooks if not plan.is_temporary(hook)]
        return {key(thing) for things in (hooks, *self._wanted.values()) for thing in things}

    def _labelled(self) -> list[Object]:
        """Return the metadata of the objects that belong to any set, of the kinds that applications have had."""
        return [
            {**object_of(kind), "metadata": thing["metadata"]}
            for kind, resource in self._record.kinds.items()
            for thing in self._cluster.listed(resource, objects.PART_OF)
        ]

    def _leaving(self, name: str) -> list[Object]:
        """Return the objects that have left an application, and will be deleted."""
        keys = self._keys()
        unwanted = [one for one in self._applied_for(name) if key(one) not in keys and not plan.is_inherited(one)]
        kept = pruning.reasons_to_keep(self._cluster, unwanted)
        return [thing for thing in self._cluster.existing(unwanted).values() if key(thing) not in kept]

    def _doubts(self, applications: Sequence[Application]) -> Iterator[str]:
        for application in applications:
            if leaving := self._leaving(application["name"]):
                yield from rendering.doubts(application, self._files, leaving)

    def _prune(self) -> None:
        cluster, record, keys = self._cluster, self._record, self._keys()
        labelled = list(filter(plan.is_labelled, self._labelled()))
        unwanted = [thing for thing in labelled if key(thing) not in keys]
        cluster.notes += _inheritance(list(filter(plan.is_inherited, unwanted)))
        deleted = pruning.deletable(cluster, [thing for thing in unwanted if not plan.is_inherited(thing)])
        pruning.delete_custom(cluster, deleted)
        self._remove_releases(keys)
        pruning.delete(cluster, deleted)
        left = {kind_of(thing) for thing in labelled if thing not in deleted}
        record.kinds = {kind: resource for kind, resource in record.kinds.items() if kind in left}
        record.save()

    def _remove_releases(self, keys: Collection[Key]) -> None:
        cluster, record = self._cluster, self._record
        listed = {f"{one.namespace}/{one.name}": record.cluster for one in self._releases.values()}
        inherited = {}
        for release, owner in [item for item in reversed(record.releases.items()) if item[0] not in listed]:
            namespace, name = release.split("/")
            if owner == record.cluster:
                with about(name):
                    releases.remove(cluster, self._helm, namespace, name, keys)
            elif history.read(cluster, namespace, name):
                inherited[release] = owner
                cluster.notes.append(
                    f"Application {name}: this former twin keeps its recovered release in the namespace {namespace}, "
                    "which the inventory does not have. Add it to plainkube_applications."
                )
        record.releases = {**dict(reversed(inherited.items())), **listed}


def _id(application: Application) -> str:
    return f"{application['namespace']}/{application['name']}"


def _inheritance(things: Sequence[Object]) -> Iterator[str]:
    for name in sorted(set(map(plan.application_of, things))):
        own = [thing for thing in things if plan.application_of(thing) == name]
        kinds = ",".join(sorted({f"{thing['kind'].lower()}.{key(thing)[0]}".rstrip(".") for thing in own}))
        yield (
            f"Application {name}: this former twin keeps {number_of(len(own), 'recovered object')} that the inventory "
            "does not have. Add to plainkube_applications what you need, and delete the rest. To list them, run: "
            f"kubectl get {kinds} -A -l '{objects.PART_OF}={plan.PREFIX}{name},{objects.TWIN_COPY},!{plan.ADOPTED}'"
        )
