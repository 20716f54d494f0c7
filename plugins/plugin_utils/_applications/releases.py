# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Installs, upgrades and removes the Helm release of an application."""

from __future__ import annotations

import json
from collections.abc import Callable, Collection, Sequence
from typing import NamedTuple

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Object, title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import POLL_SECONDS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.objects import Key, key
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import (
    drift,
    fields,
    helm,
    history,
    plan,
    pruning,
    readiness,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.charts import Chart
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import Cluster
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.history import Revision
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import SECONDS, Capabilities

# Helm's timeout is for each hook.
MOST_HOOKS = 20


class Circumstances(NamedTuple):
    """What a release has to know of the other applications, and of its past.

    claim: takes its objects and those that exist. Raises PlainkubeError, or returns what other applications have.
    was_rendered: it runs already, but not as a release. is_inherited: a twin has copied it.
    """

    capabilities: Callable[[], Capabilities]
    claim: Callable[[Sequence[Object], Collection[Object]], Collection[Key]]
    was_rendered: bool
    is_inherited: bool
    waits: bool


class Release:
    """things, hooks: what it has, or after converge() in check mode what it would have."""

    def __init__(self, cluster: Cluster, connection: helm.Connection, chart: Chart) -> None:
        """Compare the release with its chart, and download that if they differ. Raises PlainkubeError."""
        self._cluster, self._helm, self._chart = cluster, connection, chart
        self.name, self.namespace = chart.application["name"], chart.application["namespace"]
        self._deadline: int = chart.application["deadline"]
        self._timeout = self._deadline or SECONDS
        self._description = f"Applied by Plainkube, inputs {chart.digest}"
        self._revisions = history.read(cluster, self.namespace, self.name)
        self.things: list[Object] = self._revisions[-1].things if self._is_current else []
        self.hooks: list[Object] = self._revisions[-1].hooks if self._is_current else []
        if not self._is_current:
            chart.fetch()

    @property
    def _is_current(self) -> bool:
        wanted = (history.DEPLOYED, self._description)
        return any((last.status, last.content["info"].get("description")) == wanted for last in self._revisions[-1:])

    @property
    def _is_installed(self) -> bool:
        return bool(self._revisions) and self._revisions[0].status in history.SUCCEEDED

    def converge(self, known: Circumstances) -> None:
        """Make a revision if the inputs have changed or an object is missing, and wait. Raises PlainkubeError."""
        if history.is_pending(self._revisions):
            self._read(history.settled(self._cluster, self.namespace, self.name, self._timeout))
        live = self._cluster.existing(self.things)
        missing = [one for one in self.things if key(one) not in live and one["kind"] not in ("Job", "Pod")]
        if self._is_current and not missing and not any(map(plan.has_failed, live.values())):
            known.claim(self.things, live.values())
            drift.repair(self._cluster, self._as_installed(self.things), live)
            readiness.wait(self._cluster, self.things, self._deadline if known.waits else 0)
        else:
            self._change(known)

    def _read(self, revisions: list[Revision]) -> None:
        self._revisions = revisions
        if revisions:
            self.things, self.hooks = revisions[-1].things, revisions[-1].hooks

    def _as_installed(self, things: Sequence[Object]) -> list[Object]:
        notes = {"meta.helm.sh/release-name": self.name, "meta.helm.sh/release-namespace": self.namespace}
        marks = {"metadata": {"labels": {"app.kubernetes.io/managed-by": "Helm"}, "annotations": notes}}
        return [fields.merged(thing, marks) for thing in things]

    def _change(self, known: Circumstances) -> None:
        cluster, earlier, last_good = self._cluster, self._revisions, self._revisions[:1] if self._is_installed else []
        before = {key(thing): thing for revision in earlier for thing in revision.things}
        self._preview(known.capabilities)
        live = cluster.existing(self.things)
        others = known.claim(self.things, live.values())
        leaving = _let_go(cluster, earlier, set(map(key, self.things)), others, known.is_inherited)
        rolls_back = bool(last_good and self._chart.application.get("rollback"))
        try:
            if not cluster.check:
                self._write(known.was_rendered and not last_good, before, live, leaving)
            self._report(earlier, before, live)
            # The diff of the others is that of their manifests.
            adopted = {name: thing for name, thing in live.items() if name not in before}
            drift.repair(
                cluster, self._as_installed(self.things), adopted if cluster.check else cluster.existing(self.things)
            )
            readiness.wait(cluster, self.things, self._deadline if known.waits or rolls_back else 0)
        except PlainkubeError as error:
            if rolls_back and not cluster.check and (result := self._roll_back(last_good[0], others)):
                raise PlainkubeError(f"{error}\n{result}") from error
            raise
        # Helm has deleted them, unless they are from a revision that has failed.
        pruning.delete(cluster, [thing for thing in leaving if key(thing) not in set(map(key, self.things))])

    def _preview(self, capabilities: Callable[[], Capabilities]) -> None:
        """Apply the chart's crds/, which Helm never updates, and find out what the next revision has."""
        chart, cluster = self._chart, self._cluster
        try:
            rendered = chart.rendered(capabilities())
        except helm.HelmError:
            # It may need what it looks up.
            words = chart.command("template", "--dry-run=server", "--take-ownership", "--include-crds", "--skip-tests")
            rendered = self._helm.run(words, chart.values)
        definitions, things = helm.split(rendered)
        cluster.apply(cluster.placed(definitions, self.namespace))
        # In check mode, Helm would refuse the kinds that do not exist yet, and a release whose operation has not ended.
        is_pending = history.is_pending(history.read(cluster, self.namespace, self.name))
        if not cluster.check or (all(map(cluster.path, things)) and not is_pending):
            content = json.loads(self._run("--dry-run=server", "--output=json"))
            things = [*helm.objects_of(content.get("manifest", "")), *history.hooks_of(content)]
        if not (things or definitions):
            raise PlainkubeError("it has no objects. To remove all of them, remove the application")
        placed = cluster.placed(things, self.namespace)
        self.things = [thing for thing in placed if not plan.hook_events(thing)]
        self.hooks = [thing for thing in placed if plan.hook_events(thing)]

    def _run(self, *options: str) -> str:
        # After a failed installation, an upgrade would run the wrong hooks.
        verb = ["upgrade", "--reset-values"] if self._is_installed else ["install", "--replace"]
        common = ["--skip-crds", "--take-ownership", f"--timeout={self._timeout}s", *helm.client_side()]
        command = self._chart.command(*verb, *common, f"--description={self._description}", *options)
        return self._helm.run(command, self._chart.values, SECONDS + MOST_HOOKS * self._timeout)

    def _write(
        self, is_running: bool, before: dict[Key, Object], live: dict[Key, Object], leaving: list[Object]
    ) -> None:
        """Make the next revision. is_running: the application needs no installation hooks."""
        cluster, options = self._cluster, ["--no-hooks"] if is_running else []
        events = {f"{time}-{'upgrade' if self._is_installed else 'install'}" for time in ("pre", "post")}
        hooks = [hook for hook in self.hooks if events & plan.hook_events(hook) and not is_running]
        # The chart may label the namespace itself.
        if self._deadline and not any(thing["kind"] == "Namespace" for thing in (*self.things, *hooks)):
            readiness.require_admission_of_new(cluster, [*hooks, *self.things])
        for job in (thing for thing in self.things if plan.is_job(thing) and key(thing) in live):
            # A Job cannot be updated, only replaced.
            if plan.has_failed(live[key(job)]) or before.get(key(job), job).get("spec") != job.get("spec"):
                cluster.api.delete(objects.identity(live[key(job)]))
        try:
            self._run(*options)
        except helm.HelmError as error:
            if in_the_way := plan.predecessors(str(error), leaving):
                pruning.delete(cluster, in_the_way)
            elif not (plan.NO_WEBHOOK.search(str(error)) and self._await_webhooks([*self.things, *hooks])):
                raise
            self._run(*options)
        self._read(history.read(cluster, self.namespace, self.name))

    def _await_webhooks(self, things: Sequence[Object]) -> bool:
        """Return whether the webhooks for these objects answer in time. Raises PlainkubeError for unready pods."""
        waiting = [thing for thing in things if thing["kind"] not in objects.SHARED]

        def unanswered() -> bool:
            waiting[:] = [one for one in waiting if plan.NO_WEBHOOK.search(self._cluster.objection(one)[1])]
            return bool(waiting)

        if wait_for(unanswered, self._deadline, POLL_SECONDS):
            readiness.wait(self._cluster, self.things, 1)
        return not waiting

    def _report(self, earlier: Sequence[Revision], before: dict[Key, Object], live: dict[Key, Object]) -> None:
        number = earlier[-1].number if earlier else 0
        new = number + 1 if self._cluster.check else self._revisions[-1].number
        shown = summary(self.namespace, self.name)
        self._cluster.note_change({**shown, "revision": number} if number else None, {**shown, "revision": new})
        for thing in self.things:
            self._cluster.note_change(before.get(key(thing), thing) if key(thing) in live else None, thing)

    def _roll_back(self, good: Revision, others: Collection[Key]) -> str:
        """Return to a revision, and say how that has ended. Nothing, if there is no later one."""
        cluster, failed = self._cluster, history.read(self._cluster, self.namespace, self.name)
        if failed[-1].number == good.number:
            return ""
        try:
            _let_go(cluster, failed, set(map(key, good.things)), others)
            options = [f"--namespace={self.namespace}", f"--timeout={self._timeout}s", *helm.client_side()]
            self._helm.run(["rollback", *options, "--", self.name, str(good.number)], "", MOST_HOOKS * SECONDS)
            readiness.wait(cluster, good.things, self._deadline)
        except PlainkubeError as error:
            return f"The rollback to revision {good.number} has failed too: {error}"
        return f"The release was rolled back to revision {good.number}."


def summary(namespace: str, name: str) -> Object:
    """Return what stands for a release in the outcome of a run."""
    return {"apiVersion": "helm.sh/v1", "kind": "Release", "metadata": {"namespace": namespace, "name": name}}


def _let_go(
    cluster: Cluster,
    revisions: Sequence[Revision],
    staying: Collection[Key],
    others: Collection[Key],
    is_inherited: bool = False,
) -> list[Object]:
    """Return the stored objects that leave a release and may be deleted. Helm forgets the rest of those that leave.

    others: what other applications have.
    """
    live = cluster.existing(one for revision in revisions for one in revision.things if key(one) not in staying)
    own = [thing for name, thing in live.items() if name not in others]
    if is_inherited:
        cluster.notes += [
            f"{title(one)} has left its chart, but stays: this former twin has recovered it." for one in own
        ]
    deleted = [] if is_inherited else pruning.deletable(cluster, own)
    for revision in revisions:
        revision.disown(live.keys() - set(map(key, deleted)))
    return deleted


def remove(cluster: Cluster, connection: helm.Connection, namespace: str, name: str, others: Collection[Key]) -> None:
    """Uninstall a release, without its data and what other applications have. Raises PlainkubeError."""
    revisions = history.read(cluster, namespace, name)
    if not revisions:
        return
    last = revisions[-1]
    # An application that has a new name or source runs on, and must not be cleaned up.
    if any(key(thing) in others for thing in last.things if objects.has_pods(thing)):
        last.forget_hooks()
    deleted = _let_go(cluster, revisions, (), others)
    if not any("pre-delete" in plan.hook_events(hook) for hook in last.hooks):
        pruning.delete_custom(cluster, deleted)
    if not cluster.check:
        connection.run(["uninstall", f"--namespace={namespace}", "--", name], "", MOST_HOOKS * SECONDS)
    pruning.delete(cluster, deleted)
    cluster.outcome.removed.append(summary(namespace, name))
