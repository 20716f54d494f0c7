# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import threading

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.run_lock import (
    PLACE_VARIABLE,
    SupersededError,
    acquire,
    holding,
    read_lock,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.this_run import (
    identity,
    note_acquired,
    note_holder,
)


@pytest.fixture
def on(monkeypatch, tmp_path):
    """Selects a host, and returns the folder of a run."""

    def select(host, run=""):
        monkeypatch.setenv(PLACE_VARIABLE, str(tmp_path / f"claim-{host}"))
        (tmp_path / run).mkdir(exist_ok=True)
        return str(tmp_path / run)

    return select


def step(on, run, host, **variables):
    folder = on(host, run)
    acquire(identity(folder, host, variables))
    note_acquired(folder, host)
    return identity(folder, host, variables)["id"]


def read(on, run, *hosts):
    for host in hosts:
        note_holder(on(host, run), host, read_lock())


def test_the_latest_run_goes_on_and_the_one_before_stops(on):
    step(on, "first", "n1")
    step(on, "first", "n1")
    step(on, "second", "n1", awx_job_id="7", awx_user_name="alice")
    with pytest.raises(SupersededError, match="alice, by job 7 of AWX, has started another run"):
        step(on, "first", "n1")
    step(on, "second", "n1")


def test_all_hosts_agree_which_run_is_later(on):
    read(on, "first", "n1", "n2")
    step(on, "first", "n1")
    read(on, "second", "n1", "n2")
    step(on, "second", "n2")
    with pytest.raises(SupersededError):
        step(on, "first", "n2")
    step(on, "second", "n1")


def test_a_run_that_reads_the_claims_again_begins_anew(on):
    step(on, "first", "n1")
    step(on, "second", "n1")
    read(on, "first", "n1")
    assert step(on, "first", "n1") == read_lock()["id"]


def test_a_later_run_waits_for_an_interruption(on):
    later = threading.Thread(target=acquire, args=({"id": "later", "who": "you", "begins": True, "number": 0},))
    first = step(on, "first", "n1")
    with holding(first):
        later.start()
        later.join(0.2)
        assert read_lock()["id"] == first
    later.join()
    with pytest.raises(SupersededError, match=r"^you has started"), holding(first):
        pytest.fail("the earlier run went on")


@pytest.mark.parametrize("left", ["", '{"id": "a', '{"id": "of an earlier release", "who": "you"}'])
def test_what_a_kill_or_an_earlier_release_leaves_keeps_nobody_away(on, tmp_path, left):
    (tmp_path / "claim-n1").write_text(left)
    read(on, "first", "n1")
    assert step(on, "first", "n1") == read_lock()["id"]
