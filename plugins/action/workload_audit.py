# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sends the shipped rules and the report's template to the module that audits."""

from __future__ import annotations

from typing import Any

from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.shipped_data import ShippedDataAction
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.audit_data import report_template, shipped_rules


class ActionModule(ShippedDataAction):
    MODULE = "workload_audit"

    def shipped(self) -> dict[str, Any]:
        return {"shipped_rules": shipped_rules(), "report_template": report_template()}
