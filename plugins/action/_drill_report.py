# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _drill_report: judges a drill by the results of its steps, and writes the reports."""

from __future__ import annotations

import json
import re
import time
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._base.files_io import write_atomically
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import registered
from ansible_collections.plainkube.cluster.plugins.plugin_utils._drills import reports, verdict
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "plan": {"type": "dict", "required": True},
    "cluster_name": {"type": "str", "required": True},
    "folder": {"type": "path", "required": True},
}
STEPS = ("injected", "watched", "undone", "checked", "finished")


class ActionModule(BaseAction):
    _requires_connection = False
    _supports_check_mode = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        results = {step: registered(task_vars, f"__drill_{step}") for step in STEPS}
        course = verdict.course_of(given["plan"], results, time.time())
        report = reports.report(given["plan"], course, given["cluster_name"])
        stem = Path(given["folder"], f"{report['experiment']['name']}-{re.sub('[-:]', '', report['time'])}").absolute()
        passed, where = report["verdict"] == verdict.HELD, f"Report: {stem}.html"
        try:
            stem.parent.mkdir(parents=True, exist_ok=True)
            write_atomically(f"{stem}.json", (json.dumps(report, indent=1) + "\n").encode(), 0o600)
            write_atomically(f"{stem}.html", reports.as_html(report).encode(), 0o600)
        except OSError as error:
            passed, where = False, f"Cannot write the reports to {stem.parent}: {error.strerror}."
        return {"changed": False, "passed": passed, "message": printable(f"{report['message']} {where}")}
