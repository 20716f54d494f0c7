# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What shows that a host has an optional component, and what goes with it. All of it follows from the records."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...module_utils._artifacts.artifacts import ROOT, wanted_links
from ...module_utils._artifacts.catalogue import describe, entries
from ...module_utils._artifacts.versions import shipped_catalogue
from ...module_utils._changes.messages import Removal, Traces
from ...module_utils._changes.optional_components import paths_of
from ...module_utils._components.records import listed, records
from ...module_utils._components.states import optional
from ...module_utils._host.certificates_io import PENDING_SUFFIX
from ...module_utils._host.files import DIRECTORY, path_of_template
from ...module_utils._host.units import OWN_FILES, full_name
from .._run.host_programs import files_of

type Record = Mapping[str, Any]
REASON = "its component is turned off"


def traces() -> dict[str, Traces]:
    """Return what to look for on a host, for each optional component that has files."""
    return {name: _traces(record) for name, record in optional().items() if "files" in record}


def traces_of_other_kinds(kind: str) -> dict[str, Traces]:
    """Return the same for all components that a host outside the cluster does not have, if it is only of this kind."""
    return {name: _traces(record) for name, record in records().items() if record["hosts"] not in (kind, "and_edge")}


def _traces(record: Record) -> Traces:
    return {
        "files": [*_files(record), *(item["path"] for item in listed(record, "replaces"))],
        "units": [*_units(record), *(item["unit"] for item in listed(record, "replaces"))],
    }


def plan(names: Collection[str], staying: Collection[str]) -> Removal:
    """Return what goes with these components. Their data stays, and so does whatever they share with others.

    staying: the other components of the host. A directory that any required component uses stays on every host.
    """
    going = [record for name, record in records().items() if name in names]
    others = [record for name, record in records().items() if name in staying or name not in optional()]
    units = [unit for record in going for unit in _units(record)]
    spared = {
        *(path for record in others for path in _paths(record) if path not in _scripts(record)),
        *(path for name in staying for path in _scripts(records()[name])),
        *(path for record in going for path in record.get("data", ())),
        *(OWN_FILES + unit for unit in units),
    }
    paths = dict.fromkeys(path for record in going for path in (*_scripts(record), *_paths(record)))
    tables = {table for record in going for table in _left(record, "tables")}
    return {
        "components": list(names),
        "units": units[::-1],
        "replaces": [item for record in going for item in listed(record, "replaces")],
        "tables": sorted(tables.difference(*(_left(record, "tables") for record in others))),
        "links": [link for record in going for link in _links(record)],
        "paths": [path for path in paths if not any(f"{other}/".startswith(f"{path}/") for other in spared)],
    }


def result(removal: Removal, with_diff: bool) -> dict[str, Any]:
    """Return a removal as a result of the module component."""
    units = [*removal["units"], *(item["unit"] for item in removal["replaces"])]
    things = [*paths_of(removal), *(item["path"] for item in removal["replaces"])]
    things += [f"nftables table {name}" for name in removal["tables"]]
    before = "".join(f"{thing}\n" for thing in things)
    diff = {"before_header": ", ".join(removal["components"]), "after_header": "removed", "before": before, "after": ""}
    return {
        "changed": bool(things),
        "changes": [{"what": thing, "reasons": ["removed"]} for thing in things],
        "units": [{"name": unit, "action": "stop", "reasons": [REASON]} for unit in units],
        **({"diff": [diff]} if with_diff else {}),
    }


def _units(record: Record) -> list[str]:
    return [full_name(unit["name"]) for unit in listed(record, "units")]


def _files(record: Record) -> list[str]:
    items = [item for item in listed(record, "files") if item.get("state") != DIRECTORY]
    return [item.get("path") or path_of_template(item["template"]) for item in items]


def _scripts(record: Record) -> list[str]:
    """Return a component's programs with the files that they import."""
    programs = [item for item in listed(record, "files") if "entry_point" in item]
    return [file["path"] for item in programs for file in files_of(item["path"], item["entry_point"])]


def _paths(record: Record) -> list[str]:
    keys = [item[part] for item in listed(record, "certificates") for part in ("certificate", "key")]
    return [
        *(f"{ROOT}/{item['name']}" for item in listed(record, "artifacts")),
        *(path + suffix for path in keys for suffix in ("", PENDING_SUFFIX)),
        *_files(record),
        *_left(record, "links"),
        *_left(record, "folders"),
    ]


def _left(record: Record, kind: str) -> Sequence[str]:
    return list(record.get("cleanup", {}).get(kind, ()))


def _links(record: Record) -> list[str]:
    """Return the links to a component's artifacts, which have the same names in every version."""
    catalogue = shipped_catalogue()
    names = [item["name"] for item in listed(record, "artifacts")]
    items = [describe(catalogue, name, entries(catalogue)[name]["versions"][0]) for name in names]
    return [link for item in items for link in wanted_links(ROOT, item)]
