#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Module verify_network_policy, an old name: checks that NetworkPolicies are enforced."""

from __future__ import annotations

DOCUMENTATION = r"""
module: verify_network_policy
short_description: "[OLD NAME] Check that NetworkPolicies are enforced"
description:
  - An old name, which keeps working with a warning. Its successor is the role C(verify), which makes the same test.
  - Runs where the API can be reached.
author:
  - Plainkube contributors (@plainkube)
version_added: 0.3.0
attributes:
  check_mode:
    support: full
    description: Creates nothing.
  diff_mode:
    support: none
    description: Nothing changes permanently.
requirements:
  - kubernetes (Python)
options:
  kubeconfig:
    description: Kubeconfig of a user who can create namespaces.
    type: path
    required: true
  namespace:
    description: Namespace of the pods. It is deleted at the end. The module refuses one that it did not create.
    type: str
    default: plainkube-verify-policy
  image:
    description: Image of the pods, agnhost or one that takes its arguments.
    type: str
    required: true
  domain:
    description: DNS domain of the cluster.
    type: str
    default: cluster.local
  deadline:
    description: Maximum duration of each step in seconds.
    type: int
    default: 60
"""

EXAMPLES = r"""
- name: Check that policies are enforced
  plainkube.cluster.verify_network_policy:
    kubeconfig: /home/operator/.plainkube/production/admin.conf
    image: registry.k8s.io/e2e-test-images/agnhost:2.66.1
  delegate_to: localhost
  vars:
    ansible_become: false
"""

RETURN = r"""
ways:
  description: The connections that were tested with the policies, as text.
  returned: success
  type: list
  elements: str
seconds:
  description: Seconds from the creation of the policies until they were enforced.
  returned: success
  type: float
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule, missing_required_lib

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._checks.policy_check import PolicyCheck
from ..module_utils._kubernetes.api import HAS_KUBERNETES, RESOURCES, Api
from ..module_utils._kubernetes.pod_access import ignore_environment
from ..module_utils._kubernetes.scratch_namespace import ScratchNamespace
from ..module_utils._old_names.notice import notice


def checked(options: dict[str, Any]) -> dict[str, Any]:
    """Run the check, remove its namespace, and return the module's result. Raises PlainkubeError."""
    api = Api({"kubeconfig": options["kubeconfig"]})
    scratch = ScratchNamespace(api, options["namespace"])
    nodes = [node["metadata"]["name"] for node in api.list(RESOURCES["Node"].path())]
    check = PolicyCheck(options["kubeconfig"], scratch, nodes, options["deadline"])
    try:
        check.start(options["image"])
        ways, seconds = check.check(options["domain"])
    finally:
        scratch.remove()
    return {"ways": [way.words for way in ways], "seconds": round(seconds, 2)}


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={
            "kubeconfig": {"type": "path", "required": True},
            "namespace": {"type": "str", "default": "plainkube-verify-policy"},
            "image": {"type": "str", "required": True},
            "domain": {"type": "str", "default": "cluster.local"},
            "deadline": {"type": "int", "default": 60},
        },
        supports_check_mode=True,
    )
    module.warn(notice("The module verify_network_policy", "the role verify, which makes the same test"))
    if not HAS_KUBERNETES:
        module.fail_json(msg=missing_required_lib("kubernetes"))
    if module.check_mode:
        module.exit_json(changed=False, ways=[], seconds=0.0)
    ignore_environment()
    try:
        answer = checked(module.params)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(changed=False, **answer)


if __name__ == "__main__":
    main()
