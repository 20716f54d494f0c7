# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Two repairs of a running etcd: the peer URL of a member that has moved, and an alarm whose cause is gone."""

from __future__ import annotations

from typing import Any

from .._base.errors import EtcdError, PlainkubeError
from .._base.present import present
from .._etcd.client import Etcdctl, connection_from
from .._etcd.cluster_io import once, survey
from .addresses import ADVICE, to_update
from .members import disarm_refusal


def update_peer_url(params: dict[str, Any], name: str, url: str, check_mode: bool) -> dict[str, Any]:
    """Change the peer URL if it differs, and return the result. Raises PlainkubeError."""
    connection = connection_from(params)
    try:
        view = survey(connection, hashes=False)
    except EtcdError as error:
        raise EtcdError(f"The etcd member {name} cannot move to {url}: {error}. {ADVICE}") from error
    found = to_update(view, name, url, connection.endpoints)
    if found is None:
        return {"changed": False}
    own, asked = found
    if not check_mode:
        once(connection, asked.endpoint, lambda api: api.update(own.id, url))
    previous = list(present(own.member).peer_urls)
    return {"changed": True, "previous": previous, "diff": {"before": ",".join(previous) + "\n", "after": url + "\n"}}


def disarm(params: dict[str, Any], quota: int, must_end: bool, check_mode: bool) -> dict[str, Any]:
    """End an alarm if that is safe, or else fail or warn. Return the result. Raises PlainkubeError."""
    try:
        connection = connection_from(params)
        view = survey(connection, hashes=False)
        # Hashing a database of several gigabytes takes long.
        view = survey(connection, seconds=60) if view.is_corrupt else view
    except PlainkubeError:
        if not check_mode:
            raise
        # The real run may have started the members by now.
        return {"changed": False}
    if not view.alarms:
        return {"changed": False}
    if refusal := disarm_refusal(view, quota):
        message = f"etcd refuses writes (alarm {'CORRUPT' if view.is_corrupt else 'NOSPACE'}), and {refusal}"
        return {"failed": True, "msg": message} if must_end else {"changed": False, "warnings": [message]}
    if not check_mode:
        Etcdctl(connection).text("alarm", "disarm")
    return {"changed": True}
