# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a host reports about its pods while a restore holds its kubelet."""

from __future__ import annotations

import subprocess

import kubelet_stand_in
import pytest


def pod(name, *addresses):
    status = {"podIPs": [{"ip": address} for address in addresses]} if addresses else {}
    return {"metadata": {"namespace": "shop", "name": name, "uid": f"uid-{name}"}, "status": status}


@pytest.mark.parametrize(
    ("restored", "running", "reported"),
    [
        (["10.244.1.5"], ["10.244.1.9"], ["10.244.1.9"]),
        (["10.244.1.5", "fd00::5"], ["fd00::9", "10.244.1.9"], ["10.244.1.9", "fd00::9"]),
        (["fd00::5", "10.244.1.5"], ["10.244.1.9", "fd00::9"], ["fd00::9", "10.244.1.9"]),
    ],
)
def test_another_address_is_corrected_and_the_first_family_stays_first(restored, running, reported):
    assert kubelet_stand_in.correction(pod("web", *restored), running) == {
        "metadata": {"uid": "uid-web"},
        "status": {"podIP": reported[0], "podIPs": [{"ip": address} for address in reported]},
    }


def test_only_a_pod_that_runs_with_another_address_is_patched(monkeypatch):
    restored = [
        pod("same", "10.244.1.4", "fd00::4"),
        pod("gone", "10.244.1.6"),
        pod("pending"),
        pod("host-network", "192.0.2.11"),
        pod("rebooted", "10.244.1.5"),
    ]
    running = {
        "uid-same": ["fd00::4", "10.244.1.4"],
        "uid-pending": ["10.244.1.7"],
        "uid-host-network": [],
        "uid-rebooted": ["10.244.1.9"],
        "uid-newer": ["10.244.1.10"],
    }
    patched = []
    monkeypatch.setattr(
        kubelet_stand_in,
        "request",
        lambda url, path, patch=None: patched.append(path) if patch else {"items": restored},
    )
    kubelet_stand_in.report("https://127.0.0.1:7443", "node1", running)
    assert patched == [
        "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node1",
        "/api/v1/namespaces/shop/pods/rebooted/status",
    ]


def test_a_runtime_that_does_not_answer_leaves_the_addresses_unknown(monkeypatch, tmp_path, capsys):
    monkeypatch.setenv("PATH", str(tmp_path))
    assert kubelet_stand_in.running_addresses() == {}
    assert "unknown" in capsys.readouterr().out


@pytest.mark.parametrize("status", [None, {}, {"network": None}, {"network": {"ip": "", "additionalIps": None}}])
def test_a_sandbox_without_an_address_does_not_hide_the_next_one(monkeypatch, status):
    usual = {"network": {"ip": "10.244.1.9", "additionalIps": [{"ip": "fd00::9"}]}}

    def crictl(command, word):
        if command == "pods":
            return {"items": [{"id": name, "metadata": {"uid": name}} for name in ("odd", "usual")]}
        if word == "odd" and status is None:
            raise subprocess.CalledProcessError(1, "crictl")
        return {"status": usual if word == "usual" else status}

    monkeypatch.setattr(kubelet_stand_in, "crictl", crictl)
    assert {"odd": [], **kubelet_stand_in.running_addresses()} == {"odd": [], "usual": ["10.244.1.9", "fd00::9"]}


def test_a_refused_patch_does_not_hold_up_the_next_pod(monkeypatch, capsys):
    patched = []

    def request(url, path, patch=None):
        if "/refused/" in path:
            raise OSError(f"PATCH {path}: status 409")
        return patched.append(path) if patch else {"items": [pod("refused", "10.244.1.4"), pod("next", "10.244.1.5")]}

    monkeypatch.setattr(kubelet_stand_in, "request", request)
    running = {"uid-refused": ["10.244.1.8"], "uid-next": ["10.244.1.9"]}
    kubelet_stand_in.report("https://127.0.0.1:7443", "node1", running)
    assert patched[-1] == "/api/v1/namespaces/shop/pods/next/status"
    assert "pods/refused/status: status 409" in capsys.readouterr().out
