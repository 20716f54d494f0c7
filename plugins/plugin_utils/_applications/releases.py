# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installs and upgrades the Helm release of an application."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Mapping, Sequence
from typing import NamedTuple

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import Object, title
from .._api import objects
from .._api.object_set import POLL_SECONDS
from .._api.objects import Key, key
from . import drift, fields, helm, history, plan, pruning, readiness, revising
from .charts import Chart
from .history import Revision
from .preview import Preview
from .record import Unfinished
from .revising import MOST_HOOKS, Context
from .sources import SECONDS, Capabilities


class ReleaseContext(NamedTuple):
    """What a release has to know of the other applications, and of its past.

    claim: takes its objects and those that exist. Raises PlainkubeError, or returns what other applications have.
    define: applies its crds/. was_rendered: it runs already, but not as a release. is_inherited: a twin has copied it.
    """

    capabilities: Callable[[], Capabilities]
    claim: Callable[[Sequence[Object], Mapping[Key, Object]], Collection[Key]]
    define: Callable[[Sequence[Object]], None]
    was_rendered: bool
    is_inherited: bool
    waits: bool


class Release:
    """things, hooks: what it has, or what it will have. planned: its next revision, if it is known to need one."""

    def __init__(self, context: Context, chart: Chart) -> None:
        """Compare the release with its chart, and download that if they differ. Raises PlainkubeError."""
        self._context, self._cluster, self._chart = context, context.cluster, chart
        self.name, self.namespace = chart.application["name"], chart.application["namespace"]
        self._id, self._unfinished = f"{self.namespace}/{self.name}", context.record.unfinished
        self._deadline: int = chart.application["deadline"]
        self._timeout = self._deadline or SECONDS
        self.revisions = history.read(self._cluster, self.namespace, self.name)
        self.things: list[Object] = self.revisions[-1].things if self.is_current else []
        self.hooks: list[Object] = self.revisions[-1].hooks if self.is_current else []
        self.planned: Preview | None = None
        self._planned_at = -1
        if not self.is_current:
            chart.fetch()

    @property
    def is_current(self) -> bool:
        """Whether its last revision has succeeded, with this chart and these values."""
        wanted = (history.DEPLOYED, self._chart.description)
        return any((last.status, last.content["info"].get("description")) == wanted for last in self.revisions[-1:])

    @property
    def is_installed(self) -> bool:
        """Whether a revision has succeeded."""
        return bool(self.revisions) and self.revisions[0].status in history.SUCCEEDED

    def foresee(self, capabilities: Capabilities, was_rendered: bool) -> None:
        """Plan its next revision, as far as that is possible before earlier applications are applied."""
        with contextlib.suppress(PlainkubeError):
            preview = Preview(self._context, self._chart, capabilities, self.is_installed)
            self.things, self.hooks = preview.things, preview.hooks
            if self._can_ask_helm(preview) and all(revision.is_readable for revision in self.revisions):
                preview.decide(self.revisions, was_rendered, asks_helm=True)
                self.things, self.hooks, self.planned = preview.things, preview.hooks, preview
                self._planned_at = self._cluster.changes

    def _can_ask_helm(self, preview: Preview) -> bool:
        is_pending = history.is_pending(history.read(self._cluster, self.namespace, self.name))
        return all(map(self._cluster.serves, preview.things)) and not is_pending

    def converge(self, known: ReleaseContext) -> None:
        """Make a revision if the inputs have changed or an object is missing, and wait. Raises PlainkubeError."""
        if history.is_pending(self.revisions):
            self.revisions = history.settled(self._cluster, self.namespace, self.name, self._timeout)
        if self.is_current:
            self.things, self.hooks = self.revisions[-1].things, self.revisions[-1].hooks
            live = self._cluster.existing(self.things)
            missing = [one for one in self.things if key(one) not in live and one["kind"] not in ("Job", "Pod")]
            if not missing and not any(map(plan.has_failed, live.values())):
                self._keep(known, live)
                return
        self._change(known)

    def _keep(self, known: ReleaseContext, live: Mapping[Key, Object]) -> None:
        """Revert edits, and finish what an interrupted run has begun."""
        others, state = known.claim(self.things, live), self._unfinished.get(self._id)
        self.revisions[-1].show_all()
        live = {name: self._taken_back(thing) for name, thing in live.items()}
        at_first: list[Object] = []
        if state and not state.is_compared:
            at_first = Preview(self._context, self._chart, known.capabilities(), is_installed=True).at_first
            self._compare(at_first)
        else:
            drift.repair(self._cluster, self._as_installed(self.things), live)
        try:
            self._wait(known, others)
        except PlainkubeError as error:
            raise self._after_rollback(error, {*others, *live}, at_first) from error

    def _taken_back(self, live: Object) -> Object:
        """Mark an object as this release's again. If it has moved here, a rollback of its former one has taken it."""
        others = self._context.record.releases.keys() - {self._id}
        if live["kind"] in objects.SHARED or plan.release_of(live) not in others:
            return live
        after = self._cluster.update(live, lambda now: self._as_installed([now])[0])
        self._cluster.note_change(live, after)
        return after

    def _as_installed(self, things: Sequence[Object]) -> list[Object]:
        notes = dict(zip(plan.RELEASE, (self.namespace, self.name), strict=True))
        marks = {"metadata": {"labels": {"app.kubernetes.io/managed-by": "Helm"}, "annotations": notes}}
        return [fields.merged(thing, marks) for thing in things]

    def _change(self, known: ReleaseContext) -> None:
        cluster, preview = self._cluster, self._preview(known)
        earlier, self.things, self.hooks = self.revisions, preview.things, preview.hooks
        before = {key(thing): thing for revision in earlier for thing in revision.things}
        live = cluster.existing(self.things)
        if preview.refusals:
            raise PlainkubeError("\n".join(preview.refusals))
        others = known.claim(self.things, live)
        cluster.notes += [f"Application {self.name}: {note}" for note in (*self._chart.notes, *preview.notes)]
        if self._deadline:
            self._require_admission(preview.due)
        self._unfinished[self._id] = Unfinished(earlier[0].number if self.is_installed else 0, is_compared=False)
        staying = set(map(key, self.things))
        revising.note_leaving(self._context, self.name, earlier, staying, known.is_inherited)
        try:
            if cluster.check:
                # The diff of the others is that of their manifests.
                adopted = {name: thing for name, thing in live.items() if name not in before}
                self._report(earlier, before, live, preview.due)
                drift.foresee(cluster, self._as_installed(self.things), adopted)
                return
            self._write(preview, before, live, self._leaving({*staying, *others}))
            self._report(earlier, before, live, preview.due)
            self._compare(preview.at_first)
            self._wait(known, others)
        except PlainkubeError as error:
            raise self._after_rollback(error, {*others, *live}, preview.at_first) from error

    def _preview(self, known: ReleaseContext) -> Preview:
        """Apply the chart's crds/, and find out what the next revision has, now that it is its turn."""
        cluster = self._cluster
        planned = self.planned if self._planned_at == cluster.changes else None
        preview = planned or Preview(self._context, self._chart, known.capabilities(), self.is_installed)
        known.define(preview.definitions)
        if planned and self._planned_at == cluster.changes:
            return planned
        readable = all(revision.is_readable for revision in self.revisions)
        with revising.only({key(one) for revision in self.revisions for one in revision.things}, self.revisions):
            asks_helm = not cluster.check or (readable and self._can_ask_helm(preview))
            preview.decide(self.revisions, known.was_rendered, asks_helm)
        return preview

    def _leaving(self, wanted: Collection[Key]) -> list[Object]:
        left = revising.left(self._context, wanted, self.name)
        return pruning.harmless(self._cluster, left, self._context.owners.of)

    def _require_admission(self, due: Sequence[Object]) -> None:
        # The chart may label the namespace itself.
        if not any(thing["kind"] == "Namespace" for thing in (*self.things, *due)):
            readiness.require_admission_of_new(self._cluster, [*due, *self.things])

    def _write(
        self, preview: Preview, before: dict[Key, Object], live: dict[Key, Object], leaving: list[Object]
    ) -> None:
        """Make the next revision."""
        cluster = self._cluster
        for job in (thing for thing in self.things if plan.is_job(thing) and key(thing) in live):
            # A Job cannot be updated, only replaced.
            if plan.has_failed(live[key(job)]) or before.get(key(job), job).get("spec") != job.get("spec"):
                cluster.api.delete(objects.identity(live[key(job)]))
        try:
            self._run(preview)
        except helm.HelmError as error:
            if in_the_way := plan.predecessors(str(error), leaving):
                pruning.delete(cluster, in_the_way)
            elif not (plan.NO_WEBHOOK.search(str(error)) and self._await_webhooks([*self.things, *preview.due])):
                raise
            self._run(preview)
        self.things, self.hooks = self.revisions[-1].things, self.revisions[-1].hooks

    def _run(self, preview: Preview) -> None:
        with revising.only(set(map(key, self.things)), history.read(self._cluster, self.namespace, self.name)):
            preview.run()
        self._cluster.forget_apis()
        self.revisions = history.read(self._cluster, self.namespace, self.name)
        if not self.revisions:
            raise PlainkubeError("its release is gone. A hook of its chart may have deleted the namespace.")

    def _await_webhooks(self, things: Sequence[Object]) -> bool:
        """Return whether the webhooks for these objects answer in time. Raises PlainkubeError for unready pods."""
        waiting = [thing for thing in things if thing["kind"] not in objects.SHARED]

        def unanswered() -> bool:
            waiting[:] = [one for one in waiting if plan.NO_WEBHOOK.search(self._cluster.objection(one)[1])]
            return bool(waiting)

        if wait_for(unanswered, self._deadline, POLL_SECONDS):
            readiness.wait(self._cluster, self.things, 1)
        return not waiting

    def _compare(self, at_first: Sequence[Object]) -> None:
        """Make the cluster like the last revision. Helm's patch only follows from two manifests."""
        last = self.revisions[-1]
        is_complete = drift.settle(self._cluster, self._as_installed(last.things), last, at_first)
        self._unfinished[self._id] = self._unfinished[self._id]._replace(is_compared=is_complete)
        self._context.record.save()

    def _wait(self, known: ReleaseContext, others: Collection[Key]) -> None:
        state = self._unfinished.get(self._id)
        if state and (leaving := self._leaving({*map(key, self.things), *others})):
            pruning.delete(self._cluster, plan.competing_workloads(self.things, leaving))
        deadline = self._deadline if known.waits or self._way_back else 0
        readiness.wait(self._cluster, self.things, deadline)
        if state and deadline and not self._cluster.check:
            if not state.is_compared:
                # Its own webhook answers by now.
                self._compare(Preview(self._context, self._chart, known.capabilities(), is_installed=True).at_first)
            if not self._unfinished.pop(self._id).is_compared:
                self._unfinished[self._id] = Unfinished(0, is_compared=False)
            self._context.record.save()

    def _report(
        self, earlier: Sequence[Revision], before: dict[Key, Object], live: dict[Key, Object], due: Sequence[Object]
    ) -> None:
        shown, number = revising.summary(self.namespace, self.name), earlier[-1].number if earlier else 0
        old = {**shown, "revision": number, "chart": earlier[-1].chart} if earlier else None
        new = {"revision": number + 1 if self._cluster.check else self.revisions[-1].number, "chart": self._chart.title}
        self._cluster.note_change(old, {**shown, **new, **({"hooks": list(map(title, due))} if due else {})})
        for thing in self.things:
            self._cluster.note_change(before.get(key(thing), thing) if key(thing) in live else None, thing)

    @property
    def _way_back(self) -> int:
        """The revision to which a failure leads back, or 0."""
        state = self._unfinished.get(self._id)
        return state.previous if state and self._chart.application.get("rollback") and not self._cluster.check else 0

    def _after_rollback(
        self, error: PlainkubeError, spared: Collection[Key], at_first: Sequence[Object]
    ) -> PlainkubeError:
        """Roll back if that is wanted and there is a new revision, and return the error with how that has ended.

        spared: what it must not delete. An object that is older than this run may be moving here from another chart.
        """
        number = self._way_back
        failed = history.read(self._cluster, self.namespace, self.name, number) if number else []
        if len(failed) < 2 or failed[0].number != number:
            return PlainkubeError(str(error))
        staying = set(map(key, failed[0].things))
        options = [f"--namespace={self.namespace}", f"--timeout={self._timeout}s", *helm.client_side()]
        options += ["--no-hooks"] if self._chart.application.get("skip_hooks") else []
        try:
            self._unfinished[self._id] = Unfinished(0, is_compared=False)
            revising.note_leaving(self._context, self.name, failed[1:], staying)
            failed[0].show_all()
            with revising.only(staying, failed[1:]):
                self._context.helm.run(["rollback", *options, "--", self.name, str(number)], "", MOST_HOOKS * SECONDS)
            self.revisions = history.read(self._cluster, self.namespace, self.name)
            self._compare(at_first)
            pruning.delete(self._cluster, self._leaving({*staying, *spared}))
            readiness.wait(self._cluster, failed[0].things, self._deadline)
        except PlainkubeError as second:
            return PlainkubeError(f"{error}\nThe rollback to revision {number} has failed too: {second}")
        return PlainkubeError(f"{error}\nThe release was rolled back to revision {number}.")
