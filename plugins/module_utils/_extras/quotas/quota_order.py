# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The order in which tenants' objects are written, so that every tenant always has a limit."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..._access.confinement import TENANT_LABEL
from ..._access.deployer_rights import KINDS_ANNOTATION
from .quotas import (
    EXTRAS,
    Item,
    Plan,
    adopted,
    counted_later,
    given_kinds,
    label_of,
    quantities_of,
    replaced_in,
    stand_in,
)
from .tenants import Object


@dataclass(frozen=True)
class Write:
    """One request: apply an object, or delete the item's own object or its stand-in if there is none.

    The last write of an item completes it.
    """

    item: Item
    thing: Object | None
    completes: bool = True
    of_stand_in: bool = False


Chain = list[Write]


def write_order(plan: Plan) -> tuple[list[Chain], list[Chain]]:
    """Return two rounds of write chains, without refused items.

    Chains in a round may run in parallel, the writes in a chain run in order. After the first round, every new limit
    applies, and no quota counts for a tenant that loses its namespace. The second round raises and lifts limits. So no
    budget is exceeded in between, whatever the order within a round.
    """
    by_namespace: dict[str, list[Item]] = {}
    capped = {live.namespace: tenant for live, tenant in plan.kept if live.kind == "ResourceQuota"}
    for item in plan.items:
        if not item.reason:
            by_namespace.setdefault(item.where, []).append(item)
    first, second = [], []
    for namespace, items in by_namespace.items():
        down, up = _chains(items, capped.get(namespace, ""))
        if down:
            first.append(down)
        if up:
            second.append(up)
    return first, second


def _chains(items: Sequence[Item], kept_for: str) -> tuple[Chain, Chain]:
    """Return the chains of one namespace. kept_for: the tenant of its unchanged quotas, if it has any."""
    of_kind: dict[str, list[Item]] = {}
    going: list[Item] = []
    for item in items:
        if item.action in ("prune", "release"):
            going.append(item)
        else:
            of_kind.setdefault(item.kind, []).append(item)
    # New quotas only restrict what exists, so they come first, in both rounds.
    quotas = sorted(of_kind.get("ResourceQuota", []), key=lambda item: item.action != "create")
    limits = of_kind.get("LimitRange", [])
    namespaces = of_kind.get("Namespace", [])
    # Deployers lose their rights before the limits go.
    last = {"RoleBinding": -1, "ResourceQuota": 0, "LimitRange": 1, "Namespace": 9}
    farewell = [Write(item, item.wanted) for item in sorted(going, key=lambda item: last.get(item.kind, 2))]
    owner = next((item.tenant for found in of_kind.values() for item in found), kept_for)
    old = [item for item in going if item.kind == "ResourceQuota"]
    leaving = [Write(item, _uncounted(item), False) for item in old if item.tenant not in ("", owner)]
    if not (quotas or limits or namespaces or any(kind in of_kind for kind in EXTRAS)):
        # The namespace no longer has a tenant, so removed quotas make room for others. If other quotas stay, a removal
        # makes no room, because it only lifts a restriction.
        return (leaving, farewell) if kept_for else (farewell, [])
    replaced = replaced_in(quotas)
    tightening = any(_smaller(item) or _demands_more(item) for item in quotas)
    down = _restrictions(quotas, bool(kept_for or old)) + _stand_ins(replaced)
    if down and (tightening or replaced):
        down = [Write(item, item.wanted) for item in limits] + down
        limits = []
    down += leaving
    done = {id(write.item) for write in down if write.completes}
    grown: Chain = [Write(item, adopted(item)) for item in quotas if id(item) not in done and item.action != "replace"]
    if replaced:
        # With the stand-ins in place, the old quotas no longer limit anything.
        grown = [write for write in farewell if write.item.kind == "ResourceQuota"] + grown
        farewell = [write for write in farewell if write.item.kind != "ResourceQuota"]
    for item in replaced:
        grown += [Write(item, None, False), Write(item, item.wanted, False), Write(item, None, of_stand_in=True)]
    limit_writes = [Write(item, item.wanted) for item in limits]
    up: Chain = [Write(item, _with_kinds(item), _with_kinds(item) == item.wanted) for item in namespaces]
    up += limit_writes + grown if tightening else grown + limit_writes
    # Pods with two budgets cannot be evicted, so old budgets are removed first.
    up += [write for write in farewell if write.item.kind == "PodDisruptionBudget"]
    up += [Write(item, item.wanted) for kind in EXTRAS for item in of_kind.get(kind, ())]
    up += [write for write in farewell if write.item.kind != "PodDisruptionBudget"]
    # A removed kind stays recorded as long as some of its objects may exist.
    up += [Write(item, item.wanted) for item in namespaces if _with_kinds(item) != item.wanted]
    return down, up


def _restrictions(quotas: Sequence[Item], has_others: bool) -> Chain:
    """Return the writes that make the new limits of a namespace apply without raising any.

    has_others: the namespace also has quotas that stay unchanged or are removed.
    """
    chain: Chain = []
    for item in quotas:
        # A limit that is new to this quota can reduce what another one allows now.
        adds = _demands_more(item) and (has_others or any(other.live for other in quotas if other is not item))
        if item.action == "create":
            chain += [Write(item, counted_later(item), False)] if adds else []
        elif item.action != "replace" and (adds or _smaller(item) or _moves(item)):
            between = _between(item, adds)
            chain.append(Write(item, between, between == adopted(item)))
    return chain


def _uncounted(item: Item) -> Object:
    """Return a quota that will be removed, with its present limits but without a tenant."""
    metadata = {"name": item.name, "namespace": item.namespace, "labels": {TENANT_LABEL: ""}}
    return {"apiVersion": "v1", "kind": item.kind, "metadata": metadata, **(item.live.body if item.live else {})}


def _stand_ins(replaced: Sequence[Item]) -> Chain:
    """Return the writes before quotas are recreated: their stand-ins."""
    chain: Chain = []
    for item in replaced:
        if _moves(item) and item.live:
            metadata = counted_later(item)["metadata"]
            chain.append(Write(item, {**(item.wanted or {}), "metadata": metadata, **item.live.body}, False))
    return chain + [Write(item, stand_in(item), False) for item in replaced]


def _smaller(item: Item) -> list[str]:
    """Return the resources for which an existing quota would allow less."""
    if item.action == "replace":
        return []
    current = quantities_of(item.live_hard)
    wanted = quantities_of(item.wanted_hard)
    return [name for name in wanted if name in current and wanted[name] < current[name]]


def _moves(item: Item) -> bool:
    """Return whether a quota currently counts for another tenant."""
    before = label_of(item)
    return bool(before) and before != item.tenant


def _demands_more(item: Item) -> bool:
    """Return whether a quota requires requests or limits from pods that it did not require before."""
    return any(name not in item.live_hard for name in item.wanted_hard)


def _between(item: Item, adds: bool) -> Object:
    """Return a quota with the smaller of the old and new values. adds: also with the resources that are new to it."""
    wanted = adopted(item) or {}
    current = item.live_hard
    hard = {**item.wanted_hard, **current} if adds else dict(current)
    for name in _smaller(item):
        hard[name] = item.wanted_hard[name]
    owned = {path[2] for path in (item.live.owned if item.live else ()) if path[:2] == ("spec", "hard")}
    hard = {name: value for name, value in hard.items() if name in item.wanted_hard or name in owned}
    if label_of(item) != item.tenant:
        wanted = counted_later(item)
    return {**wanted, "spec": {**wanted["spec"], "hard": hard}}


def _with_kinds(item: Item) -> Object | None:
    """Return a namespace that records the kinds it had before in addition to those that it gets."""
    before = given_kinds(item.live)
    if item.wanted is None or not before:
        return item.wanted
    metadata = item.wanted["metadata"]
    annotations = metadata.get("annotations", {})
    now = [kind for kind in annotations.get(KINDS_ANNOTATION, "").split(",") if kind]
    together = ",".join(sorted({*before, *now}))
    return {**item.wanted, "metadata": {**metadata, "annotations": {**annotations, KINDS_ANNOTATION: together}}}
