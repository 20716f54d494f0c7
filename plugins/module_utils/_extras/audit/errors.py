# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The error of audits."""

from __future__ import annotations

from ..._base.errors import PlainkubeError


class AuditError(PlainkubeError):
    """An audit cannot run with its inputs, or would check nothing."""
