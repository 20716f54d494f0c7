# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Judges a drill by the results of its steps, and writes the reports."""

from __future__ import annotations

import json
import re
import time
from pathlib import Path
from typing import Any

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import printable
from .._drills import reports, verdict
from .._procedures.task import Task
from .._run.steps import PathName, Registered, Result


def run(
    task: Task, *, plan: dict[str, Any], cluster_name: str, directory: PathName, steps: dict[str, Registered]
) -> Result:
    """Return the verdict. steps: the results of injected, watched, undone, checked and finished."""
    results = {step: task.registered(name, may_be_skipped=True) for step, name in steps.items()}
    course = verdict.timeline_of(plan, results, time.time())
    report = reports.report(plan, course, cluster_name)
    stem = Path(directory, f"{report['experiment']['name']}-{re.sub('[-:]', '', report['time'])}").absolute()
    passed, where = report["verdict"] == verdict.HELD, f"Report: {stem}.html"
    try:
        stem.parent.mkdir(parents=True, exist_ok=True)
        write_atomically(f"{stem}.json", (json.dumps(report, indent=1) + "\n").encode(), 0o600)
        write_atomically(f"{stem}.html", reports.as_html(report).encode(), 0o600)
    except OSError as error:
        passed, where = False, f"Cannot write the reports to {stem.parent}: {error.strerror}."
    return {"changed": False, "passed": passed, "message": printable(f"{report['message']} {where}")}


def in_check_mode(task: Task) -> Result:
    return {"changed": False, "skipped": True, "msg": "The dry run of a drill ends with its plan."}
