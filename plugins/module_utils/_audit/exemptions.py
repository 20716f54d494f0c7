# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Exemptions from rules, in annotations and in the module's options. Pure: no I/O."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from fnmatch import fnmatchcase
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._audit.rules import AuditError
from ansible_collections.plainkube.cluster.plugins.module_utils._audit.subjects import (
    kinds_meant,
)

EXEMPTION_PREFIX = "audit.plainkube.io/"
EXEMPTION_WANTED = "'until YYYY-MM-DD: the reason'"
EXEMPTION_RULES = ("exemption-expired", "exemption-not-valid")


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
        for rule in entry["rules"]:
            fault = _exemption_fault(rule, str(entry["until"]), entry["reason"], known)
            if fault:
                faults.append(f"exemptions[{number}]: {rule}: {fault}")
            exemption = Exemption(rule, str(entry["until"]), entry["reason"])
            selection = [tuple(entry.get(key) or ()) for key in ("kinds", "namespaces", "names")]
            found.append(Waiver(exemption, *selection))
    if faults:
        raise AuditError("; ".join(faults))
    return found


def _exemption_fault(rule: str, until: str, reason: str, known: set[str]) -> str:
    if rule not in known:
        return "there is no such rule"
    if rule in EXEMPTION_RULES:
        return "rules about exemptions cannot be exempted from"
    try:
        date.fromisoformat(until)
    except ValueError:
        return f"no date, wanted {EXEMPTION_WANTED}"
    return "" if reason.strip() else f"no reason, wanted {EXEMPTION_WANTED}"
