# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Plan, Unit, Wanted
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.component_change import (
    ComponentChange,
    Subject,
)


@pytest.mark.parametrize(("unfinished", "pending"), [([], False), (["kubelet"], False), (["proxy"], True)])
def test_a_change_that_was_cut_off_is_ended_though_nothing_differs(
    tmp_path: Path, unfinished: list[str], pending: bool
) -> None:
    """Otherwise the host would roll it back at its next boot."""
    record: dict[str, list[Any]] = {"artifacts": [], "files": [], "units": [], "replaces": []}
    about = Subject("proxy", "alpha", str(tmp_path), check_mode=False)
    change = ComponentChange(record, [], {"machine": "x86_64", "unfinished": unfinished}, about)
    assert not change.changed
    assert change.pending is pending


@pytest.mark.parametrize(
    ("action", "replaces", "unfinished", "changed"),
    [
        ("none", [], [], False),
        ("start", [], [], True),
        ("none", [{"path": "/etc/old", "unit": "old.service"}], [], True),
        ("none", [], ["proxy"], True),
    ],
)
def test_a_start_that_systemd_has_made_meanwhile_is_no_change(tmp_path, action, replaces, unfinished, changed):
    record = {"artifacts": [], "files": [], "units": [], "replaces": replaces}
    facts = {"machine": "x86_64", "unfinished": unfinished, "replaces": {"/etc/old": True}}
    change = ComponentChange(record, [], facts, Subject("proxy", "alpha", str(tmp_path), check_mode=False))
    change.plans = [Plan(Wanted("proxy.service"), Unit(), "start")]
    assert change.took_effect([Plan(Wanted("proxy.service"), Unit(), action).result()]) is changed
