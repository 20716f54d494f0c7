# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A twin of a cluster with releases, webhooks and operators' objects. The tests run in order."""

from __future__ import annotations

import json
import os
import subprocess
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.listing import Listing
from ansible_collections.plainkube.cluster.plugins.module_utils._twin.scratch_api import contents
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import outlook, portable, procedures, record
from api_servers import artifacts, extract, programs
from application_runs import CLAIM, Site, custom, definition, job, owned_by, thing, workload
from imitated_node import Node, Webhook


def fill(site, hook):
    peers, stored = definition("Peer"), site.manifests("blog", workload("blog"))
    [first] = peers["spec"]["versions"]
    peers["spec"]["versions"].append(second := {**first, "name": "v2", "storage": False})
    converter = {"conversionReviewVersions": ["v1"], "clientConfig": hook.client}
    peers["spec"]["conversion"] = {"strategy": "Webhook", "webhook": converter}
    kinds = [definition("Restore"), definition("Backup", subresources={"status": {}})]
    site.run(
        site.chart("operator", workload("webhook"), hook.service, crds=kinds),
        site.manifests("peers", hook.configuration("", "pods"), peers, custom("Peer", "old", spec={"colour": "red"})),
        stored,
        shop(site, thing("ConfigMap", "recent")),
    )
    first["storage"], second["storage"] = False, True
    site.server.apply(peers, field_manager="plainkube")
    by_hand = [
        thing("Peer", "new", apiVersion="example.org/v2", spec={"color": "blue"}),
        custom("Restore", "spring", status={"phase": "Completed"}),
        custom("Backup", "march"),
        thing("PersistentVolumeClaim", "media", spec={**CLAIM, "storageClassName": "", "volumeName": "media"}),
        owned_by(site.get("peers.v1.example.org/old"), thing("Secret", "of-old")),
        owned_by(site.get("configmap/recent"), thing("PersistentVolumeClaim", "filled", spec=CLAIM), controller=True),
    ]
    site.kubectl("create", "-f", "-", stdin="".join(map(json.dumps, by_hand)))
    site.kubectl(
        "patch", "backups/march", "--subresource=status", "--type=merge", '-p={"status":{"phase":"Completed"}}'
    )


def shop(site, *more):
    return site.chart("shop", workload("web"), job("a:1", "seed", "post-install"), *more)


def backup_of(server, folder):
    """Return the objects of a snapshot, as a refresh reads them."""
    etcd = artifacts({"etcd": component_versions(server.version)["etcd"]})["etcd"]
    (folder / "kube-apiserver").symlink_to(programs(server.version, folder)["kube-apiserver"])
    etcdctl, _etcdutl = (extract(etcd, name, folder) for name in ("etcdctl", "etcdutl"))
    subprocess.run([etcdctl, "--endpoints", server.etcd_url, "snapshot", "save", folder / "etcd.db"], check=True)
    (folder / "scratch").mkdir()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", str(folder), prepend=os.pathsep)
        found = contents(str(folder / "etcd.db"), str(folder / "scratch"), "", "127.96.0.0/24")
    return Listing(found["things"], found["unreadable"])


@pytest.fixture(scope="module")
def world(tmp_path_factory, with_helm):
    folder = tmp_path_factory.mktemp("sources")
    with ExitStack() as stack:
        with Node(tmp_path_factory.mktemp("api")) as production:
            hook = stack.enter_context(Webhook(production, "shop", folder, "127.96.0.3"))
            fill(Site(production.server, folder, "shop"), hook)
            backup = backup_of(production.server, tmp_path_factory.mktemp("backup"))
        hook.node = stack.enter_context(Node(tmp_path_factory.mktemp("api")))
        yield SimpleNamespace(
            backup=backup, hook=hook, node=hook.node, api=hook.node.api, site=Site(hook.node.server, folder, "shop")
        )


def refresh(world):
    known = record.read(world.api)
    return procedures.refresh(world.api, world.backup, known, known, [], [])[0]


def activate(world, deadline):
    writer, unready = procedures.activate(world.api, record.read(world.api), procedures.waiting(world.api), deadline)
    return [*writer.problems, *unready]


def test_finished_tasks_stay_finished_and_operators_create_their_own_claims(world):
    assert refresh(world).problems == []
    assert refresh(world).changes == []
    assert [world.site.get(name)["status"] for name in ("restore/spring", "backup/march")] == [
        {"phase": "Completed"}
    ] * 2
    assert world.site.names("pvc") == ["persistentvolumeclaim/media"]


def test_the_refresh_names_what_would_not_come_up(world):
    def obstacles(*exclude):
        return list(outlook.obstacles(portable.selected(world.backup.things, exclude), outlook.capacity_of(world.api)))

    assert ["Create the PersistentVolume media" in line for line in obstacles()] == [True]
    assert ["serves the Service shop/webhook" in line for line in obstacles("Persist*", "Deployment */webhook")] == [
        True
    ] * 2


def test_the_webhook_starts_first_and_sees_every_other_pod(world):
    assert activate(world, 120) == []
    first, *others = (pod["metadata"]["labels"] for pod in world.node.started.values())
    assert (first["app"], sorted((pod["app"], pod.get("seen")) for pod in others)) == (
        "webhook",
        [("blog", "yes"), ("web", "yes")],
    )


def test_objects_of_every_stored_version_are_there(world):
    found = {one["metadata"]["name"]: one["spec"] for one in world.site.get("peers.v2.example.org")["items"]}
    assert found == {"old": {"color": "red"}, "new": {"color": "blue"}}
    assert "secret/of-old" in world.site.names("secrets")


def test_an_inventory_with_other_and_older_applications_deletes_nothing(world):
    site = world.site
    own = site.manifests("own", thing("ConfigMap", "own"))
    assert site.run(own).removed == []
    assert sorted(note.split()[1] for note in site.notes) == ["blog:", "operator:", "peers:", "shop:"]
    assert site.run(own, shop(site)).removed == []
    assert not site.run(own, shop(site)).changed
    assert "configmap/recent" in site.names("configmaps")
    assert sorted(world.node.pods("shop")) == ["blog", "web", "webhook"]


@pytest.mark.long
def test_a_webhook_that_does_not_start_blocks_nothing_and_the_next_activation_registers_it(world, tmp_path):
    [served] = (
        one for one in world.backup.things if (one["kind"], one["metadata"]["name"]) == ("Deployment", "webhook")
    )
    served["spec"]["template"]["spec"]["containers"][0]["image"] = "fail:1"
    with Node(tmp_path) as world.hook.node:
        node = world.hook.node
        other, site = SimpleNamespace(backup=world.backup, api=node.api), Site(node.server, tmp_path, "shop")
        refresh(other)
        said = " ".join(activate(other, 1))
        for words in ("Peer shop/old is still held", "Configuration shop is still held", "Pods have started before"):
            assert words in said
        node.server.wait_until(lambda: "web" in node.pods("shop"), "the start of the others")
        site.kubectl("set", "image", "deployment/webhook", "one=a:1")
        assert activate(other, 120) == []
        assert len(site.names("mutatingwebhookconfigurations,peers")) == 3
