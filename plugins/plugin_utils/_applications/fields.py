# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who manages which fields of an object, and objects without some of their fields.

A set of fields is a tree, as in managedFields: f:name is a key, k:{...} and v:... are items of a list, and . is the
parent itself.
"""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Mapping
from typing import Any

from ...module_utils._kubernetes.api import Object
from .._api.objects import FIELD_MANAGER, SHARED

type Fields = Mapping[str, Any]
HELM = "helm"
# They apply whole objects from a source, which an application replaces.
APPLIERS = (FIELD_MANAGER, HELM, "kubectl", "kubectl-client-side-apply", "before-first-apply")
# Only their changes to a spec are reverted. Labels, annotations and data that a person has added stay.
EDITORS = ("kubectl-create", "kubectl-edit", "kubectl-patch", "kubectl-replace", "kubectl-set")
WITH_FIXED_SPEC = ("Job", "PersistentVolume", "PersistentVolumeClaim", "Pod")
# The keys of these mappings exclude each other.
UNIONS = ("strategy", "updateStrategy")


def entries(thing: Object) -> list[Object]:
    """Return the managers of an object with their fields, apart from its status."""
    return [one for one in thing["metadata"].get("managedFields") or () if one.get("subresource") != "status"]


def is_by_hand(entry: Object) -> bool:
    """Return whether a manager is a command of kubectl."""
    return str(entry.get("manager")).startswith("kubectl")


def renamed(live: Object, new_name: Callable[[Object], str]) -> Object:
    """Return a stored object in which some managers have new names. Those for which new_name is empty keep theirs."""
    managers = [{**one, "manager": new_name(one) or one.get("manager")} for one in live["metadata"]["managedFields"]]
    return merged(live, {"metadata": {"managedFields": managers}})


def as_stored(thing: Object) -> Object:
    """Return a Secret with its stringData as data. The API stores it so, and could not tell who manages those keys."""
    texts = thing.get("stringData") if thing["kind"] == "Secret" else None
    # The API explains what is wrong with other values.
    if not isinstance(texts, dict) or not all(isinstance(text or "", str) and text != 0 for text in texts.values()):
        return thing
    data = {name: base64.b64encode((text or "").encode()).decode() for name, text in texts.items()}
    return merged({name: value for name, value in thing.items() if name != "stringData"}, {"data": data})


def withdrawn_keys(thing: Object, live: Object, manager: str) -> set[str]:
    """Return the keys that a Secret no longer has, but that a manager has last applied as stringData."""
    own = (one.get("fieldsV1", {}) for one in entries(live) if one.get("manager") == manager)
    return {field[2:] for owned in own for field in owned.get("f:stringData", ())} - {"", *(thing.get("data") or ())}


def without_leftovers(thing: Object, manager: str, is_thorough: bool = False) -> Object:
    """Return an object without the fields that only an earlier source or an edit has set, and manager has not.

    is_thorough: Helm's own count too, in whichever version it has set them. It may be unaware of them, after a failure.
    """

    def left(entry: Object) -> Fields:
        if entry.get("manager") == manager and entry["operation"] == "Apply":
            return {}
        if entry.get("manager") == manager == HELM:
            return _replaceable({**entry, "apiVersion": thing["apiVersion"]}, thing) if is_thorough else {}
        # The keys that a person has added to a chart's Secret may exist nowhere else.
        is_spared = manager == HELM and thing["kind"] == "Secret" and entry.get("manager") != FIELD_MANAGER
        return {} if is_spared else _replaceable(entry, thing)

    return _without_those_of(thing, thing, left)


def without_source(live: Object) -> Object:
    """Return what controllers and the server have added to an object."""
    return _without_those_of(live, live, lambda entry: _replaceable(entry, live))


def without_controlled(wanted: Object, live: Object) -> Object:
    """Return an object without the fields that a controller has taken over, such as an autoscaler's replicas."""

    def controlled(entry: Object) -> Fields:
        return {} if entry.get("manager") in APPLIERS or is_by_hand(entry) else entry.get("fieldsV1", {})

    return _without_those_of(wanted, live, controlled)


def _replaceable(entry: Object, thing: Object) -> Fields:
    manager, owned = entry.get("manager"), entry.get("fieldsV1", {})
    if entry.get("subresource") or entry.get("apiVersion") != thing["apiVersion"] or thing["kind"] in SHARED:
        return {}
    parts = {*owned} if manager in APPLIERS else {"f:spec"} if manager in EDITORS else set()
    if thing["kind"] in WITH_FIXED_SPEC:
        parts -= {"f:spec"}
    return {part: inner for part, inner in owned.items() if part in parts}


def _without_those_of(thing: Object, live: Object, chosen: Callable[[Object], Fields]) -> Object:
    """Return an object without the fields that are chosen of each manager, unless another has them too."""
    gone: Fields = {}
    kept: Fields = {}
    for entry in entries(live):
        own = chosen(entry)
        gone = merged(gone, own)
        kept = merged(kept, {part: inner for part, inner in entry.get("fieldsV1", {}).items() if part not in own})
    return dict(_without(thing, gone, kept))


def _without(value: Any, gone: Fields, kept: Fields) -> Any:
    if isinstance(value, list):
        return _without_items(value, gone, kept)
    if not isinstance(value, dict):
        return value
    found = {}
    for name, inner in value.items():
        field = f"f:{name}"
        if field not in gone:
            found[name] = inner
        elif field in kept:
            found[name] = _without(inner, gone[field], kept[field])
        elif gone[field] and (rest := _without(inner, gone[field], {})):
            found[name] = rest
    return found


def _without_items(items: list[Any], gone: Fields, kept: Fields) -> list[Any]:
    found = []
    for item in items:
        field = next((field for field in gone if _names(field, item)), None)
        if field is None:
            found.append(item)
        elif field in kept:
            keys: Fields = {f"f:{name}": {} for name in json.loads(field[2:])} if field.startswith("k:") else {}
            found.append(_without(item, gone[field], {**keys, **kept[field]}))
    return found


def _names(field: str, item: Any) -> bool:
    if field.startswith("k:") and isinstance(item, dict):
        # A key that the item lacks has its default, such as a port's protocol.
        return all(item.get(name, value) == value for name, value in json.loads(field[2:]).items())
    return field.startswith("v:") and bool(json.loads(field[2:]) == item)


def merged(below: Mapping[str, Any], above: Mapping[str, Any], whole: tuple[str, ...] = ()) -> Object:
    """Return two mappings as one, at every depth. Lists, and the keys in whole, are replaced."""
    found = dict(below)
    for name, value in above.items():
        both = isinstance(value, Mapping) and isinstance(below.get(name), Mapping) and name not in whole
        found[name] = merged(below[name], value, whole) if both else value
    return found


def without_nulls(value: Any) -> Any:
    """Return a value without the keys that are empty, as kubectl apply sends it."""
    match value:
        case list():
            return [without_nulls(item) for item in value]
        case dict():
            return {name: without_nulls(inner) for name, inner in value.items() if inner is not None}
    return value
