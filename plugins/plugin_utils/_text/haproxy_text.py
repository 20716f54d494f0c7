# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the configurations of all proxies to API servers and etcd members have in common."""

from __future__ import annotations

from collections.abc import Mapping, Sequence, Sized
from math import ceil

type Host = Mapping[str, str]

# Each further group of this many nodes makes all nodes check less often.
NODES_PER_STEP = 100
# An API server answers "ok", or lists the checks that fail. L7OKC keeps its connections, but gives it no new ones.
# Its check etcd-readiness fails after 2 s without etcd. Its check etcd waits longer than its proxy takes to fail over.
# Only one request in each half of --etcd-healthcheck-timeout waits for that check, and the others get its last result.
# That half is longer than a proxy's check and the pause after it, so that the same proxy does not time out twice.
API_CHECK = """\
# An API server that shuts down, or waits for another etcd member, gets no new connections and keeps its own.
# One that has been without etcd for long, or is not ready for another reason, loses its connections.
option httpchk GET /readyz
http-check expect rstring '^ok|\\[-\\](shutdown|etcd-readiness) failed'
http-check expect ! string '[-]etcd failed'
http-check expect status 200 error-status L7OKC"""


def api_check(indent: int) -> str:
    """Return the lines of a backend that check API servers."""
    return "\n".join(" " * indent + line for line in API_CHECK.splitlines())


def check_factor(nodes: Sized) -> int:
    """Return by what nodes multiply the intervals of their checks, so that an API server gets a limited rate.

    It grows in steps, because a change reloads the proxies and restarts the API servers.
    """
    return max(1, ceil(len(nodes) / NODES_PER_STEP))


def api_recovery(servers: Sized, factor: int = 1) -> str:
    """Return the options that say when an API server that has failed is used again: after five good seconds.

    While etcd is slow, it would otherwise come and go, and each time connections are closed. But with two servers, a
    run restarts the second as soon as the first is ready.
    """
    return f"fastinter {500 * factor}ms rise {ceil(10 / factor) if len(servers) > 2 else 1}"


def closing_connections(servers: Sized) -> str:
    """Return the option of checked servers that closes connections to one that fails. That only helps with another."""
    return " on-marked-down shutdown-sessions" if len(servers) > 1 else ""


def preferred_members(members: Sequence[Host], name: str, api_hosts: Sequence[Host]) -> list[Host]:
    """Return etcd's members in the order in which a host's API server uses them, that of its own host first.

    The order is a ring, so each API server has another second choice. Restarts of one member at a time thus never
    bring all API servers to the same member.
    """
    names = [member["name"] for member in members]
    places = names if name in names else [*(host["name"] for host in api_hosts), name]
    first = places.index(name) % max(1, len(members))
    return [*members[first:], *members[:first]]
