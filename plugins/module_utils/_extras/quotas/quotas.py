# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Compares tenants with a cluster: what has to be written, and what prevents it.

Pure functions. Budgets hold at any time: what shrinks is written before anything grows, and a quota that does both
first gets the smaller of both values. A quota whose scopes change has a stand-in until it is recreated.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any, NamedTuple

from ..._access.confinement import TENANT_LABEL
from ..._access.deployer_rights import KINDS_ANNOTATION
from ..._base.file_nodes import FileFault
from ..._kubernetes.quantities import add_quantities, parse_quantity, same_quantity
from . import deployers
from .disruption_budgets import Application, budgets
from .resource_names import ALIASES
from .tenant_objects import extra_kinds, namespace_object, objects
from .tenants import (
    FIELD_MANAGER,
    MADE_ANNOTATION,
    Document,
    Member,
    Object,
    Tenant,
    share,
)

Path = tuple[str, ...]
# Kinds that every run reads, and those that only some tenants have. Deployers get in last, when all limits apply.
ALWAYS = ("Namespace", "ResourceQuota", "LimitRange")
EXTRAS = ("NetworkPolicy", "PodDisruptionBudget", "ServiceAccount", *deployers.KINDS)
# These objects can belong to others too, so we only remove our own fields from them.
SHARED = ("Namespace", "ServiceAccount")
# Values that the API replaces as a whole.
WHOLE = frozenset(
    {
        ("spec", name)
        for name in (
            "limits",
            "scopes",
            "scopeSelector",
            "podSelector",
            "policyTypes",
            "ingress",
            "egress",
            "selector",
        )
    }
    | {("roleRef",)}
)
# The fields of a LimitRange that contain quantities by resource.
LIMIT_MAPS = ("min", "max", "default", "defaultRequest", "maxLimitRequestRatio")


class Live(NamedTuple):
    """The data that is kept about an object in the cluster."""

    kind: str
    namespace: str
    name: str
    uid: str
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    body: Mapping[str, Any]  # spec, or our fields next to metadata
    owned: frozenset[Path]  # fields that we applied
    others: Mapping[Path, str]  # fields of other field managers, with their names
    used: Mapping[str, str]
    going: bool  # it is being deleted

    @property
    def title(self) -> str:
        """Kind and name for messages."""
        return f"{self.kind} " + "/".join(part for part in (self.namespace, self.name) if part)


Key = tuple[str, str, str]
State = dict[Key, Live]


class Reader:
    """Reduces objects to what is needed; equal sets of fields are stored once."""

    def __init__(self) -> None:
        self._fields: dict[str, frozenset[Path]] = {}
        self._bodies: dict[str, Any] = {}

    def live(self, kind: str, thing: Mapping[str, Any]) -> Live:
        """Return the data to keep about an object."""
        metadata = thing["metadata"]
        owned: frozenset[Path] = frozenset()
        others: dict[Path, str] = {}
        for entry in metadata.get("managedFields", ()):
            paths = self._paths(entry.get("fieldsV1", {}))
            if entry["manager"] == FIELD_MANAGER and entry["operation"] == "Apply":
                owned = paths
            elif not entry.get("subresource"):
                others.update(dict.fromkeys(paths, entry["manager"]))
        body = {"spec": thing.get("spec", {})} if kind not in SHARED else {}
        if "automountServiceAccountToken" in thing:
            body = {"automountServiceAccountToken": thing["automountServiceAccountToken"]}
        if kind in deployers.KINDS:
            body = {name: thing[name] for name in ("rules", "roleRef", "subjects") if name in thing}
        return Live(
            kind=kind,
            namespace=metadata.get("namespace", ""),
            name=metadata["name"],
            # The result of a dry run has no uid.
            uid=metadata.get("uid", ""),
            labels=metadata.get("labels", {}),
            annotations={name: value for name, value in metadata.get("annotations", {}).items() if "plainkube" in name},
            body=self._bodies.setdefault(json.dumps(body, sort_keys=True), body),
            owned=owned,
            others=others,
            used=thing.get("status", {}).get("used", {}),
            going="deletionTimestamp" in metadata,
        )

    def _paths(self, fields: Mapping[str, Any]) -> frozenset[Path]:
        text = json.dumps(fields)
        if text not in self._fields:
            self._fields[text] = frozenset(_leaves_of_fields(fields, ()))
        return self._fields[text]


def _leaves_of_fields(fields: Mapping[str, Any], path: Path) -> Iterator[Path]:
    inner = {name: value for name, value in fields.items() if name != "."}
    if not inner and path:
        yield path
    for name, value in inner.items():
        yield from _leaves_of_fields(value, (*path, name[2:] if name.startswith("f:") else name))


def flattened(thing: Mapping[str, Any]) -> dict[Path, Any]:
    """Return the fields that an applied object sets, by path."""
    found: dict[Path, Any] = {}
    metadata = thing["metadata"]
    for part in ("labels", "annotations"):
        for name, value in metadata.get(part, {}).items():
            found["metadata", part, name] = value
    for name, value in thing.items():
        if name not in ("apiVersion", "kind", "metadata"):
            _collect(value, (name,), found)
    return found


def _collect(value: Any, path: Path, found: dict[Path, Any]) -> None:
    if isinstance(value, Mapping) and path not in WHOLE:
        for name, inner in value.items():
            _collect(inner, (*path, name), found)
    else:
        found[path] = value


def value_at(live: Live, path: Path) -> Any:
    """Return a field of a live object, None if it does not exist."""
    if path[0] == "metadata":
        return (live.labels if path[1] == "labels" else live.annotations).get(path[2])
    value: Any = live.body
    for name in path:
        if not isinstance(value, Mapping) or name not in value:
            return None
        value = value[name]
    return value


def same(path: Path, one: Any, other: Any) -> bool:
    """Return whether two values of a field are equal in meaning."""
    if one == other:
        return True
    if one is None or other is None:
        return False
    if path[:2] == ("spec", "hard"):
        return same_quantity(one, other)
    if path == ("spec", "limits"):
        return len(one) == len(other) and all(map(_same_limits, one, other))
    return False


def _same_limits(one: Mapping[str, Any], other: Mapping[str, Any]) -> bool:
    if set(one) != set(other) or one["type"] != other["type"]:
        return False
    return all(
        set(one[part]) == set(other[part])
        and all(same_quantity(one[part][name], other[part][name]) for name in one[part])
        for part in LIMIT_MAPS
        if part in one
    )


def quantities_of(texts: Mapping[str, Any]) -> dict[str, Fraction]:
    """Return the amounts in a mapping from resource to text."""
    return {name: parse_quantity(value) for name, value in texts.items()}


# Differences


@dataclass
class Item:
    """An object and what happens to it. wanted is None if it is to be removed."""

    kind: str
    namespace: str
    name: str
    tenant: str
    wanted: Object | None
    live: Live | None
    action: str  # create, change, replace, prune, release
    fields: tuple[Path, ...] = ()
    reason: str = ""  # the reason if it is not written

    @property
    def title(self) -> str:
        """Kind and name for messages."""
        return f"{self.kind} " + "/".join(part for part in (self.namespace, self.name) if part)

    @property
    def where(self) -> str:
        """The namespace of the object; for a namespace, itself."""
        return self.namespace or self.name

    @property
    def wanted_hard(self) -> Mapping[str, str]:
        """The amounts of the wanted quota."""
        return dict((self.wanted or {}).get("spec", {}).get("hard", {}))

    @property
    def live_hard(self) -> Mapping[str, str]:
        """The amounts of the existing quota."""
        return self.live.body.get("spec", {}).get("hard", {}) if self.live else {}


def compare(wanted: Object, live: Live | None) -> tuple[Path, ...] | None:
    """Return the fields that an apply would change: empty if only their manager changes, None if nothing does."""
    claimed = flattened(wanted)
    if live is None:
        return tuple(claimed)
    different = [path for path, value in claimed.items() if not same(path, value, value_at(live, path))]
    dropped = [path for path in live.owned if path not in claimed]
    if not different and not dropped and live.owned == frozenset(claimed):
        return None
    return (*different, *dropped)


def has_drifted(item: Item) -> bool:
    """Return whether an item restores an object of ours."""
    return item.live is not None and bool(item.live.owned) and item.action == "change"


def conflicts(item: Item) -> dict[str, list[str]]:
    """Return the fields for which other managers set different values, by manager.

    In an object that is ours already, that is drift and no conflict.
    """
    found: dict[str, list[str]] = {}
    if item.live is None or item.wanted is None or has_drifted(item):
        return found
    for path, value in flattened(item.wanted).items():
        manager = item.live.others.get(path)
        if manager and not same(path, value, value_at(item.live, path)):
            found.setdefault(manager, []).append(".".join(path))
    return found


def adopted(item: Item) -> Object | None:
    """Return the wanted object with equal quantities spelt as in the live one, so that spelling causes no conflict."""
    if item.wanted is None or item.live is None or item.kind != "ResourceQuota":
        return item.wanted
    hard = {
        name: item.live_hard[name] if name in item.live_hard and same_quantity(value, item.live_hard[name]) else value
        for name, value in item.wanted_hard.items()
    }
    return {**item.wanted, "spec": {**item.wanted["spec"], "hard": hard}}


# The plan


@dataclass
class Plan:
    """The differences, the unchanged objects, and what prevents writing."""

    items: list[Item] = field(default_factory=list)
    kept: list[tuple[Live, str]] = field(default_factory=list)  # unchanged, with the tenant
    faults: list[FileFault] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)

    @property
    def unchanged(self) -> list[str]:
        """Kind and name of the unchanged objects."""
        return [live.title for live, _tenant in self.kept]

    def unchanged_entries(self) -> list[dict[str, str]]:
        """Return the unchanged objects for reports."""
        return [
            {"kind": live.kind, "namespace": live.namespace, "name": live.name, "tenant": tenant}
            for live, tenant in self.kept
        ]


def needed_extras(document: Document, namespaces: Iterable[Live] = ()) -> list[str]:
    """Return the additional kinds that must be listed: those in the document, and those that namespaces had before."""
    wanted = {kind for profile in document.profiles.values() for kind in extra_kinds(profile)}
    if any(tenant.deployers for tenant in document.tenants.values()):
        wanted.update(deployers.KINDS)
    if any(tenant.isolated for tenant in document.tenants.values()):
        wanted.add("NetworkPolicy")
    for live in namespaces:
        if live.owned:
            wanted.update(given_kinds(live))
    return [kind for kind in EXTRAS if kind in wanted]


def names_classes(document: Document) -> bool:
    """Return whether a document has quotas for certain PriorityClasses."""
    return any(quota.priority_classes for profile in document.profiles.values() for quota in profile.quotas)


def writes_classes(plan: Plan) -> bool:
    """Return whether the plan writes a quota for certain PriorityClasses."""
    return any(item.wanted and "scopeSelector" in item.wanted.get("spec", {}) for item in plan.items)


def given_kinds(live: Live | None) -> list[str]:
    return [kind for kind in (live.annotations.get(KINDS_ANNOTATION, "") if live else "").split(",") if kind in EXTRAS]


def is_ours(live: Live) -> bool:
    """Return whether an object has our label, and fields of our field manager."""
    return bool(live.owned) and TENANT_LABEL in live.labels


def build(
    document: Document,
    found: Sequence[Member],
    state: State,
    delete_namespaces: bool = False,
    applications: Mapping[str, Sequence[Application]] | None = None,
    services: Mapping[str, Sequence[Object]] | None = None,
    confinement: str = "deny",
) -> Plan:
    """Return the plan for the members of all tenants. applications, by namespace, get disruption budgets.

    services: those of the isolated namespaces.
    """
    plan = Plan()
    budgets_of_others: dict[str, list[Mapping[str, Any] | None]] = {}
    for live in state.values():
        if live.kind == "PodDisruptionBudget" and not live.owned:
            budgets_of_others.setdefault(live.namespace, []).append(live.body["spec"].get("selector"))
    peers = {(one.tenant, peer) for one in found for peer in (*one.allow_from, *one.profile.allow_to)}
    connected = {peer.partition(":")[2] or own for own, peer in peers if peer.startswith("tenant")}
    wanted_keys: set[Key] = set()
    for member in found:
        live_namespace = state.get(("Namespace", "", member.namespace))
        if live_namespace is None and not document.tenants[member.tenant].create_namespaces:
            remedy = f"Correct the name, create the namespace, or set tenants.{member.tenant}.create_namespaces: true."
            plan.faults.append(FileFault(member.path, f"namespace {member.namespace} does not exist", remedy))
            continue
        if live_namespace and live_namespace.going:
            remedy = "Wait until it is deleted, or remove it from the document."
            plan.faults.append(FileFault(member.path, f"namespace {member.namespace} is being deleted", remedy))
            continue
        made = live_namespace is None or MADE_ANNOTATION in live_namespace.annotations
        kinds = {*extra_kinds(member.profile), *(deployers.KINDS if member.deployers else ())}
        kinds |= {"NetworkPolicy"} if member.isolated else set()
        own = namespace_object(member, made, kinds, member.tenant in connected, confinement)
        to_protect = (applications or {}).get(member.namespace, ()) if member.profile.disruption_budget else ()
        made_budgets = budgets(
            member.profile.disruption_budget, to_protect, budgets_of_others.get(member.namespace, ())
        )
        things = [*([own] if own else ()), *objects(member, made_budgets, (services or {}).get(member.namespace, ()))]
        for thing in things:
            metadata = thing["metadata"]
            key = (thing["kind"], metadata.get("namespace", ""), metadata["name"])
            wanted_keys.add(key)
            _compare_into(plan, member, thing, key, state.get(key))
    # The stand-in of an interrupted run is still needed.
    wanted_keys.update(("ResourceQuota", item.namespace, stand_in_name(item)) for item in replaced_in(plan.items))
    tenants = {member.namespace: member.tenant for member in found}
    for key, live in state.items():
        if key not in wanted_keys and live.owned and not live.going and (is_ours(live) or live.kind in SHARED):
            _drop_into(plan, live, tenants, delete_namespaces)
    return plan


def _compare_into(plan: Plan, member: Member, thing: Object, key: Key, live: Live | None) -> None:
    fields = compare(thing, live)
    if fields is None and live:
        plan.kept.append((live, member.tenant))
        return
    action = "change" if live else "create"
    if live and key[0] == "ResourceQuota" and _scopes(live.body["spec"]) != _scopes(thing["spec"]):
        # The API does not allow changing the scopes of a quota.
        action = "replace"
    plan.items.append(Item(*key, member.tenant, thing, live, action, fields or ()))


def _scopes(spec: Mapping[str, Any]) -> list[str]:
    return sorted(spec.get("scopes") or ())


def replaced_in(items: Iterable[Item]) -> list[Item]:
    """Return the quotas that have to be recreated."""
    return [item for item in items if item.action == "replace"]


def stand_in_name(item: Item) -> str:
    """Return the name of a quota's stand-in while it is recreated. No document can use such a name."""
    scopes = _scopes((item.wanted or {}).get("spec", {}))
    return ".".join([item.name, "takes-over", *(scope.lower() for scope in scopes)])


def stand_in(item: Item) -> Object:
    """Return the stand-in that replaces a quota while it is recreated: the wanted quota with another name."""
    wanted = counted_later(item) if label_of(item) != item.tenant else item.wanted or {}
    return {**wanted, "metadata": {**wanted["metadata"], "name": stand_in_name(item)}}


def label_of(item: Item) -> str | None:
    """Return the tenant for which a quota currently counts."""
    return item.live.labels.get(TENANT_LABEL) if item.live else None


def counted_later(item: Item) -> Object:
    """Return the wanted quota with our label but without a tenant, until the budget has room for it."""
    wanted = item.wanted or {}
    metadata = wanted["metadata"]
    return {**wanted, "metadata": {**metadata, "labels": {**metadata["labels"], TENANT_LABEL: ""}}}


def _drop_into(plan: Plan, live: Live, tenants: Mapping[str, str], delete_namespaces: bool) -> None:
    tenant = live.labels.get(TENANT_LABEL, "")
    action, wanted = "prune", None
    if live.kind in SHARED:
        stays = live.kind != "Namespace" or not delete_namespaces or MADE_ANNOTATION not in live.annotations
        if stays or live.name in tenants:
            action = "release"
            metadata = {"name": live.name, **({"namespace": live.namespace} if live.namespace else {})}
            wanted = {"apiVersion": "v1", "kind": live.kind, "metadata": metadata}
    item = Item(live.kind, live.namespace, live.name, tenant, wanted, live, action, tuple(live.owned))
    plan.items.append(item)


def deleted_namespaces(plan: Plan) -> list[str]:
    """Return the namespaces that the plan deletes with their content."""
    return [item.name for item in plan.items if item.kind == "Namespace" and item.action == "prune"]


def conflict_faults(plan: Plan) -> list[str]:
    """Return the conflicts with other field managers, one line for each object."""
    lines = []
    for item in plan.items:
        for manager, fields in conflicts(item).items() if item.action != "replace" else ():
            lines.append(f"{item.title}: {manager} manages {', '.join(fields)}")
    return lines


# Refusals


def refuse_shrinks(plan: Plan, found: Mapping[str, Sequence[Any]], tenants: Mapping[str, Tenant], state: State) -> None:
    """Refuse quotas that would shrink below their usage, and those that then no longer fit into the tenant's budget."""
    refused = set()
    for item in plan.items:
        if item.title in found:
            item.reason = "below current usage: " + "; ".join(str(shrink) for shrink in found[item.title])
            refused.add(item.tenant)
    for name in sorted(refused & set(tenants)):
        total = _worst_total(plan, tenants[name], state)
        over = {resource for resource, value in total.items() if value > tenants[name].budget.get(resource, value)}
        for item in plan.items:
            if item.tenant == name and not item.reason and over & grows(item):
                kept = ", ".join(sorted(over))
                item.reason = (
                    f"the budget of tenant {name} has no room for more {kept} as long as other quotas cannot shrink"
                )


def grows(item: Item) -> set[str]:
    """Return the resources for which a quota would allow more."""
    if item.kind != "ResourceQuota":
        return set()
    current = quantities_of(item.live_hard)
    return {
        ALIASES.get(name, name)
        for name, value in quantities_of(item.wanted_hard).items()
        if name not in current or value > current[name]
    }


def _worst_total(plan: Plan, tenant: Tenant, state: State) -> dict[str, Fraction]:
    """Return a tenant's total limits after the plan, without the refused items."""
    quotas: dict[str, dict[str, tuple[Sequence[str], bool, Mapping[str, str]]]] = {}
    for live in state.values():
        if live.kind == "ResourceQuota" and live.labels.get(TENANT_LABEL) == tenant.name and live.owned:
            quotas.setdefault(live.namespace, {})[live.name] = _shape(live.body["spec"])
    for item in plan.items:
        if item.kind == "ResourceQuota" and item.tenant == tenant.name and not item.reason:
            namespace = quotas.setdefault(item.namespace, {})
            if item.wanted:
                namespace[item.name] = _shape(item.wanted["spec"])
            else:
                namespace.pop(item.name, None)
    total: dict[str, Fraction] = {}
    for namespace in quotas.values():
        total = add_quantities(total, share(namespace.values()))
    return total


def _shape(spec: Mapping[str, Any]) -> tuple[Sequence[str], bool, Mapping[str, str]]:
    return spec.get("scopes") or (), "scopeSelector" in spec, spec.get("hard", {})
