# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The variables of earlier releases, as plugins/data/renamed.yml lists them. Runs only on the controller."""

from __future__ import annotations

import contextlib
import functools
import re
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import Any

from .._contract.faults import Fault, Variables, together
from .notice import notice

# The controller has PyYAML; hosts may not.
with contextlib.suppress(ImportError):
    import yaml

TABLE = Path(__file__).resolve().parents[2] / "data" / "renamed.yml"
FALLBACK = re.compile(r"\{\{ (\w+) \| default\((.*)\) \}\}")
LITERAL = re.compile(r"true|false|-?[0-9]+|\[\]|'[^']*'")
# These roles check their old inputs themselves. In other runs, audit_rules may belong to other software.
SELF_CHECKING = ("quota_", "workload_audit_")


@functools.cache
def table() -> dict[str, dict[str, Any]]:
    """Return the table, unrendered."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    found: dict[str, dict[str, Any]] = yaml.load(TABLE.read_text("utf-8"), Loader=loader)
    return found


@functools.cache
def successors() -> dict[str, list[str]]:
    """Return all old inputs, each with the inputs that replace it."""
    renamed = {old: [new] for old, new in table()["variables"].items()}
    return {**renamed, **table()["split"], **{old: [] for old in table()["unneeded"]}}


def new_name(name: str) -> str:
    """Return today's name of an input. If it has several, they have the same type, and this is the first."""
    return next(iter(successors().get(name, ())), name)


def of_role(role: str) -> list[str]:
    """Return the old names of a role's inputs."""
    return [old for old in successors() if old != new_name(old) and new_name(old).startswith(f"{role}_")]


def of_inventory() -> list[str]:
    """Return the old inputs that the validation of the inventory checks."""
    return [old for old in successors() if not new_name(old).startswith(SELF_CHECKING)]


def without_old(names: Iterable[str]) -> list[str]:
    """Return the names that are not those of old inputs."""
    return [name for name in names if name not in successors()]


def options(specification: Mapping[str, Any]) -> dict[str, Any]:
    """Return the specification of the old inputs whose successors are in this one."""
    return {old: specification[new_name(old)] for old in of_inventory() if new_name(old) in specification}


def plain_defaults(defaults: Mapping[str, Any]) -> dict[str, Any]:
    """Return the defaults of a role as they would be without old names."""
    derived = {*table()["derived"], *table()["converted"]}
    return {name: _plain(value) for name, value in defaults.items() if name not in derived}


def is_fallback(value: Any) -> bool:
    """Return whether an unrendered value is a default that passes on an old input."""
    found = FALLBACK.fullmatch(value) if isinstance(value, str) else None
    return found is not None and found[1] in successors()


def _plain(default: Any) -> Any:
    if not is_fallback(default):
        return default
    rest = FALLBACK.sub(r"\2", default)
    return yaml.safe_load(rest) if LITERAL.fullmatch(rest) else f"{{{{ {rest} }}}}"


def warnings(names: Iterable[str]) -> Iterator[str]:
    """Yield a warning for each old input among these names."""
    for old in sorted(successors().keys() & set(names)):
        if old in table()["unneeded"]:
            yield f"{old} is no longer needed: {table()['unneeded'][old]}."
        else:
            yield notice(old, ", ".join(successors()[old]))


def conflicts(hosts: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield the inputs that have one value under their old name, and another under the new one.

    Neither may win silently: they may name different clusters or members. hosts: the rendered values of each host.
    """
    for old, new in table()["variables"].items():
        names = [host for host, own in hosts.items() if old in own and new in own and _differ(own[old], own[new])]
        if names:
            yield Fault(together(names, hosts), old, "", f"differs from its successor {new}", f"Set only {new}.")


def _differ(one: Any, other: Any) -> bool:
    return bool(one != other) and str(one) != str(other)
