# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import health


@pytest.fixture
def definitions(tmp_path: Path) -> dict[str, Any]:
    (tmp_path / "there").touch()
    return {
        "good": {"type": "file", "path": str(tmp_path / "there")},
        "bad": {"type": "file", "path": str(tmp_path / "none"), "unit": "etcd", "hint": "make it"},
        "worse": {"type": "command", "argv": ["/nonexistent"], "unit": "etcd.service"},
    }


@pytest.fixture(autouse=True)
def journal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(health, "journal", lambda unit: [f"last words of {unit}"])


def test_healthy(definitions: dict[str, Any]) -> None:
    answer = health.report({"good": definitions["good"]}, 0, check_mode=False)
    assert (answer["changed"], answer["healthy"], answer["failures"]) == (False, True, [])
    assert [result["name"] for result in answer["results"]] == ["good"]


def test_every_failure_is_told_and_each_journal_once(definitions: dict[str, Any]) -> None:
    answer = health.report(definitions, 0, check_mode=False)
    assert answer["failed"] is True
    assert answer["msg"].startswith("2 checks did not pass within 0 s\n")
    assert "bad: expected that " in answer["msg"]
    assert "  what to do: make it\nworse: expected that '/nonexistent' succeeds\n" in answer["msg"]
    assert answer["msg"].count("last words of etcd.service") == 1
    assert [failure["journal"] for failure in answer["failures"]] == [["last words of etcd.service"]] * 2


def test_check_mode_reports_and_does_not_fail(definitions: dict[str, Any]) -> None:
    answer = health.report({"bad": definitions["bad"]}, 60, check_mode=True)
    assert "failed" not in answer
    assert (answer["healthy"], [failure["name"] for failure in answer["failures"]]) == (False, ["bad"])
