# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two edge hosts share the addresses of a small cluster with every option. The tests run in order."""

from __future__ import annotations

import time
from collections import defaultdict

import limits
import pytest
import sick
from all_options import OFF, shows_demo
from ansible_collections.plainkube.cluster.plugins.module_utils._components.states import optional
from drift import is_repaired
from faults_lab import wait_for
from life import (
    PAGES,
    hosts,
    pages_answer,
    served,
)
from life_steps import OBJECTS, off_equals_never_on, outlives_its_cas
from procedures import LIBRARY_IN_USE, NEW_LIBRARY, only_offered, said

INVENTORY = "faults-options"
SHARED, OF_POOL = PAGES[INVENTORY]
EDGES, WORKERS = ["edge-1", "edge-2"], ["worker-1"]


@pytest.fixture(scope="module")
def lab(request):
    yield from hosts(request, INVENTORY)


def holders(lab):
    found = lab.each(EDGES, "ip -o address")
    return [host for host in EDGES for address in (SHARED, OF_POOL) if f"{address}/" in found[host]]


def test_both_edge_hosts_are_maintained(lab):
    lab.each(EDGES, NEW_LIBRARY)
    with only_offered(lab, "edge-2"), served(lab, "maintenance", moves=4):
        # A container cannot reboot.
        said(lab.converge("--limit=edge", "-e", "maintain_reboot=never", playbook="playbooks/maintain_hosts.yml"))
    assert {*lab.each(EDGES, LIBRARY_IN_USE).values()} == {"libssl.so.3\n"}


def test_the_last_working_edge_host_is_not_maintained(lab):
    lab.ssh("edge-2", "systemctl stop plainkube-edge-address")
    run = lab.site("--check", "--limit=edge-1", "-e", "maintain_reboot=always", playbook="playbooks/maintain_hosts.yml")
    lab.ssh("edge-2", "systemctl start plainkube-edge-address")
    assert (run.code != 0, "Without edge-1, no edge host would answer" in said(run)) == (True, True)


@pytest.mark.parametrize("fault", [sick.stopped, sick.frozen])
@pytest.mark.parametrize("unit", ["plainkube-edge", "plainkube-load-balancer"])
def test_a_sick_proxy_of_an_edge_host_moves_its_addresses(lab, unit, fault):
    wait_for("the first host", lambda: holders(lab) == ["edge-1"] * 2, 30)
    with fault(lab, "edge-1", unit):
        began = time.monotonic()
        wait_for("the other host", lambda: holders(lab) == ["edge-2"] * 2, limits.SICK_EDGE_PROXY)
        print(f"moved after {time.monotonic() - began:.0f} s")
        assert (shows_demo(SHARED), shows_demo(OF_POOL)) == (True, True)


def test_no_other_listener_answers_for_a_sick_pool(lab):
    with sick.stopped(lab, "edge-1", "plainkube-load-balancer"), sick.stopped(lab, "edge-2", "plainkube-load-balancer"):
        time.sleep(10)
        assert (shows_demo(SHARED), shows_demo(OF_POOL), len(holders(lab))) == (True, False, 2)
    wait_for("the first host", lambda: holders(lab) == ["edge-1"] * 2, 30)
    pages_answer(lab)


def test_the_drift_of_an_edge_host_is_found_and_repaired(lab, tmp_path, monkeypatch):
    is_repaired(lab, defaultdict(lambda: None, edge="edge-2", and_edge="edge-2"), tmp_path, monkeypatch)
    pages_answer(lab)


def test_cas_that_expire_are_renewed_and_the_pages_stay(lab):
    outlives_its_cas(lab)


def test_the_edge_host_with_the_addresses_is_removed_and_joins_again(lab):
    assert holders(lab) == ["edge-1"] * 2
    with served(lab, "removal", moves=2):
        leaving = {"host": "edge-1", "confirm": INVENTORY}
        said(lab.converge(extra=leaving, playbook="playbooks/remove_node.yml"))
    assert holders(lab) == ["edge-2"] * 2
    with served(lab, "joining", moves=2):
        said(lab.converge())


def test_what_is_still_needed_runs_on_behind_open_ports_and_the_other_ports_close(lab):
    # As release 1.0.0 has left it.
    lab.each(EDGES, f"rm {optional()['keepalived']['kept_without']}")
    off = {**OFF, "plainkube_firewall": True}
    run = lab.converge(extra=off)
    for name in ("keepalived", "local-storage", "node-dns"):
        assert f"{name} is turned off" in said(run)
    rules = lab.each([*EDGES, *WORKERS], "nft list chain inet plainkube_firewall allowed")
    assert all("udp dport 53 " in rules[host] for host in WORKERS)
    assert all("VRRP" in rules[host] and "21000" not in rules[host] for host in EDGES)
    assert "".join(lab.each(EDGES, "ip address").values()).count(f"{SHARED}/") == 1
    assert "local-path-provisioner" in lab.ssh("control-1", OBJECTS)
    explained = said(lab.converge(extra=off, playbook="playbooks/explain_host.yml"))
    assert "turned off, but kept for" in explained
    assert "nothing listens on" not in explained


def test_on_and_then_off_equals_never_on_but_for_the_data(lab):
    off_equals_never_on(lab)
