# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Recognising an extra variable that was meant to be one of our inputs. Pure functions."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from difflib import SequenceMatcher

# Of Ansible and AWX, and our own internals.
FOREIGN_PREFIXES = ("ansible_", "awx_", "tower_", "_")
# Whole names must be more alike than what follows a role's prefix, since they share that prefix.
SIMILAR_NAME, SIMILAR_ENDING = 0.93, 0.8
# What playbooks read without the prefix of their role.
SHORT_NAMES = ("confirm", "host", "service")


def _letters(name: str) -> str:
    return re.sub(r"[^a-z0-9]", "", name.lower())


def _likeness(one: str, other: str) -> float:
    matcher = SequenceMatcher(None, _letters(one), _letters(other))
    return matcher.ratio() if matcher.real_quick_ratio() >= SIMILAR_ENDING else 0.0


def _score(name: str, prefix: str, known: str) -> float:
    ending = known.removeprefix(prefix)
    scores = [_likeness(name, known)] if _likeness(name, known) >= SIMILAR_NAME else []
    if name.startswith(prefix) and (alike := _likeness(name.removeprefix(prefix), ending)) >= SIMILAR_ENDING:
        scores.append(alike)
    # A single word, such as version, may mean anything.
    if "_" in ending and _letters(name) == _letters(ending):
        scores.append(SIMILAR_ENDING)
    return max(scores, default=0.0)


def meant(name: str, inputs: Mapping[str, Iterable[str]]) -> list[str]:
    """Return the inputs of which a name is the nearest miss. inputs: by their prefix."""
    scores = {known: _score(name, prefix, known) for prefix, names in inputs.items() for known in names}
    best = max(scores.values(), default=0.0)
    return sorted(known for known, score in scores.items() if best and score == best)


def misspelling(name: str, inputs: Mapping[str, Iterable[str]], distinctive: Iterable[str]) -> str:
    """Return why a name that is not an input must be a mistake, or an empty string.

    inputs: those of the playbook, by their prefix. distinctive: the prefixes that no other software has.
    """
    if near := meant(name, inputs):
        return f"{name} is not an input of this playbook. Did you mean {' or '.join(near)}?"
    for prefix in distinctive:
        if name.startswith(prefix) and prefix in inputs:
            return f"{name} is not an input of this playbook, which has {', '.join(sorted(inputs[prefix]))}."
    return ""
