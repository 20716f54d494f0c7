# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two teams behind the ingress of a cluster without any option. Each API server has its own guard."""

import json
import re
import shutil
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from http.client import HTTPConnection

import limits
import pytest
import yaml
from faults_lab import Lab, api_at, wait_for
from procedures import said

INVENTORY = SHARED_LAB = "faults-defaults"
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"
SHOP = "shop.example.org"
BETWEEN_REQUESTS = 0.2
BACK = "The change was rolled back, and the previous configuration is running."
CRASH = {"ingress_traefik_extra_config": {"entryPoints": {"more": {"address": "no-port"}}}}


def kubectl(lab, words, host=""):
    return lab.ssh(host or lab.members("control_plane")[0], f"{KUBECTL} {words} 2>&1 || true")


def answer(lab, host, name=SHOP, path="/hostname"):
    """Return what an ingress host answers: the name of a pod, or else a status. 0 if it does not."""
    try:
        with closing(HTTPConnection(lab.nodes[host].address, timeout=3)) as connection:
            connection.request("GET", path, headers={"Host": name})
            response = connection.getresponse()
            return response.read().decode() if response.status == 200 else response.status
    except OSError:
        return 0


def answers(lab, name, path="/hostname"):
    return {answer(lab, host, name, path) for host in lab.members("ingress")}


@contextmanager
def asking(lab):
    """Ask each ingress host five times a second, without retries. Yield the count of each host and answer."""
    counts, ended, asked = Counter(), threading.Event(), []
    with ThreadPoolExecutor(64) as pool:

        def begin():
            while not ended.wait(BETWEEN_REQUESTS):
                asked.extend((host, pool.submit(answer, lab, host)) for host in lab.members("ingress"))

        client = pool.submit(begin)
        try:
            yield counts
        finally:
            ended.set()
            client.result()
            counts.update((host, request.result()) for host, request in asked)
            print(counts)


def create_teams(lab):
    images = api_at(lab, lab.members("control_plane")[0]).list_node().items[0].status.images
    image = next(name for entry in images for name in entry.names if "agnhost" in name)
    for namespace, name in (("shop", "web-api"), ("shop-web", "api"), ("shop-web", "pay")):
        kubectl(lab, f"create namespace {namespace}")
        run = f"-n {namespace} run {name} --image {image} --port 8080 --expose -- netexec"
        wait_for(name, lambda run=run, name=name: f"pod/{name} created" in kubectl(lab, run), 30)
    assert "created" in kubectl(lab, f"-n shop create ingress front --rule '{SHOP}/*=web-api:8080'")
    wait_for("the first team's page", lambda: answers(lab, SHOP) == {"web-api"}, 120)


@pytest.fixture(scope="module", autouse=True)
def teams(lab):
    create_teams(lab)


def test_plain_http_is_redirected_before_the_kubelets_would_look_by_themselves(lab):
    assert "created" in kubectl(lab, "-n shop create ingress tls --rule 'tls.example.org/*=web-api:8080,tls'")
    took = wait_for("the redirect", lambda: answers(lab, "tls.example.org", "/?token=made-up") == {301}, 20, pause=0.2)
    print(f"All hosts redirect after {took:.1f} s")
    assert 301 not in answers(lab, "tls.example.org", "/.well-known/acme-challenge/token")
    logs = "-n plainkube-ingress logs -l app.kubernetes.io/name=traefik --tail=-1"
    wait_for("the access log", lambda: "tls.example.org" in kubectl(lab, logs), 20)
    assert "made-up" not in kubectl(lab, logs)


def test_a_setting_that_crashes_traefik_fails_the_run_and_loses_no_request(lab):
    configuration = "-n plainkube-ingress get configmap traefik -o yaml"
    before = kubectl(lab, configuration)
    with asking(lab) as counts:
        run = lab.site(extra=CRASH)
    words = said(run)
    assert (run.code != 0, "missing port in address" in words, BACK in words) == (True, True, True)
    assert ({found for _host, found in counts}, kubectl(lab, configuration)) == ({"web-api"}, before)


def test_a_setting_that_only_stops_the_real_pod_is_rolled_back_on_its_first_host(lab):
    with asking(lab) as counts:
        run = lab.site(extra={"ingress_traefik_memory_request": "900Gi", "ingress_traefik_memory_limit": "900Gi"})
    assert answers(lab, SHOP) == {"web-api"}
    words = said(run)
    assert (run.code != 0, "Insufficient memory" in words, BACK in words) == (True, True, True)
    lost = {(host, found): count for (host, found), count in counts.items() if found != "web-api"}
    assert len({host for host, _found in lost}) == 1
    assert sum(lost.values()) * BETWEEN_REQUESTS <= limits.ROLLED_BACK_INGRESS


def test_an_allow_list_in_the_variables_of_a_group_is_refused_and_then_keeps_the_outsider_out(lab, tmp_path):
    # The health checks come from the hosts.
    allowed = ["198.51.100.200/32", *(f"{node.address}/32" for node in lab.nodes.values())]
    inputs = {
        "ingress_traefik_middlewares": {"office-only": {"ipAllowList": {"sourceRange": allowed}}},
        "ingress_traefik_every_request": ["office-only"],
        "ingress_traefik_tls_minimum_version": "1.3",
    }
    folder = shutil.copytree(lab.inventory, tmp_path / "inventory")
    hosts = yaml.safe_load((folder / "hosts.yml").read_text())
    hosts["all"]["children"]["ingress"] = {"hosts": {"node2": {}}}
    (folder / "hosts.yml").write_text(yaml.safe_dump(hosts))
    (written := folder / "group_vars/ingress.yml").write_text(yaml.safe_dump(inputs))
    refused = Lab(folder).site()
    words = said(refused)
    assert (refused.code != 0, refused.changed, "group_vars/all" in words) == (True, set(), True)
    assert [name for name in inputs if name not in words] == []

    shutil.copy(lab.inventory / "hosts.yml", folder)
    written.rename(folder / "group_vars/all/ingress.yml")
    said(Lab(folder).converge())
    with asking(lab) as counts:
        assert BACK in said(Lab(folder).site(extra=CRASH))
    assert {found for _host, found in counts} == {403}
    curl = f"curl --silent --insecure --header 'Host: {SHOP}' https://{lab.nodes['node2'].address}/hostname"
    assert [lab.ssh("node2", f"{curl} --tls-max {version}", fatal=False) for version in ("1.3", "1.2")] == [
        "web-api",
        "",
    ]
    lab.converge(extra=dict(zip(inputs, ({}, [], "1.2"), strict=True)))


def test_a_name_that_is_shared_from_before_stops_the_run_until_the_inventory_has_it(lab):
    kubectl(lab, "delete validatingwebhookconfiguration plainkube-ingress-guard")
    create = f"-n shop-web create ingress pay --rule '{SHOP}/hostname*=pay:8080'"
    wait_for("a cluster without the guard", lambda: "created" in kubectl(lab, create), 20)
    stopped = lab.site()
    assert (stopped.code != 0, stopped.changed) == (True, set())
    name, value = re.search(r"set (ingress_controller_\w+): (\[.*\])", stopped.output.replace('\\"', '"')).groups()
    lines = {name: json.JSONDecoder().raw_decode(value)[0]}
    lab.converge(extra=lines)
    assert "created" in kubectl(lab, f"-n shop-web create ingress more --rule '{SHOP}/more*=pay:8080'")
    assert "reserved for others" in kubectl(lab, f"create ingress third --rule '{SHOP}/third*=pay:8080'")
    assert (answers(lab, SHOP), answers(lab, SHOP, "/echo?msg=first")) == ({"pay"}, {"first"})
    assert lab.converge(extra=lines).changed == set()

    # The next file shares the lab.
    kubectl(lab, "delete namespace shop shop-web")
    lab.converge(extra={name: []})
