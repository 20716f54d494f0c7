# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How long a kubelet delays the shutdown of its host, according to its configuration."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping
from typing import Any

# The units of Go's durations. Those below a millisecond do not matter here.
UNITS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600}


def shutdown_seconds(config: Mapping[str, Any]) -> int:
    stages = config.get("shutdownGracePeriodByPodPriority")
    if stages:
        return sum(int(stage.get("shutdownGracePeriodSeconds", 0)) for stage in stages)
    parts = re.findall(r"(\d*\.?\d+)(ms|s|m|h)", str(config.get("shutdownGracePeriod", "")))
    return math.ceil(sum(float(number) * UNITS[unit] for number, unit in parts))
