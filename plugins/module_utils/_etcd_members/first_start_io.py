# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Asks the other members how one without data may start. At their peer addresses, they answer without a quorum."""

from __future__ import annotations

import threading
import time
from pathlib import Path
from typing import Any

from .._base.errors import EtcdError, PlainkubeError
from .._etcd.client import Connection, http_get
from .._etcd.cluster import Member
from .._etcd.cluster_io import once
from .first_start import (
    EXISTING,
    Evidence,
    MustNotStart,
    Start,
    decide,
    has_started,
    parse_peer_list,
)

PAUSE_SECONDS = 1.0
# A member that has just started replays its log before it knows that its cluster has worked. Until then, it looks like
# one that is founding the cluster.
SETTLED_SECONDS = 10.0


def peer_lists(connection: Connection, peers: dict[str, str]) -> dict[str, tuple[Member, ...]]:
    """Return the member lists of all members that answer their peers, asked in parallel."""
    found: dict[str, tuple[Member, ...]] = {}

    def ask(name: str, url: str) -> None:
        try:
            status, _headers, body = http_get(connection, url, "/members")
            if status == 200:
                found[name] = parse_peer_list(body)
        except EtcdError:
            # What silence means depends on whether the host has data.
            pass

    threads = [threading.Thread(target=ask, args=peer, daemon=True) for peer in peers.items()]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    return {name: found[name] for name in peers if name in found}


def has_quorum(connection: Connection, lists: dict[str, tuple[Member, ...]]) -> bool:
    """Return whether any member that has started can commit."""
    urls = sorted({url for members in lists.values() for member in members for url in member.client_urls})
    for url in urls:
        try:
            once(connection, url, lambda api: api.require_quorum())
            return True
        except EtcdError:
            continue
    return False


def gather(params: dict[str, Any], connection: Connection) -> Evidence:
    """Return everything known about the cluster."""
    lists = peer_lists(connection, {name: url for name, url in params["members"].items() if name != params["name"]})
    environment = Path(params["environment_file"])
    return Evidence(
        cluster=params["cluster"],
        own=params["name"],
        members=params["members"],
        with_data=params["with_data"],
        unseen=params["unseen"],
        started=environment.exists() and has_started(environment.read_text(encoding="utf-8")),
        lists=lists,
        quorum=has_quorum(connection, lists),
    )


def wait_for_start(params: dict[str, Any], connection: Connection, seconds: float) -> Start:
    """Return how the member starts, once enough other members have answered. Raises MustNotStart."""
    until = time.monotonic() + seconds
    settled = time.monotonic() + SETTLED_SECONDS
    while True:
        try:
            start = decide(gather(params, connection))
            if start.state == EXISTING or not params["with_data"] or time.monotonic() > settled:
                return start
        except MustNotStart as error:
            if error.final or time.monotonic() > until:
                raise
        time.sleep(PAUSE_SECONDS)


def start_of(params: dict[str, Any], check_mode: bool) -> dict[str, Any]:
    """Return the result of the step. In check mode, a refusal is a warning. Raises PlainkubeError."""
    connection = Connection(
        (), params["ca_cert"], params["client_cert"], params["client_key"], timeout=params["timeout"]
    )
    try:
        start = wait_for_start(params, connection, 0 if check_mode else params["deadline"])
    except PlainkubeError as error:
        if not check_mode:
            raise
        return {"changed": False, "state": EXISTING, "initial_cluster": "", "warnings": [str(error)]}
    return {"changed": False, "state": start.state, "initial_cluster": start.initial_cluster}
