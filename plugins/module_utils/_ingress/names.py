# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The names that an Ingress or a route takes in the routing table of an instance. Pure functions.

Besides host names, these are the names that the controllers give to backends, routes and certificates. They join them
with dashes, so web-api in the namespace shop and api in shop-web get the same one.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from .._contract.ingress_instances import F5_NGINX
from .._kubernetes.metadata import CLASS_ANNOTATION

Object = Mapping[str, Any]

GATEWAY_API = "/apis/gateway.networking.k8s.io/v1"
GATEWAYS = f"{GATEWAY_API}/gateways"
COLLECTIONS = {
    "Ingress": "/apis/networking.k8s.io/v1/ingresses",
    "HTTPRoute": f"{GATEWAY_API}/httproutes",
    "GRPCRoute": f"{GATEWAY_API}/grpcroutes",
    "TLSRoute": f"{GATEWAY_API}/tlsroutes",
}
HOST, BACKEND, ROUTE, SECRET = "host", "backend", "route", "Secret"
# The host name of an object that has none.
EVERY_HOST = "*"
PLAIN_HTTP = "plainkube.io/plain-http"
ENTRY_POINTS = "traefik.ingress.kubernetes.io/router.entrypoints"
OF_INGRESS_NGINX = "nginx.ingress.kubernetes.io/"
HOST_NAME = re.compile(r"(\*\.)?[a-z0-9][a-z0-9.-]*")
# Traefik puts the entry point before the name of a route, and a digest after it if an Ingress has that name twice.
ADDED_TO_ROUTES = re.compile(r"^(web-|websecure-)+|(-[0-9a-f]{20})+$")


class Name(NamedTuple):
    """A name in the routing table of an instance."""

    instance: str
    kind: str
    text: str


@dataclass(frozen=True)
class Holder:
    """An Ingress or a route with its names.

    since: when it was created. hosts: its host names, even if none of our instances serves it. secure: the host names
    for which it wants HTTPS only.
    """

    namespace: str
    title: str
    uid: str
    since: str
    names: frozenset[Name]
    hosts: frozenset[str] = frozenset()
    secure: frozenset[Name] = frozenset()


def covers(wide: str, host: str) -> bool:
    """Return whether a host name or a wildcard matches all requests that another one does."""
    return wide == host or (wide.startswith("*") and host.endswith(wide[1:]))


def narrower(one: str, other: str) -> str:
    """Return the host name or wildcard for the requests that both match, or nothing."""
    return other if covers(one, other) else one if covers(other, one) else ""


class Reader:
    """Finds the names of objects. instances: as in cluster_facts.ingress_instances."""

    def __init__(self, controller: str, instances: Sequence[Object], gateways: Iterable[Object]) -> None:
        self._controller, self._instances = controller, instances
        self._gateways = {(one["metadata"]["namespace"], one["metadata"]["name"]): one["spec"] for one in gateways}

    def holder(self, kind: str, thing: Object) -> Holder:
        """Return an object with its names."""
        metadata, spec = thing["metadata"], thing.get("spec") or {}
        namespace, notes = metadata["namespace"], metadata.get("annotations") or {}
        instances = [one for one in self._instances if namespace in (one["namespaces"] or [namespace])]
        secure: set[Name] = set()
        if kind == "Ingress":
            hosts, names = _hosts(spec, notes), set[Name]()
            # Traefik prefers the field, and NGINX the annotation.
            classes = {spec.get("ingressClassName"), notes.get(CLASS_ANNOTATION)}
            for instance in instances:
                if instance["class"] in classes:
                    derived = _of_f5(thing) if self._controller == F5_NGINX else _of_traefik(thing)
                    secure |= {Name(instance["name"], HOST, host) for host in _secure(spec, notes)}
                elif instance["ingress_nginx"] and not classes - {None} <= {one["class"] for one in self._instances}:
                    derived = _of_ingress_nginx(thing)
                else:
                    continue
                names |= {Name(instance["name"], *name) for name in (*derived, *((HOST, host) for host in hosts))}
        else:
            # Traefik's own names for routes of the Gateway API have a digest, and cannot collide.
            pairs = list(self._of_route(namespace, spec))
            hosts = {host for _class, host in pairs}
            names = {
                Name(instance["name"], HOST, host)
                for instance in instances
                for its_class, host in pairs
                if instance["gateway"] and self._controller != F5_NGINX and its_class in ("", instance["class"])
            }
        title, uid = f"{kind} {namespace}/{metadata['name']}", metadata.get("uid") or ""
        since = metadata.get("creationTimestamp") or ""
        return Holder(namespace, title, uid, since, frozenset(names), frozenset(hosts), frozenset(secure))

    def _of_route(self, namespace: str, spec: Object) -> Iterator[tuple[str, str]]:
        """Yield a route's host names, each after the class of its Gateway. A missing Gateway could get any class."""
        for parent in spec.get("parentRefs") or ():
            if parent.get("kind", "Gateway") != "Gateway":
                continue
            gateway = self._gateways.get((parent.get("namespace") or namespace, parent["name"]), {})
            inherited = [
                listener.get("hostname") or EVERY_HOST
                for listener in gateway.get("listeners", ())
                if parent.get("sectionName") in (None, listener["name"])
            ]
            yield from ((gateway.get("gatewayClassName", ""), host) for host in spec.get("hostnames") or inherited)


def _rule_hosts(spec: Object) -> set[str]:
    return {rule.get("host") or EVERY_HOST for rule in spec.get("rules") or [{}]}


def _hosts(spec: Object, notes: Mapping[str, str]) -> set[str]:
    """Return the host names of an Ingress, with those that ingress-nginx, and Traefik in its place, would add."""
    hosts = _rule_hosts(spec)
    if f"{OF_INGRESS_NGINX}from-to-www-redirect" in notes:
        hosts |= {host[4:] if host.startswith("www.") else f"www.{host}" for host in hosts if "*" not in host}
    aliases = (alias.strip().rstrip(".") for alias in notes.get(f"{OF_INGRESS_NGINX}server-alias", "").split(","))
    # A regular expression can match anything.
    return hosts | {alias if HOST_NAME.fullmatch(alias) else EVERY_HOST for alias in map(str.lower, aliases) if alias}


def _secure(spec: Object, notes: Mapping[str, str]) -> set[str]:
    """Return the host names that an Ingress both serves and lists under tls."""
    points = next((value for name, value in notes.items() if name.lower() == ENTRY_POINTS), "")
    if notes.get(PLAIN_HTTP) == "true" or (points and "websecure" not in points):
        return set()
    return {
        narrower(host, listed)
        for entry in spec.get("tls") or ()
        for listed in entry.get("hosts") or [EVERY_HOST]
        for host in _rule_hosts(spec)
        # A wildcard certificate is valid for one level.
        if EVERY_HOST in (host, listed) or host.count(".") == listed.count(".")
    } - {"", EVERY_HOST}


def _joined(thing: Object, *parts: str) -> str:
    """Return the namespace and the parts as Traefik joins them: one dash for all that is neither letter nor digit."""
    return "-".join(re.findall(r"[^\W_]+", "-".join((thing["metadata"]["namespace"], *parts))))


def _backends(thing: Object) -> Iterator[tuple[str, str, str]]:
    """Yield host name, path, and Service with its port."""
    spec = thing["spec"]
    paths: list[tuple[str, Object]] = [
        (rule.get("host", ""), path)
        for rule in spec.get("rules") or ()
        for path in (rule.get("http") or {}).get("paths", ())
    ]
    for host, path in [*paths, ("", {"backend": spec.get("defaultBackend") or {}})]:
        if service := path["backend"].get("service"):
            port = service["port"].get("name") or service["port"].get("number")
            yield host, path.get("path", ""), f"{service['name']}-{port}"


def _secrets(thing: Object, *more: str | None) -> Iterator[tuple[str, str]]:
    names = [*(entry.get("secretName") for entry in thing["spec"].get("tls") or ()), *more]
    return ((SECRET, f"{thing['metadata']['namespace']}-{name}") for name in names if name)


def _of_traefik(thing: Object) -> Iterator[tuple[str, str]]:
    for host, path, service in _backends(thing):
        yield BACKEND, _joined(thing, service)
        yield ROUTE, ADDED_TO_ROUTES.sub("", _joined(thing, thing["metadata"]["name"], host + path))
    yield from _secrets(thing)


def _of_ingress_nginx(thing: Object) -> Iterator[tuple[str, str]]:
    name = thing["metadata"]["name"]
    yield ROUTE, _joined(thing, name)
    if thing["spec"].get("defaultBackend"):
        yield BACKEND, _joined(thing, name, "default-backend")
    for _host, _path, service in _backends(thing):
        yield BACKEND, _joined(thing, service)
        yield BACKEND, _joined(thing, name, service)
    yield from _secrets(thing)


def _of_f5(thing: Object) -> Iterator[tuple[str, str]]:
    metadata = thing["metadata"]
    file = f"{metadata['namespace']}-{metadata['name']}"
    yield ROUTE, file
    yield from ((BACKEND, f"{file}-{host}-{service}") for host, _path, service in _backends(thing))
    yield from _secrets(thing, (metadata.get("annotations") or {}).get("nginx.org/basic-auth-secret"))
