# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules of an audit: the built-in ones in plugins/data/audit-rules, with the user's changes. Pure: no I/O."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .errors import AuditError
from .expressions import Expression, ExpressionError
from .predicates import PREDICATES
from .reductions import Object
from .rule_settings import like
from .subjects import FACTS, GROUPS, SUBJECT_KINDS, kinds_meant

# From most to least urgent.
SEVERITIES = ("critical", "high", "medium", "low")
RULE_ID = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*")
# Key: its type, and whether a rule must have it.
RULE_KEYS: dict[str, tuple[type, bool]] = {
    "id": (str, True),
    "title": (str, True),
    "why": (str, True),
    "severity": (str, True),
    "kinds": (list, True),
    "fix": (str, True),
    "leaves_alone": (str, False),
    "expression": (str, False),
    "predicate": (str, False),
    "settings": (dict, False),
    "not_in_namespaces": (list, False),
    "enabled": (bool, False),
    "guard": (str, False),
    "since": (int, False),
}
TYPE_WORDS = {str: "text", list: "a list of texts", dict: "a mapping", bool: "true or false", int: "a whole number"}


@dataclass(frozen=True)
class Rule:
    """A condition that no object in a cluster should meet."""

    id: str
    title: str
    why: str
    severity: str
    kinds: tuple[str, ...]
    fix: str
    leaves_alone: str = ""
    expression: str = ""
    predicate: str = ""
    settings: Mapping[str, Any] = field(default_factory=dict)
    not_in_namespaces: tuple[str, ...] = ()
    enabled: bool = True
    guard: str = ""
    # The edition of the built-in rules that added it.
    since: int = 1

    @property
    def facts(self) -> frozenset[str]:
        """The facts that the rule uses."""
        if self.predicate:
            return frozenset(PREDICATES[self.predicate].facts)
        return frozenset(Expression(self.expression).keys_of("facts"))


def rules_of(shipped: Sequence[Any], changes: Sequence[Any]) -> dict[str, Rule]:
    """Return the rules by ID: the built-in ones, with changes and additions.

    A change has the ID and only the keys that differ; settings are merged key by key. Raises AuditError with all
    faults.
    """
    merged: dict[str, Object] = {}
    faults: list[str] = []
    for origin, entries in (("built-in rules", shipped), ("rules", changes)):
        for number, entry in enumerate(entries):
            where = f"{origin}[{number}]"
            found = _entry_faults(where, entry)
            if not found:
                merged[entry["id"]], found = _merged(where, merged.get(entry["id"]), entry)
            faults += found
    faults = faults or [f"rule {name}: {fault}" for name, entry in merged.items() for fault in _rule_faults(entry)]
    if faults:
        raise AuditError("; ".join(faults))
    return {name: _rule(entry) for name, entry in merged.items()}


def _merged(where: str, old: Object | None, entry: Object) -> tuple[Object, list[str]]:
    """Return a rule with an entry applied to it, and what is wrong with the entry."""
    name, faults = entry["id"], []
    if old is None:
        needed = [key for key, (_kind, required) in RULE_KEYS.items() if required and key not in entry]
        faults = [f"{where}.{key}: required, because {name} is not a built-in rule" for key in needed]
    kept = dict(old or {})
    settings = dict(kept.get("settings", {}))
    is_own = old is None or bool({"expression", "predicate"} & set(entry))
    if is_own:
        # A new way to search replaces the old one, and the guard that matched the old one. The rule is then the
        # user's own, which is never newer than a baseline.
        kept = {key: value for key, value in kept.items() if key not in ("expression", "predicate", "guard", "since")}
    rule = {**kept, **entry}
    wanted = {} if is_own else {key: like(value) for key, value in settings.items()}
    if rule.get("predicate") in PREDICATES:
        wanted.update(PREDICATES[rule["predicate"]].settings)
    for key, given in entry.get("settings", {}).items():
        settings[key] = wanted[key].read(given) if key in wanted else given
        if key not in wanted and not is_own:
            choices = ", ".join(wanted) or "none"
            faults.append(f"{where}.settings.{key}: rule {name} has no such setting; use one of {choices}")
        elif key in wanted and not wanted[key].accepts(settings[key]):
            faults.append(f"{where}.settings.{key}: must be {wanted[key].wanted}, not {given!r}")
    return {**rule, "settings": settings}, faults


def _rule(entry: Object) -> Rule:
    """Return a rule from a valid entry."""
    fields: Object = {key: tuple(value) if isinstance(value, list) else value for key, value in entry.items()}
    return Rule(**fields)


def _entry_faults(where: str, entry: Any) -> list[str]:
    """Return what is wrong with a rule's keys and their types."""
    if not isinstance(entry, dict):
        return [f"{where}: must be a mapping with the keys of a rule, not {entry!r}"]
    if not isinstance(entry.get("id"), str) or not RULE_ID.fullmatch(entry["id"]):
        return [f"{where}.id: must consist of lowercase letters, digits and hyphens, not {entry.get('id')!r}"]
    faults = []
    for key, value in entry.items():
        if key not in RULE_KEYS:
            faults.append(f"{where}.{key}: unknown key; use one of {', '.join(RULE_KEYS)}")
            continue
        wanted = RULE_KEYS[key][0]
        texts = not isinstance(value, list) or all(isinstance(item, str) for item in value)
        if not isinstance(value, wanted) or not texts or (wanted is int and isinstance(value, bool)):
            faults.append(f"{where}.{key}: must be {TYPE_WORDS[wanted]}, not {value!r}")
    return faults


def _rule_faults(entry: Mapping[str, Any]) -> Iterator[str]:
    """Yield what is wrong with the values of a complete rule."""
    if entry["severity"] not in SEVERITIES:
        yield f"severity {entry['severity']!r} is unknown; use one of {', '.join(SEVERITIES)}"
    known = (*SUBJECT_KINDS, *GROUPS)
    unknown = [kind for kind in entry["kinds"] if kind not in known]
    if unknown or not entry["kinds"]:
        yield f"kinds has {', '.join(unknown) or 'no entry'}; use some of {', '.join(known)}"
    kinds = [kind for kind in kinds_meant(entry["kinds"]) if kind in known]
    ways = [key for key in ("expression", "predicate") if entry.get(key)]
    if len(ways) != 1:
        yield f"needs an expression or a predicate, but has {' and '.join(ways) or 'neither'}"
    if entry.get("predicate"):
        yield from _predicate_faults(entry["predicate"], kinds, entry["settings"])
    if entry.get("expression"):
        yield from _expression_faults(entry["expression"], kinds, entry["settings"])


def _predicate_faults(name: str, kinds: Sequence[str], settings: Mapping[str, Any]) -> Iterator[str]:
    if name not in PREDICATES:
        yield f"predicate {name!r} is unknown; use one of {', '.join(sorted(PREDICATES))}"
        return
    predicate = PREDICATES[name]
    if others := [kind for kind in kinds if predicate.kinds and kind not in predicate.kinds]:
        yield f"predicate {name} cannot check {', '.join(others)}; in kinds, use some of {', '.join(predicate.kinds)}"
    for key, setting in predicate.settings.items():
        if not setting.accepts(settings.get(key)):
            yield f"predicate {name} needs settings.{key}: {setting.wanted}"


def _expression_faults(text: str, kinds: Sequence[str], settings: Mapping[str, Any]) -> Iterator[str]:
    try:
        expression = Expression(text)
    except ExpressionError as error:
        yield f"the expression is invalid: {error}"
        return
    yield from expression.mistakes()
    for name in expression.keys_of("facts"):
        if name not in FACTS:
            yield f"facts.{name} is unknown; use one of {', '.join(FACTS)}"
        elif kinds and not set(kinds) & set(FACTS[name].of):
            yield f"facts.{name} only exists for {', '.join(FACTS[name].of)}; change the expression or kinds"
    # With ||, an expression can have a default for a setting that is not there.
    for name in expression.keys_of("settings") if "||" not in text else ():
        if name not in settings:
            yield f"the expression uses settings.{name}, but the rule has no such setting; add it"


def require_enabled(rules: Iterable[Rule]) -> None:
    """Raise AuditError if all rules are disabled."""
    if not any(rule.enabled for rule in rules):
        raise AuditError("nothing would be audited: all rules are disabled; enable at least one")


def all_facts(rules: Iterable[Rule]) -> Iterator[str]:
    """Yield the facts that enabled rules use."""
    for rule in rules:
        if rule.enabled:
            yield from rule.facts
