# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The objects whose deletion would take a volume claim along."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ...module_utils._kubernetes.api import Object

# Returns the object that an owner reference in a namespace names, or None.
type Find = Callable[[Object, str], Object | None]


def claims_by_owner(claims: Iterable[Object], find: Find) -> dict[str, Object]:
    """Return a claim for the UID of each object that owns one, through any chain of owners."""
    found: dict[str, Object] = {}
    for claim in claims:
        waiting = _references(claim)
        # An ephemeral volume ends with its pod in any case, so it does not protect the pod's workload.
        pods = [one for one in waiting if (one["apiVersion"], one["kind"]) == ("v1", "Pod")]
        while waiting:
            reference = waiting.pop()
            if reference["uid"] not in found:
                found[reference["uid"]] = claim
                owner = None if reference in pods else find(reference, claim["metadata"]["namespace"])
                waiting += _references(owner) if owner else []
    return found


def _references(thing: Object) -> list[Object]:
    return list(thing["metadata"].get("ownerReferences") or ())
