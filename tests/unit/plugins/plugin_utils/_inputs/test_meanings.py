# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Values are refused if their program would refuse or misread them, and only then."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path
from textwrap import indent
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.filter._compute import compute
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import checksum_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    shipped_catalogue,
    version_faults,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import role_names
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import router_password_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.values import VALUE_CHECKS
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs import meanings
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.answers import changes
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.spellings import Spellings
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.syntaxes import RANGE, SYNTAXES
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

INPUTS = {name: option for role in role_names() for name, option in specification_of(role).items()}


def faults(text: str) -> list[str]:
    spellings = Spellings(lambda: [(Path("all.yml"), text)])
    return [str(fault) for fault in meanings.meaning_faults(INPUTS, {"a": yaml.safe_load(text)}, spellings.place)]


def test_every_input_has_a_syntax_and_every_syntax_is_used() -> None:
    """For a new input, see "Inputs" in docs/design.md."""
    open_ended = [name for name, option in INPUTS.items() if option.get("type") != "bool" and "choices" not in option]
    assert [name for name in open_ended if not meanings.rules_of(INPUTS[name])] == []
    used = {rule.syntax for option in INPUTS.values() for rule in meanings.rules_of(option)}
    assert {name for name in used if not RANGE.fullmatch(name)} == {*SYNTAXES, *meanings.UNCHECKED}


def test_the_defaults_are_valid() -> None:
    plain = {name: option["default"] for name, option in INPUTS.items() if "default" in option}
    assert len(plain) > 150
    assert faults(yaml.safe_dump(plain)) == []


@pytest.mark.parametrize(
    "text",
    [
        "control_plane_shutdown_delay: 1m30.5s",
        "edge_timeouts: {connect: 2500, client: 50000, tunnel: 1d, server: 0}",
        "ingress_nginx_keepalive_timeout: 75",
        "ingress_nginx_worker_shutdown_timeout: 1h 30m",
        "kube_router_memory_limit: infinity",
        "kube_router_memory_limit: ''",
        "node_system_reserved: {cpu: 0.5, memory: 1G, pid: '1000'}",
        "node_eviction_hard: {memory.available: 5%, nodefs.inodesFree: '1000', nodefs.available: '0'}",
        "etcd_backup_read_data_subset: 1/7",
        "dns_upstreams: ['192.0.2.53:5353', '2001:db8::53', '[2001:db8::53]:53', 'tls://192.0.2.53']",
        "dns_image: registry.example.org:5000/dns/coredns:v1.12.0@sha256:0123abcd",
        "etcd_extra_arguments: {a: two words, b: 8_589_934_592, c: false, d: null}",
        "host_sysctls: {net.ipv4.ip_local_port_range: 1024 65000, vm.swappiness: null}",
        "control_plane_certificate_days: 730",
        "plainkube_zone: 8\nother: 010  # plainkube_zone: 010",
        "plainkube_zone: '010'",
        "plainkube_backup_environment: {GOMAXPROCS: 2, AWS_ACCESS_KEY_ID: 123456}",
        "node_extra_config: {mode: 0644, mark: 0x4000, day: 2027-03-31}",
        "host_firewall_client_networks: [203.0.113.7/24, 0.0.0.0/0, 128.0.0.0/1]",
    ],
)
def test_what_a_program_reads_as_it_is_meant_is_accepted(text: str) -> None:
    assert faults(text) == []


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("control_plane_shutdown_delay: 5", "5 is not a duration"),
        ("node_dns_stale: 1d", 'node_dns_stale: "1d" is not a duration'),
        ("edge_timeouts: {client: 600}", "edge_timeouts.client: 600 needs a unit"),
        ("edge_timeouts: {clients: 10m}", '"clients" is not one of'),
        ("edge_check_interval: 2", "needs a unit"),
        ("edge_hard_stop_after: 1h30m", "with one unit"),
        ("etcd_backup_calendar: 0 * * * *", "OnCalendar"),
        ("kube_router_memory_limit: 512Mi", "like 512M"),
        ("kube_router_cpu_limit: 500m", "not a percentage"),
        ("ingress_nginx_body_size: 8Mi", "size of NGINX"),
        ("dns_memory_limit: 512m", "like 512Mi"),
        ("node_system_reserved: {memory: 1GB}", "node_system_reserved.memory"),
        ("node_kube_reserved: {cpu: 500M}", "amount of CPU"),
        ("node_eviction_hard: {memory: 1Gi}", "eviction signal"),
        ("node_eviction_hard: {nodefs.available: 110%}", "percentage"),
        ("edge_router_id: 256", "from 1 to 255"),
        ("dns_nodes_per_replica: 0", "at least 1"),
        ("verify_host_port: 70000", "from 0 to 65535"),
        ("plainkube_pod_cidr: 10.244.0.0/255.255.0.0", "prefix length"),
        ("dns_upstreams: ['192.0.2.53 # first']", "dns_upstreams[0]"),
        ("node_dns_zones: {example.org: [ns.example.org]}", "node_dns_zones.example.org[0]"),
        ("node_taints: [{key: a b, effect: NoSchedule}]", "node_taints[0].key"),
        ("ingress_nginx_tolerations: [{effect: noschedule}]", "is not NoSchedule"),
        ("etcd_data_dir: data", "absolute path"),
        ("verify_image: https://example.org/a", "name of an image"),
        ("node_extra_arguments: {--v: 2}", "without leading dashes"),
        ("node_extra_arguments: {a: [hush]}", "node_extra_arguments.a: the value must be text"),
        ("node_extra_arguments: {a: {b: hush}}", "must be text"),
        ('node_extra_arguments: {a: "hush\\n"}', "line break"),
        ('plainkube_backup_environment: {A: "hush\\nhush"}', "line break"),
        ("kube_router_peers: [{address: hush}]", "(not shown)"),
        ("plainkube_zone: 010", "(all.yml, line 1). Put it in quotes"),
        ("plainkube_zone: 1_2 # a rack", "Put it in quotes"),
        ("node_extra_arguments:\n  a: 12:30", "(all.yml, line 2)"),
        ("plainkube_ingress_instances:\n- name: a\n  namespaces:\n  - 007", "namespaces[0]: YAML reads it as a number"),
        ("plainkube_applications: [{name: a, values: {at: 12:30}}]", "[0].values.at: YAML reads it as a number"),
        ("plainkube_applications: [{name: a, values: {ports: [2222:22]}}]", "values.ports[0]: YAML reads it"),
        ("plainkube_applications: [{name: a, values: {since: 2027-03-31T10:00:00Z}}]", "as a time"),
        ("host_firewall_ports: [{port: 1, from: [198.51.100.7/2]}]", "lost a digit"),
        ("host_firewall_admin_networks: ['2001:db8::1/12']", "lost a digit"),
        ("vault_id: 0123456\nplainkube_backup_environment: {A: 42798}", "(all.yml, line 1)"),
    ],
)
def test_a_value_that_would_be_refused_or_misread_is_one_fault(text: str, words: str) -> None:
    (fault,) = faults(text)
    assert words in fault
    assert "hush" not in fault


def test_incomplete_versions_get_their_own_advice() -> None:
    assert "add the patch number" in version_faults("1.37")[0]
    ((_value, problem, remedy),) = checksum_faults(shipped_catalogue(), {"kubelet": {"v1.37.3": {}}})
    assert (problem, remedy) == ("must be written without the v", 'Write "1.37.3".')


FREE_FORM = [
    name
    for name, option in INPUTS.items()
    if "dict" in (option.get("type"), option.get("elements")) and "options" not in option
]


@pytest.mark.parametrize("name", FREE_FORM)
def test_no_free_form_input_changes_a_password_of_digits(name: str) -> None:
    value = "{a: [{key: 01234567}]}"
    found = faults(f"{name}: {value}" if INPUTS[name]["type"] == "dict" else f"{name}: [{value}]")
    assert [fault for fault in found if ".a[0].key: YAML reads it as a number" in fault]
    assert str(0o1234567) not in str(found)


LISTS = [name for name, option in INPUTS.items() if option.get("elements") in ("str", "path")]


def test_a_list_is_split_at_spaces_unless_its_items_can_have_them() -> None:
    """If the items of a new list can have spaces, give them a syntax such as line."""
    split = {name: changes({name: "My Project/a, b\nc"}, {}, INPUTS.get)[name] for name in LISTS}
    whole = {name for name in LISTS if split[name] == ["My Project/a", "b", "c"]}
    assert all(split[name] == ["My", "Project/a", "b", "c"] for name in split.keys() - whole)
    paths = {
        name for name in LISTS if re.search(r"\b(files|paths|directories)\b", str(INPUTS[name]["description"]).lower())
    }
    assert {"workload_audit_manifests", "ingress_audit_manifests"} <= paths
    assert {"compare_clusters_ignore", "twin_exclude", "authorities_admin_organizations"} <= whole
    assert paths - whole <= {"preflight_kernel_modules"}
    assert not whole & {"workload_audit_namespaces", "plainkube_api_names", "rotate_keys_only"}


def texts_in(path: str, option: dict[str, Any]) -> list[str]:
    """Return the path of each text in the specification of an input."""
    inner = [found for key, one in option.get("options", {}).items() for found in texts_in(f"{path}.{key}", one)]
    return [path] if option.get("type", "str") == "str" else inner


# Their readers ignore line ends.
TRIMMED = {
    "container_runtime_registries.client_key",
    "etcd_backup_password",
    "etcd_backup_sftp_key",
    "local_volumes_sftp_key",
    "local_volumes_twin_sftp_key",
    "plainkube_backup_password",
    "plainkube_twin_password",
    "twin_sftp_key",
}
SECRETS = [
    path
    for name, option in INPUTS.items()
    for path in texts_in(name, option)
    if re.search(r"(password|passphrase|token|secret|(sftp|client|api|private)_key|heartbeat_url|_proxy)$", path)
]


@pytest.mark.parametrize("end", ["\n", "\r\n"])
@pytest.mark.parametrize("path", sorted(set(SECRETS) - TRIMMED))
def test_a_secret_with_a_line_end_is_refused(path: str, end: str) -> None:
    """Give a new secret the syntax secret."""
    name, _dot, key = path.partition(".")
    secret = {"heartbeat_url": "https://hush", "http_proxy": "http://hush:1", "state_passphrase": "hush" + "c0a1" * 4}
    text = secret.get("_".join(name.split("_")[-2:]), "hush")
    beside = {key: 1 if one["type"] == "int" else "192.0.2.1" for key, one in INPUTS[name].get("options", {}).items()}
    beside = {key: value for key, value in beside.items() if INPUTS[name]["options"][key].get("required")}

    def found(text: str) -> set[str]:
        value = [{**beside, key: text}] if key else text
        of_contract = [" ".join(words) for words in VALUE_CHECKS.get(name, lambda _value: ())(value)]
        of_edge = router_password_faults({"a": {name: value, "edge_address": "a"}}, {"a": {}}, ["a"])
        return {*faults(yaml.safe_dump({name: value})), *of_contract, *map(str, of_edge)}

    new = found(text + end) - found(text)
    assert new
    assert "hush" not in str(new)


def test_a_secret_of_a_receiver_with_a_line_end_is_refused_but_not_its_text() -> None:
    text = 'kube_monitoring_receivers: [{name: a, slack_configs: [{api_url: "https://hush\\n", text: "a\\n"}]}]'
    (fault,) = faults(text)
    assert "slack_configs[0].api_url: the value (not shown) has a line break" in fault


@pytest.mark.parametrize("saved", [lambda text: text.replace("\n", "\r\n"), lambda text: indent(text, "  ").rstrip()])
def test_a_key_for_ssh_is_written_as_openssh_wrote_it(saved: Callable[[str], str]) -> None:
    key = Ed25519PrivateKey.generate().private_bytes(Encoding.PEM, PrivateFormat.OpenSSH, NoEncryption()).decode()
    assert compute(saved(key), "unix_lines") == key
