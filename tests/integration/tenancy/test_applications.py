# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The user's applications on a real API server. tests/faults/test_applications.py has Helm, and pods that run."""

from __future__ import annotations

import json
import os
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import title
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.deployment import (
    Deployment,
    render_all,
    served_apis,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.rendering import Capabilities, Files
from api_servers import ApiServer

DEFINITION = """
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: shades.apps.plainkube.io, namespace: ignored}
spec:
  group: apps.plainkube.io
  names: {kind: Shade, plural: shades}
  scope: Namespaced
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
"""
SHADE = "{apiVersion: apps.plainkube.io/v1, kind: Shade, metadata: {name: blue}}"
SECRET = "{apiVersion: v1, kind: Secret, metadata: {name: key}, stringData: {key: correct-horse}}"
CLAIM = {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}


def thing(kind, name, **fields):
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name}, **fields}


def job(image):
    pod = {"restartPolicy": "Never", "containers": [{"name": "one", "image": image}]}
    return {**thing("Job", "migrate", spec={"template": {"spec": pod}}), "apiVersion": "batch/v1"}


class Site:
    """Runs the applications of one namespace."""

    def __init__(self, server, directory, namespace):
        self.server, self.directory, self.namespace = server, directory, namespace

    def run(self, *applications, check=False, deadline=0):
        api, files = self.server.api(), Files([str(self.directory)], lambda path: Path(path).read_bytes())
        complete = [{"namespace": self.namespace, "deadline": deadline, **given} for given in applications]
        self.deployment = Deployment(api, files, check)
        return self.deployment.converge(complete, render_all(complete, files, Capabilities("", served_apis(api))))

    def manifests(self, name, *things):
        texts = [item if isinstance(item, str) else json.dumps(item) for item in things]
        (self.directory / f"{name}.yml").write_text("---\n" + "\n---\n".join(texts))
        return {"name": name, "manifests": [f"{name}.yml"]}

    def titles(self, things):
        return sorted(title(item).replace(f"{self.namespace}/", "") for item in things)

    def kubectl(self, *words):
        return self.server.kubectl("-n", self.namespace, *words)


@pytest.fixture(scope="module")
def api_server(tmp_path_factory):
    """A server of its own: without controllers, the namespaces and claims of these tests cannot be deleted."""
    server = ApiServer(tmp_path_factory.mktemp("api"))
    yield server
    server.stop()


@pytest.fixture
def site(api_server, tmp_path, request):
    yield Site(api_server, tmp_path, f"app-{abs(hash(request.node.name))}")
    api_server.kubectl("delete", "crd", "shades.apps.plainkube.io", "--ignore-not-found")
    api_server.kubectl("-n", "kube-system", "delete", "configmap", "plainkube-applications", "--ignore-not-found")
    for kind in ("persistentvolumeclaims", "configmaps", "jobs"):
        api_server.kubectl("delete", kind, "-A", "-l", "plainkube.io/part-of", "--wait=false")


def test_an_application_comes_and_goes_but_its_data_stays(site):
    shop = site.manifests("shop", SHADE, SECRET, thing("PersistentVolumeClaim", "data", spec=CLAIM), DEFINITION)
    foretold = site.run(shop, check=True)
    assert "correct-horse" not in json.dumps(foretold.diff)
    assert site.titles(site.run(shop).created) == site.titles(foretold.created)
    assert "apps.plainkube.io/v1/Shade" in served_apis(site.server.api())
    assert not site.run(shop).changed
    assert site.titles(site.run(check=True).removed) == ["Secret key", "Shade blue"]
    assert site.titles(site.run().removed) == ["Secret key", "Shade blue"]
    assert site.kubectl("get", "pvc,secret,shades", "-o", "name").split() == ["persistentvolumeclaim/data"]
    assert not site.run().changed
    assert ["PersistentVolumeClaim" in line for line in site.deployment.kept] == [True]


def test_an_object_that_moves_to_another_application_is_not_deleted(site):
    site.run(site.manifests("one", thing("ConfigMap", "moves"), thing("ConfigMap", "goes")))
    outcome = site.run(site.manifests("two", thing("ConfigMap", "moves")))
    assert (outcome.created, site.titles(outcome.removed)) == ([], ["ConfigMap goes"])


def test_the_owner_of_a_claim_stays(site):
    [owner] = [
        item for item in site.run(site.manifests("db", thing("ConfigMap", "db"))).created if item["kind"] != "Namespace"
    ]
    claim = thing("PersistentVolumeClaim", "data", spec=CLAIM)
    reference = {"apiVersion": "v1", "kind": "ConfigMap", "name": "db", "uid": owner["metadata"]["uid"]}
    claim["metadata"] |= {"namespace": site.namespace, "ownerReferences": [reference]}
    site.server.apply(claim)
    assert not site.run().changed
    assert "the volume claim data would be deleted" in site.deployment.kept[0]


def test_the_owner_of_the_owner_of_a_claim_stays(site):
    site.run(site.manifests("db", DEFINITION, SHADE, thing("ConfigMap", "other")))
    owner = json.loads(site.kubectl("get", "shade", "blue", "-o", "json"))
    for owned in (thing("Secret", "middle"), thing("PersistentVolumeClaim", "data", spec=CLAIM)):
        reference = {key: (owner | owner["metadata"])[key] for key in ("apiVersion", "kind", "name", "uid")}
        owned["metadata"] |= {"namespace": site.namespace, "ownerReferences": [reference]}
        site.server.apply(owned)
        owner = json.loads(site.kubectl("get", owned["kind"], owned["metadata"]["name"], "-o", "json"))
    assert site.titles(site.run().removed) == ["ConfigMap other"]
    assert ["the volume claim data would be deleted" in line for line in site.deployment.kept] == [True]


def test_a_former_twin_only_deletes_what_its_own_inventory_has_applied(site):
    site.run(site.manifests("shop", thing("ConfigMap", "old"), thing("ConfigMap", "new")))
    site.kubectl("label", "configmaps", "old", "new", "plainkube.io/twin-copy=digest")
    assert not site.run().changed
    assert "Application shop: this former twin keeps 2 recovered objects" in site.deployment.kept[0]
    outdated = site.manifests("shop", thing("ConfigMap", "old"))
    assert site.run(outdated).removed == []
    assert not site.run(outdated).changed
    selector = site.deployment.kept[0].rpartition(" ")[2]
    assert site.kubectl("get", "configmaps", "-o", "name", "-l", selector).split() == ["configmap/new"]
    assert site.titles(site.run().removed) == ["ConfigMap old"]


def test_the_objects_of_a_file_that_is_empty_or_has_moved_are_not_deleted(site):
    (site.directory / "all/below").mkdir(parents=True)
    named = [site.manifests(f"all/{name}", thing("ConfigMap", name))["manifests"][0] for name in "ab"]
    shop, second = {"name": "shop", "manifests": ["all"]}, site.directory / "all/b.yml"
    site.run(shop)
    moved = second.rename(site.directory / "all/below/b.yml")
    with pytest.raises(PlainkubeError, match=r"/b would be deleted, because .*below/b.yml is in a subdirectory"):
        site.run(shop)
    assert not site.run({**shop, "manifests": ["all", "all/below"]}).changed
    moved.write_text("no: manifest")
    second.write_text("# Nothing yet.\n")
    for manifests in (["all"], named):
        with pytest.raises(PlainkubeError, match=r"b\.yml has no objects"):
            site.run({**shop, "manifests": manifests})
    second.unlink()
    assert site.titles(site.run(shop).removed) == ["ConfigMap b"]


def test_two_applications_with_one_object_change_nothing(site):
    with pytest.raises(PlainkubeError, match=r"ConfigMap .*/same belongs to both one and two"):
        site.run(*(site.manifests(name, thing("ConfigMap", "same")) for name in ("one", "two")))
    assert site.namespace not in site.server.kubectl("get", "namespaces")


def test_a_job_is_awaited_and_only_replaced_if_it_changes(site):
    late = site.manifests("late", thing("ConfigMap", "late"))
    with pytest.raises(PlainkubeError, match=r"Application early: Job .* has not completed after 1 s"):
        site.run(site.manifests("early", job("a:1")), late, deadline=1)
    assert "late" not in site.kubectl("get", "configmaps")
    assert not site.run(site.manifests("early", job("a:1"))).changed
    for check in (True, False):
        assert site.titles(site.run(site.manifests("early", job("a:2")), check=check).created) == ["Job migrate"]


def test_kustomize_renders_a_directory(site, monkeypatch):
    monkeypatch.setenv("PATH", str(site.server.kubectl_program.parent), prepend=os.pathsep)
    (site.directory / "blog").mkdir()
    for page in ("first", "second"):
        kustomization = {"configMapGenerator": [{"name": "page", "literals": [f"text={page}"]}]}
        (site.directory / "blog/kustomization.yaml").write_text(yaml.safe_dump(kustomization))
        outcome = site.run({"name": "blog", "kustomize": "blog"})
    assert ([item["data"] for item in outcome.created], len(outcome.removed)) == ([{"text": "second"}], 1)
