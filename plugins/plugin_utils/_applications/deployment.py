# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans all applications together, applies them in their order, and then prunes what none of them has any more."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from functools import partial

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.plain_text import number_of
from ...module_utils._kubernetes.api import Object, title
from .._api import objects
from .._api.objects import Key, key
from . import applying, helm, history, namespaces, plan, pruning, releases, rendering, revising
from .charts import Chart
from .cluster import Cluster, Refused
from .definitions import Definitions
from .owners import Owners
from .record import Record, kind_of, object_of
from .sources import Application, Capabilities, Files, about, is_managed
from .stored_data import StoredData, is_data, uid


class BackupNeeded(PlainkubeError):
    """The applications are applied, and the run would now delete Secrets or claims. The message names one."""


class Deployment:
    """One run over the applications."""

    def __init__(
        self,
        cluster: Cluster,
        kubeconfig: str,
        files: Files,
        kubernetes: str,
        is_held: bool = False,
        *,
        has_backup: bool = False,
    ) -> None:
        """is_held: the cluster is a twin, which gets its record from the other cluster. has_backup: from this run."""
        self._has_backup = has_backup
        self._cluster, self._files, self._kubernetes = cluster, files, kubernetes
        self._helm, self._is_held = helm.Connection(cluster.api, kubeconfig), is_held
        self._record = Record(cluster.api, read_only=cluster.check or is_held)
        self._ours = set(self._record.releases)
        self._owners = Owners(cluster, self._ours)
        self._context = revising.Context(cluster, self._helm, self._record, self._owners)
        # By application: the objects that it has, and either what its source has or its release.
        self._wanted: dict[str, list[Object]] = {}
        self._sources: dict[str, list[Object]] = {}
        self._releases: dict[str, releases.Release] = {}
        self._live = self._labelled()
        # The objects of applications that this run lets go.
        self._let_be: set[Key] = set()

    def converge(self, applications: Sequence[Application], early: bool = False, later: Collection[str] = ()) -> None:
        """Apply, wait and prune. Raises BackupNeeded before anything is pruned, and PlainkubeError.

        early: these are not all, and their pods may not run yet. later: the names of the others.
        """
        managed = list(filter(is_managed, applications))
        unmanaged = {one["name"]: one["namespace"] for one in applications if one.get("unmanaged")}
        self._ours -= {release for release in self._ours if release.partition("/")[2] in unmanaged}
        with ExitStack() as charts:
            self._prepare(managed, charts, {one["name"] for one in applications if not is_managed(one)} | {*later})
            for name, namespace in unmanaged.items():
                with about(name):
                    self._let_go(name, namespace, namespaces.levels(managed))
            for application in managed:
                with self._about(application):
                    self._apply(application, early)
        if not early:
            self._prune({one["name"] for one in applications if one.get("delete_data")})
            if not (unmanaged and self._cluster.check):
                namespaces.remove_other_levels(self._cluster, namespaces.levels(managed))
        elif self._is_held:
            # A twin cannot record them for later.
            left = revising.left(self._context, self._keys())
            pruning.delete(self._cluster, pruning.harmless(self._cluster, left, self._owners.of))

    def _prepare(self, applications: Sequence[Application], charts: ExitStack, others: Collection[str]) -> None:
        """Read and check all sources, without a change to the cluster. others: the list's remaining names."""
        for application in applications:
            with self._about(application):
                if self._is_release(application):
                    chart = charts.enter_context(Chart(application, self._files))
                    release = self._releases[application["name"]] = releases.Release(self._context, chart)
                    self._ours.add(_id(application))
                    if release.is_current:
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
        refusals = [*plan.conflicts(self._wanted, self._live), *self._objections(applications), *self._doubts(plain)]
        refusals += self._omissions({one["name"] for one in applications}, others)
        if refusals:
            raise PlainkubeError("\n".join(["No application was changed.", *dict.fromkeys(refusals)]))

    def _objections(self, applications: Sequence[Application]) -> Iterator[str]:
        """Plan the releases that change, and yield what the applications would destroy or take from others."""
        wanted = dict(self._wanted)
        for application in applications:
            name, release = application["name"], self._releases.get(application["name"])
            with self._about(application):
                if release and not release.is_current:
                    release.foresee(self._capabilities(), self._was_rendered(name))
                if release and release.planned:
                    # What does not exist yet is decided in its turn: a chart may only create what it does not find.
                    live = release.planned.live
                    wanted[name] = [thing for thing in release.things if key(thing) in live]
                    yield from plan.conflicts(wanted, live.values())
                    yield from (f"Application {name}: {refusal}" for refusal in release.planned.refusals)
                else:
                    live = {key(thing): thing for thing in self._applied_for(name)}
                    live |= self._cluster.existing(one for one in wanted.get(name, ()) if key(one) not in live)
                found = self._taken(application, [live[key(one)] for one in wanted.get(name, ()) if key(one) in live])
                yield from (f"Application {name}: {refusal}" for refusal in found)

    def _taken(self, application: Application, live: Collection[Object]) -> list[str]:
        """Return refusals for stored objects that others have. For what both have had so far, there is a warning."""
        name, refusals = application["name"], []
        for thing in () if application.get("take_over") else live:
            if thing["kind"] in ("Namespace", "Node") or not (owner := self._owners.of(thing)):
                continue
            is_applied = plan.is_labelled(thing) or (thing["kind"] in objects.SHARED and objects.was_ours(thing))
            if is_applied or plan.release_of(thing) in self._record.releases:
                self._cluster.notes.append(
                    f"Application {name}: {owner} manages it too. To leave it to that, set unmanaged: true."
                )
            else:
                refusals.append(f"{title(thing)} belongs to {owner}. To take it, set take_over: true.")
        return refusals

    def _let_go(self, name: str, home: str, levels: Mapping[str, str]) -> None:
        """Forget an application, and leave all that it has in the cluster."""
        cluster, record, own = self._cluster, self._record, self._applied_for(name)
        homes = {home, *(thing["metadata"].get("namespace") for thing in own)}
        for release in [one for one in record.releases if one.partition("/")[2] == name]:
            namespace = release.partition("/")[0]
            homes.add(namespace)
            for revision in history.read(cluster, namespace, name):
                revision.show_all()
            del record.releases[release]
            shown = revising.summary(namespace, name)
            cluster.note_change(shown, {**shown, "unmanaged": True})
        for namespace in filter(None, homes - levels.keys()):
            namespaces.leave_level(cluster, namespace)
        for live in cluster.existing(own).values():
            cluster.note_change(live, cluster.update(live, plan.unlabelled))
        self._let_be |= set(map(key, own))
        record.leaving, record.kept = (
            {at: one for at, one in noted.items() if one["application"] != name}
            for noted in (record.leaving, record.kept)
        )
        record.save()

    @contextmanager
    def _about(self, application: Application) -> Iterator[None]:
        """Name the application in errors, and the file and line of a refused object."""
        with about(application["name"]):
            try:
                yield
            except Refused as error:
                raise PlainkubeError(error.located(partial(rendering.place_of, application, self._files))) from error

    def _capabilities(self) -> Capabilities:
        return Capabilities(self._kubernetes, self._cluster.apis)

    def _applied_for(self, name: str) -> list[Object]:
        return [thing for thing in self._live if plan.is_labelled(thing) and plan.application_of(thing) == name]

    def _was_rendered(self, name: str) -> bool:
        return not all(map(is_data, self._applied_for(name)))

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
            if thing["kind"] not in objects.SHARED and (resource := self._cluster.objects.discovery.resource(thing)):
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

        def claim(things: Sequence[Object], live: Mapping[Key, Object]) -> set[Key]:
            self._wanted.pop(release.name, None)
            others = self._keys(without=release)
            self._wanted[release.name] = list(things)
            if refusals := [*plan.conflicts(self._wanted, live.values()), *self._taken(application, live.values())]:
                raise PlainkubeError("\n".join(refusals))
            # Only now, or removing a refused application would uninstall a release of somebody else.
            record.releases.setdefault(_id(application), record.cluster)
            record.save()
            return others

        def is_only_user(name: str) -> bool:
            rest = (one for one in self._releases.values() if one is not release)
            return release.is_installed and not any(one.has_definition(name) for it in rest for one in it.revisions[:1])

        def define(things: Sequence[Object]) -> None:
            Definitions(self._cluster, record, partial(self._holder, release.name)).apply(
                application, things, is_only_user
            )

        is_inherited = record.releases.get(_id(application), record.cluster) != record.cluster
        was_rendered = self._was_rendered(release.name)
        release.converge(
            releases.ReleaseContext(self._capabilities, claim, define, was_rendered, is_inherited, not early)
        )
        record.releases[_id(application)] = record.cluster

    def _holder(self, but: str, live: Object) -> str:
        """Return another application, or else somebody outside the inventory, who has a stored object."""
        names = [name for name, things in self._wanted.items() if name != but and key(live) in map(key, things)]
        return f"the application {names[0]}" if names else self._owners.of(live)

    def _keys(self, without: releases.Release | None = None) -> set[Key]:
        """Return what the applications have or will have. Pods may use what a hook has left, such as a Secret."""
        found = [one for one in self._releases.values() if one is not without]
        hooks = [hook for release in found for hook in release.hooks if not plan.is_temporary(hook)]
        planned = [release.things for release in found]
        return self._let_be | {key(thing) for things in (hooks, *planned, *self._wanted.values()) for thing in things}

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
        kept = StoredData(self._cluster).reasons_to_keep(unwanted)
        return [
            thing
            for thing in self._cluster.existing(unwanted).values()
            if key(thing) not in kept and not self._owners.of(thing)
        ]

    def _doubts(self, applications: Sequence[Application]) -> Iterator[str]:
        for application in applications:
            if leaving := self._leaving(application["name"]):
                yield from rendering.doubts(application, self._files, leaving)

    def _removals(self, keys: Collection[Key], but: Collection[str] = ()) -> list[revising.Removal]:
        """Plan the end of the releases that the list no longer has, in the order of their removal."""
        listed, found = {f"{one.namespace}/{one.name}" for one in self._releases.values()}, []
        for release, owner in reversed(self._record.releases.items()):
            namespace, name = release.split("/")
            if release not in listed and owner == self._record.cluster and name not in but:
                with about(name):
                    found.append(revising.removal(self._context, namespace, name, keys))
        return found

    def _omissions(self, managed: Collection[str], others: Collection[str]) -> Iterator[str]:
        """Yield a refusal for each application with data that would be removed although the list does not say so."""
        keys, data = self._keys(), StoredData(self._cluster)
        removals = [one for one in self._removals(keys, but=others) if one.revisions]
        unwanted: dict[str, list[Object]] = {one.name: [] for one in removals}
        for thing in self._live:
            is_unwanted = plan.is_labelled(thing) and key(thing) not in keys and not plan.is_inherited(thing)
            if is_unwanted and (name := plan.application_of(thing)) not in (*managed, *others):
                unwanted.setdefault(name, []).append(thing)
        for name, labelled in unwanted.items():
            ending = [one for one in removals if one.name == name]
            things = [*labelled, *(thing for one in ending for thing in one.things)]
            things = [thing for thing in things if not self._owners.of(thing)]
            # Of an application that was removed earlier, only what stays is left.
            if not ending and len(data.reasons_to_keep(things)) == len(things):
                continue
            claims = data.claims_of(things, keys)
            has = [*map(title, [*claims.own, *claims.shared])]
            has += [f"the deletion hook {hook['kind']} {hook['name']}".strip() for one in ending for hook in one.hooks]
            if has:
                yield _omission(name, has, ending[0].namespace if name in managed else "")

    def _prune(self, with_data: Collection[str]) -> None:
        """with_data: the applications whose claims and Secrets are deleted too."""
        cluster, record, keys = self._cluster, self._record, self._keys()
        labelled = list(filter(plan.is_labelled, self._labelled()))
        unwanted = [thing for thing in labelled if key(thing) not in keys]
        cluster.notes += _inheritance(list(filter(plan.is_inherited, unwanted)))
        removals, data = self._removals(keys), StoredData(cluster)
        cluster.notes += [note for one in removals for note in one.notes]
        removals = [one for one in removals if one.revisions]
        gone, given_up = self._with_claims(self._gone(unwanted, removals, with_data, keys), with_data, data, keys)
        deleted = pruning.deletable(cluster, gone, data.reasons_to_keep(gone, given_up), self._owners.of)
        # Helm keeps a release's values in Secrets.
        precious = [*filter(data.needs_backup, deleted), *(revising.summary(*one[:2]) for one in removals)]
        if precious and not self._has_backup:
            raise BackupNeeded(title(precious[0]))
        if precious:
            there = set(map(uid, cluster.existing(record.kept.values()).values()))
            record.kept = {at: one for at, one in record.kept.items() if at in there}
        # First, because nothing else leads to the claims of a StatefulSet that is gone.
        record.save()
        in_releases, doomed = {key(thing) for one in removals for thing in one.things}, set(map(key, deleted))
        rest = [thing for thing in deleted if key(thing) not in in_releases]
        pruning.delete_custom(cluster, rest)
        for removal in removals:
            with about(removal.name):
                revising.remove(self._context, removal, keys, doomed)
        self._forget_releases()
        pruning.delete(cluster, rest)
        left = {kind_of(thing) for thing in labelled if key(thing) not in doomed}
        record.kinds = {kind: resource for kind, resource in record.kinds.items() if kind in left}
        record.kept = {at: one for at, one in record.kept.items() if key(one) not in doomed and key(one) not in keys}
        record.leaving = {}
        record.unfinished = {name: state for name, state in record.unfinished.items() if name in record.releases}
        record.save()

    def _gone(
        self,
        unwanted: Sequence[Object],
        removals: Sequence[revising.Removal],
        with_data: Collection[str],
        keys: Collection[Key],
    ) -> dict[str, list[Object]]:
        """Return the stored objects that have left each application."""
        cluster, record, found = self._cluster, self._record, defaultdict(list)
        for thing in (one for one in unwanted if not plan.is_inherited(one)):
            found[plan.application_of(thing)].append(thing)
        for thing in revising.left(self._context, keys):
            found[record.leaving[uid(thing)]["application"]].append(thing)
        for removal in removals:
            found[removal.name] += removal.things
            # Helm never deletes what its hooks have left, such as a generated key.
            hooks = [one for one in removal.revisions[-1].hooks if is_data(one) and key(one) not in keys]
            self._note_kept(removal.name, cluster.existing(hooks).values())
        noted = [one for one in record.kept.values() if one["application"] in with_data and key(one) not in keys]
        for thing in (one for one in cluster.existing(noted).values() if uid(one) in record.kept):
            found[record.kept[uid(thing)]["application"]].append(thing)
        return found

    def _with_claims(
        self, gone: Mapping[str, list[Object]], with_data: Collection[str], data: StoredData, keys: Collection[Key]
    ) -> tuple[list[Object], set[str]]:
        """Return these objects with the claims of their StatefulSets, and the UIDs of those that delete_data covers."""
        found: list[Object] = []
        given_up: set[str] = set()
        for name, things in gone.items():
            claims = data.claims_of([thing for thing in things if not self._owners.of(thing)], keys)
            # A claim that stays with its owner is named with that.
            found += [
                *things,
                *(one for one in claims.own if name in with_data or "ownerReferences" not in one["metadata"]),
            ]
            self._note_kept(name, [*filter(is_data, things), *claims.own])
            if name in with_data:
                # While one of its claims stays, so do its Secrets.
                given_up |= set(map(uid, [*claims.own, *(() if claims.shared else things)]))
        return list({key(thing): thing for thing in found}.values()), given_up

    def _note_kept(self, name: str, things: Iterable[Object]) -> None:
        self._record.kept |= {uid(thing): {**objects.identity(thing), "application": name} for thing in things}

    def _forget_releases(self) -> None:
        cluster, record = self._cluster, self._record
        listed = {f"{one.namespace}/{one.name}": record.cluster for one in self._releases.values()}
        inherited = {}
        for release, owner in record.releases.items():
            namespace, name = release.split("/")
            if release not in listed and owner != record.cluster and history.read(cluster, namespace, name):
                inherited[release] = owner
                cluster.notes.append(
                    f"Application {name}: this former twin keeps its recovered release in the namespace {namespace}, "
                    "which the inventory does not have. Add it to plainkube_applications."
                )
        record.releases = inherited | listed


def _omission(name: str, has: Sequence[str], former_namespace: str) -> str:
    """former_namespace: that of its release, if the list still has its name."""
    data = ", ".join(has[:3]) + (f" and {len(has) - 3} more" if len(has) > 3 else "")
    if former_namespace:
        problem = (
            f"Application {name} would lose its Helm release in the namespace {former_namespace}, which has {data}."
        )
        keep = "change its entry back. Otherwise, replace the entry with one of these for one run"
    else:
        problem = f"Application {name} is no longer in plainkube_applications, but has {data}."
        keep = "put its entry back. Otherwise, add one of these"
    return (
        f"{problem} To keep it, {keep}:\n"
        f"  - {{name: {name}, unmanaged: true}}  # leaves it running\n"
        f"  - {{name: {name}, state: absent}}  # removes it, and keeps its claims and Secrets\n"
        f"  - {{name: {name}, state: absent, delete_data: true}}  # deletes them too"
    )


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
