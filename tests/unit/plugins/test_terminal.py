# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Text from hosts, pods and tenants cannot control the operator's terminal."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from ansible_collections.plainkube.cluster.plugins.callback.summary import CallbackModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import BaseAction, Faults

HOSTILE = "Debian\x1b]0;title\x07 \x9b31m\r\u202e, naïve"
SHOWN = r"Debian\x1b]0;title\x07 \x9b31m\r\u202e, naïve"


class Action(BaseAction):
    """Returns a preset result or raises a preset exception."""

    def __init__(self, answer: Any) -> None:
        self.told = answer

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        if isinstance(self.told, Exception):
            raise self.told
        return dict(self.told)


def test_errors_of_tasks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ActionBase, "run", lambda *_: {})
    assert Action({"failed": True, "msg": f"one\n{HOSTILE}"}).run()["msg"] == f"one\n{SHOWN}"
    with pytest.raises(AnsibleActionFail) as raised:
        Action(PlainkubeError(HOSTILE)).run()
    assert SHOWN in str(raised.value)
    assert Faults("two", [HOSTILE]).result["faults"] == [SHOWN]


def test_the_summary_of_a_run(monkeypatch: pytest.MonkeyPatch) -> None:
    lines: list[str] = []
    summary = CallbackModule()
    monkeypatch.setattr(summary, "_display", SimpleNamespace(display=lines.append, banner=lines.append))
    summary.changes = [{"host": "alpha", "task": HOSTILE, "changes": [], "processes": []}]
    summary.warnings = [HOSTILE]
    summary._show([], ["alpha"], SimpleNamespace(failures={}))
    assert [line for line in lines if not line.isprintable()] == []
    assert SHOWN in lines
