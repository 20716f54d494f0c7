# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reverts changes to the objects of a release, without a new revision.

An upgrade would run the chart's hooks, generate some charts' certificates again, and keep fields that were added.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    ApiError,
    Object,
    Unreachable,
    content,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications import fields, plan
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import Cluster
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.writing import Write


def repair(cluster: Cluster, things: Sequence[Object], live: Mapping[objects.Key, Object]) -> None:
    """Make the stored objects like these, apart from what controllers have set. Raises PlainkubeError."""
    compared = [thing for thing in things if objects.key(thing) in live and _is_compared(live[objects.key(thing)])]
    for after in cluster.objects.together(lambda thing: _repaired(cluster, thing, live[objects.key(thing)]), compared):
        cluster.note_change(live[objects.key(after)], after)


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


def _repaired(cluster: Cluster, thing: Object, live: Object) -> Object:
    path, wanted = cluster.path(thing), fields.without_controlled(thing, live)
    # An empty key becomes an empty text, which an object that was applied with it must keep.
    if not (plan.is_labelled(live) or _is_from(live, fields.HELM)):
        wanted = fields.without_nulls(wanted)
    try:
        after = Write(cluster.api, path, fields.HELM, dry_run=True).make(wanted, live)
    except ApiError as error:
        # Helm also installs objects with fields that the API does not know.
        if isinstance(error, Unreachable) or plan.is_labelled(live):
            raise
        if _is_edited(live):
            cluster.notes.append(f"Changes with kubectl cannot be reverted: {error}")
        return live
    if cluster.check or content(after) == content(live):
        return after
    after = Write(cluster.api, path, fields.HELM, dry_run=False).make(wanted, live)
    if _is_from(after, objects.FIELD_MANAGER) and _is_from(after, fields.HELM):
        # It was a manifest or a rendered chart's. An empty object gives up all fields.
        after = cluster.api.apply(objects.identity(after), objects.FIELD_MANAGER, live=after, path=path)[0]
    return after
