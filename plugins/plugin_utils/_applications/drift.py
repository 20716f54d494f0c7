# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makes the objects of a release like its manifest, without a new revision.

An upgrade would run the chart's hooks, generate some charts' certificates again, and keep fields that were added.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import ApiError, Object, Unreachable, content, title
from .._api import objects
from . import fields, plan
from .cluster import Cluster
from .history import Revision
from .writing import Write


def repair(cluster: Cluster, things: Sequence[Object], live: Mapping[objects.Key, Object]) -> None:
    """Make the stored objects like these, apart from what controllers have set. Raises PlainkubeError."""
    _write(cluster, [one for one in things if objects.key(one) in live and _is_compared(live[objects.key(one)])], live)


def foresee(cluster: Cluster, things: Sequence[Object], live: Mapping[objects.Key, Object]) -> None:
    """In a dry run, note how the stored objects would change that a release takes over. Raises PlainkubeError."""
    taken = {
        name
        for name, one in live.items()
        if _is_compared(one) or not (plan.is_built_in(one) or one["kind"] in objects.SHARED)
    }
    _write(cluster, [one for one in things if objects.key(one) in taken], live, taken)


def settle(cluster: Cluster, things: Sequence[Object], revision: Revision, at_first: Sequence[Object]) -> bool:
    """Like repair(), for all objects of a new revision, and without what earlier revisions have left in them.

    at_first: the objects of an installation. Returns whether all could be compared: a webhook may not run yet.
    """
    live = cluster.existing(one for one in things if one["kind"] not in objects.SHARED)
    live = {
        name: one for name, one in live.items() if plan.is_labelled(one) or one["kind"] not in fields.WITH_FIXED_SPEC
    }
    if any(hook["kind"] in ("Job", "Pod") for hook in revision.hooks):
        live = {name: _credited_to_hooks(cluster, thing, revision) for name, thing in live.items()}
    first = {objects.key(thing): thing for thing in at_first}
    wanted = [
        _with_first_keys(one, first.get(name, {}), live[name]) for one in things if (name := objects.key(one)) in live
    ]
    taken = {objects.key(one) for one in wanted if _is_untouched(live[objects.key(one)], one)}
    return _write(cluster, wanted, live, taken, is_thorough=True)


def _is_untouched(live: Object, thing: Object) -> bool:
    """Return whether Helm has not written an object. An upgrade takes a custom resource over without a patch."""
    managers = {entry.get("manager") for entry in fields.entries(live)}
    return fields.HELM not in managers or plan.release_of(live) != plan.release_of(thing)


def _credited_to_hooks(cluster: Cluster, live: Object, revision: Revision) -> Object:
    """Rename the managers of what kubectl has set while Helm ran, so that it counts as a controller's."""

    def hook(entry: Object) -> str:
        is_in_time = revision.began <= entry.get("time", "") <= revision.ended
        return f"hook-{revision.number}-{entry['manager']}" if fields.is_by_hand(entry) and is_in_time else ""

    if not any(map(hook, fields.entries(live))):
        return live
    return fields.renamed(live, hook) if cluster.check else cluster.update(live, lambda now: fields.renamed(now, hook))


def _with_first_keys(thing: Object, first: Object, live: Object) -> Object:
    """Return a Secret with the stored keys that its chart only generates once, and expects to stay."""
    if thing["kind"] != "Secret":
        return thing
    once = {name: text for name, text in live.get("data", {}).items() if name in (first.get("stringData") or ())}
    secret = fields.as_stored(fields.without_nulls(thing))
    return {**secret, "data": once | secret.get("data", {})} if once else thing


def _write(
    cluster: Cluster,
    things: Sequence[Object],
    live: Mapping[objects.Key, Object],
    taken: Collection[objects.Key] = (),
    is_thorough: bool = False,
) -> bool:
    """taken: the objects that the release takes over. Their other managers are no controllers, but former owners."""
    results = cluster.objects.in_parallel(
        lambda one: _repaired(cluster, one, live[objects.key(one)], objects.key(one) in taken, is_thorough), things
    )
    for after in filter(None, results):
        cluster.note_change(live[objects.key(after)], after)
    return all(results)


def _is_from(live: Object, manager: str) -> bool:
    return any((entry.get("manager"), entry["operation"]) == (manager, "Apply") for entry in fields.entries(live))


def _is_edited(live: Object) -> bool:
    return any(map(fields.is_by_hand, fields.entries(live)))


def _is_compared(live: Object) -> bool:
    if live["kind"] in objects.SHARED:
        return False
    if plan.is_labelled(live):
        return True
    # A chart may look up the password that a person has set. Operators rewrite their custom resources.
    return live["kind"] not in ("Secret", *fields.WITH_FIXED_SPEC) and (plan.is_built_in(live) or _is_edited(live))


def _repaired(cluster: Cluster, thing: Object, live: Object, is_taken: bool, is_thorough: bool) -> Object | None:
    """Return the stored object afterwards, or None if a webhook does not answer."""
    path, wanted = cluster.path(thing), fields.as_stored(thing)
    if not is_taken:
        wanted = fields.without_controlled(wanted, live)
    # An empty key becomes an empty text, which an object that was applied with it must keep.
    if not (plan.is_labelled(live) or _is_from(live, fields.HELM)):
        wanted = fields.without_nulls(wanted)
    try:
        after = Write(cluster.api, path, fields.HELM, dry_run=True, is_thorough=is_thorough).make(wanted, live)
    except ApiError as error:
        # Helm also installs objects with fields that the API does not know.
        if isinstance(error, Unreachable) or plan.is_labelled(live):
            raise
        if is_thorough and plan.NO_WEBHOOK.search(error.reason):
            return None
        if is_thorough and plan.release_of(live) != plan.release_of(thing):
            raise PlainkubeError(f"{title(thing)} cannot be taken over: {error.reason}") from error
        if is_thorough:
            cluster.notes.append(f"{title(thing)} cannot be compared with its manifest: {error.reason}")
        elif _is_edited(live):
            cluster.notes.append(f"Changes with kubectl cannot be reverted: {error}")
        return live
    if cluster.check or content(after) == content(live):
        return after
    after = Write(cluster.api, path, fields.HELM, dry_run=False, is_thorough=is_thorough).make(wanted, live)
    if _is_from(after, objects.FIELD_MANAGER) and _is_from(after, fields.HELM):
        # It was a manifest or a rendered chart's. An empty object gives up all fields.
        after = cluster.api.apply(objects.identity(after), objects.FIELD_MANAGER, live=after, path=path)[0]
    return after
