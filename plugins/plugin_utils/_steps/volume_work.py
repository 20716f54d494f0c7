# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The steps that move or restore one group of claims. A dry run ends with the plan, so it has none."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

from ansible import constants as C

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._components.records import ports
from ...module_utils._lifecycle import drain
from ...module_utils._volumes import transfer
from .._pki import x509
from .._procedures.task import Task, say
from .._run.shared_files import made_once
from .._run.steps import Result
from .._volumes import access, work

KEY_LIFETIME = timedelta(days=2)


def new_key() -> bytes:
    """Return a certificate with its key. Both ends of a copy have it, and trust nothing else."""
    made = x509.make_authority(transfer.NAME, transfer.NAME, KEY_LIFETIME, 0, None, datetime.now(UTC))
    return x509.certificate_pem([made.certificate]).encode() + x509.key_pem(made.key)


def _source(group: dict[str, Any]) -> dict[str, Any]:
    file = Path(C.DEFAULT_LOCAL_TMP, f"move-{group['source']}-{group['to']}.pem")
    return {
        "address": group["address"],
        "port": ports()["volume-move"]["copy"],
        "pem": made_once(file, new_key).decode(),
    }


def serve(task: Task, *, group: dict[str, Any]) -> Result:
    """Offer the directories of a move to their new node."""
    paths = [item["path"] for item in group["items"]]
    return {
        "changed": False,
        "served": access.silent_call(task, partial(transfer.serve, paths, *_source(group).values())),
    }


def stop_serving(task: Task) -> Result:
    """End that offer."""
    task.call(partial(transfer.stop))
    return {"changed": False}


def fill(task: Task, *, group: dict[str, Any], served: dict[str, Any], store: dict[str, Any], seconds: int) -> Result:
    """Give the claims their new directories on the task's host."""
    with task.api() as api:
        doing = work.Work(api, partial(access.silent_call, task), task.run_id, seconds, say)
        ways = {
            "move": lambda: doing.move(group, {**_source(group), **served}),
            "restore": lambda: doing.restore(group, partial(access.access_to, task, store)),
            "finish": lambda: doing.finish(group),
            "admit": lambda: doing.admit(group),
        }
        try:
            ways[group["work"]]()
        except PlainkubeError as error:
            claims = " and ".join(item["claim"] for item in group["items"])
            raise PlainkubeError(
                f"{claims} to {group['to']}: {error}\nNo data is lost. Run this again to complete it."
            ) from None
    changes = [{"what": f"claim {item['claim']}", "reasons": [f"on {group['to']}"]} for item in group["items"]]
    return {
        "changed": True,
        "changes": changes,
        "ready": sum(map(drain.serves, doing.stopped)),
        "lines": work.outcome(group),
    }


def keep_former(task: Task, *, group: dict[str, Any], node: str, ready: int, seconds: int) -> Result:
    """Keep the former directories on the task's host, and wait for as many ready pods as there were."""
    with task.api() as api:
        lines = work.keep_former(api, lambda call: task.call(call)[0], group, node)
        work.await_pods(api, group, ready, seconds)
    return {"changed": bool(lines), "lines": lines}


def in_check_mode(task: Task) -> Result:
    """Change nothing."""
    return {"changed": False}
