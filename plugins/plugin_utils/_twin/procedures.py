# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The refresh and the activation of a twin, on its API. The same call completes one that was interrupted."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import groupby

from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import RESOURCES, Api, Object, path_of, title
from ...module_utils._kubernetes.kinds import list_kind
from ...module_utils._kubernetes.listing import Listing
from .._api import objects
from .._api.object_set import POLL_SECONDS
from . import holding, plan, portable, record, webhooks
from .record import Record
from .writer import Writer, listing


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
    if todo.steps or todo.unwanted or todo.now_held:
        known = record.write(api, replace(new, state=record.INCOMPLETE, version=known.version))
    _still(api, known)
    for thing in holding.gate(running):
        if (word := api.apply(thing, portable.MANAGER, force=True)[1]) != "unchanged":
            writer.changes.append((title(thing), "new" if word == "created" else word))
    copying = [(writer.copy, step) for step in todo.steps]
    for work, things in [(writer.delete, todo.unwanted), *copying, (writer.delete, todo.now_held)]:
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
        raise record.RecordConflict


def waiting(api: Api) -> list[Object]:
    """Return the objects that an activation writes, in order. Raises ApiError."""
    home = api.get(path_of(plan.HOME))
    if not home or "deletionTimestamp" in home["metadata"]:
        return []
    found = [
        thing
        for kind in ("CustomResourceDefinition", "ConfigMap")
        for thing in list_kind(api, kind, portable.NAMESPACE, labelSelector=portable.COPY)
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
    definitions = list(filter(holding.has_converter, things))
    writer.each(writer.copy, definitions)
    silent = _start_webhooks(api, writer, things, deadline)
    # A webhook that does not answer would refuse its own pod, and those that it may be waiting for.
    kinds = [portable.defined_by(thing) for thing in definitions if webhooks.called_by(thing) & silent]
    rest = [thing for thing in things if not holding.has_converter(thing)]
    late = [thing for thing in rest if webhooks.called_by(thing) & silent or objects.key(thing)[:2] in kinds]
    _create(writer, [thing for thing in rest if thing not in late])
    # Only now, so that no pod starts without the webhooks and quotas.
    writer.changes += [(title(thing), "removed") for thing in reversed(holding.gate()) if api.delete(thing)]
    unready = wait_for(lambda: _unready(api), deadline, POLL_SECONDS)
    if silent := _silent(api, silent):
        names = " and ".join(sorted(map("/".join, silent)))
        writer.problems += [f"{title(thing)} is still held, because no pod of {names} is ready." for thing in late]
    else:
        _create(writer, late)
    unready += [
        f"Pods have started before {title(thing)} could change them. Restart those that need it."
        for thing in late
        if thing["kind"] == "MutatingWebhookConfiguration"
    ]
    if things and not writer.problems:
        writer.each(lambda thing: "removed" if api.delete(thing) else "", [plan.HOME])
    return writer, unready


def _create(writer: Writer, things: Sequence[Object]) -> None:
    for _rank, step in groupby(things, holding.rank):
        writer.each(writer.create, list(step))


def _start_webhooks(api: Api, writer: Writer, things: Sequence[Object], deadline: int) -> set[webhooks.Service]:
    """Start the workloads that the API server calls. Returns the Services that have no ready pod in time."""
    serving = {
        name: workloads
        for name in {name for thing in things for name in webhooks.called_by(thing)}
        if (service := api.get(RESOURCES["Service"].path(*name))) and (workloads := webhooks.behind(service, things))
    }
    first = [thing for thing in things if any(thing in workloads for workloads in serving.values())]
    if first and (policy := api.get(path_of(holding.gate()[0]))):
        api.apply(holding.opened(policy, first), portable.MANAGER, force=True)
    writer.each(writer.create, first)
    return wait_for(lambda: _silent(api, serving), deadline, POLL_SECONDS)


def _silent(api: Api, services: Iterable[webhooks.Service]) -> set[webhooks.Service]:
    def is_ready(namespace: str, name: str) -> bool:
        slices = api.list(
            RESOURCES["EndpointSlice"].path(namespace), labelSelector=f"kubernetes.io/service-name={name}"
        )
        return any(one["conditions"].get("ready") for part in slices for one in part.get("endpoints") or ())

    return {service for service in services if not is_ready(*service)}


def _unready(api: Api) -> list[str]:
    return [
        f"{title(thing)}: {missing}. To see why, run: {objects.describe_command(thing)}"
        for kind in objects.WITH_PODS
        for thing in list_kind(api, kind, labelSelector=portable.COPY)
        if (missing := objects.missing_pods(thing))
    ]
