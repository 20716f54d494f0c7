# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mistakes in -e."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible.parsing.splitter import parse_kv
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.faults import PREFIX
from ansible_collections.plainkube.cluster.plugins.module_utils._old_names.variables import new_name
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import (
    command_line,
    narrowing,
    near_misses,
    uses,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import RoleInputs

INPUTS = command_line.inputs_by_prefix()
SPECIFICATIONS = RoleInputs()
PLAYBOOKS = narrowing.playbooks()
TARGETS = {word for one in PLAYBOOKS.values() for word in one.hosts or ()} - {"--limit"}
ETCD, WORKERS = ["control-1", "control-2", "control-3"], ["worker-1", "worker-2.example.org"]
PLACES = {"all": ETCD + WORKERS, "etcd": ETCD, "workers": WORKERS, "databases": [], "2001:db8::21": ["worker-1"]}
PLACES |= {host: [host] for host in ETCD + WORKERS}


def runs(playbook, given=(), limit=None, check_mode=False, typed=(), **inventory):
    one = PLAYBOOKS[playbook]
    settings = {name: [inventory.get(name, command_line.default_of(name, SPECIFICATIONS))] for name in one.inputs}
    choices = {name: (SPECIFICATIONS.option(name) or {}).get("choices", ()) for name in one.inputs}
    hosts = limit or (ETCD if one.roles else ETCD + WORKERS)
    return [(one, narrowing.Run(given, hosts, PLACES, settings, choices, check_mode, typed))]


def outcome(playbook, given, own=None, validates=False, **run):
    """Return the findings as text, each after "refused:" or "warned:"."""
    given = parse_kv(given) if isinstance(given, str) else given
    own = own or {PREFIX: INPUTS[PREFIX]}
    suspects = [name for name in given if command_line.is_suspect(name, [PLAYBOOKS[playbook]], own)]
    this = runs(playbook, given, **run)
    return shown(command_line.name_finding(name, given[name], this, own, validates) for name in suspects)


def shown(findings):
    return " ".join(f"{'refused' if one.refuses else 'warned'}: {one.message}" for one in findings if one)


def test_the_quick_reader_finds_every_input():
    for role in role_names():
        prefix = PREFIX if role == "cluster" else f"{role}_"
        SPECIFICATIONS.option(f"{prefix}x")
        assert INPUTS[prefix] >= set(SPECIFICATIONS.specifications[role])


def test_every_playbook_is_declared_with_inputs_that_exist():
    """For a new playbook, add an entry to plugins/data/narrowing.yml."""
    files = {path.stem.replace("-", "_"): path for path in sorted((ROLES.parent / "playbooks").glob("*.yml"))}
    assert sorted(files) == sorted(PLAYBOOKS)
    for name, playbook in PLAYBOOKS.items():
        text = files[name].read_text()
        prefixes = (f"{role}_" for role in re.findall(r"plainkube\.cluster\.(\w+)", text))
        own = {one for prefix in prefixes for one in INPUTS.get(prefix, ())} | set(re.findall(r"\w+", text))
        assert {*playbook.inputs, *(playbook.hosts or ())} - {"--limit"} <= own, name
        assert playbook.harmful or "confirm=" not in text, name
        for variable, kind in playbook.inputs.items():
            choices = (SPECIFICATIONS.option(variable) or {}).get("choices")
            assert kind == "choice" or sorted(kind) == sorted(choices) if choices else kind != "choice", variable


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_every_playbook_refuses_exactly_the_words_that_would_widen_it(name):
    playbook = PLAYBOOKS[name]
    right = next(iter(playbook.hosts or ()), "whole cluster")
    for word in sorted({"hosts", "node", "limit", "ansible_limit", "target", "only_host", "hots", *TARGETS}):
        found = outcome(name, {word: "control-2"})
        if playbook.harmful and playbook.hosts is not None and word not in (*playbook.hosts, *playbook.shares):
            assert re.match(f"refused: {name}.yml does not read {word}, .*{right}", found), word
        else:
            assert "refused" not in found, word
        assert "refused" not in outcome(name, {word: "db-1"}), word
    for word in ("dry_run", "dryrun", "check", "check_mode", "ansible_check_mode", "preview", f"{name}_dry_run"):
        assert bool(re.match("refused: .*use --check", outcome(name, {word: "yes"}))) == playbook.harmful, word
        assert outcome(name, {word: False}) == outcome(name, {word: True}, check_mode=True) == ""
    for variable, kind in playbook.inputs.items():
        ends = {"lower": (1, 9), "higher": (9, 1)}
        narrow, wide = (kind[0], kind[-1]) if isinstance(kind, list) else ends.get(kind, ("signer", ""))
        for word in (variable[:-1], variable.replace("_", "-"), variable.upper(), variable.replace("_", "", 1)):
            found = outcome(name, {word: narrow}, **{variable: wide})
            assert re.match(f"refused: .*Did you mean {variable}", found), word
            assert "refused" not in outcome(name, {word: wide}, **{variable: narrow}), word
            assert "refused" not in outcome(name, {word: narrow}, **{variable: narrow}), word
    site_wide = "http_proxy=x dns_servers=control-1 cluster_name=prod ntp_server=control-1 service=etcd kubeconfig=x "
    site_wide += "file=x env=prod run_checks=true host_check=true plan=small version=1 awx_execution_node=worker-1"
    assert "refused" not in outcome(name, site_wide)


def test_no_variable_of_a_release_is_a_mistake_unless_it_narrows_another_playbook():
    surfaces = list((ROLES.parent / "tests/released").glob("*/surface.txt"))
    names = {name for path in surfaces for name in re.findall(r"(?m)^variable (\w+)$", path.read_text())}
    assert len(names) > 400
    suspects = {new_name(name) for name in names if command_line.is_suspect(name, PLAYBOOKS.values(), INPUTS)}
    assert suspects == {"rotate_keys_roll_back", "rotate_keys_stop_after", "upgrade_roll_back", "upgrade_stop_after"}


@pytest.mark.parametrize(
    ("playbook", "given", "words"),
    [
        ("reset", "host=wroker-1", "use --limit."),
        ("maintain_hosts", "node=worker-9", "use --limit."),
        ("reset", "host=worker-1 confirm=prod", "use --limit worker-1."),
        ("reset", "reset_hosts=worker-1,typo", "use --limit worker-1."),
        ("reset", "remove_node_hots=worker-1", "use --limit worker-1."),
        ("reset", "nodeName=WORKER-1", "use --limit worker-1."),
        ("reset", "host=worker-1.example.org", "use --limit worker-1."),
        ("reset", "host=worker-2", "use --limit worker-2.example.org."),
        ("reset", "host=2001:db8::21", "use --limit worker-1."),
        ("reset", "hosts=workers[0]", "use --limit worker-1."),
        ("reset", "hosts=etcd[1:]", "use --limit control-2,control-3."),
        ("reset", "hosts=all:!etcd", "use --limit worker-1,worker-2.example.org."),
        ("reset", "hosts=!etcd", "use --limit worker-1,worker-2.example.org."),
        ("reset", "hosts=*-1:&workers", "use --limit worker-1."),
        ("reset", {"nodes": ["worker-1", "control-1"]}, "use --limit control-1,worker-1."),
        ("maintain_hosts", "skip_hosts=worker-1", "use --limit '!worker-1'."),
        ("maintain_hosts", "maintenance_group=etcd", "use --limit control-1,"),
        ("maintain_hosts", "reboot=never", "maintain_reboot?"),
        ("maintain_hosts", "reboot=false", "maintain_reboot?"),
        ("maintain_hosts", "no_reboot=true", "maintain_reboot?"),
        ("harden_hosts", "hardening_skip=ssh", "host_hardening_skip?"),
        ("upgrade_cluster", "rollback=true", "upgrade_roll_back?"),
        ("upgrade_cluster", "upgrade_stop_at=sook", "upgrade_stop_after?"),
        ("upgrade_cluster", "stop_after=control-plane", "upgrade_stop_after?"),
        ("rotate_keys", "only=etcd", "rotate_keys_only?"),
        ("rotate_keys", "keys=etcd,signer", "rotate_keys_only?"),
        ("rotate_keys", "upgrade_stop_after=trust", "rotate_keys_stop_after?"),
        ("restore_etcd", "snapshot=0123abcd", "etcd_restore_snapshot?"),
        ("restore_etcd", "etcd_restore_member=control-1", "run plainkube.cluster.replace_etcd_member"),
        ("defragment_etcd", "min_megabytes=500", "defragment_min_megabytes?"),
        ("run_drill", "drill_targt=anything", "drill_target?"),
    ],
)
def test_a_word_that_narrows_is_refused_with_the_right_one(playbook, given, words):
    found = outcome(playbook, given, validates=True)
    assert (found.startswith("refused"), words in found) == (True, True), found


@pytest.mark.parametrize(
    ("playbook", "given", "kind"),
    [
        ("reset", "host=mail.example.org", "warned"),
        ("reset", "hosts=databases", "warned"),
        ("reset", "host=control-1:5432", "warned"),
        ("reset", "limit=100", "warned"),
        ("reset", "host=", ""),
        ("reset", "hosts=all", ""),
        ("reset", "remove_state=true", ""),
        ("site", {"worker_nodes": WORKERS}, "warned"),
        ("site", "member=control-1", "warned"),
        ("site", "http_proxy=x", "warned"),
        ("remove_node", "host=worker-1 node=control-1", "warned"),
        ("run_drill", "drill_target=worker-1 host=worker-1", "warned"),
        ("defragment_etcd", "members=etcd", ""),
        ("defragment_etcd", "min_megabytes=50", ""),
        ("maintain_hosts", "reboot=true", ""),
        ("upgrade_cluster", "rollback=false", ""),
        ("upgrade_cluster", "stop_after=soak upgrade_stop_after=canary", ""),
        ("upgrade_cluster", "rotate_keys_stop_after=trust", ""),
        ("restore_etcd", "twin_snapshot=0123abcd snapshot=true", ""),
        ("rotate_keys", "keys=/etc/keys", ""),
    ],
)
def test_a_guess_is_not_refused(playbook, given, kind):
    assert outcome(playbook, given).partition(":")[0] == kind


def test_a_word_must_agree_with_the_limit():
    assert outcome("reset", "host=worker-1", limit=["worker-1"]) == ""
    assert outcome("reset", "exclude=worker-1", limit=ETCD) == ""
    assert outcome("reset", "host=worker-1", limit=WORKERS).startswith("refused")
    assert outcome("reset", "host=worker-1", limit=["control-1"]).startswith("refused")


def test_a_name_that_the_validation_reports_gets_no_second_warning():
    assert "plainkube_dns_servers" in outcome("describe_cluster", "dns_servers=x")
    assert outcome("site", "dns_servers=x", validates=True) == ""


@pytest.mark.parametrize(
    ("name", "words"),
    [
        ("upgrade_rollback", "Did you mean upgrade_roll_back?"),
        ("batch_size", "Did you mean upgrade_batch_size?"),
        ("grant_access_hour", "Did you mean grant_access_hours?"),
        ("grant_access_revoke", "It reads grant_access_end, "),
        ("workload_audit_failon", "Did you mean workload_audit_fail_on?"),
        ("kubernetes_version", "Did you mean plainkube_kubernetes_version?"),
    ],
)
def test_a_near_miss_gets_its_spelling(name, words):
    assert near_misses.hint(name, INPUTS, INPUTS).startswith(words)


@pytest.mark.parametrize("name", ["upgrade_ticket", "node_exporter_version", "version", "job_slice", "host_name"])
def test_other_names_get_no_hint(name):
    assert near_misses.hint(name, INPUTS, INPUTS) == ""


@pytest.mark.parametrize(
    ("playbook", "option", "expected"),
    [
        ("audit_workloads", "workload_audit_manifests=good.yml, secret.yml", "warned: .*has further words"),
        ("reset", "a=1 password=my secret check worker-1", "warned: .*sets a, password has further words"),
        ("rotate_keys", "rotate_keys_only=etcd, secret", "warned: .*has further words"),
        ("harden_hosts", "host_hardening_skip=ssh, secret", "refused: .*has further words"),
        ("upgrade_cluster", "upgrade_roll_back", "refused: .*-e upgrade_roll_back=VALUE"),
        ("upgrade_cluster", "a=1 upgrade_rollback", "refused: .*Did you mean upgrade_roll_back"),
        ("site", "upgrade_roll_back", "warned: .*-e upgrade_roll_back=VALUE"),
        ("reset", "reset_remove_state", "warned: .*-e reset_remove_state=VALUE"),
        ("reset", "confirm=prod dry_run", "refused: .*--check"),
        ("reset", "host worker-1", "refused: .*--limit worker-1"),
        ("site", __file__, "refused: .*-e @FILE"),
        ("verify_cluster", __file__, "warned: .*neither name=value"),
        ("reset", "secret", "warned: .*neither name=value"),
    ],
)
def test_dropped_words_are_judged_by_their_harm_and_never_shown(playbook, option, expected):
    found = shown([command_line.dropped_finding(*command_line.dropped_words(option), runs(playbook))])
    assert (bool(re.match(expected, found)), "secret" in found) == (True, False), found


@pytest.mark.parametrize("option", ["a=1 b='my secret'", '{"a": "my secret"}', "@my secret.yml"])
def test_quoted_words_are_not_dropped(option):
    assert command_line.dropped_words(option)[1] == []


@pytest.mark.parametrize(
    ("text", "is_read"),
    [
        ("a: ['{{ host | default(1) }}']", True),
        ("when: [host == 'a']", True),
        ("a: \"{{ lookup('vars', 'host') }}\"", True),
        ("a: '{{ host }} {% broken'", True),
        ("a: '{% for host in groups.etcd %}{{ hostvars[host].b }}{% endfor %}'", False),
        ("a: '{{ database.host }}'", False),
        ("host: the host", False),
    ],
)
def test_only_a_real_use_counts(text, is_read):
    assert ("host" in uses.names_read(yaml.safe_load(text))) == is_read


@pytest.mark.parametrize(
    ("text", "is_open"),
    [
        ("roles: [mine]", True),
        ("tasks: [{block: [{ansible.builtin.include_tasks: a.yml}]}]", True),
        ("tasks: [{template: {src: a}}]", True),
        ("vars: {a: \"{{ lookup('template', 'a') }}\"}", True),
        ("tasks: [{debug: {msg: roles}}]", False),
    ],
)
def test_a_play_may_read_other_files(text, is_open):
    assert uses.reads_other_files(yaml.safe_load(text)) == is_open


def test_any_host_that_is_typed_beside_a_confirmation_is_refused():
    assert outcome("reset", "host=w1 confirm=prod", typed=["host", "confirm"]).startswith("refused")
    assert outcome("reset", "host=w1 confirm=prod", typed=["confirm"]).startswith("warned")
