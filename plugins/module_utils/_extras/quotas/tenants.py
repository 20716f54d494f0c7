# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The content of tenants documents, and what is wrong with it. Pure functions."""

from __future__ import annotations

import difflib
import ipaddress
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any

from ..._access.grants import NAMESPACE as OF_GRANTS
from ..._base.errors import shortened
from ..._base.file_nodes import FileFault, joined, path_of
from ..._base.formats import TENANTS
from ..._base.plain_text import number_of
from ..._contract.json_schema import checked
from ..._contract.names import DNS_LABEL
from ..._kubernetes.quantities import LARGEST, format_quantity, parse_quantity
from . import object_limits
from .amounts import Amounts, alias_faults, amounts_of, canonical, quota_amounts, unit_faults
from .deployers import Subject, subjects_of
from .errors import FAULTS_SHOWN
from .limits import LIMIT_FIELDS, LIMIT_TYPES, limits_of
from .resource_names import ALIASES, COUNTED, overcommit_faults, reserve_faults

Object = dict[str, Any]

FIELD_MANAGER = "plainkube-tenants"
# Annotation of a namespace: it was created for a tenant, and may be deleted on request.
MADE_ANNOTATION = "plainkube.io/made-for-tenant"
LIMIT_RANGE_NAME = "tenant-limits"
POLICY_NAME = "default-deny"
SYSTEM_NAMESPACES = frozenset({"kube-system", "kube-public", "kube-node-lease", OF_GRANTS})
# Who may connect to an isolated tenant.
OWN_PEERS = ("ingress", "tenant")

# The resources that quotas for only some pods can limit.
OF_PODS = frozenset({"pods", "cpu", "memory", "requests.cpu", "requests.memory", "limits.cpu", "limits.memory"})
OPPOSITES = (("Terminating", "NotTerminating"), ("BestEffort", "NotBestEffort"))


@dataclass(frozen=True)
class Quota:
    """A ResourceQuota in a profile. hard: as the API writes it."""

    name: str
    hard: Mapping[str, str]
    scopes: tuple[str, ...] = ()
    priority_classes: tuple[str, ...] = ()

    @property
    def is_for_all_pods(self) -> bool:
        """Whether it has neither scopes nor PriorityClasses."""
        return not self.scopes and not self.priority_classes


@dataclass(frozen=True)
class Profile:
    """What a namespace gets. limits: the items of the LimitRange as the API stores them."""

    name: str
    quotas: tuple[Quota, ...]
    limits: tuple[Mapping[str, Any], ...]
    disruption_budget: Mapping[str, Any]
    default_deny: tuple[str, ...]
    pod_security: Mapping[str, str]
    service_account_token: bool
    allow_from: tuple[str, ...] = ()
    allow_to: tuple[str, ...] = ()


@dataclass(frozen=True)
class Entry:
    """A namespace entry of a tenant: one name, or all namespaces with these labels."""

    name: str
    labels: Mapping[str, str]
    profile: str
    path: str


@dataclass(frozen=True)
class Tenant:
    """A tenant of a document. objects: its own limits on their numbers, or None if it has no limits at all."""

    name: str
    budget: Amounts
    create_namespaces: bool
    entries: tuple[Entry, ...]
    deployers: tuple[Subject, ...] = ()
    isolated: bool = True
    allow_from: tuple[str, ...] = ()
    confined: bool = True
    objects: Mapping[str, int] | None = field(default_factory=dict)


@dataclass(frozen=True)
class Document:
    """A valid document."""

    tenants: Mapping[str, Tenant]
    profiles: Mapping[str, Profile]
    reserve: Amounts
    overcommit: Mapping[str, Fraction]


@dataclass(frozen=True)
class Member:
    """A namespace of a tenant with its profile. path: its place in the document.

    isolated: its profile leaves it to the tenant who may connect. allow_from: who may, if not everybody.
    counts: the limits on the numbers of its objects.
    """

    tenant: str
    namespace: str
    profile: Profile
    path: str
    deployers: tuple[Subject, ...] = ()
    isolated: bool = False
    allow_from: tuple[str, ...] = ()
    confined: bool = False
    counts: Mapping[str, int] = field(default_factory=dict)


# For the tenants of a document without profiles.
NO_PROFILE = Profile("", (), (), {}, (), {}, True)


def faults_of(document: Any, schema: Mapping[str, Any]) -> list[FileFault]:
    """Return all faults in a document: in its structure, and in the content of the valid parts."""
    # The rest of a newer document may mean something else.
    if isinstance(document, dict) and (fault := TENANTS.fault(document.get("version"), "the document")):
        return [FileFault("version", fault)]
    shape, sound = checked(document, schema)
    if not isinstance(document, dict):
        return shape
    meaning: list[FileFault] = []
    profiles = {
        name: _profile(name, raw, meaning) for name, raw in sound.get("profiles", {}).items() if isinstance(raw, dict)
    }
    meaning += _capacity_faults(sound.get("reserve", {}), sound.get("overcommit", {}))
    # A profile with faults exists all the same. Without a mapping of profiles, nobody can tell which do.
    known = document.get("profiles") or {}
    tenants = {
        name: _tenant(name, raw, known if isinstance(known, dict) else None, meaning)
        for name, raw in sound.get("tenants", {}).items()
    }
    named, double = members(tenants.values(), profiles, None)
    for name, tenant in tenants.items():
        denies = any("Ingress" in profiles.get(entry.profile, NO_PROFILE).default_deny for entry in tenant.entries)
        if tenant.allow_from and not (tenant.isolated or denies):
            problem = "has exceptions, but the tenant is not isolated"
            meaning.append(FileFault(path_of(["tenants", name, "allow_from"]), problem, "Remove one of the two."))
    meaning += _unknown_peers(tenants, profiles)
    return [*shape, *meaning, *double, *(budget_faults(tenants, named) if not shape else ())]


def _unknown_peers(tenants: Mapping[str, Tenant], profiles: Mapping[str, Profile]) -> Iterator[FileFault]:
    lists = {path_of(["tenants", name, "allow_from"]): one.allow_from for name, one in tenants.items()}
    for name, profile in profiles.items():
        lists[path_of(["profiles", name, "allow_from"])] = profile.allow_from
        lists[path_of(["profiles", name, "allow_to"])] = profile.allow_to
    for path, peers in lists.items():
        for kind, _colon, name in (peer.partition(":") for peer in peers):
            if kind == "tenant" and name and name not in tenants:
                yield FileFault(path, f"tenant {name} does not exist", "Correct its name, or remove it.")


def _capacity_faults(reserve: Mapping[str, Any], overcommit: Mapping[str, Any]) -> list[FileFault]:
    faults: list[FileFault] = []
    reserved, ratios = amounts_of(reserve, "reserve", faults), amounts_of(overcommit, "overcommit", [])
    for name in reserve:
        faults += reserve_faults(name, joined("reserve", name))
    for name, ratio in ratios.items():
        faults += overcommit_faults(name, joined("overcommit", name))
        if not 0 < ratio <= LARGEST:
            faults.append(FileFault(joined("overcommit", name), "must be a number above 0, such as 1.5"))
    return [*faults, *unit_faults(reserve, reserved, "reserve"), *alias_faults(overcommit, ratios, "overcommit")]


def _profile(name: str, raw: Mapping[str, Any], faults: list[FileFault]) -> Profile:
    path = path_of(["profiles", name])
    quotas = tuple(
        _quota(quota, f"{path}.quotas.{title}", title, faults) for title, quota in (raw.get("quotas") or {}).items()
    )
    guaranteed = bool(raw.get("guaranteed"))
    limits = limits_of(raw.get("limit_range") or {}, f"{path}.limit_range", guaranteed, faults)
    faults += _fit_faults(path, quotas, limits)
    for key, side in (("allow_from", "ingress"), ("allow_to", "egress")):
        if _peers(raw, key, path, []) and side not in (raw.get("default_deny") or ()):
            faults.append(FileFault(f"{path}.{key}", f"has exceptions, but default_deny lacks {side}", "Add it there."))
    return Profile(
        name=name,
        quotas=quotas,
        limits=limits,
        disruption_budget={
            {"max_unavailable": "maxUnavailable", "min_available": "minAvailable"}[key]: value
            for key, value in (raw.get("disruption_budget") or {}).items()
        },
        default_deny=tuple(sorted(side.capitalize() for side in raw.get("default_deny") or () if side)),
        pod_security=dict(raw.get("pod_security") or {}),
        service_account_token=raw.get("service_account_token") is not False,
        allow_from=_peers(raw, "allow_from", path, faults),
        allow_to=_peers(raw, "allow_to", path, faults),
    )


def _peers(raw: Mapping[str, Any], key: str, path: str, faults: list[FileFault]) -> tuple[str, ...]:
    """Return the exceptions to a denial, with networks as the API wants them."""
    peers = set()
    for peer in filter(None, raw.get(key) or ()):
        kind, _colon, name = peer.partition(":")
        is_named = peer in OWN_PEERS or (kind in ("tenant", "namespace") and DNS_LABEL.fullmatch(name))
        try:
            peers.add(peer if is_named else str(ipaddress.ip_network(peer)))
        except ValueError:
            problem = f"{peer} is neither ingress, tenant, tenant:NAME, namespace:NAME, an address nor a network"
            faults.append(
                FileFault(f"{path}.{key}", problem, "Write a network with its first address, like 192.0.2.0/24.")
            )
    return tuple(sorted(peers))


def _quota(raw: Mapping[str, Any], path: str, name: str, faults: list[FileFault]) -> Quota:
    hard = raw.get("hard") or {}
    amounts = quota_amounts(hard, f"{path}.hard", faults)
    scopes = tuple(scope for scope in raw.get("scopes") or () if scope)
    classes = tuple(entry for entry in raw.get("priority_classes") or () if entry)
    for one, other in OPPOSITES:
        if one in scopes and other in scopes:
            faults.append(FileFault(f"{path}.scopes", f"no pod is both {one} and {other}", "Remove one of them."))
    if scopes or classes:
        allowed = frozenset({"pods"}) if "BestEffort" in scopes else OF_PODS
        wrong = sorted(set(hard) - allowed)
        if wrong:
            words = "BestEffort" if "BestEffort" in scopes else ", ".join([*scopes, *classes])
            problem = f"a quota for {words} cannot limit {', '.join(wrong)}, only {', '.join(sorted(allowed))}"
            faults.append(FileFault(f"{path}.hard", problem, "Move the others to a quota without scopes."))
    return Quota(name, canonical(hard, amounts), scopes, classes)


def _fit_faults(path: str, quotas: Sequence[Quota], limits: Sequence[Mapping[str, Any]]) -> Iterator[FileFault]:
    """Yield faults if not even one container with the LimitRange's values fits into the quotas for all pods."""
    fields = {"defaultRequest": "requests", "default": "limits", "min": "requests"}
    kinds = {api: word for word, api in LIMIT_TYPES.items()}
    words = {api: word for word, api in LIMIT_FIELDS.items()}
    for quota in (quota for quota in quotas if quota.is_for_all_pods):
        hard = {ALIASES.get(name, name): value for name, value in quota.hard.items()}
        for item in limits:
            for part, side in fields.items():
                for name, value in item.get(part, {}).items():
                    wanted = hard.get(f"{side}.{name}")
                    if wanted is not None and parse_quantity(value) > parse_quantity(wanted):
                        problem = f"{value} is more than the quota {quota.name} allows for the whole namespace"
                        remedy = f"Set it to at most {wanted}, or no pod will fit."
                        yield FileFault(
                            joined(f"{path}.limit_range.{kinds[item['type']]}.{words[part]}", name), problem, remedy
                        )


def _tenant(name: str, raw: Mapping[str, Any], profiles: Collection[str] | None, faults: list[FileFault]) -> Tenant:
    path = path_of(["tenants", name])
    entries = []
    unknown: set[str] = set()
    for number, item in enumerate(raw.get("namespaces") or ()):
        if item is None:
            continue
        inner = f"{path}.namespaces[{number}]"
        entry: Mapping[str, Any] = {"name": item} if isinstance(item, str) else item
        if ("name" in entry) == ("labels" in entry):
            problem = "has both name and labels" if "name" in entry else "has neither name nor labels"
            faults.append(FileFault(inner, problem, "Set one of them."))
            continue
        profile = entry.get("profile", raw.get("profile", None if profiles else NO_PROFILE.name))
        if profile is None:
            remedy = f"Set profile here or for the whole tenant ({path}.profile)."
            faults.append(FileFault(f"{inner}.profile", "missing", remedy))
            continue
        where = f"{inner}.profile" if "profile" in entry else f"{path}.profile"
        is_named = "profile" in entry or "profile" in raw
        if is_named and profiles is not None and profile not in profiles and where not in unknown:
            unknown.add(where)
            # The search reads all profiles, so it is left out for faults that the message only counts.
            remedy = _other_profile(profile, profiles) if len(faults) < FAULTS_SHOWN else ""
            faults.append(FileFault(where, f"profile {profile!r} does not exist", remedy))
        if entry.get("name") in SYSTEM_NAMESPACES:
            faults.append(FileFault(inner, f"namespace {entry['name']} belongs to the cluster itself", "Remove it."))
        entries.append(Entry(entry.get("name", ""), entry.get("labels", {}), profile, inner))
    budget = quota_amounts(raw.get("budget") or {}, f"{path}.budget", faults)
    return Tenant(
        name,
        {ALIASES.get(key, key): value for key, value in budget.items()},
        bool(raw.get("create_namespaces")),
        tuple(entries),
        subjects_of(raw.get("deployers") or {}, f"{path}.deployers", faults),
        isolated=raw.get("isolated") is not False,
        allow_from=_peers(raw, "allow_from", path, faults),
        confined=raw.get("confined") is not False,
        objects=_counts(raw.get("objects"), f"{path}.objects", faults),
    )


def _counts(raw: Any, path: str, faults: list[FileFault]) -> dict[str, int] | None:
    if not isinstance(raw, dict):
        return None if raw is False else {}
    known = len(faults)
    amounts = quota_amounts(raw, path, faults)
    for name in amounts if len(faults) == known else ():
        if name not in COUNTED and not name.startswith("count/"):
            faults.append(FileFault(joined(path, name), "is not a number of objects", "Move it to a profile's quota."))
    return {object_limits.count_name(name): int(amount) for name, amount in amounts.items()}


def _other_profile(name: str, profiles: Collection[str]) -> str:
    """Return the advice for a profile that does not exist."""
    known = sorted(map(str, profiles))
    if near := difflib.get_close_matches(name, known, n=1, cutoff=0.6):
        return f"Did you mean {near[0]}?"
    return f"The profiles are {shortened(', '.join(known))}." if known else "Add it."


# Content


def document_of(raw: Mapping[str, Any]) -> Document:
    """Return the content of a valid document."""
    none: list[FileFault] = []
    profiles = {name: _profile(name, profile, none) for name, profile in raw.get("profiles", {}).items()}
    tenants = {name: _tenant(name, tenant, profiles, none) for name, tenant in raw["tenants"].items()}
    overcommit = {ALIASES.get(name, name): parse_quantity(value) for name, value in raw.get("overcommit", {}).items()}
    return Document(tenants, profiles, amounts_of(raw.get("reserve"), "reserve", none), overcommit)


def members(
    tenants: Iterable[Tenant], profiles: Mapping[str, Profile], live: Mapping[str, Mapping[str, str]] | None
) -> tuple[list[Member], list[FileFault]]:
    """Return the namespaces of all tenants, and faults for those that are listed twice.

    live: the labels of the cluster's namespaces by name. Without it, entries with labels match nothing.
    """
    found: dict[str, tuple[Tenant, Entry]] = {}
    faults = []
    for tenant in tenants:
        for entry in tenant.entries:
            for name in [entry.name] if entry.name else _labelled(entry.labels, live or {}):
                if name in found:
                    other, first = found[name]
                    where = f"{first.path} of {'the same tenant' if other is tenant else 'tenant ' + other.name}"
                    problem = f"namespace {name} is also in {where}"
                    faults.append(FileFault(entry.path, problem, "Remove it from one of them."))
                else:
                    found[name] = (tenant, entry)
    sizes = Counter(owner.name for owner, _entry in found.values())
    known = [
        _member(owner, name, profiles.get(entry.profile, NO_PROFILE), entry.path, sizes[owner.name])
        for name, (owner, entry) in found.items()
        if entry.profile in profiles or entry.profile == NO_PROFILE.name
    ]
    return known, faults


def _member(tenant: Tenant, namespace: str, profile: Profile, path: str, namespaces: int) -> Member:
    # A profile that denies connections names all its exceptions itself.
    denies = "Ingress" in profile.default_deny
    peers = {*(profile.allow_from if denies else OWN_PEERS), *tenant.allow_from} if denies or tenant.isolated else ()
    hard = {name: value for quota in profile.quotas if quota.is_for_all_pods for name, value in quota.hard.items()}
    return Member(
        tenant.name,
        namespace,
        profile,
        path,
        tenant.deployers,
        isolated=tenant.isolated and not denies,
        allow_from=tuple(sorted(peers)),
        confined=tenant.confined,
        counts={} if tenant.objects is None else object_limits.counts(namespaces, hard, tenant.objects),
    )


def _labelled(labels: Mapping[str, str], live: Mapping[str, Mapping[str, str]]) -> list[str]:
    return [
        name
        for name, carried in live.items()
        if name not in SYSTEM_NAMESPACES and all(carried.get(key) == value for key, value in labels.items())
    ]


# Shares and budgets


def share(quotas: Iterable[tuple[Sequence[str], bool, Mapping[str, str]]]) -> dict[str, Fraction]:
    """Return what the quotas of a namespace allow together, by resource.

    Each quota is given as scopes, whether it is for certain PriorityClasses only, and hard. A quota for all pods limits
    a resource, and so does the sum of a pair for terminating and other pods; the smallest limit counts.
    """
    caps: dict[str, Fraction] = {}
    halves: dict[str, dict[str, Fraction]] = {}
    for scopes, some_classes, hard in quotas:
        amounts = {ALIASES.get(name, name): parse_quantity(value) for name, value in hard.items()}
        if not scopes and not some_classes:
            for name, value in amounts.items():
                caps[name] = min(value, caps.get(name, value))
        elif len(scopes) == 1 and not some_classes and scopes[0] in OPPOSITES[0]:
            for name, value in amounts.items():
                half = halves.setdefault(name, {})
                half[scopes[0]] = min(value, half.get(scopes[0], value))
    for name, half in halves.items():
        if len(half) == len(OPPOSITES[0]):
            together = sum(half.values(), Fraction(0))
            caps[name] = min(together, caps.get(name, together))
    return caps


def wanted_share(profile: Profile) -> dict[str, Fraction]:
    """Return what a profile allows in a namespace."""
    return share((quota.scopes, bool(quota.priority_classes), quota.hard) for quota in profile.quotas)


def budget_faults(tenants: Mapping[str, Tenant], found: Iterable[Member]) -> list[FileFault]:
    """Return where namespaces exceed their tenant's budget, or have no limit on a resource in the budget."""
    faults = []
    shares: dict[str, dict[str, Fraction]] = {}
    uncapped: set[tuple[str, str, str]] = set()
    counts: dict[str, int] = {}
    for member in found:
        if member.profile.name not in shares:
            shares[member.profile.name] = wanted_share(member.profile)
        counts[member.tenant] = counts.get(member.tenant, 0) + 1
    totals: dict[tuple[str, str], Fraction] = {}
    for member in found:
        for name in tenants[member.tenant].budget:
            value = shares[member.profile.name].get(name)
            if value is None:
                uncapped.add((member.tenant, member.profile.name, name))
            else:
                totals[member.tenant, name] = totals.get((member.tenant, name), Fraction(0)) + value
    for tenant, profile, name in sorted(uncapped):
        problem = f"no limit for {name}, but tenant {tenant} has a budget for it"
        where = path_of(["profiles", profile, "quotas"] if profile else ["tenants", tenant, "profile"])
        faults.append(FileFault(where, problem, "Add it to a profile's quota without scopes."))
    for (tenant, name), total in sorted(totals.items()):
        budget = tenants[tenant].budget[name]
        if total > budget:
            like = "1Ki" if "memory" in name or "storage" in name else ""
            allowed = f"{number_of(counts[tenant], 'namespace')} allow {format_quantity(total, like)} together"
            problem = f"the quotas of {allowed}, but the budget is {format_quantity(budget, like)}"
            remedy = "Increase the budget, or give some namespaces a smaller profile."
            faults.append(FileFault(joined(path_of(["tenants", tenant, "budget"]), name), problem, remedy))
    return faults
