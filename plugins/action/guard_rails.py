# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action guard_rails: sends the shipped rules to its module."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._extras.audit_data import shipped_rules
from ..plugin_utils._extras.shipped_data import ShippedDataAction


class ActionModule(ShippedDataAction):
    MODULE = "guard_rails"

    def shipped(self) -> dict[str, Any]:
        return {"shipped_rules": shipped_rules()}
