# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Five nodes in network namespaces share as many addresses as are accepted, with the role's files for keepalived."""

from __future__ import annotations

import re
import shlex
import signal
import time
from collections import Counter
from contextlib import ExitStack

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import shared_addresses
from edge_parts import Process, wait_until
from network_namespaces import MARK, inside, ip, namespaces
from role_templates import CHECKOUT, plain_jinja

pytestmark = pytest.mark.long
ROLE = CHECKOUT / "roles/shared_addresses"
HOSTS = [{"name": f"{MARK}-n{number}", "address": f"198.18.0.{number}"} for number in range(1, 6)]
NAMES = [host["name"] for host in HOSTS]
API = "198.18.1.0"
GIVEN = {"plainkube_api_address": API, "plainkube_load_balancer_addresses": ["198.18.1.1-198.18.1.254"]}
SHARES = shared_addresses.shares(GIVEN, {"control_plane": HOSTS[:3], "edge": [], "nodes": HOSTS}, [])


class Node:
    """keepalived in a namespace. Its checks always pass."""

    def __init__(self, host, folder, stack, as_released):
        self.name, self.address, self.folder = host["name"], host["address"], folder / host["name"]
        self.folder.mkdir()
        ip("link", "add", self.name, "up", "master", "switch", "type", "veth", "peer", "eth0", "netns", self.name)
        stack.callback(ip, "link", "delete", self.name)
        for words in (f"address add {self.address}/16 dev eth0", "link set eth0 up", "link set lo up"):
            ip("-n", self.name, *words.split())
        for address in SHARES[-1]["addresses"]:
            (self.folder / f"unserved-{address}").write_text("0\n")
        self.configure(as_released)
        words = "keepalived --dont-fork --log-console --no-syslog --vrrp -f {0}/conf -p {0}/main -r {0}/vrrp"
        command = ["ip", "netns", "exec", self.name, *words.format(self.folder).split()]
        self.keepalived = Process(command, self.folder / "log")
        stack.callback(self.keepalived.end)

    def configure(self, as_released):
        """Write keepalived's file, and do what the unit of the checks does before it starts."""
        routers = shared_addresses.routers(SHARES, self.name)
        if as_released:
            routers = [{**router, "priority": 250 - 4 * NAMES.index(self.name)} for router in routers]
        variables = {
            "inventory_hostname": self.name,
            "plainkube_address": self.address,
            "__cluster_address_folder": self.folder,
            "__cluster_peers": {"nodes": HOSTS},
            "__cluster_routers": routers,
            "__shared_addresses_checks": {"api": "", "pool": ""},
            "__shared_addresses_interface": "eth0",
        }

        def rendered(text):
            return plain_jinja().from_string(text).render(variables)

        name = "__shared_addresses_waiting_bytes"
        variables[name] = rendered(yaml.safe_load((ROLE / "vars/main.yml").read_text())[name])
        text = rendered((ROLE / "templates/etc/plainkube/shared-addresses.conf.j2").read_text())
        (self.folder / "conf").write_text(re.sub(r'script ".*"', 'script "/bin/true"', text))
        unit = rendered((ROLE / "templates/etc/systemd/system/plainkube-address-check.service.j2").read_text())
        for command in () if as_released else re.findall(r"ExecStartPre=-\+(.*)", unit):
            inside(self.name, *shlex.split(command))

    def held(self):
        return re.findall(r"inet (\S+)/32", ip("-n", self.name, "-4", "address"))

    def count(self, words):
        return self.keepalived.log.read_text().count(words)

    def packets(self):
        return int(inside(self.name, "cat", "/sys/class/net/eth0/statistics/tx_packets"))


@pytest.fixture
def start(tmp_path):
    with ExitStack() as stack:
        stack.enter_context(namespaces(*NAMES))
        ip("link", "add", "switch", "up", "type", "bridge")
        stack.callback(ip, "link", "delete", "switch")

        def started(as_released=False):
            nodes = [Node(host, tmp_path, stack, as_released) for host in HOSTS]
            time.sleep(20)
            wait_until(lambda: is_sound(nodes), "each address has one holder")
            return nodes

        yield started


def holders(nodes):
    return Counter(address for node in nodes for address in node.held())


def is_sound(nodes):
    return list(holders(nodes).values()) == [1] * shared_addresses.ROUTER_IDS


def takeovers(nodes):
    return sum(node.count("Entering MASTER STATE") for node in nodes)


def busiest(nodes):
    """Return the most packets that a node sends in a second."""
    before = [node.packets() for node in nodes]
    time.sleep(5)
    return max(node.packets() - count for node, count in zip(nodes, before, strict=True)) / 5


def test_no_address_moves_after_the_failover_or_has_two_holders(start):
    assert not list(shared_addresses.faults({}, GIVEN, False, False))
    nodes = start()
    for node in nodes[:2]:
        ip("link", "set", node.name, "nomaster")
        # The others would keep sending to its hardware address for half a minute.
        for other in nodes[2:]:
            ip("-n", other.name, "neighbour", "flush", node.address)
    living = nodes[2:]
    time.sleep(10)
    before = takeovers(living)
    for _second in range(40):
        assert is_sound(living)
        time.sleep(1)
    assert (takeovers(living) - before, [node.count("Cant send advert") for node in living]) == (0, [0, 0, 0])
    assert API in living[0].held()


def test_the_update_from_release_1_1_moves_an_address_at_most_once_and_spreads_the_packets(start):
    nodes = start(as_released=True)
    before, packets = takeovers(nodes), busiest(nodes)
    assert len(nodes[0].held()) == shared_addresses.ROUTER_IDS
    for node in nodes:
        node.configure(as_released=False)
        node.keepalived.send(signal.SIGHUP)
        end, last = time.monotonic() + 8, set()
        while time.monotonic() < end:
            # The nodes are read one after the other, so a move can show in one look as two holders or as none.
            found = holders(nodes)
            odd = {address for share in SHARES for address in share["addresses"] if found[address] != 1}
            assert not odd & last
            last = odd
            time.sleep(0.1)
    assert takeovers(nodes) - before == sum(len(node.held()) for node in nodes[1:])
    assert {API, *SHARES[-1]["addresses"][: shared_addresses.TOGETHER]} <= {*nodes[0].held()}
    print(f"the busiest node sent {packets} packets a second, and now sends {(now := busiest(nodes))}")
    assert now < 1.25 * shared_addresses.ROUTER_IDS < packets
