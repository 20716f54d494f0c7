#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _reset
short_description: "[INTERNAL] Remove everything that the collection installed on a host, and nothing else"
description:
  - Stops and disables units, removes pods, remaining processes, mounts, interfaces, routes and packet filter tables,
    and deletes data (including etcd's), configuration, programs and users. Needs neither the API nor etcd, and
    continues an interrupted reset.
  - B(This cannot be undone.) The playbook C(plainkube.cluster.reset) asks for the name of the cluster first.
  - Removes only what belongs to the collection. These are files with its header, links to C(/opt/plainkube), users from
    its sysusers file, and the data and network of a component whose unit or program on this host is the collection's.
    Databases, containers and CNI configurations from others stay. The exceptions are C(/etc/kubernetes) and
    C(/etc/etcd), which are deleted completely.
  - If a data folder is a mount point or a link, deletes its contents and keeps the folder. Stops before it changes
    anything if a folder to delete contains another file system. File systems that kubelet and containerd mounted are
    unmounted first, and their contents stay.
  - Keeps packages, journal logs, loaded kernel modules, and sysctl values until the next boot.
  - Checks the host again at the end, and fails if something could not be removed.
version_added: 0.1.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster._claim
options:
  leavings:
    description:
      - What each component leaves on a host in addition to its files, by the name of its unit or program. The action
        plugin sets it from the components' records.
    type: dict
    required: true
attributes:
  check_mode:
    support: full
    description: Lists what would be removed.
  diff_mode:
    support: full
    description: Shows everything that is removed, with one line for each.
"""

EXAMPLES = r"""
- name: Remove everything that was installed
  plainkube.cluster._reset:
"""

RETURN = r"""
removed:
  description: The steps of the removal in their order, or in check mode those that would be done.
  returned: always
  type: list
  elements: dict
  contains:
    stage:
      description: One of C(stop), C(kill), C(unmount), C(network), C(data), C(files), C(evidence), C(users), C(last).
      type: str
      sample: data
    kind:
      description: The action.
      type: str
      sample: remove
    target:
      description: The object of the action.
      type: str
      sample: /var/lib/kubelet
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._host.run_lock import holding
from ..module_utils._reset import reset, reset_io


def main() -> None:
    arguments = {"leavings": {"type": "dict", "required": True}, "claim": {"type": "str"}}
    module = AnsibleModule(argument_spec=arguments, supports_check_mode=True)
    steps: list[reset.Step] = []
    started = False
    try:
        facts = reset_io.gather(module.params["leavings"])
        reset_io.require_removable(facts)
        steps = reset.make_plan(facts)
        if steps and not module.check_mode:
            with holding(module.params["claim"]):
                started = True
                reset_io.act(module.params["leavings"])
    except PlainkubeError as error:
        module.fail_json(msg=str(error), changed=started)
    answer = {
        "changed": bool(steps),
        "removed": [{"stage": step.stage, "kind": step.kind, "target": step.target} for step in steps],
    }
    if module._diff and steps:
        answer["diff"] = reset.make_diff(steps)
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
