# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The proxy to etcd and the proxy to the API together, between real servers."""

from __future__ import annotations

import json
import signal
import subprocess
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager

import pytest
from api_servers import helm_directory
from control_plane_parts import ControlPlane
from edge_parts import wait_until
from edge_socket import Socket
from network_namespaces import MARK, inside

pytestmark = pytest.mark.long
EVENTS = "/api/v1/namespaces/default/events"
NO_PEERS = (
    "table inet sick { chain in { type filter hook input priority 0; tcp dport 2380 drop; tcp sport 2380 drop; }; }"
)


@contextmanager
def cut_off(plane, name):
    inside(f"{MARK}-{name}", "nft", NO_PEERS)
    yield
    inside(f"{MARK}-{name}", "nft", "delete table inet sick")


@contextmanager
def frozen(plane, name, program="etcd"):
    plane.running[f"{program}-{name}"].send(signal.SIGSTOP)
    yield
    plane.running[f"{program}-{name}"].send(signal.SIGCONT)


def failures(plane, fault, seconds=22):
    """Return how long after the start of a fault each failed write began. No acknowledged write is lost.

    Three clients keep their connections, one to each API server. Another one connects for each write. None retries.
    """
    results, ended = [], threading.Event()

    def write(way):
        began, name = time.monotonic(), str(uuid.uuid4())
        event = {"metadata": {"name": name}, "involvedObject": {"kind": "Node", "name": "x"}}
        results.append((began, name, plane.ask(way, EVENTS, event)[0]))

    def keep():
        with closing(plane.connection()) as way:
            while not ended.wait(0.25):
                write(way)

    def once():
        with closing(plane.connection()) as way:
            write(way)

    def renew():
        while not ended.wait(0.25):
            clients.submit(once)

    with ExitStack() as stack:
        clients = stack.enter_context(ThreadPoolExecutor(50))
        stack.callback(ended.set)
        for client in (keep, keep, keep, renew):
            clients.submit(client)
            time.sleep(0.5)
        with fault:
            zero = time.monotonic()
            time.sleep(seconds)
            ended.set()
            time.sleep(5.5)
    plane.settle()
    with closing(plane.connection(seconds=60)) as way:
        stored = {event["metadata"]["name"] for event in json.loads(plane.ask(way, EVENTS)[1])["items"]}
    assert stored >= {name for _began, name, status in results if status == 201} != set()
    failed = sorted(round(began - zero, 1) for began, _name, status in results if status != 201)
    print(f"{len(failed)} of {len(results)} writes failed, the last ones after {failed[-3:]} s")
    return failed


def given_up(plane):
    """Return how often the node's proxy has given up each API server, and closed the connections to it."""
    log = plane.running["api"].log.read_text()
    return {name: log.count(f"/{name} is DOWN") for name in plane.addresses}


@pytest.fixture(scope="class")
def plane():
    with ExitStack() as stack:
        yield ControlPlane(stack, 3)


class TestThreeHosts:
    """One history of one cluster."""

    def test_each_api_server_begins_with_its_own_member(self, plane):
        assert [plane.members_of(name) for name in plane.addresses] == [{"c1"}, {"c2"}, {"c3"}]

    def test_restarts_do_not_bring_all_api_servers_to_one_member(self, plane):
        for name in plane.addresses:
            plane.running[f"etcd-{name}"].end()
            time.sleep(3)
            plane.start_member(name)
            wait_until(lambda name=name: plane.servers(f"proxy-{name}")[name]["status"] != "UP", "it is missed")
            plane.settle()
        assert [plane.members_of(name) for name in plane.addresses] == [{"c1"}, {"c2"}, {"c1"}]

    @pytest.mark.parametrize("fault", [cut_off, frozen])
    def test_a_sick_leader_costs_seconds_and_no_connection_to_an_api_server(self, plane, fault):
        leader, before = plane.leader(), given_up(plane)
        print(leader, "leads, and API servers use", [plane.members_of(name) for name in plane.addresses])
        assert max(failures(plane, fault(plane, leader)), default=0) <= 10
        assert given_up(plane) == before

    @pytest.mark.parametrize("program", ["server", "proxy"])
    def test_an_api_server_that_stays_sick_loses_its_connections(self, plane, program):
        before = given_up(plane)
        failed = failures(plane, frozen(plane, "c2", program))
        assert failed, "no client has met the fault"
        assert max(failed) <= 10
        assert [name for name, count in given_up(plane).items() if count > before[name]] == ["c2"]

    def test_an_api_server_without_etcd_is_avoided_by_the_proxy_whose_check_waits_for_etcd(self, plane):
        proxy, before = Socket(f"{plane.folder}/api.sock"), given_up(plane)
        # After a pause, the next check is the one for which the API server asks etcd.
        proxy.ask("disable health kube-apiserver/c2")
        time.sleep(8)
        with frozen(plane, "c2", "proxy"):
            proxy.ask("enable health kube-apiserver/c2")
            time.sleep(10)
            seen = plane.servers("api")["c2"]["status"].split()[0], given_up(plane)
            wait_until(lambda: given_up(plane) != before, "its connections are closed", 20)
        plane.settle()
        assert seen == ("NOLB", before)

    def test_an_api_server_is_back_at_its_own_member_after_a_boot(self, plane):
        for program in ("server", "proxy", "etcd"):
            plane.running[f"{program}-c3"].end(signal.SIGKILL)
        (plane.folder / "proxy-c3.sock").unlink()
        plane.start_proxy("c3")
        wait_until(lambda: plane.servers("proxy-c3")["c3"]["status"] == "DOWN", "the proxy misses the member")
        plane.start_member("c3")
        wait_until(lambda: plane.ask(plane.connection(plane.addresses["c3"], 2379), "/readyz")[0] == 200, "etcd")
        plane.start_api_server("c3")
        wait_until(lambda: plane.ask(plane.connection(plane.addresses["c3"]), "/readyz")[0] == 200, "the API", 120)
        assert plane.members_of("c3") == {"c3"}


def definition(group, count):
    schema = {"openAPIV3Schema": {"type": "object"}}
    versions = [{"name": f"v{at + 1}", "served": True, "storage": not at, "schema": schema} for at in range(count)]
    names = {"plural": "things", "kind": "Thing"}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"things.{group}"},
        "spec": {"group": group, "scope": "Cluster", "names": names, "versions": versions},
    }


def test_3000_versions_of_custom_resources_answer_and_a_chart_installs(tmp_path):
    helm, groups = f"{helm_directory(tmp_path)}/helm", [f"g{number}.example.org" for number in range(6)]
    with ExitStack() as stack:
        plane = ControlPlane(stack, 1)
        way = stack.enter_context(closing(plane.connection(seconds=60)))
        for group in groups:
            assert (
                plane.ask(way, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition(group, 500))[0]
                == 201
            )
        for group in groups:
            wait_until(lambda group=group: plane.ask(way, f"/apis/{group}/v500/things")[0] == 200, group, 300)
        wait_until(lambda: int(plane.servers("proxy-c1")["c1"]["scur"]) > 3000, "each version has a connection")
        print(plane.servers("proxy-c1")["c1"]["scur"], "connections")
        (tmp_path / "chart/templates").mkdir(parents=True)
        (tmp_path / "chart/Chart.yaml").write_text("{apiVersion: v2, name: chart, version: 1.0.0}")
        thing = {"apiVersion": f"{groups[-1]}/v1", "kind": "Thing", "metadata": {"name": "one"}}
        (tmp_path / "chart/templates/thing.yaml").write_text(json.dumps(thing))
        user = {"client-certificate": f"{plane.folder}/all.crt", "client-key": f"{plane.folder}/all.key"}
        cluster = {"server": "https://127.0.0.1:6443", "certificate-authority": f"{plane.folder}/ca.crt"}
        parts = {"cluster": cluster, "user": user, "context": {"cluster": "a", "user": "a"}}
        kubeconfig = {f"{kind}s": [{"name": "a", kind: part}] for kind, part in parts.items()}
        (tmp_path / "kubeconfig").write_text(json.dumps({**kubeconfig, "current-context": "a"}))
        command = [helm, "--kubeconfig=kubeconfig", "install", "one", "./chart"]
        subprocess.run(command, cwd=tmp_path, env={"HOME": str(tmp_path)}, check=True, timeout=600)
        assert plane.ask(way, f"/apis/{groups[-1]}/v1/things/one")[0] == 200
