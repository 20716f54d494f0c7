# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action quota: sends the schema of tenants documents to its module."""

from __future__ import annotations

from typing import Any

from ..plugin_utils._extras.shipped_data import ShippedDataAction
from ..plugin_utils._run.data_files import document


class ActionModule(ShippedDataAction):
    MODULE = "quota"

    def shipped(self) -> dict[str, Any]:
        return {"schema": document("tenants.schema.json")}
