# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Charts meet what already runs: earlier installations, failed revisions, other charts and other owners."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from api_servers import CHECKOUT
from application_runs import CLAIM, KEY, LOGIN, absent, custom, definition, job, thing, workload

DATA = thing("PersistentVolumeClaim", "data", spec=CLAIM)
EITHER = pytest.mark.parametrize("source", ["manifests", "chart"])


def hook(item, events):
    return {**item, "metadata": {**item["metadata"], "annotations": {"helm.sh/hook": events}}}


def waiting_job(events):
    """Return a hook that runs until somebody raises its parallelism."""
    found = job("a:1", "waiting", events)
    found["spec"]["parallelism"] = 0
    return found


def uid(site, name):
    metadata = site.get(name)["metadata"]
    assert "deletionTimestamp" not in metadata
    return metadata["uid"]


def statuses(site):
    return [one["status"] for one in json.loads(site.helm("history", "shop", "-o", "json"))]


def test_a_running_application_whose_only_revision_has_failed_keeps_its_key(site):
    site.chart("shop", KEY, workload("web"), job("fail:1", "seed", "post-install"))
    site.helm("install", "--create-namespace", "shop", "./shop", check=False)
    before = site.get("secret/shop-key")["data"]
    site.run(site.chart("shop", KEY, workload("web"), job("a:1", "seed", "post-install")))
    assert (site.get("secret/shop-key")["data"], statuses(site)[-1]) == (before, "deployed")
    assert "installation hooks are skipped" in site.notes[0]


def test_a_running_application_without_a_release_gets_no_installation_hooks(site, imitated_node):
    shop = site.chart("shop", KEY, workload("web"), hook(DATA, "pre-install"), job("a:1", "seed", "post-install"))
    site.server.make_namespaces([site.namespace])
    manifests = site.helm("template", "shop", "./shop")
    site.kubectl("apply", "--server-side", "--field-manager=argocd-controller", "-f", "-", stdin=manifests)
    before = [uid(site, name) for name in ("secret/shop-key", "pvc/data", "job/seed")]
    site.run(shop)
    assert [uid(site, name) for name in ("secret/shop-key", "pvc/data", "job/seed")] == before
    assert imitated_node.pods(site.namespace).count("web") == 1


def test_a_hook_that_would_delete_a_namespace_is_refused_before_any_change(site):
    site.run(site.manifests("other", DATA))
    other = site.manifests("other", DATA, thing("ConfigMap", "new"))
    shop = site.chart("shop", hook(thing("Namespace", site.namespace), "pre-install"), workload("web"))
    for check in (True, False):
        with pytest.raises(PlainkubeError, match=r"(?s)No application was changed.*Namespace .* skip_hooks: true"):
            site.run(other, shop, check=check)
    assert site.names("configmaps") == []
    site.run(other, {**shop, "skip_hooks": True})
    assert uid(site, f"namespace/{site.namespace}")


def test_a_new_installation_replaces_no_key_that_a_volume_may_need(site):
    shop = site.chart("shop", KEY, DATA, workload("web"))
    site.run(shop)
    site.run(absent("shop"))
    with pytest.raises(PlainkubeError, match=r"Secret .*/shop-key is a hook"):
        site.run(shop)
    site.kubectl("delete", "secret/shop-key")
    [release] = (one for one in site.run(shop, check=True).created if one["kind"] == "Release")
    assert (release["chart"], release["hooks"]) == ("shop 1.0.0", [f"Secret {site.namespace}/shop-key"])


def test_going_back_after_a_failed_upgrade_removes_what_it_has_added(site):
    def shop(size, image, *more, **container):
        things = [workload("web", container=container), custom("Till", "one", spec={"size": size}), *more]
        return site.chart("shop", *things, job(image, "check", "post-upgrade"), crds=[definition("Till")])

    site.run(shop(1, "a:1"))
    with pytest.raises(PlainkubeError, match="helm upgrade failed"):
        site.run(shop(9, "fail:1", thing("ConfigMap", "added"), env=[{"name": "SKIP_LOGIN", "value": "true"}]))
    assert [site.run(shop(1, "a:1")).changed for _time in range(2)] == [True, False]
    assert "SKIP_LOGIN" not in json.dumps(site.get("deployment/web")["spec"])
    assert (site.get("till/one")["spec"], site.names("configmaps")) == ({"size": 1}, [])


def test_only_the_author_of_a_crd_takes_a_field_from_it(site):
    def kind(*names):
        spec = {"type": "object", "properties": {name: {"type": "string"} for name in names}}
        return [definition("Route", {"type": "object", "properties": {"spec": spec}})]

    def offered():
        schema = site.get("crd/routes.example.org")["spec"]["versions"][0]["schema"]["openAPIV3Schema"]
        return sorted(schema["properties"]["spec"]["properties"])

    new = site.chart("new", thing("ConfigMap", "new"), crds=kind("host", "login"))
    for value in "12":
        old = site.chart("old", thing("ConfigMap", "old", data={"value": value}), crds=kind("host"))
        site.run(old, new)
    assert offered() == ["host", "login"]
    assert "would lose v1.spec.login" in site.notes[0]
    new = site.chart("new", thing("ConfigMap", "new"), crds=kind("path"))
    site.run(old, {**new, "skip_crds": True})
    assert offered() == ["host", "login"]
    site.run(old, new)
    assert offered() == ["path"]


def test_the_gateway_api_of_the_cluster_is_not_replaced_even_on_request(site):
    def classes(*versions):
        found = definition("GatewayClass")
        approved = {"api-approved.kubernetes.io": "unapproved"}
        found["metadata"] = {"name": f"gatewayclasses.{group}", "annotations": approved}
        found["spec"] |= {
            "group": group,
            "scope": "Cluster",
            "names": {"kind": "GatewayClass", "plural": "gatewayclasses"},
        }
        found["spec"]["versions"] += [
            {**found["spec"]["versions"][0], "name": one, "storage": False} for one in versions
        ]
        return [found]

    def served():
        return [version["name"] for version in site.get(f"crd/gatewayclasses.{group}")["spec"]["versions"]]

    group = "gateway.networking.k8s.io"
    site.run(site.chart("mesh", thing("ConfigMap", "first"), crds=classes("v2")))
    ours = thing("GatewayClass", "traefik", apiVersion=f"{group}/v1")
    ours["metadata"]["labels"] = {objects.PART_OF: "ingress-traefik"}
    site.server.apply(ours, field_manager=objects.FIELD_MANAGER)
    site.run(site.chart("mesh", thing("ConfigMap", "second"), crds=classes(), take_over=True))
    assert (served(), "it belongs to the cluster itself" in site.notes[0]) == (["v1", "v2"], True)
    site.kubectl("delete", "gatewayclass", "traefik")
    site.run(site.chart("mesh", thing("ConfigMap", "third"), crds=classes()))
    assert served() == ["v1"]


def test_an_object_that_moves_to_a_later_chart_stays_and_one_that_leaves_goes_last(site):
    site.run(site.chart("shop", thing("ConfigMap", "shop"), thing("ConfigMap", "old"), LOGIN))
    before, shop = site.get("secret/login")["data"], site.chart("shop", thing("ConfigMap", "shop"))
    with pytest.raises(PlainkubeError, match="Application database"):
        site.run(shop, site.chart("database", "{{ fail `not yet` }}"))
    assert "configmap/old" in site.names("configmaps")
    assert site.titles(site.run(shop, site.chart("database", LOGIN)).removed) == ["ConfigMap old"]
    assert site.get("secret/login")["data"] == before
    assert "\nmetadata: {name: login}" in site.helm("get", "manifest", "shop", "--revision=1")


def test_a_renamed_workload_gets_the_volume_of_its_predecessor(site):
    def shop(name, image):
        found = workload(name, image)
        found["spec"]["template"]["spec"]["volumes"] = [{"name": "a", "persistentVolumeClaim": {"claimName": "data"}}]
        return site.chart("shop", DATA, found)

    site.run(shop("old", "a:1"))
    with pytest.raises(PlainkubeError, match=r"Deployment .*/new"):
        site.run(shop("new", "fail:1"), deadline=1)
    assert site.names("deployments") == ["deployment.apps/new"]


@EITHER
def test_an_object_of_another_release_is_only_taken_on_request(site, source):
    role = thing("ClusterRole", site.namespace, apiVersion="rbac.authorization.k8s.io/v1")
    site.chart("team", role)
    site.helm("install", "--create-namespace", "team", "./team")
    shop = getattr(site, source)("shop", role)
    with pytest.raises(PlainkubeError, match=rf"belongs to the Helm release {site.namespace}/team. .* take_over"):
        site.run(shop)
    assert not site.run().changed
    assert uid(site, f"clusterrole/{site.namespace}")
    site.run({**shop, "take_over": True})
    assert not site.run(shop).changed


@pytest.mark.parametrize(
    ("source", "group", "kind", "marks"),
    [
        ("chart", "helm.toolkit.fluxcd.io", "HelmRelease", ["label", "{group}/name=git", "{group}/namespace={home}"]),
        (
            "manifests",
            "argoproj.io",
            "Application",
            ["annotate", "argocd.argoproj.io/tracking-id=git:/ConfigMap:{home}/page"],
        ),
    ],
)
def test_what_a_gitops_controller_has_is_neither_deleted_nor_taken(site, source, group, kind, marks):
    crd = json.loads(json.dumps(definition(kind)).replace("example.org", group))
    owner = site.manifests("git", crd, thing(kind, "git", apiVersion=f"{group}/v1"))
    shop = getattr(site, source)("shop", thing("ConfigMap", "page"))
    site.run(owner, shop)
    verb, *words = (word.format(group=group, home=site.namespace) for word in marks)
    site.kubectl(verb, "configmap/page", *words)
    site.run(owner, shop)
    assert "manages it too" in site.notes[0]
    assert (site.run(owner).removed, f"{kind} {site.namespace}/git" in site.notes[0]) == ([], True)
    site.run(owner, {"name": "shop", "unmanaged": True})
    with pytest.raises(PlainkubeError, match=f"page belongs to .* {kind} {site.namespace}/git"):
        site.run(owner, shop)
    site.kubectl("delete", f"{kind}/git")
    site.run(shop)


@EITHER
def test_an_application_that_is_let_go_runs_on_at_its_level(site, imitated_node, source):
    site.run(getattr(site, source)("shop", workload("web"), pod_security="privileged"))
    free = {"name": "shop", "namespace": "default", "unmanaged": True}
    outcomes = [site.run(free, check=check) for check in (True, False, False)]
    assert [(one.changed, one.removed) for one in outcomes] == [(True, []), (True, []), (False, [])]
    assert not site.run().changed
    assert (site.names("deployments"), imitated_node.pods(site.namespace)) == (["deployment.apps/web"], ["web"])
    assert "privileged" in site.get(f"namespace/{site.namespace}")["metadata"]["labels"].values()


@pytest.mark.parametrize("then", ["upgrade", "removal"])
def test_a_version_that_is_no_longer_served_is_no_dead_end(site, then):
    def applications(version, **spec):
        kind = definition(then.title())
        [first] = kind["spec"]["versions"]
        kind["spec"]["versions"].append({**first, "name": "v1beta1", "storage": False, "served": version != "v1"})
        store = thing(then.title(), "one", apiVersion=f"example.org/{version}", spec=spec)
        return site.chart("operator", thing("ConfigMap", "operator"), crds=[kind]), site.chart("shop", store)

    site.run(*applications("v1beta1", old=1))
    operator, shop = applications("v1", new=1)
    for check in (True, False):
        site.run(operator, *([shop] if then == "upgrade" else []), check=check)
    found = site.server.api().list(f"/apis/example.org/v1/namespaces/{site.namespace}/{then}s")
    assert [one["spec"] for one in found] == ([{"new": 1}] if then == "upgrade" else [])


def test_what_a_hook_has_set_with_kubectl_stays(site):
    shop = site.chart("shop", thing("ConfigMap", "trust", data={"ca": "none", "b": "1"}), waiting_job("post-install"))
    site.server.make_namespaces([site.namespace])
    with ThreadPoolExecutor() as pool:
        running = pool.submit(site.run, shop)
        site.server.wait_until(lambda: running.done() or bool(site.names("jobs")), "the hook")
        site.kubectl("patch", "configmap/trust", '--patch={"data": {"ca": "real"}}')
        site.kubectl("patch", "job/waiting", '--patch={"spec": {"parallelism": 1}}')
        running.result()
    site.kubectl("patch", "configmap/trust", '--patch={"data": {"b": "edited"}}')
    site.run(shop)
    assert site.get("configmap/trust")["data"] == {"ca": "real", "b": "1"}


def test_a_revision_whose_pods_no_run_has_awaited_is_rolled_back(site):
    site.run(site.chart("shop", workload("web")))
    bad = site.chart("shop", workload("web", "fail:2"))
    site.run(bad, deadline=0)
    with pytest.raises(PlainkubeError, match=r"rollback to revision 1|rolled back to revision 1"):
        site.run({**bad, "rollback": True}, deadline=2)
    assert "fail:2" not in json.dumps(site.get("deployment/web")["spec"])


@EITHER
def test_a_key_that_leaves_a_secret_s_manifest_leaves_the_secret(site, source):
    site.run(getattr(site, source)("shop", thing("Secret", "keys", stringData={"old": "1", "new": "2"})))
    site.kubectl("patch", "secret/keys", '--patch={"stringData": {"mine": "3"}}')
    shop = getattr(site, source)("shop", thing("Secret", "keys", stringData={"new": "2"}))
    assert [site.run(shop, check=check).changed for check in (True, False, False)] == [True, True, False]
    assert sorted(site.get("secret/keys")["data"]) == ["mine", "new"]


def test_a_key_leaves_a_secret_that_an_earlier_release_has_applied(site):
    site.server.make_namespaces([site.namespace])
    before = json.dumps(thing("Secret", "keys", stringData={"old": "1", "new": "2"}))
    site.kubectl("apply", "--server-side", "--field-manager=plainkube", "-f", "-", stdin=before)
    site.run(site.manifests("shop", thing("Secret", "keys", stringData={"new": "2"})))
    assert list(site.get("secret/keys")["data"]) == ["new"]


def test_what_a_chart_only_needs_or_generates_at_its_installation_stays(site):
    def shop(line, **keys):
        text = f"apiVersion: v1\nkind: Secret\nmetadata: {{name: once}}\nstringData:\n  a: b\n  {line}"
        return site.chart("shop", text.replace("IF", "{{ if .Release.IsInstall }}") + "{{ end }}", **keys)

    generating = "IF password: {{ randAlpha 12 }}".replace("IF ", "IF")
    site.run(shop(generating))
    before = site.get("secret/once")["data"]
    site.run(shop(generating, values={"edition": 2}))
    assert site.get("secret/once")["data"] == before
    assert site.run(shop("IF{{ required `a licence` .Values.licence }}")).changed


def test_a_removal_whose_hook_fails_names_a_way_out_that_keeps_the_data(site):
    site.run(site.chart("shop", DATA, thing("ConfigMap", "page"), job("fail:1", "wipe", "pre-delete")))
    with pytest.raises(PlainkubeError, match="helm uninstall --no-hooks") as error:
        site.run(absent("shop"))
    site.helm(*str(error.value).rpartition("again: helm ")[2].split())
    site.run()
    assert (site.names("configmaps"), site.helm("list", "--short"), bool(uid(site, "pvc/data"))) == ([], "", True)


def test_ctrl_c_stops_helm_too(site):
    shop = site.chart("shop", thing("ConfigMap", "page"), waiting_job("post-install"), namespace=site.namespace)
    step = {"do": "applications", "applications": [shop], "kubeconfig": str(site.server.kubeconfig)}
    task = {"plainkube.cluster._step": {**step, "kubernetes_version": site.server.version}}
    site.write("play.yml", [[{"hosts": "localhost", "gather_facts": False, "tasks": [task]}]])
    site.server.make_namespaces([site.namespace])
    command = [Path(sys.executable).with_name("ansible-playbook"), site.directory / "play.yml"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}

    def helm_runs():
        found = subprocess.run(["pgrep", "-f", f"^helm .*{site.directory}/shop"], check=False, capture_output=True)
        return found.returncode == 0

    # A process in the background of a shell would otherwise pass on that it ignores the signal.
    previous = signal.signal(signal.SIGINT, signal.default_int_handler)
    with subprocess.Popen(command, env=environment, stdin=subprocess.DEVNULL, start_new_session=True) as playbook:
        signal.signal(signal.SIGINT, previous)
        site.server.wait_until(lambda: playbook.poll() is not None or bool(site.names("jobs")), "the hook")
        assert helm_runs()
        os.killpg(playbook.pid, signal.SIGINT)
    site.server.wait_until(lambda: not helm_runs(), "the end of Helm")
    site.run(site.chart("shop", thing("ConfigMap", "page")), deadline=3)
    assert statuses(site)[-1] == "deployed"
