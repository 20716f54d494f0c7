# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What in a cluster's API would make an upgrade or a drain fail. Pure functions on API objects."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from typing import Any

from .releases import minor, numbers

Object = Mapping[str, Any]


def is_ready(thing: Object) -> bool:
    """Return whether a pod or a node is Ready."""
    conditions = thing.get("status", {}).get("conditions") or ()
    return any(entry["type"] == "Ready" and entry["status"] == "True" for entry in conditions)


def how_to_accept(risk: str) -> str:
    """Return how to go on despite a refusal."""
    return f'To go on anyway, add -e \'{{"plainkube_accept_risks": ["{risk}"]}}\'.'


def blocking_webhooks(configurations: Iterable[Object], slices: Iterable[Object]) -> list[str]:
    """Return the webhooks that refuse requests because nothing answers them. slices: all EndpointSlices."""
    served = {
        (item["metadata"]["namespace"], item["metadata"].get("labels", {}).get("kubernetes.io/service-name"))
        for item in slices
        if any(endpoint.get("conditions", {}).get("ready") is not False for endpoint in item.get("endpoints") or ())
    }
    return [
        f"The webhook {hook['name']} of {configuration['metadata']['name']} fails closed, and its Service "
        f"{service['namespace']}/{service['name']} has no ready endpoint. It could block evictions and new pods. "
        f"Repair it, or delete the configuration. {how_to_accept('webhooks')}"
        for configuration in configurations
        for hook in configuration.get("webhooks") or ()
        for service in [hook["clientConfig"].get("service")]
        if service and hook.get("failurePolicy") != "Ignore" and (service["namespace"], service["name"]) not in served
    ]


def removed_apis(requests: Iterable[Mapping[str, str]], target: str) -> list[str]:
    """Return the APIs that clients still use and the target lacks. requests: as API servers have counted them."""
    gone = {
        (request["resource"], "/".join(filter(None, (request["group"], request["version"]))))
        for request in requests
        if numbers(request["removed_release"]) <= numbers(minor(target))
    }
    return [
        f"Clients use {resource} of {version}, which Kubernetes {minor(target)} no longer serves. The audit log marks "
        "them with k8s.io/deprecated. When they are migrated, add -e upgrade_ignore_removed_apis=true: API servers "
        "count since their start."
        for resource, version in sorted(gone)
    ]


def unready_nodes(nodes: Mapping[str, Object], names: Collection[str]) -> list[str]:
    """Return those of these nodes that are missing or not Ready."""
    return [
        f"The node {name} is not Ready. Repair it (docs/troubleshooting.md), or remove it (docs/hosts.md)."
        for name in sorted(names)
        if not is_ready(nodes.get(name, {}))
    ]


def unhealthy_etcd(info: Mapping[str, Any], members: int) -> list[str]:
    """Return why etcd cannot spare a member. info: the result of etcd_info. members: how many the inventory has."""
    if "quorum" not in info:
        return [f"etcd does not answer: {info.get('msg', 'no reason given')}. Start its members first."]
    if info["quorum"]["healthy"] == info["quorum"]["voters"] == members and info["data_agree"] is not False:
        return []
    problems = "; ".join(info["problems"]) or "its members differ from the inventory"
    return [f"etcd is not healthy: {problems}. Repair it first: docs/etcd.md."]
