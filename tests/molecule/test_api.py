# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What users of the cluster see through its API."""

from __future__ import annotations

import ipaddress
import json
import re
import time
from typing import Any

import pytest
from kubernetes import client
from kubernetes.client.rest import ApiException
from lab_cluster import Host, connect, install, members


def test_every_node_is_ready(api: client.ApiClient) -> None:
    nodes = client.CoreV1Api(api).list_node().items
    ready = {n.metadata.name for n in nodes for c in n.status.conditions if c.type == "Ready" and c.status == "True"}
    assert ready == set(members("nodes"))


def test_nodes_outside_the_workers_are_tainted(api: client.ApiClient) -> None:
    for node in client.CoreV1Api(api).list_node().items:
        tainted = any(t.key == "node-role.kubernetes.io/control-plane" for t in node.spec.taints or [])
        assert tainted == (node.metadata.name not in members("workers"))


def test_secrets_are_encrypted_in_etcd(api: client.ApiClient, namespace: str) -> None:
    client.CoreV1Api(api).create_namespaced_secret(
        namespace, {"metadata": {"name": "proof"}, "stringData": {"word": "a-word-in-the-clear"}}
    )
    host = connect(members("etcd")[0])
    command = "set -a; . /etc/etcd/etcdctl.env; etcdctl get --print-value-only /registry/secrets/%s/proof"
    raw = host.check_output(command + " | tr -cd '[:print:]'", namespace)
    assert raw.startswith("k8s:enc:secretbox:v1:key1:")
    assert "a-word-in-the-clear" not in raw


def test_the_audit_log_knows_who_read_a_secret_and_not_what_it_said(api: client.ApiClient, namespace: str) -> None:
    core = client.CoreV1Api(api)
    core.create_namespaced_secret(
        namespace, {"metadata": {"name": "audited"}, "stringData": {"word": "not-for-the-log"}}
    )
    core.read_namespaced_secret("audited", namespace)
    lines = []
    for name in members("control_plane"):
        host = connect(name)
        lines += host.run('grep -h \'"name":"audited"\' /var/log/kube-apiserver/audit.log').stdout.splitlines()
        assert "not-for-the-log" not in host.check_output("cat /var/log/kube-apiserver/audit.log")
    events = [json.loads(line) for line in lines]
    assert any(e["verb"] == "get" and e["user"]["username"] == "kubernetes-admin" for e in events)


def test_pods_that_ask_for_the_host_are_refused(api: client.ApiClient, namespace: str) -> None:
    pod: dict[str, Any] = {
        "metadata": {"name": "greedy"},
        "spec": {"hostNetwork": True, "containers": [{"name": "greedy", "image": "registry.k8s.io/pause:3.10.2"}]},
    }
    with pytest.raises(ApiException) as refused:
        client.CoreV1Api(api).create_namespaced_pod(namespace, pod)
    assert refused.value.status == 403
    assert "PodSecurity" in refused.value.body


def test_a_service_does_not_take_an_address_that_is_not_its_own(api: client.ApiClient, namespace: str) -> None:
    """With externalIPs, a Service could intercept all traffic that pods and nodes send to that address."""
    spec = {"ports": [{"port": 53}], "externalIPs": ["192.0.2.53"]}
    with pytest.raises(ApiException) as refused:
        client.CoreV1Api(api).create_namespaced_service(namespace, {"metadata": {"name": "greedy"}, "spec": spec})
    assert refused.value.status == 403
    assert "external IPs" in refused.value.body


def test_a_pod_has_no_raw_packets_unless_it_may_ask_for_them(api: client.ApiClient, namespace: str) -> None:
    """With raw sockets, a pod could spoof the addresses of other pods on its host."""
    core = client.CoreV1Api(api)
    container: dict[str, Any] = {
        "name": "reader",
        "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1",
        "imagePullPolicy": "IfNotPresent",
        "args": ["mounttest", "--file_content=/proc/self/status"],
    }
    pod: dict[str, Any] = {
        "metadata": {"name": "reader"},
        "spec": {"restartPolicy": "Never", "containers": [container]},
    }
    core.create_namespaced_pod(namespace, pod)
    end = time.monotonic() + 120
    while core.read_namespaced_pod("reader", namespace).status.phase not in ("Succeeded", "Failed"):
        assert time.monotonic() < end, core.read_namespaced_pod("reader", namespace).status
        time.sleep(0.5)
    (bounding,) = re.findall(r"CapBnd:\s*([0-9a-f]+)", core.read_namespaced_pod_log("reader", namespace))
    # Bits from linux/capability.h: 7 (SETUID), a default capability, is kept, while 13 (NET_RAW) is dropped.
    assert [int(bounding, 16) >> number & 1 for number in (7, 13)] == [1, 0]
    container["securityContext"] = {"capabilities": {"add": ["NET_RAW"]}}
    with pytest.raises(ApiException) as refused:
        core.create_namespaced_pod(namespace, {**pod, "metadata": {"name": "greedy"}})
    assert "PodSecurity" in refused.value.body


@pytest.mark.on("nodes")
def test_strangers_learn_nothing_from_the_api(host: Host) -> None:
    install(host, "curl")
    asked = "curl -s -o /dev/null -w '%%{http_code}' --cacert /etc/kubernetes/pki/ca.crt https://127.0.0.1:6443%s"
    assert host.check_output(asked, "/readyz") == "200"
    assert host.check_output(asked, "/api/v1/nodes") == "401"
    assert host.check_output(asked, "/version") == "401"


def test_name_servers_are_on_different_hosts(api: client.ApiClient) -> None:
    pods = client.CoreV1Api(api).list_namespaced_pod("kube-system", label_selector="k8s-app=kube-dns").items
    # After a graceful node shutdown, completed pods stay in the list for a while.
    hosts = [pod.spec.node_name for pod in pods if pod.status.phase == "Running"]
    assert len(set(hosts)) == len(hosts) == min(2, len(members("nodes")))


def test_new_pods_get_the_wanted_dots_unless_they_say_them(
    api: client.ApiClient, namespace: str, cluster: dict[str, Any]
) -> None:
    def options(**spec: Any) -> dict[str, str]:
        container = {
            "name": "pause",
            "image": "registry.k8s.io/pause:3.10.2",
            "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
        }
        security = {"runAsNonRoot": True, "runAsUser": 65535, "seccompProfile": {"type": "RuntimeDefault"}}
        pod = {"metadata": {"name": "pod"}, "spec": {"containers": [container], "securityContext": security, **spec}}
        made = client.CoreV1Api(api).create_namespaced_pod(namespace, pod, dry_run="All")
        given = made.spec.dns_config.options if made.spec.dns_config else []
        return {option.name: option.value for option in given or []}

    wanted = {"ndots": str(cluster["ndots"])} if cluster["ndots"] else {}
    assert options() == wanted
    assert options(dnsConfig={"searches": ["example.org"]}) == wanted
    assert options(dnsConfig={"options": [{"name": "timeout", "value": "1"}]}) == {"timeout": "1", **wanted}
    assert options(dnsConfig={"options": [{"name": "ndots", "value": "3"}]}) == {"ndots": "3"}
    assert options(dnsPolicy="Default") == {}


def test_pods_read_sub_folders_of_volumes_as_any_user(api: client.ApiClient, namespace: str) -> None:
    core = client.CoreV1Api(api)
    core.create_namespaced_config_map(namespace, {"metadata": {"name": "files"}, "data": {"a": "read"}})
    core.create_namespaced_secret(namespace, {"metadata": {"name": "files"}, "stringData": {"a": "read"}})
    items = [{"key": "a", "path": "conf.d/a"}]
    volumes: dict[str, dict[str, Any]] = {
        "config": {"configMap": {"name": "files", "items": items}},
        "secret": {"secret": {"secretName": "files", "items": items}},
        "projected": {"projected": {"sources": [{"configMap": {"name": "files", "items": items}}]}},
        "downward": {
            "downwardAPI": {"items": [{"path": "conf.d/a", "fieldRef": {"fieldPath": "metadata.labels['said']"}}]}
        },
    }
    containers = [
        {
            "name": name,
            "image": "registry.k8s.io/e2e-test-images/agnhost:2.66.1",
            "imagePullPolicy": "IfNotPresent",
            "args": ["mounttest", "--file_content=/files/conf.d/a"],
            "volumeMounts": [{"name": name, "mountPath": "/files"}],
        }
        for name in volumes
    ]
    spec = {
        "securityContext": {"runAsUser": 1000, "runAsGroup": 1000},
        "restartPolicy": "Never",
        "containers": containers,
        "volumes": [{"name": name, **source} for name, source in volumes.items()],
    }
    core.create_namespaced_pod(namespace, {"metadata": {"name": "reader", "labels": {"said": "read"}}, "spec": spec})
    end = time.monotonic() + 120
    while core.read_namespaced_pod("reader", namespace).status.phase not in ("Succeeded", "Failed"):
        assert time.monotonic() < end, core.read_namespaced_pod("reader", namespace).status
        time.sleep(0.5)
    told = {name: core.read_namespaced_pod_log("reader", namespace, container=name).strip() for name in volumes}
    assert told == dict.fromkeys(volumes, 'content of file "/files/conf.d/a": read')


def test_every_node_has_a_part_of_the_pod_network_of_its_own(api: client.ApiClient) -> None:
    nodes = client.CoreV1Api(api).list_node().items
    parts = [ipaddress.ip_network(network) for node in nodes for network in node.spec.pod_cidrs]
    assert not any(a.version == b.version and a.overlaps(b) for i, a in enumerate(parts) for b in parts[i + 1 :])


def test_etcd_has_every_member_and_they_hold_the_same_data() -> None:
    host = connect(members("etcd")[0])

    def etcdctl(command: str, *words: str) -> Any:
        return json.loads(host.check_output(f"set -a; . /etc/etcd/etcdctl.env; etcdctl {command} -w json", *words))

    assert {member["name"] for member in etcdctl("member list")["members"]} == set(members("etcd"))
    # Compare at a revision that all members have. Retry, because members do not compact at exactly the same time.
    for _again in range(5):
        revision = min(item["Status"]["header"]["revision"] for item in etcdctl("endpoint status"))
        found = [item["HashKV"] for item in etcdctl("endpoint hashkv --rev=%s", str(revision))]
        assert len(found) == len(members("etcd"))
        if len({item.get("compact_revision") for item in found}) == 1:
            break
        time.sleep(1)
    assert len({(item["hash"], item.get("compact_revision")) for item in found}) == 1, found
