# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""node-pool keeps its packet rules in a real kernel."""

from __future__ import annotations

import subprocess
import sys

from role_templates import CHECKOUT

START = """
import node_pool
from pool_follower import run
pool = node_pool.NodePool({"pool": ["10.1.0.1"], "servers": [], "ca": "", "certificate": "", "key": ""})
"""
DELETIONS = """
rules = run(["nft", "list", "ruleset"])
for deletion in ("flush ruleset", f"flush chain {node_pool.HOST_PORTS}"):
    pool.guard()
    run(["nft", deletion])
    pool.guard()
    assert run(["nft", "list", "ruleset"]) == rules != "", deletion
pool.guard()
node_pool.run = lambda *words: exit(f"started without a change: {words}")
pool.guard()
"""
# Port 80 is a host port, with the rules of Calico's portmap. The rule of the Service stands in for kube-proxy.
HOST_PORT_IN_IPTABLES = """
import socket
run(["sh", "-e"], '''
ip link set lo up
ip address add 10.1.0.1/32 dev lo
ip address add 10.1.0.2/32 dev lo
iptables -t nat -N CNI-HOSTPORT-DNAT
iptables -t nat -A CNI-HOSTPORT-DNAT -p tcp --dport 80 -j DNAT --to-destination 10.1.0.2:8001
iptables -t nat -A OUTPUT -m addrtype --dst-type LOCAL -j CNI-HOSTPORT-DNAT
iptables -t nat -A OUTPUT -d 10.1.0.1 -p tcp --dport 80 -j DNAT --to-destination 10.1.0.2:8002
''')
for change in range(2):
    run(["nft", f"add table ip other{change}"])
    pool.guard()
assert run(["iptables", "-t", "nat", "-S"]).count("RETURN") == 1
for address, port in (("10.1.0.2", 8001), ("10.1.0.1", 8002)):
    with socket.create_server(("10.1.0.2", port)):
        socket.create_connection((address, 80), 5, ("10.1.0.2", 0)).close()
"""


def outcome(program):
    path = ":".join(str(CHECKOUT / "roles" / role / "files") for role in ("cluster", "edge", "load_balancer"))
    path += f":{CHECKOUT / 'collections'}"
    command = ["unshare", "--net", "env", f"PYTHONPATH={path}", sys.executable, "-Bc", START + program]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    return done.returncode, done.stderr


def test_deleted_rules_come_back_and_nft_only_starts_after_a_change():
    assert outcome(DELETIONS) == (0, "")


def test_a_host_port_in_iptables_does_not_take_the_connections_of_a_service():
    assert outcome(HOST_PORT_IN_IPTABLES) == (0, "")
