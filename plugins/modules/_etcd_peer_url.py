#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _etcd_peer_url
short_description: "[INTERNAL] Change the peer URL of an etcd member, for the role etcd"
description:
  - Internal. Do not use it in a task.
  - Refuses unless all other members are healthy at one of O(endpoints).
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  name:
    description: Name of the member.
    type: str
    required: true
  peer_url:
    description: The URL at which the other members reach it from now on.
    type: str
    required: true
attributes:
  check_mode:
    support: full
    description: Returns whether the URL would change, or why it is not safe.
  diff_mode:
    support: full
    description: Shows the peer URL.
"""

EXAMPLES = r"""
- name: Run etcd, which uses this module if the host has another address
  ansible.builtin.import_role:
    name: plainkube.cluster.etcd
"""

RETURN = r"""
previous:
  description: The peer URLs before the change.
  returned: changed
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import EtcdError, PlainkubeError
from ..module_utils._base.present import present
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._etcd.cluster_io import once, survey
from ..module_utils._etcd_members.addresses import ADVICE, to_update

ARGUMENTS: dict[str, dict[str, Any]] = {
    **CONNECTION_ARGUMENTS,
    "name": {"type": "str", "required": True},
    "peer_url": {"type": "str", "required": True},
}


def update(params: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Change the peer URL if it differs, and return the result. Raises PlainkubeError."""
    connection, name, url = connection_from(params), params["name"], params["peer_url"]
    try:
        view = survey(connection, hashes=False)
    except EtcdError as error:
        raise EtcdError(f"The etcd member {name} cannot move to {url}: {error}. {ADVICE}") from error
    found = to_update(view, name, url, connection.endpoints)
    if found is None:
        return {"changed": False}
    own, asked = found
    if not check_mode:
        once(connection, asked.endpoint, lambda api: api.update(own.id, url))
    previous = list(present(own.member).peer_urls)
    return {"changed": True, "previous": previous, "diff": {"before": ",".join(previous) + "\n", "after": url + "\n"}}


def main() -> None:
    module = AnsibleModule(argument_spec=ARGUMENTS, supports_check_mode=True)
    try:
        answer = update(module.params, module.check_mode)
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    module.exit_json(**answer)


if __name__ == "__main__":
    main()
