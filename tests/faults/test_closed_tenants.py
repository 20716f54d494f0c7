# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Teams on a cluster that has nothing but an ingress and the smallest tenants document, from its first run on."""

import json
import re
from concurrent.futures import ThreadPoolExecutor, wait
from http.client import HTTPConnection

import pytest
from etcd_faults import play, save_snapshot
from faults_lab import FOLDER, Lab, fill_mirror, wait_for

KUBECTL = "kubectl --kubeconfig=/etc/kubernetes/admin.conf"
TEAMS = ("shop", "search", "legacy")
IMAGE = "registry.k8s.io/e2e-test-images/agnhost:2.66.1"
NODE_PORT = 30080


def tenants(**legacy):
    entries = {name: {"namespaces": [name], "create_namespaces": True} for name in TEAMS}
    entries["search"]["deployers"] = {"users": ["bob"]}
    entries["legacy"] |= legacy
    return {"tenants": entries}


def manifests(team):
    """Yield a team's pod with its Service and Ingress. The shop also publishes another port."""
    named = {"apiVersion": "v1", "metadata": {"name": team, "labels": {"app": team}}}
    containers = [
        {"name": "web", "image": IMAGE, "args": ["netexec"]},
        {"name": "public", "image": IMAGE, "args": ["netexec", "--http-port=9090", "--udp-port=-1"]},
    ]
    template = {"metadata": {"labels": {"app": team}}, "spec": {"hostname": team, "containers": containers}}
    selector = {"selector": {"app": team}}
    path = {"path": "/", "pathType": "Prefix", "backend": {"service": {"name": team, "port": {"number": 8080}}}}
    rules = [{"host": f"{team}.example.org", "http": {"paths": [path]}}]
    spec = {"selector": {"matchLabels": {"app": team}}, "template": template}
    yield {**named, "apiVersion": "apps/v1", "kind": "Deployment", "spec": spec}
    yield {**named, "kind": "Service", "spec": {**selector, "ports": [{"port": 8080}]}}
    yield {**named, "apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "spec": {"rules": rules}}
    if team == "shop":
        spec = {**selector, "type": "NodePort", "ports": [{"port": 9090, "nodePort": NODE_PORT}]}
        yield {**named, "metadata": {"name": "public"}, "kind": "Service", "spec": spec}


@pytest.fixture(scope="module")
def settings(tmp_path_factory):
    folder = tmp_path_factory.mktemp("teams")
    for team in TEAMS:
        (folder / f"{team}.yml").write_text("\n---\n".join(map(json.dumps, manifests(team))))
    applications = [{"name": team, "namespace": team, "manifests": [f"{folder}/{team}.yml"]} for team in TEAMS]
    return {
        "plainkube_ingress_group": "workers",
        "plainkube_applications": applications,
        "plainkube_tenants": tenants(isolated=False),
    }


@pytest.fixture(scope="module")
def lab(settings):
    found = Lab(FOLDER / "inventories/faults-defaults")
    fill_mirror()
    found.renew()
    print(found.converge(extra=settings).output[-2500:])
    return found


def kubectl(lab, words, text=""):
    return lab.ssh("node1", f"{KUBECTL} {words} 2>&1", text, fatal=False)


def in_pod(lab, team, command):
    return kubectl(lab, f"-n {team} exec deploy/{team} -c web -- {command}")


def connects(lab, source, target):
    """Return nothing if a team's pod can connect to a Service, and else why not."""
    return in_pod(lab, source, f"/agnhost connect --timeout=3s {target}.{target}:8080")


def page(address, port, host="any"):
    connection = HTTPConnection(address, port, timeout=10)
    connection.request("GET", "/hostname", headers={"Host": host, "Connection": "close"})
    return connection.getresponse().read().decode()


def test_teams_do_not_reach_each_other_while_dns_the_ingress_and_node_ports_serve_them(lab):
    for source, target in (("shop", "shop"), ("search", "search"), ("search", "legacy")):
        assert connects(lab, source, target) == ""
    for source, target in (("search", "shop"), ("shop", "search"), ("legacy", "shop")):
        assert re.match("REFUSED|TIMEOUT", connects(lab, source, target))
    for node in lab.nodes.values():
        assert [page(node.address, 80, f"{team}.example.org") for team in TEAMS] == list(TEAMS)
        assert page(node.address, NODE_PORT) == "shop"


def test_a_team_that_writes_without_end_stops_only_itself(lab):
    things = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": f"c{number}"}} for number in range(110)]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": things})
    assert "exceeded quota: tenant.objects" in kubectl(lab, "-n search --as=bob create -f -", listed)
    assert "configmap/more created" in kubectl(lab, "-n shop create configmap more")


def test_a_deleted_quota_is_drift_and_the_next_run_brings_it_back(lab, settings):
    def dry_run():
        return lab.site("--check", extra={**settings, "plainkube_fail_on_drift": True})

    kubectl(lab, "-n shop delete resourcequota tenant.objects")
    run = dry_run()
    assert run.code != 0
    assert "The cluster differs from its inventory" in run.output, run.output[-3000:]
    assert "NotFound" in kubectl(lab, "-n shop get resourcequota tenant.objects")
    assert lab.converge(extra=settings).changed == {"node1"}
    assert "count/secrets" in kubectl(lab, "-n shop get resourcequota tenant.objects")
    run = dry_run()
    assert run.code == 0, run.output[-3000:]


def test_isolation_waits_for_a_decision_about_a_connection_that_it_would_end(lab, settings):
    assert connects(lab, "search", "legacy") == ""
    with ThreadPoolExecutor() as pool:
        running = pool.submit(lab.site, extra={**settings, "plainkube_tenants": tenants()})
        while wait([running], 10).not_done:
            assert connects(lab, "search", "legacy") == ""
    run = running.result()
    said = " ".join(run.output.replace('\\"', '"').split())
    assert run.code != 0
    assert re.search(r"Pod search/\S+ is connected to \w+ legacy/", said), said[-3000:]
    assert f"set plainkube_tenants: {json.dumps(tenants(allow_from=['namespace:search']))}" in said
    assert connects(lab, "shop", "legacy") == ""

    kept = {"plainkube_tenants": tenants(allow_from=["namespace:search"])}
    lab.converge(extra=kept, playbook="playbooks/apply_quotas.yml")
    wait_for("the isolation", lambda: connects(lab, "shop", "legacy") != "", 30)
    assert connects(lab, "search", "legacy") == ""


def test_a_restore_does_not_revive_a_grant_that_has_ended(lab, settings, tmp_path):
    def status():
        command = "umask 077; cat >eve; kubectl --kubeconfig=eve get pods 2>&1"
        return lab.ssh("node1", command, (tmp_path / "eve").read_text(), fatal=False)

    terms = {"person": "eve", "role": "plainkube:deployers", "namespaces": ["shop"], "file": f"{tmp_path}/eve"}
    lab.converge(
        extra={f"grant_access_{key}": value for key, value in terms.items()}, playbook="playbooks/grant_access.yml"
    )
    assert "Running" in status()
    snapshot = save_snapshot(lab, "node1", tmp_path)
    lab.converge(extra={"grant_access_end": "eve"}, playbook="playbooks/grant_access.yml")
    run = play(lab, "restore_etcd.yml", etcd_restore_snapshot=str(snapshot), **settings)
    assert run.code == 0, run.output[-5000:]
    assert "The restore has ended all grants" in " ".join(run.output.split())
    assert "Unauthorized" in status()
