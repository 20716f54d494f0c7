# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two teams behind one Traefik, with a real API server and the ingress guard. No option is set by default."""

from __future__ import annotations

import base64
import http.client
import json
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from unittest.mock import Mock

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import edge as edge_contract
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.ingress_instances import resolved
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress.guard import LEDGER
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures import rotation_api
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures.in_use import Cluster, lines
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures.task import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._safeguards.ingress import cuts
from api_servers import artifacts
from edge_parts import Backend, Edge
from guard_process import GuardProcess, ingress, path_of, refusal, route
from server_ports import free_port
from traefik_objects import HOSTS
from traefik_process import Traefik, get, until

# The API refuses endpoints on loopback. This one is added to the closed network of the tests.
PODS = "198.51.100.1"
SERVICES = ("shop/web-api", "shop/web", "shop-web/api", "shop-web/web")
REDIRECTS = "/api/v1/namespaces/plainkube-ingress/configmaps/traefik.redirects"
SHOP = "shop.example.org"


def service(title, port):
    namespace, name = title.split("/")
    metadata = {"namespace": namespace, "name": name, "labels": {"kubernetes.io/service-name": name}}
    pod = {"addresses": [PODS], "conditions": {"ready": True}}
    endpoints = {"addressType": "IPv4", "endpoints": [pod], "ports": [{"name": "", "port": port}]}
    return [
        {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"ports": [{"port": 80}]}},
        {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "metadata": metadata, **endpoints},
    ]


@pytest.fixture(scope="module")
def traefik(api_server, tmp_path_factory):
    """Traefik, and the Services of both teams, which answer with their names."""
    versions, folder = component_versions(api_server.version), tmp_path_factory.mktemp("traefik")
    definitions = str(artifacts({"gateway-api": versions["gateway-api"]})["gateway-api"])
    with ExitStack() as stack:
        api_server.kubectl("apply", "--server-side", "-f", definitions)
        stack.callback(api_server.kubectl, "delete", "-f", definitions)
        stack.callback(api_server.clean)
        subprocess.run(["ip", "address", "add", PODS, "dev", "lo"], check=True)
        stack.callback(subprocess.run, ["ip", "address", "delete", f"{PODS}/32", "dev", "lo"], check=True)
        api_server.make_namespaces(["shop", "shop-web"])
        for title in SERVICES:
            backend = Backend(folder, title.replace("/", "."), PODS, free_port())
            stack.callback(backend.end)
            api_server.apply(*service(title, backend.port))
        made = Traefik(versions["traefik"], folder, api_server.kubeconfig, {"gateway": True})
        stack.callback(made.end)
        made.objects["Gateway traefik"]["spec"]["listeners"][0]["port"] = made.ports["web"]
        kinds = ("Namespace", "ConfigMap", "Role", "RoleBinding", "IngressClass", "Service", "Ingress", "GatewayClass")
        for kind in (*kinds, "Gateway"):
            api_server.apply(*(thing for thing in made.objects.values() if thing["kind"] == kind), force=True)
        stack.callback(api_server.api().delete, made.objects["IngressClass traefik"])
        until(made.is_well, f"Traefik serves, see {made.log}")
        yield made


@pytest.fixture
def write(api_server, traefik):
    """Apply an object as a team would, and return why it is refused. All are deleted afterwards."""
    paths = set()

    def write(thing):
        paths.add(path_of(thing))
        return refusal(api_server, thing)

    yield write
    for path in paths:
        api_server.api().ask("delete", path, {})
    (traefik.log.with_name("dynamic") / "redirects.yml").unlink(missing_ok=True)
    until(lambda: answer(traefik, SHOP) == 404, "the routes have gone")


@pytest.fixture
def guards(api_server, traefik, tmp_path):
    """Start a guard with some inputs. The API server calls the first one."""
    with ExitStack() as stack:
        started = []

        def start(**inputs):
            started.append(GuardProcess(api_server, tmp_path / str(len(started)), **inputs))
            stack.callback(started[-1].end)
            if len(started) == 1:
                stack.callback(started[0].unregister)
                started[0].register()
            return started[-1]

        yield start


@pytest.fixture
def guard(guards):
    return guards()


def answer(traefik, host, path="/"):
    """Return the name of the Service that answers, or else the status."""
    status, text = get(traefik.ports["web"], path, host)
    return text.strip() if status == 200 else status


def serves(traefik, host, name, path="/"):
    until(lambda: answer(traefik, host, path) == name, f"{name} answers for {host}{path}")


def stops(server, instance=None, edge=(), **inputs):
    """Return the cuts that site.yml would find."""
    given = [{"name": "traefik", **instance}] if instance else []
    topology = {"ingress": HOSTS, "edge": [{"name": "front", "address": "192.0.2.20"}] if edge else []}
    facts = {
        "ingress_instances": resolved("traefik", given, "", HOSTS),
        "topology": topology,
        "all_edge_services": edge_contract.services(edge, topology, 6443),
    }
    variables = {
        "inventory_hostname": "a",
        "cluster_facts": facts,
        "cluster_ingress_namespace": "plainkube-ingress",
        "plainkube_ingress": "traefik",
        "plainkube_ingress_instances": given,
        **inputs,
    }
    action = Mock(_loader=DataLoader(), _templar=Templar(loader=DataLoader(), variables=variables))
    return list(cuts(Cluster(Task(action, variables), server.api())))


def inputs_of(found):
    """Return what an operator gets who copies the printed lines."""
    pairs = (line.removeprefix("For all hosts, set ").split(": ", 1) for line in lines(found))
    return {name: json.loads(value) for name, value in pairs}


def test_backends_with_similar_names(api_server, traefik, write, guards):
    first = ingress("shop/a", SHOP, service="web-api")
    second = ingress("shop-web/b", "b.example.org", service="api")
    assert (write(first), write(second)) == ("", "")
    until(lambda: answer(traefik, SHOP) == answer(traefik, "b.example.org") != 404, "the fault shows without a guard")
    [cut] = stops(api_server)
    assert ("Ingress shop/a" in cut.what, "Ingress shop-web/b" in cut.what, cut.keep) == (True, True, {})
    api_server.api().delete(second)

    guards()
    assert "calls both shop-web-api-80. Give the Service another name" in write(second)
    assert write(ingress("shop-web/b", "b.example.org")) == ""
    assert "calls both" in write(second)
    # Traefik keeps the backends of routes apart by itself.
    assert write(route("shop-web/c", "c.example.org", service="api")) == ""
    for host, name in {SHOP: "shop.web-api", "b.example.org": "shop-web.web", "c.example.org": "shop-web.api"}.items():
        serves(traefik, host, name)


@pytest.mark.parametrize("owner", [ingress("shop/front", SHOP), route("shop/front", SHOP)], ids=["Ingress", "route"])
def test_a_host_name_belongs_to_its_first_namespace(api_server, traefik, write, guard, owner):
    assert write(owner) == write(ingress("shop-web/own", "b.example.org")) == ""
    for thief in (
        ingress("shop-web/copy", SHOP, path="/checkout"),
        ingress("shop-web/copy", "*.example.org", path="/checkout"),
        ingress("shop-web/copy", path="/checkout"),
        ingress("shop-web/own", "b.example.org", SHOP, path="/checkout"),
        route("shop-web/copy", SHOP),
        route("shop-web/copy", "*.org"),
        route("shop-web/copy"),
    ):
        assert f"because {owner['kind']} shop/front serves {SHOP}" in write(thief)
    assert write(ingress("shop/more", SHOP, service="web-api", path="/more")) == ""
    serves(traefik, SHOP, "shop.web-api", "/more")
    assert answer(traefik, SHOP, "/checkout") == "shop.web"

    until(lambda: list(api_server.api().get(LEDGER)["data"]) == ["epoch"], "the notes are removed")
    for thing in (owner, ingress("shop/more")):
        api_server.api().ask("delete", path_of(thing), {})
    assert write(ingress("shop-web/copy", SHOP)) == ""


def test_of_two_objects_at_the_same_moment_one_is_admitted(write, guards):
    one, other = guards(), guards()
    with ThreadPoolExecutor(2) as pool:
        for number in range(10):
            host = f"{number}.example.org"
            rivals = [ingress(f"shop/r{number}", host), route(f"shop-web/r{number}", host)]
            assert sorted(map(bool, pool.map(write, rivals))) == [False, True]
            # As on two API servers, each with its guard.
            rivals = [
                ingress("shop/a", f"a{host}", service=f"web-s{number}"),
                ingress("shop-web/b", f"b{host}", service=f"s{number}"),
            ]
            assert sorted(pool.map(GuardProcess.admits, (one, other), rivals)) == [False, True]


def test_a_dry_run_takes_no_name(api_server, write, guard):
    assert refusal(api_server, ingress("shop-web/try", SHOP), dry_run=True) == ""
    assert write(ingress("shop/front", SHOP)) == ""


def test_without_the_guard_only_administrators_and_deletions_pass(api_server, traefik, write, guard):
    held = ingress("shop/front", SHOP)
    held["metadata"]["finalizers"] = ["example.org/balancer"]
    assert write(held) == ""
    guard.end()
    assert "failed calling webhook" in api_server.kubectl(
        "create", "-f-", stdin=json.dumps(route("shop/b")), check=False
    )
    assert write(ingress("plainkube-ingress/own", "own.example.org")) == ""
    serves(traefik, SHOP, "shop.web")
    api_server.api().delete(held)
    api_server.kubectl("-n", "shop", "patch", "ingress", "front", "--type=merge", '-p={"metadata":{"finalizers":null}}')
    assert api_server.api().get(path_of(held)) is None


def test_a_name_that_two_teams_already_have_stops_the_run_with_lines_that_keep_both(api_server, traefik, write, guards):
    things = [
        ingress("shop/front", SHOP),
        ingress("shop-web/pay", SHOP, path="/checkout"),
        ingress("default/below", f"www.{SHOP}"),
    ]
    assert [write(thing) for thing in things] == ["", "", ""]
    found = stops(api_server)
    assert [cut.what.partition(". ")[0] for cut in found] == [
        f"Several namespaces serve {SHOP}: Ingress shop-web/pay, Ingress shop/front"
    ]
    inputs = inputs_of(found)
    assert stops(api_server, **inputs) == []

    guards(**inputs)
    assert stops(api_server) == []
    assert len(stops(api_server, {"ingress_nginx": True})) == 1
    for thing in things:
        api_server.api().delete(thing)
        assert write(thing) == ""
    serves(traefik, SHOP, "shop.web")
    serves(traefik, SHOP, "shop-web.web", "/checkout")
    assert "reserved for others" in write(ingress("default/third", SHOP, path="/third"))


def test_without_those_lines_only_the_first_team_can_change_its_objects(write, guards):
    assert write(ingress("shop/front", SHOP)) == ""
    # The API notes the time of a creation in seconds.
    time.sleep(1)
    assert write(ingress("shop-web/pay", SHOP, path="/pay")) == ""
    guards()
    assert "cannot serve" in write(ingress("shop-web/pay", SHOP, path="/checkout"))
    assert write(ingress("shop/front", SHOP, path="/new")) == ""


def redirect(port, host, path="/login?token=1"):
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=10)) as connection:
        connection.request("POST", path, "password", {"Host": host})
        response = connection.getresponse()
        return response.status, response.getheader("Location")


def test_a_host_name_with_tls_redirects_plain_http(api_server, traefik, write, guard, tmp_path):
    def follows(host, status):
        # The kubelet's part.
        text = api_server.api().get(REDIRECTS).get("data", {}).get("redirects.yml", "{}")
        if not file.exists() or file.read_text() != text:
            file.write_text(text)
        return redirect(web, host)[0] == status

    file, web = traefik.log.with_name("dynamic") / "redirects.yml", traefik.ports["web"]
    plain = {"plainkube.io/plain-http": "true"}
    for thing in (
        ingress("shop/plain", "plain.example.org", "plain.wild.org"),
        ingress("shop/out", "out.example.org", tls=[{}], annotations=plain),
        ingress("shop-web/spite", "b.example.org", tls=[{"hosts": ["plain.example.org"]}]),
        ingress("shop/more", SHOP, path="/more"),
        ingress("shop/front", SHOP, "*.wild.org", tls=[{"hosts": [SHOP, "*.wild.org"]}]),
    ):
        assert write(thing) == ""
    until(lambda: follows(SHOP, 308), "the redirect")
    assert redirect(web, SHOP) == (308, f"https://{SHOP}/login?token=1")
    assert (redirect(web, SHOP, "/more")[0], redirect(web, "a.wild.org")[0]) == (308, 308)
    serves(traefik, SHOP, "shop.web", "/.well-known/acme-challenge/token")
    for host in ("plain.example.org", "out.example.org", "plain.wild.org"):
        assert answer(traefik, host) == "shop.web"
    curl = ["curl", "-sk", "--noproxy", "*", "-H", f"Host: {SHOP}"]
    assert subprocess.check_output([*curl, f"https://127.0.0.1:{traefik.ports['websecure']}/"]) == b"shop.web\n"

    # Traefik does not trust this edge.
    usual = {"kind": "http", "address": "127.0.0.1", "backends": "addresses", "addresses": ["127.0.0.1"]}
    usual |= {"backend_port": web, "check_path": ""}
    services = [{**usual, "name": "plain", "port": free_port()}, {**usual, "name": "secure", "port": free_port()}]
    edge = Edge(tmp_path, services, [], 6443)
    (tmp_path / "edge.pem").write_bytes(b"".join(api_server._issue("edge", ("server",), ())))
    edge.services[1]["certificates"] = [{"path": str(tmp_path / "edge.pem")}]
    edge.write_configuration(edge_log_requests=True)
    edge.start()
    try:
        assert redirect(edge.port, SHOP)[0] == 308
        assert subprocess.check_output([*curl, f"https://127.0.0.1:{services[1]['port']}/"]) == b"shop.web\n"
        until(lambda: "/login" in edge.haproxy.log.read_text(), "the edge's log")
        assert "token=" not in edge.haproxy.log.read_text()
    finally:
        edge.end()

    api_server.api().delete(ingress("shop/front"))
    until(lambda: follows(SHOP, 404), "the redirect has gone")


def test_a_proxy_that_could_loop_stops_the_run(api_server, traefik, write):
    secure = {"name": "sites", "kind": "http", "port": 443, "certificates": [{"certificate": "c", "key": "k"}]}
    proxy = {"trusted_proxies": ["203.0.113.0/24"]}
    assert write(ingress("shop/front", SHOP, tls=[{"hosts": [SHOP]}])) == ""
    assert stops(api_server, proxy) == []
    api_server.api().ask("delete", REDIRECTS, {})
    try:
        assert stops(api_server) == stops(api_server, edge=[{"name": "plain", "kind": "http", "port": 80}]) == []
        assert inputs_of(stops(api_server, proxy)) == {"ingress_controller_https_redirect": False}
        assert stops(api_server, proxy, ingress_controller_https_redirect=False) == []
        [instance] = inputs_of(stops(api_server, edge=[secure]))["plainkube_ingress_instances"]
        assert instance == {"name": "traefik", "trusted_proxies": ["192.0.2.20"]}
        assert stops(api_server, instance, edge=[secure]) == []
        through = {"name": "through", "kind": "tcp", "port": 8443, "backend_port": 443}
        assert inputs_of(stops(api_server, edge=[secure, through])) == {"ingress_controller_https_redirect": False}
        assert write(ingress("shop/front", SHOP)) == ""
        assert stops(api_server, proxy) == []
    finally:
        api_server.apply(traefik.objects["ConfigMap traefik.redirects"])


def test_the_access_log_has_no_query(traefik, write):
    assert write(ingress("shop/front", SHOP)) == ""
    serves(traefik, SHOP, "shop.web", "/logged?token=made-up-4711")
    until(lambda: '"RequestPath":"/logged' in traefik.log.read_text(), "the request is logged")
    assert "made-up-4711" not in traefik.log.read_text()


def test_the_next_run_changes_nothing_and_a_restore_brings_the_present_ca(api_server, write, guard):
    api, things = api_server.api(), objects.wanted(guard.objects, "control-plane")
    api_server.apply(*things, field_manager=objects.FIELD_MANAGER)
    assert write(ingress("shop/front", SHOP)) == ""
    assert {api.apply(thing, objects.FIELD_MANAGER)[1] for thing in things} == {"unchanged"}

    former = base64.b64encode(api_server._issue("former", ("server",), ())[0]).decode()
    for hook in things[-1]["webhooks"]:
        hook["clientConfig"]["caBundle"] = former
    api_server.apply(things[-1], field_manager=objects.FIELD_MANAGER, force=True)
    probe = json.dumps(ingress("shop/probe", SHOP))
    until(
        lambda: "x509" in api_server.kubectl("create", "--dry-run=server", "-f-", stdin=probe, check=False), "distrust"
    )
    rotation_api.tidy_webhooks(api, Mock(bundle=lambda _kind: (api_server.folder / "ca.crt").read_text()))
    until(lambda: write(ingress("shop/probe", SHOP)) == "", "the API server trusts the guard again")


def test_an_exact_path_wins_or_is_refused(api_server, traefik, write, guards):
    def exact(path, **more):
        thing = ingress("shop/exact", SHOP, service="web-api", path=path, **more)
        thing["spec"]["rules"][0]["http"]["paths"][0]["pathType"] = "Exact"
        return thing

    def both(title, host, prefix, *paths):
        thing = ingress(title, host, path=prefix)
        thing["spec"]["rules"] += [{**exact(path)["spec"]["rules"][0], "host": host} for path in paths]
        return thing

    assert write(both("shop/old", "old.example.org", "/", "/login")) == ""
    serves(traefik, "old.example.org", "shop.web", "/login")
    guards()
    assert f"the Exact path {SHOP}/login loses to the prefix /." in write(both("shop/front", SHOP, "/", "/login"))
    # This one only loses because the class matches strictly.
    assert "loses to the prefix /api." in write(both("shop/front", SHOP, "/api", "/api/health"))
    assert write(both("shop/old", "old.example.org", "/", "/login", "/long/enough/to/win")) == ""
    assert "/logout loses" in write(both("shop/old", "old.example.org", "/", "/login", "/logout"))

    first = exact("/login", annotations={"traefik.ingress.kubernetes.io/router.priority": "1000"})
    assert (write(ingress("shop/front", SHOP)), write(first)) == ("", "")
    serves(traefik, SHOP, "shop.web")
    serves(traefik, SHOP, "shop.web-api", "/login")
