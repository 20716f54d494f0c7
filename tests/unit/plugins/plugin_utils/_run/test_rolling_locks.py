# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import multiprocessing
import os
import signal
import time
from contextlib import ExitStack
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rolling_locks import (
    RollingLockError,
    parallel_rolling_lock,
    rolling_lock,
)

# Fork, as Ansible does for its workers.

# These tests fork, as Ansible does, and a worker of pytest-xdist has a second thread.
pytestmark = pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")
CONTEXT = multiprocessing.get_context("fork")


def take(folder: Path, host: str, fate: str, roll: str = "task") -> None:
    """Simulate a worker: log the start and end of its turn, and succeed, fail or die according to fate."""
    try:
        with rolling_lock(str(folder), "etcd", roll, host), open(folder / "log", "a") as log:
            # This fails if another worker is in its turn at the same time.
            os.close(os.open(folder / "inside", os.O_CREAT | os.O_EXCL))
            print("in", host, file=log, flush=True)
            # Long enough for other workers to enter if the lock is broken.
            time.sleep(0.02)
            if fate == "killed":
                (folder / "inside").unlink()
                os.kill(os.getpid(), signal.SIGKILL)
            if fate == "fails":
                (folder / "inside").unlink()
                raise RuntimeError("no quorum\nand more")
            (folder / "inside").unlink()
    except RollingLockError as error:
        with open(folder / "log", "a") as log:
            print("refused", host, error, file=log)
    except RuntimeError:
        pass


def run(folder: Path, hosts: dict[str, str]) -> list[str]:
    workers = [CONTEXT.Process(target=take, args=(folder, host, fate)) for host, fate in hosts.items()]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join(20)
        assert worker.exitcode in (0, -signal.SIGKILL)
    return (folder / "log").read_text().splitlines()


def test_never_two_at_once(tmp_path: Path) -> None:
    log = run(tmp_path, {f"n{number}": "ready" for number in range(12)})
    assert sorted(log) == sorted(f"in n{number}" for number in range(12))


@pytest.mark.parametrize(("fate", "told"), [("fails", "no quorum."), ("killed", "it was interrupted.")])
def test_a_turn_that_goes_wrong_stops_the_others(tmp_path: Path, fate: str, told: str) -> None:
    run(tmp_path, {"n1": fate})
    log = run(tmp_path, {"n2": "ready", "n3": "ready"})[1:]
    assert len(log) == 2
    assert all(line.startswith("refused") and "because it failed on n1: " + told in line for line in log)


def test_only_the_same_task_is_stopped_and_the_host_itself_may_try_again(tmp_path: Path) -> None:
    run(tmp_path, {"n1": "fails"})
    with rolling_lock(str(tmp_path), "etcd", "the task that repairs", "n2"):
        pass
    with rolling_lock(str(tmp_path), "etcd", "task", "n1"):
        pass
    with rolling_lock(str(tmp_path), "etcd", "task", "n2"):
        pass


def test_locks_do_not_know_each_other(tmp_path: Path) -> None:
    with rolling_lock(str(tmp_path), "etcd", "task", "n1"), rolling_lock(str(tmp_path), "../api server", "task", "n1"):
        assert {path.parent for path in tmp_path.iterdir()} == {tmp_path}


def grow(folder: Path, host: str, fate: str) -> None:
    """Simulate a worker that uses parallel_rolling_lock, and log the start and end of its turn."""
    try:
        with parallel_rolling_lock(str(folder), "nodes", "task", host, 3):
            with open(folder / "log", "a") as log:
                print("in", host, file=log, flush=True)
            time.sleep(0.3)
            if fate == "killed":
                os.kill(os.getpid(), signal.SIGKILL)
            if fate == "fails":
                raise RuntimeError("no kubelet\nand more")
            with open(folder / "log", "a") as log:
                print("out", host, file=log, flush=True)
    except RollingLockError as error:
        with open(folder / "log", "a") as log:
            print("refused", host, error, file=log)
    except RuntimeError:
        pass


def run_growing(folder: Path, hosts: dict[str, str]) -> list[str]:
    workers = [CONTEXT.Process(target=grow, args=(folder, host, fate)) for host, fate in hosts.items()]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join(30)
        assert worker.exitcode in (0, -signal.SIGKILL)
    return (folder / "log").read_text().splitlines()


def test_one_host_goes_first_and_more_follow(tmp_path: Path) -> None:
    inside, together = 0, []
    for line in run_growing(tmp_path, {f"n{number}": "ready" for number in range(8)}):
        inside += 1 if line.startswith("in") else -1
        together.append(inside)
    # The first host runs alone. So does the second, because only one host has succeeded by then.
    assert together[:3] == [1, 0, 1]
    assert max(together) in (2, 3)
    assert together[-1] == 0


@pytest.mark.parametrize(("fate", "told"), [("fails", "no kubelet."), ("killed", "it was interrupted.")])
def test_when_the_first_host_fails_no_other_begins(tmp_path: Path, fate: str, told: str) -> None:
    run_growing(tmp_path, {"n1": fate})
    log = run_growing(tmp_path, {"n2": "ready", "n3": "ready"})[1:]
    assert len(log) == 2
    assert all(line.startswith("refused") and f"because it failed on n1: {told}" in line for line in log)


class Waits(Exception):
    """A host has begun to wait for its turn."""


def how_many_begin(folder: Path, most: int) -> int:
    """Let hosts begin until one has to wait. Then let them succeed, and return their number."""
    with ExitStack() as running:
        for number in range(10):
            try:
                running.enter_context(parallel_rolling_lock(str(folder), "nodes", "task", f"n{number}", most))
            except Waits:
                return number
    raise AssertionError("no host had to wait")


def test_batches_double_up_to_their_limit(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(time, "sleep", Mock(side_effect=Waits))
    assert [how_many_begin(tmp_path, 5) for _batch in range(6)] == [1, 1, 2, 4, 5, 5]


@pytest.mark.parametrize(("fate", "told"), [("fails", "no kubelet."), ("killed", "it was interrupted.")])
def test_a_refused_host_names_the_one_that_failed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, fate: str, told: str
) -> None:
    run_growing(tmp_path, {"n1": fate})
    monkeypatch.setattr(time, "sleep", Mock(side_effect=Waits))
    with pytest.raises(RollingLockError, match=f"because it failed on n1: {told}"):
        how_many_begin(tmp_path, 5)


def test_a_controller_without_proc_waits_for_a_running_host(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    exists = Path.exists
    monkeypatch.setattr(Path, "exists", lambda path: not path.is_relative_to("/proc") and exists(path))
    monkeypatch.setattr(time, "sleep", Mock(side_effect=Waits))
    assert how_many_begin(tmp_path, 5) == 1
