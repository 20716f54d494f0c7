# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An etcd member whose host has another address: whether its peer URL can change now. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence
from urllib.parse import urlsplit

from .._base.errors import EtcdError
from .._etcd.cluster import Seen, View, hexadecimal

ADVICE = (
    "Start etcd on the other hosts. If several hosts have new addresses, give all but one their old addresses back, on "
    'the hosts and in the inventory, and change one in each run. Otherwise see "All hosts are lost" in docs/restore.md'
)


def has_host(seen: Seen, url: str) -> bool:
    """Return whether the member list has a peer URL for this member on the host of a URL."""
    return urlsplit(url).hostname in {
        urlsplit(peer).hostname for peer in (seen.member.peer_urls if seen.member else ())
    }


def to_update(view: View, name: str, peer_url: str, endpoints: Sequence[str]) -> tuple[Seen, Seen] | None:
    """Return the member whose peer URL must change and the member to ask, or None. Raises EtcdError if it is not safe.

    The member is cut off until it has restarted, so all others must be healthy and stay at their addresses.
    endpoints: those of the inventory.
    """
    own = view.find(name=name)
    if own is None or own.member is None:
        raise EtcdError(f"etcd's member list has no member {name}. Add it with plainkube.cluster.replace_etcd_member")
    if own.member.peer_urls == (peer_url,):
        return None
    others = [seen for seen in view.voters if seen is not own]
    unfit = [seen.title for seen in others if not seen.healthy or seen.endpoint not in endpoints]
    if unfit:
        raise EtcdError(
            f"The etcd member {name} cannot move from {', '.join(own.member.peer_urls)} to {peer_url}: "
            f"{', '.join(unfit)} is not healthy at its address in the inventory. etcd was not changed. {ADVICE}"
        )
    return own, others[0] if others else own


def stale_peer_urls(view: View, endpoints: Sequence[str]) -> list[str]:
    """Return a warning for each member that answers at an address of the inventory, but has a peer URL with another."""
    return [
        f"etcd's member list has the peer URL {url} for {seen.name}, which runs at {host}, so other members cannot "
        "reach it. On an etcd host: set -a; . /etc/etcd/etcdctl.env; etcdctl member update "
        f"{hexadecimal(seen.id)} --peer-urls={url.replace(str(urlsplit(url).hostname), str(host), 1)}"
        for seen in view.answered
        if seen.member and seen.endpoint in endpoints and not has_host(seen, seen.endpoint)
        for url, host in [(seen.member.peer_urls[0], urlsplit(seen.endpoint).hostname)]
    ]
