#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_alarm
short_description: "[INTERNAL] Disarm the alarms of etcd if their causes are gone"
description:
  - Internal. Do not use it in a task. NOSPACE ends if every member has room, and CORRUPT if all hold the same data.
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  quota:
    description: The size limit in bytes, for members that do not report theirs (before etcd 3.6).
    type: int
    required: true
  must_end:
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
    "must_end": {"type": "bool", "default": False},
}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    try:
        connection = connection_from(module.params)
        view = survey(connection, hashes=False)
        # Hashing a database of several gigabytes takes long.
        view = survey(connection, seconds=60) if view.is_corrupt else view
        alarmed = bool(view.alarms)
        refusal = disarm_refusal(view, module.params["quota"]) if alarmed else ""
        if refusal:
            message = f"etcd refuses writes (alarm {'CORRUPT' if view.is_corrupt else 'NOSPACE'}), and {refusal}"
            if module.params["must_end"]:
                module.fail_json(msg=message)
            module.warn(message)
        elif alarmed and not module.check_mode:
            Etcdctl(connection).text("alarm", "disarm")
    except PlainkubeError as error:
        if not module.check_mode:
            module.fail_json(msg=str(error))
        # The real run may have started the members by now.
        module.exit_json(changed=False)
    module.exit_json(changed=alarmed and not refusal)


if __name__ == "__main__":
    main()
