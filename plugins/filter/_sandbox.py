# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _sandbox: the sandbox of a systemd service."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any

from ansible.errors import AnsibleFilterError

DOCUMENTATION = r"""
name: _sandbox
short_description: "[INTERNAL] The sandbox of a systemd service"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - All services of this collection share one sandbox. A unit's template names only its exceptions.
options:
  _input:
    description: Settings with another value for this service. An empty value leaves the setting out.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the text
  ansible.builtin.debug:
    msg: >-
      {{ {'MemoryDenyWriteExecute': ''} | plainkube.cluster._sandbox }}
"""

RETURN = r"""
_value:
  description: The lines.
  type: str
"""

# In the order of the units. Those without a value are for services that can bear them.
SANDBOX = {
    "NoNewPrivileges": "true",
    "PrivateDevices": "true",
    "PrivateNetwork": "",
    "PrivateTmp": "true",
    "PrivateUsers": "",
    "ProtectClock": "true",
    "ProtectControlGroups": "true",
    "ProtectHome": "true",
    "ProtectHostname": "true",
    "ProtectKernelLogs": "true",
    "ProtectKernelModules": "true",
    "ProtectKernelTunables": "true",
    "ProtectProc": "invisible",
    "ProtectSystem": "strict",
    "LockPersonality": "true",
    "MemoryDenyWriteExecute": "true",
    "RemoveIPC": "",
    "RestrictAddressFamilies": "AF_INET AF_INET6 AF_UNIX",
    "RestrictNamespaces": "true",
    "RestrictRealtime": "true",
    "RestrictSUIDSGID": "true",
    "SystemCallArchitectures": "native",
    "SystemCallErrorNumber": "",
    "SystemCallFilter": "@system-service",
}


def sandbox(exceptions: Mapping[str, str]) -> str:
    if unknown := sorted(set(exceptions) - set(SANDBOX)):
        raise AnsibleFilterError(f"{', '.join(unknown)}: not a setting of the sandbox. Write it into the unit.")
    return "\n".join(f"{name}={value}" for name, value in {**SANDBOX, **exceptions}.items() if value)


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_sandbox": sandbox}
