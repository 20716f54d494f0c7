# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What happens around each operation of Helm: it is kept from deleting, and its result is compared afterwards."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from typing import NamedTuple

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import Object, title
from .._api import objects
from .._api.objects import Key, key
from . import helm, history, hooks, plan, pruning
from .cluster import Cluster
from .history import Revision
from .owners import Owners
from .record import Record
from .sources import SECONDS

# Helm's timeout is for each hook.
MOST_HOOKS = 20


class Context(NamedTuple):
    """What all releases of a run share."""

    cluster: Cluster
    helm: helm.Connection
    record: Record
    owners: Owners


def summary(namespace: str, name: str) -> Object:
    """Return what stands for a release in the outcome of a run."""
    return {"apiVersion": "helm.sh/v1", "kind": "Release", "metadata": {"namespace": namespace, "name": name}}


@contextmanager
def only(staying: Collection[Key], revisions: Sequence[Revision]) -> Iterator[None]:
    """Hide from Helm the objects that leave a release, and those whose API version it could no longer read."""
    try:
        for revision in revisions:
            revision.show(staying)
        yield
    finally:
        for revision in revisions:
            revision.show_all()


def note_leaving(
    context: Context, name: str, revisions: Sequence[Revision], staying: Collection[Key], is_inherited: bool = False
) -> None:
    """Record the objects that leave a release, so that the end of this run or of a later one deletes them."""
    cluster = context.cluster
    live = cluster.existing(one for revision in revisions for one in revision.things if key(one) not in staying)
    for thing in live.values():
        if is_inherited:
            cluster.notes.append(f"{title(thing)} has left its chart, but stays: this former twin has recovered it.")
        else:
            context.record.leaving[thing["metadata"]["uid"]] = {**objects.identity(thing), "application": name}
    context.record.save()


def left(context: Context, wanted: Collection[Key], name: str = "") -> list[Object]:
    """Return the stored objects that have left releases, or the one with this name, and that are not wanted."""
    cluster, leaving = context.cluster, context.record.leaving
    noted = [one for one in leaving.values() if name in ("", one["application"]) and key(one) not in wanted]
    return [one for one in cluster.existing(map(cluster.served, noted)).values() if one["metadata"]["uid"] in leaving]


class Removal(NamedTuple):
    """The end of a release. things: its stored objects that nobody wants. hooks: those that run, as Helm lists them."""

    namespace: str
    name: str
    revisions: Sequence[Revision]
    things: Sequence[Object] = ()
    hooks: Sequence[Object] = ()
    notes: Sequence[str] = ()


def removal(context: Context, namespace: str, name: str, wanted: Collection[Key]) -> Removal:
    """Plan the end of a release. Without revisions, there is nothing to uninstall."""
    cluster, owners, revisions = context.cluster, context.owners, history.read(context.cluster, namespace, name)
    if not revisions:
        return Removal(namespace, name, ())
    live = cluster.existing(thing for revision in revisions for thing in revision.things)
    for thing in live.values():
        if plan.release_of(thing) == f"{namespace}/{name}" and (owner := owners.in_git(thing)):
            note = f"Application {name} was let go instead of removed, because {owner} manages it."
            return Removal(namespace, name, (), notes=[note])
    ending, notes = hooks.on("delete", revisions[-1].hooks), []
    # An application that has a new name, source or owner runs on, and must not be cleaned up.
    runs_on = any(objects.has_pods(one) and (key(one) in wanted or owners.of(one)) for one in live.values())
    if endangered := hooks.with_data(ending, cluster.existing(ending)):
        notes.append(f"Application {name}: its deletion hooks were skipped, to keep {title(endangered[0])}.")
    things = [one for one in live.values() if key(one) not in wanted]
    # Helm's own list, because a hook with a generateName is not among the objects.
    due = [
        one
        for one in revisions[-1].content.get("hooks", ())
        if {"pre-delete", "post-delete"} & {*one.get("events", ())}
    ]
    return Removal(namespace, name, revisions, things, () if runs_on or endangered else due, notes)


def remove(context: Context, planned: Removal, wanted: Collection[Key], deletable: Collection[Key]) -> None:
    """Uninstall a release, of whose objects Helm only sees the deletable ones. Raises PlainkubeError."""
    cluster, namespace, name = context.cluster, planned.namespace, planned.name
    note_leaving(context, name, planned.revisions, wanted)
    deleted = [one for one in planned.things if key(one) in deletable]
    last, keys = planned.revisions[-1], set(map(key, deleted))
    options = [] if planned.hooks else ["--no-hooks"]
    if not any("pre-delete" in hook["events"] for hook in planned.hooks):
        pruning.delete_custom(cluster, deleted)
    if not cluster.check:
        last.show(keys)
        try:
            context.helm.run(["uninstall", *options, f"--namespace={namespace}", "--", name], "", MOST_HOOKS * SECONDS)
        except helm.HelmError as error:
            raise PlainkubeError(
                f"{error}\nIf a hook cannot succeed, run this, which keeps the application's data, and then the "
                f"playbook again: helm uninstall --no-hooks --namespace {namespace} {name}"
            ) from error
    pruning.delete(cluster, deleted)
    cluster.outcome.removed.append(summary(namespace, name))
