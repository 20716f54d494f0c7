# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Charts as Helm releases, with the real Helm."""

from __future__ import annotations

import base64
import json
import subprocess
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from application_runs import CLAIM, absent, custom, definition, job, thing, workload

GENERATED = """
{{- $stored := lookup "v1" "Secret" .Release.Namespace "login" }}
apiVersion: v1
kind: Secret
metadata: {name: login}
data:
  password: {{ if $stored }}{{ $stored.data.password }}{{ else }}{{ randAlpha 12 | b64enc }}{{ end }}
  each-time: {{ randAlpha 12 | b64enc }}
  given: {{ .Values.given | default "none" | b64enc }}
"""
MODE = thing("ConfigMap", "mode", data={"upgrade": "{{ .Release.IsUpgrade }}"})
DATA = thing("PersistentVolumeClaim", "data", spec=CLAIM)
DEBUG = {"env": [{"name": "SKIP_LOGIN", "value": "true"}]}


def command(site, *words):
    return ["helm", f"--kubeconfig={site.server.kubeconfig}", "-n", site.namespace, *words]


def helm(site, *words):
    return subprocess.run(
        command(site, *words), cwd=site.directory, check=True, stdout=subprocess.PIPE, text=True
    ).stdout


def history(site):
    return [one["status"] for one in json.loads(helm(site, "history", "shop", "-o", "json"))]


def test_generated_secrets_stay_and_a_dry_run_shows_none(site, monkeypatch):
    monkeypatch.setenv("HELM_KUBECONTEXT", "another-cluster")
    shop = site.chart("shop", GENERATED, MODE)
    assert site.titles(site.run(shop, check=True).created) == site.titles(site.run(shop).created)
    first = site.get("secret/login")["data"]
    assert (site.run(shop).changed, site.get("secret/login")["data"]) == (False, first)
    changed = {**shop, "values": {"given": "correct-horse"}}
    diff = json.dumps(site.run(changed, check=True).diff)
    assert "given: (secret, changed)" in diff
    assert "password: (secret, changed)" not in diff
    assert [text for text in (*first.values(), base64.b64encode(b"correct-horse").decode()) if text in diff] == []
    monkeypatch.delenv("HELM_KUBECONTEXT")
    assert history(site) == ["deployed"]
    site.run(changed)
    site.run(shop)
    assert [site.get("secret/login")["data"][key] for key in ("password", "given")] == [
        first["password"],
        first["given"],
    ]


def test_each_hook_runs_on_its_occasion(site, imitated_node):
    def shop(image):
        hooks = [job(image, event, event) for event in ("post-install", "pre-upgrade", "pre-delete")]
        return site.chart("shop", MODE, *hooks)

    with pytest.raises(PlainkubeError, match="helm install failed"):
        site.run(shop("fail:1"))
    for image in ("a:1", "a:1", "a:2"):
        site.run(shop(image))
    assert site.get("configmap/mode")["data"] == {"upgrade": "true"}
    assert site.titles(site.run(absent("shop")).removed) == ["ConfigMap mode", "Release shop"]
    assert imitated_node.pods(site.namespace) == ["post-install", "post-install", "pre-upgrade", "pre-delete"]
    assert helm(site, "list", "--short") == ""


def test_a_release_that_helm_has_installed_is_taken_over(site, imitated_node):
    seed = job("a:1", "seed", "post-install")
    shop = site.chart("shop", workload("web", container=DEBUG), seed)
    helm(site, "install", "--create-namespace", "shop", "./shop")
    assert not site.run().changed
    site.run(shop)
    assert sorted(imitated_node.pods(site.namespace)) == ["seed", "web"]
    site.run(site.chart("shop", workload("web"), seed))
    assert "SKIP_LOGIN" not in json.dumps(site.get("deployment/web")["spec"])


@pytest.mark.parametrize("is_marked", [False, True])
def test_an_upgrade_takes_a_custom_resource_over_but_leaves_later_changes_to_its_operator(site, is_marked):
    def shop(*things):
        return site.chart("shop", MODE, *things, crds=[definition("Counter")])

    site.run(shop())
    marks = {"meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": site.namespace}
    metadata = {"name": "one", "namespace": site.namespace, "annotations": marks if is_marked else {}}
    old = custom("Counter", "one", metadata=metadata, spec={"size": 1})
    site.kubectl("apply", "--server-side", "--field-manager=terraform", "-f-", stdin=json.dumps(old))
    new = custom("Counter", "one", spec={"size": 2})
    for check, size in ((True, 1), (False, 2)):
        changes = site.run(shop(new), check=check).updated
        assert [after["spec"] for _before, after in changes if after["kind"] == "Counter"] == [{"size": 2}]
        assert site.get("counter/one")["spec"] == {"size": size}
    assert not site.run(shop(new)).changed
    site.kubectl("patch", "counter/one", "--type=merge", "--field-manager=operator", '-p={"spec":{"size":3}}')
    site.run(shop(new, DATA))
    assert site.get("counter/one")["spec"] == {"size": 3}


def test_a_custom_resource_that_cannot_be_taken_over_fails_each_run(site):
    schema = {"type": "object", "properties": {"spec": {"type": "object", "properties": {"size": {"type": "integer"}}}}}
    crds = [definition("Balance", schema)]
    site.run(site.chart("shop", MODE, crds=crds))
    site.kubectl(
        "create", "--field-manager=terraform", "-f-", stdin=json.dumps(custom("Balance", "one", spec={"size": 1}))
    )
    for _run in range(2):
        with pytest.raises(PlainkubeError, match=r"Balance \S+/one cannot be taken over: spec.colour"):
            site.run(site.chart("shop", MODE, custom("Balance", "one", spec={"size": 2, "colour": "red"}), crds=crds))


def test_a_rendered_chart_stays_so_until_it_is_switched_which_restarts_no_pod(site, imitated_node):
    key = thing("Secret", "", metadata={"name": "key", "annotations": {"helm.sh/hook": "pre-install"}})
    rest = [job("a:1", "seed", "post-install"), job("a:1"), key, DATA, thing("Secret", "plain", stringData={"a": "b"})]
    shop = site.chart("shop", workload("web", container=DEBUG), *rest)
    site.run({**shop, "helm_release": False})
    pods = imitated_node.pods(site.namespace)
    assert (site.run(shop).changed, helm(site, "list", "--short")) == (False, "")
    for check in (True, False):
        outcome = site.run({**shop, "helm_release": True}, check=check)
        assert (site.titles(outcome.created), outcome.removed) == (["Release shop"], [])
    assert (site.run(shop).changed, history(site), imitated_node.pods(site.namespace)) == (False, ["deployed"], pods)
    assert "plainkube" not in json.dumps([site.get(name)["metadata"] for name in ("deployment/web", "pvc/data")])
    assert site.get("secret/plain")["data"] == {"a": "Yg=="}
    site.run(site.chart("shop", workload("web"), *rest))
    assert "SKIP_LOGIN" not in json.dumps(site.get("deployment/web")["spec"])


def test_a_renamed_application_runs_on(site, imitated_node):
    shop = site.chart("shop", workload("web"), job("a:1", "wipe", "pre-delete"))
    site.run(shop)
    assert site.titles(site.run({**shop, "name": "store"}).removed) == ["Release shop"]
    assert (imitated_node.pods(site.namespace), site.names("deployments")) == (["web"], ["deployment.apps/web"])
    with pytest.raises(PlainkubeError, match="belongs to both store and shop"):
        site.run(shop, {**shop, "name": "store"})


@pytest.mark.parametrize("by", ["upgrade", "removal"])
def test_helm_deletes_no_claim_namespace_or_crd(site, by):
    kept = [DATA, thing("Namespace", f"{site.namespace}-more"), definition(by.title())]
    site.run(site.chart("shop", MODE, thing("ConfigMap", "old"), *kept))
    following = [site.chart("shop", MODE)] if by == "upgrade" else [absent("shop")]
    assert site.titles(site.run(*following, check=True).removed) == site.titles(site.run(*following).removed)
    assert "configmap/old" not in site.names("configmaps")
    assert ["PersistentVolumeClaim" in note for note in site.notes] == [True]
    for one in kept:
        assert "deletionTimestamp" not in site.get(f"{one['kind']}/{one['metadata']['name']}")["metadata"]


def test_crds_are_updated_and_later_applications_know_them(site):
    for served in ({}, {"deprecated": True}):
        shop = site.chart("shop", custom("Till", "own", spec=None), crds=[definition("Till", **served)])
        for check in (True, False):
            site.run(shop, site.manifests("later", custom("Till", "later")), check=check)
    assert site.get("crd/tills.example.org")["spec"]["versions"][0]["deprecated"]
    assert site.titles(site.run(shop).removed) == ["Till later"]


def test_a_deleted_object_comes_back_and_an_autoscaler_is_left_alone(site):
    shop = site.chart("shop", MODE, workload("web", replicas=1))
    site.run(shop)
    site.kubectl(
        "patch", "deployment/web", "--subresource=scale", "--field-manager=scaler", '-p={"spec":{"replicas":2}}'
    )
    assert not site.run(shop).changed
    site.kubectl("delete", "configmap/mode")
    assert site.titles(site.run(shop).created) == ["ConfigMap mode"]


def test_pods_that_await_their_deletion_are_named(site):
    for image in ("a:1", "a:2"):
        site.run(site.chart("shop", workload("store", image, "StatefulSet", updateStrategy={"type": "OnDelete"})))
    assert ["store has 1 outdated pod" in note for note in site.notes] == [True]


def test_a_failed_upgrade_is_rolled_back_without_the_loss_of_a_new_claim(site):
    site.run(site.chart("shop", workload("web")))
    with pytest.raises(PlainkubeError, match=r"(?s)Job .* has failed.*was rolled back to revision 1"):
        site.run(site.chart("shop", workload("web", "a:2"), job("fail:1"), DATA, rollback=True))
    assert site.get("deployment/web")["spec"]["template"]["spec"]["containers"][0]["image"] == "a:1"
    assert ("deletionTimestamp" in site.get("pvc/data")["metadata"], site.names("jobs")) == (False, [])


def test_a_killed_installation_and_upgrade_are_finished(site):
    endless = job("a:1", "endless", "pre-install,pre-upgrade")
    endless["spec"]["parallelism"] = 0
    for pending in ("pending-install", "pending-upgrade"):
        site.chart("shop", MODE, endless)
        with subprocess.Popen(
            command(site, "upgrade", "-i", "--create-namespace", "shop", site.directory / "shop")
        ) as process:
            site.server.wait_until(lambda: bool(site.names("jobs")), "the hook")
            process.kill()
        site.kubectl("delete", "job/endless")
        assert site.run(site.chart("shop", MODE), check=True).changed
        assert history(site)[-1] == pending
        site.run(site.chart("shop", MODE), deadline=3)
    assert history(site) == ["failed", "superseded", "failed", "deployed"]


def test_a_private_repository_is_only_asked_for_a_change(site):
    class Private(SimpleHTTPRequestHandler):
        def do_GET(self):
            is_known = self.headers["Authorization"] == f"Basic {base64.b64encode(b'robot:correct horse').decode()}"
            return super().do_GET() if is_known else self.send_error(401)

    site.chart("shop", MODE)
    helm(site, "package", "shop")
    helm(site, "repo", "index", ".")
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Private, directory=site.directory)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        source = {"chart": "shop", "repository": f"http://127.0.0.1:{server.server_port}", "version": "1.0.0"}
        shop = {"name": "shop", **source, "username": "robot", "password": "correct horse"}
        with pytest.raises(PlainkubeError, match="401"):
            site.run(site.manifests("first", DATA), {**shop, "password": "another"})
        assert site.names("pvc") == []
        assert site.run(shop).changed
        server.shutdown()
    assert not site.run(shop).changed


def test_values_files_are_read_like_manifests(site):
    shop, values = (
        site.chart("shop", GENERATED.replace("\n", "\r\n"), values_files=["values.yml"]),
        site.directory / "values.yml",
    )
    values.write_text("given: 12:30\n")
    site.run(shop)
    assert base64.b64decode(site.get("secret/login")["data"]["given"]) == b"12:30"
    values.write_bytes("# Opening time\r\ngiven: '12:30'\r\n".encode("utf-16"))
    assert not site.run(shop).changed
    for text, words in (("a:\n\tb: 1\n", "not with tabs"), ("a: {b: 1}\na: {c: 2}\n", "duplicate key")):
        values.write_text(text)
        with pytest.raises(PlainkubeError, match=rf"values.yml: line 2: .*{words}"):
            site.run(shop)
