# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Mistakes in -e."""

from __future__ import annotations

import re

import pytest
import yaml
from ansible import constants
from ansible.parsing.splitter import parse_kv
from ansible.plugins import loader
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, role_names
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import command_line, narrowing, uses
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of

INPUTS = narrowing.inputs()
PLAYBOOKS = narrowing.playbooks()
TARGETS = {word for one in PLAYBOOKS.values() for word in one.hosts or ()} - {"--limit"}
# Their roles serve several playbooks, each of which lists those that it reads.
OF_ONE_JOB = {"etcd_replace_confirm"} | {
    name for one in PLAYBOOKS.values() for name in one.reads if name.startswith("local_volumes_")
}


def outcome(playbooks, given):
    """Return the findings as text, each after "refused:" or "warned:"."""
    names = list(parse_kv(given) if isinstance(given, str) else given)
    found = command_line.judged(names, [PLAYBOOKS[name] for name in playbooks.split()])
    return " ".join(f"{'refused' if one.refuses else 'warned'}: {one.message}" for one in found)


def test_the_quick_reader_finds_every_input():
    for role in role_names():
        assert set(INPUTS) >= set(specification_of(role))


def test_every_playbook_is_declared_and_reads_the_inputs_of_its_roles():
    """For a new playbook, or a new role in one, change plugins/data/narrowing.yml."""
    assert {path.stem.replace("-", "_") for path in ROLES.with_name("playbooks").glob("*.yml")} == set(PLAYBOOKS)
    for name, playbook in PLAYBOOKS.items():
        prefixes = [f"{role}_" for role in re.findall(r"name: plainkube\.cluster\.(\w+)", playbook.text)]
        own = {one for one in INPUTS if INPUTS[one] in prefixes}
        assert outcome(name, own - TARGETS - OF_ONE_JOB) == "", name
        known = [*INPUTS, "service", "claim", "to", "snapshot"]
        assert all(any(narrowing.matches(one, [entry]) for one in known) for entry in playbook.reads)
        assert {*(playbook.hosts or ())} - {"--limit"} <= own | set(re.findall(r"\w+", playbook.text)), name
        assert playbook.harmful or "confirm=" not in playbook.text, name


@pytest.mark.parametrize("name", PLAYBOOKS)
def test_a_harmful_playbook_refuses_each_name_that_it_does_not_read(name):
    playbook = PLAYBOOKS[name]
    right = "" if playbook.hosts is None else next(iter(playbook.hosts), "whole cluster")
    for word in sorted(
        {"hosts", "node", "limit", "ansible_limit", "ansible_host", "target", "only_host", "hots", *TARGETS}
    ):
        found = outcome(name, [word])
        if playbook.harmful and word not in (playbook.hosts or ()):
            assert re.match(f"refused: {name}.yml does not read {word}\\..*{right}", found), word
        else:
            assert "refused" not in found or "Did you mean" in found, word
    for word in ("dry_run", "dryrun", "check", "check_mode", "ansible_check_mode", "preview", f"{name}_dry_run"):
        assert bool(re.match("refused: .*use --check", outcome(name, [word]))) == playbook.harmful, word
    for variable in [*narrowing.own_inputs(playbook), "host_hardening_skip"]:
        for word in (variable[:-1], variable.replace("_", "-"), variable.upper(), variable.replace("_", "", 1)):
            kind = "refused" if playbook.harmful or variable != "host_hardening_skip" else "warned"
            assert re.match(f"{kind}: .*Did you mean {variable}\\?", outcome(name, [word])), word


def test_the_inputs_of_other_playbooks_pass_only_if_the_run_has_them():
    assert outcome("site", "upgrade_roll_back=true").startswith("refused")
    assert outcome("site upgrade_cluster", "upgrade_roll_back=true") == ""
    assert outcome("remove_node reset", "host=worker-1").startswith("refused: reset.yml")


def test_settings_and_the_variables_of_awx_pass_everywhere():
    objects = (ROLES / "awx_setup/files/controller.yml").read_text()
    injected = re.findall(r'(?m)^ {8}(\w+): !unsafe "\{\{ (?!kubeconfig)', objects)
    assert len(injected) > 9
    names = [*injected, "awx_job_id", "tower_user_name", "_awx_planned_revisions", "confirm", "node_maximum_pods"]
    assert [name for name in PLAYBOOKS if outcome(name, names)] == []


def test_each_template_of_awx_only_asks_for_what_its_playbook_reads():
    objects = yaml.safe_load((ROLES / "awx_setup/files/controller.yml").read_text().replace("!unsafe ", ""))
    templates = {one["name"]: one for one in objects["controller_templates"]}
    jobs = [(one, one) for one in templates.values()] + [
        (workflow, templates[node["unified_job_template"]])
        for workflow in objects["controller_workflows"]
        for node in workflow["simplified_workflow_nodes"]
        if node.get("unified_job_template") in templates
    ]
    asked = set()
    for asker, template in jobs:
        names = set(re.findall(r"\w+", f"{asker.get('survey_spec')} {asker.get('extra_vars')}")).intersection(INPUTS)
        assert outcome(template["playbook"].rpartition("/")[2].removesuffix(".yml"), names) == "", template["name"]
        asked |= names
    assert len(asked) > 40


def test_the_variables_with_which_ansible_reaches_a_host_pass():
    names = set()
    for kind, plugin in (("connection", "ssh"), ("become", "sudo"), ("become", "su"), ("shell", "sh")):
        getattr(loader, f"{kind}_loader").get(plugin, class_only=True)
        names |= set(constants.config.get_plugin_vars(kind, plugin))
    assert len(names) > 40
    refused = {name for name in names if name.startswith("ansible_") and not narrowing.is_read(name)}
    assert refused == {"ansible_host"}


@pytest.mark.parametrize(
    ("playbook", "given", "words"),
    [
        ("reset", "host=wroker-1", "use --limit."),
        ("maintain_hosts", "node=worker-9", "use --limit."),
        ("reset", "host=worker-1 confirm=prod", "use --limit."),
        ("reset", "reset_hosts=worker-1,typo", "use --limit."),
        ("reset", "remove_node_hots=worker-1", "use --limit."),
        ("reset", "nodeName=WORKER-1", "use --limit."),
        ("reset", "host=worker-1.example.org", "use --limit."),
        ("reset", "host=worker-2", "use --limit."),
        ("reset", "host=2001:db8::21", "use --limit."),
        ("reset", "hosts=workers[0]", "use --limit."),
        ("reset", "hosts=etcd[1:]", "use --limit."),
        ("reset", "hosts=all:!etcd", "use --limit."),
        ("reset", "hosts=!etcd", "use --limit."),
        ("reset", "hosts=*-1:&workers", "use --limit."),
        ("reset", {"nodes": ["worker-1", "control-1"]}, "use --limit."),
        ("maintain_hosts", "skip_hosts=worker-1", "use --limit."),
        ("maintain_hosts", "maintenance_group=etcd", "use --limit."),
        ("maintain_hosts", "reboot=never", "maintain_reboot?"),
        ("maintain_hosts", "reboot=false", "maintain_reboot?"),
        ("maintain_hosts", "no_reboot=true", "maintain_reboot?"),
        ("harden_hosts", "hardening_skip=ssh", "host_hardening_skip?"),
        ("upgrade_cluster", "rollback=true", "upgrade_roll_back?"),
        ("upgrade_cluster", "upgrade_stop_at=sook", "upgrade_stop_after?"),
        ("upgrade_cluster", "stop_after=control-plane", "upgrade_stop_after?"),
        ("rotate_keys", "only=etcd", "rotate_keys_only?"),
        ("rotate_keys", "keys=etcd,signer", " rotate_keys_only,"),
        ("rotate_keys", "upgrade_stop_after=trust", " rotate_keys_stop_after"),
        ("restore_etcd", "snapshot=0123abcd", "etcd_restore_snapshot?"),
        ("restore_etcd", "etcd_restore_member=control-1", "run plainkube.cluster.replace_etcd_member"),
        ("defragment_etcd", "min_megabytes=500", "defragment_min_megabytes?"),
        ("run_drill", "drill_targt=anything", "drill_target?"),
        ("reset", "host=w1 confirm=prod", "use --limit."),
        ("reset", "host=mail.example.org", "use --limit."),
        ("reset", "hosts=databases", "use --limit."),
        ("reset", "host=control-1:5432", "use --limit."),
        ("reset", "limit=100", "use --limit."),
        ("reset", "host=", "use --limit."),
        ("site", "worker_nodes=worker-1", "use --limit."),
        ("site", "member=control-1", "use --limit."),
        ("site", "http_proxy=x", "plainkube_http_proxy?"),
        ("remove_node", "host=worker-1 node=control-1", "not read node."),
        ("run_drill", "drill_target=worker-1 host=worker-1", "use -e drill_target=NAME."),
        ("upgrade_cluster", "upgrade_rollback=true", "upgrade_roll_back?"),
        ("upgrade_cluster", "batch_size=1", "upgrade_batch_size?"),
        ("audit_workloads", "workload_audit_failon=low", "workload_audit_fail_on?"),
        ("audit_workloads", "fail_on=low", "workload_audit_fail_on?"),
        ("grant_access", "grant_access_hour=1", "grant_access_hours?"),
        ("grant_access", "grant_access_revoke=alice", "grant_access_end"),
    ],
)
def test_a_word_that_narrows_is_refused_with_the_right_one(playbook, given, words):
    found = outcome(playbook, given)
    assert (found.startswith("refused"), words in found) == (True, True), found


@pytest.mark.parametrize(
    ("playbook", "name", "meant"),
    [
        ("audit_workloads", "ingress_audit_manifests_namespace", "workload_audit_manifests_namespace"),
        ("audit_workloads", "audit_kubeconfig", "workload_audit_kubeconfig"),
        ("describe_cluster", "kubernetes_version", "plainkube_kubernetes_version"),
        ("describe_cluster", "dns_servers", "plainkube_dns_servers"),
    ],
)
def test_a_harmless_playbook_warns_about_a_near_miss(playbook, name, meant):
    assert re.match(f"warned: .*Did you mean {meant}", outcome(playbook, [name]))


@pytest.mark.parametrize("name", ["upgrade_ticket", "version", "job_slice", "host_name", "service", "host"])
def test_a_harmless_playbook_ignores_other_names(name):
    assert outcome("explain_service", [name]) == ""


@pytest.mark.parametrize(
    ("playbook", "option"),
    [
        ("audit_workloads", "workload_audit_manifests=good.yml, secret.yml"),
        ("audit_ingress", "ingress_audit_manifests=good.yml secret.yml"),
        ("reset", "a=1 password=my secret check worker-1"),
        ("rotate_keys", "rotate_keys_only=etcd, secret"),
        ("harden_hosts", "host_hardening_skip=ssh, secret"),
        ("upgrade_cluster", "upgrade_roll_back"),
        ("upgrade_cluster", "a=1 upgrade_rollback"),
        ("site", "upgrade_roll_back"),
        ("reset", "reset_remove_state"),
        ("reset", "confirm=prod dry_run"),
        ("reset", "host worker-1"),
        ("site", __file__),
        ("verify_cluster", __file__),
        ("reset", "secret"),
    ],
)
def test_dropped_words_are_refused_and_never_shown(playbook, option):
    found = outcome(playbook, option)
    assert (found.startswith("refused: An -e has a word"), "secret" in found) == (True, False), found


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
