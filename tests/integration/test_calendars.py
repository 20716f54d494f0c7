# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The validation of schedules agrees with systemd."""

from __future__ import annotations

import subprocess

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import condition
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.calendars import is_calendar

SCHEDULES = """
hourly|Daily|weekly UTC|semi-annually|@1900000000|Sun|mon..fri 8:00|Sat,Sunday *-*-* 02:00:00|Mon-Wed,Fri 12:00 utc
*:0/15|*:*|*:*:0/30|00/6:00|8..18/2:00,30|*-*-01|01,07-01 03:00|*-02~03|Mon *-05~07/1|2030-01-01 00:00:00.5|Wed, 17:48
0 * * * *|*/15 * * * *|@hourly|every day|daily 02:00|2am|1h|15|24:00|12:60|*-13-01|*-*-32|*:*/15|*:0/0|02:00 Sun
Mon Tue|UTC|
"""


def test_a_schedule_is_accepted_if_systemd_accepts_it() -> None:
    schedules = SCHEDULES.strip().replace("\n", "|").split("|")
    theirs = {
        text: subprocess.run(["systemd-analyze", "calendar", text], capture_output=True, check=False).returncode == 0
        for text in schedules
    }
    assert {text: is_calendar(text) for text in schedules} == theirs
    assert set(theirs.values()) == {True, False}


@pytest.mark.parametrize("zone", ["UTC", "Asia/Tokyo"])
@pytest.mark.parametrize(
    ("calendar", "hours", "is_old"), [("hourly", 4, True), ("daily", 40, False), ("daily", 73, True)]
)
def test_a_backup_is_old_after_three_runs_of_its_timer(calendar, hours, is_old, zone, monkeypatch):
    monkeypatch.setenv("TZ", zone)
    now = 1_800_000_000
    assert bool(condition.fault(Record(now, now - hours * 3600, ok=True), calendar, 3, now)) == is_old
