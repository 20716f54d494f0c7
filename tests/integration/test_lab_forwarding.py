# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A lab's packets pass Docker's forwarding policy. The machine, its nodes and the Internet are network namespaces."""

from __future__ import annotations

import sys

import pytest
from network_namespaces import MARK, inside, ip, namespaces
from plainkube_lab import forwarding, kernel, system
from plainkube_lab.model import Lab, Node

MACHINE, ONE, TWO, OUTSIDE = (f"{MARK}-lab-{name}" for name in ("machine", "one", "two", "outside"))
LAB = Lab("lab", (Node("lab", "one", "192.0.2.11", address_ipv6="2001:db8::11"),))
KNOCK = """
import socket, sys
try:
    socket.create_connection((sys.argv[1], 9), float(sys.argv[2]))
except OSError as error:
    print(type(error).__name__)
"""


@pytest.fixture(autouse=True)
def machine(monkeypatch):
    kernel.load_modules(kernel.inspect())
    monkeypatch.setattr(
        forwarding, "run", lambda command, **options: system.run(["ip", "netns", "exec", MACHINE, *command], **options)
    )
    monkeypatch.setattr(forwarding.podman, "bridge", lambda lab: "br0")
    with namespaces(MACHINE, ONE, TWO, OUTSIDE):
        inside(MACHINE, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.bridge.bridge-nf-call-iptables=1")
        for bridge, network, hosts in (("br0", "192.0.2", (ONE, TWO)), ("br1", "203.0.113", (OUTSIDE,))):
            ip("-n", MACHINE, "link", "add", bridge, "up", "type", "bridge")
            ip("-n", MACHINE, "address", "add", f"{network}.1/24", "dev", bridge)
            for number, host in enumerate(hosts, 11):
                pair = f"link add {bridge}-{number} up master {bridge} type veth peer name eth0 netns {host}"
                ip("-n", MACHINE, *pair.split())
                ip("-n", host, "address", "add", f"{network}.{number}/24", "dev", "eth0")
                ip("-n", host, "link", "set", "eth0", "up")
                ip("-n", host, "route", "add", "default", "via", f"{network}.1")
        for host, own, other in ((ONE, 1, 2), (TWO, 2, 1)):
            pod = f"198.51.100.{own}"
            ip("-n", host, "address", "add", pod, "dev", "eth0")
            ip("-n", host, "route", "add", f"198.51.100.{other}", "via", f"192.0.2.1{other}", "src", pod)
        yield


def arrives(source, address, seconds=20):
    return inside(source, sys.executable, "-c", KNOCK, address, str(seconds)).strip() == "ConnectionRefusedError"


def rules():
    return [inside(MACHINE, program, "-S") for program in forwarding.PROGRAMS]


def drop():
    for program in forwarding.PROGRAMS:
        inside(MACHINE, program, "-P", "FORWARD", "DROP")


def test_pods_reach_each_other_and_nodes_the_internet_but_nobody_comes_in():
    assert arrives(ONE, "198.51.100.2") and arrives(OUTSIDE, "192.0.2.11")
    drop()
    assert not arrives(ONE, "198.51.100.2", 0.5)
    assert ["is DROP" in note for note in forwarding.notes(LAB)] == [True, True]
    forwarding.allow(LAB)
    assert arrives(ONE, "198.51.100.2") and arrives(ONE, "203.0.113.11")
    assert not arrives(OUTSIDE, "192.0.2.11", 0.5)


def test_rules_are_added_once_and_only_a_lab_s_own_are_removed():
    drop()
    forwarding.allow(Lab("lab-2", LAB.nodes))
    before = rules()
    forwarding.allow(LAB)
    forwarding.allow(LAB)
    assert [text.count("-A FORWARD") for text in rules()] == [4, 4]
    forwarding.remove(LAB)
    assert rules() == before


def test_other_firewalls_are_left_alone_and_named_if_they_drop():
    before = rules()
    assert list(forwarding.notes(LAB)) == []
    chain = "chain through { type filter hook forward priority 0; policy drop; }"
    inside(MACHINE, "nft", "-f", "-", stdin=f"table inet mine {{\n{chain}\n}}\n")
    [note] = forwarding.notes(LAB)
    assert "chain inet mine through drops" in note
    forwarding.allow(LAB)
    assert rules() == before
