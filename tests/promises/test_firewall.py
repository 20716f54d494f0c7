# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""With the host firewall, strangers reach only the promised ports, and nobody is locked out."""

from __future__ import annotations

import json
import shlex

from faults_lab import Lab

CLUSTER = ["alpha", "beta", "store"]
STRANGER = "spare"
# Programs listen on most of these. On a port that is accepted and that nobody listens on, the host refuses at once.
SCAN = """
import json, socket, sys
from concurrent.futures import ThreadPoolExecutor
def answers(port):
    with socket.socket() as client:
        client.settimeout(2)
        return client.connect_ex((sys.argv[1], port)) in (0, 111)
ports = [22, 53, 80, 179, 2379, 2380, 2381, 6443, 8099, 9900, 10248, 10249, 10250, 10256, 10257, 10259, 20244, 30000]
with ThreadPoolExecutor(len(ports)) as pool:
    print(json.dumps([port for port, there in zip(ports, pool.map(answers, ports)) if there]))
"""
RULES = "cat /etc/plainkube/firewall.nft; nft --stateless list chain inet plainkube_firewall allowed"
LOADED = "stat --format %y /etc/plainkube/firewall.nft"


def answering(lab: Lab, host: str) -> list[int]:
    return json.loads(lab.ssh(STRANGER, f"python3 -c {shlex.quote(SCAN)} {lab.nodes[host].address}"))


def test_a_stranger_reaches_only_the_promised_ports(lab: Lab) -> None:
    found = {host: answering(lab, host) for host in CLUSTER}
    assert found == {"store": [22], "alpha": [22, 6443, 30000], "beta": [22, 80, 30000]}
    told = " ".join(lab.converge("-e", "host=store", playbook="playbooks/explain_host.yml").output.split())
    assert "The host firewall allows" in told
    assert "tcp 22 from anywhere: SSH" in told
    assert f"tcp 2379 from {lab.nodes[STRANGER].address} " in told


def test_a_rule_that_cuts_the_controller_off_is_rolled_back_and_reaches_no_second_host(lab: Lab) -> None:
    hosts = [*CLUSTER, "front", "watch"]
    rules, written = lab.each(hosts, RULES), lab.each(hosts, LOADED)
    wrong = {"host_firewall_admin_networks": ["192.0.2.1"], "plainkube_confirm_seconds": 10}
    run = lab.site(extra=wrong)
    assert run.code != 0
    assert "This host has rolled the change back, and answers again" in " ".join(run.output.split()), run.output[-3000:]
    assert lab.each(hosts, RULES) == rules
    assert sum(time != written[host] for host, time in lab.each(hosts, LOADED).items()) == 1
