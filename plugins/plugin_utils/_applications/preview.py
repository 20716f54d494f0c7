# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the next revision of a release would have, and how Helm has to make it, by what exists in the cluster."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Object, title
from .._api.objects import Key, key
from . import helm, history, hooks, namespaces, plan
from .charts import Chart
from .history import Revision
from .hooks import INSTALL, UPGRADE, Operation
from .revising import MOST_HOOKS, Context
from .sources import SECONDS, Capabilities

# The label of a revision that has installed an application that was already running.
ADOPTION = "plainkube.io/adoption"


class Preview:
    """Writes nothing.

    definitions: the chart's crds/. at_first: the objects of an installation in an empty cluster. is_exact: Helm has
    rendered things and hooks with what the chart looks up. live: those of them that exist.
    """

    def __init__(self, context: Context, chart: Chart, capabilities: Capabilities, is_installed: bool) -> None:
        """Render the chart. Raises PlainkubeError."""
        self._context, self._cluster, self._chart = context, context.cluster, chart
        self._namespace, self._capabilities = chart.application["namespace"], capabilities
        self.course = self._usual = Operation(UPGRADE if is_installed else INSTALL)
        self.is_exact = False
        self.at_first: list[Object] = []
        self.live: dict[Key, Object] = {}
        self.notes: list[str] = []
        self.refusals: list[str] = []
        definitions, self._rendered = self._template(capabilities, is_installed)
        self.definitions = self._cluster.placed(definitions, self._namespace)

    def _template(self, capabilities: Capabilities, is_installed: bool) -> tuple[list[Object], list[Object]]:
        chart, upgrade = self._chart, ["--is-upgrade"] if is_installed else []
        with contextlib.suppress(helm.HelmError):
            found = helm.split(chart.rendered(capabilities))
            self.at_first = self._cluster.placed(found[1], self._namespace)
            return found
        # It may need a value only for its installation, or what it looks up.
        with contextlib.suppress(helm.HelmError):
            if upgrade:
                return helm.split(chart.rendered(capabilities, *upgrade))
        words = chart.command("template", "--dry-run=server", "--take-ownership", *chart.contents, *upgrade)
        return helm.split(self._context.helm.run(words, chart.values))

    @property
    def things(self) -> list[Object]:
        """Its objects, without hooks."""
        return [one for one in self._cluster.placed(self._rendered, self._namespace) if not plan.hook_events(one)]

    @property
    def hooks(self) -> list[Object]:
        """The objects of all its hooks."""
        return [one for one in self._cluster.placed(self._rendered, self._namespace) if plan.hook_events(one)]

    @property
    def due(self) -> list[Object]:
        """The hooks that will run."""
        return hooks.on(self.course.verb, self.hooks) if self.course.with_hooks else []

    def run(self, *options: str) -> str:
        """Make the revision, or with options a dry run of it. Raises PlainkubeError."""
        chart, (verb, with_hooks) = self._chart, self.course
        timeout = chart.application["deadline"] or SECONDS
        words = [verb, "--reset-values" if verb == UPGRADE else "--replace", "--skip-crds", "--take-ownership"]
        if not with_hooks:
            words += ["--no-hooks", *([f"--labels={ADOPTION}=true"] if verb == INSTALL else [])]
        words += [f"--timeout={timeout}s", *helm.client_side(), f"--description={chart.description}", *options]
        return self._context.helm.run(chart.command(*words), chart.values, SECONDS + MOST_HOOKS * timeout)

    def decide(self, revisions: Sequence[Revision], was_rendered: bool, asks_helm: bool) -> None:
        """Choose the course. asks_helm: Helm can read the release, and knows all kinds. Raises PlainkubeError."""
        self.course, self.is_exact, self.notes = self._usual, asks_helm, []
        self._look()
        if not (self._rendered or self.definitions):
            raise PlainkubeError("it has no objects. To remove all of them, remove the application")
        is_running = was_rendered or any(hooks.is_at_work(one) and key(one) in self.live for one in self.things)
        if self.course.verb == INSTALL and is_running:
            self._continue_installation(revisions)
        if self._chart.application.get("skip_hooks"):
            self.course = self.course._replace(with_hooks=False)
        # What a failed installation has made is not in use, unless that runs.
        self._judge_hooks(revisions[0] if revisions and self.course.verb == INSTALL and not is_running else None)

    def _look(self) -> None:
        if self.is_exact:
            self._rendered = self._dry_run()
        self.live = self._cluster.existing([*self.things, *self.hooks])
        # The run creates it before Helm starts.
        home = namespaces.named(self._namespace)
        if key(home) in map(key, self.hooks):
            self.live.setdefault(key(home), home)

    def _dry_run(self) -> list[Object]:
        content = json.loads(self.run("--dry-run=server", "--output=json"))
        return [*helm.objects_of(content.get("manifest", "")), *history.hooks_of(content)]

    def _continue_installation(self, failed: Sequence[Revision]) -> None:
        """For an application that runs, installation hooks only complete a failed installation, and replace nothing."""
        due = self.due
        if not failed:
            self.course = Operation(INSTALL, with_hooks=False)
        elif (
            not failed[-1].lacks_installation_hooks
            or any(ADOPTION in revision.labels for revision in failed)
            or hooks.with_data(due, self.live)
            or self._replaced_keys()
        ):
            self.course = Operation(UPGRADE)
            self._look()
        if skipped := [title(hook) for hook in due if key(hook) not in map(key, self.due)]:
            self.notes.append(f"it runs already, so these installation hooks are skipped: {', '.join(skipped)}.")

    def _replaced_keys(self) -> list[Object]:
        if not (secrets := hooks.replaced_secrets(self.due, self.live)):
            return []
        again = self._dry_run() if self.is_exact else self._template(self._capabilities, self.course.verb == UPGRADE)[1]
        return hooks.generated(secrets, self._cluster.placed(again, self._namespace))

    def _judge_hooks(self, failed: Revision | None) -> None:
        def is_older(hook: Object) -> bool:
            created = self.live[key(hook)]["metadata"].get("creationTimestamp", "")
            return not failed or hook["kind"] == "Namespace" or created < failed.began

        endangered = list(filter(is_older, hooks.with_data(self.due, self.live)))
        for secret in filter(is_older, self._replaced_keys()):
            # A new installation may find the volumes of an earlier one, which only its key can open.
            claims = RESOURCES["PersistentVolumeClaim"].path(secret["metadata"]["namespace"])
            if self.course.verb == INSTALL and any(self._cluster.api.list_metadata(claims)):
                endangered.append(secret)
            else:
                self.notes.append(f"a hook of its chart replaces the generated contents of {title(secret)}.")
        self.refusals = [
            f"{title(hook)} is a hook of its chart, so Helm would delete it and create a new one. Turn that hook off "
            "in the chart's values, or set skip_hooks: true."
            + ("" if hook["kind"] == "Namespace" else " If you do not need its contents, delete it with kubectl.")
            for hook in endangered
        ]
