# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Replayed hosts respond to the controller like real ones, each with its own state."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, datetime, timedelta
from functools import partial
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.component import query_of
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.host_facts import gather
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import ITEM_ARGUMENTS
from ansible_collections.plainkube.cluster.plugins.module_utils._preflight.preflight import evaluate
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.component_change import (
    ComponentChange,
    Subject,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import authorities
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_calls import packed
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated
from replayed_hosts import Host, answers
from replayed_ssh import calls_in

NETWORK: dict[str, Any] = {"kind": "bridge", "backend": "vxlan", "pod_cidr": "10.244.0.0/16", "pod_cidr_ipv6": ""}
NETWORK |= {"node_cidr_size": 24, "node_cidr_size_ipv6": 0, "overhead": 0, "mtu": 0, "service_cidrs": []}
ASKED: dict[str, Any] = {
    **dict.fromkeys(("etcd", "control_plane", "worker"), True),
    **dict.fromkeys(("allow_cgroup_v1", "allow_swap", "allow_network_overlap", "expect_time_service"), False),
    **dict.fromkeys(("node_dns_address", "dns_service_ip", "address_ipv6", "kubernetes_version"), ""),
    **{"etcd_data_dir": "/var/lib/etcd", "minimum_kernel": "5.13", "minimum_memory_mib": 1700},
    **{"maximum_clock_offset_seconds": 2.0, "fsync_p99_warning_milliseconds": 10.0},
    **{"programs": [], "minimum_disk_mib": {}, "dns_servers": [], "reserved_memory": None, "sysctls": {}},
    **{"resolv_conf": "/etc/resolv.conf", "ports": [], "kernel_modules": [], "network": NETWORK},
}
HOSTS = {"one": "198.51.100.1", "two": "198.51.100.2"}


@pytest.fixture
def state(tmp_path: Path) -> Path:
    maker = authorities.StateMaker(StateDirectory(str(tmp_path / "state")), datetime.now(UTC), False)
    maker.make_directory()
    maker.make_parts()
    maker.make_authorities([authorities.AuthoritySpec("cluster", "bench cluster", timedelta(days=3650))])
    return tmp_path / "state"


def ask(folder: Path, name: str, function: str, *arguments: Any) -> Any:
    """Return a host's answer to one call."""
    return answers(folder, HOSTS[name], [(function, arguments)])[0]


def plan(folder: Path, state: Path, name: str) -> ComponentChange:
    """Return the change that the controller plans for a component on a host."""
    leaf = Leaf(
        "proxy",
        "/etc/proxy.crt",
        "/etc/proxy.key",
        "cluster",
        f"proxy of {name}",
        usages=("server",),
        lifetime=timedelta(days=90),
        ip_addresses=(HOSTS[name],),
    )
    unit = validated({"name": "proxy.service", "inputs": ["/etc/proxy.yml"]}, ITEM_ARGUMENTS)
    record = {
        "artifacts": [],
        "files": files.completed([{"path": "/etc/proxy.yml", "mode": "0644", "content": f"address: {HOSTS[name]}\n"}]),
        "units": [unit],
        "replaces": [],
    }
    order = query_of({**record, "certificates": [{"certificate": leaf.certificate, "key": leaf.key}]})
    facts = ask(folder, name, "host_facts.gather", {name: getattr(order, name) for name in order.__dataclass_fields__})
    about = Subject("proxy", name, str(state), check_mode=False)
    return ComponentChange(record, [leaf], facts, about)


@pytest.fixture
def installed(tmp_path: Path, state: Path) -> Path:
    """Return the folder of two hosts on which the controller has installed a component."""
    folder = tmp_path / "hosts"
    folder.mkdir()
    for name, address in HOSTS.items():
        Host(name, address).save(folder / f"{address}.json")
        change = plan(folder, state, name)
        assert [found["what"] for found in change.changes()] == ["certificate proxy", "/etc/proxy.yml"]
        keys = ask(folder, name, "transaction.prepare", {"artifacts": [], "keys": change.certificates.key_requests()})
        order = {
            "files": [found.item for found in change.files],
            "certificates": change.certificates.signed(keys),
            "units": change.units,
        }
        assert [unit["action"] for unit in ask(folder, name, "transaction.switch", order)] == ["start"]
    return folder


def test_what_was_installed_is_there_in_the_next_run(installed: Path, state: Path) -> None:
    assert not any(plan(installed, state, name).changed for name in HOSTS)


def other_content(host: Host) -> None:
    host.files["/etc/proxy.yml"]["digest"] = files.digest_of(b"edited by hand")


def missing_certificate(host: Host) -> None:
    host.certificates.clear()


def stopped_unit(host: Host) -> None:
    host.units["proxy.service"]["active"] = "failed"


@pytest.mark.parametrize("change", [other_content, missing_certificate, stopped_unit])
def test_a_changed_answer_changes_the_plan_of_that_host_alone(
    installed: Path, state: Path, change: Callable[[Host], None]
) -> None:
    path = installed / f"{HOSTS['two']}.json"
    host = Host.load(path)
    change(host)
    host.save(path)
    assert [name for name in HOSTS if plan(installed, state, name).changed] == ["two"]


def test_preflight_finds_sound_hosts_that_differ(installed: Path) -> None:
    facts = {}
    for name, address in HOSTS.items():
        asked = {**ASKED, "address": address, "etcd_members": []}
        arguments = {"host": asked, "packages": [{"Debian": ["nftables"]}], "artifacts": []}
        said = ask(installed, name, "preflight_io.inspect", arguments, False)
        clock = {"offset_seconds": 0.0, "uncertainty_seconds": 0.0}
        facts[name] = {**said["facts"], "asked": asked, "clock": clock}
    report = evaluate(facts)
    assert (report.faults, report.warnings) == ([], [])


def test_a_missing_answer_is_named(installed: Path) -> None:
    with pytest.raises(KeyError, match=r"no answer to files_io\.apply"):
        ask(installed, "one", "files_io.apply")


def test_calls_are_read_from_the_program_that_ansible_sends() -> None:
    payload = packed([partial(gather, {"files": []})])
    program = f'import sys\nARGUMENTS = r"""{{"calls": "{payload}"}}"""\n'
    assert calls_in(program.encode()) == [("host_facts.gather", [{"files": []}])]
