# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The longest steps of the life test and of the test of two edge hosts."""

from __future__ import annotations

import time
from datetime import timedelta
from functools import partial

from all_options import OFF, REMOVED
from certificates_past import expire_leaf_certificates, shorten_authorities
from faults_lab import api_at, wait_for
from life import (
    IMAGES,
    KUBECTL,
    keeper,
    nodes,
    pages_served,
)
from plainkube_lab.access import lab_folder
from procedures import said

NO_APPLICATIONS = {"plainkube_applications": [{"name": name, "state": "absent"} for name in ("demo", "till")]}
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


def state_of(lab):
    texts = {**lab.each([*lab.nodes], HOST), "API": lab.ssh("control-1", OBJECTS)}
    return {(place, line) for place, text in texts.items() for line in set(text.splitlines()) - DOWNLOADS - NIGHTLY}


def given_up(lab):
    """Return the events in which a controller manager has counted a node or its pods as lost."""
    selector = "reason=NodeNotReady,source=node-controller"
    events = api_at(lab, "control-1").list_event_for_all_namespaces(field_selector=selector).items
    return {(event.metadata.name, event.count) for event in events}


def outlives_its_cas(lab):
    """The CAs expire under the running cluster. site.yml renews them, and the pages stay."""
    state, left = lab_folder(lab.description.name) / "state", timedelta(minutes=5)
    pod, end = keeper(lab), time.monotonic() + left.total_seconds()
    shorten_authorities(lab, state, left)
    # So that they have read the CAs that expire. With site.yml, this would take a quarter of an hour.
    for host in lab.members("control_plane"):
        lab.ssh(host, "systemctl restart etcd && systemctl restart kube-apiserver kube-controller-manager")
    lab.each([node.metadata.name for node in nodes(lab)], "systemctl restart kubelet kube-proxy")
    if "edge" in lab.groups:
        lab.each(lab.members("edge"), "systemctl restart edge-backends plainkube-service-addresses")
    core, short = api_at(lab, "control-1"), (state / "pki/cluster.crt").read_text()
    published = partial(core.read_namespaced_config_map, "kube-root-ca.crt", "kube-system")
    wait_for("the CA of pods", lambda: published().data["ca.crt"] == short, 120)
    earlier = given_up(lab)
    for verb in ("restart", "status"):
        lab.ssh("control-1", f"{KUBECTL} -n kube-system rollout {verb} deployment/coredns")
    time.sleep(end + 5 - time.monotonic())
    # In real life, no certificate outlives its CA.
    expire_leaf_certificates(lab, state)
    refused = lab.site("--check", playbook="playbooks/rotate_keys.yml")
    assert "expired. Run site.yml, which renews it" in said(refused)
    with pages_served(lab, "expiry"):
        run = lab.converge()
    assert "CA etcd expired on" in said(run)
    # Whether a node that is not ready loses requests depends on the order of the restarts.
    assert given_up(lab) <= earlier
    renewers = lab.each(lab.members("control_plane"), "systemctl is-active plainkube-node-leases", fatal=False)
    assert set(renewers.values()) == {"inactive\n"}
    assert (f"demo/{pod}" in said(run), keeper(lab)) == (True, pod)
    assert lab.converge().changed == set()
    lab.converge(playbook="playbooks/verify_cluster.yml")


def off_equals_never_on(lab):
    """Turn all options off, reset the hosts, and install a cluster without options. Only the data differs."""
    off = {**REMOVED, **NO_APPLICATIONS, "plainkube_remove_kept": [*REMOVED["plainkube_remove_kept"], "keepalived"]}
    lab.converge(extra=off)
    again = lab.converge(extra={**OFF, **NO_APPLICATIONS})
    assert (again.changed, "is turned off" in said(again)) == (set(), False)
    after = state_of(lab)

    lab.converge("-e", f"confirm={lab.description.name}", playbook="playbooks/reset.yml")
    # Whatever the reset has overlooked must not count as a part of a new cluster.
    lab.each([*lab.nodes], "rm -rf /etc/plainkube /opt/plainkube /usr/local/lib/plainkube /var/lib/plainkube*")
    lab.each([*lab.nodes], "rm -rf /var/lib/private/*")
    lab.converge(extra={**OFF, **NO_APPLICATIONS})
    never = state_of(lab)
    print("Only after the options were on:", sorted(after - never), "Only without:", sorted(never - after))
    data = {"/var/lib/plainkube-alertmanager", "/var/lib/plainkube-prometheus", "/var/lib/plainkube-volumes"}
    assert ({line for _place, line in after - never}, never - after) == (data, set())
