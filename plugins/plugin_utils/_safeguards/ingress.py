# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the ingress guard and the redirect to HTTPS would cut."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from ipaddress import ip_address, ip_network
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._contract.edge import OF_INGRESS
from ...module_utils._contract.ingress_instances import TRAEFIK, with_defaults
from ...module_utils._ingress import names, owners, redirects
from ...module_utils._ingress.names import Holder, Object
from ...module_utils._kubernetes.api import RESOURCES
from .._procedures.in_use import Cluster, Cut

ROLE = "ingress_controller"
REDIRECT = "ingress_controller_https_redirect"
WEBHOOK = RESOURCES["ValidatingWebhookConfiguration"].path(name="plainkube-ingress-guard")
# As in roles/ingress_controller/templates/objects/ingress-guard.yml.j2.
GUARDS, GUARDED = "plainkube.io/guards", ("class", "namespaces", "gateway", "ingress_nginx")


def cuts(cluster: Cluster) -> Iterator[Cut]:
    """Yield the names that two namespaces use, and the proxies that could get into a loop."""
    facts, controller = cluster.task.variable("cluster_facts"), cluster.task.variable("plainkube_ingress")
    instances = facts["ingress_instances"]
    if not (cluster.api and instances and facts["topology"]["ingress"]):
        return
    notes = (cluster.api.get(WEBHOOK) or {}).get("metadata", {}).get("annotations", {})
    if json.loads(notes.get(GUARDS, "[]")) != [controller, *([one[key] for one in instances] for key in GUARDED)]:
        yield from _shared(cluster, _holders(cluster, controller, instances))
    if controller != TRAEFIK or not boolean(cluster.setting(ROLE, REDIRECT)):
        return
    namespace = cluster.task.variable("cluster_ingress_namespace")
    for instance in instances:
        if (found := _proxy(cluster, facts, instance)) and not cluster.api.get(
            RESOURCES["ConfigMap"].path(namespace, redirects.config_map(instance))
        ):
            yield from _looping(found, instance, _holders(cluster, controller, instances))


def _holders(cluster: Cluster, controller: str, instances: Sequence[Object]) -> list[Holder]:
    reader = names.Reader(controller, instances, cluster.objects(names.GATEWAYS))
    return [reader.holder(kind, thing) for kind, path in names.COLLECTIONS.items() for thing in cluster.objects(path)]


def _shared(cluster: Cluster, holders: Sequence[Holder]) -> Iterator[Cut]:
    reserved = list(cluster.setting(ROLE, owners.RESERVED))
    trusted = {
        one["metadata"]["name"]
        for one in cluster.objects(RESOURCES["Namespace"].path())
        if one["metadata"].get("labels", {}).get("plainkube.io/ingress") == "trusted"
    }
    table = owners.Owners(holders, reserved, trusted)
    users: dict[str, set[str]] = {}
    confused: dict[str, str] = {}
    for holder in holders:
        for clash in table.clashes(holder):
            if clash.name.kind != names.HOST:
                confused.setdefault(clash.name.text, owners.confusion(holder, clash))
            elif holder.namespace not in trusted:
                host = names.narrower(clash.name.text, clash.theirs.text)
                users.setdefault(host, set()).update((holder.title, clash.other.title))
    keep = {owners.RESERVED: [*reserved, *table.entries_sharing(users)]}
    for host, titles in sorted(users.items()):
        what = f"Several namespaces serve {owners.shown(host)}: {', '.join(sorted(titles))}."
        yield Cut(f"{what} Only the first one could still change or create its objects.", keep)
    for _name, what in sorted(confused.items()):
        yield Cut(f"{what} Until then, one of them gets what is meant for the other.", {})


def _proxy(cluster: Cluster, facts: Object, instance: Object) -> Cut | None:
    """Return what may end TLS in front of an instance without Traefik knowing it, and the inputs that avoid a loop."""
    edge = [host["address"] for host in facts["topology"]["edge"]]
    to_ingress = [service for service in facts["all_edge_services"] if service["backends"] in OF_INGRESS]
    services = [one for one in to_ingress if one["backend_port"] in (instance["http_port"], instance["https_port"])]
    listed = [*instance["trusted_proxies"], *instance["proxy_protocol"]]
    others = [network for network in listed if not any(_has([network], address) for address in edge)]
    if others := others + [network for service in services for network in service["trusted_forwarders"]]:
        return Cut(f"{', '.join(others)} ends TLS and does not send X-Forwarded-Proto: https", {REDIRECT: False})
    untrusted = [address for address in edge if not _has(instance["trusted_proxies"], address)]
    ending = [one["name"] for one in services if one["certificates"] and (untrusted or one["proxy_protocol"])]
    if not ending:
        return None
    keep: dict[str, Any] = {REDIRECT: False}
    # Trust in an edge that passes connections through would let clients claim any address.
    if all(service["mode"] == "http" and not service["proxy_protocol"] for service in to_ingress):
        given = cluster.task.variable("plainkube_ingress_instances") or [{"name": TRAEFIK}]
        keep = {"plainkube_ingress_instances": [_trusting(one, to_ingress, edge) for one in given]}
    return Cut(f"the edge's service {ending[0]} ends TLS, until this run has reached the edge", keep)


def _trusting(given: Object, services: Sequence[Object], edge: Sequence[str]) -> Object:
    """Return an instance of the inventory, with the edge among its trusted proxies if that ends TLS for it."""
    [instance] = with_defaults(TRAEFIK, [given])
    if not any(service["certificates"] and service["backend_port"] == instance["http_port"] for service in services):
        return given
    return {**given, "trusted_proxies": list(dict.fromkeys([*instance["trusted_proxies"], *edge]))}


def _has(networks: Sequence[str], address: str) -> bool:
    return any(ip_address(address) in ip_network(network, strict=False) for network in networks)


def _looping(proxy: Cut, instance: Object, holders: Sequence[Holder]) -> Iterator[Cut]:
    if hosts := sorted(redirects.secure_hosts(instance, holders)):
        some = ", ".join(hosts[:3]) + (f" and {len(hosts) - 3} more" if hosts[3:] else "")
        yield Cut(
            f"The ingress instance {instance['name']} will redirect plain HTTP for {some} to HTTPS. Clients get into a "
            f"loop if {proxy.what}.",
            proxy.keep,
        )
