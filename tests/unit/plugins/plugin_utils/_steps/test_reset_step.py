# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A reset names what stays of the user's own pod network."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host import facts
from ansible_collections.plainkube.cluster.plugins.module_utils._reset import removals
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import reset


@pytest.mark.parametrize(("network", "warned"), [("none", [True]), ("bridge", [])])
def test_only_your_own_network_is_named(
    network: str, warned: list[bool], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "05-cilium.conflist").touch()
    monkeypatch.setattr(facts, "NETWORK_DIRECTORY", str(tmp_path))
    monkeypatch.setattr(removals, "remove_all", lambda *_arguments: {"changed": True})
    result = reset.run(Mock(call=lambda function: [function()]), claim="", network=network)
    assert result["changed"]
    assert ["05-cilium.conflist" in text and "reboot" in text for text in result.get("warnings", ())] == warned
