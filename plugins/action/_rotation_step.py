# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes one step of a key rotation on the controller: in the state directory, or through the API."""

from __future__ import annotations

import time
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from typing import Any

from ansible.utils.display import Display
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import printable
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import moment
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Api
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import dependents
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.rotation import (
    BOTH,
    ENCRYPTION,
    SERVICE_ACCOUNT,
    Generations,
    Rotation,
    RotationError,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import rotation_api
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import ProcedureAction, registered
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import key_store, lost_keys
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.authorities import specs_from
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.cluster_identity import hosts_from
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_folder import StateFolder
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.orphans import end_if_orphaned
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

STEPS = ("begin", "gate", "rewrite", "enter", "published", "proven", "end", "needed", "tidy")
ARGUMENTS = {
    "step": {"type": "str", "choices": STEPS, "required": True},
    "stage": {"type": "str"},
    "number": {"type": "int"},
    "kinds": {"type": "list", "elements": "str", "default": []},
    "authorities": {"type": "list", "elements": "dict", "default": []},
    "counts": {"type": "dict"},
    "accept": {"type": "bool", "default": False},
    "settle": {"type": "int", "default": 0},
    "deadline": {"type": "int", "default": 180},
}
# client-go reads its token again once a minute.
TOKEN_SECONDS = 70
KUBECONFIGS = (
    "Copies of admin.conf, and certificates that you have signed for people, stop working with the new CA. The state "
    "directory has the present admin.conf."
)
RESTORED = (
    "The backup is from before the cluster's CA was rotated. Pods that the restore has started may have read the old "
    "CA: restart those that use the API. Only the cluster's own workloads are being restarted: {}."
)


def now() -> datetime:
    return datetime.now(timezone.utc)


class ActionModule(ProcedureAction):
    """Runs once. Each step returns whether it has changed something."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return the result of the task."""
        self._task_vars, self._given = task_vars, validated(self._task.args, ARGUMENTS)
        self._folder = StateFolder(self.variable(task_vars, "plainkube_state_dir"))
        self._warnings: list[str] = []
        changed = not self._task.check_mode and getattr(self, f"_{self._given['step']}")()
        return {"changed": changed, "warnings": self._warnings, "number": self._folder.generations.number}

    def _rotation(self) -> Rotation:
        """Return the rotation, if every host still takes part."""
        names = self.variable(self._task_vars, "cluster_facts")["topology"]["kinds"]
        if missing := sorted(set(names) - set(self._task_vars["ansible_play_hosts"])):
            raise RotationError(
                f"{', '.join(missing)}: no answer. The rotation stays in its stage: run this again later."
            )
        if self._folder.generations.rotation is None:
            raise RotationError("Another run has ended the rotation.")
        return self._folder.generations.rotation

    def _save(self, generations: Generations) -> bool:
        if generations == self._folder.generations:
            return False
        with self._folder.lock():
            self._folder.save(generations)
        return True

    def _begin(self) -> bool:
        folder, before = self._folder, self._folder.generations
        if before.rotation:
            raise RotationError("Another run has begun a rotation. Wait until it has ended.")
        if lost_keys.is_lost(folder):
            hosts, _unknown = hosts_from(
                self._task_vars["ansible_play_hosts"], self._task_vars["hostvars"], "__preflight_facts"
            )
            servers = [said["files"] for said in registered(self._task_vars, "__rotate_keys_secrets").values()]
            before, old = lost_keys.recovered(before, hosts, servers)
        else:
            old = key_store.present_keys(folder, self._given["kinds"])
        specs = specs_from([{**item, "days": int(item["days"])} for item in self._given["authorities"]])
        folder.path.mkdir(mode=0o700, parents=True, exist_ok=True)
        with folder.lock():
            key_store.begin(folder, before, old, {spec.name: spec for spec in specs}, now())
        return True

    def _gate(self) -> bool:
        """Name what may depend on the generation that the next stage leaves, and give the others time to follow."""
        rotation, stage = self._rotation(), self._given["stage"]
        if stage in (rotation.stage, rotation.since):
            return False
        new_ca = "cluster" in rotation.new and rotation.stage in BOTH and rotation.leaves_origin(stage)
        no_tokens = SERVICE_ACCOUNT in rotation.new and stage not in BOTH
        if not (new_ca or no_tokens):
            return False
        with self.api(self._task_vars) as api:
            found, waits = self._readers(api, rotation.trusted_at) if new_ca else ([], False)
            stale = {
                uid for said in registered(self._task_vars, "__rotate_keys_proof").values() for uid in said["stale"]
            }
            found += rotation_api.holders(api, rotation, stale, no_tokens)
            found += rotation_api.early_grants(api, rotation.proven_at if no_tokens else rotation.trusted_at)
            changed = api.writes > 0
        if found and not self._given["accept"]:
            raise Faults(
                f"The rotation waits before the stage {stage}, and the cluster works. What follows may depend on the "
                "keys that go. See to it, or set rotate_keys_accept_dependents. Then run this again.",
                found,
            )
        self._warnings += [*found, *([KUBECONFIGS] if new_ca else [])]
        self._wait(rotation.trusted_at, self._given["settle"] if waits else 0, "the CA")
        self._wait(rotation.proven_at, min(self._given["settle"], TOKEN_SECONDS) if no_tokens else 0, "their tokens")
        return changed

    def _readers(self, api: Api, since: str) -> tuple[list[str], bool]:
        """Restart the cluster's own pods that need it. Return lines about the others, and whether any pod is left."""
        pods, own = rotation_api.early_readers(api, since), rotation_api.own_workloads(api)
        for workload in own:
            if not rotation_api.reloads(workload) and any(rotation_api.is_pod_of(pod, workload) for pod in pods):
                rotation_api.restart(api, workload, since, self._given["deadline"])
        pods = rotation_api.early_readers(api, since)
        lines = [
            f"Pod {dependents.title(pod)} may use the API, and has started before it was given both CAs. Restart it, "
            "unless it reads the CA again by itself, as client-go 0.36 does."
            for pod in pods
            if not any(rotation_api.is_pod_of(pod, workload) for workload in own)
        ]
        return lines, bool(pods)

    @staticmethod
    def _wait(since: str, seconds: int, what: str) -> None:
        end = datetime.fromisoformat(since) + timedelta(seconds=seconds) if seconds else now()
        if end > now():
            Display().display(printable(f"Waiting {(end - now()).seconds} s for running pods to read {what} again."))
        while end > now():
            end_if_orphaned()
            time.sleep(1)

    def _others(self) -> dict[str, int]:
        """Return the counts of the Secrets that have another key than the one that encrypts."""
        return {
            name: count for name, count in self._given["counts"].items() if name != self._folder.key(ENCRYPTION).name
        }

    def _rewrite(self) -> bool:
        # etcd may have them under another prefix than the usual one, so a count of none proves nothing.
        if self._given["counts"] and not self._others():
            return False
        with self.api(self._task_vars) as api:
            rotation_api.rewrite_secrets(api)
        return bool(self._others())

    def _enter(self) -> bool:
        rotation, stage = self._rotation(), self._given["stage"]
        if ENCRYPTION in rotation.new and stage not in (*BOTH, rotation.stage) and (others := self._others()):
            counts = ", ".join(f"{count} under {name}" for name, count in others.items())
            raise RotationError(
                f"etcd still has Secrets with another key: {counts}. No key was dropped: run this again."
            )
        return self._save(self._folder.generations.entered(stage))

    def _published(self) -> bool:
        with self.api(self._task_vars) as api:
            rotation_api.prove(api, self._folder, self._given["deadline"])
            return api.writes > 0

    def _proven(self) -> bool:
        self._rotation()
        return self._save(self._folder.generations.proven(self._given["number"], moment(now())))

    def _end(self) -> bool:
        self._proven()
        with self._folder.lock():
            key_store.end(self._folder, now())
        return True

    def _needed(self) -> bool:
        """Let API servers have exactly those former encryption keys that Secrets in etcd have."""
        folder = self._folder
        in_use, known = {key.name for key in folder.keys(ENCRYPTION)}, folder.encryption_keys(trusted=False)
        needed = sorted(name for name in self._given["counts"] if name in known and name not in in_use)
        return self._save(replace(folder.generations, needed=needed))

    def _tidy(self) -> bool:
        """Kubelets start restored pods before the controllers have replaced the restored CA in the ConfigMaps."""
        with self.api(self._task_vars) as api:
            if rotation_api.knows_former_ca(api, self._folder):
                rotation_api.prove(api, self._folder, self._given["deadline"], extensions=False)
                own = rotation_api.own_workloads(api)
                for workload in own:
                    rotation_api.restart(api, workload, moment(now()))
                self._warnings.append(RESTORED.format(", ".join(map(dependents.title, own)) or "none"))
            rotation_api.tidy_extensions(api, self._folder)
            return api.writes > 0
