# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The namespaces that an audit checks. One that does not exist must not look like one without findings."""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from .errors import AuditError
from .reductions import CLUSTER_WIDE

# The characters of a namespace's name, and those of shell patterns.
PATTERN = re.compile(r"([a-z0-9*?-]|\[[^\]]+\])+")


@dataclass(frozen=True)
class Scope:
    """The namespaces of an audit. Without patterns, all; with the exceptions."""

    namespaces: tuple[str, ...] = ()
    left_out: tuple[str, ...] = ()

    @property
    def is_whole_cluster(self) -> bool:
        """Whether objects without a namespace are included."""
        return not self.namespaces

    @property
    def names(self) -> tuple[str, ...]:
        """The namespaces, if all of them are given without patterns."""
        if any(map(is_pattern, self.namespaces)):
            return ()
        return tuple(name for name in dict.fromkeys(self.namespaces) if self.holds(name))

    def looks_at(self, kind: str) -> bool:
        """Return whether objects of a kind are audited themselves, and not only read for others."""
        return self.is_whole_cluster or kind == "Namespace" or kind not in CLUSTER_WIDE

    def holds(self, namespace: str) -> bool:
        """Return whether a namespace is included."""
        chosen = not self.namespaces or any(fnmatchcase(namespace, pattern) for pattern in self.namespaces)
        return chosen and not any(fnmatchcase(namespace, pattern) for pattern in self.left_out)

    def require_found(self, existing: Collection[str], where: str) -> list[str]:
        """Raise AuditError for names that are not among the existing namespaces.

        Returns a warning for each pattern without a match: namespaces such as preview-* come and go.
        """
        lost = [item for item in self.namespaces if not any(fnmatchcase(name, item) for name in existing)]
        faults = []
        for name in lost:
            if not is_pattern(name) and self.holds(name):
                near = difflib.get_close_matches(name, existing, n=1)
                advice = f"did you mean {near[0]}?" if near else "correct the name, or remove it"
                faults.append(f"namespaces: there is no namespace {name} in {where}; {advice}")
        if faults:
            raise AuditError("\n".join(faults))
        return [f"namespaces: {item} matches no namespace in {where}." for item in lost if is_pattern(item)]


def scope_of(namespaces: Sequence[str], left_out: Sequence[str] = ()) -> Scope:
    """Return the scope for a module's options. Raises AuditError for what no namespace can match."""
    chosen = patterns_in(namespaces)
    if namespaces and not chosen:
        raise AuditError("namespaces: the names are empty; name the namespaces, or leave the option out to audit all")
    if wrong := [item for item in chosen if not PATTERN.fullmatch(item)]:
        raise AuditError(
            f"namespaces: there is no namespace {', '.join(wrong)}; their names have only lowercase letters, digits "
            "and hyphens"
        )
    return Scope(chosen, patterns_in(left_out))


def patterns_in(given: Iterable[str]) -> tuple[str, ...]:
    """Return the names or patterns in a list. Ansible splits "a, b" at the comma and keeps the space."""
    return tuple(dict.fromkeys(word for item in given for word in re.findall(r"[^\s,]+", item)))


def is_pattern(name: str) -> bool:
    """Return whether a name has wildcards."""
    return any(letter in name for letter in "*?[")
