# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What etcd hosts note about the regular run, so that every controller and the alerts know of it."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any

from .._base.atomic_files import write_atomically
from .._base.text_files import text_of

NOTE = "/var/lib/plainkube/regular-run.json"
METRICS = "plainkube-regular-run.prom"
# A run that has not succeeded by then has failed.
RUN_SECONDS = 3 * 3600


def read(path: str = NOTE) -> dict[str, Any]:
    """Return when the last run began, when one last succeeded, and by when the next must have. Empty if none ran."""
    with contextlib.suppress(ValueError, KeyError, TypeError):
        found = json.loads(text_of(path))
        return {key: int(found[key]) for key in ("began", "succeeded", "due")}
    return {}


def begin(cluster: str, now: int, metrics_folder: str, path: str = NOTE) -> None:
    """Note that a run begins. Runs that fail again and again do not put off the alert."""
    # Nothing has checked yet that the inventory means this host.
    if f'"cluster": {json.dumps(cluster)},' not in text_of(str(Path(path).with_name("cluster.json"))):
        return
    last = read(path)
    due = last["due"] if last.get("began", 0) > last.get("succeeded", 0) else now + RUN_SECONDS
    _write({"began": now, "succeeded": last.get("succeeded", 0), "due": due}, metrics_folder, path)


def succeed(now: int, next_within: int, metrics_folder: str, path: str = NOTE) -> None:
    """Note that the run has succeeded."""
    began = min(read(path).get("began", now), now)
    _write({"began": began, "succeeded": now, "due": now + next_within}, metrics_folder, path)


def forget(metrics_folder: str, path: str = NOTE) -> bool:
    """Expect no further run. Return whether one was expected."""
    there = [file for file in (Path(metrics_folder, METRICS), Path(path)) if file.exists()]
    for file in there:
        file.unlink()
    return bool(there)


def _write(note: dict[str, int], metrics_folder: str, path: str) -> None:
    write_atomically(path, json.dumps(note).encode(), 0o644)
    if metrics_folder and Path(metrics_folder).is_dir():
        values = {f"plainkube_regular_run_{key}_timestamp_seconds": note[key] for key in ("began", "due")}
        text = "".join(f"# TYPE {name} gauge\n{name} {value}\n" for name, value in values.items())
        write_atomically(str(Path(metrics_folder, METRICS)), text.encode(), 0o644)
