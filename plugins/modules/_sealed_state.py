#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _sealed_state
short_description: "[INTERNAL] Keep an encrypted copy of the controller's state directory on hosts"
version_added: 1.0.0
description:
  - Keeps an encrypted copy of the controller's state directory, with the keys of the CAs and of Secrets, on each host
    of the task, so that the controller can lose the folder. Copies are C(ansible-vault) files.
  - Encrypts with the variable C(plainkube_state_passphrase), or else with a passphrase that it writes to the folder.
    C(plainkube_state_former_passphrase) opens older copies after the passphrase was changed. None leaves the
    controller.
  - Each change of the folder creates a new copy with a higher number. A host refuses a copy that is not newer than its
    own, so that one of two concurrent runs stops before it changes a host.
author:
  - Plainkube contributors (@plainkube)
attributes:
  check_mode:
    description: Reports whether copies would be stored or removed.
    support: partial
    details: V(opened) also restores the controller's folder in check mode, because later tasks read it.
  diff_mode:
    description: Keys are never shown.
    support: none
requirements:
  - cryptography (on the controller)
options:
  state:
    description:
      - V(opened) restores the controller's folder from the newest copy on the hosts. It fails if a copy cannot be
        decrypted, or if both the folder and the copy have changed.
      - V(sealed) stores a copy of the present folder on each host. O(keep) previous copies are kept.
      - V(absent) removes all copies.
    type: str
    choices: [opened, sealed, absent]
    required: true
  replace:
    description: Whether copies that no passphrase opens are set aside. Otherwise they fail the task.
    type: bool
    default: false
    version_added: 2.0.0
  state_dir:
    description: >-
      Absolute path of the state directory on the controller. By default, the variable C(plainkube_state_dir) is used.
    type: str
  cluster_name:
    description: Name of the cluster. By default, the variable C(plainkube_cluster_name) is used.
    type: str
  folder:
    description: Folder for the copies on the host.
    type: path
    required: true
  known:
    description: The newest copy on the host, as returned by V(opened). If it is up to date, the host is not contacted.
    type: str
    default: ""
  keep:
    description: >-
      Number of previous copies to keep. None are kept while a former passphrase is set, because others may know it.
    type: int
    default: 9
  copy:
    description: Data from the action plugin. Do not set it in a task.
    type: dict
    suboptions:
      name:
        description: Name of the copy.
        type: str
      text:
        description: The encrypted copy.
        type: str
seealso:
  - module: plainkube.cluster.authorities
"""

EXAMPLES = r"""
- name: Open the sealed state
  plainkube.cluster._sealed_state:
    state: opened
    folder: /var/lib/plainkube-state/production
  register: opened

- name: Seal the state
  plainkube.cluster._sealed_state:
    state: sealed
    folder: /var/lib/plainkube-state/production
    known: "{{ opened.name }}"
"""

RETURN = r"""
name:
  description: The newest copy on the host, or an empty string.
  returned: success
  type: str
  sample: 000003-5f0c6be1d1a0c8f2
"""

import shutil
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils._base.errors import PlainkubeError
from ..module_utils._host.sealed_copies import ARGUMENTS, SUFFIX, copies, keep, set_aside


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            **ARGUMENTS,
            "copy": {"type": "dict", "options": {"name": {"type": "str"}, "text": {"type": "str", "no_log": True}}},
        },
        supports_check_mode=True,
    )
    state, directory, copy = module.params["state"], Path(module.params["folder"]), module.params["copy"]
    result: dict[str, Any] = {"changed": False, "name": ""}
    try:
        if state == "absent":
            result["changed"] = directory.exists()
            if result["changed"] and not module.check_mode:
                shutil.rmtree(directory)
        elif copy:
            result.update(changed=not (directory / (copy["name"] + SUFFIX)).exists(), name=copy["name"])
            if result["changed"] and not module.check_mode:
                if module.params["replace"]:
                    set_aside(directory)
                keep(directory, copy["name"], copy["text"], module.params["keep"])
        else:
            newest = copies(directory)[:1]
            if newest:
                result.update(name=newest[0].stem, text=newest[0].read_text(encoding="utf-8", errors="replace"))
    except PlainkubeError as error:
        module.fail_json(msg=str(error))
    except OSError as error:
        module.fail_json(msg=f"{error.filename}: {error.strerror}")
    module.exit_json(**result)


if __name__ == "__main__":
    main()
