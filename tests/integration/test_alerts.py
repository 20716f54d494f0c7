# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The alerting rules in promtool, and their inhibitions in Alertmanager, with the cases of alerts/incidents.yml.

Each case is a cluster in one shared Prometheus, so a rule that mixes up clusters fails too.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
from functools import partial
from pathlib import Path
from urllib.request import ProxyHandler, Request, build_opener

import pytest
import yaml
from alert_metrics import INCIDENT_METRICS, names, selectors
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.silences import silence
from ansible_collections.plainkube.cluster.plugins.plugin_utils._monitoring import alerts, notifying
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run import renewal
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_calls import program_for
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.yaml_text import readable
from etcd_servers import alertmanager, promtool
from role_templates import CHECKOUT, plain_jinja
from server_ports import free_port

DATA = Path(__file__).with_name("alerts")
CASES = yaml.safe_load((DATA / "incidents.yml").read_bytes())
HEALTHY = {
    series.replace("HOST", host): value
    for series, value in yaml.safe_load((DATA / "healthy.yml").read_bytes()).items()
    for host in "abc"
}
BACKUP_RULES = CHECKOUT / "roles/etcd_backup/templates/etc/plainkube/etcd-backup/prometheus-rules.yml.j2"
# In minutes from the start of an incident. There are two scrapes in a minute.
FIRST, LAST = -2, 12


def backup_groups(cluster):
    template = plain_jinja().from_string(BACKUP_RULES.read_text(encoding="utf-8"))
    return yaml.safe_load(template.render(etcd_backup_cluster=cluster, etcd_backup_alert_hours=3))["groups"]


def of_all_clusters(of_roles=()):
    return alerts.of_cluster('cluster!=""', alerts.NEEDED_JOBS, of_roles)


RULES = {rule["alert"]: rule for group in of_all_clusters(backup_groups("any")) for rule in group["rules"]}


def parsed(series):
    return series.partition("{")[0], dict(re.findall(r'(\w+)="([^"]*)"', series))


def written(name, labels):
    return name + "{" + ",".join(f'{key}="{value}"' for key, value in labels.items()) + "}"


def matches(selector, series):
    (pattern, wanted), (name, labels) = parsed(selector), parsed(series)
    return re.fullmatch(pattern, name) and all(re.fullmatch(wanted[key], labels.get(key, "")) for key in wanted)


def samples(healthy, change, end):
    """Return the values of a series in the notation of promtool."""
    steps = change if isinstance(change, dict) else {0: change}
    values, step, value = ["_"], healthy, 0
    for scrape in range(FIRST * 2, end * 2 + 1):
        step = steps.get(scrape / 2, step)
        step = healthy if step == "healthy" else step
        if step == "gone":
            values.append("_" if values[-1] in ("_", "stale") else "stale")
        else:
            value = value + int(step) if isinstance(step, str) else step
            values.append(str(value))
    return " ".join([*values[1:], "stale"])


def input_series(cluster, case):
    changes = {series: {} for series in HEALTHY}
    for selector, change in case.get("series", {}).items():
        changes |= dict.fromkeys([series for series in HEALTHY if matches(selector, series)] or [selector], change)
    for series, change in changes.items():
        name, labels = parsed(series)
        yield {
            "series": written(name, {**labels, "cluster": cluster}),
            "values": samples(HEALTHY.get(series, "gone"), change, case.get("end", LAST)),
        }


def firing(cluster, case):
    """Yield the labels of each alert of a case, and its first and last minute."""
    for alert, minutes in case.get("fires", {}).items():
        name, labels = parsed(alert)
        first, last = minutes if isinstance(minutes, list) else (minutes, case.get("end", LAST))
        yield {"alertname": name, "cluster": cluster, **labels, **RULES[name]["labels"]}, first, last


def check(expression, minute, expected):
    found = [{"labels": written("", labels), "value": 1} for labels in expected]
    return {
        "expr": f"group without (alertstate) ({expression})",
        "eval_time": f"{minute - FIRST}m",
        "exp_samples": found,
    }


def checks(cluster, case):
    expected, end = list(firing(cluster, case)), case.get("end", LAST)
    ever = f'count_over_time(ALERTS{{alertstate="firing", cluster="{cluster}"}}[1h])'
    yield check(ever, end, [labels for labels, _first, _last in expected])
    for labels, first, last in expected:
        alert = written("ALERTS", {**labels, "alertstate": "firing"})
        yield check(f"count_over_time({alert}[1h])", first - 2, [])
        yield check(f"count_over_time({alert}[{(last - first) * 60 + 1}s]) == {(last - first) * 2 + 1}", last, [labels])
        if last < end:
            yield check(alert, last + 2, [])


def run_promtool(folder, groups, series, expected):
    test = {"interval": "30s", "input_series": series, "promql_expr_test": expected}
    (folder / "rules.yml").write_text(json.dumps({"groups": groups}))
    (folder / "test.yml").write_text(
        json.dumps({"rule_files": ["rules.yml"], "evaluation_interval": "30s", "tests": [test]})
    )
    command = [promtool(), "test", "rules", "test.yml"]
    done = subprocess.run(command, check=False, cwd=folder, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_each_incident_fires_its_alerts_in_time_and_no_others(tmp_path):
    groups = []
    for cluster, case in CASES.items():
        if "series" not in case or "plainkube_" in str(case):
            groups += backup_groups(cluster)
    groups = alerts.with_runbook(of_all_clusters(groups), "https://example.org/alerts.html")
    series = [one for cluster, case in CASES.items() for one in input_series(cluster, case)]
    run_promtool(tmp_path, groups, series, [one for cluster, case in CASES.items() for one in checks(cluster, case)])


def test_each_local_claim_of_the_api_needs_a_recent_backup(tmp_path):
    source = CHECKOUT / "roles/local_volumes/templates/etc/plainkube/volume-backup/prometheus-rules.yml.j2"
    text = plain_jinja().from_string(source.read_text()).render(plainkube_cluster_name="a", local_volumes_alert_hours=3)
    success, old = (
        "plainkube_volume_backup_last_success_timestamp_seconds",
        {"kube_persistentvolumeclaim_created": -86400},
    )
    claims = {
        "good": {**old, success: -600},
        "stale": {**old, success: -4 * 3600, "plainkube_volume_backup_last_run_ok": 0},
        "unreported": old,
        "damaged": {**old, success: -600, "plainkube_volume_rehearsal_last_run_ok": 0},
        "skipped": {**old, "plainkube_volume_backup_skipped": 1},
        "new": {"kube_persistentvolumeclaim_created": 0},
        "nfs": old,
    }
    series = [{"series": 'plainkube_volume_repository_last_run_ok{cluster="a"}', "values": "0x50"}]
    for name, values in claims.items():
        labels = {"cluster": "a", "namespace": "shop", "persistentvolumeclaim": name}
        info = {**labels, "storageclass": "nfs" if name == "nfs" else "local", "volumename": name}
        series.append({"series": written("kube_persistentvolumeclaim_info", info), "values": "1x50"})
        series += [{"series": written(metric, labels), "values": f"{value}+0x50"} for metric, value in values.items()]
    fired = [
        ("BackupTooOld", "stale"),
        ("BackupTooOld", "unreported"),
        ("BackupFailed", "stale"),
        ("RehearsalFailed", "damaged"),
    ]
    expected = [{"alertname": f"Volume{alert}", "persistentvolumeclaim": claim} for alert, claim in fired]
    firing_now = 'group by (alertname, persistentvolumeclaim) (ALERTS{alertstate="firing"})'
    checked = [check(firing_now, 18, [*expected, {"alertname": "VolumeRepositoryFailed"}])]
    run_promtool(tmp_path, yaml.safe_load(text)["groups"], series, checked)


def test_a_prometheus_without_any_cluster_says_so(tmp_path):
    blind = {"alertname": "MonitoringBlind", "job": "any job", "severity": "critical", "cluster": "a", **alerts.OURS}
    series = [{"series": 'up{job="another", node="a"}', "values": "0x20"}]
    run_promtool(
        tmp_path,
        alerts.of_cluster('cluster="a"', alerts.NEEDED_JOBS),
        series,
        [check('ALERTS{alertstate="firing"}', 4, [blind])],
    )


def test_the_rules_know_only_their_cluster_and_its_components(tmp_path):
    groups = alerts.of_cluster('cluster="a"', alerts.NEEDED_JOBS - {"node-exporter"}, backup_groups("a"))
    changes = {'up{job="node-exporter"}': {-2: "gone"}, "plainkube_.*": {-2: "gone"}, 'up{job="nas", node="nas"}': 0}
    series = [*input_series("a", {"series": changes}), {"series": 'up{cluster="db", job="patroni"}', "values": "1x30"}]
    series += [one for cluster, case in CASES.items() if "fires" in case for one in input_series(cluster, case)]
    run_promtool(tmp_path, groups, series, [check("count_over_time(ALERTS[1h])", LAST, [])])


def test_each_rule_has_an_incident_and_healthy_series():
    fired = {labels["alertname"] for case in CASES.values() for labels, *_minutes in firing("", case)}
    assert [rule["alert"] for group in alerts.groups() for rule in group["rules"] if rule["alert"] not in fired] == []
    used = {name for rule in RULES.values() for selector in selectors(rule["expr"]) for name in names(selector)}
    healthy = {parsed(series)[0] for series in HEALTHY}
    assert healthy <= used
    assert [name for name in used - healthy if not INCIDENT_METRICS.fullmatch(name)] == []


def test_each_alert_names_its_object_its_effect_and_what_to_do():
    for name, rule in RULES.items():
        assert rule["labels"] in [{"severity": level, **alerts.OURS} for level in ("critical", "warning")], name
        assert list(rule["annotations"]) == ["summary", "description", "action"], name
    for case in CASES.values():
        for labels, *_minutes in firing("", case):
            text = " ".join(RULES[labels["alertname"]]["annotations"].values())
            assert set(re.findall(r"\$labels\.(\w+)", text)) <= labels.keys(), labels


def test_inhibitions_name_alerts_that_exist():
    named = "|".join(re.findall(r'alertname[!=~]+"([^"]+)"', str(alerts.inhibitions())))
    assert set(named.split("|")) <= RULES.keys()


@pytest.fixture
def ask_alertmanager(tmp_path):
    """Start an Alertmanager with the inhibitions, and return a function that calls its API."""
    (tmp_path / "settings.yml").write_text(readable(json.dumps(notifying.settings([{"name": "🚨 1e3"}], [], "", ""))))
    address = f"127.0.0.1:{free_port()}"

    def ask(path, body=None):
        data = body and json.dumps(body).encode()
        request = Request(f"http://{address}/api/v2/{path}", data, {"Content-Type": "application/json"})
        with build_opener(ProxyHandler({})).open(request, timeout=60) as answer:
            return json.loads(answer.read() or "null")

    ask.url = f"http://{address}"

    def is_starting():
        with contextlib.suppress(OSError):
            return not ask("status")
        return True

    options = ["--config.file=settings.yml", "--storage.path=.", "--cluster.listen-address="]
    # Debian's build does not start without these files of its package, which is only unpacked here.
    templates = "/usr/share/prometheus/alertmanager"
    empty = f"mkdir -p {templates} && touch {templates}/default.tmpl {templates}/email.tmpl"
    script = f'mount -t tmpfs none /usr/share && {empty} && exec "$@"'
    command = ["unshare", "--mount", "bash", "-c", script, "-", alertmanager(), *options]
    with subprocess.Popen([*command, f"--web.listen-address={address}"], cwd=tmp_path) as process:
        try:
            assert not wait_for(is_starting, 60, 0.1)
            yield ask
        finally:
            process.kill()


def test_a_cause_holds_back_its_consequences_and_nothing_else(ask_alertmanager):
    """Each minute at which an alert starts is a cluster of its own, so a late cause holds nothing back."""
    sent, wanted = [], {}
    for name, case in CASES.items():
        if expected := list(firing(name, case)):
            wanted[name] = set(case.get("pages") or (labels["alertname"] for labels, *_minutes in expected))
        for minute in {first for _labels, first, _last in expected}:
            active = [labels for labels, first, last in expected if first <= minute <= last]
            sent += [{"labels": {**labels, "cluster": f"{name} {minute}", "case": name}} for labels in active]
    ask_alertmanager("alerts", sent)

    def pages():
        found = {}
        for alert in ask_alertmanager("alerts?inhibited=false"):
            found.setdefault(alert["labels"]["case"], set()).add(alert["labels"]["alertname"])
        return found

    wait_for(lambda: pages() != wanted, 30, 0.1)
    assert pages() == wanted


def test_the_alerts_of_others_hold_nothing_back_and_are_not_held_back(ask_alertmanager):
    sent = [
        {"alertname": "HostDown", "instance": "printer"},
        {"alertname": "DatabaseDown"},
        {"alertname": "HostDown", "cluster": "a", "instance": "nas"},
        {"alertname": "HostDown", "cluster": "a", **alerts.OURS},
        {"alertname": "EtcdQuorumLost", "cluster": "a", **alerts.OURS},
        {"alertname": "DatabaseDown", "cluster": "a", "node": "b"},
        {"alertname": "HostDown", "cluster": "a", "node": "b", **alerts.OURS},
        {"alertname": "UnitDown", "cluster": "a", "node": "b", **alerts.OURS},
    ]
    ask_alertmanager("alerts", [{"labels": labels} for labels in sent])
    wait_for(lambda: not ask_alertmanager("alerts?active=false"), 30, 0.1)
    assert [alert["labels"] for alert in ask_alertmanager("alerts?active=false")] == sent[-1:]


def test_a_silence_covers_one_host_and_ends_by_itself(ask_alertmanager):
    ask_alertmanager("alerts", [{"labels": {"alertname": "UnitDown", "cluster": "a", "node": node}} for node in "bc"])

    def heard():
        return sorted(alert["labels"]["node"] for alert in ask_alertmanager("alerts?silenced=false"))

    for _killed_and_repeated in range(2):
        silence(ask_alertmanager.url, {"cluster": "a", "node": "b"}, 600, "maintenance")
    assert (heard(), len(ask_alertmanager("silences"))) == (["c"], 1)
    silence(ask_alertmanager.url, {"cluster": "a", "node": "c"}, 600)
    silence(ask_alertmanager.url, {"cluster": "a", "node": "b"}, 3)
    assert not wait_for(lambda: heard() != ["b", "c"], 30, 0.2)


def test_a_silence_lasts_while_its_run_lives_and_ends_soon_after_it_is_killed(ask_alertmanager, tmp_path, monkeypatch):
    ask_alertmanager("alerts", [{"labels": {"alertname": "UnitDown", "cluster": "a", "node": node}} for node in "bcd"])

    def heard():
        return sorted(alert["labels"]["node"] for alert in ask_alertmanager("alerts?silenced=false"))

    monkeypatch.setattr(renewal, "PAUSE_SECONDS", 1)
    for node, at_most in (("b", 600), ("c", 600), ("d", 0)):
        call = partial(silence, ask_alertmanager.url, {"cluster": "a", "node": node}, 4, "maintenance")
        renewal.keep(tmp_path / "renewed", node, program_for(call), at_most)
    with subprocess.Popen(["sleep", "120"]) as playbook:
        renewing = renewal.start(tmp_path / "renewed", playbook.pid, [sys.executable, "-I", "-"])
        try:
            assert not wait_for(lambda: heard() != ["d"], 30, 0.2)
            renewal.drop(tmp_path / "renewed", "c")
            assert not wait_for(lambda: heard() != ["c", "d"], 30, 0.2)
        finally:
            playbook.kill()
    assert os.waitpid(renewing, 0)[1] == 0
    assert not wait_for(lambda: heard() != ["b", "c", "d"], 30, 0.2)


def test_each_link_leads_to_a_section_without_templates():
    groups = alerts.groups() + backup_groups("any")
    linked = [rule for group in alerts.with_runbook(groups, "/alerts.html") for rule in group["rules"]]
    page = alerts.page(groups)
    sections = [f"/alerts.html#{anchor}" for anchor in re.findall(r'<section id="(\w+)"', page)]
    assert [rule["annotations"]["runbook_url"] for rule in linked] == sections
    assert len(set(sections)) == len(sections)
    assert "runbook_url" not in str(groups)
    assert "{{" not in page
    assert "<code>kubectl describe node &lt;node&gt;</code>" in page


def test_the_text_of_a_rule_stays_text_on_the_page():
    text = '<script>"'
    rule = {"alert": text, "expr": text, "for": text, "labels": {"severity": text}, "annotations": {"action": text}}
    page = alerts.page([{"name": text, "rules": [rule, {"record": "sum", "expr": "1"}]}])
    assert "<script" not in page.lower()
    assert page.count("<section") == 1
