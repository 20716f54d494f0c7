# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controls of the hardening, the files that they change, and the exceptions."""

from __future__ import annotations

import functools
from pathlib import Path
from typing import Any

import yaml

DIRECTORY = Path(__file__).resolve().parents[2] / "data" / "hardening"
# For whose sake a rule of the benchmark is not met.
SAKES = {"kubernetes": "Kubernetes needs it", "site": "Yours to decide", "scanner": "Met in another way"}


@functools.cache
def shipped(name: str) -> dict[str, Any]:
    """Return controls, files or exceptions. All callers share the result, and must not change it."""
    loader = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
    found: dict[str, Any] = yaml.load((DIRECTORY / f"{name}.yml").read_bytes(), Loader=loader)
    return found
