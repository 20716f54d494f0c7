# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A removed worker and the administrator of a former cluster try to get in. The tests follow each other."""

import base64
import shutil
import time

import pytest
import yaml
from etcd_faults import play, save_snapshot
from faults_lab import FOLDER, Lab, api_at, is_ready, wait_for
from plainkube_lab.access import lab_folder
from procedures import pod_spec

INVENTORY = "faults-defaults"
REFUSED = "this-host-is-not-a-member-of-the-cluster"
# Prints the answer to each certificate of the host that is meant for the API.
TRY_ALL = """
import glob, http.client, ssl, subprocess, sys
pairs = [(path, path[:-3] + "crt") for path in glob.glob("/etc/kubernetes/pki/*.key")]
for key, certificate in [*pairs, ("/var/lib/kubelet/pki/kubelet-client-current.pem",) * 2]:
    if not certificate.endswith("/kubelet.crt"):
        context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
        context.load_cert_chain(certificate, key)
        connection = http.client.HTTPSConnection(sys.argv[1], 6443, context=context, timeout=20)
        connection.request("GET", "/api")
        response = connection.getresponse()
        print(certificate, response.status, "".join(response.read().decode().split()))
"""


def with_workers(folder, *workers):
    """Return the lab with node1 as its only control-plane host, and these workers besides."""
    shutil.copytree(FOLDER / "inventories" / INVENTORY, folder, dirs_exist_ok=True)
    inventory = yaml.safe_load((folder / "hosts.yml").read_text())
    groups = inventory["all"]["children"]
    hosts = groups["etcd"]["hosts"]
    groups["etcd"]["hosts"] = {"node1": hosts["node1"]}
    groups["workers"]["hosts"] = {name: hosts[name] for name in workers}
    (folder / "hosts.yml").write_text(yaml.safe_dump(inventory))
    return Lab(folder)


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    found = with_workers(tmp_path_factory.mktemp("all"), "node2", "node3")
    found.renew()
    works(found, "site.yml")
    return found


def works(lab, playbook, *words, **extra):
    begin = time.monotonic()
    run = play(lab, playbook, *words, **extra)
    print(f"=== {playbook} {words}: {time.monotonic() - begin:.0f} s", run.output[-2500:], sep="\n", flush=True)
    assert run.code == 0, run.output[-6000:]
    return run


def first(lab):
    return lab.members("control_plane")[0]


def answers_of_api(lab, host):
    """Return what the API says to the certificates of a host."""
    lines = lab.ssh(host, f"python3 - {lab.nodes[first(lab)].address}", TRY_ALL).splitlines()
    assert {"kube-proxy.crt", "kube-router.crt"} < {line.split()[0].rpartition("/")[2] for line in lines}, lines
    return {"refused" if REFUSED in line else line.split()[1] for line in lines}


def offer_secret(lab, name, *hosts):
    """Create a Secret whose password is its name, and a pod with it for each host."""
    api = api_at(lab, first(lab))
    api.create_namespaced_secret("default", {"metadata": {"name": name}, "stringData": {"password": name}})
    for host in hosts:
        spec = pod_spec(api, nodeName=host, volumes=[{"name": "login", "secret": {"secretName": name}}])
        spec["containers"][0]["volumeMounts"] = [{"name": "login", "mountPath": "/login"}]
        api.create_namespaced_pod("default", {"metadata": {"name": f"{name}-{host}"}, "spec": spec})


def has_secret(lab, host, name):
    return bool(lab.ssh(host, f"grep -rlsx {name} /var/lib/kubelet/pods/*/volumes", fatal=False))


def nodes(lab):
    return [node.metadata.name for node in api_at(lab, first(lab)).list_node().items]


def test_a_worker_that_was_removed_as_lost_gets_nothing_also_after_a_restore(lab, tmp_path):
    assert answers_of_api(lab, "node3") == {"200"}
    snapshot = save_snapshot(lab, "node1", tmp_path)
    lab.cut_power("node3")
    wait_for("node3 to be NotReady", lambda: not is_ready(api_at(lab, "node1"), "node3"), 120)
    works(lab, "remove_node.yml", host="node3", remove_node_lost=True)

    journal = f"journalctl --since=@{time.time():.0f} -u kubelet | grep 'Unable to register node' | tail -1"
    # Its boot does not end, because some units wait for the API.
    lab.start_node("node3")
    wait_for("its kubelet to be refused", lambda: REFUSED in lab.ssh("node3", journal, fatal=False), 90)
    offer_secret(lab, "after-removal", "node3", "node2")
    wait_for("the Secret on a member", lambda: has_secret(lab, "node2", "after-removal"), 60)
    assert (answers_of_api(lab, "node3"), answers_of_api(lab, "node2")) == ({"refused"}, {"200"})
    assert (nodes(lab), has_secret(lab, "node3", "after-removal")) == (["node1", "node2"], False)
    assert lab.ssh("node3", "crictl ps --quiet") == ""

    works(with_workers(tmp_path / "two", "node2"), "restore_etcd.yml", etcd_restore_snapshot=str(snapshot))
    assert (nodes(lab), answers_of_api(lab, "node3")) == (["node1", "node2"], {"refused"})
    assert lab.ssh("node3", "crictl ps --quiet") == ""


def test_the_inventory_adds_it_again(lab):
    servers = lab.processes(["node1"])["node1", "kube-apiserver.service"]
    works(lab, "site.yml")
    assert (is_ready(api_at(lab, "node1"), "node3"), answers_of_api(lab, "node3")) == (True, {"200"})
    offer_secret(lab, "after-return", "node3")
    wait_for("the Secret", lambda: has_secret(lab, "node3", "after-return"), 60)
    assert lab.processes(["node1"])["node1", "kube-apiserver.service"] == servers
    assert lab.converge().changed == set()


def test_a_run_with_a_limit_lets_the_api_servers_accept_its_host(lab):
    lab.ssh("node1", "sed -i s/node3/other/ /etc/kubernetes/authorization.yml")
    wait_for("the refusal", lambda: answers_of_api(lab, "node3") == {"refused"}, 90)
    works(lab, "site.yml", "--limit=node3")
    assert answers_of_api(lab, "node3") == {"200"}


def test_a_new_cluster_after_a_reset_refuses_the_former_administrator_and_takes_a_backup(lab, tmp_path):
    def nodes_for(kubeconfig):
        # The former administrator need not trust the new CA.
        text = kubeconfig.replace("certificate-authority-data:", "insecure-skip-tls-verify: true #")
        return lab.ssh(
            "node1", "cat > /root/try.conf; kubectl --kubeconfig /root/try.conf get nodes 2>&1 || true", text
        )

    admin = lab_folder(lab.description.name) / "state/admin.conf"
    offer_secret(lab, "before-reset")
    former, snapshot = admin.read_text(), save_snapshot(lab, "node1", tmp_path)
    assert "node2" in nodes_for(former)
    works(lab, "reset.yml")
    works(lab, "site.yml")
    assert "node3" in nodes_for(admin.read_text())
    assert "must be logged in" in nodes_for(former)

    works(lab, "restore_etcd.yml", etcd_restore_snapshot=str(snapshot))
    secret = api_at(lab, "node1").read_namespaced_secret("before-reset", "default")
    assert base64.b64decode(secret.data["password"]) == b"before-reset"
    assert "must be logged in" in nodes_for(former)
