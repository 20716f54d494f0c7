# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A run asks a publisher once, however many hosts it has."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible import constants as C
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ArtifactsError
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import Artifact
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.proxies import NONE
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import artifact_supply

SUM = "a" * 64


def test_hosts_share_an_answer_and_a_later_task_tries_again_after_a_failure(
    web: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(artifact_supply.time, "time", lambda: now)
    places = {"file": "tool", "url": f"{web.url}/tool", "published": f"{web.url}/sums", "members_in": "", "links": ""}
    tool = Artifact(name="tool", version="1", arch="amd64", kind="file", sha256="", members=("tool",), **places)

    def sums() -> list[str]:
        where = {"source": "upstream", "folder": "", "proxy": NONE, "pins": None}
        return list(artifact_supply.supplies(where, [{"install": True}], [tool])[0]["sums"])

    now = 1000
    for _host in range(3):
        with pytest.raises(ArtifactsError, match=r"cannot get its checksum: .* 404"):
            sums()
    assert len(web.asked) == 1
    web.files["/sums"], now = SUM.encode(), 1005
    assert [sums() for _host in range(3)] == [[SUM]] * 3
    assert len(web.asked) == 2
