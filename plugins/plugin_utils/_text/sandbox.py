# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The sandbox that all systemd services of the collection share."""

from __future__ import annotations

from collections.abc import Mapping

from ...module_utils._base.errors import PlainkubeError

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
    """Return its lines. exceptions: the settings with another value for this service. An empty one is left out."""
    if unknown := sorted(set(exceptions) - set(SANDBOX)):
        raise PlainkubeError(f"{', '.join(unknown)}: not a setting of the sandbox. Write it into the unit.")
    return "\n".join(f"{name}={value}" for name, value in {**SANDBOX, **exceptions}.items() if value)
