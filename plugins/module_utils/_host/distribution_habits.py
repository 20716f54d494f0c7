# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Programs of a distribution that act on the cluster's ports, interfaces and services by themselves."""

from __future__ import annotations

import re
from pathlib import Path

from .._base.text_files import text_of


def habits() -> list[str]:
    """Return those that this host has. A firewall only counts while it is on."""
    found = {
        "apport": Path("/etc/systemd/system/multi-user.target.wants/apport.service").exists(),
        # systemd has this link while the unit is active.
        "firewalld": Path("/run/systemd/units/invocation:firewalld.service").is_symlink(),
        "needrestart": Path("/etc/needrestart/needrestart.conf").exists(),
        "network_manager": Path("/etc/NetworkManager/NetworkManager.conf").exists(),
        "sudo_rs": re.search("cargo|-rs", str(Path("/usr/bin/sudo").resolve())),
        "ufw": re.search(r"(?mi)^ENABLED=\W?yes", text_of("/etc/ufw/ufw.conf")),
    }
    return [name for name, has in found.items() if has]
