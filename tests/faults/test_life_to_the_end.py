# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The life test ends: the cluster of life.py outlives its CAs, loses power, loses its options and is reset."""

from __future__ import annotations

import time
from datetime import timedelta
from functools import partial
from types import SimpleNamespace

import pytest
from all_options import OFF, REMOVED, shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from certificates_past import expire_leaf_certificates, shorten_authorities
from etcd_faults import STORE_ACCESS, backup_store, names, put
from faults_lab import FOLDER, Lab, api_at, wait_for
from life import EDGES, IMAGES, KUBECTL, OF_POOL, SHARED, WORKERS, hosts, keeper, nodes, pages_served, till
from plainkube_lab import podman
from plainkube_lab.access import lab_folder
from procedures import said

INVENTORY = SHARED_LAB = "faults-options"
NO_APPLICATIONS = {"plainkube_applications": []}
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
DOWNLOADS = {f"/opt/plainkube/{name}" for name in (*IMAGES, "gateway-api")}
# The hardening stays on, and its daily check creates this at a random time of the night.
NIGHTLY = {"/var/lib/plainkube-aide"}


@pytest.fixture(scope="module")
def lab(request, with_helm):
    yield from hosts(request)


def state_of(lab):
    texts = {**lab.each([*lab.nodes], HOST), "API": lab.ssh("control-1", OBJECTS)}
    return {(place, line) for place, text in texts.items() for line in set(text.splitlines()) - DOWNLOADS - NIGHTLY}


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
