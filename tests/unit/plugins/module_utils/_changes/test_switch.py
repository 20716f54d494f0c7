# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The systemctl calls of a component change. test_rollback.py has its failures."""

from __future__ import annotations

import getpass
import grp
import os
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import transaction
from ansible_collections.plainkube.cluster.plugins.module_utils._host import units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import Clock, Unit

Change = Callable[..., list[str]]


@pytest.fixture
def change(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Change:
    """A change that writes one file and starts backup.timer. It returns the systemctl calls."""
    said: list[str] = []
    units = {"backup.timer": Unit(load="loaded", unit_file="enabled")}
    monkeypatch.setattr(units_io, "show", lambda names: {name: units[name] for name in names})
    monkeypatch.setattr(units_io, "clock", lambda: Clock(0, 0))
    monkeypatch.setattr(units_io, "journal", lambda unit: [])
    monkeypatch.setattr(units_io, "daemon_reload", lambda: said.append("daemon-reload"))
    monkeypatch.setattr(units_io, "systemctl", lambda verb, names, timeout=0, wait=True: said.append(verb))
    monkeypatch.setattr(transaction, "OWN_FILES", f"{tmp_path}/units/")
    (tmp_path / "units").mkdir()

    def run(file: str, **more: Any) -> list[str]:
        item = {
            "path": str(tmp_path / file),
            "state": "file",
            "content": "new",
            "mode": "0644",
            "owner": getpass.getuser(),
            "group": grp.getgrgid(os.getgid()).gr_name,
        }
        lists: dict[str, Any] = {name: [] for name in ("inputs", "ready", "before_start", "before_restart", "defer")}
        unit = {"name": "backup.timer", "state": "started", "enabled": None, "reload": False, **lists}
        order: dict[str, Any] = {"component": "backup", "files": [item], "units": [unit], "links": {}, "interrupts": {}}
        order |= {"certificates": [], "attributes": [], "definitions": {}, "deadline": 0, "wait": False, **more}
        order["run"] = None
        transaction.Switch(order).run()
        return said

    return run


@pytest.mark.parametrize(
    ("file", "told"),
    [
        ("units/backup@.service", ["daemon-reload", "start"]),
        # systemd itself reports when this unit needs a daemon-reload.
        ("units/backup.timer", ["start"]),
        ("backup.conf", ["start"]),
    ],
)
def test_systemd_reads_the_changed_service_of_a_timer(change: Change, file: str, told: list[str]) -> None:
    assert change(file) == told


def test_only_a_change_that_waits_needs_the_unit_to_be_ready(change: Change) -> None:
    assert change("backup.conf", wait=False) == ["start"]
    with pytest.raises(transaction.SwitchError, match=r"^backup\.timer did not become ready"):
        change("other.conf", wait=True)
