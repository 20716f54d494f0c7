# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The world around a running cluster changes, and site.yml or the documented remedy makes it work again."""

from __future__ import annotations

import json
import time

import pytest
from certificates_past import expire_leaf_certificates
from faults_lab import api_at, is_ready, overlay, wait_for
from plainkube_lab import podman
from plainkube_lab.access import lab_folder
from procedures import pod_spec, said
from surroundings import ASK, name_server, webhook

INVENTORY = "faults-two"
SERVER, WORKER = "alpha", "beta"
OLD_ADDRESS, NEW_ADDRESS = "10.89.89.12", "10.89.89.22"
NAME_SERVERS = ("10.89.89.201", "10.89.89.202")
CACHE, CLUSTER_DNS = "169.254.20.10", "10.96.0.10"
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"
STORE = "/var/lib/cni/networks/plainkube"
DATABASE = "/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db"
DENY_ALL = {
    "apiVersion": "networking.k8s.io/v1",
    "kind": "NetworkPolicy",
    "metadata": {"name": "deny"},
    "spec": {"podSelector": {"matchLabels": {"app": "denied"}}, "policyTypes": ["Ingress"]},
}
DEAD_API = {
    "apiVersion": "apiregistration.k8s.io/v1",
    "kind": "APIService",
    "metadata": {"name": "v1.gone.example.org"},
    "spec": {
        **{"group": "gone.example.org", "version": "v1", "groupPriorityMinimum": 100, "versionPriority": 100},
        "service": {"namespace": "default", "name": "gone"},
    },
}
# As cloud-init and DHCP would, now and at each boot.
MOVE = f"""set -e
cat >/usr/local/sbin/move <<END
hostname somewhere-else
echo nameserver {NAME_SERVERS[1]} >/etc/resolv.conf
ip address del {OLD_ADDRESS}/24 dev eth0 && ip address add {NEW_ADDRESS}/24 dev eth0
ip route replace default via 10.89.89.1
END
printf '[Unit]\\nBefore=network-online.target\\n[Service]\\nType=oneshot\\nExecStart=/bin/sh /usr/local/sbin/move\\n' \\
  >/etc/systemd/system/move.service
systemctl add-wants network-online.target move.service
systemctl start move.service
"""


def on(lab, host, command, fatal=True):
    """Return the output of a command on a host, whatever its address is."""
    return podman.podman("exec", lab.nodes[host].container, "sh", "-c", command, check=fatal, timeout=120).stdout


def kubectl(lab, words, *things):
    text = json.dumps({"apiVersion": "v1", "kind": "List", "items": things})
    return lab.ssh(SERVER, f"{KUBECTL} {words}", text)


def create_pod(lab, name, **container):
    metadata = {"name": name, "labels": {"app": name}}
    spec = pod_spec(api_at(lab, SERVER), nodeName=WORKER, tolerations=[{"operator": "Exists"}])
    spec["containers"][0].update(container)
    kubectl(lab, "apply -f -", {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})


def address_of(lab, name):
    kubectl(lab, f"wait --for=condition=Ready --timeout=100s pod/{name}")
    return kubectl(lab, f"get pod {name} -o jsonpath={{.status.podIP}}")


def answers(lab, pod):
    command = f"curl -s -m 3 http://{address_of(lab, pod)}:8080/hostname"
    return lab.ssh(SERVER, command, fatal=False) == pod


def resolves(lab, expected):
    """Return whether the worker's cache and each CoreDNS pod answer a new outside name with this address."""
    pods = kubectl(lab, "-n kube-system get pods -l k8s-app=kube-dns -o jsonpath={..status.podIP}").split()
    asked = (f"python3 -c '{ASK}' {server} n{time.time_ns()}" for server in (CACHE, CLUSTER_DNS, *pods))
    return {on(lab, WORKER, command, fatal=False).strip() for command in asked} == {expected}


def explained(lab):
    return said(lab.converge("--limit", WORKER, playbook="playbooks/explain_node.yml"))


def boot(lab, host):
    lab.start_node(host)
    wait_for("systemd", lambda: on(lab, host, "systemctl is-active ssh", fatal=False) == "active\n", 60)


def reports_again(lab):
    """Wait until the worker's present kubelet has reported, and it is Ready."""

    def renewed():
        return kubectl(lab, f"-n kube-node-lease get lease {WORKER} -o jsonpath={{.spec.renewTime}}")

    before = renewed()
    wait_for("a Ready worker", lambda: renewed() != before and is_ready(api_at(lab, SERVER), WORKER), 120)


def test_a_node_that_was_deleted_registers_again(lab):
    kubectl(lab, f"delete node {WORKER}")
    assert f"{WORKER} is not registered because its kubelet has lost touch with the API" in explained(lab)
    assert f"kubelet: it has failed the check node-follows: {WORKER} is not registered" in said(lab.converge())
    assert is_ready(api_at(lab, SERVER), WORKER)
    assert lab.converge().changed == set()


def test_frozen_services_restart_and_others_keep_running(lab):
    before = lab.processes()
    frozen = {(WORKER, "kube-proxy.service"), (SERVER, "kube-scheduler.service")}
    for key in frozen:
        lab.ssh(key[0], f"kill -STOP {before[key].pid}")
    lab.converge()
    assert {key for key, process in lab.processes().items() if process.pid != before[key].pid} == frozen


def test_a_pod_without_rules_is_named_and_gets_them(lab):
    lab.ssh(WORKER, "systemctl kill --signal=STOP kube-router")
    create_pod(lab, "unprotected")
    address_of(lab, "unprotected")
    assert "no NetworkPolicy is enforced for default/unprotected" in explained(lab)
    assert "restarted kube-router: it has failed the check" in said(lab.converge())


def test_a_new_trusted_ca_restarts_what_has_read_the_old_ones(lab):
    before = lab.processes()
    lab.ssh(WORKER, "cp /etc/kubernetes/pki/ca.crt /usr/local/share/ca-certificates/site.crt && update-ca-certificates")
    lab.converge()
    again = {key for key, process in lab.processes().items() if process.pid != before[key].pid}
    assert again == {(WORKER, "containerd.service")}


def test_an_aggregated_api_that_is_gone_disturbs_no_run(lab):
    kubectl(lab, "apply -f -", DEAD_API)
    lab.converge(playbook="playbooks/verify_cluster.yml")
    assert lab.converge().changed == set()
    kubectl(lab, "delete -f -", DEAD_API)


def test_a_kubelet_whose_etcd_went_back_in_time_follows_it_again(lab):
    freeze = "systemctl kill --signal={} etcd"
    lab.ssh(SERVER, f"{freeze.format('STOP')}; cp -a /var/lib/etcd /var/lib/etcd-then; {freeze.format('CONT')}")
    put = "set -a; . /etc/etcd/etcdctl.env; seq 1500 | xargs -P 4 -n 1 etcdctl put /filler >/dev/null"
    lab.ssh(SERVER, put, timeout=600)
    create_pod(lab, "forgotten")
    address_of(lab, "forgotten")
    units = "kube-scheduler kube-controller-manager kube-apiserver etcd"
    back = "rm -r /var/lib/etcd/member && mv /var/lib/etcd-then/member /var/lib/etcd && rm -r /var/lib/etcd-then"
    lab.ssh(SERVER, f"systemctl kill --signal=KILL {units}; systemctl stop {units}; {back}")
    lab.cut_power(SERVER)
    boot(lab, SERVER)
    wait_for("the API", lambda: lab.ssh(SERVER, f"{KUBECTL} get --raw /readyz", fatal=False) == "ok", 120)
    reports_again(lab)
    create_pod(lab, "later")
    time.sleep(10)
    assert "its kubelet has lost touch with the API" in explained(lab)
    lab.converge()
    assert answers(lab, "later")
    wait_for(
        "the end of the forgotten pod", lambda: not on(lab, WORKER, "crictl pods -q --state ready --name forgotten"), 60
    )


def test_the_remedy_for_a_damaged_containerd_leaks_no_address(lab):
    # For its host port.
    kubectl(lab, "label namespace default pod-security.kubernetes.io/enforce=privileged")
    create_pod(lab, "survivor", ports=[{"containerPort": 8080, "hostPort": 28080}])
    address_of(lab, "survivor")
    damage = f"dd if=/dev/zero of={DATABASE} bs=4096 seek=2 count=60 conv=notrunc"
    on(lab, WORKER, f"systemctl stop kubelet containerd && {damage}")
    lab.cut_power(WORKER)
    boot(lab, WORKER)
    wait_for("a crash", lambda: on(lab, WORKER, "systemctl show -P NRestarts containerd") != "0\n", 60)
    assert "containerd's database is damaged" in explained(lab)
    failed = lab.site()
    assert (failed.code != 0, 'see "containerd does not start"' in said(failed)) == (True, True), failed.output[-3000:]

    on(lab, WORKER, "systemctl stop kubelet containerd && find /var/lib/containerd -xdev -mindepth 1 -delete")
    lab.lab("restart", WORKER)
    lab.converge()
    assert answers(lab, "survivor")
    assert lab.ssh(SERVER, f"curl -s -m 3 http://{OLD_ADDRESS}:28080/hostname") == "survivor"

    def leaked():
        running = kubectl(lab, f"get pods -A --field-selector spec.nodeName={WORKER} -o jsonpath={{..status.podIP}}")
        return {name for name in on(lab, WORKER, f"ls {STORE}").split() if name[0].isdigit()} - {*running.split()}

    wait_for("the end of the smoke test's pods", lambda: not leaked(), 60)


def test_expired_certificates_are_renewed_although_a_webhook_is_down(lab, tmp_path):
    *serving, hook = webhook(pod_spec(api_at(lab, SERVER))["containers"][0]["image"], WORKER, tmp_path)
    kubectl(lab, "apply -f -", *serving)
    address_of(lab, "policy")
    kubectl(lab, "apply -f -", hook)
    expire_leaf_certificates(lab, lab_folder(lab.description.name) / "state")
    for host in (WORKER, SERVER):
        lab.cut_power(host)
    for host in (WORKER, SERVER):
        boot(lab, host)
    lab.converge()
    address_of(lab, "policy")
    # Only the webhook can allow this.
    kubectl(lab, "create clusterrolebinding trial --clusterrole=view --user=nobody --dry-run=server")
    kubectl(lab, "delete validatingwebhookconfiguration policy")


def test_name_servers_are_followed_without_a_run_and_silent_ones_are_named(lab):
    before = lab.processes()
    with name_server(lab, NAME_SERVERS[0]):
        lab.each([*lab.nodes], f"echo nameserver {NAME_SERVERS[0]} >/etc/resolv.conf")
        wait_for("answers of the new server", lambda: resolves(lab, NAME_SERVERS[0]), 30)
        assert lab.converge().changed == set()
    assert lab.processes() == before
    assert "No name server of this host answers" in said(lab.converge(playbook="playbooks/verify_cluster.yml"))
    assert "its pods cannot resolve names outside the cluster" in explained(lab)


@pytest.fixture
def moved(lab, tmp_path):
    """Return the lab with another address of the worker in its inventory."""
    known_hosts = lab_folder(lab.description.name) / "known_hosts"
    known_hosts.write_text(known_hosts.read_text().replace(OLD_ADDRESS, f"{OLD_ADDRESS},{NEW_ADDRESS}"))
    return overlay(lab, tmp_path, {WORKER: {"ansible_host": NEW_ADDRESS}})


def test_a_worker_gets_another_address_host_name_and_name_server(lab, moved):
    for name in ("denied", "allowed"):
        create_pod(lab, name)
    kubectl(lab, "apply -f -", DENY_ALL)
    wait_for("the policy", lambda: answers(lab, "allowed") and not answers(lab, "denied"), 60)

    with name_server(lab, NAME_SERVERS[1]):
        on(lab, WORKER, MOVE)
        on(lab, SERVER, f"echo nameserver {NAME_SERVERS[1]} >/etc/resolv.conf")
        assert "checks of the smoke test passed" in said(moved.converge())
        assert (answers(lab, "allowed"), answers(lab, "denied"), resolves(lab, NAME_SERVERS[1])) == (True, False, True)
        assert moved.converge().changed == set()

        lab.cut_power(WORKER)
        boot(lab, WORKER)
        reports_again(lab)
        assert on(lab, WORKER, "hostname") == "somewhere-else\n"
        wait_for("the pods", lambda: answers(lab, "allowed"), 120)
        assert not answers(lab, "denied")
