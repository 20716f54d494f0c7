#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module quota: applies the quotas and limits of tenants."""

from __future__ import annotations

DOCUMENTATION = r"""
module: quota
short_description: Apply quotas, limits and defaults of tenants
description:
  - Applies a tenants document, with its namespaces, ResourceQuotas, LimitRanges, default PodDisruptionBudgets and
    NetworkPolicies, Pod Security levels, settings for tokens of default service accounts, and the rights of deployers.
  - Unless its entry says otherwise, each tenant is isolated from the others, has limits on the number and size of its
    objects, and gets neither system priorities nor control-plane hosts.
  - Reads the cluster with one list for each kind, and writes only what differs, with server-side apply and its own
    field manager. Removes objects with its label and field manager that are no longer in the document.
  - Writes smaller quotas before larger ones, so that a tenant never exceeds its budget. The next run completes an
    interrupted one.
  - C(plugins/data/tenants.schema.json) and C(docs/tenants.md) describe the document.
author:
  - Plainkube contributors (@plainkube)
version_added: 0.2.0
extends_documentation_fragment:
  - plainkube.cluster.api_access
attributes:
  check_mode:
    support: full
    description:
      - Uses server-side dry runs. The counts are the same as in a real run.
      - If the kubeconfig does not exist yet, there is nothing to compare with, and no change is reported.
  diff_mode:
    support: full
    description: Shows the fields that the module manages for each object.
requirements:
  - jsonschema (Python)
options:
  tenants:
    description: The tenants document as data.
    type: dict
  tenants_file:
    description: The tenants document as a YAML or JSON file. Faults are reported with line numbers.
    type: path
  on_shrink:
    description:
      - What to do if a quota would allow less than is in use. The API would accept it, and refuse new pods.
      - V(fail) writes nothing, V(report) keeps such quotas and writes the rest, V(force) writes them too.
    type: str
    choices: [fail, report, force]
    default: fail
  force:
    description:
      - Take over objects in which other field managers have set other values. Without it, they are reported, and
        nothing is written. Changes of the module's own objects are always reverted.
    type: bool
    default: false
  delete_namespaces:
    description:
      - Delete namespaces that this module created and that are no longer in the document, with their content.
      - If one of them still has workloads, volume claims, Secrets, ConfigMaps or custom resources, nothing is written,
        so that a typo in the document cannot delete the data of a tenant. This needs the permission to list them.
      - Without it, they stay and only lose the settings of this module. Namespaces that others created always stay.
    type: bool
    default: false
  confinement:
    description:
      - What the API does with a tenant's pod that has a system priority, or could run on a control-plane host.
    type: str
    choices: [deny, warn]
    default: deny
    version_added: 1.1.0
  cut_in_use:
    description:
      - Isolate, limit and confine namespaces for the first time, although that ends something which is visibly in use.
        Without it, the module names all such things, and writes nothing.
    type: bool
    default: false
    version_added: 2.0.0
  deadline:
    description:
      - Seconds to wait until Kubernetes has counted the current usage. It ignores new quotas until then, so pods could
        exceed them after the run. A warning names quotas that are not counted in time. V(0) does not wait.
    type: int
    default: 30
    version_added: 1.0.0
  report_csv:
    description: CSV file for a table of all objects with their results. Not written in check mode.
    type: path
  report_junit:
    description: JUnit XML file for the same table, with refused objects as failures. Not written in check mode.
    type: path
  schema:
    description: The JSON Schema for tenants documents. The action plugin sets it.
    version_added: 1.0.0
    type: dict
"""

EXAMPLES = r"""
- name: Apply the quotas of all teams
  plainkube.cluster.quota:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    tenants_file: tenants.yml
  delegate_to: localhost
  vars: {ansible_become: false}

- name: Apply the quotas of one team, but do not shrink quotas below their usage
  plainkube.cluster.quota:
    on_shrink: report
    tenants:
      tenants:
        shop:
          profile: web
          budget: {requests.memory: 16Gi}
          namespaces: [shop-web, shop-jobs]
          create_namespaces: true
      profiles:
        web:
          quotas:
            compute: {hard: {requests.memory: 8Gi, limits.memory: 8Gi, pods: 50}}
          limit_range:
            container: {default: {memory: 256Mi}, default_request: {memory: 128Mi}}
  delegate_to: localhost
  vars: {ansible_become: false}
"""

RETURN = r"""
counts:
  description: Number of created, changed, unchanged, pruned and refused objects.
  returned: when the cluster was read
  type: dict
  sample: {created: 2, changed: 0, unchanged: 40, pruned: 0, refused: 0}
outcomes:
  description: The objects by result. In check mode, the expected result.
  returned: when the cluster was read
  type: dict
  contains:
    created:
      description: Objects that were created.
      type: list
      elements: dict
      contains: &object
        kind: {description: Its kind., type: str}
        namespace: {description: Its namespace. Empty for a namespace itself., type: str}
        name: {description: Its name., type: str}
        tenant: {description: Its tenant., type: str}
        reason: {description: Why it was refused. Only for refused objects., type: str}
    changed:
      description: Objects that were changed.
      type: list
      elements: dict
      contains: *object
    pruned:
      description: Objects that were removed, or that lost the settings of this module.
      type: list
      elements: dict
      contains: *object
    refused:
      description: Objects that were not written, with the reason.
      type: list
      elements: dict
      contains: *object
    unchanged:
      description: Unchanged objects, as kind and name.
      type: list
      elements: str
shrunk:
  description: Quotas that are smaller than their usage, and the pods that use most.
  returned: when the cluster was read
  type: list
  elements: dict
  contains:
    namespace: {description: The namespace., type: str}
    quota: {description: Name of the ResourceQuota., type: str}
    resource: {description: The resource., type: str}
    used: {description: The current usage., type: str}
    wanted: {description: The limit in the document., type: str}
    pods: {description: The pods that use most., type: list, elements: str}
rollouts:
  description: Deployments, StatefulSets, DaemonSets and CronJobs whose pods the new limits would refuse.
  returned: when the cluster was read
  type: list
  elements: dict
  contains:
    kind: {description: Its kind., type: str}
    namespace: {description: Its namespace., type: str}
    name: {description: Its name., type: str}
    reasons: {description: The API server's reasons., type: list, elements: str}
overcommit:
  description:
    - The limits of all tenants for each resource, compared with the capacity of the nodes, also after node losses.
    - Empty if there is nothing to write and the document has neither C(reserve) nor C(overcommit), because nodes are
      not read then.
  returned: when the cluster was read
  type: list
  elements: dict
  contains:
    resource: {description: The resource as in quotas., type: str}
    promised: {description: The sum of all tenants' budgets., type: str}
    available: {description: The capacity of the nodes for tenants., type: str}
    ratio: {description: Promised divided by available. Null if nothing is available., type: float}
    ratio_without_largest_node: {description: The same without the largest node., type: float}
    ratio_without_largest_zone: {description: The same without the largest zone. Only with several zones., type: float}
requests:
  description: Number of requests to the API.
  returned: when the cluster was read
  type: int
writes:
  description: Number of these that could change something.
  returned: when the cluster was read
  type: int
"""

from contextlib import suppress
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._access.confinement import enforce
from ..module_utils._base.atomic_files import write_atomically
from ..module_utils._base.errors import PlainkubeError, accept
from ..module_utils._contract.json_schema import HAS_JSONSCHEMA
from ..module_utils._extras.quotas import in_use, quota_checks, quota_reports, quotas, quotas_io, tenants
from ..module_utils._extras.quotas.documents import load_document
from ..module_utils._extras.quotas.errors import message
from ..module_utils._extras.quotas.object_limits import SIZE_POLICY
from ..module_utils._extras.quotas.tenant_objects import POD_POLICY
from ..module_utils._kubernetes.api import (
    ARGUMENTS,
    HAS_KUBERNETES,
    Api,
    Forbidden,
    NoKubeconfig,
    path_of,
    problem_lines,
)

SHOWN = 20
WORDS = ("created", "changed", "unchanged", "pruned", "refused")
# The result in check mode while there is no cluster yet.
NOTHING: dict[str, Any] = {
    "outcomes": {word: [] for word in WORDS},
    "counts": dict.fromkeys(WORDS, 0),
    "overcommit": [],
    "shrunk": [],
    "rollouts": [],
    "requests": 0,
    "writes": 0,
}


class Refused(PlainkubeError):
    """Nothing was written, because something prevents it."""


def planned(
    options: dict[str, Any], document: tenants.Document, state: quotas.State, api: Api
) -> tuple[quotas.Plan, dict[str, Any]]:
    """Return what to write, and warnings. Raises PlainkubeError with everything that prevents it."""
    labels = {live.name: live.labels for live in state.values() if live.kind == "Namespace"}
    found, double = tenants.members(document.tenants.values(), document.profiles, labels)
    look = quotas_io.Inspector(api)
    mode, deletes = options["confinement"], options["delete_namespaces"]
    plan = quotas.build(document, found, state, deletes, look.applications(found), look.services(found), mode)
    against = [*double, *plan.faults, *tenants.budget_faults(document.tenants, found)]
    # If nothing is written, nodes only matter for the document's own settings, and PriorityClasses not at all.
    matters = bool(plan.items or against)
    overcommit = []
    if matters or document.overcommit or document.reserve:
        nodes = look.nodes()
        overcommit = quota_checks.overcommit(document, found, nodes)
        against += quota_checks.capacity_faults(document, overcommit, nodes)
    if quotas.names_classes(document) and (against or quotas.writes_classes(plan)):
        against += quotas_io.class_faults(document, look.priority_classes())
    shrunk = quota_checks.shrinks(plan, look.pods(quota_checks.namespaces_to_count(plan, state)))
    occupied = look.in_use(quotas.deleted_namespaces(plan))
    look.require_rights(document)
    words = [str(fault) for fault in against] + occupied
    if not options["cut_in_use"]:
        losses = in_use.Sight(api, document, found, in_use.pending(found, labels, mode)).losses()
        words += [f"{loss}. To cut it, add {accept('in_use')} to one run" for loss in losses]
    if not options["force"]:
        words += [
            f"{line}; change it there, or set force to true to take it over" for line in quotas.conflict_faults(plan)
        ]
    if options["on_shrink"] == "fail":
        remedy = "free resources first, or set on_shrink to report or force"
        words += [f"{shrink}; {remedy}" for shrinks in shrunk.values() for shrink in shrinks]
    if words:
        raise Refused(message(words, "the tenants document, compared with this cluster,"))
    if options["on_shrink"] == "report":
        quotas.refuse_shrinks(plan, shrunk, document.tenants, state)
    rollouts = look.refusals(plan, state)
    look.require_rights(document)
    plan.warnings += quota_checks.doubled(found, state)
    plan.warnings += quota_checks.empty_entries(document, labels)
    plan.warnings += [f"{item.title} was not changed: {item.reason}" for item in plan.items if item.reason]
    return plan, {
        "overcommit": overcommit,
        "shrunk": [asdict(shrink) for shrinks in shrunk.values() for shrink in shrinks],
        "rollouts": rollouts,
    }


def outcomes(plan: quotas.Plan, writer: quotas_io.Writer) -> dict[str, list[dict[str, str]]]:
    """Return the items by result."""
    found: dict[str, list[dict[str, str]]] = {word: [] for word in WORDS}
    for item in plan.items:
        outcome = writer.outcomes[id(item)]
        entry = {"kind": item.kind, "namespace": item.namespace, "name": item.name, "tenant": item.tenant}
        found[outcome.word].append({**entry, "reason": outcome.reason} if outcome.reason else entry)
    return found


def rollout_warning(rollouts: list[dict[str, Any]]) -> list[str]:
    """Return one warning for all workloads that would be refused."""
    lines = [
        f"{entry['kind']} {entry['namespace']}/{entry['name']}: {'; '.join(entry['reasons'])}"
        for entry in rollouts[:SHOWN]
    ]
    more = [f"and {len(rollouts) - SHOWN} more, see rollouts in the result"] if len(rollouts) > SHOWN else []
    return (
        ["Pods of these workloads would be refused at their next rollout: " + "\n".join([*lines, *more])]
        if rollouts
        else []
    )


def apply_policies(module: AnsibleModule, api: Api, document: tenants.Document) -> list[str]:
    """Apply the admission policies, before anybody may deploy. Return what has changed. Raises ApiError."""
    everybody = document.tenants.values()
    confines = any(tenant.confined for tenant in everybody)
    # An existing policy must honor the exemptions. Quotas alone need no right to read it.
    with suppress(Forbidden):
        confines = confines or bool(everybody and api.get(path_of(POD_POLICY)))
    wanted = [(POD_POLICY, module.params["confinement"])] if confines else []
    wanted += [(SIZE_POLICY, "deny")] if any(tenant.objects is not None for tenant in everybody) else []
    return [
        f"{kind} {policy['metadata']['name']}"
        for policy, mode in wanted
        for kind in enforce(api, policy, mode, tenants.FIELD_MANAGER, module.check_mode)
    ]


def run(module: AnsibleModule) -> dict[str, Any]:
    """Return the result. Raises PlainkubeError."""
    options = module.params
    document = load_document(options["tenants"], options["tenants_file"], options["schema"])
    try:
        api = Api(options)
    except NoKubeconfig as error:
        if not module.check_mode:
            raise
        module.warn(f"No cluster to compare with: {error}")
        return {"changed": False, **NOTHING}
    state = quotas_io.read_cluster(api, document)
    plan, said = planned(options, document, state, api)
    policies = apply_policies(module, api, document)
    budgeted = [name for name, tenant in document.tenants.items() if tenant.budget]
    writer = quotas_io.Writer(api, state, budgeted, options["force"], module.check_mode, module._diff)
    writer.run(plan)
    problems = [outcome.problem for outcome in writer.outcomes.values() if outcome.problem]
    waits = options["deadline"] > 0 and not (module.check_mode or problems)
    ignored = quotas_io.wait_until_counted(api, plan, options["deadline"]) if waits else []

    found = outcomes(plan, writer)
    as_before = [f"{entry['kind']} {entry['namespace']}/{entry['name']}" for entry in found["unchanged"]]
    unchanged = plan.unchanged + as_before
    result: dict[str, Any] = {
        "changed": bool(found["created"] or found["changed"] or found["pruned"] or policies),
        "outcomes": {**found, "unchanged": unchanged},
        "counts": {**{word: len(entries) for word, entries in found.items()}, "unchanged": len(unchanged)},
        **said,
        "requests": api.requests,
        "writes": api.writes,
    }
    if ignored:
        plan.warnings.append(
            "Kubernetes has not counted these quotas yet, and does not enforce them until then: " + ", ".join(ignored)
        )
    for warning in (*plan.warnings, *rollout_warning(said["rollouts"])):
        module.warn(warning)
    if module._diff:
        result["diff"] = [
            quota_reports.diff(item, writer.outcomes[id(item)].after)
            for item in plan.items
            if writer.outcomes[id(item)].word in ("created", "changed", "pruned")
        ] + [{"prepared": f"{title} differs from what the tenants need"} for title in policies]
    table = quota_reports.rows({**found, "unchanged": plan.unchanged_entries() + found["unchanged"]})
    for option, report in (("report_csv", quota_reports.csv_report), ("report_junit", quota_reports.junit_report)):
        if options[option] and not module.check_mode:
            write_atomically(str(Path(options[option]).absolute()), report(table).encode(), 0o644)
    if problems:
        done = sum(len(found[word]) for word in ("created", "changed", "pruned"))
        lines = problem_lines(problems)
        result["failed"] = True
        result["msg"] = "\n".join(
            [
                f"{len(found['refused'])} objects were refused, {done} were written. Run this again to continue:",
                *(f"- {line}" for line in lines[:SHOWN]),
                *([f"- and {len(lines) - SHOWN} more in outcomes.refused"] if len(lines) > SHOWN else []),
            ]
        )
    return result


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(
        argument_spec={
            **ARGUMENTS,
            "tenants": {"type": "dict"},
            "tenants_file": {"type": "path"},
            "schema": {"type": "dict"},
            "on_shrink": {"type": "str", "choices": ["fail", "report", "force"], "default": "fail"},
            "force": {"type": "bool", "default": False},
            "delete_namespaces": {"type": "bool", "default": False},
            "confinement": {"type": "str", "choices": ["deny", "warn"], "default": "deny"},
            "cut_in_use": {"type": "bool", "default": False},
            "deadline": {"type": "int", "default": 30},
            "report_csv": {"type": "path"},
            "report_junit": {"type": "path"},
        },
        mutually_exclusive=[("tenants", "tenants_file")],
        required_one_of=[("tenants", "tenants_file")],
        supports_check_mode=True,
    )
    for present, name in ((HAS_KUBERNETES, "kubernetes"), (HAS_JSONSCHEMA, "jsonschema")):
        if not present:
            module.fail_json(msg=missing_required_lib(name))
    try:
        result = run(module)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"cannot write a report: {error}")
    if result.get("failed"):
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
