# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The refresh and the activation of a twin, on its API. The same call completes one that was interrupted."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    RESOURCES,
    Api,
    Object,
    path_of,
    title,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.listing import Listing
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import POLL_SECONDS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import holding, plan, portable, record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.record import Record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.writer import Writer, listing

WITH_PODS = ("Deployment", "StatefulSet", "DaemonSet")


def refresh(
    api: Api, source: Listing, known: Record, new: Record, exclude: Sequence[str], running: Sequence[str]
) -> tuple[Writer, list[str]]:
    """Make the twin a copy of the source. Returns what was done, and what stays different. Raises PlainkubeError.

    known: its record, as it was when the refresh was allowed. new: that of the source.
    """
    live = listing(api)
    todo = plan.plan(portable.selected(source.things, exclude), live.things, source.unreadable)
    writer, new = Writer(api), replace(new, state=record.HELD)
    for place, unreadable in (("backup", source.unreadable), ("twin", live.unreadable)):
        writer.problems += [
            f"The kind {kind} cannot be read in the {place}: {reason}"
            for kind, reason in unreadable.items()
            if f"{kind} *" not in exclude
        ]
    before = known
    if todo.steps or todo.unwanted:
        known = record.write(api, replace(new, state=record.INCOMPLETE, version=known.version))
    _still(api, known)
    for thing in holding.gate(running):
        if (word := api.apply(thing, portable.MANAGER, force=True)[1]) != "unchanged":
            writer.changes.append((title(thing), "new" if word == "created" else word))
    for work, things in [(writer.delete, todo.unwanted), *((writer.copy, step) for step in todo.steps)]:
        _still(api, known)
        writer.each(work, things)
    new = replace(new, state=record.INCOMPLETE if writer.problems else record.HELD, version=known.version)
    if new != known:
        record.write(api, new)
    if new != before:
        writer.changes.append((title(portable.RECORD), "changed" if before.state else "new"))
    return writer, todo.kept


def _still(api: Api, known: Record) -> None:
    if record.read(api).version != known.version:
        raise record.Overtaken


def waiting(api: Api) -> list[Object]:
    """Return the objects that an activation writes, in order. Raises ApiError."""
    home = api.get(path_of(plan.HOME))
    if not home or "deletionTimestamp" in home["metadata"]:
        return []
    found = [
        {"apiVersion": RESOURCES[kind].api_version, "kind": kind, **thing}
        for kind in ("CustomResourceDefinition", "ConfigMap")
        for thing in api.list(RESOURCES[kind].path(portable.NAMESPACE), labelSelector=portable.COPY)
    ]
    return sorted(
        (portable.cleaned(holding.released(thing)) for thing in found if holding.is_held(thing)), key=holding.rank
    )


def activate(api: Api, known: Record, things: list[Object], deadline: int) -> tuple[Writer, list[str]]:
    """Create the things of waiting(), and let pods start. Returns what was done, and what is not ready in time."""
    writer = Writer(api)
    if known.state != record.ACTIVE:
        # First, because no refresh may follow.
        record.write(api, replace(known, state=record.ACTIVE))
        writer.changes.append((title(portable.RECORD), "changed"))
    for rank, step in groupby(things, holding.rank):
        writer.each(writer.create if rank else writer.copy, list(step))
    # Only now, so that no pod starts without the webhooks and quotas.
    writer.changes += [(title(thing), "removed") for thing in reversed(holding.gate()) if api.delete(thing)]
    unready = wait_for(lambda: _unready(api), deadline, POLL_SECONDS)
    if things and not writer.problems:
        writer.each(lambda thing: "removed" if api.delete(thing) else "", [plan.HOME])
    return writer, unready


def _unready(api: Api) -> list[str]:
    return [
        f"{title(thing)}: {missing}. To see why, run: {objects.describe_command(thing)}"
        for kind in WITH_PODS
        for thing in ({"kind": kind, **item} for item in api.list(RESOURCES[kind].path(), labelSelector=portable.COPY))
        if (missing := objects.missing_pods(thing))
    ]
