# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a lab makes of the machine that it runs on."""

from __future__ import annotations

from dataclasses import replace
from unittest.mock import MagicMock

import pytest
from plainkube_lab import cli, forwarding, kernel
from plainkube_lab.model import LabError, parse_inventory

LAPTOP = kernel.Kernel(
    ["/dev/sda3"], {"overlay": "loaded", "br_netfilter": "available"}, 2, ["cpu", "cpuset", "memory", "pids"]
)


def lab(**variables):
    host = {"lab_name": "one", "ansible_host": "192.0.2.11", **variables}
    return parse_inventory({"_meta": {"hostvars": {"node1": host}}})


def pretend(monkeypatch, found, netavark="{}"):
    monkeypatch.setattr(kernel, "inspect", lambda: found)
    monkeypatch.setattr(forwarding, "_output", lambda program, *_: netavark if program == forwarding.NETAVARK else "")
    monkeypatch.setattr(forwarding, "find_program", lambda name: None)


def test_a_laptop_passes_and_is_told_what_will_change(monkeypatch, capsys):
    pretend(monkeypatch, LAPTOP)
    cli.check(lab(preflight_allow_swap="{{ derived }}"))
    assert capsys.readouterr().out.splitlines() == [
        "lab: this machine has cgroup v2 and swap",
        "lab: will load the kernel modules br_netfilter",
    ]


def test_without_swap_an_inventory_need_not_allow_it():
    assert list(kernel.obstacles(replace(LAPTOP, swap=[]), lab())) == []


def test_all_obstacles_are_named_at_once(monkeypatch):
    poor = replace(LAPTOP, modules={"overlay": "missing"}, cgroup_controllers=["cpu", "cpuset", "pids"])
    pretend(monkeypatch, poor, '{"default_fw_driver": "nftables"}')
    lines = ["modules overlay:", "controllers memory:", "preflight_allow_swap: true", "install nftables"]
    with pytest.raises(LabError, match=".*\n.*".join(lines)):
        cli.check(lab())


@pytest.mark.parametrize(
    ("state", "commands", "filters"),
    [("available", [["modprobe", "br_netfilter"]], "0"), ("loaded", [], "1"), ("builtin", [], "1")],
)
def test_modules_are_loaded_and_other_bridges_work_as_before(monkeypatch, tmp_path, state, commands, filters):
    ran, setting = [], tmp_path / "bridge-nf-call-iptables"
    setting.write_text("1")
    monkeypatch.setattr(kernel, "BRIDGE_SETTINGS", tmp_path)
    monkeypatch.setattr(kernel, "find_program", str)
    monkeypatch.setattr(kernel, "run", ran.append)
    kernel.load_modules(replace(LAPTOP, modules={"br_netfilter": state}))
    assert (ran, setting.read_text().strip()) == (commands, filters)


def test_the_machine_is_prepared_by_create_and_tidied_by_destroy(monkeypatch, tmp_path):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    parts = MagicMock()
    parts.podman.containers.return_value = {}
    for name in ("kernel", "forwarding", "podman", "machines", "prepare_identities", "ensure_container_image", "wait"):
        monkeypatch.setattr(cli, name, getattr(parts, name))
    cli.create(lab())
    cli.destroy(lab(), images=False)
    steps = [
        "kernel.load_modules",
        "podman.start",
        "podman.put_nodes_first",
        "forwarding.allow",
        "wait",
        "forwarding.remove",
    ]
    assert [call[0] for call in parts.mock_calls if call[0] in steps] == steps
