# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Waiting ends at its time limit, and always tries once."""

from __future__ import annotations

import time

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts, wait_for


@pytest.fixture
def clock(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.append(now.pop() + seconds))
    return now


def test_the_last_attempt_is_at_the_limit(clock):
    assert [(clock[0], last) for last in attempts(5, 2)] == [(0, False), (2, False), (4, False), (5, True)]
    assert list(attempts(0, 2)) == [True]


def test_waiting_returns_what_is_still_missing(clock):
    assert (wait_for(lambda: "a" if clock[0] < 3 else "", 5, 2), clock[0]) == ("", 4)
    assert (wait_for(lambda: "b", 5, 2), clock[0]) == ("b", 9)


def test_a_question_that_outlasts_the_limit_is_not_repeated(clock):
    assert (wait_for(lambda: time.sleep(7) or "a", 5, 2), clock[0]) == ("a", 7)


def test_a_wait_that_must_end_at_once_keeps_its_pause(clock):
    wait_for(lambda: clock[0] < 200, 300, 0.5, longest=0.5)
    assert clock[0] == 200


def test_a_long_wait_asks_less_often(clock):
    times = [clock[0] for _last in attempts(300, 0.5)]
    assert times[:21] == [number / 2 for number in range(21)]
    assert (len(times) < 110, times[-2] - times[-3], times[-1]) == (True, pytest.approx(5), 300)
