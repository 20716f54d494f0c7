# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The rules of an audit: the built-in ones in plugins/data/audit-rules, with the user's changes. Pure: no I/O."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._audit.predicates import PREDICATES
from ansible_collections.plainkube.cluster.plugins.module_utils._audit.reductions import Object
from ansible_collections.plainkube.cluster.plugins.module_utils._audit.subjects import (
    FACTS,
    GROUPS,
    SUBJECT_KINDS,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError

try:
    import jmespath
    from jmespath.exceptions import JMESPathError

    HAS_JMESPATH = True
except ImportError:
    HAS_JMESPATH = False

# From most to least urgent.
SEVERITIES = ("critical", "high", "medium", "low")
RULE_ID = re.compile(r"[a-z][a-z0-9]*(-[a-z0-9]+)*")
NOT_OF_A_PATH = re.compile(r"!\s*[\w\"]+\s*[.\[]")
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


class AuditError(PlainkubeError):
    """Rules, exemptions or a baseline are invalid."""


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
        return frozenset(facts_named(self.expression))


def facts_named(expression: str) -> list[str]:
    """Return the facts in a JMESPath expression."""
    return re.findall(r"\bfacts\.(\w+)", expression)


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
            faults += found
            if found:
                continue
            name = entry["id"]
            if name in merged:
                settings = {**merged[name].get("settings", {}), **entry.get("settings", {})}
                faults += [
                    f"{where}.settings.{key}: rule {name} has no such setting; use one of "
                    f"{', '.join(merged[name].get('settings', {})) or 'none'}"
                    for key in entry.get("settings", {})
                    if key not in merged[name].get("settings", {})
                    and "predicate" not in entry
                    and "expression" not in entry
                ]
                # A new way to search replaces the old one, and the guard that matched the old one. The rule is then
                # the user's own, which is never newer than a baseline.
                kept = {
                    key: value
                    for key, value in merged[name].items()
                    if key not in ("expression", "predicate", "guard", "since")
                    or not {"expression", "predicate"} & set(entry)
                }
                merged[name] = {**kept, **entry, "settings": settings}
            else:
                faults += [
                    f"{where}.{key}: required, because {name} is not a built-in rule"
                    for key, (_kind, required) in RULE_KEYS.items()
                    if required and key not in entry
                ]
                merged[name] = dict(entry)
    if faults:
        raise AuditError("; ".join(faults))
    for name, entry in merged.items():
        faults += _rule_faults(name, entry)
    if faults:
        raise AuditError("; ".join(faults))
    return {name: _rule(entry) for name, entry in merged.items()}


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
        if not isinstance(value, wanted) or not texts:
            faults.append(f"{where}.{key}: must be {TYPE_WORDS[wanted]}, not {value!r}")
    return faults


def _rule_faults(name: str, entry: Mapping[str, Any]) -> list[str]:
    """Return what is wrong with the values of a complete rule."""
    faults = []
    if entry["severity"] not in SEVERITIES:
        faults.append(f"rule {name}: severity {entry['severity']!r} is unknown; use one of {', '.join(SEVERITIES)}")
    known = (*SUBJECT_KINDS, *GROUPS)
    unknown = [kind for kind in entry["kinds"] if kind not in known]
    if unknown or not entry["kinds"]:
        faults.append(f"rule {name}: kinds has {', '.join(unknown) or 'no entry'}; use some of {', '.join(known)}")
    ways = [key for key in ("expression", "predicate") if entry.get(key)]
    if len(ways) != 1:
        faults.append(f"rule {name}: needs an expression or a predicate, but has {' and '.join(ways) or 'neither'}")
    if entry.get("predicate") and entry["predicate"] not in PREDICATES:
        faults.append(
            f"rule {name}: predicate {entry['predicate']!r} is unknown; use one of {', '.join(sorted(PREDICATES))}"
        )
    if entry.get("expression"):
        try:
            jmespath.compile(entry["expression"])
        except JMESPathError as error:
            faults.append(f"rule {name}: the expression is invalid: {' '.join(str(error).split())}")
        if NOT_OF_A_PATH.search(entry["expression"]):
            faults.append(
                f"rule {name}: JMESPath reads !a.b as (!a).b, which is never true: write !(a.b) in the expression"
            )
        strange = [fact for fact in facts_named(entry["expression"]) if fact not in FACTS]
        if strange:
            faults.append(f"rule {name}: facts.{', facts.'.join(strange)} is unknown; use one of {', '.join(FACTS)}")
    return faults


def all_facts(rules: Iterable[Rule]) -> Iterator[str]:
    """Yield the facts that enabled rules use."""
    for rule in rules:
        if rule.enabled:
            yield from rule.facts
