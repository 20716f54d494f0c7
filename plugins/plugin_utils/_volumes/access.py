# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How the controller opens the repositories of nodes. A host only gets their secrets in its memory, for one call."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import partial
from typing import Any

from ...module_utils._volumes import backups, repository
from .._procedures.task import Task
from .._run.no_log import without_logging

# They are not task arguments, since callbacks could show them. By whether the backups are those of another cluster.
SECRETS = {
    False: ("plainkube_backup_password", "local_volumes_environment", "local_volumes_sftp_key"),
    True: ("plainkube_twin_password", "local_volumes_twin_environment", "local_volumes_twin_sftp_key"),
}


def silent_call(task: Task, call: partial[Any]) -> Any:
    """Call a function with secrets on the task's host."""
    with without_logging(task.connection):
        return task.call(call)[0]


def access_to(task: Task, store: Mapping[str, Any], node: str) -> dict[str, Any]:
    """Return what opens a node's repository. store: repository, of, sftp_known_hosts and is_foreign."""
    password, environment, key = map(task.variable, SECRETS[bool(store["is_foreign"])])
    return {
        "of": store["of"],
        "repository": backups.repository_of(store["repository"], store["of"], node),
        "password": backups.password_of(password, store["of"], node),
        "environment": {name: str(value) for name, value in environment.items()},
        "sftp_key": str(key),
        "sftp_known_hosts": store["sftp_known_hosts"],
    }


def listed(
    task: Task, store: Mapping[str, Any], nodes: Collection[str], claims: Collection[str]
) -> list[dict[str, Any]]:
    """Return the backups of claims in the repositories of nodes, as the task's host finds them."""
    if not store["repository"]:
        return []
    accesses = {node: access_to(task, store, node) for node in sorted(nodes)}
    return list(silent_call(task, partial(repository.listed, accesses, sorted(claims))))
