# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

import multiprocessing
import time
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import facts_cache

# These tests fork, as Ansible does, and a worker of pytest-xdist has a second thread.
pytestmark = pytest.mark.filterwarnings("ignore:This process .* is multi-threaded")


def test_workers_share_what_the_first_one_makes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(facts_cache.C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    log = tmp_path / "log"

    def make() -> list[str]:
        time.sleep(0.1)
        with log.open("a") as stream:
            stream.write("made\n")
        return ["order"]

    def work() -> None:
        assert facts_cache.made_once("of nodes", make) == ["order"]

    workers = [multiprocessing.get_context("fork").Process(target=work) for _number in range(3)]
    for worker in workers:
        worker.start()
    for worker in workers:
        worker.join()
    assert [worker.exitcode for worker in workers] == [0, 0, 0]
    assert log.read_text() == "made\n"
    assert facts_cache.made_once("of etcd hosts", lambda: ["another"]) == ["another"]
