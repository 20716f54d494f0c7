# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.action import _preflight as preflight
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.base_action import Faults


def test_faults_are_a_list_and_warnings_are_shown_with_them(monkeypatch: pytest.MonkeyPatch) -> None:
    warnings: list[str] = []
    monkeypatch.setattr(preflight, "display", SimpleNamespace(warning=warnings.append))
    action = preflight.ActionModule.__new__(preflight.ActionModule)
    action._task = SimpleNamespace(args={"facts": "found", "needed": ["a", "b"]})
    hostvars = {"a": {}, "b": {}, "worker": {"found": {"unreachable": True}}}
    with pytest.raises(Faults) as caught:
        action.answer({"hostvars": hostvars, "ansible_play_hosts_all": list(hostvars)})
    result = caught.value.result
    assert result["msg"] == "The hosts have 2 errors; nothing was changed."
    assert [fault.split(":")[0] for fault in result["faults"]] == ["a", "b"]
    assert [warning for warning in warnings if "worker" in warning]


def test_a_missing_package_of_the_controller_is_named_before_any_change():
    action = preflight.ActionModule.__new__(preflight.ActionModule)
    action._task = SimpleNamespace(args={"facts": "found", "controller_packages": ["json", "not_installed"]})
    with pytest.raises(Faults, match=r"-m pip install not_installed$"):
        action.answer({})
