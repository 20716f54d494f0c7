# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""From the tarball: each tag repairs its phase, a tenant's site gets certificates, and the cluster survives a shutdown.

Without Internet access, CERT_MANAGER names a folder with cert-manager's chart in chart/, and its images as *.tar.
"""

import json
import os
import time
from base64 import b64encode
from collections import Counter
from pathlib import Path

import pytest
import yaml
from acme import pebble, served_serial
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import records
from database import Database
from documented_commands import printed
from drift import edit_files
from faults_lab import FOLDER, Lab, fill_mirror, take_over, wait_for
from plainkube_lab import podman
from test_closed_ingress import answer
from user_project import Project

NAME, SITE, LIFETIME = "faults-defaults", "shop.test", 75
TENANTS = {"tenants": {"shop": {"namespaces": ["shop"], "create_namespaces": True}}}
METRICS = "/var/lib/prometheus/node-exporter"


def set_variables(cluster, name, **variables):
    (cluster.folder / f"inventory/group_vars/all/{name}.json").write_text(json.dumps(variables))


@pytest.fixture(scope="module")
def cluster(tmp_path_factory, with_helm):
    fill_mirror("local-path-provisioner", "busybox")
    lab = Lab(FOLDER / "inventories" / NAME)
    take_over(lab, kept=bool(os.environ.get("LAB_INVENTORY")))
    project = Project(tmp_path_factory.mktemp("project"), lab)
    project.install(tmp_path_factory.mktemp("clone") / "clone")
    hosts = {SITE: [lab.nodes["node2"].address]}
    set_variables(project, "year", plainkube_storage=True, plainkube_tenants=TENANTS, plainkube_dns_hosts=hosts)
    assert project.play("site").code == 0
    project.kubectl = kubectl = Database(lab, "node1").kubectl
    image = next(word for word in kubectl("get node node1 -o jsonpath={..names[*]}").split() if "agnhost" in word)
    kubectl(f"-n shop run web --image {image} --port 8080 --expose -- netexec")
    kubectl(f"-n shop create ingress plain --rule 'plain.{SITE}/*=web:8080'")
    wait_for("the tenant's page", lambda: answer(lab, "node2", f"plain.{SITE}") == "web", 90)
    return project


def test_each_tag_repairs_its_phase_and_no_other(cluster):
    lab, summary = cluster.lab, cluster.folder / "summary.json"
    cluster.environment["PLAINKUBE_SUMMARY"] = str(summary)
    edited = edit_files(lab, dict.fromkeys({record["hosts"] for record in records().values()} - {"edge"}, "node1"))
    phases = {drift.named: records()[drift.record]["phase"] for drift in edited}
    # The control plane has it too, but its tag comes later.
    phases["/etc/kubernetes/pki/ca.crt"] = "nodes"
    objects = {
        "cluster": "-n kube-system {} poddisruptionbudget coredns",
        "traffic": "-n plainkube-ingress {} poddisruptionbudget traefik",
        "applications": "-n shop {} networkpolicy tenant-connections",
    }
    for words in objects.values():
        cluster.kubectl(words.format("delete --ignore-not-found"))
    assert set(phases.values()) == {"hosts", "etcd", "control_plane", "nodes", "services"}
    # Backwards, so that no tag finds the phases before it in order. The checks would find the drift.
    left = "applications cleanup services traffic cluster nodes control_plane etcd hosts verify".split()  # noqa: SIM905
    while left:
        assert cluster.play("site", "--tags", tag := left.pop(0)).code == 0
        tasks = json.loads(summary.read_text())["changes"]
        changes = {one["what"] for task in tasks for one in task.get("changes") or ()}
        assert changes & phases.keys() == {name for name in phases if phases[name] == tag}
        missing = {phase for phase, words in objects.items() if not cluster.kubectl(words.format("get"), fatal=False)}
        assert missing == objects.keys() & left
    assert cluster.play("site").changed == set()


def follow_the_recipe(cluster, server):
    applications, issuer = map(yaml.safe_load, printed("docs/recipes.md", "yaml")[:2])
    issuer["spec"]["acme"] |= {"server": server.url, "caBundle": b64encode(server.ca).decode()}
    (cluster.folder / "manifests").mkdir(exist_ok=True)
    (cluster.folder / "manifests/issuer.yml").write_text(yaml.safe_dump(issuer))
    if folder := os.environ.get("CERT_MANAGER"):
        chart = applications["plainkube_applications"][0]
        del chart["repository"], chart["version"]
        chart["chart"] = f"{folder}/chart"
        for host in cluster.lab.nodes:
            for archive in Path(folder).glob("*.tar"):
                cluster.lab.send(host, archive.read_bytes(), "/root/image.tar")
                cluster.lab.ssh(host, "ctr -n k8s.io images import /root/image.tar")
    set_variables(cluster, "acme", **applications)
    assert cluster.play("site").code == 0


def test_an_ingress_gets_a_certificate_and_a_new_one_without_a_lost_request(cluster, tmp_path):
    lab, ingress = cluster.lab, cluster.lab.nodes["node2"].address
    with pebble(ingress.rpartition(".")[0] + ".1", ingress, tmp_path, LIFETIME) as server:
        follow_the_recipe(cluster, server)
        rule = f"--rule '{SITE}/*=web:8080,tls=shop' --annotation cert-manager.io/cluster-issuer=acme"
        cluster.kubectl(f"-n shop create ingress shop {rule}")

        def ask():
            return [served_serial(node.address, SITE, server.root) for node in lab.nodes.values()]

        wait_for("a certificate", lambda: "failed" not in str(ask()), 120)
        assert "Certificate is up to date" in cluster.kubectl("-n shop describe certificate,order,challenge")
        seen, end = Counter(), time.monotonic() + LIFETIME + 5
        while time.monotonic() < end:
            seen.update(ask())
            time.sleep(0.1)
    print(seen)
    assert (len(seen) > 1, "failed" in str(seen), answer(lab, "node2", SITE)) == (True, False, 301)
    assert (tmp_path / "pebble.log").read_text().count("set VALID by completed challenge") > 1
    metrics = lab.ssh("node1", f"mkdir -p {METRICS}; systemctl start certificate-metrics; cat {METRICS}/*ingress*")
    assert f'_not_after_timestamp_seconds{{cluster="{NAME}",secret="shop/shop"}}' in metrics
    cluster.kubectl("-n shop delete ingress shop")


def test_everything_is_back_after_a_shutdown_and_a_start_in_the_worst_order(cluster):
    """The playbook is shut_down_cluster.yml."""
    lab, db = cluster.lab, Database(cluster.lab, "node1")
    db.import_image()
    db.apply()
    db.start_client()
    db.await_commits()
    listing = "get pods -A --field-selector status.phase=Running -o jsonpath={..metadata.uid}"
    pods, last = set(cluster.kubectl(listing).split()), db.node()
    assert "Stop 1 pod with volumes" in cluster.play("shut_down_cluster").output
    assert cluster.play("shut_down_cluster", "--limit=node1,node2", "-e", f"confirm={NAME}").code == 2
    rows = db.await_commits().keys()
    assert cluster.play("shut_down_cluster", "-e", f"confirm={NAME}").code == 0
    wait_for("hosts that are off", lambda: not any(map(podman.is_running, lab.nodes.values())), 120)
    # The first has no quorum, and the last comes after Kubernetes has given it up.
    for host, pause in zip([*sorted(lab.nodes.keys() - {last}), last], (20, 70, 0), strict=True):
        lab.start_node(host)
        time.sleep(pause)
    cluster.wait_until_well()
    wait_for("the tenant's page", lambda: answer(lab, last, f"plain.{SITE}") == "web", 120)
    db.await_commits()
    assert (rows - db.rows(), pods - set(cluster.kubectl(listing).split())) == (set(), set())
    log = cluster.kubectl("-n bank logs db-0 -c db")
    assert "database system was shut down at" in log
    assert '"on_demand": true' in lab.ssh("node1", "/usr/local/lib/plainkube/etcd-backup list")
