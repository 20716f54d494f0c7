#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_alarm
short_description: "[INTERNAL] Disarm the alarm NOSPACE of etcd if every member has room again"
description:
  - Internal. Do not use it in a task.
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  quota:
    description: The size limit in bytes, for members that do not report theirs (before etcd 3.6).
    type: int
    required: true
  fail_if_full:
    description: Fail if the alarm has to stay. Otherwise this only warns, so that a run can repair other things.
    type: bool
    default: false
    version_added: 1.2.0
attributes:
  check_mode:
    support: full
    description: Returns whether the alarm would be disarmed with the members as they are.
  diff_mode:
    support: none
    description: Only the alarm changes.
"""

EXAMPLES = r"""
- name: Run etcd, which uses this module if the database is full
  ansible.builtin.import_role:
    name: plainkube.cluster.etcd
"""

RETURN = r"""
changed:
  description: Whether the alarm was disarmed.
  returned: success
  type: bool
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, Etcdctl, connection_from
from ..module_utils._etcd.cluster_io import survey
from ..module_utils._etcd_members.members import disarm_refusal

ARGUMENTS: dict[str, dict[str, Any]] = {
    **CONNECTION_ARGUMENTS,
    "quota": {"type": "int", "required": True},
    "fail_if_full": {"type": "bool", "default": False},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    try:
        connection = connection_from(module.params)
        view = survey(connection, hashes=False)
        full = view.is_full
        refusal = disarm_refusal(view, module.params["quota"]) if full else ""
        if refusal:
            message = f"etcd refuses writes (alarm NOSPACE), and {refusal}"
            if module.params["fail_if_full"]:
                module.fail_json(msg=message)
            module.warn(message)
        elif full and not module.check_mode:
            Etcdctl(connection).text("alarm", "disarm")
    except PlainkubeError as error:
        if not module.check_mode:
            module.fail_json(msg=str(error))
        # The real run may have started the members by now.
        module.exit_json(changed=False)
    module.exit_json(changed=full and not refusal)


if __name__ == "__main__":
    main()
