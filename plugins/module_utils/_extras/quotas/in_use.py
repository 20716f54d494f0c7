# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the safeguards of tenants would cut in the namespaces that do not have them yet."""

from __future__ import annotations

import ipaddress
import json
import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..._access import confinement
from ..._kubernetes.api import RESOURCES, Api, ApiError, Resource
from . import object_limits
from .quotas_io import FEW_NAMESPACES
from .tenant_objects import INGRESS_NAMESPACE, ISOLATED_LABEL
from .tenants import FIELD_MANAGER, Document, Member, Object

Labels = Mapping[str, Mapping[str, str]]
# The address of a pod or a Service, and that of its client.
Connection = Sequence[str]
HOST_NAME = re.compile(r"[a-z0-9][a-z0-9.-]*[a-z0-9]")
WEBHOOKS = {
    f"{word}WebhookConfiguration": Resource("admissionregistration.k8s.io/v1", f"{word.lower()}webhookconfigurations")
    for word in ("Mutating", "Validating")
}
OPEN = {"isolated": False}


@dataclass(frozen=True)
class Loss:
    """Something in use that a safeguard would end. keep: the keys of the tenant's entry that prevent it."""

    what: str
    tenant: str
    keep: Mapping[str, Any]

    def __str__(self) -> str:
        return f"{self.what}. To keep it, add to tenants.{self.tenant}: {json.dumps(self.keep)}"


@dataclass(frozen=True)
class Pending:
    """The existing namespaces that are about to get each safeguard."""

    isolated: Mapping[str, Member]
    limited: Mapping[str, Member]
    confined: Mapping[str, Member]


def pending(found: Iterable[Member], labels: Labels, mode: str) -> Pending:
    """Return what is about to go on, given the labels of all namespaces and the mode of the confinement."""
    there = [(member, labels[member.namespace]) for member in found if member.namespace in labels]

    def is_new(member: Member, own: Mapping[str, str]) -> bool:
        level = member.profile.pod_security.get("enforce", own.get(confinement.LEVEL_LABEL))
        return level != "privileged" and own.get(confinement.CONFINED_LABEL) != "true"

    return Pending(
        {one.namespace: one for one, own in there if one.isolated and ISOLATED_LABEL not in own},
        {one.namespace: one for one, own in there if one.counts and object_limits.LIMITED_LABEL not in own},
        {one.namespace: one for one, own in there if one.confined and mode == "deny" and is_new(one, own)},
    )


class Sight:
    """Finds the losses. What the user may not read is not visible. All methods raise ApiError."""

    def __init__(self, api: Api, document: Document, found: Iterable[Member], new: Pending) -> None:
        self._api, self._document, self._new = api, document, new
        self._tenants = {member.namespace: member.tenant for member in found}

    def losses(self, connections: Sequence[Connection] = ()) -> list[Loss]:
        """Return all losses."""
        found = [*self._workloads(), *self._numbers()]
        if self._new.isolated:
            found += [*self._clients(connections), *self._callers(), *self._stricter_policies()]
        return found

    def _things(
        self, resource: Resource, within: Mapping[str, Member] | None = None, content: bool = True
    ) -> Iterator[Object]:
        """Yield the objects in some namespaces, by default in all."""
        places = [""] if within is None or len(within) > FEW_NAMESPACES else list(within)
        for place in places:
            try:
                for thing in (self._api.list if content else self._api.list_metadata)(resource.path(place)):
                    if within is None or thing["metadata"]["namespace"] in within:
                        yield thing
            except ApiError as error:
                if error.status not in (403, 404):
                    raise

    def _workloads(self) -> Iterator[Loss]:
        new = self._new
        for kind in confinement.KINDS:
            for thing in self._things(RESOURCES[kind], {**new.confined, **new.limited}):
                place, name = thing["metadata"]["namespace"], _title(kind, thing)
                tenant = self._tenants[place]
                if place in new.confined and (reason := confinement.refusal(kind, thing)):
                    yield Loss(f"{name} {reason}, so its next pod would be refused", tenant, {"confined": False})
                if place in new.limited and len(json.dumps(thing)) > object_limits.MOST_BYTES:
                    what = f"{name} is larger than {object_limits.MOST_BYTES // 1024} KiB, so changes would be refused"
                    yield Loss(what, tenant, {"objects": False})

    def _numbers(self) -> Iterator[Loss]:
        limited = self._new.limited
        used: Counter[tuple[str, str]] = Counter()
        for name in (name for name in object_limits.COUNTS if "/" in name):
            group, plural = object_limits.group_and_plural(name)
            things = self._things(Resource(f"{group}/v1".lstrip("/"), plural), limited, content=False)
            used.update((thing["metadata"]["namespace"], name) for thing in things)
        for service in self._things(RESOURCES["Service"], limited):
            place, spec = service["metadata"]["namespace"], service["spec"]
            used[place, "services.loadbalancers"] += spec.get("type") == "LoadBalancer"
            used[place, "services.nodeports"] += sum("nodePort" in port for port in spec.get("ports") or ())
        for (place, name), number in sorted(used.items()):
            member = limited[place]
            chosen = self._document.tenants[member.tenant].objects or {}
            if name not in chosen and number >= member.counts.get(name, number + 1):
                what = f"Namespace {place} uses {number} of {name}, and its quota would be {member.counts[name]}"
                # The value is for all namespaces of the tenant.
                own = (
                    one for (other, same), one in used.items() if (limited[other].tenant, same) == (member.tenant, name)
                )
                yield Loss(what, member.tenant, {"objects": {name: 2 * max(own)}})

    def _clients(self, connections: Sequence[Connection]) -> Iterator[Loss]:
        """Yield one loss for each pair of namespaces."""
        pairs: dict[tuple[str, str], str] = {}
        for source, target, address, what in (*self._connected(connections), *self._references()):
            if not self._admits(self._new.isolated[target], source, address):
                pairs.setdefault((source, target), what)
        for (source, target), what in sorted(pairs.items()):
            keep = {"allow_from": [f"namespace:{source}"]}
            yield Loss(f"{what}, but namespace {source} would no longer reach {target}", self._tenants[target], keep)

    def _admits(self, member: Member, source: str, address: str) -> bool:
        tenant = self._tenants.get(source)
        if source == INGRESS_NAMESPACE or tenant == member.tenant:
            return True
        networks = [ipaddress.ip_network(peer) for peer in member.allow_from if "/" in peer]
        return bool({f"namespace:{source}", f"tenant:{tenant}"} & set(member.allow_from)) or any(
            ipaddress.ip_address(address) in network if address else not network.prefixlen for network in networks
        )

    def _connected(self, connections: Sequence[Connection]) -> Iterator[tuple[str, str, str, str]]:
        pods = {
            entry["ip"]: (pod["metadata"]["namespace"], _title("Pod", pod))
            for pod in (self._things(RESOURCES["Pod"]) if connections else ())
            if not pod["spec"].get("hostNetwork") and pod["status"].get("phase") == "Running"
            for entry in pod["status"].get("podIPs") or ()
        }
        servers = {
            address: (service["metadata"]["namespace"], _title("Service", service))
            for service in (self._things(RESOURCES["Service"], self._new.isolated) if connections else ())
            if service["spec"].get("type") == "ClusterIP"
            for address in service["spec"].get("clusterIPs") or ()
        }
        for server, client in connections:
            target, name = servers.get(server) or pods.get(server, ("", ""))
            if client in pods and target in self._new.isolated:
                yield pods[client][0], target, client, f"{pods[client][1]} is connected to {name}"

    def _references(self) -> Iterator[tuple[str, str, str, str]]:
        services = {}
        for service in self._things(RESOURCES["Service"], self._new.isolated):
            place, spec = service["metadata"]["namespace"], service["spec"]
            # Published Services stay open.
            if spec.get("type") == "ClusterIP":
                for name in {f"{service['metadata']['name']}.{place}", spec.get("clusterIP", "None")} - {"None"}:
                    services[name] = (place, _title("Service", service))
        for kind in (*confinement.KINDS, "ConfigMap", "Service") if services else ():
            for thing in self._things(RESOURCES[kind]):
                for name in HOST_NAME.findall(json.dumps(thing.get("spec") or thing.get("data")).replace("\\n", " ")):
                    # Perhaps with the name of a pod before it, and the cluster's domain after it.
                    short = ".".join(f"{name}.".partition(".svc.")[0].strip(".").split(".")[-2:])
                    if target := services.get(name) or services.get(short):
                        yield thing["metadata"]["namespace"], target[0], "", f"{_title(kind, thing)} names {target[1]}"

    def _callers(self) -> Iterator[Loss]:
        """Yield what the API server or somebody else's ingress controller connects to."""
        isolated = self._new.isolated
        for kind, resource in {**WEBHOOKS, "APIService": RESOURCES["APIService"]}.items():
            for thing in self._things(resource):
                configs = [hook["clientConfig"] for hook in thing.get("webhooks") or ()] or [thing.get("spec", {})]
                for place in sorted({(one.get("service") or {}).get("namespace", "") for one in configs} & {*isolated}):
                    if not any("/" in peer for peer in isolated[place].allow_from):
                        what = f"The API server would no longer reach {_title(kind, thing)} in namespace {place}"
                        yield Loss(what, self._tenants[place], OPEN)
        ours = {
            thing["metadata"]["name"]
            for thing in self._things(RESOURCES["IngressClass"])
            if "plainkube.io/part-of" in thing["metadata"].get("labels", {})
        }
        for thing in self._things(RESOURCES["Ingress"], isolated):
            member, name = isolated[thing["metadata"]["namespace"]], thing["spec"].get("ingressClassName")
            if not (name in ours if name else ours) and not any(":" in peer for peer in member.allow_from):
                what = f"{_title('Ingress', thing)} is served by a controller that allow_from does not name"
                yield Loss(what, member.tenant, OPEN)

    def _stricter_policies(self) -> Iterator[Loss]:
        """Yield the policies that would protect less, because all that any policy admits is admitted."""
        for thing in self._things(RESOURCES["NetworkPolicy"], self._new.isolated):
            managers = {entry["manager"] for entry in thing["metadata"].get("managedFields") or ()}
            if "Ingress" in thing["spec"].get("policyTypes", ()) and FIELD_MANAGER not in managers:
                what = f"{_title('NetworkPolicy', thing)} would no longer keep out the tenant's pods and the ingress"
                yield Loss(what, self._tenants[thing["metadata"]["namespace"]], OPEN)


def _title(kind: str, thing: Object) -> str:
    return f"{kind} " + "/".join(filter(None, (thing["metadata"].get("namespace"), thing["metadata"]["name"])))


def kept(raw: Mapping[str, Any], losses: Iterable[Loss]) -> dict[str, Any]:
    """Return a document with the keys that prevent these losses."""
    entries = {name: dict(entry) for name, entry in raw["tenants"].items()}
    for loss in losses:
        entry = entries[loss.tenant]
        for key, value in loss.keep.items():
            before = entry.get(key)
            if isinstance(value, list):
                entry[key] = list(dict.fromkeys([*(before or ()), *value]))
            elif before is not False:
                entry[key] = {**before, **value} if isinstance(before, dict) and value else value
        if entry.get("isolated") is False:
            entry.pop("allow_from", None)
    return {**raw, "tenants": entries}
