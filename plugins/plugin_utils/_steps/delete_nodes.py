# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deletes Node objects, from the controller."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import wait_for
from ...module_utils._kubernetes.api import RESOURCES, Api, Object, path_of
from ...module_utils._lifecycle import drain_io
from .._api.cluster_api import connect
from .._procedures.task import Task, say
from .._run.steps import Result
from .._run.task_arguments import argument_or_variable

DETACH_SECONDS = 120
# A kubelet reports every ten seconds, and Kubernetes gives it up after fifty.
REPORT_SECONDS = 60
PAUSE_SECONDS = 0.5


def run(task: Task, *, names: list[str], lost: bool = False) -> Result:
    """Delete those of the nodes that exist. lost: their hosts are off, so their pods and volumes can move at once."""
    kubeconfig = argument_or_variable(None, "cluster_admin_kubeconfig", "kubeconfig", task.templar, task.variables)
    with connect(kubeconfig, task.check_mode, task.login()) as api:
        return _delete(task, api, names, lost) if api else {"changed": False}


def former(task: Task, *, known: list[str]) -> Result:
    """Delete the nodes that a restore has brought back. known: the nodes of the inventory.

    A node that reports stays: AWX leaves disabled hosts out of the inventory.
    """
    if task.check_mode:
        return {"changed": False}
    try:
        with task.api() as api:
            return _delete_strangers(task, api, sorted(drain_io.read_nodes(api).keys() - set(known)))
    except PlainkubeError as error:
        # The data is restored, and the services of the nodes must still be restarted.
        return {"changed": False, "warnings": [f"Nodes that are not in the inventory may be left: {error}"]}


def _delete_strangers(task: Task, api: Api, strangers: Sequence[str]) -> Result:
    first = {name: _last_report(api, name) for name in strangers}
    if strangers:
        say(f"{', '.join(strangers)}: in the backup, but not in the inventory. Waiting for a sign of life.")
    silent = wait_for(
        lambda: [name for name in strangers if _last_report(api, name) == first[name]], REPORT_SECONDS, PAUSE_SECONDS
    )
    result = _delete(task, api, silent, lost=True)
    outcomes = {
        True: "was deleted, and its pods start elsewhere unless it had their volumes",
        False: "stays, because its kubelet reports",
    }
    named = [
        f"The backup has the Node {name}, which is not in the inventory. It {outcomes[name in silent]}."
        for name in strangers
    ]
    return {**result, "warnings": [*named, *result["warnings"]]}


def _last_report(api: Api, name: str) -> str:
    return str((api.get(RESOURCES["Lease"].path("kube-node-lease", name)) or {}).get("spec", {}).get("renewTime"))


def _delete(task: Task, api: Api, names: Sequence[str], lost: bool) -> Result:
    # Without a name, the path would be that of all nodes.
    nodes: list[Object] = [{"apiVersion": "v1", "kind": "Node", "metadata": {"name": name}} for name in names if name]
    found, warnings = [node for node in nodes if api.get(path_of(node))], []
    for node in () if task.check_mode else found:
        name = node["metadata"]["name"]
        if waits := drain_io.mark_out_of_service(api, name, DETACH_SECONDS) if lost else []:
            warnings.append(f"{name}: Kubernetes still waits for {', '.join(waits)}. See the log of the CSI driver.")
        api.delete(node)
    return {"changed": bool(found), "warnings": warnings}
