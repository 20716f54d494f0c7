#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Module _network_policy_rules: removes the rules that kube-router's firewall leaves in the kernel."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _network_policy_rules
short_description: "[INTERNAL] Remove the rules of NetworkPolicies from a host's kernel"
description:
  - The rules of kube-router's firewall stay in the kernel when it stops, so that policies stay enforced while it
    restarts. When policies are no longer enforced, the rules must be removed, or they would apply to new pods that get
    one of their addresses.
  - Removes the iptables chains C(KUBE-ROUTER-*), C(KUBE-POD-FW-*) and C(KUBE-NWPLCY-*), the rules that jump to them,
    and the IP sets C(KUBE-SRC-*), C(KUBE-DST-*) and C(kube-router-local-pods). All other rules stay.
version_added: 0.3.0
author: Plainkube contributors (@plainkube)
options:
  state:
    description: Only V(absent) is supported.
    type: str
    choices: [absent]
    required: true
attributes:
  check_mode:
    support: full
    description: Reports whether there are such rules.
  diff_mode:
    support: full
    description: Shows the chains and sets that are removed.
"""

EXAMPLES = r"""
- name: Stop enforcing NetworkPolicies
  plainkube.cluster._network_policy_rules:
    state: absent
"""

RETURN = r"""
removed:
  description: Chains and sets that were removed, or would be in check mode.
  returned: always
  type: list
  elements: str
  sample: [iptables KUBE-ROUTER-FORWARD]
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._host.iptables import clear_policies, policy_chains, policy_sets
from ..module_utils._reset import reset_io


def main() -> None:
    """Run the module."""
    module = AnsibleModule(
        argument_spec={"state": {"type": "str", "choices": ["absent"], "required": True}}, supports_check_mode=True
    )
    try:
        saved = reset_io.packet_filters()
        sets = policy_sets(reset_io.ip_sets())
        removed = [f"{command} {chain}" for command, text in saved.items() for chain in policy_chains(text)] + [
            f"ipset {name}" for name in sets
        ]
        if removed and not module.check_mode:
            for command, text in saved.items():
                restore = clear_policies(text)
                if restore:
                    reset_io.run([f"{command}-restore", "--noflush"], text=restore)
            for name in sets:
                reset_io.run(["ipset", "destroy", name])
    except PlainkubeError as error:
        module.fail_json(msg=f"Cannot remove the rules of NetworkPolicies from this host: {error}")
    answer = {"changed": bool(removed), "removed": removed}
    if module._diff and removed:
        before = "".join(f"{line}\n" for line in removed)
        answer["diff"] = {"before_header": "in the kernel", "after_header": "", "before": before, "after": ""}
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
