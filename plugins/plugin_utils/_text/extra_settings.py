# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Merges a user's extra settings into a role's own, and finds those that plugins/data/extra-settings.yml refuses.

Without extra settings, a role's text stays as it is: a file that changes restarts the service that reads it.
"""

from __future__ import annotations

import contextlib
import json
import tomllib
from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any

from ...module_utils._base.file_nodes import path_of
from ...module_utils._base.own_yaml import load_yaml
from ...module_utils._base.user_files import one_document
from ...module_utils._contract.faults import Fault, Variables, each
from .unwritable import Unwritable
from .yaml_text import readable

RULES = Path(__file__).resolve().parents[2] / "data" / "extra-settings.yml"
type Keys = tuple[str, ...]


def merged(own: Mapping[str, Any], extra: Any) -> dict[str, Any]:
    """Return the role's settings with the user's. Mappings are merged, and any other value replaces the role's."""
    if not isinstance(extra or {}, Mapping):
        raise Unwritable("Extra settings must be a mapping of names to values.")
    # Traefik and containerd ignore capitals, so another spelling would be a second entry for the same setting.
    found, spelled = dict(own), {name.lower(): name for name in own}
    for given in sorted(extra or {}, key=str):
        name, value = spelled.get(str(given).lower(), str(given)), extra[given]
        below = found.get(name)
        found[name] = (
            merged(below if isinstance(below, Mapping) else {}, value) if _is_section(value) else _plain(value)
        )
    return found


def _is_section(value: Any) -> bool:
    return isinstance(value, Mapping)


def _plain(value: Any) -> Any:
    """Return a value with its keys in order, and with the text of values from a vault."""
    if isinstance(value, list | tuple):
        return [merged({}, item) if _is_section(item) else _plain(item) for item in value]
    return value if value is None or isinstance(value, int | float) else str(value)


def in_yaml(own: str, extra: Any) -> str:
    """Return a role's YAML with the user's settings. Its first line is a comment, which stays."""
    if not extra:
        return own
    settings = merged(one_document(own, "the role's configuration").data, extra)
    return f"{own.partition('\n')[0]}\n{readable(json.dumps(settings))}"


def in_toml(own: str, extra: str | None) -> str:
    """Return a role's TOML with the user's. Its first line is a comment, which stays."""
    if not extra:
        return own
    settings = merged(tomllib.loads(own), tomllib.loads(str(extra)))
    return "\n".join([own.partition("\n")[0], *_toml_lines(settings, ()), ""])


def _toml_lines(table: Mapping[str, Any], path: Keys) -> Iterator[str]:
    values = [f"{_toml(name)} = {_toml(value)}" for name, value in table.items() if not _is_section(value)]
    if path and (values or not table):
        yield f"\n[{'.'.join(map(_toml, path))}]"
    yield from values
    for name, value in table.items():
        if _is_section(value):
            yield from _toml_lines(value, (*path, name))


def _toml(value: Any) -> str:
    if _is_section(value):
        return f"{{{', '.join(f'{_toml(name)} = {_toml(item)}' for name, item in value.items())}}}"
    if isinstance(value, list):
        return f"[{', '.join(map(_toml, value))}]"
    return repr(value) if isinstance(value, float) else json.dumps(value, ensure_ascii=False).replace("\x7f", r"\u007f")


def faults(inputs: Mapping[str, Variables]) -> Iterator[Fault]:
    """Yield the extra settings that are refused, without their values. inputs: those of roles that each host sets."""
    for variable, rules in load_yaml(RULES.read_bytes()).items():
        for hosts, value in each(inputs, variable):
            settings = value
            # The checks of types and syntaxes report a value that is neither a mapping nor TOML.
            if isinstance(value, str):
                with contextlib.suppress(tomllib.TOMLDecodeError):
                    settings = tomllib.loads(value)
            for path, problem, remedy in _refused(settings if _is_section(settings) else {}, (), rules):
                yield Fault(hosts, variable, "", f"{path_of(path)} {problem}", remedy)


def _refused(settings: Mapping[Any, Any], above: Keys, rules: Mapping[str, Any]) -> Iterator[tuple[Keys, str, str]]:
    refused = rules.get("refused", {})
    sections = [*rules.get("sections", ()), *(pattern.rpartition("/")[0] for pattern in refused if "/" in pattern)]
    for name, value in settings.items():
        path = (*above, str(name))
        remedies = [refused[one] for one in refused if one.count("/") == len(above) and _leads_to(path, one)]
        if remedies:
            yield path, "cannot be set here", remedies[0]
        elif _is_section(value):
            yield from _refused(value, path, rules)
        elif any(_leads_to(path, section) for section in sections):
            yield path, "is not a mapping, so it cannot be merged with the role's", "Write its settings below it."
        elif value is None and rules.get("needs_values"):
            yield path, "has no value", "Give it one, such as {} for an empty section, or remove it."


def _leads_to(path: Keys, pattern: str) -> bool:
    """Return whether a path matches a pattern, or its beginning."""
    keys, parts = ([key.lower().replace("_", "-") for key in some] for some in (path, pattern.split("/")))
    return len(keys) <= len(parts) and all(map(fnmatchcase, keys, parts, strict=False))
