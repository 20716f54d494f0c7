# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A member without data bootstraps a new cluster only if no cluster can exist yet."""

from __future__ import annotations

import json
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import EtcdError
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import Member
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_members.first_start import (
    Evidence,
    MustNotStart,
    Start,
    decide,
    has_started,
    parse_peer_list,
)

PEERS = {name: f"https://{name}:2380" for name in ("alpha", "beta", "gamma")}
ALL = "alpha=https://alpha:2380,beta=https://beta:2380,gamma=https://gamma:2380"


def member(name: str, started: bool = True, **more: Any) -> Member:
    number = list(PEERS).index(name) + 1
    return Member(**{
        "id": number,
        "name": name,
        "peer_urls": (PEERS[name],),
        "client_urls": (f"https://{name}:2379",) if started else (),
        **more,
    })  # fmt: skip


WORKED = tuple(member(name) for name in PEERS)
# In a cluster that never had a quorum, members know only each other's names.
FOUNDING = tuple(member(name, started=False) for name in PEERS)
# A cluster that has added beta and is waiting for it to join.
WAITING = (member("alpha"), Member(9, "", (PEERS["beta"],), learner=True), member("gamma"))


def evidence(**what: Any) -> Evidence:
    return Evidence("lab", "beta", PEERS, **what)


@pytest.mark.parametrize(
    ("what", "start"),
    [
        ({}, Start("new", ALL)),
        # A run was killed after the first member had started.
        ({"with_data": ["alpha"], "lists": {"alpha": FOUNDING}}, Start("new", ALL)),
        ({"with_data": ["alpha", "gamma"], "lists": {"alpha": WAITING, "gamma": WAITING}}, Start("existing", ALL)),
        # One response from a member that expects it to join is enough.
        ({"unseen": ["alpha", "gamma"], "lists": {"gamma": WAITING}, "started": True}, Start("existing", ALL)),
    ],
)
def test_a_member_that_never_had_data_starts(what: dict[str, Any], start: Start) -> None:
    assert decide(evidence(**what)) == start


@pytest.mark.parametrize(
    ("what", "words", "final"),
    [
        # Two of three have lost their data, and the third is being restarted.
        ({"with_data": ["alpha"]}, "Start etcd on alpha (systemctl start etcd)", False),
        ({"with_data": ["alpha", "gamma"], "lists": {"alpha": FOUNDING}}, "gamma has data, but", False),
        # It is up again, without a quorum.
        (
            {"with_data": ["alpha"], "lists": {"alpha": WORKED}},
            "plainkube.cluster.restore_etcd -e confirm=lab -e etcd_restore_from_member=alpha",
            False,
        ),
        (
            {"with_data": ["alpha", "gamma"], "lists": {"alpha": WORKED, "gamma": WORKED}, "quorum": True},
            "plainkube.cluster.replace_etcd_member -e confirm=lab -e member=beta",
            True,
        ),
        ({"lists": {"alpha": (WORKED[0], WORKED[2])}}, "beta is not in etcd's member list. Add it: ansible", True),
        ({"unseen": ["alpha", "gamma"]}, "did not check alpha, gamma. Run it again without --limit", True),
        ({"unseen": ["alpha", "gamma"], "lists": {"alpha": FOUNDING}}, "did not check gamma. Run", True),
        # The only member, or all of them: the disk is not mounted.
        ({"started": True}, "plainkube.cluster.restore_etcd -e confirm=lab -e etcd_restore_from=repository", True),
        ({"started": True, "lists": {"alpha": FOUNDING}}, "has run before", True),
        ({"lists": {"alpha": WORKED, "gamma": WAITING}}, "alpha, gamma have different etcd member lists", False),
        ({"lists": {"alpha": WAITING, "gamma": (WORKED[0], WORKED[2])}}, "have different etcd member lists", False),
    ],
)
def test_a_member_that_may_have_had_data_does_not_start(what: dict[str, Any], words: str, final: bool) -> None:
    with pytest.raises(MustNotStart) as error:
        decide(evidence(**what))
    assert words in str(error.value)
    assert error.value.final is final


def test_a_member_is_known_by_its_address_first() -> None:
    # The old entry with this name belongs to a host with a different address.
    moved = (member("beta", peer_urls=("https://old:2380",)), *WAITING)
    assert decide(evidence(lists={"alpha": moved})).state == "existing"
    with pytest.raises(MustNotStart, match="has lost its data"):
        decide(evidence(lists={"alpha": moved[:1]}))


def test_what_etcd_tells_its_peers_is_read() -> None:
    said = [{"id": 6729014986656809047, "peerURLs": ["https://beta:2380"], "name": "beta", "clientURLs": ["https://b"]}]
    assert parse_peer_list(json.dumps(said).encode()) == (
        Member(6729014986656809047, "beta", ("https://beta:2380",), ("https://b",)),
    )
    for nonsense in (b"404 page not found", b'{"members": 1}', b'[{"name": "beta"}]'):
        with pytest.raises(EtcdError, match="not a member list"):
            parse_peer_list(nonsense)


@pytest.mark.parametrize(
    ("text", "started"),
    [
        ("ETCD_INITIAL_CLUSTER=beta=https://beta:2380\nETCD_INITIAL_CLUSTER_STATE=existing\n", True),
        (f"ETCD_INITIAL_CLUSTER={ALL}\nETCD_INITIAL_CLUSTER_STATE=existing\n", False),
        ("ETCD_INITIAL_CLUSTER=beta=https://beta:2380\nETCD_INITIAL_CLUSTER_STATE=new\n", False),
        ("# ETCD_INITIAL_CLUSTER_STATE=existing\n\n", False),
        # A partial file must not be mistaken for that of a new member.
        ("ETCD_INITIAL_CLUSTER_STATE=existing\n", True),
    ],
)
def test_the_file_tells_whether_the_member_has_run(text: str, started: bool) -> None:
    assert has_started(text) is started
