# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which connections are tried, and what a failure says."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.trial import (
    faults,
    probes,
    untried,
    warnings,
)

HOSTS = [{"name": f"h{number:03}", "address": f"192.0.2.{number}"} for number in range(1, 201)]
NAMES = [host["name"] for host in HOSTS]
CLUSTER = {
    "_states": {"kube-proxy": "wanted", "node-routes": "wanted"},
    "topology": {"etcd": HOSTS[:3], "control_plane": HOSTS[:3], "nodes": HOSTS},
    "api_port": 7443,
    "pod_cidrs": ["10.244.0.0/16", "fd00:1::/48"],
}


def test_every_node_tries_every_api_server_and_the_work_grows_with_the_hosts():
    found = probes(CLUSTER, NAMES, NAMES)
    assert sum(probe.port == "7443" for probe in found) == 3 * 199
    assert len(found) < 15 * len(HOSTS)


def test_only_a_new_host_listens_and_only_hosts_of_the_run_send():
    found = probes(CLUSTER, ["h009"], ["h001", "h009"])
    assert {(*probe[:2], probe.port) for probe in found} == {
        ("h001", "h009", "10250"),
        ("h001", "h009", "10.244.0.0/16"),
    }


def test_each_host_gets_the_advice_for_its_own_firewall():
    lost = [probe for probe in probes(CLUSTER, NAMES[:3], NAMES) if probe.port == "2380"]
    firewalls = {"h001": "ufw", "h002": "firewalld"}
    advice = {finding.host: finding.remedy for finding in faults(CLUSTER, lost, firewalls)}
    assert "fd00:1::/48; do ufw allow from $source" in advice["h001"]
    assert "firewall-cmd --reload" in advice["h002"]
    assert "security group" in advice["h003"]
    assert [finding.host for finding in warnings(CLUSTER, firewalls)] == ["h002", "h001"]


def test_what_cannot_be_tried_is_named_once():
    [finding] = untried([probe for probe in probes(CLUSTER, NAMES[:2], NAMES) if probe.port == "2380"])
    assert (finding.host, finding.problem) == ("h001, h002", "this traffic could not be tried: etcd peer traffic")
    assert list(untried([])) == []
