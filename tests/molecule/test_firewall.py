# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The cluster works behind the default-deny firewall of docs/ports.md."""

from __future__ import annotations

import re
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

import pytest
from lab_cluster import CHECKOUT, connect, description, install, inventory, members

GROUPS = ("etcd", "control_plane", "nodes", "ingress", "edge", "monitoring")
TABLE = "table inet host_firewall"
UNLISTED = 8099
UNIT = "test-unlisted-port"
CONNECT = "import socket, sys; socket.create_connection((sys.argv[1], int(sys.argv[2])), 2)"


def firewall_of(name: str, cluster: dict[str, Any]) -> str:
    """Return the example of the page, changed for one host as the page says."""
    (text,) = re.findall(r"```nft\n(.*?)```", (CHECKOUT / "docs/ports.md").read_text(), flags=re.DOTALL)
    topology, traffic = cluster["topology"], cluster["traffic"]
    controller = connect(name).check_output("printenv SSH_CONNECTION").split()[0]
    values = {
        **{group.upper(): [host["address"] for host in topology[group]] for group in GROUPS if group != "ingress"},
        "CONTROLLER": [controller],
        "CLIENTS": [controller],
        "PODS": traffic["pod_cidrs"][:1],
        "PODS_IPV6": traffic["pod_cidrs"][1:],
        "NODES_IPV6": [host["address_ipv6"] for host in topology["nodes"]],
    }
    values["MONITORING"] = values["MONITORING"] or ["127.0.0.1"]
    for key, addresses in values.items():
        text, count = re.subn(rf"(?m)^define {key} = .*", f"define {key} = {{ {', '.join(addresses)} }}", text)
        assert count == 1, key
    for group in GROUPS:
        if name not in members(group):
            text = text.replace(f"    jump to_{group}\n", "")
    return text


def load(name: str, rules: str) -> None:
    host = connect(name)
    host.check_output("printf %s %s | nft -f -", "%s", rules)


@contextmanager
def listening(name: str) -> Iterator[None]:
    """Listen on a port that the page does not list. The socket is open when systemd-run returns."""
    host = connect(name)
    host.check_output(f"systemd-run --collect --unit={UNIT} --socket-property=ListenStream={UNLISTED} sleep 600")
    try:
        yield
    finally:
        host.run(f"systemctl stop {UNIT}.socket {UNIT}.service")


@pytest.mark.long
def test_the_cluster_works_behind_the_documented_firewall(cluster: dict[str, Any]) -> None:
    if inventory().parent.name != "default":
        pytest.skip("the scenario default tests this: it has both address families and an edge host")
    client, server = cluster["topology"]["nodes"][:2]

    def reached() -> list[bool]:
        host, addresses = connect(client["name"]), (server["address"], server["address_ipv6"])
        return [host.run("python3 -c %s %s %s", CONNECT, address, str(UNLISTED)).rc == 0 for address in addresses]

    with ExitStack() as stack:
        for name in description():
            connect(name).check_output("systemctl stop plainkube-firewall")
            stack.callback(connect(name).check_output, "systemctl start plainkube-firewall")
        stack.enter_context(listening(server["name"]))
        assert reached() == [True, True]
        for name in description():
            install(connect(name), "nftables")
            stack.callback(load, name, f"{TABLE} {{}}\ndelete {TABLE}\n")
            load(name, firewall_of(name, cluster))
        assert reached() == [False, False]
        # A new SSH connection for each host, because established ones pass any such firewall.
        fresh = '{"ansible_ssh_args": "-o ControlPath=none", "verify_workload": true, "plainkube_firewall": false}'
        command = ["ansible-playbook", "-i", str(inventory()), "playbooks/verify_cluster.yml", "-e", fresh]
        done = subprocess.run(command, cwd=CHECKOUT, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout[done.stdout.find("[ERROR]") :][:6000] + done.stderr[-2000:]
