# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the drills of upgrades, removals and maintenance share: a replicated web service, and a counting writer."""

from __future__ import annotations

import json
import threading
from contextlib import contextmanager, suppress

from faults_lab import FOLDER, api_at, wait_for
from kubernetes import client
from urllib3.exceptions import HTTPError

NAMESPACE = "shop"
# Settings that restart etcd and the API servers.
RESTARTING = {"etcd_heartbeat_milliseconds": 150, "control_plane_apiserver_extra_arguments": {"event-ttl": "2h"}}
# An installed package, and a newer one that asks for a reboot, from the only source that the host has.
OFFER = """set -e
mkdir -p /srv/drill/package/DEBIAN && cd /srv/drill
for version in 1 2; do
  printf 'Package: drill\\nVersion: %s\\nArchitecture: all\\nMaintainer: none\\nDescription: drill\\n' \\
    $version >package/DEBIAN/control
  dpkg-deb --build package $version.deb
  printf '#!/bin/sh\\ntouch /run/reboot-required\\n' >package/DEBIAN/postinst && chmod 755 package/DEBIAN/postinst
done
dpkg --install 1.deb
{ cat package/DEBIAN/control; echo "Filename: ./2.deb"; stat -c 'Size: %s' 2.deb; } >Packages
echo "SHA256: $(sha256sum <2.deb | cut -c-64)" >>Packages
"""
# As a package manager replaces a library that HAProxy uses.
NEW_LIBRARY = "cd /usr/lib/*-linux-gnu && cp --preserve libssl.so.3 new && mv new libssl.so.3"
LIBRARY_IN_USE = "for id in $(pidof haproxy); do grep -o 'libssl.*' /proc/$id/maps; done | uniq"
SOURCES = "rm -f /etc/apt/sources.list.d/*; echo '{}' >/etc/apt/sources.list"
ANNOTATION = "plainkube.io/drained-for"


def any_api(lab):
    """Return a client for a control-plane host that answers."""
    for host in lab.members("control_plane"):
        with suppress(HTTPError, client.ApiException):
            api = api_at(lab, host)
            api.list_namespace(limit=1, _request_timeout=3)
            return api
    raise AssertionError("no API server answers")


def pod_spec(core, **more):
    images = core.list_node().items[0].status.images
    image = next(name for entry in images for name in entry.names if "agnhost" in name)
    container = {
        "name": "web",
        "image": image,
        "args": ["netexec"],
        "readinessProbe": {"httpGet": {"path": "/hostname", "port": 8080}, "periodSeconds": 2, "timeoutSeconds": 10},
        # Every node has to learn that the pod is leaving before it stops answering.
        "lifecycle": {"preStop": {"sleep": {"seconds": 5}}},
    }
    return {"containers": [container], **more}


def deploy(core, name, replicas, **more):
    """Run a Deployment without a budget, and wait until it is ready."""
    apps, labels = client.AppsV1Api(core.api_client), {"app": name}
    template = {"metadata": {"labels": labels}, "spec": pod_spec(core, **more)}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    apps.create_namespaced_deployment(NAMESPACE, {"metadata": {"name": name}, "spec": spec})
    wait_for(name, lambda: apps.read_namespaced_deployment(name, NAMESPACE).status.ready_replicas == replicas, 180)


def web_service(lab):
    """Return the URL of a Service with two replicas. It is created if the cluster does not have it yet."""
    core = any_api(lab)
    if not core.list_namespaced_service(NAMESPACE).items:
        core.create_namespace({"metadata": {"name": NAMESPACE}})
        deploy(core, "web", 2)
        spec = {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}]}
        core.create_namespaced_service(NAMESPACE, {"metadata": {"name": "web"}, "spec": spec})
    return f"http://{core.read_namespaced_service('web', NAMESPACE).spec.cluster_ip}/hostname"


@contextmanager
def clients_served(lab, host):
    """Ask the API and the web service from a host: no web request fails, and no API request needs a second retry."""
    url = web_service(lab)
    ask = f"import urllib.request; print(urllib.request.urlopen({url!r}, timeout=2).status)"
    # Until kube-proxy knows the endpoints of a new Service, its rule refuses connections.
    wait_for("the rules", lambda: f"{NAMESPACE}/web" in lab.ssh(host, "nft list table ip kube-proxy", fatal=False), 60)
    wait_for("the first answer", lambda: lab.ssh(host, "python3 -", ask, fatal=False) == "200\n", 60)
    with lab.asking(host, "api", f"/api/v1/nodes/{host}") as api, lab.asking(host, "http", url, tries=1) as web:
        yield
        found = [api(), web()]
    assert [answers["failed"] for answers in found] == [[], []], found


@contextmanager
def no_write_lost(lab, host, name):
    """Create a ConfigMap twice a second through a host's API server, and check that all acknowledged ones stay."""
    acknowledged, ended = set(), threading.Event()

    def write():
        core = api_at(lab, host)
        while not ended.wait(0.5):
            metadata = {"generateName": "count-", "labels": {"writer": name}}
            try:
                created = core.create_namespaced_config_map("default", {"metadata": metadata}, _request_timeout=5)
                acknowledged.add(created.metadata.name)
            except HTTPError, client.ApiException:
                # A rotation replaces the CA and the certificate in admin.conf.
                core = api_at(lab, host)

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    try:
        yield
        # A writer that was locked out on the way has lost nothing, but proves nothing either.
        count = len(acknowledged)
        wait_for("a write after the procedure", lambda: len(acknowledged) > count, 60)
    finally:
        ended.set()
        writer.join()
    listed = api_at(lab, host).list_namespaced_config_map("default", label_selector=f"writer={name}").items
    print(f"{name}: {len(acknowledged)} acknowledged writes")
    assert len(acknowledged) > 10
    assert acknowledged <= {item.metadata.name for item in listed}


@contextmanager
def slow_database(lab, host):
    """Run a database with two replicas that start slowly. At no time may both be missing."""
    kubectl, counts, ended = "kubectl --kubeconfig=/etc/kubernetes/admin.conf", [], threading.Event()
    apps = client.AppsV1Api(api_at(lab, host).api_client)

    def ready():
        return apps.read_namespaced_stateful_set("db", "slow", _request_timeout=5).status.ready_replicas or 0

    def count():
        while not ended.wait(1):
            with suppress(HTTPError, client.ApiException):
                counts.append(ready())

    lab.ssh(host, f"{kubectl} apply -f -", (FOLDER / "manifests/slow.yml").read_text())
    wait_for("the database", lambda: ready() == 2, 300)
    counter = threading.Thread(target=count, daemon=True)
    counter.start()
    try:
        yield
    finally:
        ended.set()
        counter.join()
        print("Ready replicas of the database:", set(counts))
    assert (min(counts), ready()) == (1, 2)


@contextmanager
def only_offered(lab, host):
    """Let one host have the update of OFFER, and hide Debian's own updates from all."""
    lab.each([*lab.nodes], "tar -cPf /root/sources.tar /etc/apt/sources.list* || exit; " + SOURCES.format(""))
    lab.ssh(host, OFFER + SOURCES.format("deb [trusted=yes] file:/srv/drill ./"), timeout=600)
    yield
    lab.each([*lab.nodes], SOURCES.format("") + "; tar -xPf /root/sources.tar && apt-get update", timeout=600)


def members(lab, host):
    listed = lab.ssh(host, "set -a; . /etc/etcd/etcdctl.env; etcdctl member list -w json")
    return {member["name"]: not member.get("isLearner") for member in json.loads(listed)["members"]}


def cordoned(lab):
    """Return the cordoned nodes, each with whether the collection has cordoned it."""
    nodes = any_api(lab).list_node().items
    return {
        node.metadata.name: ANNOTATION in (node.metadata.annotations or {}) for node in nodes if node.spec.unschedulable
    }


def said(run):
    """Return the output of a run as one line, and print it, since the last words of a run are worth reading."""
    print(f"{run.seconds:.0f} s", run.output[-2500:])
    return " ".join(run.output.split())
