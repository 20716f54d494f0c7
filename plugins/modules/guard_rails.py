#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: guard_rails
short_description: Apply audit rules as admission policies that warn, audit or deny
description:
  - Creates a ValidatingAdmissionPolicy for each rule of M(plainkube.cluster.workload_audit) that can be expressed in
    CEL, with one binding for each mode. A policy has no effect in a namespace until its label
    C(plainkube.io/guard-rails) is V(warn) (clients get a warning), V(audit) (the API server's audit log records it) or
    V(deny) (the request is refused).
  - Checks what people and pipelines create, and changes to the C(spec) of an object. Accepts what controllers and
    kubelets create, so that pods of older objects come back when a node is lost.
  - Exempts objects with the annotations of the audit, on the object or its namespace. CEL has no clock, so expired
    exemptions are accepted here, and reported by the next audit.
  - Removes guard rails that are no longer wanted, if they have its labels.
version_added: 0.2.0
author:
  - Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.api_access
attributes:
  check_mode:
    support: full
    description: Uses server-side dry runs.
  diff_mode:
    support: full
    description: Shows each object that is created, changed or removed.
options:
  state:
    description: V(absent) removes all guard rails.
    type: str
    choices: [present, absent]
    default: present
  rules:
    description:
      - Changes to the built-in rules, and your own rules with a C(guard), as for M(plainkube.cluster.workload_audit).
    type: list
    elements: dict
    default: []
  force:
    description: Take over fields that belong to other field managers.
    type: bool
    default: false
  shipped_rules:
    description: The built-in rules. By default the collection's own.
    type: list
    elements: dict
"""

EXAMPLES = r"""
- name: Apply the guard rails, except for one rule
  plainkube.cluster.guard_rails:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    rules:
      - id: root-filesystem-writable
        enabled: false
  delegate_to: localhost
  vars: {ansible_become: false}
"""

RETURN = r"""
rules:
  description: The rules that have a guard rail.
  returned: success
  type: list
  elements: str
created:
  description: Objects that were created.
  returned: success
  type: list
  elements: str
updated:
  description: Objects that were changed.
  returned: success
  type: list
  elements: str
removed:
  description: Objects that were removed.
  returned: success
  type: list
  elements: str
unchanged:
  description: Number of unchanged objects.
  returned: success
  type: int
requests:
  description: Number of requests to the API.
  returned: success
  type: int
"""

import json
from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._extras.audit import guard_rails
from ..module_utils._extras.audit.expressions import HAS_JMESPATH
from ..module_utils._extras.audit.rules import rules_of
from ..module_utils._kubernetes.api import ARGUMENTS, HAS_KUBERNETES, Api, title
from ..module_utils._kubernetes.kinds import list_kind

FIELD_MANAGER = "plainkube-guard-rails"


def live_objects(api: Api) -> list[dict[str, Any]]:
    """Return all admission policies and bindings of the cluster."""
    return [thing for kind in (guard_rails.POLICY, guard_rails.BINDING) for thing in list_kind(api, kind)]


def raise_all(answers: Any) -> None:
    """Raise one error for everything that failed."""
    errors = [str(answer) for answer in answers if isinstance(answer, Exception)]
    if errors:
        raise PlainkubeError("; ".join(errors) + ". Everything else is applied. Fix this, then run it again")


def difference(before: dict[str, Any] | None, after: dict[str, Any] | None) -> dict[str, str]:
    """Return the diff of one object."""

    def text(thing: dict[str, Any] | None) -> str:
        return json.dumps(thing["spec"], indent=1) + "\n" if thing else ""

    name = title(after or before or {})
    return {"before_header": name, "after_header": name, "before": text(before), "after": text(after)}


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(
        argument_spec={
            **ARGUMENTS,
            "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
            "rules": {"type": "list", "elements": "dict", "default": []},
            "force": {"type": "bool", "default": False},
            "shipped_rules": {"type": "list", "elements": "dict"},
        },
        supports_check_mode=True,
    )
    options, check = module.params, module.check_mode
    for name, there in (("kubernetes", HAS_KUBERNETES), ("jmespath", HAS_JMESPATH)):
        if not there:
            module.fail_json(msg=missing_required_lib(name))
    try:
        rules = rules_of(options["shipped_rules"] or [], options["rules"]).values()
        wanted = guard_rails.policies_of(rules) if options["state"] == "present" else []
        api = Api(options)
        live = live_objects(api)
        apply, remove = guard_rails.plan(live, wanted)
        raise_all(api.apply_all(apply, FIELD_MANAGER, force=options["force"], dry_run=check))
        # Keep their order: a binding is removed before its policy.
        removed = [thing for thing in remove if api.delete(thing, dry_run=check)]
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    before = {title(thing): thing for thing in live}
    created = [title(thing) for thing in apply if title(thing) not in before]
    updated = [title(thing) for thing in apply if title(thing) in before]
    answer: dict[str, Any] = {
        "changed": bool(apply or removed),
        "rules": [
            thing["metadata"]["name"].removeprefix(guard_rails.PREFIX)
            for thing in wanted
            if thing["kind"] == guard_rails.POLICY
        ],
        "created": created,
        "updated": updated,
        "removed": [title(thing) for thing in removed],
        "unchanged": len(wanted) - len(apply),
        "requests": api.requests,
    }
    if module._diff:
        answer["diff"] = [difference(before.get(title(thing)), thing) for thing in apply]
        answer["diff"] += [difference(thing, None) for thing in removed]
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
