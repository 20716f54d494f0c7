# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The metric behind the alert ProxyConnectionsHigh, from a real HAProxy."""

from __future__ import annotations

import signal
import socket
import subprocess
from contextlib import ExitStack
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._host.unit_metrics import metrics_text

SETTINGS = """global
    maxconn 4
    stats socket unix@proxy/admin.sock
frontend clients
    mode http
    timeout client 1m
    bind unix@clients.sock
"""
UNITS = dict.fromkeys(("proxy.service", "kubelet.service"), SimpleNamespace(running=True, crashes=0))


def test_a_proxy_shows_how_full_it_is_and_a_frozen_one_does_not_stop_the_other_metrics(tmp_path, monkeypatch):
    def ratios():
        text = metrics_text(UNITS, 0, Path())
        assert 'plainkube_unit_running{unit="kubelet.service"} 1\n' in text
        return [line for line in text.splitlines() if line.startswith("plainkube_proxy_connections_ratio")]

    def shows(value):
        expected = [f'plainkube_proxy_connections_ratio{{unit="proxy.service"}} {value}']
        return not wait_for(lambda: ratios() != expected, 30, 0.1)

    monkeypatch.chdir(tmp_path)
    (tmp_path / "proxy").mkdir()
    (tmp_path / "haproxy.cfg").write_text(SETTINGS)
    with ExitStack() as stack:
        proxy = stack.enter_context(subprocess.Popen(["/usr/sbin/haproxy", "-f", "haproxy.cfg"]))
        stack.callback(proxy.kill)
        assert shows(0)
        for _client in range(3):
            stack.enter_context(socket.socket(socket.AF_UNIX)).connect("clients.sock")
        assert shows(0.75)
        proxy.send_signal(signal.SIGSTOP)
        assert not wait_for(ratios, 30, 0.1)
