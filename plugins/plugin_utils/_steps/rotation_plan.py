# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans a key rotation: its stages, or everything that stands in the way. Changes nothing."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from typing import Annotated

from ...module_utils._base.plain_text import duration
from ...module_utils._host.certificates import moment
from ...module_utils._lifecycle.rotation import (
    AUTHORITIES,
    ENCRYPTION,
    END,
    KEYS,
    STAGES,
    outcome,
    stages_done,
    stages_left,
)
from .._pki import expired, lost_keys
from .._pki.cluster_identity import hosts_from
from .._pki.passphrases import Passphrases
from .._pki.state_directory import StateDirectory
from .._procedures.task import Task, refuse
from .._run.steps import Registered, Result


def request_refusals(
    directory: StateDirectory, only: list[str], stop_after: str, roll_back: bool, lost: bool
) -> Iterator[str]:
    """Yield why a request does not fit the rotation that has begun, or contradicts itself."""
    rotation = directory.generations.rotation
    if rotation and only and set(only) != set(rotation.new):
        yield f"A rotation of {', '.join(rotation.new)} has begun. Finish it or take it back, without rotate_keys_only."
    if rotation and roll_back and not rotation.has_way_back:
        yield "The old keys are lost, so this rotation cannot be taken back. Run this without rotate_keys_roll_back."
    if roll_back and stop_after != END:
        yield "The way back has no pauses. Remove rotate_keys_stop_after or rotate_keys_roll_back."
    if lost and only:
        yield "After a loss, all keys are replaced. Remove rotate_keys_only."


def run(
    task: Task,
    *,
    only: Annotated[list[str], ("choices", KEYS)],
    confirm: str,
    stop_after: str,
    roll_back: bool,
    lost: bool,
    minimum_age_hours: float,
    preflight: Registered,
    secrets: Registered,
    cluster_name: str,
    state_dir: str,
) -> Result:
    """Return the plan. In check mode, it has no stage to run. secrets: the results of key_facts.secrets()."""
    directory = StateDirectory(state_dir)
    rotation, recovers = directory.generations.rotation, lost and lost_keys.is_lost(directory)
    kinds = [*rotation.new] if rotation else [kind for kind in KEYS if kind in (only or KEYS)]
    idle = "" if rotation or recovers else _nothing_to_do(directory, kinds, roll_back, lost, minimum_age_hours)
    stages = [] if idle else stages_left(rotation, stop_after, roll_back)
    refusals = [
        *request_refusals(directory, only, stop_after, roll_back, lost),
        *(_refusals(task, cluster_name, confirm, directory, recovers, preflight, secrets) if stages else ()),
    ]
    refuse("The rotation", refusals)
    Passphrases.of(directory, task.variables, task.templar).refuse_to_lose(task.variables)
    ends = bool(stages) and (roll_back or stop_after == END)
    done = stages_done(rotation) if rotation and not roll_back else []
    lines = [f"Keys: {', '.join(kinds)}", *([f"Done by an earlier run: {', '.join(done)}"] if done else [])]
    lines += [
        f"Stage {stage}: {STAGES[stage]}{' (done, and only checked again)' * (stage in done)}" for stage in stages
    ]
    if ends:
        kept = ", but keep the encryption key for backups" if ENCRYPTION in kinds else ""
        lines.append(f"End: delete the {'new' if roll_back else 'old'} keys{kept}")
    acts = bool(stages) and not task.check_mode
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


def _nothing_to_do(
    directory: StateDirectory, kinds: list[str], roll_back: bool, lost: bool, minimum_age_hours: float
) -> str:
    """Return why no rotation begins, if so. A run that was killed at its very end must not start another."""
    now, replaced = datetime.now(UTC), directory.generations.replaced
    oldest = min(replaced.get(kind, "") for kind in kinds)
    if not roll_back and oldest > moment(now - timedelta(hours=minimum_age_hours)):
        age = duration((now - datetime.fromisoformat(oldest)).total_seconds())
        again = "To replace them again, set rotate_keys_minimum_age_hours to 0."
        return f"These keys were replaced {age} ago, and stay. {again}"
    return "No key is lost, so all stay. To replace them, run this without rotate_keys_lost." if lost else ""


def _refusals(
    task: Task,
    cluster: str,
    confirm: str,
    directory: StateDirectory,
    recovers: bool,
    preflight: Registered,
    secrets: Registered,
) -> Iterator[str]:
    if confirm != cluster and not task.check_mode:
        yield f"It replaces keys of the cluster {cluster}. To confirm that, add -e confirm={cluster}."
    if over := [name for name in AUTHORITIES if expired.invalid_keys(directory, name, datetime.now(UTC))]:
        yield (
            f"CA {', '.join(over)}: not valid yet, or expired. Run site.yml, which renews it with the same key. "
            "Then run this again."
        )
    facts = task.variable("cluster_facts")
    names = sorted(facts["topology"]["kinds"])
    hosts, unknown = hosts_from(names, task.variables["hostvars"], preflight)
    if missing := sorted(facts.get("_peers", facts["topology"])["kinds"].keys() - names):
        yield f"{', '.join(missing)}: not in the inventory. A host that misses a stage is cut off: add or remove it."
    if unknown:
        yield f"{', '.join(unknown)}: not in this run. A host that misses a stage is cut off: start or remove it."
    elif recovers:
        servers = [said["files"] for said in task.registered(secrets).values()]
        yield from lost_keys.refusals(directory, cluster, hosts, servers)
    elif new := [host.name for host in hosts if not host.authorities]:
        yield f"{', '.join(new)}: not a part of the cluster yet. Run site.yml first."
