# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds out whether a node reaches Services without kube-proxy."""

from __future__ import annotations

import re
from typing import Any

from .._base import commands
from .._base.errors import PlainkubeError
from .._base.text_files import text_of
from .._checks.checks import wait_for

UNIT, CONFIGURATION = "kube-proxy.service", "/etc/kubernetes/kube-proxy.yml"
SECONDS = 15


def failures_without(definitions: dict[str, Any]) -> list[str]:
    """Run checks without kube-proxy and its rules, start it again, and return what the failed ones have seen."""
    if not (configuration := text_of(CONFIGURATION)):
        # An interrupted run has begun to remove it.
        return []
    try:
        commands.printed_by(["systemctl", "stop", UNIT])
        if re.search(r"(?m)^mode: .?iptables", configuration):
            commands.output(["kube-proxy", "--cleanup"], PlainkubeError, 60)
        for family in ("ip", "ip6"):
            commands.printed_by(["nft", "delete", "table", family, "kube-proxy"])
        return [result.seen for result in wait_for(definitions, SECONDS).values() if not result.ok]
    finally:
        commands.printed_by(["systemctl", "start", UNIT])
