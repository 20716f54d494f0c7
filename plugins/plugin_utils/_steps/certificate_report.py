# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Joins the results of certificate_info to one list, and writes its reports."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import UTC, datetime
from json import dumps
from typing import Any

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import printable
from ...module_utils._host.certificates import moment
from .._expiry import listing, reports
from .._expiry.entries import HOST, Entry, unknown
from .._procedures.task import Task
from .._run.steps import PathName, Registered, Result

# Like the reports of audits, the JSON is for its owner. An exporter reads the metrics as another user.
MODES = frozendict(json=0o600, metrics=0o644)


def run(
    task: Task,
    *,
    certificates: list[dict[str, Any]],
    registered: list[Registered],
    cluster_name: str,
    minimum_days: int,
    ignore: Sequence[str] = (),
    json: PathName | None = None,
    metrics: PathName | None = None,
) -> Result:
    """Return the table, and why the run must fail. It does not fail itself, so that the role can show the table."""
    now, cluster, days = datetime.now(UTC), cluster_name, minimum_days
    found = [*certificates, *_of_hosts(task, registered)]
    lines = listing.lines_of(found, now, days, ignore)
    failures = [listing.failure(lines, days)]
    report = {"cluster": cluster, "time": moment(now), "minimum_days": days, "passed": not failures[0]}
    texts = {
        "json": dumps({**report, "certificates": lines}, indent=2) + "\n",
        "metrics": reports.metrics(lines, cluster, now),
    }
    paths = {"json": json or "", "metrics": metrics or ""}
    for kind, text in texts.items():
        try:
            if paths[kind] and not task.check_mode:
                write_atomically(paths[kind], text.encode(), MODES[kind])
        except OSError as error:
            failures.insert(0, f"Cannot write {paths[kind]} on the controller: {error.strerror}.")
    return {"changed": False, "table": reports.table(lines), "failure": printable(" ".join(failures).strip())}


def _of_hosts(task: Task, registered: list[Registered]) -> Iterator[Entry]:
    """Yield the entries of all hosts, and one for each host whose task has failed."""
    for host in task.variables["ansible_play_hosts_all"]:
        variables = task.variables["hostvars"][host]
        for result in (variables.get(name, {}) for name in registered):
            if "certificates" in result:
                yield from result["certificates"]
            elif not result.get("skipped"):
                yield unknown(HOST, f"host {host}", str(result.get("msg") or "it has failed earlier in this run"))
                break
