# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Exemptions from rules, in annotations and in the module's options. Pure: no I/O."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from fnmatch import fnmatchcase
from typing import Any

from .errors import AuditError
from .reductions import plural
from .scopes import Scope, patterns_in
from .subjects import GROUPS, SUBJECT_KINDS, kinds_meant

EXEMPTION_PREFIX = "audit.plainkube.io/"
EXEMPTION_WANTED = "'until YYYY-MM-DD: the reason'"
EXEMPTION_RULES = ("exemption-expired", "exemption-not-valid")
# The keys of an exemption in the options that select objects. Without a key, all are meant.
SELECTIONS = ("kinds", "namespaces", "names")


@dataclass(frozen=True)
class Exemption:
    """A rule that somebody disabled for an object, and what is wrong with the exemption, if anything."""

    rule: str
    until: str
    reason: str
    fault: str = ""

    def holds(self, today: date) -> bool:
        """Return whether the exemption is valid today."""
        return not self.fault and not self.is_over(today)

    def is_over(self, today: date) -> bool:
        """Return whether its last day has passed."""
        return not self.fault and date.fromisoformat(self.until) < today


@dataclass(frozen=True)
class Waiver:
    """An exemption from the module's options, for objects that cannot be annotated."""

    exemption: Exemption
    kinds: tuple[str, ...]
    namespaces: tuple[str, ...]
    names: tuple[str, ...]
    # Its place in the list.
    number: int = 0

    def covers(self, kind: str, namespace: str, name: str) -> bool:
        """Return whether the exemption applies to an object."""
        return (
            (not self.kinds or kind in kinds_meant(self.kinds))
            and (not self.namespaces or any(fnmatchcase(namespace, pattern) for pattern in self.namespaces))
            and (not self.names or any(fnmatchcase(name, pattern) for pattern in self.names))
        )


def exemptions_in(metadata: Mapping[str, Any], rules: Iterable[str]) -> list[Exemption]:
    """Return the exemptions in an object's annotations."""
    known = set(rules)
    found = []
    for key, value in sorted((metadata.get("annotations") or {}).items()):
        if not key.startswith(EXEMPTION_PREFIX):
            continue
        rule = key[len(EXEMPTION_PREFIX) :]
        match = re.fullmatch(r"\s*until\s+(\S+?)\s*(?::\s*(.*?)\s*)?", value or "", flags=re.DOTALL)
        until, reason = (match[1], match[2] or "") if match else ("", "")
        found.append(Exemption(rule, until, reason, _exemption_fault(rule, until, reason, known)))
    return found


def waivers_of(entries: Sequence[Mapping[str, Any]], rules: Iterable[str]) -> list[Waiver]:
    """Return the exemptions from the module's options. Raises AuditError with all faults."""
    known = set(rules)
    faults, found = [], []
    for number, entry in enumerate(entries):
        lists = {key: _items(key, entry[key]) for key in ("rules", *SELECTIONS) if entry.get(key) is not None}
        until = str(entry["until"]).strip()
        faults += [f"exemptions[{number}].{fault}" for fault in _waiver_faults(lists, until, entry["reason"], known)]
        kinds, namespaces, names = (lists.get(key, ()) for key in SELECTIONS)
        found += [
            Waiver(Exemption(rule, until, entry["reason"]), kinds, namespaces, names, number)
            for rule in lists.get("rules", ())
        ]
    if faults:
        raise AuditError("; ".join(faults))
    return found


def _items(key: str, given: Sequence[str]) -> tuple[str, ...]:
    if key == "names":
        # The names of RBAC objects may contain spaces and commas.
        return tuple(name.strip() for name in given if name.strip())
    # The empty namespace is that of cluster-wide objects.
    return (*patterns_in(given), *([""] if key == "namespaces" and "" in given else []))


def _waiver_faults(lists: Mapping[str, Sequence[str]], until: str, reason: str, known: set[str]) -> Iterator[str]:
    if not lists.get("rules"):
        yield "rules: the list is empty; name the rules, or remove the exemption"
    for rule in lists.get("rules", ()):
        if fault := _rule_fault(rule, known):
            yield f"rules: {rule}: {fault}"
    if not _is_day(until):
        is_formed = re.fullmatch(r"\d{4}-\d\d-\d\d", until)
        yield f"until: {until} is not {'in the calendar' if is_formed else 'YYYY-MM-DD'}; write a day like 2027-03-31"
    if not reason.strip():
        yield "reason: it is empty; say why the rule does not apply"
    for key in SELECTIONS:
        if key in lists and not lists[key]:
            yield f"{key}: the list is empty; list what is exempt, or remove the key to exempt all {key}"
    choices = (*SUBJECT_KINDS, *GROUPS)
    for kind in lists.get("kinds", ()):
        # Any other kind may be that of a controller whose pods the audit checks.
        meant = [name for name in choices if kind.lower() in (name.lower(), plural(name).lower())]
        if kind not in choices and (meant or not re.fullmatch(r"[A-Z][A-Za-z0-9]*", kind)):
            yield f"kinds: unknown kind {kind}; use {meant[0] if meant else 'one of ' + ', '.join(choices)}"


def idle_waivers(
    waivers: Iterable[Waiver], used: Container[Waiver], checked: Container[str], scope: Scope, today: date
) -> list[str]:
    """Return a warning for each exemption in the options that has expired, or that exempts nothing.

    They hide no finding, so they do not fail an audit: their object may be deleted, or only in another cluster. Those
    for rules or namespaces that were not checked are not mentioned.
    """
    by_number: dict[int, list[Waiver]] = {}
    for waiver in waivers:
        if waiver.exemption.rule in checked and _is_within(waiver, scope):
            by_number.setdefault(waiver.number, []).append(waiver)
    warnings = []
    for number, group in by_number.items():
        title = f"exemptions[{number}] ({', '.join(waiver.exemption.rule for waiver in group)})"
        if group[0].exemption.is_over(today):
            warnings.append(f"{title} ended on {group[0].exemption.until}. Remove it, or extend it.")
        elif not any(waiver in used for waiver in group):
            warnings.append(
                f"{title} matches no finding. Check its kinds, namespaces and names, or remove it if no other audit "
                "needs it."
            )
    return warnings


def _is_within(waiver: Waiver, scope: Scope) -> bool:
    """Return whether an audit sees the objects that an exemption is for, as far as that can be told."""
    if not waiver.namespaces:
        return scope.is_whole_cluster
    return any(scope.holds(pattern) for pattern in waiver.namespaces)


def _rule_fault(rule: str, known: set[str]) -> str:
    if rule not in known:
        return "there is no such rule"
    return "rules about exemptions cannot be exempted from" if rule in EXEMPTION_RULES else ""


def _is_day(text: str) -> bool:
    try:
        date.fromisoformat(text)
    except ValueError:
        return False
    return True


def _exemption_fault(rule: str, until: str, reason: str, known: set[str]) -> str:
    if fault := _rule_fault(rule, known):
        return fault
    if not _is_day(until):
        return f"no date, wanted {EXEMPTION_WANTED}"
    return "" if reason.strip() else f"no reason, wanted {EXEMPTION_WANTED}"
