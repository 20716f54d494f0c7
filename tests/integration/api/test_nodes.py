# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a real API server lets a kubelet write to its Node object, from which other hosts derive their routes.

Also the addresses that nodes write to Services.
"""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Iterator
from contextlib import nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, records
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api
from ansible_collections.plainkube.cluster.plugins.module_utils._record import record_io
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import addresses as pool_steps
from api_servers import ApiServer
from load_balancer import Balancer
from node_pool import NodePool
from pool_follower import HOLDS, Follower
from role_templates import plain_jinja
from service_addresses import ADDRESS_CONDITION, TIME_FORMAT, address_of, name_of, ours

PATIENCE = 30
RIGHTS = [{"apiGroups": [""], "resources": ["nodes", "nodes/status"], "verbs": ["create", "get", "patch", "update"]}]
Object = dict[str, Any]


def access_objects() -> list[Object]:
    """Return the RBAC and admission rules of all components. There is no OpenID provider and no ingress guard."""
    names = [name for key, record in records().items() if key != "ingress-guard" for name in record.get("rights", ())]
    files = [path for name in names for path in ROLES.glob(f"*/templates/{name}")]
    texts = (plain_jinja().from_string(path.read_text("utf-8")).render(plainkube_oidc_providers=[]) for path in files)
    return [thing for text in texts for thing in yaml.safe_load_all(text)]


def node(name: str, address: str = "192.0.2.11", **spec: Any) -> Object:
    """Return a Node as the kubelet registers it."""
    addresses = [{"type": "InternalIP", "address": address}, {"type": "Hostname", "address": name}]
    return {
        "apiVersion": "v1",
        "kind": "Node",
        "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name}},
        "spec": spec,
        "status": {"addresses": addresses, "conditions": [{"type": "Ready", "status": "False"}]},
    }


def create(api: Api, thing: Object) -> str:
    """Create a Node. Return the denial message, or an empty string on success."""
    status, body = api.ask("create", RESOURCES["Node"].path(), thing)
    assert status in (201, 403), body
    return "" if status == 201 else str(body["message"])


def change(api: Api, name: str, part: str, subresource: str = "", **fields: Any) -> str:
    """Update part of a Node. Return the denial message, or an empty string on success."""
    path = RESOURCES["Node"].path(name=name)
    there = api.get(path)
    assert there is not None
    there[part].update(fields)
    status, answer = api.ask("update", path + subresource, there)
    assert status in (200, 403), answer
    return "" if status == 200 else str(answer["message"])


@pytest.fixture(scope="module")
def kubelet(api_server: ApiServer) -> Iterator[Api]:
    """An API client for the kubelet of node a, with the role's objects applied."""
    api_server.apply(*access_objects())
    api = api_server.api(api_server.kubeconfig_for("system:node:a", RIGHTS, groups=("system:nodes",)))
    deadline = time.monotonic() + PATIENCE
    while not create(api, node("probe", podCIDR="0.0.0.0/0")):
        api_server.kubectl("delete", "node", "probe")
        assert time.monotonic() < deadline, "a node may route all packets to itself"
        time.sleep(0.1)
    yield api
    # Other tests share the server.
    for thing in reversed(access_objects()):
        api_server.api().delete(thing)
    api_server.kubectl("delete", "clusterrole,clusterrolebinding", "system:node:a")
    api_server.clean()


def test_a_kubelet_registers_and_reports_as_ever(kubelet: Api, api_server: ApiServer) -> None:
    assert create(kubelet, node("a")) == ""
    # kube-controller-manager assigns the pod CIDR; the kubelet later writes the whole object back.
    assert change(api_server.api(), "a", "spec", podCIDR="10.244.1.0/24", podCIDRs=["10.244.1.0/24"]) == ""
    assert change(kubelet, "a", "metadata", labels={"topology.kubernetes.io/zone": "z1"}) == ""
    both = [{"type": "InternalIP", "address": address} for address in ("192.0.2.12", "2001:db8::12")]
    assert change(kubelet, "a", "status", "/status", addresses=both) == ""
    assert change(kubelet, "a", "status", "/status", conditions=[{"type": "Ready", "status": "True"}]) == ""


def test_a_kubelet_does_not_choose_its_part_of_the_pod_network(kubelet: Api) -> None:
    assert "does not choose its podCIDR" in create(kubelet, node("b", podCIDR="10.244.1.0/24"))
    assert create(kubelet, node("b")) == ""
    assert "does not choose its podCIDR" in change(kubelet, "b", "spec", podCIDR="0.0.0.0/0")
    assert "does not choose its podCIDR" in change(kubelet, "b", "spec", podCIDRs=["10.244.1.0/24"])


def test_a_kubelet_does_not_take_the_host_name_of_another_node(kubelet: Api, api_server: ApiServer) -> None:
    """A team's ingress instance selects its hosts by this label."""
    name = {"kubernetes.io/hostname": "another"}
    assert "host name of another" in create(kubelet, {**node("h"), "metadata": {"name": "h", "labels": name}})
    assert create(kubelet, node("h")) == ""
    assert "host name of another" in change(kubelet, "h", "metadata", labels=name)
    assert "host name of another" in change(kubelet, "h", "metadata", "/status", labels=name)
    # If an admin changes the label, the node can still report its status.
    assert change(api_server.api(), "h", "metadata", labels=name) == ""
    assert change(kubelet, "h", "status", "/status", conditions=[{"type": "Ready", "status": "True"}]) == ""


@pytest.mark.parametrize(
    "address",
    ["192.0.2.11; disable server web/slot1", "127.0.0.1", "0.0.0.0", "fe80::1", "fd00::1%eth0", "example.org", ""],
)
def test_a_node_s_address_is_one_that_others_can_use(kubelet: Api, api_server: ApiServer, address: str) -> None:
    assert "address that other hosts cannot use" in create(kubelet, node("c", address))
    assert create(kubelet, node("c")) == ""
    try:
        # Other identities on the node, such as flannel's, are denied too.
        for api in (kubelet, api_server.api()):
            addresses = [{"type": "InternalIP", "address": address}]
            assert "cannot use" in change(api, "c", "status", "/status", addresses=addresses)
    finally:
        api_server.kubectl("delete", "node", "c")


@pytest.fixture
def flannel(kubelet: Api, api_server: ApiServer) -> Iterator[Api]:
    """An API client for flannel on node f. An attacker who compromises the node gets this certificate too."""
    assert create(kubelet, node("f")) == ""
    yield api_server.api(api_server.kubeconfig_for("plainkube:flannel:f", [], groups=("plainkube:flannel",)))
    api_server.kubectl("delete", "clusterrole,clusterrolebinding", "plainkube:flannel:f")
    api_server.kubectl("delete", "node", "f")


@pytest.mark.parametrize(
    ("metadata", "words"),
    [
        ({"annotations": {"flannel.alpha.coreos.com/public-ip": "192.0.2.11"}}, ""),
        # This would schedule the ingress controller, whose service account can read Secrets, onto the node.
        ({"labels": {"node-role.kubernetes.io/ingress": ""}}, "labels and owners"),
        # With a missing owner, the Node would be garbage-collected and register again without its taints.
        ({"ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "b", "uid": "1"}]}, "labels and owners"),
    ],
)
def test_flannel_writes_how_its_pods_are_reached_and_no_more(flannel: Api, metadata: Object, words: str) -> None:
    thing = {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "f", **metadata}}
    path = RESOURCES["Node"].path(name="f") + "/status"
    status, answer = flannel.ask("patch", path, thing, fieldManager="flannel", force="true")
    assert (status, words in str(answer.get("message", ""))) == (403 if words else 200, True), answer


MAC, KEY = "9a:00:00:00:00:01", "k" * 42 + "A="
TUNNELS = [f'{{"VNI":1,"VtepMAC":"{MAC}"}}', f'{{"PublicKey":"{KEY}","Port":51820}}']


def publish(api: Api, name: str, *tunnels: str) -> str:
    """Set a node's flannel tunnel annotations. Return the denial message, or an empty string on success."""
    keys = ("backend-data", "backend-v6-data")
    metadata = {
        "name": name,
        "annotations": dict(zip((f"flannel.alpha.coreos.com/{key}" for key in keys), tunnels, strict=False)),
    }
    path = RESOURCES["Node"].path(name=name) + "/status"
    thing = {"apiVersion": "v1", "kind": "Node", "metadata": metadata}
    status, answer = api.ask("patch", path, thing, fieldManager="flannel", force="true")
    assert status in (200, 403), answer
    return "" if status == 200 else str(answer["message"])


@pytest.fixture
def victim(api_server: ApiServer, flannel: Api) -> Iterator[str]:
    """Another node with a tunnel of each kind."""
    api = api_server.api()
    assert create(api, node("v")) == ""
    assert publish(api, "v", *TUNNELS) == ""
    # The policy checks against the API server's cache of Nodes, which lags slightly.
    deadline = time.monotonic() + PATIENCE
    while not publish(flannel, "f", TUNNELS[1]):
        assert time.monotonic() < deadline, "a node may have the tunnel of another one"
        publish(flannel, "f", "null")
    yield "v"
    api_server.kubectl("delete", "node", "v")


def test_a_node_does_not_take_the_tunnel_of_another_one(victim: str, flannel: Api, kubelet: Api) -> None:
    """Other hosts would send it the traffic meant for the victim's pods."""
    for tunnel in TUNNELS:
        assert f"the tunnel of {victim}" in publish(flannel, "f", tunnel)
        assert f"the tunnel of {victim}" in publish(flannel, "f", "null", tunnel)
    # Non-canonical spellings that flannel would also parse.
    for tunnel in (
        TUNNELS[0].replace("9a", "9A"),
        TUNNELS[0].replace(":", ": "),
        TUNNELS[0].replace("}", ',"vtepmac":"9a:00:00:00:00:02"}'),
        TUNNELS[1].replace("A=", "B="),
    ):
        assert "not how flannel describes" in publish(flannel, "f", tunnel)
    for tunnel in (TUNNELS[0].replace('"VNI":1', '"VNI":2'), TUNNELS[1].replace("51820", "1")):
        assert f"the tunnel of {victim}" in publish(flannel, "f", tunnel)
    for tunnel in (TUNNELS[0].replace(":01", ":02"), "null", TUNNELS[1].replace("A=", "E=")):
        assert publish(flannel, "f", tunnel) == ""
    # The kubelet is denied too.
    annotations = {"flannel.alpha.coreos.com/backend-data": TUNNELS[0]}
    assert f"the tunnel of {victim}" in change(kubelet, "f", "metadata", annotations=annotations)


def test_the_next_run_changes_nothing(kubelet: Api, api_server: ApiServer) -> None:
    again = {api_server.api().apply(thing, "tests")[1] for thing in access_objects()}
    assert again == {"unchanged"}


def test_preflight_knows_the_nodes_and_which_are_control_plane_hosts(clean_server: ApiServer, tmp_path: Path) -> None:
    (user,) = json.loads(clean_server.kubeconfig.read_text())["users"]
    (tmp_path / "pki").mkdir()
    (tmp_path / "pki/ca.crt").write_text((clean_server.folder / "ca.crt").read_text())
    for name, data in (("admin.crt", "client-certificate-data"), ("admin.key", "client-key-data")):
        (tmp_path / "pki" / name).write_bytes(base64.b64decode(user["user"][data]))
    assert record_io.nodes(str(tmp_path)) == {}, "before there is a cluster"

    leader = node("leader")
    leader["metadata"]["labels"]["node-role.kubernetes.io/control-plane"] = ""
    clean_server.apply(leader, node("worker"))
    try:
        (tmp_path / "admin.conf").write_text(f"clusters:\n  - cluster:\n      server: {clean_server.url}\n")
        addresses = [{"type": "InternalIP", "address": address} for address in ("2001:db8::21", "198.51.100.21")]
        # Server-side apply refuses two addresses of one type.
        patch = json.dumps({"status": {"addresses": addresses}})
        clean_server.kubectl("patch", "node", "worker", "--subresource=status", "--type=merge", "--patch", patch)
        found = record_io.nodes(str(tmp_path))
        assert (found["leader"]["roles"], found["worker"]["roles"]) == (["control_plane"], ["workers"])
        assert (found["worker"]["address"], found["worker"]["address_ipv6"]) == ("198.51.100.21", "2001:db8::21")
        (tmp_path / "admin.conf").write_text("server: https://127.0.0.1:1\n")
        assert record_io.nodes(str(tmp_path)) == {}, "while the API is down"
    finally:
        clean_server.kubectl("delete", "node", "leader", "worker")


class StatusWriter(Follower):
    """The part of node-pool or service-addresses that writes to the API."""

    def serve(self, services):
        return []


@pytest.fixture
def given(clean_server: ApiServer, tmp_path: Path) -> Iterator[dict[str, Any]]:
    """The configuration of a writer that has the role's rights, without its admission policy."""
    jinja, user = plain_jinja(), "plainkube:load-balancer"
    jinja.filters["to_json"] = json.dumps
    template = jinja.from_string((ROLES / "load_balancer/templates/objects/service-addresses.yml.j2").read_text())
    text = template.render({"__load_balancer_user": user, "__cluster_address_pool": []})
    things = [thing for thing in yaml.safe_load_all(text) if "Admission" not in thing["kind"]]
    clean_server.apply(*things)
    found = {"servers": [clean_server.url], "ca": str(clean_server.folder / "ca.crt"), "reserved": {}, "hold_hours": 24}
    for name, pem in zip(("certificate", "key"), clean_server._issue(user, ("client",), ()), strict=True):
        found[name] = str(tmp_path / name)
        (tmp_path / name).write_bytes(pem)
    question = ("auth", "can-i", "patch", "configmap/plainkube-load-balancer", "-n", "kube-system", f"--as={user}")
    assert not wait_for(lambda: "yes" not in clean_server.kubectl(*question, check=False), PATIENCE, 0.1)
    yield found
    for thing in things:
        clean_server.api().delete(thing)


def test_the_address_of_a_deleted_service_waits_for_its_namespace(clean_server: ApiServer, given: dict) -> None:
    api, path = clean_server.api(), RESOURCES["Service"].path
    clean_server.make_namespaces(["shop", "thief"])
    writer = StatusWriter({**given, "pool": ["198.51.100.1"]})
    writer.ip_mode, writer.manager = NodePool.ip_mode, NodePool.manager

    def add(namespace: str, name: str, **spec: str) -> None:
        spec = {"type": "LoadBalancer", "ports": [{"port": 443}], **spec}
        assert api.ask("create", path(namespace), {"metadata": {"name": name}, "spec": spec})[0] == 201

    def holders(faults: int = 0) -> list[str]:
        for _round in range(2):
            services = ours(list(api.list(path(), fieldSelector="spec.type=LoadBalancer")))
            assert len(list(writer.give_addresses(services))) == faults
        return [name_of(one) for one in services if address_of(one)]

    add("shop", "web")
    assert holders() == ["shop/web"]
    # Another host takes over, and has never seen that Service.
    api.ask("delete", path("shop", "web"), {})
    writer.noted = None
    add("thief", "any")
    add("thief", "asks", loadBalancerIP="198.51.100.1")
    assert holders() == []
    assert "still held" in json.dumps(api.get(path("thief", "any"))["status"])
    add("shop", "successor")
    assert holders() == ["shop/successor"]

    api.ask("delete", path("shop", "successor"), {})
    assert holders() == []
    holds = api.get(HOLDS)
    api.ask("delete", HOLDS, {})
    assert holders(faults=1) == []
    day_ago = time.strftime(TIME_FORMAT, time.gmtime(time.time() - 24 * 3600))
    metadata = {key: holds["metadata"][key] for key in ("name", "namespace")}
    clean_server.apply({**holds, "metadata": metadata, "data": {"198.51.100.1": f"shop {day_ago}"}})
    assert holders() == ["thief/asks"]


def test_services_get_their_addresses_back_and_tenants_cannot_claim_one(clean_server: ApiServer, given: dict) -> None:
    api, pool = clean_server.api(), [f"198.51.100.{number}" for number in range(1, 6)]
    task = SimpleNamespace(check_mode=False, api=lambda: nullcontext(api))
    path = RESOURCES["Service"].path(*clean_server.make_namespaces(["pool"]))

    def add(name: str, status: Any = None, **port: Any) -> None:
        spec = {"type": "LoadBalancer", "ports": [{"port": 443, **port}]}
        assert api.ask("create", path, {"metadata": {"name": name}, "spec": spec, "status": status})[0] == 201

    def deal(program: type[Follower], addresses: list[str]) -> dict[str, str]:
        writer = StatusWriter({**given, "pool": addresses})
        writer.ip_mode, writer.manager = program.ip_mode, program.manager
        for _round in range(3):
            services = ours(list(api.list(path)))
            assert list(writer.give_addresses(services)) == []
        assert not writer.outdated, "The writes do not end."
        return {one["metadata"]["name"]: address_of(one) for one in services}

    for name, protocol in (("b-gone", "TCP"), ("c-shop", "TCP"), ("d-dns", "UDP"), ("e-blog", "TCP")):
        add(name, protocol=protocol)
    first = deal(NodePool, pool)
    api.ask("delete", f"{path}/b-gone", {})
    first["a-evil"] = first.pop("b-gone")
    assert len(pool_steps.withdraw(task)["changes"]) == 3
    assert not any(map(address_of, api.list(path))) and not pool_steps.withdraw(task)["changed"]

    forged = {"type": ADDRESS_CONDITION + pool[1], "status": "False", "reason": "Withdrawn", "message": ""}
    status = {"conditions": [{**forged, "lastTransitionTime": "2099-01-01T00:00:00Z"}]}
    add("a-evil", status)
    assert api.ask("update", f"{path}/a-evil", {**api.get(f"{path}/a-evil"), "status": status})[0] == 200
    assert deal(NodePool, pool) == first

    assert set(deal(NodePool, ["203.0.113.1", "203.0.113.2"]).values()) == {"", "203.0.113.1", "203.0.113.2"}
    assert deal(NodePool, pool) == first

    pool_steps.withdraw(task)
    add("f-new")
    assert deal(Balancer, pool) == {**first, "d-dns": "", "f-new": pool[4]}
    assert not pool_steps.withdraw(task)["changed"]
    assert deal(NodePool, pool) == {**first, "f-new": pool[4]}
    clean_server.clean()
