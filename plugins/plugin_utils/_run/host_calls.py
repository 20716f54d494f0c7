# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Packing calls of functions in module_utils, with their sources, for the module _call."""

from __future__ import annotations

import base64
import json
import re
import zlib
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, partial
from importlib.util import resolve_name
from pathlib import Path
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._components.hooks import COLLECTION

PACKAGE = f"{COLLECTION}.plugins.module_utils"
DIRECTORY = Path(__file__).parents[2] / "module_utils"
# Parsing the files would take longer than the call. A test compares the result with that of Python's parser.
IMPORT = re.compile(rf"from ((?:{re.escape(PACKAGE)})?\.[\w.]*) import (\([^)]*\)|.*)")


class HostError(PlainkubeError):
    """A call on a host has failed."""

    def __init__(self, result: dict[str, Any]) -> None:
        """Take the module's result. If the module could not answer, the cause is in its error output."""
        texts = [str(result.get(key) or "").strip() for key in ("msg", "module_stderr")]
        super().__init__("\n".join(filter(None, texts)) or "the module failed without a message")
        self.faults: list[str] = result.get("faults") or []


def packed(calls: Sequence[partial[Any]]) -> str:
    """Return calls as one ASCII string. Their arguments must be positional, and plain data."""
    return _pack(json.dumps([(call.func.__module__, call.func.__name__, call.args) for call in calls]))


def sources_of(modules: Iterable[str]) -> dict[str, str]:
    """Return these modules, the errors and all that they import from module_utils, packed, by name."""
    sources: dict[str, str] = {}
    waiting = [PlainkubeError.__module__, *modules]
    while waiting:
        name = waiting.pop()
        if name and name not in sources:
            sources[name], imported = _source(name)
            waiting += [name.rpartition(".")[0], *imported]
    return sources


def program_for(call: partial[Any]) -> str:
    """Return the module _call with one call, as Ansible would send it."""
    arguments = json.dumps({"calls": packed([call]), "sources": sources_of([call.func.__module__])})
    module = (DIRECTORY.parent / "modules/_call.py").read_text(encoding="utf-8")
    return module.replace("<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>", arguments)


def imported_by(module: str) -> dict[str, str]:
    """Return the text of a module and of all that it imports from module_utils, by name."""
    return {name: _file(name).read_text(encoding="utf-8") for name in sorted(sources_of([module])) if _is_module(name)}


def _pack(text: str) -> str:
    return base64.b64encode(zlib.compress(text.encode())).decode()


@cache
def _source(name: str) -> tuple[str, tuple[str, ...]]:
    """Return the packed text of a module, and the modules that it imports. Packages are empty."""
    text = _file(name).read_text(encoding="utf-8") if _is_module(name) else ""
    return _pack(text), tuple(_imported(text, name.rpartition(".")[0]))


def _imported(source: str, package: str) -> Iterator[str]:
    for written, names in IMPORT.findall(source):
        origin = resolve_name(written, package)
        if _is_module(origin):
            yield origin
        else:
            yield from filter(_is_module, (f"{origin}.{name}" for name in re.findall(r"\w+", names)))


def _file(name: str) -> Path:
    return DIRECTORY.parents[1].joinpath(*name.removeprefix(f"{COLLECTION}.").split(".")).with_suffix(".py")


def _is_module(name: str) -> bool:
    return _file(name).is_file()
