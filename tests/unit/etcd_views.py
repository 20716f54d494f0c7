# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Builders for views of an etcd cluster and its members, for tests of the decisions based on them."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._etcd.cluster import Hash, Member, Seen, Status, View


def seen(
    number: int,
    *,
    healthy: bool = True,
    learner: bool = False,
    answers: bool = True,
    started: bool = True,
    **status: Any,
) -> Seen:
    """Return the member with this number. By default, all members are in sync and the first is the leader.

    started: false for a member that was added but has never run, and so has no name or client URL.
    """
    answers = answers and started
    said = Status(
        **{
            "member_id": number,
            "cluster_id": 7,
            "version": "3.7.3",
            "leader_id": 1,
            "raft_term": 2,
            "raft_index": 100,
            "applied_index": 100,
            "revision": 50,
            "db_size": 1000,
            "db_size_in_use": 600,
            "learner": learner,
            "alarms": (),
            **status,
        }
    )
    name, clients = (f"m{number}", (f"http://c{number}",)) if started else ("", ())
    return Seen(
        f"http://c{number}",
        Member(number, name, (f"http://p{number}",), clients, learner),
        said if answers else None,
        healthy and answers,
        "" if healthy and answers else "down",
        Hash(99, 50, 10) if answers and not learner else None,
    )


def cluster(total: int, down: int = 0, learners: int = 0) -> View:
    """Return a cluster whose last `down` voting members are down."""
    voters = [seen(number, answers=number <= total - down) for number in range(1, total + 1)]
    return View((*voters, *(seen(total + 1 + number, learner=True) for number in range(learners))))


def changed(view: View, number: int, **what: Any) -> View:
    """Return the view with one member's status changed."""
    members = [
        replace(one, status=replace(one.status, **what)) if one.id == number and one.status else one
        for one in view.members
    ]
    return replace(view, members=tuple(members))
