# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster with no version in its inventory, after a collection update changes the default."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.running_versions import Choice, choose

# The newest release of this collection: the previous patch releases are still there, older ones are not.
CATALOGUE: dict[str, Any] = {
    "artifacts": [{"names": ["kube-apiserver"], "versions": ["1.38.0", "1.37.9", "1.37.10", "1.37.3"]}],
    "compatibility": {
        "1.38": {"etcd": ["3.7.5"], "containerd": ["2.4.0"], "runc": ["1.5.0"]},
        "1.37": {"etcd": ["3.7.5", "3.6.14"], "containerd": ["2.3.9", "2.3.7"], "runc": ["1.5.0"]},
    },
}
NEW = {"kubernetes": "", "etcd": "", "containerd": ""}
RUNS = {"kubernetes": "1.37.3", "etcd": "3.6.14", "containerd": "2.3.7"}
ALL = {"etcd": True, "control_plane": True, "worker": True}
WORKER = {"etcd": False, "control_plane": False, "worker": True}
EDGE = {"etcd": False, "control_plane": False, "worker": False}


def host(versions: dict[str, str], roles: dict[str, bool] | None = None, **others: str) -> dict[str, Any]:
    return {"asked": roles or ALL, "versions": {**versions, **others}}


def chosen(*hosts: dict[str, Any], left_out: tuple[str, ...] = (), **overrides: str) -> Choice:
    return choose(hosts, left_out, overrides, CATALOGUE)


def test_a_new_cluster_gets_the_newest_versions() -> None:
    newest = {"kubernetes": "1.38.0", "etcd": "3.7.5", "containerd": "2.4.0", "runc": "1.5.0"}
    assert chosen(host(NEW), host(NEW), host(NEW, WORKER)) == Choice(newest)
    assert chosen(host(NEW), etcd="3.6.14").versions["kubernetes"] == "1.37.9"


def test_a_running_cluster_keeps_its_versions_and_is_told_about_newer_ones() -> None:
    choice = chosen(host(RUNS), host(RUNS), host(RUNS, WORKER, etcd=""))
    assert choice.versions == {**RUNS, "runc": "1.5.0"}
    assert choice.newer == (
        "There are newer versions: Kubernetes 1.37.9 (running: 1.37.3), etcd 3.7.5 (running: 3.6.14), "
        "containerd 2.3.9 (running: 2.3.7). To install them, run site.yml with -e plainkube_kubernetes_version=1.37.9."
    )


def test_without_newer_versions_nothing_is_said() -> None:
    newest = {"kubernetes": "1.37.9", "etcd": "3.7.5", "containerd": "2.3.9"}
    assert chosen(host(newest)) == Choice({**newest, "runc": "1.5.0"})
    # A patch release that the user has added is newer than the default.
    assert chosen(host(newest, kubernetes="1.37.10")).newer == ""
    # No newer version is suggested if the inventory pins one.
    assert chosen(host(RUNS, kubernetes="1.37.9"), etcd="3.6.14", containerd="2.3.7").newer == ""


def test_a_version_in_the_inventory_takes_precedence_over_the_running_one() -> None:
    assert chosen(host(RUNS), containerd="2.3.9").versions == {**RUNS, "containerd": "2.3.9", "runc": "1.5.0"}


@pytest.mark.parametrize(
    "hosts",
    [
        # A new worker and a new control-plane host.
        [host(RUNS), host(NEW, WORKER), host(NEW)],
        # A worker that was down during the last upgrade, and one that reports a version that is too new.
        [host(RUNS), host(RUNS, WORKER, kubernetes="1.37.0"), host(RUNS, WORKER, kubernetes="1.38.0")],
        # An interrupted upgrade continues.
        [host(RUNS, kubernetes="1.37.0"), host(RUNS), host(RUNS, kubernetes="1.37.0")],
        # The whole control plane was lost.
        [host(NEW, etcd="3.6.14"), host(RUNS, WORKER, etcd="")],
        # A symlink was replaced manually on one host.
        [host(RUNS), host(RUNS, kubernetes="unknown")],
    ],
)
def test_all_hosts_get_what_the_cluster_runs(hosts: list[dict[str, Any]]) -> None:
    assert chosen(*hosts).versions == {**RUNS, "runc": "1.5.0"}


def test_ten_is_newer_than_nine() -> None:
    hosts = [host(RUNS, kubernetes=version) for version in ("1.37.9", "1.37.10", "1.37.3")]
    assert chosen(*hosts).versions["kubernetes"] == "1.37.10"


def test_an_unknown_version_is_never_guessed() -> None:
    (fault,) = chosen(host(NEW, WORKER), left_out=("a", "b")).faults
    assert fault.startswith("Cannot tell which version of Kubernetes and containerd the cluster runs")
    assert "leaves out a, b. Run it without --limit, or set plainkube_kubernetes_version." in fault
    (fault,) = chosen(host(RUNS, etcd="unknown")).faults
    assert "which version of etcd the cluster runs" in fault and "/usr/local/bin" in fault
    # Any installed host can report the version, and an edge host does not need it.
    assert chosen(host(RUNS, WORKER), left_out=("a",)).versions["kubernetes"] == "1.37.3"
    assert chosen(host(NEW, EDGE), left_out=("a",)).faults == ()


@pytest.mark.parametrize(
    ("changes", "said"),
    [
        (
            {"kubernetes": "1.37.0"},
            ["runs Kubernetes 1.37.0", "Set plainkube_kubernetes_version: 1.37.9 to upgrade", "keep 1.37.0 by adding"],
        ),
        ({"kubernetes": "1.37.11"}, ["Bring back the file", "set plainkube_kubernetes_version: 1.37.11"]),
        (
            {"kubernetes": "1.35.8"},
            ["runs Kubernetes 1.35.8", "a release of the collection that supports Kubernetes 1.35"],
        ),
        (
            {"containerd": "2.3.1"},
            ["runs containerd 2.3.1", "Set plainkube_versions: {containerd: 2.3.9} to upgrade, or keep 2.3.1"],
        ),
        ({"etcd": "3.5.16"}, ["runs etcd 3.5.16", "Set plainkube_versions: {etcd: 3.7.5} to upgrade."]),
    ],
)
def test_a_version_that_the_catalogue_no_longer_has_is_refused(changes: dict[str, str], said: list[str]) -> None:
    (fault,) = chosen(host({**RUNS, **changes})).faults
    for words in said:
        assert words in fault


def test_the_inventory_must_fit_the_running_version() -> None:
    (fault,) = chosen(host(RUNS), containerd="2.4.0").faults
    assert fault.startswith("containerd 2.4.0 is not compatible with Kubernetes 1.37.3")
