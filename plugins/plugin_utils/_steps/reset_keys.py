# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Gives the first cluster after a reset new keys, so that no kubeconfig and no host of the former one gets in."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Any

from ...module_utils._base.errors import PlainkubeError, accept
from ...module_utils._lifecycle.rotation import ENCRYPTION, KEYS
from ...module_utils._record.founding import RISK
from .._pki import key_store
from .._pki.authorities import specs_from
from .._pki.cluster_identity import hosts_from, listed
from .._pki.state_directory import WAS_RESET, StateDirectory
from .._procedures.task import Task, say
from .._run.steps import Result

# The encryption key lets nobody in, and the backups of the former cluster need it.
REPLACED = tuple(kind for kind in KEYS if kind != ENCRYPTION)


def run(
    task: Task, *, state_dir: str, keep: bool, authorities: list[dict[str, Any]], hosts: list[str], facts: str
) -> Result:
    """Replace the keys of a state directory whose cluster was reset. keep: a cluster uses them, or is to be rebuilt.

    facts: the variable in which the hosts have registered what preflight has found.
    """
    directory = StateDirectory(state_dir)
    seen, _unknown = hosts_from(hosts, task.variables["hostvars"], facts)
    if not keep and (left := listed(host.name for host in seen if host.authorities)):
        raise PlainkubeError(
            f"{left}: not reset with the rest of the former cluster, whose CAs this run would replace. Run "
            f"plainkube.cluster.reset for all hosts. To keep the old keys instead, add {accept(RISK)}."
        )
    if task.check_mode:
        return {"changed": True}
    specs = {spec.name: spec for spec in specs_from([{**one, "days": int(one["days"])} for one in authorities])}
    with directory.lock():
        if not keep:
            key_store.replace_at_once(directory, REPLACED, specs, datetime.now(UTC))
            say("The cluster was reset, so the new one has new CAs. Copies of its former admin.conf no longer work.")
        directory.file(WAS_RESET).unlink(missing_ok=True)
    return {"changed": True}
