# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each playbook inside each pause of an upgrade, with each --limit: no host changes its versions."""

from __future__ import annotations

from itertools import product

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    shipped_catalogue,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle import upgrade
from ansible_collections.plainkube.cluster.plugins.module_utils._lifecycle.releases import Release
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.running_versions import Request, for_run
from simulation.frame import Simulation
from simulation.lifecycle_world import KNOWN, NEW, OLD, Upgrade

OLD_PATCH = "1.37.1"
PAUSES = ["control_plane", "soak", "finalize", "canary"]
# e has only etcd. m and n are new: a control-plane host and a worker.
NEEDED = list("abcem")
BESIDES = {name: component_versions(OLD)[name] for name in ("etcd", "containerd")}


def facts(name, release, noted=""):
    asked = {"etcd": name == "e", "control_plane": name in "abcm", "worker": name in "wn"}
    versions = {
        "kubernetes": release.control_plane or release.node,
        "etcd": BESIDES["etcd"] if name == "e" else "",
        "containerd": BESIDES["containerd"] if release.node else "",
    }
    return {
        "asked": asked,
        "versions": versions,
        "kubernetes_version": release.node,
        "emulated_version": release.emulated,
        "_patch_upgrade": noted if release.control_plane else "",
    }


def after(stage):
    Simulation(world := Upgrade()).whole(stage)
    return {**world.releases(), **dict.fromkeys("emn", Release())}


def choice(releases, limit, request, noted=""):
    """Preflight reads the versions of the hosts in the limit, and of those that the cluster needs."""
    hosts = {name: facts(name, releases[name], noted) for name in {*limit, *NEEDED}}
    return for_run(request, hosts, NEEDED, shipped_catalogue())


def is_kept(found, releases, limit):
    return all(
        found.held[name].node == releases[name].node
        and releases[name] in (found.held[name], Release(node=releases[name].node))
        for name in limit
        if releases[name].node
    )


@pytest.mark.parametrize("stage", PAUSES)
def test_a_pause_is_held(stage):
    releases = after(stage)
    serving = min(release.serves for release in releases.values() if release.control_plane)
    for limit, version, keep in product(["abcwemn", *"awemn"], [NEW, OLD, ""], [False, True]):
        found = choice(releases, limit, Request(version, {"etcd": component_versions(NEW)["etcd"]}, keep))
        assert (found.faults, found.versions["etcd"], "is not finished" in found.newer) == ((), BESIDES["etcd"], True)
        assert is_kept(found, releases, limit)
        # New hosts leave the way back open, and get no kubelet that is newer than the API.
        assert all(found.held[name].node.startswith(serving) for name in "mn" if name in limit)
        assert found.held["m"].serves == serving


def test_a_patch_upgrade_is_held_only_if_its_playbook_has_begun_it():
    releases = {name: Release(NEW, "", OLD_PATCH) for name in "abc"}
    releases |= {"w": Release(node=OLD_PATCH), **dict.fromkeys("emn", Release())}
    for limit, version in product(["abcw", "w"], [NEW, OLD_PATCH, ""]):
        assert is_kept(choice(releases, limit, Request(version, {}), noted=NEW), releases, limit)
    assert choice(releases, "abcw", Request(NEW, {})).held == {}


def test_a_procedure_keeps_the_versions_that_site_would_change():
    releases = after("nodes")
    assert choice(releases, "abcwe", Request(NEW, {})).versions["etcd"] != BESIDES["etcd"]
    found = choice(releases, "abcwe", Request(NEW, {}, keep=True))
    assert (found.versions["etcd"], found.newer) == (BESIDES["etcd"], "")


def plan(stage, request, snapshot=""):
    hosts = {name: upgrade.NodeRelease(release) for name, release in after(stage).items()}
    return upgrade.plan(request, hosts, KNOWN, snapshot)


@pytest.mark.parametrize(
    ("stage", "count"), [("snapshot", 0), ("soak", 2), ("finalize", 4), ("canary", 5), ("nodes", 0)]
)
def test_a_resumed_upgrade_knows_its_finished_stages(stage, count):
    assert plan(stage, upgrade.Request(NEW)).done == list(upgrade.STAGES)[:count]


def test_a_finished_upgrade_cannot_go_back():
    (refusal,) = plan("nodes", upgrade.Request(roll_back=True, replaced=OLD), "before.db").refusals
    assert "cannot go back" in refusal and "before.db" in refusal
    # The way back, once more.
    assert plan("snapshot", upgrade.Request(roll_back=True, replaced=NEW), "before.db").refusals == []
