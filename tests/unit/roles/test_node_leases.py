# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which nodes the control plane keeps ready while their kubelets wait for new certificates."""

from __future__ import annotations

import socket

import node_leases
import pytest

OLD, NEW = "2026-01-01T00:00:00.123456Z", "2026-01-02T00:00:00.654321Z"


@pytest.fixture
def leases(monkeypatch):
    """The Leases of an API that has two running kubelets, a lost node, and a node without a status."""
    times = dict.fromkeys(("first", "second", "lost", "new"), OLD)

    def node(name, kubelet):
        address, port = kubelet.getsockname()
        addresses = [{"type": "Hostname", "address": name}, {"type": "InternalIP", "address": address}]
        status = {"addresses": addresses, "daemonEndpoints": {"kubeletEndpoint": {"Port": port}}}
        return {"metadata": {"name": name}, "status": status}

    def request(url, path, patch=None):
        if patch:
            times[path.rpartition("/")[2]] = patch["spec"]["renewTime"]
        if path != node_leases.LEASES:
            return {"items": nodes}
        return {"items": [{"metadata": {"name": name}, "spec": {"renewTime": last}} for name, last in times.items()]}

    with socket.create_server(("127.0.0.1", 0)) as running, socket.socket() as stopped:
        stopped.bind(("127.0.0.1", 0))
        nodes = [node("first", running), node("second", running), node("lost", stopped)]
        nodes.append({"metadata": {"name": "new"}, "status": {}})
        monkeypatch.setattr(node_leases, "request", request)
        yield times


def test_a_lease_is_renewed_until_its_kubelet_does_that_and_never_for_a_lost_node(leases):
    seen = {}
    assert [node_leases.renew("", seen) for _round in range(2)] == [["first", "second"]] * 2
    leases["first"] = NEW
    assert node_leases.renew("", seen) == ["second"]
    assert {name for name, last in leases.items() if last in (OLD, NEW)} == {"first", "lost", "new"}


def test_a_refused_patch_does_not_hold_up_the_next_node(leases, monkeypatch, capsys):
    working = node_leases.request

    def request(url, path, patch=None):
        if path.endswith("/first"):
            raise OSError("status 409")
        return working(url, path, patch)

    monkeypatch.setattr(node_leases, "request", request)
    assert node_leases.renew("", {}) == ["first", "second"]
    assert (leases["first"], leases["second"][-8:]) == (OLD, node_leases.WHOLE)
    assert capsys.readouterr().out == "The Lease of first is not renewed: status 409\n"


def test_the_program_outlasts_an_api_that_is_down_and_ends_with_the_last_kubelet(leases, monkeypatch, capsys):
    working = node_leases.request

    def down(*_arguments):
        raise ConnectionRefusedError("refused")

    pauses = [
        lambda: monkeypatch.setattr(node_leases, "request", working),
        lambda: leases.update(first=NEW),
        lambda: leases.update(second=NEW),
    ]
    monkeypatch.setattr(node_leases, "request", down)
    monkeypatch.setattr(node_leases.time, "sleep", lambda _seconds: pauses.pop(0)())
    node_leases.main("")
    assert (pauses, capsys.readouterr().out) == ([], "The Leases are not renewed: refused\n")
