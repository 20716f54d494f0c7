# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The check before each interruption: can the cluster do without these hosts now? Pure functions."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import Any, NamedTuple

from .._etcd.cluster import link_fault
from . import drain
from .obstacles import Object, how_to_accept, is_ready

ETCD = "etcd"
# What happens without enough hosts of each kind. All but the first are values of plainkube_accept_risks.
OUTAGES = {
    ETCD: "etcd would lose its quorum",
    "api": "no API server would answer",
    "ingress": "no ingress controller would answer",
    "edge": "no edge host would answer",
    "workers": "no worker would be left to run pods",
}
OUT_OF_SERVICE = "node.kubernetes.io/out-of-service"
# Clouds and pod networks put these taints on a node that is off or not working. They do not reserve it.
TAINTS_OF_SICKNESS = ("node.cloudprovider.kubernetes.io/", "node.cilium.io/")


class RedundantService(NamedTuple):
    """A service on several hosts. hosts: all that are meant to run it. working: those that are known to run it now.

    unconnected: the pairs of working hosts that do not reach each other.
    """

    kind: str
    hosts: frozenset[str]
    working: frozenset[str]
    unconnected: tuple[tuple[str, str], ...] = ()

    def needs(self, count: int) -> int:
        """Return how many of this number of hosts must work."""
        return count // 2 + 1 if self.kind == ETCD else 1

    @property
    def has_spare(self) -> bool:
        """Whether it could do without one host if all of them worked."""
        return len(self.hosts) > self.needs(len(self.hosts))


def redundant_service(kind: str, hosts: Mapping[str, bool]) -> RedundantService:
    """Return a service. hosts: whether each one works."""
    return RedundantService(kind, frozenset(hosts), frozenset(name for name, works in hosts.items() if works))


def of_etcd(members: Iterable[Mapping[str, Any]]) -> RedundantService:
    """Return the service of the members that vote. members: as etcd_info returns them."""
    voters = [member for member in members if not member["learner"]]
    pairs = [(one["name"], other) for one in voters for other in one.get("unconnected", ()) if one["name"] < other]
    return redundant_service(ETCD, {one["name"]: bool(one["healthy"]) for one in voters})._replace(
        unconnected=tuple(pairs)
    )


def of_api(hosts: Iterable[Mapping[str, Any]], slices: Iterable[Object]) -> RedundantService:
    """Return the service of the control-plane hosts. slices: those of the Service kubernetes."""
    serving = {
        address for one in slices for endpoint in one.get("endpoints") or () for address in endpoint["addresses"]
    }
    return redundant_service("api", {host["name"]: host["address"] in serving for host in hosts})


def of_workers(names: Iterable[str], nodes: Mapping[str, Object]) -> RedundantService:
    """Return the service of the workers that are not reserved for special pods."""
    ordinary = [name for name in names if name not in nodes or not _is_reserved(nodes[name])]
    return redundant_service("workers", {name: name in nodes and drain.takes_pods(nodes[name]) for name in ordinary})


def _is_reserved(node: Object) -> bool:
    taints = [one for one in node["spec"].get("taints") or () if not one["key"].startswith(TAINTS_OF_SICKNESS)]
    return drain.is_reserved({**node, "spec": {"taints": taints}})


def of_ingress(instances: Iterable[Mapping[str, Any]], pods: Iterable[Object]) -> dict[str, RedundantService]:
    """Return the service of each instance of the ingress controller, by its name. pods: those of its namespace.

    The hosts come from the inventory, because a dead one loses its pod. Pods add what the inventory does not know.
    """
    found = {instance["name"]: dict.fromkeys(instance["host_names"], False) for instance in instances}
    for pod in pods:
        owner, node = drain.owner_of(pod), pod["spec"].get("nodeName")
        if owner.get("kind") == "DaemonSet" and node:
            hosts = found.setdefault(owner["name"], {})
            hosts[node] = hosts.get(node, False) or drain.serves(pod)
    return {name: redundant_service("ingress", hosts) for name, hosts in found.items()}


def rollout_refusals(
    hosts: Collection[str], working: Collection[str], nodes: Mapping[str, Object], accepted: Collection[str]
) -> list[str]:
    """Return why the pods of an ingress controller must not be replaced now. hosts: those that it is to run on.

    Kubernetes starts with the hosts that have no working pod, but it does not wait for one that cannot get a pod.
    """
    able = redundant_service(
        "ingress", {name: name in working or (name in nodes and _is_in_service(nodes[name])) for name in hosts}
    )
    return [line for name in able.working if name in working for line in refusals([name], [able], accepted)]


def _is_in_service(node: Object) -> bool:
    return is_ready(node) and all(one["key"] != OUT_OF_SERVICE for one in node["spec"].get("taints") or ())


def unreachable_hosts(
    services: Iterable[RedundantService], going: Collection[str], is_silent: Callable[[str], bool]
) -> set[str]:
    """Return enough of the silent hosts to decide whether the cluster can do without these, and ask about no more."""
    found = set(filter(is_silent, going))
    for one in services:
        missing = one.needs(len(one.hosts))
        for name in one.working.difference(going):
            if is_silent(name):
                found.add(name)
            elif not (missing := missing - 1):
                break
    return found


def without(services: Iterable[RedundantService], silent: Collection[str]) -> list[RedundantService]:
    """Return the services without the hosts that do not answer. A Node stays Ready for a while after its end."""
    return [one._replace(working=one.working.difference(silent)) for one in services]


def with_recovered(services: Iterable[RedundantService], hosts: Collection[str]) -> list[RedundantService]:
    """Return the services as they are once these hosts are back in service."""
    return [one._replace(working=one.working | one.hosts.intersection(hosts)) for one in services]


def refusals(
    going: Collection[str], services: Iterable[RedundantService], accepted: Collection[str] = (), for_good: bool = False
) -> list[str]:
    """Return what would stop without these hosts, although the cluster was built to survive that.

    accepted: the kinds whose outage the operator accepts. for_good: the hosts are removed, not only interrupted.
    """
    found = []
    for one in services:
        # A plan asks this for each host, so it only counts the hosts that stay.
        taken, size = one.working.intersection(going), len(one.hosts) - for_good * len(one.hosts.intersection(going))
        is_enough = len(one.working) - len(taken) >= one.needs(size)
        if taken and (links := link_fault(pair for pair in one.unconnected if taken.isdisjoint(pair))):
            found.append(f"Without {', '.join(sorted(taken))}, {OUTAGES[one.kind]}, because {links}.")
        if not taken or is_enough or not (one.has_spare or for_good) or (one.kind in accepted and one.kind != ETCD):
            continue
        down = ", ".join(sorted(one.hosts.difference(going, one.working)))
        remedy = f"Bring {down} back into service first." if down else "Add another host for that first."
        override = "" if one.kind == ETCD else f" {how_to_accept(one.kind)}"
        found.append(f"Without {', '.join(sorted(taken))}, {OUTAGES[one.kind]}. {remedy}{override}")
    return found


def address_refusals(
    host: str, left: Collection[str], shares: Iterable[Mapping[str, Any]], accepted: Collection[str]
) -> list[str]:
    """Return the shared addresses that have stayed on a host, although others should serve them.

    An address of the pool may have to wait for its Service's only pod, which the drain moves.
    """
    return [
        f"No other host takes {address}. Check plainkube-shared-addresses on {', '.join(others)}. "
        + how_to_accept(share["kind"])
        for share in shares
        if share["kind"] in OUTAGES.keys() - set(accepted) and (others := sorted(set(share["holders"]) - {host}))
        for address in share["addresses"]
        if address in left
    ]


def outages(host: str, services: Iterable[RedundantService]) -> list[str]:
    """Return what stops with this host because the cluster has no spare for it."""
    return list(dict.fromkeys(OUTAGES[one.kind] for one in services if host in one.working and not one.has_spare))


def outages_without(going: Collection[str], services: Iterable[RedundantService]) -> list[str]:
    """Return what stops while these hosts are gone, whether the cluster has spares or not."""
    ending = (
        one for one in services if len(one.working.difference(going)) < one.needs(len(one.hosts)) <= len(one.working)
    )
    return list(dict.fromkeys(OUTAGES[one.kind] for one in ending))


def batch_sizes(hosts: Sequence[str], most: int, can_spare: Callable[[Sequence[str]], bool]) -> list[int]:
    """Return the sizes of batches that take these hosts in their order, each as large as the cluster can spare."""
    sizes = []
    while hosts:
        size = next((size for size in range(min(most, len(hosts)), 1, -1) if can_spare(hosts[:size])), 1)
        sizes.append(size)
        hosts = hosts[size:]
    return sizes
