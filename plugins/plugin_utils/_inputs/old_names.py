# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Refuses the inputs that plugins/data/renamed.yml lists as removed."""

from __future__ import annotations

import functools
from collections.abc import Collection, Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from ...module_utils._contract.faults import PREFIX, Fault, together
from .._run.data_files import document

FOREIGN = "plainkube_foreign_variables"


@functools.cache
def successors() -> dict[str, str]:
    """Return each removed input with its successor, which is empty if it has none."""
    return document("renamed.yml")


def without_old(names: Iterable[str]) -> list[str]:
    """Return the names that are not those of removed inputs."""
    return [name for name in names if name not in successors()]


def faults(names: Mapping[str, Collection[str]], foreign: object) -> Iterator[Fault]:
    """Yield the removed inputs among each host's variables. foreign: the value of plainkube_foreign_variables."""
    patterns = foreign if isinstance(foreign, list) else [foreign]
    for old, new in successors().items():
        hosts = [host for host, own in names.items() if old in own]
        may_be_foreign = not old.startswith(PREFIX)
        if hosts and not (may_be_foreign and any(fnmatchcase(old, str(pattern)) for pattern in patterns)):
            remedy = f"Rename it to {new}." if new else "Remove it."
            if may_be_foreign:
                remedy += f" If it belongs to other software, list it in {FOREIGN}."
            yield Fault(together(hosts, names), old, "", "this variable was removed", remedy)
