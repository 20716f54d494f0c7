# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Hosts report which cluster they belong to, and etcd reports its members."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.reset_permission import (
    HostToReset,
    announcement,
    host_to_reset,
    how_to_confirm,
    identity_faults,
    owner_fault,
    quorum_fault,
    removal_fault,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import StateDirectory
from rotating_state import State, host_with

NOW = datetime.now(UTC)
ETCD = {"n1": "192.0.2.1", "n2": "192.0.2.2", "n3": "192.0.2.3"}


def authority(cluster: str) -> str:
    made = x509.make_authority("etcd", f"{cluster} etcd", timedelta(days=1), 0, None, NOW)
    return x509.certificate_pem([made.certificate])


OWN = authority("lab")


def host(
    name: str, pem: str = OWN, data: str = "/var/lib/etcd", silent: str = "", runs: str = "", **healthy: bool
) -> HostToReset:
    """Return a host and its facts. healthy: the health of each etcd member; a trailing _ marks a learner.

    runs: the name of the host's own member.
    """
    members = [
        {
            "name": member.strip("_"),
            "peer_urls": [f"https://{ETCD.get(member, '192.0.2.9')}:2380"],
            "learner": member.endswith("_"),
            "healthy": good,
        }
        for member, good in healthy.items()
    ]
    identity: dict[str, Any] = {"authorities": {"etcd": pem}} if pem else {}
    facts = {"etcd_name": runs, "etcd_data": data, "members": members, "silent": silent}
    return host_to_reset(name, {"identity": identity, **facts})


@pytest.fixture
def state(tmp_path: Path) -> StateDirectory:
    (tmp_path / "pki").mkdir()
    (tmp_path / "pki/etcd.crt").write_text(OWN)
    (tmp_path / "cluster-name").write_text("lab\n")
    return StateDirectory(str(tmp_path))


def test_hosts_of_this_cluster_and_of_none_may_go(state: StateDirectory) -> None:
    assert identity_faults(state, "lab", [host("n1"), host("n2", "", data="")]) == []
    assert owner_fault(state, "lab") == ""


def test_another_cluster_is_refused_even_if_somebody_vouches_for_it(state: StateDirectory) -> None:
    hosts = [host("n1"), host("n2", authority("production")), host("n3", authority("production"))]
    (fault,) = identity_faults(state, "lab", hosts, unverified=["n2", "n3"])
    assert fault.startswith("n2, n3: part of the cluster 'production', not of 'lab'.")
    assert "belongs to the cluster 'lab', not to 'production'" in owner_fault(state, "production")


@pytest.mark.parametrize(
    ("asked", "words"),
    [
        (host("n1", authority("lab")), "but not of the one whose CAs are in"),
        (host("n1", ""), "cannot tell which cluster the data in /var/lib/etcd belongs to"),
    ],
)
def test_what_nobody_can_tell_is_refused_until_the_host_is_named(
    state: StateDirectory, asked: HostToReset, words: str
) -> None:
    (fault,) = identity_faults(state, "lab", [asked, host("n2")])
    assert words in fault
    assert """-e '{"reset_unverified_hosts": ["n1"]}'""" in fault
    assert identity_faults(state, "lab", [asked, host("n2")], unverified=["n1"]) == []


def test_a_wrong_address_does_not_remove_another_host(state: StateDirectory) -> None:
    """The quorum check would assume that n1 is removed, but the host being reset is really n2."""
    wrong = host("n1", runs="n2", n1=False, n2=True, n3=True)
    (fault,) = identity_faults(state, "lab", [wrong])
    assert fault.startswith("n1: ansible_host leads to n2, another host of this cluster: correct the inventory. ")
    assert identity_faults(state, "lab", [wrong], unverified=["n1"]) == []
    assert identity_faults(state, "lab", [host("n1", runs="n1")]) == []

    leaf = Leaf("kubelet", "", "", "etcd", "system:node:w2", usages=("client",), lifetime=timedelta(hours=1))
    issuer = x509.make_authority("etcd", "lab etcd", timedelta(days=1), 0, None, NOW)
    kubelet = x509.issue_leaf(leaf, x509.new_key().public_key(), issuer, "w2", NOW)
    worker = replace(host("w1", data=""), host=replace(host("w1").host, kubelet=kubelet))
    (fault,) = identity_faults(state, "lab", [worker])
    assert fault.startswith("w1: ansible_host leads to w2")


def test_a_state_folder_is_not_removed_with_what_else_is_in_it(state: StateDirectory, tmp_path: Path) -> None:
    """The user has set plainkube_state_dir to the inventory folder."""
    for name in ("admin.conf", "sealed-state", "sealed-state.plainkube-new"):
        (state.path / name).touch()
    # A restore was killed.
    (state.path / "etcd-restore").mkdir()
    assert removal_fault(state) == removal_fault(StateDirectory(str(tmp_path / "none"))) == ""
    (state.path / "hosts.yml").touch()
    assert f"would remove {state.path} with hosts.yml, which does not belong" in removal_fault(state)


def test_without_a_state_folder_the_name_is_not_enough(tmp_path: Path) -> None:
    (fault,) = identity_faults(StateDirectory(str(tmp_path / "none")), "lab", [host("n1"), host("n2")])
    assert fault.startswith("n1, n2: part of a cluster named 'lab', but")
    assert "has no CA to verify that it is the same one" in fault


@pytest.mark.parametrize(
    ("hosts", "words"),
    [
        ([host("n1", n1=True, n2=True, n3=True)], ""),
        (
            [host("n1", n1=True, n2=False, n3=True)],
            "Without n1, only 1 of etcd's 3 members would be healthy, and its quorum is 2",
        ),
        ([host("n1", n1=True, n2=False, n3=True)], "would stop working. Repair n2 first. To remove the whole"),
        ([host("n1", n1=False, n2=True, n3=True)], ""),
        # Either its certificates or its data show that a host is still a member.
        ([host("n1", data="", n1=True, n2=False, n3=True)], "Without n1, only 1 of"),
        ([host("n1", "", n1=True, n2=False, n3=True)], "Without n1, only 1 of"),
        (
            [host("n1", n1=True, n2=True, n3=True), host("n2", n1=True, n2=True, n3=True)],
            "Without n1, n2, only 1 of etcd's",
        ),
        # The whole cluster, as etcd knows it.
        ([host(name, n1=True, n2=False, n3=False) for name in ETCD], ""),
        # The inventory has lost two members that etcd still has.
        (
            [host(name, n1=True, n2=True, n3=True, n4=True, n5=True) for name in ETCD],
            "Without n1, n2, n3, only 2 of etcd's 5",
        ),
        # An already removed member, and a learner: neither has a vote.
        ([host("n1", n2=True, n3=False)], ""),
        ([host("n1", n1_=True, n2=True)], ""),
        # A partitioned member sees no healthy members. The member that sees more is trusted.
        (
            [host("n1", n1=False, n2=False, n3=False), host("n2", n1=True, n2=True, n3=True)],
            "Without n1, n2, only 1 of",
        ),
        # A host that was already reset no longer affects the quorum.
        ([host("n1", "", data="", silent="no certificate")], ""),
        ([host("w1", "", data="")], ""),
        ([host("n1", silent="timed out")], "so it is unknown whether n2, n3 would keep a quorum without n1: timed out"),
        ([host(name, silent="timed out") for name in ETCD], ""),
    ],
)
def test_the_members_that_stay_keep_their_quorum(hosts: list[HostToReset], words: str) -> None:
    fault = quorum_fault(ETCD, hosts)
    assert words in fault
    assert bool(fault) == bool(words)
    assert quorum_fault(ETCD, hosts, unverified=list(ETCD)) == ""


def test_a_member_under_another_name_is_known_by_its_address() -> None:
    leaving = host("n1", n1=True, n2=False, n3=True)
    renamed = [{**member, "name": f"old-{member['name']}"} for member in leaving.members]
    assert "Without n1, only 1 of" in quorum_fault(ETCD, [replace(leaving, members=renamed)])


def test_a_job_is_told_about_its_survey_and_the_sealed_state() -> None:
    folder = StateDirectory(str(Path.home() / ".plainkube/shop"))
    in_job, in_shell = (
        announcement("shop", ["n1"], folder, False, job) + how_to_confirm("shop", "shp", job) for job in (True, False)
    )
    assert "sealed state with the keys of all CAs is kept" in in_job
    assert in_job.endswith("in the survey: shop (not shp)")
    for words in (f"{folder.path} with the keys of all CAs is kept", "--check", "-e confirm=shop (not shp)"):
        assert words in in_shell
        assert words not in in_job
    assert "/srv/state with" in announcement("shop", ["n1"], StateDirectory("/srv/state"), False, True)


def test_hosts_are_recognised_in_every_pause_of_a_rotation(tmp_path: Path) -> None:
    state, other = State(tmp_path / "own").converge(), State(tmp_path / "other").converge()
    state.begin()
    for stages in ([], ["issue"], ["drop"]):
        state.through(*stages)
        assert identity_faults(state.folder, "lab", [HostToReset(host_with(state.on_a_host()))]) == []
        assert identity_faults(state.folder, "lab", [HostToReset(host_with(other.on_a_host()))]) != []
