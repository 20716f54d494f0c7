# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action _etcd_restore_choice: says which backup or file a restore uses, and fails if there is none."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError, printable
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.restore_choice import choose_backup, choose_file
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.snapshot_io import prove_with_manifest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ARGUMENTS: dict[str, dict[str, Any]] = {
    "source": {"type": "str", "choices": ["controller", "hosts", "repository"], "required": True},
    "snapshot": {"type": "str", "default": ""},
    "answers": {"type": "str", "required": True},
    "members": {"type": "list", "elements": "str", "required": True},
    "cluster_ids": {"type": "list", "elements": "str", "default": []},
}


class ActionModule(BaseAction):
    """Uses the results of earlier tasks, without connecting to hosts."""

    _requires_connection = False

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        given = validated(self._task.args, ARGUMENTS)
        answers = {name: task_vars["hostvars"][name].get(given["answers"], {}) for name in given["members"]}
        if given["source"] == "controller":
            answers = {"the controller": verified(given["snapshot"])}
        if given["source"] == "repository":
            choice = choose_backup(answers, given["cluster_ids"])
        else:
            choice = choose_file(given["snapshot"], answers, given["cluster_ids"])
        return {"id": choice.id, "holders": list(choice.holders), "notes": [printable(note) for note in choice.notes]}


def verified(path: str) -> dict[str, Any]:
    """Return the facts about a file on the controller, as the module etcd_restore does. Raises PlainkubeError."""
    try:
        proof, manifest = prove_with_manifest(str(Path(path).expanduser().resolve()))
    except OSError as error:
        raise PlainkubeError(f"{path} cannot be read on the controller: {error.strerror}") from error
    recorded = {key: (manifest or {}).get(key) or "" for key in ("cluster_id", "taken_at")}
    return {"sha256": proof.digest, "revision": proof.revision, "key_count": proof.key_count, **recorded}
