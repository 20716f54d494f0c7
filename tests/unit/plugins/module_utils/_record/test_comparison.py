# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the comparison refuses, announces and remembers."""

from __future__ import annotations

from dataclasses import replace

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._record import comparison
from ansible_collections.plainkube.cluster.plugins.module_utils._record.options import INGRESS_GROUP, TRACES
from recorded_cluster import cluster, installed, protected_defaults

PROD = cluster("prod", "198.51.100")
WITH_EDGE = cluster("prod", "198.51.100", edge=True)
UNPROTECTED = PROD.setting(plainkube_deletion_protection=False)
FILE = ("plainkube_monitoring", "plainkube_api_address", "plainkube_backup_repository", "plainkube_backup_password")


def delete_node(site, name):
    nodes = next(machine.nodes for machine in site.machines.values() if machine.nodes)
    site.change(nodes={other: node for other, node in nodes.items() if other != name})


def test_a_second_run_keeps_the_record_and_says_nothing():
    verdict = installed(PROD).compare(PROD)
    assert verdict.record.number == 1
    assert (verdict.faults, verdict.warnings, verdict.omitted, verdict.missing) == ([], [], {}, {})


def test_the_record_has_no_secret():
    text = installed(PROD).compare(PROD).record.text()
    assert [word for word in ("the password", "the token") if word in text] == []
    with_login = PROD.setting(plainkube_backup_repository="rest:https://backup:a@b@backups.example.org/prod/")
    assert installed(PROD).compare(with_login).record.text() == text


# Hosts that the inventory lacks


@pytest.mark.parametrize(
    "shown", [{}, {"nodes": {}, "members": []}, {"record": None}], ids=["all", "no API", "no record"]
)
@pytest.mark.parametrize("host", ["worker-1", "worker-3"])
def test_a_missing_node_stays_in_every_list(host, shown):
    site = installed(PROD)
    whole = site.lists(PROD)
    site.change(**shown)
    facts = site.lists(PROD.without(host))
    assert {key: facts[key] for key in ("_peers", "_shares", "ingress_instances")} == {
        key: whole[key] for key in ("_peers", "_shares", "ingress_instances")
    }
    assert host not in facts["topology"]["kinds"]
    [warning] = site.run(PROD.without(host)).warnings
    assert warning.startswith(f"{host}: in the cluster, but not in the inventory")
    assert host in site.compare(PROD.without(host)).missing


def test_the_pool_stays_with_edge_hosts_that_are_missing():
    site, plan = installed(WITH_EDGE), WITH_EDGE.without("edge-1", "edge-2")
    assert [share["kind"] for share in site.lists(plan)["_shares"]] == ["api", "ingress"]
    assert "plainkube.cluster.remove_node" in site.compare(plan).warnings[0]


def test_a_node_that_was_deleted_is_forgotten():
    site, plan = installed(PROD), PROD.without("worker-3")
    delete_node(site, "worker-3")
    assert site.run(plan).warnings == [
        "worker-3: removed or replaced since the last run, so the other hosts stop admitting it."
    ]
    assert site.compare(plan).warnings == []


@pytest.mark.parametrize(("members", "stays"), [(["198.51.100.11"], False), (["198.51.100.51"], True), ([], True)])
def test_a_separate_etcd_host_stays_until_etcd_has_dropped_it(members, stays):
    site = installed(PROD.adding("store", "198.51.100.51", "etcd"))
    site.change(members=members)
    assert ("store" in site.compare(PROD).missing) == stays


def test_a_host_that_the_run_removes_is_not_missing():
    site, plan = installed(WITH_EDGE), WITH_EDGE.without("worker-3", "edge-2")
    verdict = comparison.compare(replace(plan.wanted(), leaving=["worker-3", "edge-2"]), site.seen(plan))
    assert (verdict.warnings, list(verdict.record.hosts)) == ([], sorted(plan.addresses))


def test_a_new_machine_may_take_the_address_of_a_lost_node():
    site = installed(PROD)
    del site.machines[PROD.addresses["worker-3"]]
    verdict = site.compare(PROD.renaming("worker-3", "worker-4"))
    assert (verdict.faults, verdict.missing) == ([], {})
    assert "kubectl delete node worker-3" in verdict.warnings[0]


def test_only_etcd_and_control_plane_hosts_are_believed():
    site = installed(PROD)
    forged = replace(site.compare(PROD).record, number=99, options={})
    address = PROD.addresses["worker-1"]
    site.machines[address] = replace(site.machines[address], record=forged)
    assert site.refusals(PROD.omitting(*FILE))


# Harm


@pytest.mark.parametrize("shown", [{}, {"record": None}, {"node_name": ""}], ids=["all", "no record", "no certificate"])
@pytest.mark.parametrize("host", ["worker-3", "control-2"])
def test_a_renamed_node_is_refused(host, shown):
    site = installed(PROD)
    site.change(**shown)
    [fault] = site.compare(PROD.renaming(host, "new")).faults
    assert fault.startswith(f"new: the host at {PROD.addresses[host]} is the node {host}")


def test_an_edge_host_may_get_another_name():
    verdict = installed(WITH_EDGE).compare(WITH_EDGE.renaming("edge-2", "front"))
    assert (verdict.faults, verdict.missing) == ([], {})


@pytest.mark.parametrize(
    ("one", "other", "lost"),
    [
        ("edge-2", "watch", ["monitoring", "edge"]),
        ("edge-2", "store", ["etcd", "edge"]),
        ("store", "watch", ["monitoring", "etcd"]),
        ("edge-1", "edge-2", []),
    ],
)
def test_swapped_addresses_of_hosts_that_are_no_nodes_announce_what_each_machine_loses(one, other, lost):
    plan = WITH_EDGE.adding("store", "198.51.100.51", "etcd")
    addresses = {**plan.addresses, one: plan.addresses[other], other: plan.addresses[one]}
    warnings = installed(plan).compare(replace(plan, addresses=addresses)).warnings
    assert [warning.partition(", so")[0] for warning in warnings] == [
        f"{name} (the host at {addresses[name]}, which was {was}): no longer in the group {group}"
        for (name, was), group in zip([(one, other), (other, one)], lost, strict=False)
    ]


def test_a_node_may_get_another_address():
    site = installed(PROD)
    site.machines["198.51.100.29"] = site.machines.pop(PROD.addresses["worker-3"])
    verdict = site.compare(replace(PROD, addresses={**PROD.addresses, "worker-3": "198.51.100.29"}))
    assert (verdict.faults, verdict.warnings, verdict.record.hosts["worker-3"].address) == ([], [], "198.51.100.29")


@pytest.mark.parametrize(
    ("release", "risks", "refused"),
    [("1.1.9", [], True), ("1.1.9", ["downgrade"], False), ("1.2.0-rc1", [], False), ("1.10.0", [], False)],
)
def test_an_older_checkout_is_refused(release, risks, refused):
    plan = PROD.setting(plainkube_accept_risks=risks)
    verdict = comparison.compare(plan.wanted(release), installed(PROD).seen(plan))
    assert (bool(verdict.faults), verdict.record.release) == (refused, release)


def test_keys_that_two_clusters_share_are_named():
    twin = cluster("prod", "203.0.113")
    site = installed(PROD, twin)
    [warning] = site.compare(PROD, copy=site.compare(twin).record).warnings
    assert "203.0.113.11" in warning


# Options


def given_up(plan, refusals):
    """Return the inventory with the lines that the refusals ask for."""
    return plan.setting(**yaml.safe_load("\n".join(text.split("`")[1] for text in refusals)))


@pytest.mark.parametrize("before", [PROD, UNPROTECTED], ids=["no option", "turned off before"])
def test_a_forgotten_file_is_refused_unless_this_run_turns_the_protection_off(before):
    site = installed(before)
    refusals = site.refusals(PROD.omitting(*FILE))
    assert [text.split()[0] for text in refusals] == sorted(FILE)
    assert refusals[-1].endswith("set `plainkube_monitoring: false`.")
    assert site.refusals(UNPROTECTED.omitting(*FILE)) == []
    assert sorted(site.compare(UNPROTECTED.omitting(*FILE)).omitted) == sorted(FILE)


def test_a_damaged_or_missing_record_does_not_end_the_protection():
    site = installed(PROD)
    site.change(record=None, options=["plainkube_monitoring", "plainkube_api_address"])
    assert len(site.refusals(PROD.omitting(*FILE))) == 2
    site.change(damaged=True)
    assert "damaged" in site.compare(PROD).warnings[0]
    assert site.refusals(PROD) == []
    assert len(site.refusals(PROD.omitting(*FILE))) == 2
    assert TRACES.keys() <= protected_defaults().keys()


def test_the_state_directory_stands_in_for_hosts_that_have_lost_the_record():
    site = installed(PROD)
    copy = site.compare(PROD).record
    site.change(record=None)
    assert site.compare(PROD, copy=copy).record == copy


def test_every_protected_input_stops_a_run_until_it_is_given_up_as_its_message_says():
    site, bare = installed(PROD), PROD.omitting(*PROD.variables.keys() - {"plainkube_cluster_name"})
    names = protected_defaults().keys() - {"plainkube_cluster_name"}
    site.change(record=replace(site.compare(PROD).record, options=dict.fromkeys(names, ())))
    omitted = site.compare(bare).omitted
    assert omitted.keys() == names
    lines = yaml.safe_load("\n".join(text.split("`")[1] for text in omitted.values()))
    # As the variables of a host, which the simulation does not render. tests/integration/test_slips.py does.
    assert site.run(bare.setting_for("worker-1", **lines)).omitted == {}
    assert site.compare(bare).omitted == {}


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("host_firewall_admin_networks", ["192.0.2.0/24"]),
        ("plainkube_state_passphrase", "x7Qm-2vLp-9dRt-Hk4w-Zb8n-Fy3s-Cj6g"),
        ("plainkube_network_policy", False),
        ("node_maximum_pods", 200),
        ("dns_image", "registry.example.org/coredns"),
    ],
)
def test_an_input_is_given_up_by_one_run_with_its_default(name, value):
    site = installed(PROD.setting(**{name: value}))
    assert str(value) not in site.compare(PROD.setting(**{name: value})).record.text()
    [refusal] = site.refusals(PROD)
    site.run(given_up(PROD, [refusal]))
    assert site.refusals(PROD) == []


def test_a_default_that_is_given_as_text_is_the_default():
    assert installed(PROD.setting(node_maximum_pods="110")).refusals(PROD) == []


def test_tuning_and_the_arguments_of_one_run_leave_no_trace():
    once = {"etcd_heartbeat_milliseconds": 150, "etcd_backup_new_repository": True, "drill_seconds": 20}
    once |= {"plainkube_accept_risks": ["api"], "plainkube_artifact_source": "push", "plainkube_applications": []}
    assert installed(PROD.setting(**once)).compare(PROD).record == installed(PROD).compare(PROD).record


def test_the_ingress_group_is_given_up_as_its_message_says():
    plan = PROD.omitting("plainkube_ingress_address")
    site, bare = (
        installed(plan),
        replace(plan, groups={key: own for key, own in plan.groups.items() if key != "ingress"}),
    )
    assert list(site.compare(bare).omitted) == [INGRESS_GROUP]
    assert site.run(given_up(bare, site.refusals(bare))).omitted == {}
    assert site.refusals(bare) == []


def test_the_first_run_of_make_cluster_may_leave_out_the_ingress_controller():
    assert installed(PROD.setting(plainkube_ingress="none")).compare(PROD).omitted == {}


@pytest.mark.parametrize(
    "plan",
    [
        PROD.omitting("plainkube_backup_repository").setting(etcd_backup_repository=PROD.variables[FILE[2]]),
        PROD.setting(plainkube_monitoring=False),
    ],
    ids=["moved to the role's input", "what follows the monitoring"],
)
def test_what_is_asked_for_is_no_omission(plan):
    site = installed(PROD)
    verdict = site.run(plan)
    assert (verdict.omitted, verdict.missing, verdict.warnings, site.compare(plan).warnings) == ({}, {}, [], [])


def test_an_input_of_a_role_that_only_passes_a_variable_on_does_not_hide_its_loss():
    plan = PROD.setting(etcd_backup_repository="{{ plainkube_backup_repository }}")
    assert list(installed(plan).compare(plan.omitting(FILE[2])).omitted) == [FILE[2]]


def test_a_forgotten_retention_that_keeps_everything_is_an_omission():
    site = installed(PROD.setting(etcd_backup_keep={}))
    assert list(site.compare(PROD.omitting("etcd_backup_keep")).omitted) == ["etcd_backup_keep"]


def test_another_address_is_announced_and_a_larger_pool_is_not():
    site = installed(PROD)
    plan = PROD.setting(
        plainkube_api_address="198.51.100.99", plainkube_load_balancer_addresses=["198.51.100.110-198.51.100.119"]
    )
    assert site.refusals(plan) == []
    assert site.compare(plan).warnings == ["plainkube_api_address has changed, so site.yml gives up 198.51.100.100."]


# Variables of single hosts

LARGE = PROD.setting_for("worker-3", node_maximum_pods=200)


def test_an_input_must_stay_on_each_host_that_had_it_for_itself():
    site = installed(LARGE.setting_for("worker-2", **LARGE.of_hosts["worker-3"]))
    [refusal] = site.refusals(LARGE)
    assert refusal.startswith("node_maximum_pods is no longer set for worker-2.")
    site.run(LARGE.setting_for("worker-2", **yaml.safe_load(refusal.split("`")[1])))
    assert site.refusals(LARGE) == []


def test_an_input_of_all_hosts_may_move_to_those_that_need_it():
    moved = PROD.omitting("etcd_backup_keep")
    for host in PROD.groups["etcd"]:
        moved = moved.setting_for(host, etcd_backup_keep={"daily": 400})
    assert installed(PROD).refusals(moved) == []


def test_a_missing_host_keeps_its_inputs_and_a_removed_one_takes_them_along():
    site, plan = installed(LARGE), PROD.without("worker-3")
    before = site.compare(LARGE).record
    verdict = site.run(plan)
    assert (verdict.omitted, verdict.record) == ({}, before)
    assert len(site.refusals(PROD)) == 1
    delete_node(site, "worker-3")
    verdict = site.run(plan)
    assert (verdict.omitted, verdict.record.option_hosts, "node_maximum_pods" in verdict.record.options) == (
        {},
        {},
        False,
    )


# --limit


def test_a_limited_run_only_gives_up_an_input_for_its_own_hosts():
    site, plan = installed(LARGE), PROD.setting(node_maximum_pods=110)
    site.run(plan, limit=["worker-1"])
    assert len(site.refusals(PROD)) == 1
    site.run(plan, limit=["worker-3"])
    assert site.refusals(PROD) == []


def test_a_limited_run_records_its_hosts_and_forgets_nothing():
    site = installed(PROD.setting(plainkube_storage=True))
    plan = PROD.adding("worker-4", "198.51.100.24", "workers").adding("worker-5", "198.51.100.25", "workers")
    verdict = site.run(plan.setting(plainkube_storage=False), limit=["worker-4"])
    assert (verdict.warnings, sorted(verdict.record.hosts)) == ([], sorted([*PROD.addresses, "worker-4"]))
    assert "plainkube_storage" in verdict.record.options
    assert "plainkube_storage" not in site.run(plan.setting(plainkube_firewall=False)).record.options
