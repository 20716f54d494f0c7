# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The action that stands in for all others: it sends its call to the test, and returns the answer."""

from __future__ import annotations

import json
import os

from ansible.errors import AnsibleConnectionFailure
from ansible.plugins.action import ActionBase


class ActionModule(ActionBase):
    _requires_connection = False

    def run(self, tmp=None, task_vars=None):
        task = self._task
        action, arguments = task.action.rpartition(".")[2], task.args
        if action == "stand_in":
            # The arguments of a role or a playbook are the variables that its callers set.
            names = {*task.get_vars(), *task.get_include_params()}
            action, arguments = arguments["of"], {name: self._templar.template(task_vars[name]) for name in names}
        call = {"action": action, "host": task.delegate_to or task_vars["inventory_hostname"], "arguments": arguments}
        line = int(os.environ["STAND_IN_LINE"])
        with open(line, "w", closefd=False) as calls, open(line, closefd=False) as answers:
            print(json.dumps(call), file=calls, flush=True)
            answer = json.loads(answers.readline())
        if answer.get("unreachable"):
            raise AnsibleConnectionFailure(answer["msg"])
        return answer
