# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks that a node's processes follow the API. Their failure restarts processes, so they only fail with proof."""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Sequence
from typing import Any, Callable

from .._base import commands
from .._base.errors import shortened
from . import node_pods
from .results import Definition, Result

Get = Callable[[str, Definition], tuple[int, str]]

RULES_SECONDS = 20
NO_ANSWER = "the API does not answer this node's certificate"
# From the URL in refusal.conf of the role control_plane.
REFUSED = "this-host-is-not-a-member-of-the-cluster"


def attempt_node_follows(get: Get, definition: Definition) -> Result:
    """Check that the node `name` is registered with `address`, and that its kubelet sees its new pods."""
    name, address = str(definition["name"]), str(definition["address"])
    expected = f"{name} is registered with the address {address}, and its kubelet sees new pods"
    status, node = _read(get, definition, f"/api/v1/nodes/{name}")
    if status == 404:
        return Result(False, f"{name} is not registered", expected)
    if REFUSED in node.get("message", ""):
        return Result(False, f"the API servers refuse {name}, because it was removed or declared lost", expected)
    if status != 200:
        return Result(True, NO_ANSWER, expected, applicable=False)
    if former := node_pods.former_addresses(node, address):
        return Result(False, f"its Node has the address {', '.join(former)}", expected)
    _status, pending = _read(get, definition, node_pods.pods_path(name, "Pending"))
    if ignored := node_pods.ignored_pods(pending.get("items", ()), time.time()):
        return Result(False, f"its kubelet ignores the pods {_some(ignored)}", expected)
    return Result(True, "it is, and no pod waits for it", expected)


def attempt_pods_protected(get: Get, definition: Definition) -> Result:
    """Check that kube-router has rules for each running pod of the node `name`."""
    expected = "kube-router applies NetworkPolicies to every pod of this node"
    status, running = _read(get, definition, node_pods.pods_path(str(definition["name"]), "Running"))
    if status != 200:
        return Result(True, NO_ANSWER, expected, applicable=False)
    rules = commands.run(["iptables-save", "-t", "filter"], RULES_SECONDS).stdout
    if "KUBE-ROUTER-" not in rules:
        return Result(True, "kube-router has no rules in iptables", expected, applicable=False)
    if left_out := node_pods.unprotected_pods(running["items"], rules):
        return Result(False, f"no NetworkPolicy is enforced for {_some(left_out)}", expected)
    return Result(True, "all pods have rules", expected)


def stuck_agents(get: Get, definition: Definition) -> list[str]:
    """Return why the pods that the node `name` may need for its network do not run, as far as the API tells."""
    return node_pods.stuck_agents(_read(get, definition, node_pods.pods_path(definition["name"]))[1].get("items", ()))


def _read(get: Get, definition: Definition, path: str) -> tuple[int, dict[str, Any]]:
    """Return the status and the object at a path of the API. The status is 0 without an answer."""
    with contextlib.suppress(OSError, ValueError):
        status, body = get(str(definition["url"]).rstrip("/") + path, definition)
        return status, json.loads(body) if status == 200 else {"message": body}
    return 0, {}


def _some(names: Sequence[str]) -> str:
    return shortened(", ".join(names))
