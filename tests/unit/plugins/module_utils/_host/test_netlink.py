# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""This host's addresses and network interfaces, as the kernel reports them."""

from __future__ import annotations

from pathlib import Path

from ansible_collections.plainkube.cluster.plugins.module_utils._host import netlink, operating_system


def test_the_link_of_an_address_is_found_with_its_mtu() -> None:
    assert netlink.link_of("127.0.0.1") == ("lo", int(Path("/sys/class/net/lo/mtu").read_text()))


def test_an_address_that_no_link_has_is_none() -> None:
    assert netlink.link_of("127.0.0.2") is None


def test_the_facts_have_addresses_without_their_prefix_length() -> None:
    assert "127.0.0.1" in operating_system.system_facts()["addresses"]
