# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The option with which a module holds the run lock: module_utils/_host/run_lock.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  claim:
    description:
      - Set by the collection's playbooks. The task then stops before an interruption if a later run has claimed the
        cluster.
    type: str
    version_added: 1.0.0
"""
