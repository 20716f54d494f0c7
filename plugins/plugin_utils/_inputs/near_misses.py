# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognising an extra variable that was meant to be one of our inputs. Pure functions."""

from __future__ import annotations

import functools
import re
from collections.abc import Collection, Mapping
from difflib import SequenceMatcher

from ...module_utils._contract.foreign import KUBESPRAY
from ...module_utils._old_names.variables import successors

# Of Ansible and AWX, and our own internals.
FOREIGN_PREFIXES = ("ansible_", "awx_", "tower_", "_")
# Whole names must be more alike than what follows a role's prefix, since they share that prefix.
SIMILAR_NAME, SIMILAR_ENDING = 0.93, 0.8

# The names of inputs, by their prefix.
type Inputs = Mapping[str, Collection[str]]


@functools.cache
def letters(name: str) -> str:
    """Return a name in lower case and without its separators."""
    return re.sub(r"[^a-z0-9]", "", name.lower())


def likeness(one: str, other: str) -> float:
    """Return how alike two names are, from 0 to 1."""
    one, other = letters(one), letters(other)
    # Most names differ in so many letters that the exact comparison, which is slow, cannot find them alike.
    most = (1 - SIMILAR_ENDING) * len(one + other) + 1
    if abs(len(one) - len(other)) > most or len(set(one) ^ set(other)) > most:
        return 0.0
    return SequenceMatcher(None, one, other).ratio()


def _score(name: str, prefix: str, known: str) -> float:
    ending = known.removeprefix(prefix)
    scores = [likeness(name, known)] if likeness(name, known) >= SIMILAR_NAME else []
    if name.startswith(prefix) and (alike := likeness(name.removeprefix(prefix), ending)) >= SIMILAR_ENDING:
        scores.append(alike)
    # A single word, such as version, may mean anything.
    if "_" in ending and letters(name) == letters(ending):
        scores.append(SIMILAR_ENDING)
    return max(scores, default=0.0)


def meant(name: str, inputs: Inputs) -> list[str]:
    """Return the inputs of which a name is the nearest miss."""
    scores = {known: _score(name, prefix, known) for prefix, names in inputs.items() for known in names}
    best = max(scores.values(), default=0.0)
    return sorted(known for known, score in scores.items() if best and score == best)


def is_input(name: str, inputs: Inputs) -> bool:
    """Return whether a name is that of an input, today or in an earlier release."""
    return name in successors() or any(name in names for names in inputs.values())


def hint(name: str, own: Inputs, inputs: Inputs) -> str:
    """Return which input a name may stand for, or an empty string. own: the inputs of the playbook."""
    if is_input(name, inputs) or name in KUBESPRAY or name.startswith(FOREIGN_PREFIXES):
        return ""
    if near := meant(name, own):
        return f"Did you mean {' or '.join(near)}?"
    # Other software also has etcd_ and node_, but not grant_access_.
    prefixes = [prefix for prefix in own if name.startswith(prefix) and prefix.count("_") > 1]
    return f"It reads {', '.join(sorted(own[prefixes[0]]))}." if prefixes else ""
