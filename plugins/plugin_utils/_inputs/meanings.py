# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checking what the values of inputs mean, by the syntax that each declares."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from datetime import datetime
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from ...module_utils._contract.faults import Fault, Variables, each, shown
from ...module_utils._contract.specification import secret_variables, type_faults, without_secret
from .._text.unwritable import Unwritable, one_line
from .syntaxes import RANGE, syntax

# In place of a syntax: anything is allowed, or other code checks the input before anything changes.
UNCHECKED = ("free", "checked_elsewhere")
WITH_SPACES = ("line", "object_pattern", "absolute_path", "directory", "controller_path", "free")
# The inputs with these marks may disappear. Deletion protection covers all others.
UNPROTECTED = ("tuning", "one_run", "not_installed")
# These marks say whether hosts can have different values, if the records do not show it.
PLACES = ("per_host", "per_cluster")
# Takes the path of a number, the number, and whether its place allows numbers.
# Returns the file and line that spell it in another way, such as 010.
type Spelling = Callable[[str, int, bool], str | None]


class Rule(NamedTuple):
    """The syntax of an input. part: such as [].key, or empty for the whole value."""

    part: str
    may_be_empty: bool
    syntax: str


def protected(specification: Mapping[str, Any]) -> list[str]:
    """Return those of the inputs whose disappearance stops a run."""
    return [name for name, option in specification.items() if not {*option["marks"]} & {*UNPROTECTED}]


def rules_of(option: Mapping[str, Any]) -> list[Rule]:
    """Return the syntaxes of an input's parts. The first that matches a part decides."""
    declared = option.get("syntax", {})
    parts = {"": declared} if isinstance(declared, str) else declared
    return [Rule(part, name.endswith("?"), name.removesuffix("?")) for part, name in parts.items()]


def items_have_spaces(option: Mapping[str, Any]) -> bool:
    """Return whether the items of a list of text can have spaces. Otherwise, a space separates two of them."""
    return any(rule.syntax in WITH_SPACES for rule in rules_of(option))


def meaning_faults(specification: Mapping[str, Any], hosts: Mapping[str, Variables], spelling: Spelling) -> list[Fault]:
    """Return the values that have the right type, but that their program would refuse or misread."""
    faults: list[Fault] = []
    for variable, option in specification.items():
        for names, value in each(hosts, variable):
            if not any(type_faults(variable, value, option)):
                faults += (Fault(names, *words) for words in _faults(variable, value, option, spelling))
    secret = secret_variables(specification)
    return [without_secret(fault, secret) for fault in faults]


def _faults(variable: str, value: Any, option: Mapping[str, Any], spelling: Spelling) -> Iterator[tuple[str, ...]]:
    declared: dict[str, tuple[Any, Rule]] = {}
    for rule in rules_of(option):
        if rule.syntax not in UNCHECKED:
            for path, part in _parts(variable, value, rule.part):
                declared.setdefault(path, (part, rule))
    texts = dict(_texts(variable, value, option))
    texts |= {path: part for path, (part, rule) in declared.items() if not RANGE.fullmatch(rule.syntax)}
    for path, part in (dict(_untyped(variable, value, option)) | texts).items():
        if isinstance(part, int) and not isinstance(part, bool) and (place := spelling(path, part, path not in texts)):
            yield path, "", f"YAML reads it as a number, and loses what you wrote ({place})", "Put it in quotes."
            declared.pop(path, None)
        elif isinstance(part, datetime) and not path.endswith(".until"):
            yield path, "", "YAML reads it as a time, and loses what you wrote", "Put it in quotes."
            declared.pop(path, None)
    for path, (part, rule) in declared.items():
        if words := _wrong(part, rule):
            yield (path.partition("{")[0], *words)


def _parts(path: str, value: Any, steps: str) -> Iterator[tuple[str, Any]]:
    """Yield the parts of a value to which the steps of a declaration lead, each with its path."""
    if not steps:
        yield path, value
    elif steps.startswith("[]"):
        # Inside a mapping, the specification says nothing about types: one item may stand for the list.
        for number, item in enumerate(value if isinstance(value, (list, tuple)) else [value]):
            yield from _parts(f"{path}[{number}]", item, steps[2:])
    elif isinstance(value, Mapping) and steps == "{}":
        yield from ((f"{path}{{{key}}}", str(key)) for key in value)
    elif isinstance(value, Mapping):
        pattern, bracket, rest = steps[1:].partition("[")
        for key in value:
            if fnmatchcase(str(key), pattern):
                yield from _parts(f"{path}.{key}", value[key], bracket + rest)


def _texts(path: str, value: Any, option: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield the parts of a value that are text by its specification, each with its path."""
    kind = option.get("type", "str")
    if kind == "str":
        yield path, value
    elif kind == "list" and "elements" in option:
        for number, item in enumerate(value):
            yield from _texts(f"{path}[{number}]", item, {**option, "type": option["elements"]})
    elif kind == "dict":
        for key, inner in option.get("options", {}).items():
            if key in value:
                yield from _texts(f"{path}.{key}", value[key], inner)


def _untyped(path: str, value: Any, option: Mapping[str, Any]) -> Iterator[tuple[str, Any]]:
    """Yield the parts of a value for which its specification has no type, such as the values of a chart."""
    if isinstance(value, Mapping):
        for key, item in value.items():
            yield from _untyped(f"{path}.{key}", item, option.get("options", {}).get(key, {}))
    elif isinstance(value, (list, tuple)):
        for number, item in enumerate(value):
            yield from _untyped(f"{path}[{number}]", item, option if "elements" in option else {})
    elif not option:
        yield path, value


def _wrong(value: Any, rule: Rule) -> tuple[str, str, str] | None:
    """Return the value, what is wrong with it and what to do, if it does not have the syntax."""
    wanted = syntax(rule.syntax)
    try:
        text = value if wanted.has_lines and isinstance(value, str) else one_line(value, "the value")
    except Unwritable as error:
        problem, _stop, remedy = str(error).partition(". ")
        return "", problem, remedy
    if wanted.fits(text) or (rule.may_be_empty and not text):
        return None
    return shown(value), wanted.problem, wanted.remedy
