# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The components' records, roles/<role>/component.yml, unrendered. Runs only on the controller."""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base.own_yaml import load_yaml

ROLES = Path(__file__).resolve().parents[3] / "roles"
# The content of a file with the certificates of a CA.
AUTHORITY = re.compile(r"""cluster\._compute['"], *['"]keys['"], *['"](cluster|etcd|front-proxy)['"]\) *}}""")


def role_names() -> list[str]:
    """Return the names of the roles."""
    return sorted(path.parents[1].name for path in ROLES.glob("*/meta/argument_specs.yml"))


@functools.cache
def records() -> dict[str, dict[str, Any]]:
    """Return the records of all components by name."""
    paths = sorted(ROLES.glob("*/component.yml"))
    found = [load_yaml(path.read_bytes()) for path in paths]
    return {name: record for entries in found for name, record in entries.items()}


def ports() -> dict[str, dict[str, Any]]:
    """Return the fixed ports that have a name in their record: component -> name -> a number, or "first-last"."""
    found: dict[str, dict[str, Any]] = {}
    for component, record in records().items():
        for entry in record.get("ports", ()):
            if "name" in entry:
                found.setdefault(component, {})[entry["name"]] = entry["port"]
    return found


def users() -> list[dict[str, str]]:
    """Return the users that services run as, sorted by name."""
    found = [user for record in records().values() for user in record.get("users", ())]
    return sorted(found, key=lambda user: user["name"])


def listed(record: Mapping[str, Any], key: str) -> list[Any]:
    """Return a list of a record, or nothing if only the component's role can compute it."""
    found = record.get(key)
    return found if isinstance(found, list) else []


def authority_files() -> dict[str, list[str]]:
    """Return the files with the certificates of each CA, which prove the cluster that a host belongs to.

    Those of optional components come last.
    """
    named = {
        ("when" in record, item["path"], match[1])
        for record in records().values()
        for item in listed(record, "files")
        if (match := AUTHORITY.search(item.get("content", "")))
    }
    found: dict[str, list[str]] = {}
    for _optional, path, authority in sorted(named):
        found.setdefault(authority, []).append(path)
    return found


def has_keys(record: Mapping[str, Any]) -> bool:
    """Return whether a component must take part in each stage of a key rotation."""
    trusts = any(AUTHORITY.search(item.get("content", "")) for item in listed(record, "files"))
    return trusts or "certificates" in record or bool(record.get("follows_rotation"))


def object_sets() -> dict[str, list[str]]:
    """Return the names of the sets of API objects that belong to the cluster itself, with the components of each."""
    found: dict[str, list[str]] = {}
    for name, record in records().items():
        if "object_set" in record:
            found.setdefault(record["object_set"], []).append(name)
    return found


def cleanups(with_data: bool = True) -> dict[str, dict[str, list[str]]]:
    """Return what components leave on a host, by the names of the components and of their units.

    What an earlier release left is under the path of the file whose header proves it. Under "identity" are the files
    that prove which cluster the host belongs to.
    """
    found: dict[str, dict[str, list[str]]] = {}
    for name, record in records().items():
        units = [unit["name"].rpartition(".")[0] for unit in record.get("units", ())]
        for known in {name, *units} if "cleanup" in record else ():
            for kind, names in record["cleanup"].items():
                going = [one for one in names if with_data or one not in record.get("data", ())]
                found.setdefault(known, {}).setdefault(kind, []).extend(going)
        for item in record.get("replaces", ()):
            found[item["path"]] = {"folders": [*record.get("cleanup", {}).get("folders", ()), *item.get("also", ())]}
    if proofs := [path for paths in authority_files().values() for path in paths]:
        found["identity"] = {"files": proofs}
    return found


def purposes(record: Mapping[str, Any]) -> dict[str, dict[str, str]]:
    """Return the purpose of everything that a component may have on a host: kind -> name or pattern -> purpose."""
    found: dict[str, dict[str, str]] = {
        "certificates": {item["certificate"]: item["purpose"] for item in record.get("certificates", ())}
    }
    for things in (record.get("cleanup", {}), record.get("explained", {})):
        for kind, named in things.items():
            if isinstance(named, dict):
                found.setdefault(kind, {}).update(named)
    return found


def own_units() -> list[str]:
    """Return the units that only this collection installs, whichever pod network the cluster has."""
    return [
        unit["name"]
        for record in records().values()
        if "when" not in record
        for unit in record.get("units", ())
        # The others come from packages of the distribution.
        if "inputs" not in unit or f"/etc/systemd/system/{unit['name']}" in unit["inputs"]
    ]


def lasting_units() -> list[str]:
    """Return the units of all components that must run wherever they are installed."""
    units = [unit for record in records().values() for unit in listed(record, "units")]
    return sorted(unit["name"] for unit in units if unit.get("enabled", True) and unit.get("state") != "stopped")


def address_units() -> list[str]:
    """Return the units that hold addresses which other hosts can take over."""
    holders = (record for record in records().values() if record.get("holds_addresses"))
    return sorted(unit["name"] for record in holders for unit in listed(record, "units"))
