# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The tasks that fault tests wait for exist. CI does not run those tests, so it would not notice a renamed task."""

import ast
import re
from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_restore import state_machine

ROOT = Path(__file__).resolve().parents[2]
WITH_ROLE = re.compile(r"(?:plainkube\.cluster\.)?(\w+ : .+)")
KILLERS = ("at_task", "near_task", "before_next_task")


def task_names():
    """Yield the names as Ansible prints them."""
    for path in [*ROOT.glob("roles/*/tasks/*.yml"), *ROOT.glob("playbooks/**/*.yml")]:
        role = f"{path.parents[1].name} : " if path.parent.name == "tasks" else ""
        yield from (role + name for name in re.findall(r'- name: "?(.+)', path.read_text()))
    yield from (step.title for step in vars(state_machine).values() if isinstance(step, state_machine.Command))


def awaited(path):
    for node in ast.walk(ast.parse(path.read_text())):
        if isinstance(node, ast.Constant) and (match := WITH_ROLE.fullmatch(str(node.value))):
            yield match[1]
        elif isinstance(node, ast.Call) and getattr(node.func, "attr", "") in KILLERS:
            yield from (word.value for word in node.args[:1] if isinstance(word, ast.Constant))


def test_the_tasks_that_fault_tests_name_exist():
    known = "\n".join(task_names())
    named = {(path.name, name) for path in ROOT.glob("tests/faults/test_*.py") for name in awaited(path)}
    assert len(named) > 20
    assert sorted(entry for entry in named if entry[1] not in known) == []
