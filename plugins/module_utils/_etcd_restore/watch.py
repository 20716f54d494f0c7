# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The program etcd-watch: it asks this member's peers whether they answer, and whether they have given this host up."""

from __future__ import annotations

import argparse
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from .._etcd_members import links
from . import fence

PAUSE_SECONDS = 10
# A run may be waiting for the end of a silence.
SHORT_PAUSE_SECONDS = 1


def fence_if_given_up(address: str, peers: Sequence[str], data_dir: str) -> None:
    """Stop the member if it has data, and the cluster of a peer was restored without this host."""
    if not Path(data_dir, "member").exists():
        return
    with ThreadPoolExecutor() as pool:
        if any(pool.map(lambda peer: fence.has_given_up(peer, address), peers)):
            print(
                "The cluster was restored without this host, so its etcd member is stopped. Its data is in "
                f"{fence.fence(data_dir)}. To add the host again, run site.yml.",
                flush=True,
            )


def main(arguments: Sequence[str] | None = None) -> int:
    """Ask the peers once, before etcd starts, or for ever."""
    parser = argparse.ArgumentParser(prog="etcd-watch", description=__doc__)
    parser.add_argument("--address", required=True, help="of this host")
    parser.add_argument("--data-dir", required=True)
    parser.add_argument("--own", metavar="URL", help="the client URL of this member. Without it, only ask once")
    parser.add_argument("peers", nargs="*", help="the client URLs of the other members")
    options = parser.parse_args(arguments)
    while True:
        fence_if_given_up(options.address, options.peers, options.data_dir)
        if not options.own:
            return 0
        time.sleep(SHORT_PAUSE_SECONDS if options.peers and links.note(options.own) else PAUSE_SECONDS)
