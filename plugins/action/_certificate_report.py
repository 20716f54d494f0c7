# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _certificate_report: joins the results of certificate_info to one list, and writes its reports."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._base.files_io import write_atomically
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import moment
from ansible_collections.plainkube.cluster.plugins.plugin_utils._expiry import listing, reports
from ansible_collections.plainkube.cluster.plugins.plugin_utils._expiry.entries import HOST, Entry, unknown
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "certificates": {"type": "list", "elements": "dict", "required": True},
    "registered": {"type": "list", "elements": "str", "required": True},
    "cluster_name": {"type": "str", "required": True},
    "minimum_days": {"type": "int", "required": True},
    "ignore": {"type": "list", "elements": "str", "default": []},
    "json": {"type": "path"},
    "metrics": {"type": "path"},
}
# Like the reports of audits, the JSON is for its owner. An exporter reads the metrics as another user.
MODES = {"json": 0o600, "metrics": 0o644}


class ActionModule(BaseAction):
    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        now, cluster, days = datetime.now(UTC), given["cluster_name"], given["minimum_days"]
        found = [*given["certificates"], *_of_hosts(task_vars, given["registered"])]
        lines = listing.lines_of(found, now, days, given["ignore"])
        failures = [listing.failure(lines, days)]
        report = {"cluster": cluster, "time": moment(now), "minimum_days": days, "passed": not failures[0]}
        texts = {
            "json": json.dumps({**report, "certificates": lines}, indent=2) + "\n",
            "metrics": reports.metrics(lines, cluster, now),
        }
        for kind, text in texts.items():
            try:
                if given[kind] and not self._task.check_mode:
                    write_atomically(given[kind], text.encode(), MODES[kind])
            except OSError as error:
                failures.insert(0, f"Cannot write {given[kind]} on the controller: {error.strerror}.")
        return {"changed": False, "table": reports.table(lines), "failure": printable(" ".join(failures).strip())}


def _of_hosts(task_vars: Mapping[str, Any], registered: list[str]) -> Iterator[Entry]:
    """Yield the entries of all hosts, and one for each host whose task has failed."""
    for host in task_vars["ansible_play_hosts_all"]:
        variables = task_vars["hostvars"][host]
        for result in (variables.get(name, {}) for name in registered):
            if "certificates" in result:
                yield from result["certificates"]
            elif not result.get("skipped"):
                yield unknown(HOST, f"host {host}", str(result.get("msg") or "it has failed earlier in this run"))
                break
