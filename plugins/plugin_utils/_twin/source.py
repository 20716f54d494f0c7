# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How the refresh and the activation reach the cluster of which a twin is a copy."""

from __future__ import annotations

from functools import partial
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._twin import source_api
from .._procedures.task import Task
from .._run.no_log import without_logging
from .._run.task_arguments import validated
from .record import Record

# They are not task arguments, since callbacks could show them.
SECRETS = frozendict(
    password="plainkube_twin_password",
    environment="plainkube_twin_environment",
    sftp_key="twin_sftp_key",
    keys="twin_encryption_keys",
)
SECRET_TYPES = {
    "password": {"type": "str"},
    "environment": {"type": "dict"},
    "sftp_key": {"type": "str"},
    "keys": {"type": "dict"},
}


def secrets_of(task: Task) -> dict[str, Any]:
    """Return what opens the other cluster's backups."""
    return dict(validated({name: task.variable(held) for name, held in SECRETS.items()}, SECRET_TYPES))


def silent_call(task: Task, call: partial[Any]) -> Any:
    """Call a function with those secrets on the task's host. Raises PlainkubeError."""
    try:
        with without_logging(task.connection):
            return task.call(call)[0]
    except PlainkubeError as error:
        raise PlainkubeError(str(error).replace("plainkube_backup_", "plainkube_twin_")) from None


def answering(task: Task, known: Record) -> list[str]:
    """Return the other cluster's API servers that answer the controller, or else the task's host."""
    probe = partial(source_api.answering, known.servers.split(), known.ca)
    return list(probe() or task.call(probe)[0]) if known.servers else []
