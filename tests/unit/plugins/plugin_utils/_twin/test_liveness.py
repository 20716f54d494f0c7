# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the backups say about a cluster whose API is silent."""

from datetime import datetime

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import liveness
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.record import Record


def at(time):
    return time and f"2027-01-01T{time}:00Z"


@pytest.mark.parametrize(
    ("answered", "newest", "may_run", "words"),
    [
        ("10:50", "11:55", False, "no longer answers at https://192.0.2.1:6443, and its last backup is 5 min"),
        ("09:50", "11:55", True, "its backups have gone on"),
        ("", "11:00", True, "has never answered"),
        ("", "10:00", False, "its last backup is"),
        ("08:00", "", False, "cannot be read: it is gone."),
        ("", "", True, "cannot be read: it is gone."),
    ],
)
def test_silence_only_counts_if_the_api_has_answered_until_the_last_backup(answered, newest, may_run, words):
    known = Record(of="production", time=at("08:00"), servers="https://192.0.2.1:6443", answered=at(answered))
    found = liveness.of_backups(known, at(newest), "" if newest else "it is gone", datetime.fromisoformat(at("12:00")))
    assert found.may_run == may_run
    assert words in found.words
