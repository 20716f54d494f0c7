# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tools/inventory: from host names to an inventory that the contract accepts."""

from __future__ import annotations

import importlib.util
import sys
from importlib.machinery import SourceFileLoader
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.contract import contract_faults
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.groups import Inventory
from sound_inventory import SOUND, SPECIFICATION, version_words

CHECKOUT = Path(__file__).resolve().parents[3]
SPEC = importlib.util.spec_from_loader("inventory", SourceFileLoader("inventory", str(CHECKOUT / "tools/inventory")))
assert SPEC and SPEC.loader
tool = importlib.util.module_from_spec(SPEC)
sys.modules[SPEC.name] = tool
SPEC.loader.exec_module(tool)

KNOWN = {name: f"192.0.2.{number}" for number, name in enumerate("abcdefg", start=11)}
# The name generated for a bare address may already belong to another host.
KNOWN["node-1"] = "192.0.2.99"


def address_of(name: str) -> str:
    if name not in KNOWN:
        raise OSError("Name or service not known")
    return KNOWN[name]


def groups_of(text: str) -> tuple[dict[str, list[str]], dict[str, dict[str, Any]]]:
    """Return the hosts of each group, and the variables of each host, as Ansible reads them."""
    children = yaml.safe_load(text)["all"]["children"]
    variables: dict[str, dict[str, Any]] = {}

    def members(group: str) -> list[str]:
        for name, own in (children[group].get("hosts") or {}).items():
            variables.setdefault(name, {}).update(own or {})
        inner = [name for child in children[group].get("children", {}) for name in members(child)]
        return [*inner, *(children[group].get("hosts") or {})]

    return {group: members(group) for group in children}, variables


@pytest.mark.parametrize(
    ("count", "etcd", "workers"),
    [(1, "a", "a"), (2, "a", "ab"), (3, "abc", "abc"), (5, "abc", "abcde"), (6, "abc", "def")],
)
def test_any_number_of_hosts_becomes_a_sound_inventory(count: int, etcd: str, workers: str) -> None:
    groups, hosts = groups_of(tool.hosts_file(tool.read_hosts([*KNOWN][:count], address_of)))
    assert groups["etcd"] == groups["control_plane"] == list(etcd)
    assert groups["workers"] == list(workers)
    assert groups["ingress"] == list(workers)[:2]
    shared = {**SOUND, **yaml.safe_load(tool.GROUP_VARS.format(name="mine", addresses=tool.address_lines([], [])))}
    values = {name: {key: shared[key] for key in SOUND} | own for name, own in hosts.items()}
    assert contract_faults(SPECIFICATION, Inventory(groups, values, {"a": shared}), version_words) == []


@pytest.mark.parametrize(
    ("word", "written"),
    [
        ("a", "a: {plainkube_address: 192.0.2.11}"),
        # SSH reaches the host at one address, and the other hosts reach it at another.
        ("a=198.51.100.1", "a: {plainkube_address: 198.51.100.1}"),
        ("new=198.51.100.1", "new: {ansible_host: 198.51.100.1}"),
        ("198.51.100.1", "node-1: {ansible_host: 198.51.100.1}"),
        ("A", "a: {plainkube_address: 192.0.2.11}"),
        ("no=198.51.100.1", '"no": {ansible_host: 198.51.100.1}'),
        ("0x1f=198.51.100.1", '"0x1f": {ansible_host: 198.51.100.1}'),
    ],
)
def test_a_host_is_called_as_for_ssh_or_by_its_address(word: str, written: str) -> None:
    [host] = tool.read_hosts([word], address_of)
    assert str(host) == written


def test_all_wrong_hosts_are_named_with_what_to_write() -> None:
    words = ["nowhere", "Web_1", "c=10.1", "d=127.0.1.1", "a", "a"]
    with pytest.raises(ValueError, match="nowhere: cannot find its address") as caught:
        tool.read_hosts(words, address_of)
    assert [line.split(":")[0] for line in str(caught.value).splitlines()] == [
        "nowhere",
        "Web_1",
        "c=10.1",
        "d",
        "a",
        "192.0.2.11",
    ]


def test_an_inventory_is_written_once(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(tool, "INVENTORIES", tmp_path)
    tool.main(["--name", "shop", "192.0.2.1", "192.0.2.2", "192.0.2.3"])
    assert "make cluster INVENTORY=inventories/shop" in capsys.readouterr().out
    assert yaml.safe_load((tmp_path / "shop/group_vars/all.yml").read_text())["plainkube_cluster_name"] == "shop"
    with pytest.raises(SystemExit, match="inventories/shop already exists"):
        tool.main(["--name", "shop", "192.0.2.9"])
    assert "192.0.2.3" in (tmp_path / "shop/hosts.yml").read_text()
    with pytest.raises(SystemExit, match='make inventory HOSTS="a b c"'):
        tool.main([])


def test_shared_addresses_are_those_of_the_api_the_ingress_and_the_pool(tmp_path):
    tool.write(tmp_path, tool.read_hosts("abc", address_of), ["192.0.2.1", "192.0.2.2", "192.0.2.5-192.0.2.9"])
    written = yaml.safe_load((tmp_path / "group_vars/all.yml").read_text())
    assert [written[name] for name in tool.SHARED_ADDRESSES] == ["192.0.2.1", "192.0.2.2", ["192.0.2.5-192.0.2.9"]]


@pytest.mark.parametrize(
    "words", ["192.0.2.11", "192.0.2.1-192.0.2.2", "api", "192.0.2.1 192.0.2.2 192.0.2.5-192.0.2.20"]
)
def test_wrong_shared_addresses_write_nothing(words, tmp_path):
    with pytest.raises(ValueError, match="ADDRESSES: "):
        tool.write(tmp_path, tool.read_hosts("abc", address_of), words.split())
    assert list(tmp_path.iterdir()) == []
