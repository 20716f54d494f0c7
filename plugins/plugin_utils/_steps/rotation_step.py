# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Takes one step of a key rotation on the controller: in the state directory, or through the API."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

from ansible.utils.display import Display

from ...module_utils._base.errors import printable
from ...module_utils._host.certificates import moment
from ...module_utils._kubernetes.api import Api
from ...module_utils._lifecycle import dependents
from ...module_utils._lifecycle.rotation import BOTH, ENCRYPTION, SERVICE_ACCOUNT, Generations, Rotation, RotationError
from .._pki import key_store, lost_keys
from .._pki.authorities import specs_from
from .._pki.cluster_identity import hosts_from
from .._pki.state_directory import StateDirectory
from .._procedures import rotation_api
from .._procedures.task import Task
from .._run.base_action import Faults
from .._run.orphans import end_if_orphaned
from .._run.steps import Registered, Result

DEADLINE = 180
# client-go reads its token again once a minute.
TOKEN_SECONDS = 70
KUBECONFIGS = (
    "Copies of admin.conf, and certificates that you have signed for people, stop working with the new CA. The state "
    "directory has the present admin.conf."
)
RESTORED = (
    "The cluster's CA was rotated after this backup, or is being rotated. Restored pods may have read only the old "
    "CA: restart those that use the API. Only the cluster's own workloads are being restarted: {}."
)


def now() -> datetime:
    return datetime.now(UTC)


def in_check_mode(task: Task, *, state_dir: str) -> Result:
    """Take no step. The plan has the dry run."""
    return _result(StateDirectory(state_dir), False)


def _result(directory: StateDirectory, changed: bool, warnings: Sequence[str] = ()) -> Result:
    """Return the result of a step. With its number, proven() and end() notice that another run has moved on."""
    return {"changed": changed, "warnings": list(warnings), "number": directory.generations.number}


def _rotation(task: Task, directory: StateDirectory) -> Rotation:
    """Return the rotation, if every host still takes part."""
    names = task.variable("cluster_facts")["topology"]["kinds"]
    if missing := sorted(set(names) - set(task.variables["ansible_play_hosts"])):
        raise RotationError(f"{', '.join(missing)}: no answer. The rotation stays in its stage: run this again later.")
    if directory.generations.rotation is None:
        raise RotationError("Another run has ended the rotation.")
    return directory.generations.rotation


def _save(directory: StateDirectory, generations: Generations) -> bool:
    if generations == directory.generations:
        return False
    with directory.lock():
        directory.save(generations)
    return True


def begin(
    task: Task,
    *,
    state_dir: str,
    kinds: list[str],
    authorities: list[dict[str, Any]],
    preflight: Registered,
    secrets: Registered,
) -> Result:
    """Create the new keys. After a loss, the old ones come from what the hosts have registered."""
    directory = StateDirectory(state_dir)
    before = directory.generations
    if before.rotation:
        raise RotationError("Another run has begun a rotation. Wait until it has ended.")
    if lost_keys.is_lost(directory):
        hosts, _unknown = hosts_from(task.variables["ansible_play_hosts"], task.variables["hostvars"], preflight)
        servers = [said["files"] for said in task.registered(secrets).values()]
        before, old = lost_keys.recovered(before, hosts, servers)
    else:
        old = key_store.present_keys(directory, kinds)
    specs = specs_from([{**item, "days": int(item["days"])} for item in authorities])
    directory.create()
    with directory.lock():
        key_store.begin(directory, before, old, {spec.name: spec for spec in specs}, now())
    return _result(directory, True)


def gate(
    task: Task,
    *,
    state_dir: str,
    stage: str,
    proofs: Registered,
    accept: bool = False,
    settle: int = 0,
    deadline: int = DEADLINE,
) -> Result:
    """Name what may depend on the generation that the next stage leaves, and give the others time to follow."""
    directory = StateDirectory(state_dir)
    rotation = _rotation(task, directory)
    if stage in (rotation.stage, rotation.since):
        return _result(directory, False)
    new_ca = "cluster" in rotation.new and rotation.stage in BOTH and rotation.leaves_origin(stage)
    no_tokens = SERVICE_ACCOUNT in rotation.new and stage not in BOTH
    if not (new_ca or no_tokens):
        return _result(directory, False)
    with task.api() as api:
        found, waits = _readers(api, rotation.trusted_at, deadline) if new_ca else ([], False)
        results = task.registered(proofs) if proofs else {}
        stale = {uid for result in results.values() for uid in result["stale"]}
        found += rotation_api.holders(api, rotation, stale, no_tokens)
        found += rotation_api.early_grants(api, rotation.proven_at if no_tokens else rotation.trusted_at)
        changed = api.writes > 0
    if found and not accept:
        raise Faults(
            f"The rotation waits before the stage {stage}, and the cluster works. What follows may depend on the "
            "keys that go. See to it, or set rotate_keys_accept_dependents. Then run this again.",
            found,
        )
    _wait(rotation.trusted_at, settle if waits else 0, "the CA")
    _wait(rotation.proven_at, min(settle, TOKEN_SECONDS) if no_tokens else 0, "their tokens")
    return _result(directory, changed, [*found, *([KUBECONFIGS] if new_ca else [])])


def _readers(api: Api, since: str, deadline: int) -> tuple[list[str], bool]:
    """Restart the cluster's own pods that need it. Return lines about the others, and whether any pod is left."""
    pods, own = rotation_api.early_readers(api, since), rotation_api.own_workloads(api)
    for workload in own:
        if not rotation_api.reloads(workload) and any(rotation_api.is_pod_of(pod, workload) for pod in pods):
            rotation_api.restart(api, workload, since, deadline)
    pods = rotation_api.early_readers(api, since)
    lines = [
        f"Pod {dependents.title(pod)} may use the API, and has started before it was given both CAs. Restart it, "
        "unless it reads the CA again by itself, as client-go 0.36 does."
        for pod in pods
        if not any(rotation_api.is_pod_of(pod, workload) for workload in own)
    ]
    return lines, bool(pods)


def _wait(since: str, seconds: int, what: str) -> None:
    until = datetime.fromisoformat(since) + timedelta(seconds=seconds) if seconds else now()
    if until > now():
        Display().display(printable(f"Waiting {(until - now()).seconds} s for running pods to read {what} again."))
    while until > now():
        end_if_orphaned()
        time.sleep(1)


def _others(directory: StateDirectory, counts: dict[str, int]) -> dict[str, int]:
    """Return the counts of the Secrets that have another key than the one that encrypts."""
    return {name: count for name, count in counts.items() if name != directory.key(ENCRYPTION).name}


def rewrite(task: Task, *, state_dir: str, counts: dict[str, int]) -> Result:
    """Encrypt all Secrets again. counts: their number in etcd, by the name of their key."""
    directory = StateDirectory(state_dir)
    # etcd may have them under another prefix than the usual one, so a count of none proves nothing.
    if counts and not _others(directory, counts):
        return _result(directory, False)
    with task.api() as api:
        rotation_api.rewrite_secrets(api)
    return _result(directory, bool(_others(directory, counts)))


def enter(task: Task, *, state_dir: str, stage: str, counts: dict[str, int]) -> Result:
    """Move to a stage, unless it drops a key that Secrets still have."""
    directory = StateDirectory(state_dir)
    rotation = _rotation(task, directory)
    if ENCRYPTION in rotation.new and stage not in (*BOTH, rotation.stage) and (others := _others(directory, counts)):
        listed = ", ".join(f"{count} under {name}" for name, count in others.items())
        raise RotationError(f"etcd still has Secrets with another key: {listed}. No key was dropped: run this again.")
    return _result(directory, _save(directory, directory.generations.entered(stage)))


def published(task: Task, *, state_dir: str, deadline: int = DEADLINE) -> Result:
    """Wait until the API hands the keys of the stage to pods."""
    directory = StateDirectory(state_dir)
    with task.api() as api:
        rotation_api.prove(api, directory, deadline)
        return _result(directory, api.writes > 0)


def proven(task: Task, *, state_dir: str, number: int) -> Result:
    """Note that all hosts are in the stage."""
    directory = StateDirectory(state_dir)
    _rotation(task, directory)
    return _result(directory, _save(directory, directory.generations.proven(number, moment(now()))))


def end(task: Task, *, state_dir: str, number: int) -> Result:
    """Delete the keys that are no longer trusted."""
    directory = StateDirectory(state_dir)
    _rotation(task, directory)
    _save(directory, directory.generations.proven(number, moment(now())))
    with directory.lock():
        key_store.end(directory, now())
    return _result(directory, True)


def needed(task: Task, *, state_dir: str, counts: dict[str, int]) -> Result:
    """Let API servers have exactly those former encryption keys that Secrets in etcd have."""
    directory = StateDirectory(state_dir)
    in_use, known = {key.name for key in directory.keys(ENCRYPTION)}, directory.encryption_keys(trusted=False)
    names = sorted(name for name in counts if name in known and name not in in_use)
    return _result(directory, _save(directory, replace(directory.generations, needed=names)))


def tidy(task: Task, *, state_dir: str, deadline: int = DEADLINE) -> Result:
    """Kubelets start restored pods before the controllers have replaced the restored CA in the ConfigMaps."""
    directory = StateDirectory(state_dir)
    warnings = []
    with task.api() as api:
        if rotation_api.knows_former_ca(api, directory):
            rotation_api.prove(api, directory, deadline, extensions=False)
            own = rotation_api.own_workloads(api)
            for workload in own:
                rotation_api.restart(api, workload, moment(now()))
            warnings.append(RESTORED.format(", ".join(map(dependents.title, own)) or "none"))
        rotation_api.tidy_extensions(api, directory)
        rotation_api.tidy_webhooks(api, directory)
        return _result(directory, api.writes > 0, warnings)
