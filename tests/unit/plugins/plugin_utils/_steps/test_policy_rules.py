# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._reset import reset_io
from ansible_collections.plainkube.cluster.plugins.module_utils._reset.reset import ResetError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import policy_rules

SAVED = """\
*filter
:FORWARD ACCEPT [0:0]
:KUBE-FIREWALL - [0:0]
:KUBE-ROUTER-FORWARD - [0:0]
-A FORWARD -j KUBE-ROUTER-FORWARD
-A FORWARD -j KUBE-FIREWALL
COMMIT
"""


def outcome(monkeypatch: Any, saved: str, sets: list[str], fails: bool = False, check: bool = False) -> Any:
    """Return the step's result and the commands that it ran, with their input."""
    ran: list[tuple[str, str]] = []

    def run(argv: list[str], text: str | None = None) -> str:
        ran.append((" ".join(argv), text or ""))
        if fails:
            raise ResetError("iptables-restore: line 2 failed")
        return ""

    monkeypatch.setattr(reset_io, "packet_filters", lambda: {"iptables": saved, "ip6tables": ""})
    monkeypatch.setattr(reset_io, "ip_sets", lambda: sets)
    monkeypatch.setattr(reset_io, "run", run)
    return policy_rules.remove(Mock(call=lambda function: [function()], check_mode=check, diff=check)), ran


def test_rules_go_before_the_sets_that_they_name(monkeypatch: Any) -> None:
    answer, ran = outcome(monkeypatch, SAVED, ["mine", "KUBE-SRC-AB2"])
    assert answer["changed"]
    assert answer["removed"] == ["iptables KUBE-ROUTER-FORWARD", "ipset KUBE-SRC-AB2"]
    assert [command for command, _input in ran] == ["iptables-restore --noflush", "ipset destroy KUBE-SRC-AB2"]
    assert "-D FORWARD -j KUBE-ROUTER-FORWARD" in ran[0][1]
    assert "KUBE-FIREWALL" not in ran[0][1]


def test_check_mode_says_it_and_runs_nothing(monkeypatch: Any) -> None:
    answer, ran = outcome(monkeypatch, SAVED, [], check=True)
    assert answer["changed"] and ran == []
    assert answer["diff"]["before"] == "iptables KUBE-ROUTER-FORWARD\n"


def test_a_host_without_them_is_not_changed(monkeypatch: Any) -> None:
    answer, ran = outcome(monkeypatch, "*filter\n:KUBE-FIREWALL - [0:0]\nCOMMIT\n", ["mine"])
    assert (answer["changed"], answer["removed"], ran) == (False, [], [])


def test_what_iptables_says_is_passed_on(monkeypatch: Any) -> None:
    with pytest.raises(ResetError, match="line 2 failed"):
        outcome(monkeypatch, SAVED, [], fails=True)
