# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Plans the shutdown of the whole cluster, and carries it out on each host."""

from __future__ import annotations

from collections import Counter
from functools import partial
from typing import Any

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.plain_text import number_of
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle import drain, drain_io, host_shutdown
from ...module_utils._lifecycle.obstacles import is_ready
from .._components.reset_permission import how_to_confirm
from .._procedures.task import Task, refuse
from .._run.base_action import Faults
from .._run.host_calls import HostError
from .._run.steps import Result
from .._text.host_groups import host_list

WAY_OUT = "No host is off. Run this again, or plainkube.cluster.site to start what has stopped."


def plan(task: Task, *, cluster_name: str, confirm: str, backs_up: bool) -> Result:
    """Return the plan's lines, and by the UIDs of pods their turns and sidecars. Fail without a confirmation."""
    hosts = task.variables["ansible_play_hosts"]
    try:
        with task.api() as api:
            nodes = drain_io.read_nodes(api)
            pods = [pod for pod in api.list(RESOURCES["Pod"].path()) if not drain.has_ended(pod)]
    except PlainkubeError as error:
        raise PlainkubeError(f"{error}\nThe order of the pods comes from the API. {WAY_OUT}") from None
    if others := [name for name, node in nodes.items() if is_ready(node) and name not in hosts]:
        refuse("The shutdown", [f"It would leave out {host_list(others)}. Use --limit only for hosts that are down."])
    turns = {pod["metadata"]["uid"]: host_shutdown.turn_of(pod) for pod in pods if pod["spec"].get("nodeName") in hosts}
    counts = Counter(turns.values())
    lines = [
        "Take backups." if backs_up else "Take no backup.",
        *(f"Stop {number_of(counts[turn], 'pod')} {words}." for turn, words in enumerate(host_shutdown.TURNS)),
        f"Power off {host_list(hosts)}.",
    ]
    if confirm != cluster_name and not task.check_mode:
        advice = how_to_confirm(cluster_name, confirm, "awx_job_id" in task.variables)
        raise Faults(f"This stops all of {cluster_name}, until somebody powers its hosts on.", [*lines, advice])
    sidecars = {pod["metadata"]["uid"]: names for pod in pods if (names := host_shutdown.sidecars_of(pod))}
    later = {uid: turn for uid, turn in turns.items() if turn}
    return {"changed": task.check_mode, "lines": lines, "turns": later, "sidecars": sidecars}


def _call(task: Task, call: partial[Any]) -> Any:
    try:
        return task.locked_call(call)[0]
    except HostError as error:
        raise PlainkubeError(f"{error}\n{WAY_OUT}") from None


def stop_pods(task: Task, *, plan: dict[str, Any], turn: int) -> Result:
    """Stop the pods of this turn. Those that have started since the plan are in the first."""
    spared = [uid for uid, own in plan["turns"].items() if own > turn]
    stopped = _call(task, partial(host_shutdown.stop_pods, spared, plan["sidecars"]))
    changes = [{"what": f"{number_of(stopped, 'pod')} {host_shutdown.TURNS[turn]}", "reasons": ["stopped"]}]
    return {"changed": bool(stopped), "changes": changes if stopped else []}


def stop_control_plane(task: Task) -> Result:
    """Stop the API server and its controllers."""
    _call(task, partial(host_shutdown.stop_control_plane))
    return {"changed": True}


def power_off(task: Task) -> Result:
    """Let the host power itself off."""
    task.locked_call(partial(host_shutdown.power_off))
    return {"changed": True, "changes": [{"what": "host", "reasons": ["powers off"]}]}
