# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading experiments: the shipped ones in plugins/data/drills, and users' files."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from ...module_utils._base import user_files
from ...module_utils._base.file_nodes import FileFault
from ...module_utils._contract.json_schema import checked, with_lines
from ...module_utils._drills.drill_host import OF_UNITS, DrillError
from .._run.data_files import DATA, document

type Experiment = Mapping[str, Any]
ACTIONS = (*OF_UNITS, "drop", "drain")


def shipped() -> list[str]:
    """Return the names of the shipped experiments."""
    return sorted(path.stem for path in (DATA / "drills").glob("*.yml"))


def is_file(name: str) -> bool:
    """Return whether the name of an experiment is the path of a user's file."""
    return "/" in name or name.endswith((".yml", ".yaml", ".json"))


def load(name: str) -> dict[str, Any]:
    """Return a shipped experiment, or the one in a file, with its name. Raises DrillError and FileError."""
    if not is_file(name) and name not in shipped():
        problem = f"There is no drill {name}" if name else "No drill is named"
        raise DrillError(f"{problem}. Set drill_name to one of {', '.join(shipped())}, or to the path of your file.")
    path = Path(name).expanduser() if is_file(name) else DATA / "drills" / f"{name}.yml"
    source = f"experiment {name}"
    read = user_files.one_document(user_files.read_bytes(str(path), source), source, names=True)
    if faults := checked(read.data, document("drills.schema.json"))[0] or list(_contradictions(read.data)):
        raise user_files.FileError(source, *with_lines(faults, read))
    return {**read.data, "name": re.sub(r"[^\w.-]", "-", path.stem)}


def _contradictions(experiment: Experiment) -> Iterator[FileFault]:
    action, hypothesis = experiment["action"], experiment["hypothesis"]
    if sum(kind in action for kind in ACTIONS) != 1:
        yield FileFault("action", f"must have exactly one of {', '.join(ACTIONS)}")
    named = {
        "hypothesis.longest_outage": hypothesis["longest_outage"],
        "hypothesis.failed_percent": hypothesis.get("failed_percent", ()),
        "hypothesis.fails": hypothesis["fails"],
        "abort.outage": experiment["abort"]["outage"],
    }
    for path, probes in named.items():
        for probe in probes:
            if probe not in experiment["steady_state"]:
                yield FileFault(path, f"the probe {probe} does not run", "Add it to steady_state.")
