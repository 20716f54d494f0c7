# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Options with which modules inspect a host for an etcd restore: LOOK_ARGUMENTS in
module_utils/_etcd_restore/host_control.py."""

from __future__ import annotations


class ModuleDocFragment:
    DOCUMENTATION = r"""
options:
  data_dir:
    description: The member's data folder.
    type: path
    default: /var/lib/etcd
  member:
    description: Whether this host has a member. Hosts with only the control plane have none.
    type: bool
    default: true
  unit:
    description: Unit of the member. Without it, the member counts as running while a server has its database open.
    type: str
  writers:
    description: Units on this host that write to etcd.
    type: list
    elements: str
    default: []
"""
