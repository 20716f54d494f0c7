# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The logic of the unit that syncs haproxy's servers with the cluster, tested without haproxy or an API server."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import edge_backends
import edge_servers
import pytest
from edge_servers import Slot, Target

INGRESS = {"node-role.kubernetes.io/ingress": ""}
EXCLUDED = {"node.kubernetes.io/exclude-from-external-load-balancers": "true"}
A, B, C, D = (("192.0.2.1", 80), ("192.0.2.2", 80), ("192.0.2.3", 80), ("192.0.2.4", 80))
NOWHERE = ("127.0.0.1", 9)
HOSTS = [{"name": name, "address": f"192.0.2.{number}", "address_ipv6": ""} for number, name in enumerate("abc", 1)]
NETWORKS = ["10.244.0.0/16", "fd00:10:244::/48"]
PLACES = edge_servers.Places(HOSTS, NETWORKS)


def node(address: str, labels: dict[str, str], ready: str = "True", **metadata: Any) -> dict[str, Any]:
    return {
        "metadata": {"labels": labels, **metadata},
        "status": {
            "addresses": [{"type": "Hostname", "address": "x"}, {"type": "InternalIP", "address": address}],
            "conditions": [{"type": "MemoryPressure", "status": "False"}, {"type": "Ready", "status": ready}],
        },
    }


def states(targets: dict[Any, Any]) -> dict[str, str]:
    return {address[0]: target.state for address, target in targets.items()}


@pytest.mark.parametrize(
    ("nodes", "wanted"),
    [
        ({}, {}),
        (
            {"a": node("192.0.2.1", INGRESS), "b": node("192.0.2.2", {}), "c": node("192.0.2.3", INGRESS, "False")},
            {"192.0.2.1": "ready", "192.0.2.3": "drain"},
        ),
        (
            {"a": node("192.0.2.1", INGRESS), "b": node("192.0.2.2", {**INGRESS, **EXCLUDED})},
            {"192.0.2.1": "ready", "192.0.2.2": "drain"},
        ),
        (
            {
                "a": node("192.0.2.1", INGRESS),
                "b": node("192.0.2.2", INGRESS, deletionTimestamp="2026-11-21T10:00:00Z"),
            },
            {"192.0.2.1": "ready", "192.0.2.2": "drain"},
        ),
        # If no node is ready, the problem is probably elsewhere. A manually excluded node stays excluded.
        (
            {
                "a": node("192.0.2.1", INGRESS, "Unknown"),
                "b": node("192.0.2.2", INGRESS, "Unknown"),
                "c": node("192.0.2.3", {**INGRESS, **EXCLUDED}, "Unknown"),
            },
            {"192.0.2.1": "ready", "192.0.2.2": "ready", "192.0.2.3": "drain"},
        ),
        # The address comes from the inventory, regardless of what the node reports.
        ({"a": node("203.0.113.9; disable server web/slot1", INGRESS)}, {"192.0.2.1": "ready"}),
        ({"stranger": node("192.0.2.1", INGRESS)}, {}),
    ],
)
def test_ingress_hosts_are_servers_while_they_are_ready(nodes: dict[str, Any], wanted: dict[str, str]) -> None:
    assert states(edge_servers.ingress_targets(nodes, 80, PLACES)) == wanted


def service(*ports: dict[str, Any], kind: str = "NodePort") -> dict[str, Any]:
    return {"spec": {"type": kind, "ports": list(ports)}}


WEB = service({"name": "http", "port": 80, "nodePort": 30080}, {"name": "metrics", "port": 9000, "nodePort": 30900})


def endpoint(address: str, host: str = "a", **conditions: bool) -> dict[str, Any]:
    return {"addresses": [address], "nodeName": host, "conditions": conditions}


def piece(*endpoints: dict[str, Any], name: str = "http", port: int = 8080) -> dict[str, Any]:
    return {"ports": [{"name": name, "port": port}], "endpoints": list(endpoints)}


READY: dict[str, Any] = {"ready": True, "serving": True, "terminating": False}
ENDING: dict[str, Any] = {"ready": False, "serving": True, "terminating": True}
DEAD: dict[str, Any] = {"ready": False, "serving": False, "terminating": True}


@pytest.mark.parametrize(
    ("slices", "wanted"),
    [
        ({}, {}),
        ({"s": {"ports": None, "endpoints": None}}, {}),
        ({"s": piece(endpoint("10.244.0.1"))}, {"10.244.0.1": "ready"}),
        (
            {
                "s": piece(
                    endpoint("10.244.0.1", **READY), endpoint("10.244.0.2", **ENDING), endpoint("10.244.0.3", **DEAD)
                )
            },
            {"10.244.0.1": "ready", "10.244.0.2": "drain"},
        ),
        # The last terminating endpoints keep serving until a new one is ready.
        ({"s": piece(endpoint("10.244.0.2", **ENDING))}, {"10.244.0.2": "ready"}),
        # The same endpoint in two slices, while it moves from one to the other.
        (
            {"s": piece(endpoint("10.244.0.1", **READY)), "t": piece(endpoint("10.244.0.1", **ENDING))},
            {"10.244.0.1": "ready"},
        ),
        ({"s": piece(endpoint("10.244.0.1"), name="metrics")}, {}),
        # Host-network pods, and addresses normalized to haproxy's format.
        (
            {"s": piece(endpoint("192.0.2.2"), endpoint("fd00:10:244::0:1"))},
            {"192.0.2.2": "ready", "fd00:10:244::1": "ready"},
        ),
        # These cannot be pod addresses.
        (
            {
                "s": piece(
                    *map(endpoint, ["192.0.2.9", "127.0.0.1", "shop.example.org", "10.244.0.1 port 1; show info"])
                )
            },
            {},
        ),
        ({"s": piece(endpoint("fd00:10:244::1%x; show info"))}, {}),
    ],
)
def test_pods_are_servers_as_their_conditions_say(slices: dict[str, Any], wanted: dict[str, str]) -> None:
    targets = edge_servers.pod_targets(WEB, slices, "http", PLACES)
    assert states(targets) == wanted
    assert {port for _address, port in targets} <= {8080}


def test_nodes_are_as_heavy_as_they_have_ready_endpoints() -> None:
    slices = {
        "s": piece(
            endpoint("10.244.0.1", "a", **READY),
            endpoint("10.244.0.2", "a", **READY),
            endpoint("10.244.1.1", "b", **READY),
            endpoint("10.244.2.1", "c", **ENDING),
            endpoint("10.244.3.1", "unknown", **READY),
        )
    }
    assert edge_servers.node_port_targets(WEB, slices, "80", PLACES) == {
        ("192.0.2.1", 30080): Target("ready", 2),
        ("192.0.2.2", 30080): Target("ready", 1),
        ("192.0.2.3", 30080): Target("drain"),
    }


@pytest.mark.parametrize(
    ("wanted", "words"),
    [("https", "port https is not one of the Service's TCP ports: http 80, metrics 9000"), ("", "the only one")],
)
def test_a_port_that_is_not_there_is_said(wanted: str, words: str) -> None:
    with pytest.raises(edge_servers.ClusterAnswerError, match=words.replace("(", r"\(")):
        edge_servers.pod_targets(WEB, {}, wanted, PLACES)


def test_a_service_without_node_ports_is_said() -> None:
    with pytest.raises(edge_servers.ClusterAnswerError, match="type ClusterIP has no node port"):
        edge_servers.node_port_targets(service({"port": 80}, kind="ClusterIP"), {}, "", PLACES)


def slot(number: int, address: Any = NOWHERE, state: str = "maint", weight: int = 1, sessions: int = 0) -> Any:
    return Slot(f"slot{number}", address, state, weight, sessions)


def new(number: int, address: Any, weight: int = 1) -> list[str]:
    server = f"set server web/slot{number}"
    return [f"{server} addr {address[0]} port {address[1]}", f"{server} weight {weight}", f"{server} state ready"]


READY_A = {A: Target()}


@pytest.mark.parametrize(
    ("slots", "targets", "commands"),
    [
        ([slot(1), slot(2)], {}, []),
        ([slot(1, A, "ready"), slot(2)], READY_A, []),
        ([slot(1), slot(2)], READY_A, new(1, A)),
        ([slot(1, A, "ready"), slot(2)], {A: Target(), B: Target("ready", 3)}, new(2, B, 3)),
        ([slot(1, A, "ready")], {A: Target("drain")}, ["set server web/slot1 state drain"]),
        ([slot(1, A, "ready")], {A: Target("ready", 5)}, ["set server web/slot1 weight 5"]),
        ([slot(1, A, "drain", sessions=2)], READY_A, ["set server web/slot1 state ready"]),
        # A removed server is drained until its connections end, and then its slot is freed.
        ([slot(1, A, "ready", sessions=2)], {}, ["set server web/slot1 state drain"]),
        ([slot(1, A, "drain", sessions=2)], {}, []),
        ([slot(1, A, "drain")], {}, ["set server web/slot1 state maint"]),
        ([slot(1, A, "ready")], {}, ["set server web/slot1 state maint"]),
        # A returning server gets its previous slot.
        ([slot(1, B), slot(2, A)], READY_A, ["set server web/slot2 state ready"]),
        # A draining target gets no slot, and is not taken out of maintenance.
        ([slot(1), slot(2, A)], {A: Target("drain")}, []),
        # A free slot that still has connections to its previous server is used last.
        ([slot(1, B, "maint", sessions=1), slot(2)], READY_A, new(2, A)),
        # A server comes before the last one goes.
        ([slot(1, B, "ready"), slot(2)], READY_A, [*new(2, A), "set server web/slot1 state maint"]),
        (
            [slot(1, B, "ready"), slot(2, A)],
            READY_A,
            ["set server web/slot2 state ready", "set server web/slot1 state maint"],
        ),
        ([slot(1, B, "ready")], READY_A, ["set server web/slot1 state maint", *new(1, A)]),
        # Two slots with one address: the one in use stays.
        ([slot(1, A, "ready"), slot(2, A, "ready", sessions=1)], READY_A, ["set server web/slot1 state maint"]),
    ],
)
def test_commands_lead_from_slots_to_targets(slots: list[Any], targets: dict[Any, Any], commands: list[str]) -> None:
    changes, left = edge_servers.make_changes("web", slots, targets)
    assert [command for change in changes for command in change.commands] == commands
    assert left == []


def test_what_no_slot_is_left_for_is_said() -> None:
    slots = [slot(1, A, "ready"), slot(2, B, "drain", sessions=3)]
    changes, left = edge_servers.make_changes("web", slots, {A: Target(), C: Target(), D: Target()})
    assert (changes, left) == ([], [C, D])


SERVERS_STATE = """1
# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight srv_fqdn srv_port
4 web 1 slot1 192.0.2.1 2 4 1 1 slot.invalid 80
4 web 2 slot2 192.0.2.2 2 12 3 1 slot.invalid 80
4 web 3 slot3 127.0.0.1 0 5 1 1 slot.invalid 9
5 api 1 f1 192.0.2.9 2 0 1 1 - 6443
"""
STATISTICS = """# pxname,svname,qcur,qmax,scur,smax
web,slot1,0,0,7,9
web,slot2,0,0,,9
web,slot3,0,0,0,0
api,f1,0,0,2,2
"""


def test_slots_are_read_from_haproxy_s_answers() -> None:
    slots = edge_servers.read_slots(SERVERS_STATE, STATISTICS)
    assert slots["web"] == [slot(1, A, "ready", 1, 7), slot(2, B, "drain", 3), slot(3)]
    assert slots["api"] == [Slot("f1", ("192.0.2.9", 6443), "ready", 1, 2)]


def test_the_state_is_kept_as_haproxy_likes_to_read_it() -> None:
    given = "1\n# be_id srv_addr srv_agent_addr srv_agent_port\n4 192.0.2.1 - 80\n"
    assert edge_servers.saved_state(given) == given.replace("- 80", "- 0")
    assert edge_servers.saved_state(SERVERS_STATE) == SERVERS_STATE


@pytest.mark.parametrize(("bits", "state"), [(0, "ready"), (4, "ready"), (5, "maint"), (12, "drain"), (32, "maint")])
def test_the_administrative_state_is_read_from_bits(bits: int, state: str) -> None:
    assert edge_servers.slot_state(bits) == state


def backend(**definition: Any) -> Any:
    return edge_backends.Backend({"name": "web", **definition}, {}, PLACES)


def test_nothing_is_known_until_everything_was_read() -> None:
    web = backend(backends="cluster_service", namespace="shop", service="web", reach="nodes", port="http")
    assert web.targets() is None
    web.services.items = {"web": WEB}
    assert web.targets() is None
    web.slices.items = {"s": piece(endpoint("10.244.0.1", "a", **READY))}
    assert web.targets() == {("192.0.2.1", 30080): Target()}
    web.services.items = {}
    with pytest.raises(edge_servers.ClusterAnswerError, match="the Service no longer exists"):
        web.targets()


def test_backends_share_what_they_watch() -> None:
    collections: dict[str, Any] = {}
    for name in ("one", "other"):
        edge_backends.Backend({"name": name, "backends": "cluster_ingress", "port": 80}, collections, PLACES)
    assert list(collections) == ["/api/v1/nodes?labelSelector=node-role.kubernetes.io/ingress&"]


class StubbornHAProxy(edge_backends.HAProxy):
    """A fake of the parts of haproxy's socket that reconcile() uses."""

    def __init__(self, slots: dict[str, list[Any]]) -> None:
        self.now = slots
        self.commands: list[str] = []
        self.saved = 0

    def slots(self) -> dict[str, list[Any]]:
        return self.now

    def change(self, change: Any) -> None:
        self.commands += change.commands

    def save(self, _path: str) -> None:
        self.saved += 1


@pytest.fixture
def keeper(tmp_path: Path) -> Any:
    configuration = {
        "nodes": HOSTS,
        "pod_networks": NETWORKS,
        "backends": [{"name": "web", "backends": "cluster_ingress", "port": 80}],
        "socket": "unused",
        "state_file": str(tmp_path / "servers.state"),
        "status_file": str(tmp_path / "status.json"),
    }
    kept = edge_backends.Keeper(configuration)
    kept.haproxy = StubbornHAProxy({"web": [slot(1, A, "ready"), slot(2)]})
    return kept


def test_an_api_that_was_never_asked_changes_nothing(keeper: Any) -> None:
    assert keeper.reconcile() is False
    assert (keeper.haproxy.commands, keeper.haproxy.saved) == ([], 0)


def test_a_change_is_carried_out_saved_and_said(keeper: Any, capsys: pytest.CaptureFixture[str]) -> None:
    (nodes,) = keeper.collections.values()
    nodes.items = {"a": node("192.0.2.1", INGRESS), "b": node("192.0.2.2", INGRESS)}
    assert keeper.reconcile() is True
    assert keeper.haproxy.commands == new(2, B)
    assert keeper.haproxy.saved == 1
    assert capsys.readouterr().out == "web: 192.0.2.2:80 was added in slot2\n"


def test_a_lack_of_slots_is_said_once(keeper: Any, capsys: pytest.CaptureFixture[str]) -> None:
    (nodes,) = keeper.collections.values()
    nodes.items = {name: node("", INGRESS) for name in "abc"}
    keeper.haproxy.now = {"web": [slot(1, A, "ready"), slot(2, B, "ready")]}
    for _number in range(3):
        keeper.reconcile()
    said = capsys.readouterr().out
    assert said == "web: no slot is left for 192.0.2.3:80: raise the number of slots of this service\n"
    assert '"fault": "no slot' in Path(keeper.status_file).read_text(encoding="utf-8")


def test_what_the_inventory_does_not_know_is_said(keeper: Any) -> None:
    (nodes,) = keeper.collections.values()
    nodes.items = {"a": node("", INGRESS), "new\n": node("", INGRESS)}
    assert keeper.reconcile() is True
    assert keeper.said["web"][0] == "ignoring node 'new\\n', not in the inventory: run site.yml"
    slices = {"s": piece(endpoint("10.244.0.1", "new"), endpoint("192.0.2.9", "a"))}
    assert edge_servers.strangers({}, slices, "nodes", PLACES) == ["node 'new'"]
    assert edge_servers.strangers({}, slices, "pods", PLACES) == ["'192.0.2.9'"]


def test_a_command_that_haproxy_refuses_keeps_no_other_from_it(keeper: Any) -> None:
    (nodes,) = keeper.collections.values()
    nodes.items = {name: node("", INGRESS) for name in "bc"}
    done = keeper.haproxy.change

    def change(wanted: Any) -> None:
        if "192.0.2.2" in wanted.words:
            raise edge_backends.RefusedError("no")
        done(wanted)

    keeper.haproxy.change = change
    assert keeper.reconcile() is True
    assert keeper.haproxy.commands == ["set server web/slot1 state maint", *new(1, C)]
    assert keeper.said["web"][0] == "no"


def test_two_commands_in_one_are_never_sent() -> None:
    with pytest.raises(edge_backends.RefusedError, match="more than one command"):
        edge_backends.HAProxy("unused").ask("set server web/slot1 addr 192.0.2.1; show info port 80")


class Refusing:
    """A fake haproxy socket that returns a preset response."""

    def __init__(self, answer: str) -> None:
        self.answer = answer

    def __call__(self, _command: str) -> str:
        return self.answer


@pytest.mark.parametrize(
    ("command", "answer", "accepted"),
    [
        ("set server web/slot1 state ready", "", True),
        ("set server web/slot1 state ready", "No such server.", False),
        ("set server web/slot1 addr 192.0.2.1 port 80", "IP changed from '127.0.0.1' to '192.0.2.1'", True),
        ("set server web/slot1 addr 192.0.2.1 port 80", "no need to change the addr", True),
        ("set server web/slot1 addr 192.0.2.1 port 80", "Invalid addr family", False),
    ],
)
def test_a_refusal_of_haproxy_is_an_error(command: str, answer: str, accepted: bool) -> None:
    haproxy = edge_backends.HAProxy("unused")
    haproxy.ask = Refusing(answer)
    change = edge_servers.Change((command,), "")
    if accepted:
        haproxy.change(change)
    else:
        with pytest.raises(edge_backends.RefusedError, match="haproxy answers to"):
            haproxy.change(change)


@pytest.mark.parametrize(("running", "fails"), [("description: 1f\n", False), ("description: 2e\n", True), ("", True)])
def test_haproxy_is_asked_for_what_it_should_run(running: str, fails: bool, tmp_path: Path) -> None:
    path = tmp_path / "haproxy.cfg"
    path.write_text("global\n    description 1f\n")
    haproxy = edge_backends.HAProxy("unused")
    haproxy.ask = Refusing(f"Name: HAProxy\n{running}")
    fault = f"haproxy runs with an older version of {path}: its last reload failed"
    assert edge_backends.reload_fault(haproxy, str(path)) == (fault if fails else "")


def test_a_silent_haproxy_is_said(tmp_path: Path) -> None:
    silent = edge_backends.HAProxy(str(tmp_path / "nothing.sock"))
    assert edge_backends.reload_fault(silent, "/dev/null").startswith("haproxy does not answer: ")


@pytest.mark.parametrize(
    ("result", "reason", "seconds", "health"),
    [
        ("L4CON", "Connection refused", 60, "down"),
        # The same server while its next check runs.
        ("* L4CON", "", 60, "down"),
        ("L7STS", "Service Unavailable", 60, "down"),
        ("L4CON", "No route to host", 60, "silent"),
        ("L4TOUT", "", 2, "down"),
        ("* L4TOUT", "", 60, "silent"),
        ("* L7TOUT", "", 2, "silent"),
    ],
)
def test_a_server_that_refuses_new_work_is_not_silent(result, reason, seconds, health):
    row = {"status": "DOWN", "check_status": result, "last_chk": reason, "lastchg": str(seconds)}
    assert edge_servers.health_of(row) == health
