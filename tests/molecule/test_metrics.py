# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Prometheus reads the metrics of every component, and nobody else does."""

from __future__ import annotations

import json
import time

import pytest
from lab_cluster import connect, description, install, members

JOBS = {"alertmanager", "apiserver", "etcd", "kube-controller-manager", "kube-dns", "kube-proxy", "kube-router"}
JOBS |= {
    "kube-scheduler",
    "kubelet",
    "logs",
    "node-dns",
    "node-exporter",
    "prometheus",
    "edge",
    "kube-state-metrics",
    "traefik",
}


@pytest.mark.on("monitoring")
def test_all_targets_are_up(host):
    install(host, "curl")
    deadline = time.monotonic() + 120
    while True:
        targets = json.loads(host.check_output("curl -sf 127.0.0.1:9090/api/v1/targets"))["data"]["activeTargets"]
        down = {target["scrapeUrl"]: target["lastError"] for target in targets if target["health"] != "up"}
        found = {target["labels"]["job"] for target in targets}
        if (not down and found == JOBS) or time.monotonic() > deadline:
            break
        time.sleep(2)
    assert (down, found) == ({}, JOBS)


@pytest.mark.on("monitoring")
def test_another_certificate_of_the_cluster_is_refused(host):
    """A worker asks itself, which the firewall allows."""
    name = members("workers")[0]
    worker, url = connect(name), f"https://{description()[name]['address']}:9900/kube-proxy"
    install(worker, "curl")
    ask = f"curl -s -o /dev/null -w '%{{http_code}}' --cacert /etc/kubernetes/pki/ca.crt {url}"
    assert worker.run(ask).stdout == "000"
    other = "--cert /etc/kubernetes/pki/kube-proxy.crt --key /etc/kubernetes/pki/kube-proxy.key"
    assert worker.run(f"{ask} {other}").stdout == "403"
