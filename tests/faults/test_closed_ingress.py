# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two teams behind the ingress of a cluster without any option. Each API server has its own guard."""

import json
import re
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from http.client import HTTPConnection

import pytest
from faults_lab import api_at, wait_for

INVENTORY = "faults-defaults"
KUBECTL = "kubectl --kubeconfig /etc/kubernetes/admin.conf"
SHOP = "shop.example.org"


def kubectl(lab, words, host="node1"):
    return lab.ssh(host, f"{KUBECTL} {words} 2>&1 || true")


def answers(lab, name, path="/hostname"):
    """Return what the ingress hosts answer: the name of a pod, or else a status."""
    found = set()
    for node in lab.nodes.values():
        with closing(HTTPConnection(node.address, timeout=10)) as connection:
            connection.request("GET", path, headers={"Host": name})
            response = connection.getresponse()
            found.add(response.read().decode() if response.status == 200 else response.status)
    return found


@pytest.fixture(scope="module", autouse=True)
def teams(lab):
    images = api_at(lab, "node1").list_node().items[0].status.images
    image = next(name for entry in images for name in entry.names if "agnhost" in name)
    for namespace, name in (("shop", "web-api"), ("shop-web", "api"), ("shop-web", "pay")):
        kubectl(lab, f"create namespace {namespace}")
        run = f"-n {namespace} run {name} --image {image} --port 8080 --expose -- netexec"
        wait_for(name, lambda run=run, name=name: f"pod/{name} created" in kubectl(lab, run), 30)
    assert "created" in kubectl(lab, f"-n shop create ingress front --rule '{SHOP}/*=web-api:8080'")
    wait_for("the first team's page", lambda: answers(lab, SHOP) == {"web-api"}, 120)


def test_the_other_team_gets_neither_the_backend_nor_a_path(lab):
    create = "-n shop-web create ingress b --rule"
    assert "another name" in kubectl(lab, f"{create} 'b.example.org/*=api:8080'", "node2")
    assert "cannot serve" in kubectl(lab, f"{create} '{SHOP}/hostname*=pay:8080'", "node3")
    assert "created" in kubectl(lab, f"{create} 'b.example.org/*=pay:8080'")
    wait_for("the second team's page", lambda: answers(lab, "b.example.org") == {"pay"}, 60)
    assert answers(lab, SHOP) == {"web-api"}


def test_two_api_servers_admit_one_of_two_rivals(lab):
    def create(host, namespace, number):
        words = f"-n {namespace} create ingress r{number} --rule 'r{number}.example.org/*=own:80'"
        return "created" in kubectl(lab, f"--server https://{lab.nodes[host].address}:6443 {words}", host)

    with ThreadPoolExecutor(2) as pool:
        for number in range(5):
            assert sorted(pool.map(create, ("node2", "node3"), ("shop", "shop-web"), [number] * 2)) == [False, True]


def test_plain_http_is_redirected_before_the_kubelets_would_look_by_themselves(lab):
    assert "created" in kubectl(lab, "-n shop create ingress tls --rule 'tls.example.org/*=web-api:8080,tls'")
    took = wait_for("the redirect", lambda: answers(lab, "tls.example.org", "/?token=made-up") == {301}, 20, pause=0.2)
    print(f"All hosts redirect after {took:.1f} s")
    assert 301 not in answers(lab, "tls.example.org", "/.well-known/acme-challenge/token")
    logs = "-n plainkube-ingress logs -l app.kubernetes.io/name=traefik --tail=-1"
    wait_for("the access log", lambda: "tls.example.org" in kubectl(lab, logs), 20)
    assert "made-up" not in kubectl(lab, logs)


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
