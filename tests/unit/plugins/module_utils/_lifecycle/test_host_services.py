# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which services maintenance restarts, and which of them together."""

from __future__ import annotations

import os
import subprocess

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import lasting_units
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import host_services

ETCD, SERVER, PROXY = "etcd.service", "kube-apiserver.service", "plainkube-etcd-proxy.service"
REPLACED = "7f10-7f20 r-xp 00000000 08:01 12   /usr/lib/libssl.so.3 (deleted)"


@pytest.mark.parametrize(
    ("running", "outdated", "commands"),
    [
        ([ETCD, SERVER, PROXY], [ETCD, PROXY], [[ETCD], [SERVER, PROXY]]),
        ([ETCD, SERVER, PROXY], [ETCD], [[ETCD]]),
        ([ETCD, SERVER, PROXY], [SERVER], [[SERVER]]),
        ([ETCD, PROXY], [PROXY], [[PROXY]]),
    ],
)
def test_the_proxy_to_etcd_never_restarts_under_a_running_api_server(monkeypatch, running, outdated, commands):
    given = []
    monkeypatch.setattr(host_services, "_running", lambda names: {name: name for name in names if name in running})
    monkeypatch.setattr(host_services, "text_of", lambda path: REPLACED * (path.split("/")[2] in outdated))
    monkeypatch.setattr(host_services.units_io, "systemctl", lambda _verb, names, _seconds: given.append(names))
    restarted = host_services.restart_outdated(lasting_units())
    assert (given, restarted) == (commands, [name for names in commands for name in names])


def test_a_former_worker_with_the_replaced_program_counts(monkeypatch):
    real = host_services.text_of
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE) as worker:
        monkeypatch.setattr(host_services, "_running", lambda _names: {"proxy": os.getpid(), "other": os.getppid()})
        maps = f"/proc/{worker.pid}/maps"
        monkeypatch.setattr(
            host_services, "text_of", lambda path: REPLACED if path == maps else real(path) * ("status" in path)
        )
        assert host_services.outdated(["proxy", "other"]) == ["proxy"]
