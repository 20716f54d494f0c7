# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans a key rotation: its stages, or everything that stands in the way. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.plain_text import duration
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import moment
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.rotation import (
    ENCRYPTION,
    END,
    KEYS,
    STAGES,
    outcome,
    stages_left,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import (
    ProcedureAction,
    refuse,
    registered,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import lost_keys
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import hosts_from
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.sealed_state import passphrases_of, refuse_to_lose
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS = {
    "only": {"type": "list", "elements": "str", "choices": KEYS, "required": True},
    "confirm": {"type": "str", "required": True},
    "stop_after": {"type": "str", "required": True},
    "roll_back": {"type": "bool", "required": True},
    "lost": {"type": "bool", "required": True},
    "minimum_age_hours": {"type": "float", "required": True},
}


def request_refusals(given: dict[str, Any], folder: StateFolder) -> Iterator[str]:
    """Yield why a request does not fit the rotation that has begun, or contradicts itself."""
    rotation = folder.generations.rotation
    if rotation and given["only"] and set(given["only"]) != set(rotation.new):
        yield f"A rotation of {', '.join(rotation.new)} has begun. Finish it or take it back, without rotate_keys_only."
    if rotation and given["roll_back"] and not rotation.has_way_back:
        yield "The old keys are lost, so this rotation cannot be taken back. Run this without rotate_keys_roll_back."
    if given["roll_back"] and given["stop_after"] != END:
        yield "The way back has no pauses. Remove rotate_keys_stop_after or rotate_keys_roll_back."
    if given["lost"] and given["only"]:
        yield "After a loss, all keys are replaced. Remove rotate_keys_only."


class ActionModule(ProcedureAction):
    """Runs once."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        given = validated(self._task.args, ARGUMENTS)
        folder = StateFolder(self.variable(task_vars, "plainkube_state_dir"))
        rotation, recovers = folder.generations.rotation, given["lost"] and lost_keys.is_lost(folder)
        kinds = [*rotation.new] if rotation else [kind for kind in KEYS if kind in (given["only"] or KEYS)]
        idle = "" if rotation or recovers else self._nothing_to_do(given, folder, kinds)
        stages = [] if idle else stages_left(rotation, given["stop_after"], given["roll_back"])
        refusals = [
            *request_refusals(given, folder),
            *(self._refusals(task_vars, given, folder, recovers) if stages else ()),
        ]
        refuse("The rotation", refusals)
        refuse_to_lose(folder, passphrases_of(task_vars, self._templar)[0], task_vars)
        ends = bool(stages) and (given["roll_back"] or given["stop_after"] == END)
        lines = [f"Keys: {', '.join(kinds)}", *(f"Stage {stage}: {STAGES[stage]}" for stage in stages)]
        if ends:
            kept = ", but keep the encryption key for backups" if ENCRYPTION in kinds else ""
            lines.append(f"End: delete the {'new' if given['roll_back'] else 'old'} keys{kept}")
        acts = bool(stages) and not self._task.check_mode
        return {
            "changed": False,
            "lines": lines if stages else [idle or "No rotation has begun, so there is nothing to take back."],
            "kinds": kinds,
            "begins": bool(stages) and rotation is None,
            "recovers": recovers,
            "stages": stages if acts else [],
            "ends": ends and acts,
            "outcome": outcome(kinds, stages[-1], ends) if acts else "",
        }

    @staticmethod
    def _nothing_to_do(given: dict[str, Any], folder: StateFolder, kinds: list[str]) -> str:
        """Return why no rotation begins, if so. A run that was killed at its very end must not start another."""
        now, replaced = datetime.now(timezone.utc), folder.generations.replaced
        oldest = min(replaced.get(kind, "") for kind in kinds)
        if not given["roll_back"] and oldest > moment(now - timedelta(hours=given["minimum_age_hours"])):
            age = duration((now - datetime.fromisoformat(oldest)).total_seconds())
            again = "To replace them again, set rotate_keys_minimum_age_hours to 0."
            return f"These keys were replaced {age} ago, and stay. {again}"
        return (
            "No key is lost, so all stay. To replace them, run this without rotate_keys_lost." if given["lost"] else ""
        )

    def _refusals(
        self, task_vars: dict[str, Any], given: dict[str, Any], folder: StateFolder, recovers: bool
    ) -> Iterator[str]:
        cluster = self.variable(task_vars, "plainkube_cluster_name")
        if given["confirm"] != cluster and not self._task.check_mode:
            yield f"It replaces keys of the cluster {cluster}. To confirm that, add -e confirm={cluster}."
        names = sorted(self.variable(task_vars, "cluster_facts")["topology"]["kinds"])
        hosts, unknown = hosts_from(names, task_vars["hostvars"], "__preflight_facts")
        if unknown:
            yield f"{', '.join(unknown)}: not in this run. A host that misses a stage is cut off: start or remove it."
        elif recovers:
            servers = [said["files"] for said in registered(task_vars, "__rotate_keys_secrets").values()]
            yield from lost_keys.refusals(folder, cluster, hosts, servers)
        elif new := [host.name for host in hosts if not host.authorities]:
            yield f"{', '.join(new)}: not a part of the cluster yet. Run site.yml first."
