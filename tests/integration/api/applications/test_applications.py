# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applications from manifests, and what holds for charts too. tests/faults/test_applications.py has real pods."""

from __future__ import annotations

import json
import os
import shlex
import threading
import time

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.cluster import served_apis
from application_runs import CLAIM, absent, custom, definition, job, owned_by, thing, workload
from imitated_node import Webhook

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
EITHER = pytest.mark.parametrize("source", ["manifests", "chart"])


def test_an_application_comes_and_goes_but_its_data_stays(site):
    shop = site.manifests("shop", SHADE, SECRET, thing("PersistentVolumeClaim", "data", spec=CLAIM), DEFINITION)
    foretold = site.run(shop, check=True)
    assert "correct-horse" not in json.dumps(foretold.diff)
    assert site.titles(site.run(shop).created) == site.titles(foretold.created)
    assert "apps.plainkube.io/v1/Shade" in served_apis(site.server.api())
    assert not site.run(shop).changed
    assert site.titles(site.run(absent("shop"), check=True).removed) == ["Shade blue"]
    assert site.titles(site.run(absent("shop")).removed) == ["Shade blue"]
    assert site.names("pvc,secret,shades") == ["persistentvolumeclaim/data", "secret/key"]
    assert not site.run().changed
    assert sorted(line.split()[0] for line in site.notes) == ["PersistentVolumeClaim", "Secret"]


def test_an_object_that_moves_to_another_application_is_not_deleted(site):
    site.run(site.manifests("one", thing("ConfigMap", "moves"), thing("ConfigMap", "goes")))
    outcome = site.run(site.manifests("two", thing("ConfigMap", "moves")))
    assert (outcome.created, site.titles(outcome.removed)) == ([], ["ConfigMap goes"])


def test_the_owner_of_a_claim_stays(site):
    site.run(site.manifests("db", thing("ConfigMap", "db")))
    site.server.apply(owned_by(site.get("configmap/db"), thing("PersistentVolumeClaim", "data", spec=CLAIM)))
    assert not site.run().changed
    assert "the volume claim data would be deleted" in site.notes[0]


@EITHER
def test_the_owner_of_the_owner_of_a_claim_stays(site, source):
    site.run(site.manifests("kinds", DEFINITION), getattr(site, source)("db", SHADE, thing("ConfigMap", "other")))
    site.server.apply(owned_by(site.get("shade/blue"), thing("Secret", "middle")))
    site.server.apply(owned_by(site.get("secret/middle"), thing("PersistentVolumeClaim", "data", spec=CLAIM)))
    assert "ConfigMap other" in site.titles(site.run(absent("db")).removed)
    assert site.names("shades,configmaps") == ["shade.apps.plainkube.io/blue"]
    assert ["the volume claim data would be deleted" in line for line in site.notes] == [True]


def test_a_former_twin_only_deletes_what_its_own_inventory_has_applied(site):
    site.run(site.manifests("shop", thing("ConfigMap", "old"), thing("ConfigMap", "new")))
    site.kubectl("label", "configmaps", "old", "new", "plainkube.io/twin-copy=digest")
    assert not site.run().changed
    assert "Application shop: this former twin keeps 2 recovered objects" in site.notes[0]
    outdated = site.manifests("shop", thing("ConfigMap", "old"))
    assert site.run(outdated).removed == []
    assert not site.run(outdated).changed
    command = shlex.split(site.notes[0].rpartition("run: kubectl ")[2])
    assert site.kubectl(*command, "-o", "name").split() == ["configmap/new"]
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
    late, slow = site.manifests("late", thing("ConfigMap", "late")), job("a:1")
    slow["spec"]["parallelism"] = 0
    with pytest.raises(PlainkubeError, match=r"Application early: Job .* has not completed after 1 s"):
        site.run(site.manifests("early", slow), late, deadline=1)
    assert "late" not in site.kubectl("get", "configmaps")
    site.run(site.manifests("early", job("a:1")))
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


def variables(site):
    return [
        one["name"] for one in site.get("deployment/web")["spec"]["template"]["spec"]["containers"][0].get("env", ())
    ]


def web(*names, **spec):
    return workload("web", container={"env": [{"name": name, "value": str(n)} for n, name in enumerate(names)]}, **spec)


@pytest.mark.parametrize(
    ("wrong", "words"),
    [
        (workload("web", replica=2), r"line 7: Deployment .*spec.replica: field not declared"),
        (workload("web", replicas="2"), r"line 7: Deployment .*spec.replicas: expected numeric"),
        (workload("web", container={"port": 1}), r"line 18: Deployment .*port: field not declared"),
        (
            thing("Secret", "pin", stringData={"a": 73914628, "b": [73914628]}),
            r"line [78]: .*stringData.a: expected string",
        ),
    ],
)
def test_a_fault_in_a_manifest_is_named_before_any_application_changes(site, wrong, words):
    for check in (True, False):
        with pytest.raises(PlainkubeError, match=rf"Application shop: .*shop.yml: {words}") as error:
            site.run(site.manifests("first", SECRET), site.manifests("shop", wrong), check=check)
        assert "73914628" not in str(error.value)
    assert site.names("secrets") == []


def test_manifests_and_their_edits_have_the_same_result_as_with_kubectl_apply(site):
    schema = {
        "type": "object",
        "properties": {"spec": {"type": "object", "properties": {"tuning": {"type": "object"}}}},
    }
    kinds, theirs = site.manifests("kinds", definition("Base", schema)), f"{site.namespace}-kubectl"
    exported = thing("Service", "old", spec={"clusterIP": "None"})
    exported["metadata"]["uid"] = "5c0e4f0a-0000-4000-8000-000000000000"
    site.kubectl("create", "namespace", theirs)
    ports = {"ports": [{"name": name, "containerPort": 80} for name in ("http", "metrics")]}
    editions = [
        [
            web("LEVEL", "LEVEL", "OTHER"),
            custom("Base", "main", spec={"tuning": None}),
            exported,
            workload("two", container=ports),
        ],
        [web("OTHER")],
        [web("OTHER", strategy={"type": "Recreate"})],
    ]
    for things in editions:
        shop = site.manifests("shop", *things)
        assert [site.run(kinds, shop, check=check).changed for check in (True, False, False)] == [True, True, False]
        site.kubectl("-n", theirs, "apply", "-f", str(site.directory / "shop.yml"))
        for name in (f"{one['kind']}/{one['metadata']['name']}" for one in things):
            assert site.get(name)["spec"] == json.loads(site.kubectl("-n", theirs, "get", name, "-o", "json"))["spec"]
    assert site.names("deployments") == ["deployment.apps/web"]


def test_what_leaves_the_source_leaves_an_object_that_kubectl_has_applied(site):
    shop = site.manifests("shop", web("SKIP_LOGIN", "LEVEL"))
    site.kubectl("create", "namespace", site.namespace)
    site.kubectl("apply", "-f", str(site.directory / "shop.yml"))
    site.run(shop)
    site.run(site.manifests("shop", web("LEVEL")))
    assert variables(site) == ["LEVEL"]


@EITHER
def test_an_edit_is_reverted_but_not_a_restart_a_label_or_a_controller_s_field(site, source):
    shop = getattr(site, source)("shop", web("LEVEL"))
    site.run(shop)
    site.kubectl("rollout", "restart", "deployment/web")
    site.kubectl("label", "deployment/web", "team=shop")
    site.kubectl("set", "env", "deployment/web", "INJECTED=1", "--field-manager=operator")
    site.kubectl("rollout", "status", "deployment/web")
    assert not site.run(shop).changed
    site.kubectl("set", "env", "deployment/web", "SKIP_LOGIN=true", "LEVEL=debug")
    assert site.titles(after for _before, after in site.run(shop, check=True).updated) == ["Deployment web"]
    assert "SKIP_LOGIN" in variables(site)
    assert [site.run(shop).changed for _time in range(2)] == [True, False]
    assert variables(site) == ["LEVEL", "INJECTED"]
    assert "debug" not in json.dumps(site.get("deployment/web"))


def test_two_applications_share_a_namespace(site):
    def labelling(name, labels, **keys):
        return site.manifests(name, thing("Namespace", "", metadata={"name": site.namespace, "labels": labels}), **keys)

    level = {"pod-security.kubernetes.io/enforce": "restricted"}
    first = labelling("first", level)
    assert [site.run(first, labelling("second", {"team": "shop"})).changed for _time in range(2)] == [True, False]
    assert site.get(f"namespace/{site.namespace}")["metadata"]["labels"].items() >= {**level, "team": "shop"}.items()
    with pytest.raises(PlainkubeError, match="two Pod Security levels, restricted and privileged"):
        site.run(first, labelling("second", {}, pod_security="privileged"))


@EITHER
def test_pod_security_is_named_at_once_and_its_level_goes_with_the_application(site, source):
    def agent(level, privileged):
        container = {"securityContext": {"privileged": privileged}}
        return getattr(site, source)(
            "agent", workload("agent", kind="DaemonSet", container=container), pod_security=level
        )

    for _new_and_changed in range(2):
        with pytest.raises(PlainkubeError, match=r"DaemonSet .* Pod Security refuses .* pod_security: privileged"):
            site.run(agent("baseline", True))
        site.run(agent("baseline", False))
    site.run(agent("privileged", True))
    site.run()
    assert "pod-security" not in json.dumps(site.get(f"namespace/{site.namespace}"))


@EITHER
def test_a_wrong_image_is_corrected_although_the_application_s_own_webhook_is_down(site, imitated_node, source):
    kinds = site.manifests("kinds", definition("Pool"))
    with Webhook(imitated_node, site.namespace, site.directory, f"127.96.0.{len(source)}") as hook:

        def operator(image, size):
            things = [workload("webhook", image), hook.service, hook.configuration("example.org", "pools")]
            return getattr(site, source)("operator", *things, custom("Pool", "main", spec={"size": size}))

        with pytest.raises(PlainkubeError, match=r"Deployment .*/webhook: "):
            site.run(kinds, operator("fail:1", 1), deadline=2)
        site.run(kinds, operator("a:1", 2))
        assert site.get("pool/main")["spec"] == {"size": 2}
        site.run()


@EITHER
def test_a_stateful_set_and_a_job_that_have_failed_are_corrected(site, source):
    def store(image):
        return getattr(site, source)("store", workload("store", image, "StatefulSet"), job(image))

    with pytest.raises(PlainkubeError, match="StatefulSet"):
        site.run(store("fail:1"), deadline=2)
    site.run(store("a:1"))
    assert (site.get("pod/store-0")["status"]["phase"], site.get("job/migrate")["status"]["succeeded"]) == (
        "Running",
        1,
    )


@EITHER
def test_a_renamed_service_gets_the_node_port(site, source):
    spec = {"type": "NodePort", "ports": [{"port": 80, "nodePort": 30000 + len(source)}]}
    site.run(getattr(site, source)("shop", thing("Service", "old", spec=spec)))
    for check in (True, False):
        outcome = site.run(getattr(site, source)("shop", thing("Service", "new", spec=spec)), check=check)
        assert (site.titles(outcome.created), site.titles(outcome.removed)) == (["Service new"], ["Service old"])
    assert site.names("services") == ["service/new"]

    spec["ports"][0]["nodePort"] += 20
    site.kubectl("create", "-f", "-", stdin=json.dumps(thing("Service", "theirs", spec=spec)))
    with pytest.raises(PlainkubeError, match="already allocated"):
        site.run(getattr(site, source)("shop", thing("Service", "newer", spec=spec)))
    assert site.names("services") == ["service/new", "service/theirs"]


@EITHER
def test_an_operator_stays_until_its_finalizers_are_done(site, source):
    final = custom("Pool", "", metadata={"name": "main", "finalizers": ["example.org/drain"]})
    site.run(site.manifests("kinds", definition("Pool")), getattr(site, source)("operator", workload("web"), final))
    removal = threading.Thread(target=site.run)
    removal.start()
    site.server.wait_until(lambda: "deletionTimestamp" in site.get("pool/main")["metadata"], "the deletion")
    time.sleep(1)
    running = site.names("deployments")
    site.kubectl("patch", "pool/main", "--type=merge", '--patch={"metadata": {"finalizers": null}}')
    removal.join()
    assert (running, site.names("deployments")) == (["deployment.apps/web"], [])


def test_an_early_run_neither_waits_nor_prunes(site):
    site.run(site.manifests("shop", SECRET), site.chart("blog", thing("ConfigMap", "blog")))
    outcome = site.run(
        site.chart("network", workload("a", "fail:1")), site.manifests("cloud", workload("b", "fail:1")), early=True
    )
    assert (site.titles(outcome.created), outcome.removed) == (["Deployment a", "Deployment b", "Release network"], [])
