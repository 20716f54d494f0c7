# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The kernel modules in use that the base hardening would forbid, so that they would be missing after a reboot."""

from __future__ import annotations

from collections.abc import Iterator

from .._inputs.hardening_data import base
from .._procedures.in_use import Cluster, Cut

SKIP = "host_hardening_skip"


def cuts(cluster: Cluster) -> Iterator[Cut]:
    """Yield each such module of a host."""
    for host, facts in cluster.hosts.items():
        if in_use := facts.get("_modules_in_use"):
            skip = cluster.setting("host_hardening", SKIP, host)
            for module, control in base(skip)["modules"].items():
                if module in in_use:
                    yield Cut(f"{host}: the kernel module {module} is in use", {SKIP: [*skip, control]}, host)
