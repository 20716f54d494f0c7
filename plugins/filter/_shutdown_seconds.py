# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _shutdown_seconds: returns how long a kubelet delays the shutdown of its host."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from typing import Any, Callable

DOCUMENTATION = r"""
name: _shutdown_seconds
short_description: "[INTERNAL] How long a kubelet delays the shutdown of its host"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Returns the delay that a kubelet requests from systemd-logind. Only for the role C(node).
options:
  _input:
    description: Fields of a KubeletConfiguration.
    type: dict
    required: true
"""

EXAMPLES = r"""
- name: Show the delay
  ansible.builtin.debug:
    msg: "{{ {'shutdownGracePeriod': '1m30s'} | plainkube.cluster._shutdown_seconds }}"
"""

RETURN = r"""
_value:
  description: The delay in seconds.
  type: int
"""

# The units of Go's durations. Those below a millisecond do not matter here.
UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}


def shutdown_seconds(config: Mapping[str, Any]) -> int:
    stages = config.get("shutdownGracePeriodByPodPriority")
    if stages:
        return sum(int(stage.get("shutdownGracePeriodSeconds", 0)) for stage in stages)
    parts = re.findall(r"(\d*\.?\d+)(ms|s|m|h)", str(config.get("shutdownGracePeriod", "")))
    return math.ceil(sum(float(number) * UNITS[unit] for number, unit in parts))


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_shutdown_seconds": shutdown_seconds}
