# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the components' records in roles/<role>/component.yml."""

from __future__ import annotations

import contextlib
import functools
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ansible.errors import AnsibleError
from ansible.parsing.dataloader import DataLoader
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import LISTS, Order, order_of
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES

FILE = "component.yml"


class RecordError(PlainkubeError):
    """A component has no record, or its record cannot be read."""


def named(role_path: str, names: list[str], templar: Any) -> dict[str, list[Any]]:
    """Return the lists in the named records of a role as one record, rendered with the role's variables."""
    records = _load(Path(role_path, FILE).resolve())
    unknown = [name for name in names if name not in records]
    if unknown:
        raise RecordError(f"unknown component {', '.join(unknown)}: add it to {Path(role_path, FILE)}")
    return {key: [item for name in names for item in templar.template(records[name].get(key, []))] for key in LISTS}


def of_host(templar: Any, variables: Mapping[str, Any]) -> Iterator[tuple[dict[str, Any], Any]]:
    """Yield the records of all components that run on a host, each with a templar that has its role's variables."""
    kinds = templar.template(variables.get("cluster_kinds", []))
    for record, known in _with_templars(templar, variables):
        if record["hosts"] in kinds and known.template(record.get("when", True)):
            yield record, known


def checks(templar: Any, variables: Mapping[str, Any]) -> dict[str, tuple[dict[str, Any], Any]]:
    """Return the health checks of all records by name, each with a templar that has its role's variables."""
    return {
        name: (definition, known)
        for record, known in _with_templars(templar, variables)
        for name, definition in record.get("checks", {}).items()
    }


def _with_templars(templar: Any, variables: Mapping[str, Any]) -> Iterator[tuple[dict[str, Any], Any]]:
    for records, defaults, derived in of_all_roles():
        known = templar.copy_with_new_env(available_variables={**defaults, **variables, **derived})
        yield from ((record, known) for record in records.values())


def whole_order(templar: Any, variables: Mapping[str, Any]) -> Order:
    """Return what to look at for all components of a host.

    Records that need variables of their own task are skipped: that task reads the host itself.
    """
    order = Order()
    for record, known in of_host(templar, variables):
        with contextlib.suppress(AnsibleError, KeyError, TypeError):
            order = order.and_also(order_of({key: _places(record.get(key, []), known) for key in LISTS}))
    return order


def _places(items: Any, templar: Any) -> list[dict[str, Any]]:
    """Return only the keys of items that are needed to look at the host, rendered."""
    kept = ("name", "version", "certificate", "key", "path", "template", "state", "inputs")
    if isinstance(items, str):
        items = templar.template(items)
    rendered: list[dict[str, Any]] = templar.template(
        [{key: item[key] for key in kept if key in item} for item in items]
    )
    return rendered


@functools.cache
def of_all_roles() -> list[tuple[dict[str, Any], dict[str, Any], dict[str, Any]]]:
    """Return the records, defaults and variables of each role that has components."""

    def variables(path: Path, part: str) -> dict[str, Any]:
        file = path.with_name(part) / "main.yml"
        return _load(file) if file.exists() else {}

    paths = sorted(ROLES.glob(f"*/{FILE}"))
    return [(_load(path), variables(path, "defaults"), variables(path, "vars")) for path in paths]


@functools.cache
def _load(path: Path) -> dict[str, Any]:
    """Return the content of a file, which all callers share and must not change."""
    found = DataLoader().load_from_file(str(path), unsafe=True, trusted_as_template=True)
    if not isinstance(found, dict):
        raise RecordError(f"{path}: is not a mapping of component names to records")
    return found
