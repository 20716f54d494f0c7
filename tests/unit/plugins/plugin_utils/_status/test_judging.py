# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the status says about reports of hosts, and that it fits on a screen."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.topology import topology
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import moment
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes.claims import Volume
from ansible_collections.plainkube.cluster.plugins.plugin_utils._status import judging, production, screen
from replayed_hosts import healthy_report

NOW = datetime(2027, 1, 8, tzinfo=UTC)
SECONDS, DAY = int(NOW.timestamp()), 86400
ADDRESS = "10.89.0.100"


def certificate(place, days, source="file", host="a"):
    return {
        **{"source": source, "host": host, "place": place, "problem": "", "sha256": place, "serial": "1"},
        **{"subject": place, "issuer": "ca", "dns_names": []},
        "not_before": moment(NOW + timedelta(days=days - 365)),
        "not_after": moment(NOW + timedelta(days=days)),
    }


class Case:
    """A healthy cluster, whose reports a test changes."""

    def __init__(self, workers=1):
        self.workers = [f"worker-{number}" for number in range(workers)]
        names = [*"abc", *self.workers]
        groups = {"etcd": [*"abc"], "control_plane": [*"abc"], "workers": names}
        self.topology = topology({name: {} for name in names}, groups, *groups)
        self.reports = {
            name: {
                **healthy_report(dict.fromkeys(("etcd", "control_plane"), name in "abc"), names),
                "addresses": {ADDRESS: "api"} if name in "abc" else {},
                "certificates": [certificate(f"/etc/{name}.crt", 300, host=name)],
            }
            for name in names
        }
        self.reports["a"] |= {"held": [ADDRESS], "rotation": [1, ""]}

    def silence(self, *hosts):
        for host in hosts:
            self.reports[host] = {"addresses": self.reports[host]["addresses"], "silent": "timed out"}

    def fail(self, host, check, seen="refused", advice=""):
        self.reports[host]["checks"]["failed"][check] = {"seen": seen, "next": advice}

    def judge(self, **more):
        state = judging.state_of(judging.Cluster(self.topology, self.reports, NOW, **more))
        self.lines = screen.lines({"cluster": "test", **state, "production_lacks": [*production.NEEDS]})
        self.text = " ".join(" ".join(self.lines).split())
        assert len(self.lines) <= screen.LINES
        assert all(problem["next"] for problem in state["problems"])
        assert state["well"] == ("is well" in self.lines[0])
        return state

    def subjects(self, **more):
        return [problem["subject"] for problem in self.judge(**more)["problems"]]


@pytest.fixture
def case():
    return Case()


def test_a_healthy_cluster_is_well_although_production_lacks_something(case):
    assert case.subjects() == []
    for words in ("1 may fail; leader a", f"api {ADDRESS}: a", "etcd 10 min ago", "in 300 d", "Unfinished nothing No"):
        assert words in case.text
    assert "unknown" not in case.text


def test_a_frozen_host_is_unknown_although_its_node_is_still_ready(case):
    case.silence("a")
    for host in "bc":
        case.reports[host]["etcd"] |= {"healthy": 2, "leader": "b"}
    state = case.judge()
    assert (state["nodes"]["unknown"], state["api"]["unknown"]) == (["a"], ["a"])
    assert state["addresses"][0]["holders"] is None
    assert [problem["subject"] for problem in state["problems"]] == ["hosts"]
    assert "none may fail; leader b" in case.text
    assert "remove_node -e host=a -e remove_node_lost=true" in case.text


def test_no_restore_is_proposed_for_members_that_only_the_controller_cannot_reach(case):
    case.silence("a", "b")
    assert case.subjects() == ["hosts"]
    assert "restore_etcd" not in case.text


def test_without_a_quorum_the_cache_of_an_api_server_does_not_count(case):
    case.silence("a", "b")
    case.reports["c"]["etcd"] |= {"healthy": 0, "leader": ""}
    for check in ("etcd-member", "kube-api", "node", "etcd-backup"):
        case.fail("c", check)
    state = case.judge()
    assert (state["nodes"], state["etcd"]["has_quorum"]) == (None, False)
    assert [problem["subject"] for problem in state["problems"]] == ["hosts", "quorum", "checks", "backups"]
    assert "etcd_restore_from_member=c" in case.text


def test_a_host_that_is_cut_off_does_not_speak_for_the_cluster(case):
    case.reports["a"]["etcd"] |= {"healthy": 0, "leader": ""}
    case.reports["a"]["nodes"] = {}
    case.fail("a", "kube-apiserver")
    state = case.judge()
    assert (state["etcd"]["has_quorum"], len(state["nodes"]["ready"]), state["api"]["not_ready"]) == (True, 4, ["a"])


def test_a_limit_that_leaves_the_quorum_unknown_is_not_well(case):
    case.reports = {"worker-0": case.reports["worker-0"]}
    assert case.subjects() == ["etcd"]
    assert "not asked: a, b, c" in case.text


@pytest.mark.parametrize("part", ["etcd", "nodes", "served_certificates", "certificates", "checks", "versions"])
def test_a_part_that_cannot_be_read_is_not_well(case, part):
    for host in "abc":
        del case.reports[host][part]
        case.reports[host]["unread"] = {part: "refused"}
    assert case.subjects()


def test_a_failed_backup_shows_beside_the_age_of_the_last_good_one(case):
    case.fail("b", "etcd-backup", "the last backup has failed: disk full", "run plainkube.cluster.backup_etcd")
    assert case.subjects() == ["backups"]
    assert "etcd 10 min ago, failing on b" in case.text
    assert "b: the last backup has failed: disk full Next: run plainkube.cluster.backup_etcd" in case.text


@pytest.mark.parametrize(
    ("version", "note", "advice"),
    [
        ("1.38.0", "", "upgrade_cluster -e plainkube_kubernetes_version=1.38.0"),
        ("1.37.4", "1.37.4", "upgrade_cluster -e plainkube_kubernetes_version=1.37.4"),
        ("1.37.3", "1.37.4", "upgrade_cluster -e plainkube_kubernetes_version=1.37.4"),
        ("1.37.4", "", "Next: run plainkube.cluster.site"),
    ],
)
def test_an_interrupted_upgrade_names_the_command_that_finishes_it(case, version, note, advice):
    case.reports["a"]["versions"]["versions"]["kubernetes"] = version
    case.reports["a"]["versions"]["_patch_upgrade"] = note
    assert case.subjects() == ["unfinished"]
    assert advice in case.text


def test_other_unfinished_work(case):
    case.reports["b"] |= {"rotation": [2, "issue"], "open_restore": "Run restore_etcd again."}
    case.reports["a"]["nodes"]["c"] = {"fault": "", "cordoned": True, "drained_for": "maintenance"}
    assert case.subjects() == ["unfinished"] * 3
    assert all(name in case.text for name in ("rotate_keys", "restore_etcd", "maintain_hosts", "cordoned: c"))


def test_a_cordon_of_the_user_is_no_problem_but_a_node_that_is_missing_or_not_ready_is(case):
    nodes = case.reports["a"]["nodes"]
    nodes["c"] = {**nodes["c"], "cordoned": True}
    assert case.subjects() == []
    del nodes["worker-0"]
    assert case.subjects() == ["nodes"]


@pytest.mark.parametrize(("holders", "words"), [("", "no host holds"), ("ab", "a, b: several hosts hold")])
def test_an_address_needs_exactly_one_holder(case, holders, words):
    for host in "abc":
        case.reports[host]["held"] = [ADDRESS] * (host in holders)
    assert case.subjects() == ["addresses"]
    assert words in case.text


def test_each_expiring_certificate_has_its_own_remedy(case):
    case.reports["b"]["certificates"] += [certificate("/etc/etcd/pki/peer.crt", 5, host="b")]
    case.reports["a"]["served_certificates"] = [certificate("Secret shop/tls", 2, "api", "")]
    own, served = case.judge()["problems"]
    assert (own["hosts"], "cluster.site" in own["next"], "issuer" in served["next"]) == (["b"], True, True)
    assert "in 2 d: Secret shop/tls" in case.text
    assert case.subjects(ignored_places=["Secret shop/*"], minimum_days=3) == []


def note(began, succeeded, due):
    return {"began": SECONDS + began, "succeeded": SECONDS + succeeded, "due": SECONDS + due}


@pytest.mark.parametrize(
    ("newest", "timer", "expected"),
    [
        (note(-DAY, -DAY, DAY), "inactive", "succeeded"),
        (note(-60, -DAY, 600), "", "running"),
        (note(-60, -DAY, 600), "failed", "failed"),
        (note(-DAY, -2 * DAY, -600), "", "failed"),
        (note(-33 * DAY, -33 * DAY, -DAY), "", "overdue"),
    ],
)
def test_the_newest_note_of_the_regular_run_counts(case, newest, timer, expected):
    case.reports["a"]["regular_run"], case.reports["b"]["regular_run"] = note(-40 * DAY, -40 * DAY, DAY), newest
    state = case.judge(timer=timer)
    assert (state["regular_run"]["state"], state["well"]) == (expected, expected in ("succeeded", "running"))
    assert case.subjects(timer=timer, expects_regular_run=False) == []


def test_500_hosts_with_a_problem_each_fit_on_a_screen():
    case = Case(497)
    for number, host in enumerate(case.workers):
        case.fail(host, f"check-{number % 30}", f"{host} says " + "much " * 200)
        case.reports[host]["checks"]["warnings"] = [f"{host}: warning {number}"]
    case.silence(*case.workers[::9])
    assert len(case.judge()["problems"]) == 31
    assert "more. -e status_report_json" in case.text
    assert "Production lacks: backup_server" in case.text or "No backup server" in case.text


SUPPLIED = {
    "backup_server": {"plainkube_backup_repository": "rest:https://backup.example.org"},
    "alerts": {"kube_monitoring_receivers": [{"name": "ops"}]},
    "admin_networks": {"host_firewall_admin_networks": ["0.0.0.0/0"]},
}


@pytest.mark.parametrize("name", production.NEEDS)
def test_production_lacks_a_thing_until_it_is_there_or_declined(case, name):
    hosts, others = {**case.topology, "monitoring": [{"name": "a"}]}, [one for one in production.NEEDS if one != name]
    empty, supplied = (dict.fromkeys("abc", values) for values in ({}, SUPPLIED.get(name, {})))
    assert production.lacking(hosts, empty, False, []) == [*production.NEEDS]
    assert production.lacking(hosts, empty, False, [name]) == others
    assert production.lacking(hosts, supplied, name == "scheduler", []) == others


def test_a_receiver_without_monitoring_gets_no_alerts_and_an_unknown_scheduler_is_not_missed(case):
    given = {**SUPPLIED["alerts"], "plainkube_firewall": "false"}
    assert production.lacking(case.topology, dict.fromkeys("abc", given), None, []) == ["backup_server", "alerts"]


def with_claims(case, **backups):
    """Give a claim to each node. backups: the report of the node, or None if it has not seen the claim."""
    claims = [
        Volume(f"shop/{node}", node, "pv", node, "/data", SECONDS - 60, [], "", False, "1Gi", []) for node in backups
    ]
    for host, report in case.reports.items():
        report |= {"claims": [claim._asdict() for claim in claims]} if host in "abc" else {}
        report["volume_backups"] = {host: backups[host]} if backups.get(host) else {}


def backup(minutes, reason=""):
    return {
        "last_run": SECONDS,
        "last_success": SECONDS - minutes * 60,
        "ok": not reason,
        "reason": reason,
        "trial": "",
    }


@pytest.mark.parametrize(
    ("second", "row", "problem"),
    [
        (backup(50), "volumes 2 of 2, the oldest 50 min ago", ""),
        (None, "volumes 1 of 2, the oldest 5 min ago", ""),
        (backup(50, "disk full"), "failing on b", "shop/b: its last backup has failed: disk full"),
        (backup(240), "failing on b", "shop/b: its last backup is 4 h old"),
    ],
)
def test_the_backups_of_volumes_start_from_the_claims(case, second, row, problem):
    with_claims(case, a=backup(5), b=second)
    assert [one["problem"] for one in case.judge(volume_hours=3)["problems"]] == [problem] * bool(problem)
    assert row in case.text


def test_the_volumes_of_a_silent_node_are_unknown(case):
    with_claims(case, a=backup(5), b=backup(5))
    case.silence("b")
    assert case.subjects(volume_hours=3) == ["hosts"]
    assert "volumes unknown" in case.text


def test_a_killed_move_is_unfinished(case):
    case.reports["a"]["switching_claims"] = ["shop/data"]
    assert case.subjects() == ["unfinished"]
    assert "the move or restore of shop/data is not finished" in case.text
