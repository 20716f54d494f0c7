# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Keeps the pods of tenants from system priorities and from control-plane hosts, with an admission policy."""

from __future__ import annotations

from typing import Literal

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.present import present
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    RESOURCES,
    Api,
    ApiError,
    path_of,
    title,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._tenancy.tenants import FIELD_MANAGER, TENANT_LABEL
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.cluster_api import connect
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.procedure import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import Result

POLICY = ROLES / "quota" / "files" / "confinement.yml"
ACTIONS = {"deny": ["Deny"], "warn": ["Audit", "Warn"]}
UNCONFINED = "Tenants can still use system priorities and control-plane hosts"

Mode = Literal["auto", "deny", "warn"]


def confine(api: Api, mode: Mode, check: bool) -> Result:
    """Apply the policy. With auto, a cluster keeps what it has, and nothing that may run now is refused later."""
    policy = yaml.safe_load(POLICY.read_bytes())
    binding = {**policy, "kind": "ValidatingAdmissionPolicyBinding"}
    if mode != "auto":
        actions = ACTIONS[mode]
    elif live := api.get(path_of(binding)):
        actions = live["spec"]["validationActions"]
    else:
        actions = ACTIONS["warn" if _tenants_have_pods(api) else "deny"]
    binding["spec"] = {"policyName": policy["metadata"]["name"], "validationActions": actions}
    words = {title(thing): api.apply(thing, FIELD_MANAGER, force=True, dry_run=check)[1] for thing in (policy, binding)}
    changes = [{"what": what, "reasons": [word]} for what, word in words.items() if word != "unchanged"]
    notice = f"{UNCONFINED}, because their pods may depend on that. Set quota_confinement to deny: see docs/tenants.md."
    warnings = [notice] if mode == "auto" and "Deny" not in actions else []
    return {"changed": bool(changes), "changes": changes, "warnings": warnings}


def _tenants_have_pods(api: Api) -> bool:
    listed = api.list_metadata(RESOURCES["Namespace"].path(), labelSelector=TENANT_LABEL)
    namespaces = {namespace["metadata"]["name"] for namespace in listed}
    things = (thing for kind in ("CronJob", "Pod") for thing in api.list_metadata(RESOURCES[kind].path()))
    return any(thing["metadata"]["namespace"] in namespaces for thing in things)


def run(task: Task, *, kubeconfig: str, mode: Mode) -> Result:
    """Apply the policy. Quotas also work for a user who may not, and in a cluster that is too old for it."""
    with connect(kubeconfig, False, task.login()) as api:
        try:
            return confine(present(api), mode, task.check_mode)
        except ApiError as error:
            if mode == "deny" or error.status not in (403, 404):
                raise
            warning = f"{UNCONFINED}, unless an administrator has run this playbook: {error}"
            return {"changed": False, "warnings": [warning] if mode == "auto" else []}
