# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sends the shipped rules and the report's template to the module that audits."""

from __future__ import annotations

from typing import Any

from ..module_utils._extras.audit.exemptions import SELECTIONS
from ..plugin_utils._extras.audit_data import report_template, shipped_rules
from ..plugin_utils._extras.shipped_data import ShippedDataAction


class ActionModule(ShippedDataAction):
    MODULE = "workload_audit"

    def shipped(self) -> dict[str, Any]:
        return {"shipped_rules": shipped_rules(), "report_template": report_template()}

    def run_module(self, arguments: dict[str, Any], task_vars: dict[str, Any]) -> dict[str, Any]:
        if isinstance(arguments.get("exemptions"), list):
            arguments = {**arguments, "exemptions": [_with_empty_lists(entry) for entry in arguments["exemptions"]]}
        return super().run_module(arguments, task_vars)


def _with_empty_lists(entry: Any) -> Any:
    """Return an exemption with [] for `names:` without a value. A module cannot tell that from a missing key."""
    if not isinstance(entry, dict):
        return entry
    return {key: [] if key in SELECTIONS and value in (None, "") else value for key, value in entry.items()}
