# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the tests of clusters with every option share: how to turn all off, and how to run each playbook."""

from __future__ import annotations

from http.client import HTTPConnection
from typing import NamedTuple

# An empty extra variable would count as a question of a survey without an answer.
EMPTY = "{{ '' }}"
OFF = {
    "plainkube_api_address": EMPTY,
    "plainkube_ingress_address": EMPTY,
    "plainkube_edge_address": EMPTY,
    "plainkube_firewall": False,
    "plainkube_ingress": "none",
    # They forward to the ingress.
    "plainkube_edge_services": [{"name": "api", "kind": "api"}],
    "plainkube_api_names": ["k8s.example.org"],
    "plainkube_load_balancer_addresses": [],
    "plainkube_log_server": EMPTY,
    "plainkube_monitoring": False,
    "plainkube_network_policy": False,
    "plainkube_nfs_clients": False,
    "plainkube_node_dns": False,
    "plainkube_storage": False,
}
REMOVED = {**OFF, "plainkube_remove_kept": ["local-storage", "node-dns"]}


class Use(NamedTuple):
    """A command line, with {tmp}, {cluster} and {state} to fill in, and words of its output."""

    arguments: str
    says: str
    refuses: bool = False


CONFIRMED = "--check -e confirm={cluster}"
# For the scenario external-etcd. Those that only read run for real.
PLAYBOOKS = {
    "apply_guard_rails": Use("--check", "would change"),
    "apply_quotas": Use("--check -e quota_file={tmp}/tenants.yml", "would change"),
    "audit_ingress": Use("", "by_controller: traefik:"),
    "audit_workloads": Use("", "finding"),
    "backup_etcd": Use("", "snapshot"),
    "backup_volumes": Use("", "No claim needs a backup"),
    "collect_evidence": Use("-e evidence_folder={tmp}", ".tar.gz"),
    "compare_clusters": Use("-e compare_clusters_other_kubeconfig={state}/admin.conf", "0 differences"),
    "defragment_etcd": Use("--check", "store"),
    "describe_cluster": Use("", "VRRP announcements"),
    "explain_host": Use("", "sends alerts to their receivers"),
    "explain_node": Use("", "Ready"),
    "explain_service": Use("-e service=demo/demo", "demo"),
    "export_drills": Use("-e drill_export_dir={tmp}", "changed"),
    "export_monitoring": Use("-e export_monitoring_directory={tmp}/prometheus", "changed"),
    "fill_mirror": Use("--check -e plainkube_artifact_folder={tmp}", "would get"),
    "grant_access": Use("", "grant"),
    "harden_hosts": Use("--check", "Nothing would change"),
    "list_certificates": Use("", "plainkube:collector"),
    "maintain_hosts": Use("--check", "watch"),
    "move_volume": Use("--check -e host=beta", "There is no local volume on beta"),
    "pin_checksums": Use("--check", "would get"),
    "remove_node": Use("--check -e host=watch", "Nothing stands in the way"),
    "reset": Use(CONFIRMED, "would change"),
    "restore_etcd": Use(f"{CONFIRMED} -e etcd_restore_from=repository", "This restores the backup"),
    "restore_keys": Use("--check", "A dry run does not read the repository"),
    "rotate_keys": Use("--check", "Stage drop"),
    "run_drill": Use("--check -e drill_name=dns-down", "cut alpha, beta off from cluster DNS"),
    "schedule_regular_run": Use("--check -e regular_run_timer=false", "Nothing would change"),
    "shut_down_cluster": Use("--check", "Power off"),
    # This cluster is no twin, has no volume and one etcd member, and has no v2 API without TLS.
    "activate_twin": Use(CONFIRMED, "has 1 obstacle", refuses=True),
    "refresh_twin": Use("--check", "is no twin", refuses=True),
    "restore_volume": Use("--check -e claim=demo/data", "demo/data has no backup", refuses=True),
    "replace_etcd_member": Use(f"{CONFIRMED} -e member=store", "no other member", refuses=True),
    "migrate_etcd": Use("--check -e etcd_migrate_name={cluster}", "if it speaks TLS", refuses=True),
}
# The file that runs each of the others. Only the last is no step of the scenario: it needs AWX, and no cluster.
ELSEWHERE = {
    "site": "tests/promises/test_killed_run.py",
    "status": "tests/promises/test_every_playbook.py",
    "upgrade_cluster": "tests/molecule/test_procedures.py",
    "verify_cluster": "molecule/shared/verify.yml",
    "configure_awx": "tests/integration/test_awx.py",
}


def shows_demo(address: str) -> bool:
    """Return whether the page of docs/examples/demo.yml answers at an address."""
    connection = HTTPConnection(address, 80, timeout=10)
    try:
        connection.request("GET", "/")
        return b"Your cluster works" in connection.getresponse().read()
    except OSError:
        return False
    finally:
        connection.close()
