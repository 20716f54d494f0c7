# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The recommended cluster with every option: installed, rotated, and without its options. The tests run in order."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from all_options import OFF, REMOVED, shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from faults_lab import CHECKOUT, FOLDER, Lab, api_at, wait_for
from plainkube_lab.access import lab_folder
from procedures import said

SHARED, OF_POOL = "10.89.97.100", "10.89.97.101"
EDGES, WORKERS = ["edge-1", "edge-2"], ["worker-1", "worker-2"]
ROTATION = {"confirm": "faults-options", "rotate_keys_only": ["cluster"], "rotate_keys_settle_seconds": 30}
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
def lab():
    """Yield empty stock hosts."""
    fill = [sys.executable, "tools/artifacts", "fill", *(f"--only={name}" for name in IMAGES)]
    subprocess.run(fill, cwd=CHECKOUT, check=True)
    found = Lab(FOLDER / "inventories/faults-options")
    found.renew()
    return found


def pages_answer():
    wait_for("the pages at the edge", lambda: shows_demo(SHARED) and shows_demo(OF_POOL), 60)


def keeper(lab):
    [pod] = api_at(lab, "control-1").list_namespaced_pod("demo", label_selector="app=keeper").items
    return pod.metadata.name


def state_of(lab):
    texts = {**lab.each([*lab.nodes], HOST), "API": lab.ssh("control-1", OBJECTS)}
    return {(place, line) for place, text in texts.items() for line in text.splitlines() if line not in DOWNLOADS}


def test_the_dry_run_passes(lab):
    assert lab.converge("--check").changed == set(lab.nodes)


def test_the_first_run_ends_with_pages_at_the_edge(lab):
    lab.converge()
    pages_answer()


def test_the_second_run_changes_nothing(lab):
    assert lab.converge().changed == set()


def test_the_list_of_certificates_has_every_host(lab, tmp_path):
    report = tmp_path / "certificates.json"
    lab.converge(extra={"certificate_list_report_json": str(report)}, playbook="playbooks/list_certificates.yml")
    places = [place for line in json.loads(report.read_text())["certificates"] for place in line["places"]]
    assert {place["host"] for place in places if "(metrics-proxy)" in place["place"]} == set(lab.nodes)


def test_a_rotation_names_an_application_and_does_not_restart_it(lab):
    pod, authority = keeper(lab), lab_folder("faults-options") / "state/pki/cluster.crt"
    old = authority.read_text()
    run = lab.converge(extra={**ROTATION, "rotate_keys_accept_dependents": True}, playbook="playbooks/rotate_keys.yml")
    assert f"Pod demo/{pod} may use the API" in said(run)
    assert keeper(lab) == pod
    assert {*lab.each([*lab.nodes], "cat /etc/plainkube/metrics/ca.crt").values()} == {authority.read_text()} != {old}
    pages_answer()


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
