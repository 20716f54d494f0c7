# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Health checks of etcd. They cover all members in etcd's own list; endpoints only say where to connect."""

from __future__ import annotations

import time
from collections.abc import Sequence
from typing import TYPE_CHECKING
from urllib.parse import urlsplit

from .results import Definition, Result, attempt_seconds

if TYPE_CHECKING:
    from .._etcd.client import Connection
    from .._etcd.cluster import View

ETCD_EXPECTATIONS = ("all", "others_safe")
LOOPBACK = "127.0.0.1"
ADD_MEMBER = "add it with plainkube.cluster.replace_etcd_member"


def connection_of(definition: Definition) -> Connection:
    """Return a connection with the endpoints and TLS files of a definition."""
    from .._etcd.client import Connection

    endpoints = definition.get("endpoints") or [definition["endpoint"]]
    return Connection(
        tuple(str(endpoint).rstrip("/") for endpoint in endpoints),
        ca_cert=definition.get("ca"),
        client_cert=definition.get("certificate"),
        client_key=definition.get("key"),
        timeout=attempt_seconds(definition),
    )


def attempt_etcd_members(definition: Definition) -> Result:
    """Check that all members are healthy, or with others_safe, that the member at `own` can restart safely.

    A member is healthy if it has a leader and can commit.
    """
    from .._base.errors import EtcdError
    from .._etcd.cluster_io import survey
    from .._etcd_members.addresses import stale_peer_urls

    connection = connection_of(definition)
    own = str(definition.get("own") or "").rstrip("/")
    others_safe = definition.get("expect_healthy") == "others_safe"
    expected = f"etcd stays available while {own} restarts" if others_safe else "all etcd members are healthy"
    try:
        view = survey(connection, hashes=others_safe)
    except EtcdError as error:
        return Result(False, str(error), expected)
    fault, advice = (
        judge_restart(view, own, connection.endpoints) if others_safe else judge_all(view, connection.endpoints)
    )
    members = "; ".join(f"{seen.title} {'healthy' if seen.healthy else seen.health_reason}" for seen in view.members)
    warnings = () if others_safe else tuple(stale_peer_urls(view, connection.endpoints))
    return Result(not fault, f"{fault} ({members})" if fault else members, expected, advice=advice, warnings=warnings)


def judge_restart(view: View, own: str, endpoints: Sequence[str]) -> tuple[str, str]:
    """Return why the member at `own` must not restart now, and what to do. Both are empty if it can.

    endpoints: those of the members in the inventory.
    """
    from .._etcd_members.addresses import has_host
    from .._etcd_members.quorum import restart_refusal

    # After a change of its address, a member has its old endpoint until this restart.
    alone = len(view.members) == 1 and urlsplit(view.members[0].endpoint).hostname == LOOPBACK
    moved = [seen for seen in view.members if alone or has_host(seen, own)]
    seen = next((seen for seen in view.members if seen.endpoint == own), moved[0] if len(moved) == 1 else None)
    if seen is None:
        return f"etcd's member list has no member at {own}", ADD_MEMBER
    gone, advice = judge_gone(view, [*endpoints, seen.endpoint])
    return restart_refusal(view, seen) or gone, advice


def judge_all(view: View, endpoints: Sequence[str]) -> tuple[str, str]:
    """Return which members are not healthy, and what to do. Both are empty if all are healthy."""
    if (found := judge_split(view) or judge_damage(view)) is not None:
        return found
    gone, advice = judge_gone(view, endpoints)
    missing = [endpoint for endpoint in endpoints if endpoint not in {seen.endpoint for seen in view.members}]
    ill = [seen.title for seen in view.members if not seen.healthy]
    if missing:
        return f"etcd's member list has no member at {', '.join(missing)}", advice or ADD_MEMBER
    return gone or (f"{', '.join(ill)} is not healthy" if ill else ""), advice


def judge_split(view: View) -> tuple[str, str] | None:
    """Return which hosts run which of several clusters, and what to do. None if there is one cluster."""
    from .._etcd_members.split import two_clusters

    answered = [seen for seen in (*view.members, *view.strangers) if seen.status]
    names = {member.id: member.name for seen in answered for member in seen.known or ()}
    return two_clusters(
        {
            names.get(seen.id, seen.endpoint): (seen.status.cluster_id, seen.status.revision)
            for seen in answered
            if seen.status
        }
    )


def judge_damage(view: View) -> tuple[str, str] | None:
    """Return whose data is damaged, and what to do. None if nothing shows that."""
    from .._etcd.cluster import damaged
    from .._etcd_members.split import corruption

    return corruption([seen.name for seen in damaged(view)], view.is_corrupt, view.members[0].name)


def judge_gone(view: View, endpoints: Sequence[str]) -> tuple[str, str]:
    """Return which members are down and no longer in the inventory, and how to remove them from etcd."""
    from .._etcd_members.quorum import left_behind, removal_advice

    gone = left_behind(view, endpoints)
    if not gone:
        return "", ""
    return f"{', '.join(seen.title for seen in gone)} is down and not in the inventory", removal_advice(gone)


def attempt_etcd_rollback(definition: Definition) -> Result:
    """Check that the member at `own`, which has failed its checks after a change, can restart once more."""
    from .._base.errors import EtcdError
    from .._etcd.cluster_io import survey
    from .._etcd_members.quorum import rollback_refusal

    connection, own = connection_of(definition), str(definition["own"]).rstrip("/")
    expected = f"another restart of {own} costs no quorum"
    if connection.endpoints == (own,):
        return Result(True, "it is the only member", expected)
    try:
        view = survey(connection, hashes=False)
    except EtcdError as error:
        return Result(False, str(error), expected)
    seen = next((seen for seen in view.members if seen.endpoint == own), None)
    fault = rollback_refusal(view, seen) if seen else judge_restart(view, own, connection.endpoints)[0]
    return Result(not fault, fault or "the others can do without it", expected)


def attempt_etcd_older_member(definition: Definition) -> Result:
    """Check that a member runs a minor release before `version`. Until none does, etcd keeps the older data format."""
    from .._base.errors import EtcdError
    from .._etcd.cluster import minor_of
    from .._etcd.cluster_io import survey

    version = str(definition["version"])
    expected = f"a member still runs a minor release before {version}"
    try:
        view = survey(connection_of(definition), hashes=False)
    except EtcdError as error:
        return Result(False, str(error), expected)
    versions = sorted({seen.status.version for seen in view.members if seen.status})
    return Result(any(minor_of(found) < minor_of(version) for found in versions), ", ".join(versions), expected)


def attempt_etcd_leads(definition: Definition) -> Result:
    """Check that the member at endpoint is the leader."""
    from .._base.errors import EtcdError
    from .._etcd.cluster_io import MemberApi, once

    connection = connection_of(definition)
    (endpoint,) = connection.endpoints
    expected = f"{endpoint} is the leader"
    try:
        status = once(connection, endpoint, MemberApi.status)
    except EtcdError as error:
        return Result(False, str(error), expected)
    leads = status.leader_id == status.member_id
    return Result(leads, "it is the leader" if leads else "another member is the leader", expected)


def attempt_etcd_agreement(definition: Definition) -> Result:
    """Check that all members have the same data, by comparing HashKV at one revision."""
    from .._base.errors import EtcdError
    from .._etcd.cluster import data_agree, problems
    from .._etcd.cluster_io import survey

    expected = "all etcd members have the same data"
    try:
        view = survey(connection_of(definition))
    except EtcdError as error:
        return Result(False, str(error), expected)
    hashed = [seen.title for seen in view.members if seen.hash]
    if data_agree(view) and len(hashed) == len(view.voters):
        return Result(True, f"identical at revision {view.revision}", expected)
    if found := judge_split(view) or judge_damage(view):
        return Result(False, found[0], expected, advice=found[1])
    answered = f"only {', '.join(hashed)} returned a hash" if hashed else "no member returned a hash"
    return Result(False, "; ".join(problems(view)) or answered, expected)


def attempt_etcd_links(definition: Definition) -> Result:
    """Check that each member is connected to every other one. Otherwise the loss of the leader costs the quorum."""
    from .._base.errors import EtcdError
    from .._etcd.cluster import broken_links, link_fault
    from .._etcd.cluster_io import survey

    expected = "each etcd member is connected to every other one"
    try:
        view = survey(connection_of(definition), hashes=False)
    except EtcdError as error:
        return Result(False, str(error), expected)
    fault, _colon, advice = link_fault((one.name, two.name) for one, two in broken_links(view.voters)).partition(": ")
    return Result(not fault, fault or "all are connected", expected, advice=advice)


def attempt_etcd_backup(definition: Definition) -> Result:
    """Check that this host's last backup has succeeded, and is recent."""
    from .._etcd_backup.condition import fault_of_host

    fault = fault_of_host(definition["calendar"], float(definition["hours"]))
    return Result(not fault, fault or "it has", "the last backup of etcd has succeeded, and is recent")


def attempt_etcd_metrics(definition: Definition) -> Result:
    """Check that a member returns its metrics. Values beyond their limits are warnings: they must not stop a run.

    If `seconds` is not 0, the metrics are read twice with this interval.
    """
    from .._base.errors import EtcdError
    from .._etcd.client import http_get
    from .._etcd_members.metrics import read_metrics, summary, warnings_of

    connection = connection_of(definition)
    (endpoint,) = connection.endpoints
    seconds = float(definition.get("seconds") or 0)
    expected = f"{endpoint} returns the member's metrics"
    try:
        readings = []
        for pause in (0.0, seconds) if seconds else (0.0,):
            time.sleep(pause)
            status, _headers, page = http_get(connection, endpoint, "/metrics")
            if status != 200:
                return Result(False, f"/metrics answers {status}", expected)
            readings.append(read_metrics(page.decode("utf-8", "replace")))
    except EtcdError as error:
        return Result(False, str(error), expected)
    first, last = readings[0], readings[-1]
    same_process = len(readings) > 1 and first.started == last.started
    warnings = warnings_of(str(definition["member"]), last, time.time(), first if same_process else None, seconds)
    return Result(True, summary(last), expected, warnings=tuple(warnings))
