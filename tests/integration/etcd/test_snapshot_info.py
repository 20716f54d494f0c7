# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading snapshots, and comparing them."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest
from etcd_servers import V3_7, cluster
from run_module import run_module
from snapshot_runs import flip, snapshot


@pytest.fixture(scope="module")
def pair(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[str, str]]:
    """Two snapshots of one cluster, with keys added, removed and changed in between."""
    folder = tmp_path_factory.mktemp("pair")
    with cluster(V3_7, members=1, folder=folder) as servers:
        servers.fill(150)
        for key, value in (("/same", "1"), ("/changed", "1"), ("/removed", "1"), ("/again", "1")):
            servers.put(key, value)
        first = snapshot(servers, folder, name="first.db")["path"]
        servers.put("/changed", "2")
        servers.put("/again", "1")
        servers.put(b"/added\xff", "1")
        servers.delete("/removed")
        second = snapshot(servers, folder, name="second.db")["path"]
    yield first, second


def test_info_proves_and_tells_the_manifest(pair: tuple[str, str]) -> None:
    for check in (False, True):
        answer = run_module("etcd_snapshot_info", {"path": pair[0]}, check=check)
        assert not answer["changed"] and answer["exists"] and answer["sound"], answer
        assert answer["snapshot"]["key_count"] == 154
        assert answer["snapshot"]["sha256"] == answer["manifest"]["sha256"]
        assert "entries" not in answer


def test_info_reads_keys_and_prefixes(pair: tuple[str, str]) -> None:
    answer = run_module("etcd_snapshot_info", {"path": pair[1], "keys": ["/changed", "/removed"], "values": True})
    assert [(key["key"], key["value"], key["version"]) for key in answer["entries"]] == [("/changed", "2", 2)]
    assert answer["missing"] == ["/removed"]
    answer = run_module("etcd_snapshot_info", {"path": pair[1], "prefix": "/registry/pods/00014"})
    assert [key["key"] for key in answer["entries"]] == [f"/registry/pods/{number:06}" for number in range(140, 150)]
    assert all("value" not in key for key in answer["entries"])
    answer = run_module("etcd_snapshot_info", {"path": pair[1], "prefix": "/added", "values": True})
    assert answer["entries"][0]["key_base64"] == "L2FkZGVk/w==" and answer["entries"][0]["value_base64"] == "MQ=="


def test_info_compares(pair: tuple[str, str]) -> None:
    answer = run_module("etcd_snapshot_info", {"path": pair[1], "compare_with": pair[0]})
    assert answer["difference"] == {
        "added": ["/added\\xff"],
        "removed": ["/removed"],
        "changed": ["/changed"],
        "equal": False,
    }
    same = run_module("etcd_snapshot_info", {"path": pair[1], "compare_with": pair[1], "prefix": "/"})
    assert same["difference"]["equal"]


def test_info_of_nothing_and_of_damage(pair: tuple[str, str], tmp_path: Path) -> None:
    answer = run_module("etcd_snapshot_info", {"path": str(tmp_path / "none.db")})
    assert not answer.get("failed") and not answer["exists"] and not answer["sound"]
    damaged = tmp_path / "damaged.db"
    damaged.write_bytes(Path(pair[0]).read_bytes())
    flip(damaged, 20_000)
    answer = run_module("etcd_snapshot_info", {"path": str(damaged)})
    assert not answer.get("failed") and answer["exists"] and not answer["sound"] and "SHA-256" in answer["fault"]
    answer = run_module("etcd_snapshot_info", {"path": str(damaged), "prefix": "/"})
    assert answer["failed"] and "SHA-256" in answer["msg"]


def test_info_sees_a_manifest_of_another_file(pair: tuple[str, str], tmp_path: Path) -> None:
    (tmp_path / "a.db").write_bytes(Path(pair[0]).read_bytes())
    (tmp_path / "a.db.json").write_bytes(Path(pair[1] + ".json").read_bytes())
    answer = run_module("etcd_snapshot_info", {"path": str(tmp_path / "a.db")})
    assert not answer["sound"] and "the manifest records" in answer["fault"]
