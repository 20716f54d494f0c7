# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How the etcd checks evaluate a member list. tests/integration/etcd/test_gates.py uses real members."""

from __future__ import annotations

import time
from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.etcd import (
    attempt_etcd_agreement,
    attempt_etcd_leads,
    attempt_etcd_members,
    attempt_etcd_metrics,
    connection_of,
    judge_all,
    judge_restart,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.results import Result
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import client as etcd_client
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd import cluster_io as etcd_cluster_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.client import Connection
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import Hash, View
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.metrics import (
    DISK_LIMITS,
    LEADER_CHANGES,
    QUOTA,
    SIZE,
    STARTED,
    USED,
)
from etcd_views import cluster, seen

THREE = [f"http://c{number}" for number in (1, 2, 3)]


@pytest.mark.parametrize(
    ("view", "restart", "every"),
    [
        (cluster(3), "", ""),
        (cluster(3, down=1), "only 1 of the other 2", "m3 (3) is not healthy"),
        # The inventory has three of five members: all three are healthy, and none of them may be stopped.
        (cluster(5, down=2), "only 2 of the other 4", "m4 (4), m5 (5) is down and not in the inventory"),
        # etcd could tolerate another failure, but a permanently lost member must be removed first.
        (cluster(4, down=1), "only 2 of the other 3", "m4 (4) is down and not in the inventory"),
        (cluster(6, down=1), "m6 (6) is down and not in the inventory", "m6 (6) is down and not in the inventory"),
        (cluster(5), "", ""),
        (cluster(3, learners=1), "", "m4 (4) is not healthy"),
    ],
)
def test_etcds_own_list_decides_and_not_the_inventory(view: View, restart: str, every: str) -> None:
    learners = tuple(replace(one, healthy=False) if one.learner else one for one in view.members)
    view = replace(view, members=learners)
    gone = len(view.voters) > 3 and view.healthy_voters < len(view.voters)
    for (fault, advice), words in (
        (judge_restart(view, THREE[0], THREE), restart),
        (judge_all(view, THREE), every),
    ):
        assert fault.startswith(words) and bool(fault) is bool(words)
        assert ("etcdctl member remove" in advice) is gone


def test_who_is_not_on_the_list_is_named() -> None:
    view = View((seen(1), seen(2)))
    assert judge_restart(view, THREE[2], THREE)[0] == "etcd's member list has no member at http://c3"
    assert judge_all(view, THREE) == (
        "etcd's member list has no member at http://c3",
        "add it with plainkube.cluster.replace_etcd_member",
    )


def test_a_definition_names_its_endpoints_as_people_write_them() -> None:
    one = connection_of({"type": "etcd_leads", "endpoint": "https://a:1/", "ca": "/ca"})
    assert (one.endpoints, one.ca_cert, one.client_cert, one.timeout) == (("https://a:1",), "/ca", None, 3.0)
    two = {"endpoints": ["https://a:1/", "https://b:1"], "certificate": "/c", "key": "/k", "timeout": 7}
    assert connection_of(two).endpoints == ("https://a:1", "https://b:1")
    assert (connection_of(two).client_cert, connection_of(two).client_key, connection_of(two).timeout) == (
        "/c", "/k", 7.0,
    )  # fmt: skip


class Surveys:
    """Replaces the survey of real members and records its arguments."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, view: View | None) -> None:
        self.view = view
        self.asked: list[tuple[tuple[str, ...], bool]] = []
        monkeypatch.setattr(etcd_cluster_io, "survey", self)

    def __call__(self, connection: Connection, hashes: bool = True) -> View:
        self.asked.append((connection.endpoints, hashes))
        if self.view is None:
            raise EtcdError("no etcd endpoint answers")
        return self.view


@pytest.mark.parametrize(
    ("view", "every", "others_safe"),
    [
        (cluster(3), True, True),
        (cluster(3, down=1), False, False),
        (cluster(5, down=1), False, True),
        (None, False, False),
    ],
)
def test_silence_and_ill_members_close_the_gate(
    monkeypatch: pytest.MonkeyPatch, view: View | None, every: bool, others_safe: bool
) -> None:
    surveys = Surveys(monkeypatch, view)
    endpoints = [f"http://c{number}" for number in range(1, 6)][: len(view.members) if view else 3]
    definition = {"endpoints": endpoints, "own": "http://c1/"}
    plain = attempt_etcd_members(definition)
    gate = attempt_etcd_members({**definition, "expect_healthy": "others_safe"})
    assert (plain.ok, gate.ok) == (every, others_safe)
    # Before a restart the members' data is compared too.
    assert surveys.asked == [(tuple(endpoints), False), (tuple(endpoints), True)]
    assert gate.expected == "etcd stays available while http://c1 restarts"
    assert plain.expected == "all etcd members are healthy"
    if view is None:
        assert gate.seen == plain.seen == "no etcd endpoint answers"
    else:
        assert "m1 (1) healthy" in plain.seen and "m1 (1) healthy" in gate.seen
        assert ("(5) down" in plain.seen) is (len(view.members) == 5)


def test_a_check_tells_what_is_wrong_and_then_how_each_member_is(monkeypatch: pytest.MonkeyPatch) -> None:
    Surveys(monkeypatch, cluster(2))
    assert attempt_etcd_members({"endpoints": THREE[:2]}).seen == "m1 (1) healthy; m2 (2) healthy"
    Surveys(monkeypatch, cluster(2, down=1))
    assert attempt_etcd_members({"endpoints": THREE[:2]}).seen == (
        "m2 (2) is not healthy (m1 (1) healthy; m2 (2) down)"
    )


def test_a_lost_host_closes_the_gate_with_the_way_to_open_it(monkeypatch: pytest.MonkeyPatch) -> None:
    Surveys(monkeypatch, cluster(5, down=2))
    gate = attempt_etcd_members({"endpoints": THREE, "own": THREE[0], "expect_healthy": "others_safe"})
    assert not gate.ok and gate.advice.endswith("etcdctl member remove 4; etcdctl member remove 5")


def test_members_agree_only_if_all_with_a_vote_told_the_same_hash(monkeypatch: pytest.MonkeyPatch) -> None:
    whole = cluster(3)
    silent = replace(whole, members=(*whole.members[:2], replace(whole.members[2], hash=None)))
    other = replace(whole, members=(*whole.members[:2], replace(whole.members[2], hash=Hash(1, 50, 10))))
    for view, ok, words in (
        (whole, True, "identical at revision 50"),
        (cluster(3, learners=1), True, "identical at revision 50"),
        (silent, False, "only m1 (1), m2 (2) returned a hash"),
        (other, False, "m3 is damaged"),
        (cluster(3, down=3), False, "no quorum"),
        (replace(whole, members=tuple(replace(one, hash=None) for one in whole.members)), False, "no member returned"),
        (None, False, "no etcd endpoint answers"),
    ):
        Surveys(monkeypatch, view)
        result = attempt_etcd_agreement({"endpoints": THREE})
        assert result.ok is ok and words in result.seen
        assert result.expected == "all etcd members have the same data"


@pytest.mark.parametrize(("leader", "told"), [(1, "it is the leader"), (2, "another member is the leader")])
def test_only_the_leader_leads(monkeypatch: pytest.MonkeyPatch, leader: int, told: str) -> None:
    status = seen(1, leader_id=leader).status
    monkeypatch.setattr(etcd_cluster_io.MemberApi, "status", lambda api: status)
    result = attempt_etcd_leads({"endpoint": "http://c1"})
    assert result == Result(leader == 1, told, "http://c1 is the leader")


def test_a_member_that_does_not_answer_does_not_lead(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(api: etcd_cluster_io.MemberApi) -> None:
        raise EtcdError(f"{api.endpoint}: connection refused")

    monkeypatch.setattr(etcd_cluster_io.MemberApi, "status", refuse)
    result = attempt_etcd_leads({"endpoint": "http://c1"})
    assert result == Result(False, "http://c1: connection refused", "http://c1 is the leader")


# --- Metrics ----------------------------------------------------------------------------------------------------------


def metrics(fast: int, slow: int, started: int = 1000) -> bytes:
    """Return the metrics of a member whose disk completed this many writes within 1 ms and within 32 ms."""
    counts = {"0.001": fast, "0.032": fast + slow, "+Inf": fast + slow}
    lines = [f'{name}_bucket{{le="{bound}"}} {count}' for name in DISK_LIMITS for bound, count in counts.items()]
    lines += [f"{LEADER_CHANGES} 1", f"{SIZE} 1e6", f"{USED} 1e6", f"{QUOTA} 1e9", f"{STARTED} {started}"]
    # Request data that etcd echoes may not be valid UTF-8.
    return b"# \xff\n" + "\n".join(lines).encode()


@pytest.fixture
def pages(monkeypatch: pytest.MonkeyPatch) -> dict[int, bytes]:
    """Return the responses of http://c1/metrics, keyed by the second of the request. Sleeps take no time."""
    shown: dict[int, bytes] = {}
    now = [0.0]

    def get(connection: Connection, endpoint: str, path: str) -> tuple[int, None, bytes]:
        assert (connection.endpoints, endpoint, path) == (("http://c1",), "http://c1", "/metrics")
        page = shown.get(int(now[0]))
        if page is None:
            raise EtcdError("connection refused")
        return 200 if page else 503, None, page

    monkeypatch.setattr(etcd_client, "http_get", get)
    monkeypatch.setattr(time, "sleep", lambda seconds: now.append(now.pop() + seconds))
    return shown


FIGURES = {"endpoint": "http://c1", "member": "node-1"}
A_YEAR = 10**8


@pytest.mark.parametrize(
    ("first", "last", "words"),
    [
        (metrics(A_YEAR, 0), metrics(A_YEAR + 50, 0), ""),
        (metrics(A_YEAR, 0), metrics(A_YEAR, 50), "during the last 5 s"),
        (metrics(A_YEAR, 0), metrics(100, 100, started=1003), "99th percentile of"),
        # 10 of 65 writes since its restart were slow. The 50 before it do not count.
        (metrics(50, 0), metrics(55, 10, started=1003), ""),
    ],
)
def test_a_disk_that_is_slow_now_is_a_warning(pages: dict[int, bytes], first: bytes, last: bytes, words: str) -> None:
    pages.update({0: first, 5: last})
    result = attempt_etcd_metrics({**FIGURES, "seconds": 5})
    # This check must never fail a run.
    assert (result.ok, result.expected) == (True, "http://c1 returns the member's metrics")
    assert result.seen.startswith("99th percentiles: ") and "1 leader change;" in result.seen
    assert len(result.warnings) == (1 if words else 0)
    assert all(text.startswith("etcd member node-1: ") and words in text for text in result.warnings)


def test_without_a_pause_the_figures_since_the_start_count(pages: dict[int, bytes]) -> None:
    pages[0] = metrics(100, 100)
    assert len(attempt_etcd_metrics(FIGURES).warnings) == 1


def test_a_member_without_figures_fails_the_check(pages: dict[int, bytes]) -> None:
    expected = "http://c1 returns the member's metrics"
    assert attempt_etcd_metrics(FIGURES) == Result(False, "connection refused", expected)
    pages[0] = b""
    assert attempt_etcd_metrics(FIGURES) == Result(False, "/metrics answers 503", expected)
    pages[0] = b"404 page not found"
    assert attempt_etcd_metrics(FIGURES).seen.startswith("metrics missing: ")
