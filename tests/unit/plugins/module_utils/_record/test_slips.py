# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""One slip in a valid inventory is refused or announced. An addition is neither."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from hypothesis import Phase, given, settings
from hypothesis import strategies as st
from recorded_cluster import cluster, installed

GROUPS = ("etcd", "control_plane", "workers", "ingress", "edge", "monitoring")
ADDRESSES = ("plainkube_api_address", "plainkube_ingress_address", "plainkube_edge_address")
# Each takes backups, or a password or key, away from the hosts.
BACKUPS = ("plainkube_backup_repository", "plainkube_backup_environment", "etcd_backup_keep")


@st.composite
def slipped(draw, plan, other):
    """Return the inventory with a host, a group or a variable dropped, renamed, swapped or taken from the other."""
    host, host_2 = draw(st.permutations(list(plan.addresses)))[:2]
    group, group_2 = draw(st.permutations(list(plan.groups)))[:2]
    name, name_2 = draw(st.permutations(list(plan.variables)))[:2]
    addresses, groups, variables = plan.addresses, plan.groups, plan.variables
    rest = {key: names for key, names in groups.items() if key != group}
    foreign = plan.without(*groups[group])
    for member in other.groups[group]:
        foreign = foreign.adding(member, other.addresses[member], *other.groups_of(member))
    slips = [
        plan.without(host),
        plan.without(*groups[group]),
        plan.renaming(host, f"{host}-a"),
        replace(plan, addresses={**addresses, host: addresses[host_2], host_2: addresses[host]}),
        replace(plan, addresses={**addresses, host: other.addresses[host]}),
        replace(plan, groups={**groups, group: groups[group][1:]}),
        replace(plan, groups=rest),
        replace(plan, groups={**rest, f"{group}s": groups[group]}),
        replace(plan, groups={**groups, group: groups[group_2], group_2: groups[group]}),
        foreign,
        plan.omitting(name),
        plan.omitting(name).setting(**{name.partition("_")[2]: variables[name]}),
        plan.setting(**{name: variables[name_2], name_2: variables[name]}),
        plan.setting(**{name: other.variables[name]}),
    ]
    return draw(st.sampled_from(slips))


def possessions(site, plan):
    """Return what the cluster has after a run, each with the words of which an announcement must have one."""
    facts = site.lists(plan)
    peers, found = facts["_peers"], {}
    for group in GROUPS:
        for host in peers[group]:
            whole = {"ingress": "ingress group", "monitoring": "plainkube_monitoring"}.get(group, host["name"])
            found[group, host["address"]] = (host["name"], whole)
    for share in facts["_shares"]:
        variable = {"pool": "plainkube_load_balancer_addresses"}.get(
            share["kind"], f"plainkube_{share['kind']}_address"
        )
        found |= {(share["kind"], address): (address, variable) for address in share["addresses"]}
    for name in (*ADDRESSES, "plainkube_load_balancer_addresses", "plainkube_backup_repository"):
        found |= {(name, str(plan.variables[name])): (name,)} if name in plan.variables else {}
    return found | {name: (name,) for name in BACKUPS if name in plan.variables}


@cache
def two_clusters(edge, protected, api_answers):
    plan, other = cluster("prod", "198.51.100", edge), cluster("stage", "203.0.113", edge)
    plan, other = (one.setting(plainkube_deletion_protection=protected) for one in (plan, other))
    site = installed(plan, other)
    if not api_answers:
        site.change(nodes={}, members=[])
    return plan, other, site, possessions(site, plan)


# A slip is small as it is, so nothing is shrunk.
@settings(max_examples=400, phases=[Phase.generate])
@given(st.data(), st.booleans(), st.booleans(), st.booleans())
def test_no_slip_removes_a_member_an_address_a_key_or_a_backup_unannounced(data, edge, protected, api_answers):
    plan, other, site, before = two_clusters(edge, protected, api_answers)
    slip = data.draw(slipped(plan, other))
    if slip.variables.get("plainkube_deletion_protection", True) is not protected or site.refusals(slip):
        return
    verdict = site.compare(slip)
    said = " ".join([*verdict.omitted.values(), *verdict.warnings])
    after = possessions(site, slip)
    assert [lost for lost, words in before.items() if lost not in after and not any(w in said for w in words)] == []
    assert verdict.record.protected == protected
    assert not (protected and verdict.omitted)


@settings(max_examples=40)
@given(st.data(), st.booleans())
def test_an_addition_is_neither_refused_nor_announced(data, edge):
    whole = cluster("prod", "198.51.100", edge)
    hosts = data.draw(st.sets(st.sampled_from(["control-2", "control-3", "worker-2", "worker-3", "edge-2"])))
    names = data.draw(st.sets(st.sampled_from(sorted(whole.variables.keys() - {"plainkube_cluster_name"}))))
    names |= {"plainkube_backup_repository"} if "plainkube_backup_password" in names else set()
    names |= {"plainkube_edge_address"} if "plainkube_edge_interface" in names else set()
    names |= {"plainkube_load_balancer_addresses"} if "plainkube_edge_address" in names else set()
    small = whole.without(*hosts).omitting(*names)
    site = installed(small)
    assert site.refusals(whole) == []
    verdict = site.run(whole)
    assert (verdict.warnings, verdict.omitted) == ([], {})
    assert site.compare(whole).record == verdict.record
