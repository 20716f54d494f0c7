# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A reset names what stays of the user's own pod network."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.plainkube.cluster.plugins.action._reset import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._host import facts


@pytest.mark.parametrize(("network", "warned"), [("none", [True]), ("bridge", [])])
def test_only_your_own_network_is_named(
    network: str, warned: list[bool], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "05-cilium.conflist").touch()
    monkeypatch.setattr(facts, "NETWORK_DIRECTORY", str(tmp_path))
    action = Mock(on_host=lambda *_call: {"changed": True}, call=lambda _variables, function: [function()])
    action._task.args, action._templar.template = {}, str
    assert ActionModule.answer(action, {"plainkube_network": network}) == {"changed": True}
    said = [call.args[0] for call in action._display.warning.call_args_list]
    assert ["05-cilium.conflist" in text and "reboot" in text for text in said] == warned
