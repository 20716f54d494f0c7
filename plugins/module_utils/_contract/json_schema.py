# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks a user's document against a JSON schema, with messages for its author."""

from __future__ import annotations

import contextlib
import copy
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from .._base import user_files
from .._base.errors import shortened
from .._base.file_nodes import FileFault, path_of
from .faults import rename_advice

try:
    from jsonschema import Draft202012Validator
    from jsonschema.exceptions import ValidationError

    HAS_JSONSCHEMA = True
except ImportError:
    HAS_JSONSCHEMA = False


PATH_PART = re.compile(r"\[([0-9]{1,9})\]|\[([^\]]*)\]|([^.\[]+)")


def checked(document: Any, schema: Mapping[str, Any]) -> tuple[list[FileFault], dict[str, Any]]:
    """Return the faults that the schema finds, and the valid rest of the document, whose content can still be
    checked."""
    errors = list(Draft202012Validator(schema).iter_errors(document))
    faults = [fault for error in errors for fault in _shape_faults(error)]
    return faults, _without_faulty_parts(document, errors) if isinstance(document, dict) else {}


def with_lines(faults: Iterable[FileFault], read: user_files.Document) -> list[FileFault]:
    """Return the faults with their line numbers, sorted by line."""
    found = []
    for fault in faults:
        path = [int(index) if index else dotted or plain for index, dotted, plain in PATH_PART.findall(fault.path)]
        found.append(replace(fault, line=read.line_of(*path)))
    return sorted(found, key=lambda fault: fault.line)


def _shape_faults(error: ValidationError) -> Iterator[FileFault]:
    """Yield the faults for one error of the schema."""
    parts = list(error.absolute_path)
    path = path_of(parts) or "the document"
    wanted = str(error.schema.get("description", "another value"))
    value = error.instance
    if error.validator == "additionalProperties":
        known = list(error.schema["properties"])
        for name in value:
            if name not in known:
                remedy = rename_advice(name, known, value) or f"The known keys are {', '.join(known)}."
                yield FileFault(path_of([*parts, str(name)]), "unknown key", remedy)
    elif error.validator == "required":
        missing = [name for name in error.validator_value if name not in value]
        for name in missing:
            inner = error.schema.get("properties", {}).get(name, {})
            described = inner.get("description", name)
            if f"{name!r} is a required property" == error.message:
                yield FileFault(path_of([*parts, name]), "missing", f"Add {described}.")
    elif error.validator in ("minProperties", "minItems"):
        yield FileFault(path, "must not be empty", "Add an entry, or remove the key.")
    elif "propertyNames" in error.absolute_schema_path:
        yield FileFault(path_of([*parts, value]), f"must be {wanted}, not {_shown(value)}")
    elif error.validator == "enum":
        yield FileFault(path, f"must be one of {', '.join(error.validator_value)}, not {_shown(value)}")
    elif error.validator == "maxProperties":
        yield FileFault(path, f"must be {wanted}")
    else:
        yield FileFault(path, f"must be {wanted}, not {_shown(value)}", _remedy(error))


def _remedy(error: ValidationError) -> str:
    """Return the advice for a value that YAML read differently from how it was meant."""
    value = error.instance
    if isinstance(value, str) and ("{{" in value or "{%" in value):
        return "Templates are not rendered here: write the value itself."
    takes_text = error.validator == "type" and error.validator_value in ("string", ["string", "object"])
    return "If it is text, put it in quotes." if takes_text and isinstance(value, (int, float)) else ""


def _shown(value: Any) -> str:
    if value is None:
        return "empty"
    if isinstance(value, dict):
        return "a mapping"
    if isinstance(value, list):
        return "a list"
    return str(value).lower() if isinstance(value, bool) else shortened(repr(value), 80)


def _without_faulty_parts(document: Mapping[str, Any], errors: Iterable[ValidationError]) -> dict[str, Any]:
    sound = copy.deepcopy(dict(document))
    for error in sorted(errors, key=lambda error: [str(part) for part in error.absolute_path], reverse=True):
        parts = list(error.absolute_path)
        if error.validator == "additionalProperties":
            for name in error.instance.keys() - error.schema["properties"].keys():
                _remove(sound, [*parts, name])
        else:
            _remove(sound, [*parts, error.instance] if "propertyNames" in error.absolute_schema_path else parts)
    return {key: value for key, value in sound.items() if isinstance(value, dict)}


def _remove(place: Any, parts: Sequence[Any]) -> None:
    """Remove the value at a path, if it is still there. In a list, None takes its place, so that indexes stay."""
    with contextlib.suppress(KeyError, IndexError, TypeError):
        for part in parts[:-1]:
            place = place[part]
        if isinstance(place, list):
            place[parts[-1]] = None
        else:
            del place[parts[-1]]
