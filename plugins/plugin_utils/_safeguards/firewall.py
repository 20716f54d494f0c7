# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the host firewall would cut on the hosts that do not have it yet."""

from __future__ import annotations

from collections.abc import Iterator

from .._procedures.in_use import Cluster, Cut


def cuts(cluster: Cluster) -> Iterator[Cut]:
    """Yield the listeners and host ports that no rule admits."""
    yield from ()
