# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The health check warns about a running member whose disk is slow or whose database is nearly full."""

from __future__ import annotations

import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.health import report
from etcd_servers import V3_4, V3_7, EtcdServers, Member, cluster, wait_until


def look(member: Member, seconds: int = 0) -> dict[str, Any]:
    """Return the result of a health task for a member's metrics."""
    definition = {"type": "etcd_figures", "endpoint": member.endpoint, "member": "node-1", "seconds": seconds}
    return report({"figures": definition}, 0, check_mode=False)


def warnings_of(answer: dict[str, Any]) -> list[str]:
    """Return the check's warnings and assert that they also appear as task warnings."""
    texts: list[str] = answer["results"][0]["warnings"]
    assert answer["warnings"] == texts
    return texts


@contextmanager
def slow_disk(member: Member, milliseconds: int) -> Iterator[None]:
    """Delay every fdatasync of a running member by the given time."""
    assert member.process
    delay = f"inject=fdatasync:delay_exit={milliseconds * 1000}"
    command = ["strace", "-f", "-p", str(member.process.pid), "-e", "trace=fdatasync", "-e", delay, "-o", "/dev/null"]
    tracer = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
    try:
        assert tracer.stderr and "attached" in tracer.stderr.readline()
        yield
    finally:
        tracer.terminate()
        tracer.wait(20)


@contextmanager
def writes(servers: EtcdServers) -> Iterator[None]:
    """Write continuously for the duration of the block."""
    over = threading.Event()

    def write() -> None:
        while not over.is_set():
            servers.put("key", "value")

    writer = threading.Thread(target=write)
    writer.start()
    try:
        yield
    finally:
        over.set()
        writer.join()


@pytest.mark.parametrize("version", [V3_4, V3_7])
def test_a_disk_that_gets_slow_is_named_within_seconds(version: str, tmp_path: Path) -> None:
    with cluster(version, members=1, folder=tmp_path) as servers:
        member = servers.member(0)
        with slow_disk(member, 60), writes(servers):
            answer = look(member, seconds=5)
    assert answer["healthy"], answer
    (log,) = [text for text in warnings_of(answer) if "write-ahead log" in text]
    assert log.startswith("etcd member node-1: ") and "the limit is 10 ms" in log


def test_a_database_that_is_nearly_full_is_named_before_it_refuses_writes(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path, quota_backend_bytes=8_000_000) as servers:
        member = servers.member(0)
        for number in range(66):
            servers.put(f"key{number}", "x" * 100_000)

        def full() -> list[str]:
            return [text for text in warnings_of(look(member)) if "the database uses" in text]

        (text,) = wait_until(full, "the size has grown")
        servers.put("still", "writable")
    assert "of 8 MiB" in text


def test_a_member_that_does_not_answer_fails_the_check(tmp_path: Path) -> None:
    with cluster(V3_7, members=1, folder=tmp_path) as servers:
        member = servers.member(0)
        member.kill()
        answer = look(member)
    assert answer["failed"] and "connection refused" in answer["msg"]
