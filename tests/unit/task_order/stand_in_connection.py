# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The connection of all hosts. It refuses everything, so a task without a stand-in cannot reach any machine."""

from __future__ import annotations

from ansible.errors import AnsibleError
from ansible.plugins.connection import ConnectionBase


class Connection(ConnectionBase):
    transport = "plainkube.cluster.stand_in"

    def _connect(self, *_arguments, **_named):
        raise AnsibleError("This task has no stand-in. Call its module by the full name.")

    exec_command = put_file = fetch_file = _connect

    def close(self):
        """Nothing was opened."""
