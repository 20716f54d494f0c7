#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The module quota_info: reports how much of their quotas tenants use."""

from __future__ import annotations

DOCUMENTATION = r"""
module: quota_info
short_description: Report how much of their quotas tenants use
description:
  - Compares the usage with the limits of all ResourceQuotas in a cluster, by tenant, namespace and resource, with the
    highest usage first.
  - Reads only quotas, with one list. Also shows quotas that belong to no tenant.
author:
  - Plainkube contributors (@plainkube)
version_added: 0.2.0
extends_documentation_fragment:
  - plainkube.cluster.api_access
attributes:
  check_mode:
    support: full
    description: It never changes anything.
  diff_mode:
    support: none
    description: It never changes anything.
requirements:
  - jsonschema (Python)
options:
  tenants:
    description: The tenants document as data. Only needed to compare tenants with their budgets.
    type: dict
  tenants_file:
    description: The tenants document as a YAML or JSON file, for the same purpose.
    type: path
  thresholds:
    description: Usage in percent from which a row has the level notice, warning and full.
    type: list
    elements: int
    default: [80, 90, 100]
  at_least:
    description: Omit rows with a lower usage in percent.
    type: int
    default: 0
  schema:
    description: The JSON Schema for tenants documents. The action plugin sets it.
    version_added: 1.0.0
    type: dict
"""

EXAMPLES = r"""
- name: Find quotas that are nearly used up
  plainkube.cluster.quota_info:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    at_least: 80
  delegate_to: localhost
  vars: {ansible_become: false}
  register: shares

- name: Show them
  ansible.builtin.debug:
    msg: "{{ shares.table }}"
"""

RETURN = r"""
quotas:
  description: One row for each resource of each ResourceQuota, highest usage first.
  returned: always
  type: list
  elements: dict
  contains: &row
    tenant: {description: The tenant. Empty for quotas without one., type: str}
    namespace: {description: The namespace., type: str}
    quota: {description: Name of the ResourceQuota., type: str}
    resource: {description: The resource as in quotas., type: str}
    used: {description: The usage., type: str}
    hard: {description: The limit., type: str}
    percent: {description: Usage in percent. Null if the API has not counted it yet., type: float}
    level: {description: ok or notice or warning or full or unknown., type: str}
tenants:
  description:
    - One row for each resource of each tenant, highest usage first. Quotas for only some pods do not count.
    - With a tenants document, hard is the budget if there is one, otherwise the sum of the namespaces.
  returned: always
  type: list
  elements: dict
  contains:
    tenant: {description: The tenant., type: str}
    resource: {description: The resource as in quotas., type: str}
    used: {description: The usage of all its namespaces., type: str}
    hard: {description: The limit for all its namespaces together., type: str}
    percent: {description: Usage in percent., type: float}
    level: {description: As for quotas., type: str}
levels:
  description: Number of rows of quotas for each level.
  returned: always
  type: dict
table:
  description: The rows of quotas as lines of text.
  returned: always
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._contract.json_schema import HAS_JSONSCHEMA
from ..module_utils._extras.quotas import quota_use, quotas_io
from ..module_utils._extras.quotas.documents import load_document
from ..module_utils._kubernetes.api import ARGUMENTS, HAS_KUBERNETES, RESOURCES, Api


def main(make_module: type[AnsibleModule] = AnsibleModule) -> None:
    """Run the module. On the controller, its action calls this with a substitute for AnsibleModule."""
    module = make_module(
        argument_spec={
            **ARGUMENTS,
            "tenants": {"type": "dict"},
            "tenants_file": {"type": "path"},
            "schema": {"type": "dict"},
            "thresholds": {"type": "list", "elements": "int", "default": [80, 90, 100]},
            "at_least": {"type": "int", "default": 0},
        },
        mutually_exclusive=[("tenants", "tenants_file")],
        supports_check_mode=True,
    )
    for present, name in ((HAS_KUBERNETES, "kubernetes"), (HAS_JSONSCHEMA, "jsonschema")):
        if not present:
            module.fail_json(msg=missing_required_lib(name))
    options = module.params
    try:
        quota_use.check_thresholds(options["thresholds"])
        budgets = {}
        if options["tenants"] is not None or options["tenants_file"]:
            document = load_document(options["tenants"], options["tenants_file"], options["schema"])
            budgets = {name: tenant.budget for name, tenant in document.tenants.items()}
        things = Api(options).list(RESOURCES["ResourceQuota"].path(), quotas_io.PAGE)
        rows, totals = quota_use.rows(things, options["thresholds"], budgets)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    shown = [row for row in rows if (row["percent"] or 0) >= options["at_least"]]
    module.exit_json(
        changed=False,
        quotas=shown,
        tenants=[row for row in totals if (row["percent"] or 0) >= options["at_least"]],
        levels=quota_use.levels(rows),
        table=quota_use.table(shown),
    )


if __name__ == "__main__":
    main()
