# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Filter _compute: calls a typed function of the collection by its name."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache
from importlib import import_module
from typing import Any

DOCUMENTATION = r"""
name: _compute
short_description: "[INTERNAL] Call a function of the collection"
version_added: 1.1.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. The input is the function's first argument, and further arguments follow its name.
positional: name
options:
  _input:
    description: The first argument.
    type: raw
    required: true
  name:
    description: A key of C(FUNCTIONS) in this file.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Show each address of a pool
  ansible.builtin.debug:
    msg: "{{ ['192.0.2.1-192.0.2.3'] | plainkube.cluster._compute('address_pool') }}"
"""

RETURN = r"""
_value:
  description: What the function returns.
  type: raw
"""

PACKAGE = "ansible_collections.plainkube.cluster.plugins"
# A user's value as text in a program's file. The second argument is the name of the value in an error.
WRITERS = {
    "coredns": "plugin_utils._text.config_text.coredns",
    "haproxy": "plugin_utils._text.config_text.haproxy",
    "in_quotes": "plugin_utils._text.config_text.in_quotes",
    "keepalived": "plugin_utils._text.config_text.keepalived",
    "rest_of_line": "plugin_utils._text.unwritable.rest_of_line",
    "shell": "plugin_utils._text.config_text.shell",
    "systemd_argument": "plugin_utils._text.systemd_text.argument",
    "systemd_setting": "plugin_utils._text.systemd_text.setting",
    "systemd_variable": "plugin_utils._text.systemd_text.variable",
    "systemd_word": "plugin_utils._text.systemd_text.word",
}
# For the lookup _compute.
LOOKUPS = {
    "alert_inhibitions": "plugin_utils._monitoring.alerts.inhibitions",
    "alert_rules": "plugin_utils._lookups.monitoring.rules",
    "alertmanager_settings": "plugin_utils._lookups.monitoring.alertmanager",
    "alerts_page": "plugin_utils._lookups.monitoring.page",
    "api_objects": "plugin_utils._lookups.api.objects",
    "certificate_texts": "plugin_utils._lookups.certificate_sources.texts",
    "cluster_groups": "plugin_utils._lookups.first_play.cluster_groups",
    "edge_certificates": "plugin_utils._lookups.keys.edge_files",
    "has_restarted": "plugin_utils._run.found_work.has_restarted",
    "heartbeat_rules": "plugin_utils._lookups.monitoring.heartbeat",
    "is_regular_run": "plugin_utils._lookups.first_play.is_regular_run",
    "keys": "plugin_utils._lookups.keys.trusted",
    "lasting_units": "module_utils._components.records.lasting_units",
    "metrics_endpoints": "plugin_utils._lookups.monitoring.endpoints",
    "pem": "plugin_utils._lookups.keys.pem_text",
    "ports": "module_utils._components.records.ports",
    "probe_jobs": "plugin_utils._lookups.monitoring.probes",
    "record_entries": "plugin_utils._lookups.components.entries",
    "registry_urls": "plugin_utils._lookups.monitoring.registries",
    "rendered": "plugin_utils._lookups.components.rendered",
    "require_work": "plugin_utils._lookups.first_play.require_work",
    "rotated_phases": "plugin_utils._components.phases.rotated",
    "scrape_jobs": "plugin_utils._lookups.monitoring.jobs",
    "strict_instances": "plugin_utils._lookups.api.strict_instances",
    "third_parties": "plugin_utils._lookups.certificate_sources.third_parties",
    "third_party_names": "plugin_utils._lookups.certificate_sources.third_party_names",
    "tls_ports": "plugin_utils._lookups.certificate_sources.ports",
    "with_ports": "plugin_utils._lookups.components.with_ports",
}
# They are imported when they are used: ansible-doc must be able to list the filters without cryptography.
FUNCTIONS = {
    **WRITERS,
    **LOOKUPS,
    "address_pool": "module_utils._contract.load_balancer.pool",
    "api_check": "plugin_utils._text.haproxy_text.api_check",
    "api_recovery": "plugin_utils._text.haproxy_text.api_recovery",
    "api_server_arguments": "plugin_utils._pki.membership.split_arguments",
    "authorizers": "plugin_utils._pki.membership.authorizers",
    "awx_ids": "plugin_utils._inputs.awx_objects.with_ids",
    "base_hardening": "plugin_utils._inputs.hardening_data.base",
    "check_factor": "plugin_utils._text.haproxy_text.check_factor",
    "checksums": "module_utils._artifacts.pins.of_inventory",
    "closing_connections": "plugin_utils._text.haproxy_text.closing_connections",
    "component_versions": "module_utils._artifacts.versions.shipped_versions",
    "containerd_drop_ins": "plugin_utils._text.containerd_text.drop_ins",
    "cut_off": "plugin_utils._pki.kubelet_certificate.cut_off",
    "drain_tasks": "plugin_utils._components.records.drain_tasks",
    "edge_cluster_faults": "module_utils._contract.edge.missing_in_cluster",
    "edge_services": "module_utils._contract.edge.services",
    "etcd_newcomers": "module_utils._etcd_members.members.newcomers",
    "etcd_replacement_refusal": "module_utils._etcd_members.members.replacement_refusal",
    "extra_merged": "plugin_utils._text.extra_settings.merged",
    "extra_toml": "plugin_utils._text.extra_settings.in_toml",
    "extra_yaml": "plugin_utils._text.extra_settings.in_yaml",
    "finding_lines": "module_utils._extras.audit.finding_lines.finding_lines",
    "firewall": "module_utils._components.host_ports.firewall",
    "firewall_of_host": "module_utils._components.host_ports.firewall_of_host",
    "firewall_rules": "module_utils._components.firewall_rules.ruleset",
    "hardening_report": "plugin_utils._inputs.hardening_report.report",
    "has_all_secrets": "plugin_utils._pki.state_directory.has_all_secrets",
    "https_urls": "module_utils._contract.topology.https_urls",
    "image_reference": "module_utils._artifacts.versions.shipped_image",
    "ingress_address_check": "module_utils._contract.ingress_instances.address_check",
    "ingress_requests": "module_utils._contract.ingress_instances.requests",
    "kube_reserved": "module_utils._contract.node_resources.kube_reserved_mib",
    "kubeconfig": "plugin_utils._text.kubeconfig_text.kubeconfig",
    "listeners": "module_utils._components.host_ports.listeners",
    "locked_out": "plugin_utils._pki.kubelet_certificate.locked_out",
    "nginx_config": "plugin_utils._text.nginx_text.config",
    "oidc_authenticators": "module_utils._contract.oidc.authenticators",
    "oidc_subjects_by_role": "module_utils._contract.oidc.subjects_by_role",
    "preferred_members": "plugin_utils._text.haproxy_text.preferred_members",
    "readable_yaml": "plugin_utils._text.yaml_text.readable",
    "registry_hosts_files": "module_utils._contract.registries.registry_hosts_files",
    "routers": "module_utils._contract.shared_addresses.routers",
    "running_versions": "plugin_utils._components.linked_versions.running_versions",
    "sandbox": "plugin_utils._text.sandbox.sandbox",
    "sets_snapshotter": "module_utils._preflight.file_systems.sets_snapshotter",
    "shutdown_seconds": "module_utils._kubernetes.shutdown.shutdown_seconds",
    "systemd_command": "plugin_utils._text.systemd_text.command",
    "text_values": "plugin_utils._text.yaml_text.text_values",
    "unix_lines": "module_utils._base.plain_text.unix_lines",
    "volume_password": "module_utils._volumes.backups.password_of",
    "volume_repository": "module_utils._volumes.backups.repository_of",
    "with_checksum": "module_utils._host.firewall_table.with_checksum",
    "without_empty": "plugin_utils._text.yaml_text.without_empty",
    "workload_checks": "module_utils._checks.workload.workload_checks",
    "wrong_signer": "plugin_utils._pki.kubelet_certificate.wrong_signer",
    "yaml_json": "plugin_utils._text.yaml_text.from_json",
    "yaml_text": "plugin_utils._text.yaml_text.name_text",
}


@cache
def function_named(name: str) -> Any:
    """Return one of FUNCTIONS."""
    module, _dot, function = FUNCTIONS[name].rpartition(".")
    return getattr(import_module(f"{PACKAGE}.{module}"), function)


def compute(value: Any, name: str, /, *arguments: Any, **options: Any) -> Any:
    """Return what a function returns for a value and further arguments."""
    return function_named(name)(value, *arguments, **options)


class FilterModule:
    """Registers the filter."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        return {"_compute": compute}
