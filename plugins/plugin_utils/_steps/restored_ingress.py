# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lets ingress hosts meet restored data one at a time. Otherwise all would replace their ingress pods at once.

The tasks are delegated to these hosts. No error here may stop a restore, so each is a warning.
"""

from __future__ import annotations

from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES
from ...module_utils._lifecycle import kubelet_hold
from .._pki.state_directory import StateDirectory
from .._procedures import rotation_api
from .._procedures.task import Task
from .._run.steps import Result

# The controller manager publishes the CA as soon as it leads.
CA_SECONDS = 90


def in_check_mode(task: Task) -> Result:
    """Leave the kubelets alone."""
    return {"changed": False}


def hold(task: Task, *, node: str, program: str, url: str) -> Result:
    """Stop the kubelet before the API servers start. program: the source of the one that stands in for it."""
    try:
        return {"changed": task.call(partial(kubelet_hold.hold, program, url, node))[0]}
    except (AnsibleError, PlainkubeError) as error:
        return {"changed": False, "warnings": [f"{node} may replace its ingress pods out of turn: {error}"]}


def resume(task: Task, *, node: str, address: str, requests: list[dict[str, Any]], state_dir: str) -> Result:
    """Start a held kubelet once its pods would get the present CA, and wait until its ingress answers."""
    try:
        if not task.call(partial(kubelet_hold.is_held))[0]:
            return {"changed": False}
        with task.api() as api:
            if rotation_api.knows_former_ca(api, directory := StateDirectory(state_dir)):
                rotation_api.prove(api, directory, CA_SECONDS, extensions=False)
            pods = api.list_metadata(RESOURCES["Pod"].path(), fieldSelector=f"spec.nodeName={node}")
            restored = [pod["metadata"]["uid"] for pod in pods]
        [failure] = task.call(partial(kubelet_hold.resume, restored, requests, address))
    except (AnsibleError, PlainkubeError) as error:
        failure = str(error)
    warning = f"The restore goes on, although the restored ingress does not serve on {node} yet: {failure}"
    return {"changed": True, "warnings": [warning] if failure else []}
