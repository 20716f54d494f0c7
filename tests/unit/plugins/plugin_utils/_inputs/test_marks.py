# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Deletion protection covers every input without a mark."""

from __future__ import annotations

import re

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.phases import phases
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.meanings import PLACES, UNPROTECTED, protected
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import declarations
from recorded_cluster import defaults, inputs_of_roles

INPUTS = {name: option for options in inputs_of_roles().values() for name, option in options.items()}
SITE = "".join((ROLES.parent / "playbooks" / name).read_text() for name in ("site.yml", "included/tasks/preflight.yml"))
OF_SITE = set(re.findall(r"name: plainkube\.cluster\.(\w+)", SITE)).union(*(phase.roles for phase in phases().values()))


def test_each_mark_is_known() -> None:
    assert {mark for option in INPUTS.values() for mark in option["marks"]} == {*UNPROTECTED, *PLACES}


def test_a_new_input_of_a_role_that_site_runs_is_protected() -> None:
    assert {"cluster", "etcd", "host_firewall", "preflight"} <= OF_SITE
    entries = {role: yaml.load(declarations(role), yaml.CSafeLoader)["argument_specs"]["main"] for role in OF_SITE}
    assert [role for role, entry in entries.items() if {*entry.get("marks", ())} & {*UNPROTECTED}] == []


def test_every_protected_input_has_a_default_with_which_it_can_be_given_up() -> None:
    assert [name for name in protected(INPUTS) if name not in defaults()] == []


def test_safeguards_are_protected() -> None:
    safeguards = [
        "control_plane_audit_keep",
        "control_plane_pod_security",
        "etcd_backup_keep",
        "host_firewall_admin_networks",
        "host_firewall_client_networks",
        "host_hardening_ssh_groups",
        "ingress_traefik_every_request",
        "kube_monitoring_retention_days",
        "kube_router_closed_until_known",
        "local_storage_reclaim_policy",
        "log_shipping_audit",
        "plainkube_state_passphrase",
    ]
    assert [name for name in safeguards if name not in protected(INPUTS)] == []
