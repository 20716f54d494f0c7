# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The life of one cluster with every option and every kind of host, from its dry run to its reset.

The tests run in order. With KEEP set, the lab stays, and -k or --deselect goes on from a later step.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import threading
import time
from contextlib import ExitStack, closing, contextmanager
from datetime import timedelta
from functools import partial
from http.client import HTTPConnection
from types import SimpleNamespace

import pytest
import sick
from all_options import OFF, REMOVED, shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import Api
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.rotation_api import rewrite_secrets
from certificates_past import expire_leaf_certificates, shorten_authorities
from drift import cause_drift
from etcd_faults import ETCDCTL, STORE_ACCESS, backup_store, hashes, names, put, restore, save_snapshot
from faults_lab import CHECKOUT, FOLDER, Lab, api_at, fetch_kubernetes, is_ready, restarted, wait_for
from kubernetes.client import ApiException
from plainkube_lab import podman
from plainkube_lab.access import installing, lab_folder
from procedures import (
    LIBRARY_IN_USE,
    NEW_LIBRARY,
    OFFER,
    SOURCES,
    cordoned,
    members,
    no_write_lost,
    said,
    slow_database,
)

OLD, NEW = "1.36.7", "1.37.3"
SHARED, OF_POOL = "10.89.97.100", "10.89.97.101"
OF_INGRESS = "10.89.97.111"
EDGES, WORKERS = ["edge-1", "edge-2"], ["worker-1", "worker-2"]
ROTATION = {"confirm": "faults-options", "rotate_keys_only": ["cluster"], "rotate_keys_settle_seconds": 30}
# One host of each kind drifts, so that the others keep the cluster up.
DRIFTING = {
    **dict.fromkeys(("etcd", "control_plane", "first_control_plane"), "control-2"),
    **dict.fromkeys(("nodes", "hosts", "ingress", "and_edge"), "worker-2"),
    "edge": "edge-2",
    "monitoring": "watch-1",
}
# The inventory without control-3.
REMAINING = {"plainkube_etcd_group": "remaining", "plainkube_control_plane_group": "remaining"}
NO_APPLICATIONS = {"plainkube_applications": []}
KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
OBJECTS = (
    f"{KUBECTL} get deploy,ds,svc,cm,sa,role,rolebinding,clusterrole,clusterrolebinding,netpol,pdb,sc,apiservice,"
    "ingressclass -A -o name -l 'plainkube.io/part-of,plainkube.io/part-of notin (app.demo)'"
)
HOST = """exec 2>/dev/null
find /etc/plainkube /etc/kubernetes /etc/systemd/system /usr/local/bin /usr/local/lib/plainkube \
    -name __pycache__ -prune -o -print
ls -d /opt/plainkube/* /var/lib/plainkube-* /var/lib/plainkube/* /var/lib/private/* | grep -v /undo$
systemctl list-units --all --plain --no-legend 'plainkube-*' 'kube*' 'node-*' 'edge-*' | cut -d ' ' -f 1
nft list tables | grep plainkube
iptables-save | grep -o 'KUBE-ROUTER[A-Z-]*'
ip -4 -o address | awk '$2 == "lo" || $2 == "eth0" {print $4}'
ss -Hltn | awk '{print $4}' | grep -vE ':[3-6][0-9]{4}$'
true
"""
# Images and CRDs stay, and so do the downloads that they came from.
IMAGES = [image["name"] for record in optional().values() for image in record.get("images", ())]
DOWNLOADS = {f"/opt/plainkube/{name}" for name in (*IMAGES, "gateway-api")}


@pytest.fixture(scope="module")
def lab(with_helm):
    """Return empty stock hosts."""
    fill = [sys.executable, "tools/artifacts", "fill", *(f"--only={name}" for name in IMAGES)]
    subprocess.run(fill, cwd=CHECKOUT, check=True)
    found = Lab(FOLDER / "inventories/faults-options")
    fetch_kubernetes(OLD)
    if not os.environ.get("KEEP"):
        found.lab("destroy")
    found.lab("create")
    return found


def pages_answer():
    wait_for("the pages", lambda: all(map(shows_demo, (SHARED, OF_POOL, OF_INGRESS))), 60)


@contextmanager
def served(lab, name):
    """Ask for the pages and write to the API. Nothing may be lost."""
    with pages_served(name), no_write_lost(lab, "control-1", name):
        yield


@contextmanager
def pages_served(name):
    """Ask for the page at both addresses of the edge, without retries. No request may fail."""
    answers, ended = [], threading.Event()

    def ask(address):
        while not ended.wait(0.5):
            answers.append((time.strftime("%H:%M:%S"), address, shows_demo(address)))

    pages_answer()
    clients = [threading.Thread(target=ask, args=[address], daemon=True) for address in (SHARED, OF_POOL)]
    for client in clients:
        client.start()
    try:
        yield
    finally:
        ended.set()
        for client in clients:
            client.join()
        failed = [(when, address) for when, address, answered in answers if not answered]
        print(f"{name}: {len(answers)} web requests, of which these failed: {failed}")
    assert failed == []


def keeper(lab):
    [pod] = api_at(lab, "control-1").list_namespaced_pod("demo", label_selector="app=keeper").items
    return pod.metadata.name


def till(lab):
    """Return the password with which the chart's server answers, whether the webhook has seen it, and its hooks."""
    host = lab.members("control_plane")[0]
    listed = api_at(lab, host).list_namespaced_pod("till", label_selector="app=till").items
    [pod] = [pod for pod in listed if not pod.metadata.deletion_timestamp]
    answer = lab.ssh(host, f"{KUBECTL} get --raw /api/v1/namespaces/till/services/till:8080/proxy/")
    hooks = lab.ssh(host, f"{KUBECTL} -n till get jobs -o jsonpath={{.items[*].metadata.name}}").split()
    assert len(answer) == 16
    return answer, "added-label" in pod.metadata.labels, hooks


def nodes(lab):
    return api_at(lab, "control-1").list_node().items


def state_of(lab):
    texts = {**lab.each([*lab.nodes], HOST), "API": lab.ssh("control-1", OBJECTS)}
    return {(place, line) for place, text in texts.items() for line in text.splitlines() if line not in DOWNLOADS}


def test_the_dry_run_passes(lab):
    assert lab.converge("--check", extra={"plainkube_kubernetes_version": OLD}).changed == set(lab.nodes)


def test_the_first_run_ends_with_pages_at_the_edge(lab):
    said(lab.converge(extra={"plainkube_kubernetes_version": OLD, "till_edition": 1}))
    pages_answer()


def test_the_second_run_changes_nothing(lab):
    run = lab.converge(extra={"till_edition": 1})
    # Although its Kubernetes is not the default one.
    assert (run.changed, "Run the kubelet" in run.entered_tasks(lab.worker)) == (set(), False)


def test_the_list_of_certificates_has_every_host(lab, tmp_path):
    report = tmp_path / "certificates.json"
    lab.converge(extra={"certificate_list_report_json": str(report)}, playbook="playbooks/list_certificates.yml")
    places = [place for line in json.loads(report.read_text())["certificates"] for place in line["places"]]
    assert {place["host"] for place in places if "(metrics-proxy)" in place["place"]} == set(lab.nodes)


def test_a_secret_that_has_outlived_its_namespace_is_named_with_a_cure_that_works(lab):
    """Kubernetes 1.36 refuses to write it."""
    core = api_at(lab, "control-1")
    core.create_namespace({"metadata": {"name": "gone"}})
    core.create_namespaced_secret("gone", {"metadata": {"name": "left", "finalizers": ["example.org/operator"]}})
    core.delete_namespace("gone")
    core.replace_namespace_finalize("gone", {"metadata": {"name": "gone"}, "spec": {"finalizers": []}})
    wait_for("its end", lambda: not core.list_namespace(field_selector="metadata.name=gone").items, 30)
    api = Api(
        {"kubeconfig": str(lab_folder("faults-options") / "state/admin.conf"), "host": "https://10.89.97.11:6443"}
    )
    with pytest.raises(PlainkubeError, match=r"left.*Run kubectl create namespace gone"):
        rewrite_secrets(api)
    core.create_namespace({"metadata": {"name": "gone"}})
    rewrite_secrets(api)
    core.patch_namespaced_secret("left", "gone", {"metadata": {"finalizers": None}})
    core.delete_namespace("gone")


def test_kubernetes_is_upgraded_and_the_other_components_follow(lab):
    wanted, password = {"plainkube_kubernetes_version": NEW}, till(lab)[0]
    with slow_database(lab, "control-1"), served(lab, "upgrade"):
        run = lab.converge(
            extra={**wanted, "upgrade_soak_seconds": 20, "upgrade_batch_size": 2},
            playbook="playbooks/upgrade_cluster.yml",
        )
        assert f"The cluster runs Kubernetes {NEW} on all hosts" in said(run)
        assert "control-2, control-3 (node 5 of 5)" in said(run)
        assert run.changed_tasks("worker-1")[0].endswith("Move the shared addresses to other nodes")
        said(lab.converge(extra=wanted))
    assert {node.status.node_info.kubelet_version for node in nodes(lab)} == {f"v{NEW}"}
    assert cordoned(lab) == {}
    assert till(lab) == (password, True, ["post-install-1", "pre-upgrade-2"])


def test_a_rotation_names_an_application_and_does_not_restart_it(lab):
    pod, authority = keeper(lab), lab_folder("faults-options") / "state/pki/cluster.crt"
    old, chart = authority.read_text(), till(lab)
    with served(lab, "rotation"):
        run = lab.converge(
            extra={**ROTATION, "rotate_keys_accept_dependents": True}, playbook="playbooks/rotate_keys.yml"
        )
    assert f"Pod demo/{pod} may use the API" in said(run)
    assert (keeper(lab), till(lab)) == (pod, chart)
    assert {*lab.each([*lab.nodes], "cat /etc/plainkube/metrics/ca.crt").values()} == {authority.read_text()} != {old}
    pages_answer()


def test_both_workers_and_edge_hosts_are_maintained(lab):
    lab.each([*lab.nodes], SOURCES.format(""))
    lab.ssh("worker-1", OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./"))
    lab.each([*WORKERS, *EDGES], NEW_LIBRARY)
    with slow_database(lab, "control-1"), served(lab, "maintenance"):
        # A container cannot reboot.
        run = lab.converge("-e", "maintain_reboot=never", playbook="playbooks/maintain_hosts.yml")
    assert "worker-1: drain, install updates" in said(run)
    assert (lab.ssh("worker-1", "dpkg-query --show --showformat='${Version}' drill"), cordoned(lab)) == ("2", {})
    assert {*lab.each([*WORKERS, *EDGES], LIBRARY_IN_USE).values()} == {"libssl.so.3\n"}
    lab.ssh("control-1", f"{KUBECTL} delete namespace slow", timeout=180)


def test_the_last_working_edge_host_is_not_maintained(lab):
    lab.ssh("edge-2", "systemctl stop plainkube-edge-address")
    run = lab.site("--check", "--limit=edge-1", "-e", "maintain_reboot=always", playbook="playbooks/maintain_hosts.yml")
    lab.ssh("edge-2", "systemctl start plainkube-edge-address")
    assert (run.code != 0, "Without edge-1, no edge host would answer" in said(run)) == (True, True)


def test_the_drift_of_every_record_is_found_and_repaired(lab, tmp_path, monkeypatch):
    summary = tmp_path / "summary.json"
    monkeypatch.setenv("PLAINKUBE_SUMMARY", str(summary))
    caused = cause_drift(lab, DRIFTING)
    print(len(caused), "changes to", sorted({drift.record for drift in caused}))
    for words in (["--check"], []):
        said(lab.converge(*words))
        changes = json.loads(summary.read_text())["changes"]
        shown = {host: json.dumps([change for change in changes if change["host"] == host]) for host in lab.nodes}
        assert [drift for drift in caused if f'"{drift.named}' not in shown[drift.host]] == []
    assert lab.converge().changed == set()
    pages_answer()


def test_a_lookup_that_changes_for_one_host_is_found_and_applied_there(lab, tmp_path):
    value = tmp_path / "pods"
    variables = {"node_maximum_pods": f"{{{{ lookup('ansible.builtin.file', '{value}') | int }}}}"}
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": {lab.worker: variables}}}))
    for pods, words in (("100", ["--check"]), ("100", []), ("110", [])):
        value.write_text(pods)
        run = lab.converge(*words, "-i", str(tmp_path / "hosts.yml"))
        assert run.changed_tasks(lab.worker) == ["plainkube.cluster.node : Run the kubelet"]
        assert [host for host in lab.nodes if "Run the kubelet" in run.entered_tasks(host)] == [lab.worker]


def healthy(lab):
    wait_for("etcd", lambda: all(sick.members_in_use(lab, host) == 3 for host in lab.members("control_plane")), 120)
    lab.converge(playbook="playbooks/verify_cluster.yml")


def survives(lab, host, fault, meanwhile=lambda: time.sleep(30)):
    """Writes succeed again within 15 s and stay so, and the other hosts are not disturbed."""
    others = [name for name in lab.nodes if name != host]
    processes, ready = lab.processes(others), sick.ready_since(lab)
    with ExitStack() as clients:
        # The connection that one client keeps must lead to the host that falls sick.
        with sick.steered_to(lab, "worker-1", host):
            writes = clients.enter_context(sick.writing(lab, "worker-1", f"sick-{time.time():.0f}"))
            time.sleep(5)
        with fault:
            began = time.time()
            meanwhile()
            ended = time.time()
            # Those that have begun must end while the fault lasts.
            time.sleep(5)
    during = [write for write in writes if began - 1 <= write["began"] <= ended]
    failed = [(round(write["began"] - began, 1), write["kept"], write["fault"]) for write in during if write["fault"]]
    print(f"{host}: {len(failed)} of {len(during)} writes failed, the last ones after", sorted(failed)[-3:])
    assert [failure for failure in failed if failure[0] > 15] == []
    assert {write["kept"] for write in during if write["began"] > ended - 5} == {True, False}
    wait_for(
        "its return", lambda: sick.members_in_use(lab, host) == 3 and is_ready(api_at(lab, "control-1"), host), 180
    )
    assert restarted(processes, lab.processes(others)) == set()
    assert {**sick.ready_since(lab), host: None} == {**ready, host: None}
    return failed


@pytest.mark.parametrize("fault", ["cut off", "frozen"])
@pytest.mark.parametrize("role", ["leader", "follower"])
def test_a_sick_etcd_member_costs_seconds(lab, role, fault):
    host = next(host for host in reversed(lab.members("etcd")) if sick.leads(lab, host) == (role == "leader"))
    survives(lab, host, sick.cut_off(lab, host) if fault == "cut off" else sick.frozen(lab, host, "etcd"))


@pytest.mark.parametrize("unit", ["kube-apiserver", "plainkube-etcd-proxy"])
def test_a_sick_api_server_costs_seconds_and_is_named(lab, unit):
    def verify():
        time.sleep(20)
        run = lab.site("--limit=control-2", "-e", "verify_deadline=5", playbook="playbooks/verify_cluster.yml")
        assert (run.code != 0, "https://10.89.97.12:6443/readyz" in said(run)) == (True, True)

    assert survives(lab, "control-2", sick.frozen(lab, "control-2", unit), verify), "no client has met the fault"


def far():
    """Return the pod that answers behind the ingress, or an empty text."""
    try:
        with closing(HTTPConnection(SHARED, timeout=5)) as connection:
            connection.request("GET", "/far")
            answer = connection.getresponse()
            return answer.read().decode() if answer.status == 200 else ""
    except OSError:
        return ""


def test_a_sick_host_without_power_costs_seconds_and_its_pods_are_avoided(lab):
    lab.ssh("control-1", f"{KUBECTL} apply -f -", (FOLDER / "manifests/far.yml").read_text())
    wait_for("both pods", lambda: len({far(), far(), far()} - {""}) == 2, 120)
    answers = []

    def ask():
        end = time.monotonic() + 30
        while time.monotonic() < end:
            answers.append(far())
            time.sleep(0.25)
        assert is_ready(api_at(lab, "control-1"), "control-3")

    assert survives(lab, "control-3", sick.without_power(lab, "control-3"), ask), "no client has met the fault"
    print(f"{answers.count('')} of {len(answers)} web requests failed")
    # Each ingress host had one idle connection to that pod. A request that was sent on it is not sent again.
    assert (answers.count("") <= 2, len(answers) > 15) == (True, True)
    lab.ssh("control-1", f"{KUBECTL} delete namespace far --wait=false")


def test_sick_members_that_are_all_slower_than_their_checks_still_answer(lab):
    sick.limp(lab)
    wait_for("failed checks", lambda: sick.members_in_use(lab, "control-1") == 0, 25)
    with sick.writing(lab, "worker-1", "slow", patience=30) as writes:
        time.sleep(25)
    late = sorted(writes, key=lambda write: write["began"])[len(writes) // 2 :]
    print([write["fault"] for write in writes if write["fault"]])
    assert [write["fault"] for write in late if write["fault"]] == []
    healthy(lab)


def test_sick_members_with_a_full_database_are_still_read_and_repaired(lab):
    [member] = json.loads(lab.ssh("control-1", f"{ETCDCTL} endpoint status --write-out=json"))
    alarm = json.dumps({"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": member["Status"]["header"]["member_id"]})
    tls = "--cacert ca.crt --cert health.crt --key health.key"
    lab.ssh("control-1", installing("curl"))
    lab.ssh("control-1", f"cd /etc/etcd/pki; curl -sf {tls} https://127.0.0.1:2379/v3/maintenance/alarm -d '{alarm}'")
    with pytest.raises(ApiException, match="database space exceeded"):
        put(lab, "too-much")
    time.sleep(5)
    assert (sick.members_in_use(lab, "control-1"), len(nodes(lab))) == (3, 5)
    said(lab.converge("-e", "defragment_min_fragmentation=0.1", playbook="playbooks/defragment_etcd.yml"))
    put(lab, "after-the-repair")
    healthy(lab)


def holders(lab):
    found = lab.each(EDGES, "ip -o address")
    return [host for host in EDGES for address in (SHARED, OF_POOL) if f"{address}/" in found[host]]


@pytest.mark.parametrize("fault", [sick.stopped, sick.frozen])
@pytest.mark.parametrize("unit", ["plainkube-edge", "plainkube-load-balancer"])
def test_a_sick_proxy_of_an_edge_host_moves_its_addresses(lab, unit, fault):
    wait_for("the first host", lambda: holders(lab) == ["edge-1"] * 2, 30)
    with fault(lab, "edge-1", unit):
        began = time.monotonic()
        wait_for("the other host", lambda: holders(lab) == ["edge-2"] * 2, 30)
        print(f"moved after {time.monotonic() - began:.0f} s")
        assert (shows_demo(SHARED), shows_demo(OF_POOL)) == (True, True)


def test_no_other_listener_answers_for_a_sick_pool(lab):
    with sick.stopped(lab, "edge-1", "plainkube-load-balancer"), sick.stopped(lab, "edge-2", "plainkube-load-balancer"):
        time.sleep(10)
        assert (shows_demo(SHARED), shows_demo(OF_POOL), len(holders(lab))) == (True, False, 2)
    wait_for("the first host", lambda: holders(lab) == ["edge-1"] * 2, 30)
    pages_answer()


def test_a_lost_control_plane_host_is_removed_and_the_next_run_passes(lab):
    put(lab, "before-the-backup")
    save_snapshot(lab, "control-1", lab_folder("faults-options"))
    put(lab, "after-the-backup")
    with served(lab, "loss"):
        # Without its link, the host closes no connection.
        podman.podman("exec", lab.nodes["control-3"].container, "ip", "link", "set", "eth0", "down")
        podman.podman("rm", "--force", "--time=0", lab.nodes["control-3"].container)
        podman.podman("volume", "rm", *(f"{lab.nodes['control-3'].container}-{name}" for name in podman.VOLUMES))
        wait_for("control-3 to be NotReady", lambda: not is_ready(api_at(lab, "control-1"), "control-3"), 180)
        lost = {"host": "control-3", "confirm": "faults-options", "remove_node_lost": True}
        assert "etcd has 2 members now" in said(lab.converge(extra=lost, playbook="playbooks/remove_node.yml"))
        said(lab.converge(extra=REMAINING))


def test_an_older_backup_is_restored_without_that_host_or_a_restart_of_the_application(lab):
    pod = keeper(lab)
    run = restore(lab, etcd_restore_snapshot=str(lab_folder("faults-options") / "etcd.db"), **REMAINING)
    assert "The backup has the Node control-3, which is not in the inventory" in said(run)
    assert names(lab) & {"before-the-backup", "after-the-backup"} == {"before-the-backup"}
    assert (keeper(lab), len(nodes(lab))) == (pod, 4)
    pages_answer()
    lab.ssh("control-1", f"{KUBECTL} apply -f -", (FOLDER / "manifests/slow.yml").read_text())
    # Its pod needs a new volume.
    lab.ssh("control-1", f"{KUBECTL} -n slow rollout status deployment/scratch --timeout=150s", timeout=180)
    lab.ssh("control-1", f"{KUBECTL} delete namespace slow --wait=false")


def test_the_edge_host_with_the_addresses_is_removed(lab):
    assert holders(lab) == ["edge-1"] * 2
    with served(lab, "removal"):
        leaving = {**REMAINING, "host": "edge-1", "confirm": "faults-options"}
        said(lab.converge(extra=leaving, playbook="playbooks/remove_node.yml"))
    assert holders(lab) == ["edge-2"] * 2


def test_new_hosts_join(lab):
    lab.lab("create")
    with served(lab, "joining"):
        said(lab.converge())
    assert (members(lab, "control-1"), len(hashes(lab))) == (dict.fromkeys(lab.members("etcd"), True), 1)
    assert is_ready(api_at(lab, "control-1"), "control-3")
    # The firewalls of the others accept the new host.
    lab.ssh("control-3", f"timeout 5 bash -c ': </dev/tcp/{lab.nodes['worker-1'].address}/10250'")


def test_cas_that_expire_under_the_running_cluster_are_renewed_and_the_pages_stay(lab):
    state, left = lab_folder("faults-options") / "state", timedelta(minutes=5)
    pod, end = keeper(lab), time.monotonic() + left.total_seconds()
    shorten_authorities(lab, state, left)
    # So that they have read the CAs that expire. With site.yml, this would take a quarter of an hour.
    for host in lab.members("control_plane"):
        lab.ssh(host, "systemctl restart etcd && systemctl restart kube-apiserver kube-controller-manager")
    lab.each([node.metadata.name for node in nodes(lab)], "systemctl restart kubelet kube-proxy")
    lab.each(EDGES, "systemctl restart edge-backends plainkube-service-addresses")
    core, short = api_at(lab, "control-1"), (state / "pki/cluster.crt").read_text()
    published = partial(core.read_namespaced_config_map, "kube-root-ca.crt", "kube-system")
    wait_for("the CA of pods", lambda: published().data["ca.crt"] == short, 120)
    for verb in ("restart", "status"):
        lab.ssh("control-1", f"{KUBECTL} -n kube-system rollout {verb} deployment/coredns")
    time.sleep(end + 5 - time.monotonic())
    # In real life, no certificate outlives its CA.
    expire_leaf_certificates(lab, state)
    refused = lab.site("--check", playbook="playbooks/rotate_keys.yml")
    assert "expired. Run site.yml, which renews it" in said(refused)
    with pages_served("expiry"):
        run = lab.converge()
    assert "CA etcd expired on" in said(run)
    assert (f"demo/{pod}" in said(run), keeper(lab)) == (True, pod)
    assert lab.converge().changed == set()
    lab.converge(playbook="playbooks/verify_cluster.yml")


@pytest.fixture(scope="module")
def disaster(lab, tmp_path_factory):
    """Store a backup outside the cluster, and cut the power of all hosts. The twin's host is still empty."""
    twin = Lab(FOLDER / "inventories/faults-twin")
    twin.renew()
    with backup_store(twin, tmp_path_factory.mktemp("store")) as repository:
        store = {"repository": repository, "environment": STORE_ACCESS, "password": "only-for-this-lab"}
        own, theirs = (
            {f"plainkube_{side}_{name}": value for name, value in store.items()} for side in ("backup", "twin")
        )
        lab.converge(extra=own)
        lab.converge(extra=own, playbook="playbooks/backup_etcd.yml")
        put(lab, "before-the-power-cut")
        password = till(lab)[0]
        podman.podman("kill", *(node.container for node in lab.nodes.values()))
        yield SimpleNamespace(twin=twin, own=own, theirs=theirs, password=password)


def test_a_twin_answers_with_the_same_password_and_loses_nothing_in_its_next_run(lab, disaster):
    twin, (_demo, chart) = disaster.twin, lab.groups["_meta"]["hostvars"]["control-1"]["plainkube_applications"]
    extra = {
        **disaster.theirs,
        "plainkube_twin_of": "faults-options",
        "twin_state_dir": str(lab_folder("faults-options") / "state"),
        "plainkube_applications": [chart],
    }
    twin.converge(extra=extra)
    assert "would not come up" not in said(twin.converge(extra=extra, playbook="playbooks/refresh_twin.yml"))
    twin.converge(extra={**extra, "confirm": "faults-twin"}, playbook="playbooks/activate_twin.yml")
    assert till(twin) == (disaster.password, True, [])
    run = twin.converge(extra=extra)
    assert (run.changed, "Application demo: this former twin keeps" in said(run)) == (set(), True)
    assert till(twin) == (disaster.password, True, [])


def test_the_cluster_comes_back_by_itself_after_all_hosts_have_lost_power(lab, disaster):
    # The store needs the twin's network, but the machine has no room for its cluster.
    podman.podman("pause", disaster.twin.nodes["spare"].container)
    lab.lab("create")
    print(wait_for("the pages at the edge", lambda: shows_demo(SHARED) and shows_demo(OF_POOL), 300))
    assert lab.converge(extra=disaster.own).changed == set()
    assert "before-the-power-cut" in names(lab)


def test_what_is_still_needed_runs_on_behind_open_ports_and_the_other_ports_close(lab):
    # As release 1.0.0 has left it.
    lab.each(EDGES, f"rm {optional()['keepalived']['kept_without']}")
    off = {**OFF, "plainkube_firewall": True}
    run = lab.converge(extra=off)
    for name in ("keepalived", "local-storage", "node-dns"):
        assert f"{name} is turned off" in said(run)
    rules = lab.each([*EDGES, *WORKERS], "nft list chain inet plainkube_firewall allowed")
    assert all("udp dport 53 " in rules[host] for host in WORKERS)
    assert all("VRRP" in rules[host] and "21000" not in rules[host] for host in EDGES)
    assert "".join(lab.each(EDGES, "ip address").values()).count(f"{SHARED}/") == 1
    assert "local-path-provisioner" in lab.ssh("control-1", OBJECTS)
    explained = said(lab.converge(extra=off, playbook="playbooks/explain_host.yml"))
    assert "turned off, but kept for" in explained
    assert "nothing listens on" not in explained


def test_on_and_then_off_equals_never_on_but_for_the_data(lab):
    off = {**REMOVED, **NO_APPLICATIONS, "plainkube_remove_kept": [*REMOVED["plainkube_remove_kept"], "keepalived"]}
    lab.converge(extra=off)
    again = lab.converge(extra={**OFF, **NO_APPLICATIONS})
    assert (again.changed, "is turned off" in said(again)) == (set(), False)
    after = state_of(lab)

    lab.converge("-e", "confirm=faults-options", playbook="playbooks/reset.yml")
    # Whatever the reset has overlooked must not count as a part of a new cluster.
    lab.each([*lab.nodes], "rm -rf /etc/plainkube /opt/plainkube /usr/local/lib/plainkube /var/lib/plainkube*")
    lab.each([*lab.nodes], "rm -rf /var/lib/private/*")
    lab.converge(extra={**OFF, **NO_APPLICATIONS})
    never = state_of(lab)
    print("Only after the options were on:", sorted(after - never), "Only without:", sorted(never - after))
    data = {"/var/lib/plainkube-alertmanager", "/var/lib/plainkube-prometheus", "/var/lib/plainkube-volumes"}
    assert ({line for _place, line in after - never}, never - after) == (data, set())
