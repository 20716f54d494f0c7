# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Inputs of the host firewall that would cut somebody off, or open too much, are refused."""

from __future__ import annotations

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.syntaxes import syntax
from ansible_collections.plainkube.cluster.roles.host_firewall.hooks import firewall_faults

ON = {"plainkube_firewall": True}


@pytest.mark.parametrize(
    ("given", "contract", "words"),
    [
        ({"host_firewall_admin_networks": []}, ON, "nobody could use SSH"),
        ({"host_firewall_ports": [{"protocol": "gre", "port": 1}]}, ON, "has no ports"),
        ({"host_firewall_ports": [{"purpose": "backup"}]}, ON, "would open all ports"),
        ({"host_firewall_ports": [{"port": 1, "from": []}]}, ON, "from is empty"),
    ],
)
def test_a_dangerous_setting_is_refused_if_the_firewall_is_on(given, contract, words):
    [fault] = firewall_faults({"a": given}, contract)
    assert words in str(fault)
    assert list(firewall_faults({"a": given}, {**contract, "plainkube_firewall": False})) == []


@pytest.mark.parametrize(
    ("name", "good", "bad"),
    [
        ("port_range", ["1", "65535", "7000-7010"], ["0", "65536", "010", "9-8", "8-8", "1-65536", "1:2", "ssh", "1 "]),
        ("network", ["192.0.2.1", "192.0.2.7/24", "::/0"], ["", "a.example.org", "fe80::1%eth0", "192.0.2.0/33"]),
        ("firewall_source", ["nodes", "2001:db8::/32"], ["workers", "itself", "1.2.3.4 }"]),
        ("hardening_switch", ["all", "ssh", "ssh-root-login"], ["ssh_root_login", ""]),
    ],
)
def test_syntaxes(name, good, bad):
    assert [text for text in [*good, *bad] if syntax(name).fits(text)] == good
