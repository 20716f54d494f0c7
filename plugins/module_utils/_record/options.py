# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The inputs of which the record knows more than their names, and what shows them on a host."""

from __future__ import annotations

PROTECTION = "plainkube_deletion_protection"
REPOSITORY, MONITORING = "plainkube_backup_repository", "plainkube_monitoring"
POOL, INGRESS = "plainkube_load_balancer_addresses", "plainkube_ingress"
SHARED_ADDRESSES = ("plainkube_api_address", "plainkube_ingress_address", "plainkube_edge_address")
# Not a variable: without hosts in this group, the ingress controller has nowhere to run.
INGRESS_GROUP = "the ingress group"
SHARED = "/etc/plainkube/shared-addresses.conf"

# Files, each with a text in it, that show an input on a cluster whose record is missing or damaged.
TRACES = {
    "plainkube_api_address": ((SHARED, "vrrp_instance api-"),),
    "plainkube_ingress_address": ((SHARED, "vrrp_instance ingress-"),),
    POOL: ((SHARED, "vrrp_instance pool-"), ("/etc/plainkube/load-balancer/listeners.cfg", "")),
    "plainkube_edge_address": (("/etc/plainkube/edge/keepalived.follows-option", ""),),
    REPOSITORY: (("/etc/plainkube/etcd-backup/password", ""),),
    "plainkube_log_server": (("/etc/plainkube/log-shipping/rsyslog.conf", ""),),
    MONITORING: (("/etc/plainkube/monitored", ""),),
}
# What inputs write on hosts: with passwords and keys, of which the host may have the only copy.
SETTINGS = ("/etc/plainkube", "/etc/containerd", "/etc/kubernetes/kube-router-peer-passwords")
