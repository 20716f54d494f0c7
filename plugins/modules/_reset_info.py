#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _reset_info
short_description: "[INTERNAL] Read the facts that decide whether a host may be reset"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Reads which cluster the host belongs to, and the status of the etcd members. Changes nothing.
    M(plainkube.cluster._confirm_reset) evaluates the result.
  - Does not fail if members do not answer, but returns the reason in C(facts.silent).
extends_documentation_fragment:
  - plainkube.cluster.etcd_connection
options:
  ask_etcd:
    description: Whether to query etcd. This requires a client certificate on the host.
    type: bool
    default: false
  authority_files:
    description: The files with the certificate of each CA. The action plugin sets it from the components' records.
    type: dict
    version_added: 1.1.0
attributes:
  check_mode:
    support: full
    description: Reads the same.
  diff_mode:
    support: none
    description: Nothing changes.
"""

EXAMPLES = r"""
- name: Read which cluster the host belongs to
  plainkube.cluster._reset_info:
  register: facts_of_host
"""

RETURN = r"""
facts:
  description: The facts.
  returned: always
  type: dict
  contains:
    identity:
      description: The identity of the host's cluster, as in M(plainkube.cluster._preflight_info).
      type: dict
    etcd_name:
      description: The name of the etcd member on this host, or an empty string.
      type: str
    etcd_data:
      description: The data folder of an etcd member on this host, or an empty string.
      type: str
    members:
      description: The etcd members with C(name), C(peer_urls), C(learner) and C(healthy).
      type: list
      elements: dict
    silent:
      description: Why etcd did not answer. Empty if it answered or was not queried.
      type: str
"""

from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._base.text_files import text_of
from ..module_utils._etcd.client import CONNECTION_ARGUMENTS, connection_from
from ..module_utils._etcd.cluster import unconnected
from ..module_utils._etcd.cluster_io import survey
from ..module_utils._etcd.unit_file import data_directory, member_name
from ..module_utils._host.identity import AUTHORITIES, of_this_host
from ..module_utils._reset import reset


def etcd_facts(params: dict[str, Any]) -> dict[str, Any]:
    """Return the state of the etcd members, or why etcd does not answer."""
    try:
        view = survey(connection_from(params), hashes=False)
    except PlainkubeError as error:
        return {"members": [], "silent": str(error)}
    members = [
        {
            "name": seen.name,
            "peer_urls": list(seen.member.peer_urls) if seen.member else [],
            "learner": seen.learner,
            "healthy": seen.healthy,
            "unconnected": unconnected(view, seen),
        }
        for seen in view.members
    ]
    return {"members": members, "silent": ""}


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **CONNECTION_ARGUMENTS,
            "ask_etcd": {"type": "bool", "default": False},
            "authority_files": {"type": "dict"},
        },
        supports_check_mode=True,
    )
    unit = text_of(f"{reset.UNIT_DIRECTORY}/etcd.service")
    data = data_directory(unit)
    facts = {
        "identity": of_this_host(module.params["authority_files"] or AUTHORITIES),
        "etcd_name": member_name(unit),
        "etcd_data": data if Path(data, "member").exists() else "",
        **(etcd_facts(module.params) if module.params["ask_etcd"] else {"members": [], "silent": ""}),
    }
    module.exit_json(changed=False, facts=facts)


if __name__ == "__main__":
    main()
