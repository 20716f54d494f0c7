# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mistakes in an inventory, and the messages that report them."""

from __future__ import annotations

import difflib
import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

PREFIX = "plainkube_"
INVENTORY = "inventory"
Variables = Mapping[str, Any]
# The value, what is wrong with it, what to do.
Words = tuple[str, str, str]


@dataclass(frozen=True)
class Fault:
    """One mistake. value is the only part that may hold a secret, and empty if the problem is a sentence without it."""

    host: str
    variable: str
    value: str
    problem: str
    remedy: str

    def __str__(self) -> str:
        return f"{self.host}: {self.variable}: {f'{self.value} {self.problem}'.strip()}. {self.remedy}".rstrip()


def shown(value: Any) -> str:
    """Return a value as JSON, shortened to 120 characters."""
    text = json.dumps(value, default=str, ensure_ascii=False, skipkeys=True)
    return text if len(text) <= 120 else text[:117] + "..."


def each(hosts: Mapping[str, Variables], variable: str) -> Iterator[tuple[str, Any]]:
    """Yield each distinct value of a variable, with the names of its hosts or "inventory" if all hosts have it."""
    values: dict[str, tuple[list[str], Any]] = {}
    for host, variables in hosts.items():
        if variable in variables:
            value = variables[variable]
            values.setdefault(_identity(value), ([], value))[0].append(host)
    for names, value in values.values():
        yield together(names, hosts), value


def _identity(value: Any) -> str:
    """Return a text that is the same for equal values."""
    try:
        return json.dumps(value, sort_keys=True, default=str)
    except TypeError:  # keys that are dates, or of several types
        return repr(value)


def together(names: Sequence[str], every: Iterable[str]) -> str:
    """Return the names of these hosts, or "inventory" if they are all hosts."""
    return INVENTORY if len(names) > 1 and set(names) == set(every) else ", ".join(sorted(names))


def nearest(name: str, names: Iterable[str]) -> str:
    """Return the most similar name, or an empty string if none is similar."""
    near = difflib.get_close_matches(name, list(names), n=1, cutoff=0.6)
    return near[0] if near else ""


def rename_advice(key: object, known: Collection[str], given: Collection[object]) -> str:
    """Return which key to write instead of an unknown one, empty if that is not clear. given: the keys beside it."""
    # An abbreviation, such as repo or repoURL for repository, is too short to count as similar.
    stems = tuple(word for word in re.findall(r"[a-z]{4,}", str(key)) if word not in known)
    longer = [name for name in known if name.startswith(stems) and name not in given]
    meant = nearest(str(key), known) or (longer[0] if len(longer) == 1 else "")
    return f"Rename it to {meant}." if meant and meant not in given else ""
