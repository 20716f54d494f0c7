# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster with monitoring: only the collector reads metrics, health is quiet, and incidents are reported."""

from __future__ import annotations

import json
import subprocess
import time
from functools import partial

import pytest
import watched
import yaml
from alert_metrics import missing_metrics
from etcd_servers import promtool
from faults_lab import api_at, wait_for
from kubernetes import client
from procedures import pod_spec

INVENTORY = "faults-monitoring"
# The hosts of a lab share one disk.
OF_THE_LAB = {"EtcdDiskSlow"}
OWN = "/etc/plainkube/prometheus"
NAMESPACE = "incidents"


def targets(lab):
    return watched.get(lab, "/api/v1/targets")["activeTargets"]


def status(lab, host, url, *options):
    """Return the status of an answer, 000 if the connection fails."""
    ask = f"curl -s -m 5 -o /dev/null -w '%{{http_code}}' {' '.join(options)} '{url}'"
    return lab.ssh(host, ask, fatal=False)


def firing(lab):
    return {labels["alertname"] for labels in watched.query(lab, 'ALERTS{alertstate="firing"}')} - OF_THE_LAB


def test_all_targets_are_up_and_a_second_run_changes_nothing(lab):
    wait_for("all targets", lambda: all(target["health"] == "up" for target in targets(lab)), 120)
    jobs = [target["labels"]["job"] for target in targets(lab)]
    on_each = (
        "apiserver",
        "etcd",
        "kube-controller-manager",
        "kube-proxy",
        "kube-router",
        "kube-scheduler",
        "node-dns",
    )
    others = {"kubelet": 9, "node-exporter": 5, "kube-dns": 2, "traefik": 2, "kube-state-metrics": 1, "registry": 1}
    expected = {**dict.fromkeys(on_each, 3), **others, "prometheus": 1, "alertmanager": 1, "edge": 1, "probe": 1}
    assert {job: jobs.count(job) for job in jobs} == expected
    assert lab.converge().changed_themselves == set()


def test_kubectl_top_answers(lab):
    usage = client.CustomObjectsApi(api_at(lab, "alpha").api_client)
    nodes = usage.list_cluster_custom_object("metrics.k8s.io", "v1beta1", "nodes")["items"]
    assert sorted(node["metadata"]["name"] for node in nodes) == lab.members("workers")


def test_only_the_collector_reads_metrics(lab):
    collector = (f"--cacert {OWN}/ca.crt", f"--cert {OWN}/collector.crt", f"--key {OWN}/collector.key")
    pki = "/etc/kubernetes/pki"
    other = (f"--cacert {pki}/ca.crt", f"--cert {pki}/kube-proxy.crt", f"--key {pki}/kube-proxy.key")
    for url in sorted(
        target["scrapeUrl"] for target in targets(lab) if target["labels"]["job"] not in ("registry", "probe")
    ):
        assert status(lab, watched.HOST, url, *collector) == "200", url
        assert status(lab, watched.HOST, url, collector[0]) in ("000", "401"), url
        assert status(lab, "alpha", url, *other) == "403", url
    proxy, api = "https://10.89.93.11:9900", "https://10.89.93.11:6443"
    assert status(lab, watched.HOST, f"{proxy}/kube-dns/127.0.0.1", *collector) == "403"
    assert status(lab, watched.HOST, f"{proxy}/nothing", *collector) == "404"
    assert status(lab, watched.HOST, f"{api}/api/v1/namespaces/kube-system/pods", *collector) == "403"


def test_other_nodes_cannot_read_the_metrics_of_pods(lab):
    pods = api_at(lab, "alpha").list_pod_for_all_namespaces().items
    ports = [(pod, port) for pod in pods for port in pod.spec.containers[0].ports or () if port.name == "metrics"]
    assert len(ports) == 5
    for pod, port in ports:
        hosts = (pod.spec.node_name, next(host for host in lab.members("workers") if host != pod.spec.node_name))
        url = f"http://{pod.status.pod_ip}:{port.container_port}/metrics"
        assert [status(lab, host, url) for host in hosts] == ["200", "000"]


def test_the_export_serves_another_prometheus(lab, tmp_path):
    where = {"export_monitoring_directory": str(tmp_path), "export_monitoring_installed_at": str(tmp_path)}
    export = partial(lab.converge, playbook="playbooks/export_monitoring.yml", extra=where)
    export()
    assert export().changed_themselves == set()
    subprocess.run([promtool(), "check", "config", tmp_path / "scrape.yml"], check=True)
    subprocess.run([promtool(), "check", "rules", tmp_path / "rules.yml"], check=True)
    jobs = yaml.safe_load((tmp_path / "scrape.yml").read_text())["scrape_configs"]
    etcd = next(job for job in jobs if job["job_name"].endswith("/etcd"))
    tls, url = etcd["tls_config"], f"https://{etcd['static_configs'][0]['targets'][0]}{etcd['metrics_path']}"
    ask = [
        "curl",
        "-sf",
        "--noproxy",
        "*",
        "--cacert",
        tls["ca_file"],
        "--cert",
        tls["cert_file"],
        "--key",
        tls["key_file"],
    ]
    assert b"etcd_server_has_leader 1" in subprocess.run([*ask, url], check=True, capture_output=True).stdout


@pytest.mark.long
def test_a_healthy_cluster_is_quiet_for_twenty_minutes(lab):
    wait_for("the end of earlier alerts", lambda: not firing(lab), 1200, 10)
    time.sleep(20 * 60)
    fired = watched.query(lab, 'max_over_time(ALERTS{alertstate="firing"}[20m])')
    assert {labels["alertname"] for labels in fired} - OF_THE_LAB == set()


def cause_incidents(lab, core):
    """Start what raises the alerts that this returns."""
    core.create_namespace({"metadata": {"name": NAMESPACE}})
    wait_for("the service account", lambda: core.list_namespaced_service_account(NAMESPACE).items, 60)
    container = pod_spec(core)["containers"][0]
    # The first probe of each start tells it to fail two minutes later.
    crash = {"httpGet": {"path": "/exit?code=1&wait=120s", "port": 8080}, "periodSeconds": 2, "failureThreshold": 30}
    pods = {
        "crashes": {**container, "startupProbe": crash},
        "never-ready": {**container, "readinessProbe": {"httpGet": {"path": "/", "port": 9}}},
        "never-starts": {**container, "image": "127.0.0.1:9/missing:1"},
    }
    for name, own in pods.items():
        metadata = {"name": name, "labels": {"app": name}}
        core.create_namespaced_pod(NAMESPACE, {"metadata": metadata, "spec": {"containers": [own]}})
    spec = {"selector": {"app": "never-ready"}, "ports": [{"port": 80}]}
    core.create_namespaced_service(NAMESPACE, {"metadata": {"name": "empty"}, "spec": spec})
    core.create_namespaced_resource_quota(NAMESPACE, {"metadata": {"name": "pods"}, "spec": {"hard": {"pods": "3"}}})
    lab.ssh(watched.HOST, "systemctl stop registry")
    return {"ContainerKeepsCrashing", "PodNotReady", "ServiceWithoutEndpoints", "QuotaAlmostUsedUp", "RegistryDown"}


def use_everything(lab, core, namespace):
    """Make the series exist that a new cluster does not have yet."""
    name, labels = {"name": "web"}, {"app": "web"}
    template = {"metadata": {"labels": labels}, "spec": pod_spec(core)}
    workload = {"metadata": name, "spec": {"selector": {"matchLabels": labels}, "template": template}}
    client.AppsV1Api(core.api_client).create_namespaced_stateful_set(namespace, workload)
    core.create_namespaced_resource_quota(namespace, {"metadata": name, "spec": {"hard": {"pods": "3"}}})
    core.create_namespaced_service(
        namespace, {"metadata": name, "spec": {"selector": labels, "ports": [{"port": 8080}]}}
    )
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {**name, "port": {"number": 8080}}}}
    ingress = {"metadata": name, "spec": {"rules": [{"host": "web.example.org", "http": {"paths": [path]}}]}}
    client.NetworkingV1Api(core.api_client).create_namespaced_ingress(namespace, ingress)
    lab.ssh("alpha", "for unit in backup check rehearse; do systemctl start etcd-backup@$unit; done", timeout=300)
    ask = partial(status, lab, watched.HOST, "http://10.89.93.21/", "-H 'Host: web.example.org'")
    wait_for("an answer through the edge", lambda: ask() == "200", 120)


def test_every_metric_of_the_rules_exists(lab):
    core, missing = api_at(lab, "alpha"), partial(missing_metrics, partial(watched.get, lab))
    core.create_namespace({"metadata": {"name": "used"}})
    try:
        use_everything(lab, core, "used")
        # Two scrapes.
        time.sleep(65)
        # This lab has no log server and no volume. The life test has the first, and test_full_disks.py the second.
        assert missing().keys() == {"LogQueueFilling", "LogsLost", "VolumeAlmostFull", "VolumeOverItsSize"}
    finally:
        core.delete_namespace("used")


def test_incidents_reach_the_receiver(lab):
    core, earlier = api_at(lab, "alpha"), len(watched.received(lab))

    def arrived():
        return {alert["labels"]["alertname"]: alert for alert in watched.received(lab)[earlier:]}

    try:
        expected = cause_incidents(lab, core)
        wait_for("the alerts", lambda: expected <= arrived().keys(), 15 * 60, 10)
    finally:
        print(json.dumps(arrived(), indent=1))
        core.delete_namespace(NAMESPACE)
        watched.serve(lab, "registry")
    page, _hash, anchor = arrived()["ContainerKeepsCrashing"]["annotations"]["runbook_url"].partition("#")
    assert f'id="{anchor}"' in lab.ssh(watched.HOST, f"curl --silent --fail {page}")


def test_turning_it_off_removes_it(lab):
    off = {"plainkube_monitoring": False}
    lab.converge(extra=off)
    left = lab.each(lab.members("workers"), "ls /etc/plainkube /etc/systemd/system; ss -Hltn")
    assert [host for host, text in left.items() if "metrics-proxy" in text or ":990" in text] == []
    pods = api_at(lab, "alpha").list_namespaced_pod("kube-system").items
    assert [
        pod.metadata.name for pod in pods if "metrics" in pod.metadata.name and not pod.metadata.deletion_timestamp
    ] == []
    assert lab.converge(extra=off).changed_themselves == set()
