# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The controls of the hardening, the files that they change, and the exceptions."""

from __future__ import annotations

import functools
from collections.abc import Collection
from typing import Any

from ...module_utils._hardening.controls import turned_on
from .._run.data_files import document

# For whose sake a rule of the benchmark is not met.
SAKES = {"kubernetes": "Kubernetes needs it", "site": "Yours to decide", "scanner": "Met in another way"}


@functools.cache
def shipped(name: str) -> dict[str, Any]:
    """Return controls, files or exceptions. All callers share the result, and must not change it."""
    return document(f"hardening/{name}.yml")


def base(skip: Collection[str]) -> dict[str, Any]:
    """Return the names of the controls that every cluster has, with their sysctls and modules."""
    controls = {name: one for name, one in turned_on(shipped("controls"), skip).items() if one.get("base")}
    return {
        "controls": list(controls),
        "sysctls": {key: value for one in controls.values() for key, value in one.get("sysctls", {}).items()},
        "modules": {module: name for name, one in controls.items() for module in one.get("modules", ())},
    }
