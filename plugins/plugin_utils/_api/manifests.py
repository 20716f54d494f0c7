# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects in users' manifest files, as kubectl reads them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from ...module_utils._base.user_files import Document, documents
from ...module_utils._kubernetes.api import Object, title
from .objects import Key, is_list, key

NAMES = (("apiVersion",), ("kind",), ("metadata", "name"), ("metadata", "namespace"))


def objects_in(files: Iterable[tuple[str, bytes | str]]) -> list[Object]:
    """Return the objects of files, each given as its name and its content. Raises FileError."""
    return [thing.data for thing in documents_in(files)]


def documents_in(files: Iterable[tuple[str, bytes | str]]) -> list[Document]:
    """Like objects_in(), with the file and the lines of each object."""
    found: dict[Key, Document] = {}
    for source, content in files:
        for document in documents(content, source):
            for thing in _expanded(document):
                _require_object(thing)
                first = found.setdefault(key(thing.data), thing)
                if first is not thing:
                    problem = f"{title(thing.data)} is defined twice (first in {first.source}, line {first.line})"
                    raise thing.error((), problem, "Remove one.")
    return list(found.values())


def line_named(document: Document, refusal: str) -> int:
    """Return the line of the first field that a refusal of the API names, or else that of the object."""
    field = re.search(r"\b(\w+(?:\.[^\s:]+)+|^\w+): ", refusal)
    for index, name, word in re.findall(r'\[(\d+)\]|\[name="(.*?)"\]|([^.\[\]]+)', field[1] if field else ""):
        step = int(index) if index else word
        if name and isinstance(document.data, list):
            names = [item.get("name") if isinstance(item, dict) else None for item in document.data]
            step = names.index(name) if name in names else ""
        if document.node.child(step) is None:
            break
        document = document.part(step)
    return document.line


def _expanded(document: Document) -> Iterator[Document]:
    if is_list(document.data):
        items = document.data["items"] or []
        if not isinstance(items, list):
            raise document.error(("items",), "must be a list of objects")
        for number in range(len(items)):
            yield from _expanded(document.part("items", number))
    elif document.data not in ({}, []):
        yield document


def _require_object(thing: Document) -> None:
    if not isinstance(thing.data, dict):
        raise thing.error((), "this is not a Kubernetes object", "An object has apiVersion, kind and metadata.")
    for path in NAMES:
        place = thing.data if len(path) == 1 else thing.data.get("metadata")
        value = place.get(path[-1]) if isinstance(place, dict) else None
        if value in (None, ""):
            if path[-1] != "namespace":
                raise thing.error(path, "missing", "Every object needs apiVersion, kind and metadata.name.")
        elif not isinstance(value, str):
            raise thing.error(path, "must be text", "Put it in quotes.")
    if not isinstance(thing.data["metadata"].get("labels") or {}, dict):
        raise thing.error(("metadata", "labels"), "must be a mapping")
