# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the comparison refuses, announces and remembers."""

from __future__ import annotations

from dataclasses import replace

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._record import comparison, sources
from ansible_collections.plainkube.cluster.plugins.module_utils._record.options import INGRESS_GROUP, OPTIONS
from recorded_cluster import cluster, defaults, installed

PROD = cluster("prod", "198.51.100")
WITH_EDGE = cluster("prod", "198.51.100", edge=True)
PROTECTED = PROD.setting(plainkube_deletion_protection=True)
FILE = ("plainkube_firewall", "plainkube_api_address", "plainkube_backup_repository", "plainkube_backup_password")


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
    with_login = PROD.setting(etcd_backup_repository="rest:https://backup:a@b@backups.example.org/prod/")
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
    site = installed(PROTECTED)
    forged = replace(site.compare(PROD).record, number=99, protected=False)
    address = PROD.addresses["worker-1"]
    site.machines[address] = replace(site.machines[address], record=forged)
    assert site.compare(PROD).record.protected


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


def test_a_forgotten_file_is_announced_without_protection_and_refused_with_it():
    site = installed(PROD)
    assert site.refusals(PROD.omitting(*FILE)) == []
    assert sorted(site.compare(PROD.omitting(*FILE)).omitted) == sorted(FILE[:3])
    site.run(PROTECTED)
    refusals = site.refusals(PROD.omitting(*FILE))
    assert [text.split()[0] for text in refusals] == sorted(FILE[:3])
    assert refusals[-1].endswith("set `plainkube_firewall: false`.")


def test_only_false_ends_the_protection():
    site = installed(PROTECTED, PROD, PROD)
    assert site.compare(PROD).record.protected
    site.run(PROD.setting(plainkube_deletion_protection=False))
    assert not site.compare(PROD).record.protected


def test_a_damaged_record_does_not_end_the_protection():
    site = installed(PROTECTED)
    site.change(record=None, damaged=True, options=["plainkube_firewall"])
    assert "damaged" in site.compare(PROD).warnings[0]
    assert site.refusals(PROD) == []
    assert len(site.refusals(PROD.omitting("plainkube_firewall"))) == 1


def test_a_cluster_without_a_record_is_protected_by_what_its_hosts_show():
    site = installed(PROD)
    site.change(record=None, options=["plainkube_firewall", "plainkube_api_address"])
    assert len(site.refusals(PROTECTED.omitting(*FILE))) == 2


def test_the_state_directory_stands_in_for_hosts_that_have_lost_the_record():
    site = installed(PROTECTED)
    copy = site.compare(PROD).record
    site.change(record=None)
    assert site.compare(PROD, copy=copy).record == copy


@pytest.mark.parametrize("name", OPTIONS)
def test_each_option_can_be_omitted_and_turned_off_as_its_message_says(name):
    assert name == INGRESS_GROUP or name in defaults()
    site = installed(PROTECTED)
    site.change(record=None, options=[name])
    bare = replace(PROTECTED.omitting(name), groups={key: own for key, own in PROD.groups.items() if key != "ingress"})
    bare = bare.omitting("plainkube_monitoring") if name == "plainkube_metrics" else bare
    [message] = site.compare(bare).omitted.values()
    assert site.compare(bare.setting(**yaml.safe_load(message.split("`")[1]))).omitted == {}


@pytest.mark.parametrize(
    "plan",
    [
        PROD.omitting("plainkube_backup_repository").setting(etcd_backup_repository=PROD.variables[FILE[2]]),
        PROD.omitting("plainkube_backup_environment", "etcd_backup_keep").setting(plainkube_backup_repository=""),
        PROD.setting(plainkube_monitoring=False),
    ],
    ids=["moved to the role's input", "parts of an option that is off", "what follows the monitoring"],
)
def test_what_is_asked_for_is_no_omission(plan):
    site = installed(PROTECTED)
    verdict = site.run(plan)
    assert (verdict.omitted, verdict.missing, site.compare(plan).warnings) == ({}, {}, [])


def test_a_forgotten_retention_that_keeps_everything_is_an_omission():
    site = installed(PROTECTED.setting(etcd_backup_keep={}))
    assert list(site.compare(PROD.omitting("etcd_backup_keep")).omitted) == ["etcd_backup_keep"]


def test_an_option_that_another_one_keeps_on_is_no_omission():
    assert installed(PROTECTED.setting(plainkube_metrics=True)).refusals(PROD) == []


def test_a_variable_of_the_play_with_the_default_value_is_set():
    inventory = PROD.omitting("plainkube_firewall").inventory
    assert "plainkube_firewall" in sources.given(inventory, {}, [], defaults())["unset"]
    assert "plainkube_firewall" not in sources.given(inventory, {}, ["plainkube_firewall"], defaults())["unset"]


def test_another_address_is_announced_and_a_larger_pool_is_not():
    site = installed(PROTECTED)
    plan = PROD.setting(
        plainkube_api_address="198.51.100.99", plainkube_load_balancer_addresses=["198.51.100.110-198.51.100.119"]
    )
    assert site.refusals(plan) == []
    assert site.compare(plan).warnings == ["plainkube_api_address has changed, so site.yml gives up 198.51.100.100."]


# --limit


def test_a_limited_run_records_its_hosts_and_forgets_nothing():
    site = installed(PROTECTED)
    plan = PROD.adding("worker-4", "198.51.100.24", "workers").adding("worker-5", "198.51.100.25", "workers")
    verdict = site.run(plan.setting(plainkube_firewall=False), limit=["worker-4"])
    assert (verdict.warnings, sorted(verdict.record.hosts)) == ([], sorted([*PROD.addresses, "worker-4"]))
    assert "plainkube_firewall" in verdict.record.options
    assert "plainkube_firewall" not in site.run(plan.setting(plainkube_firewall=False)).record.options
