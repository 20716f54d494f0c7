# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ingresses as the audit's checks see them: the controller of each, and related objects. Pure: no I/O."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from functools import cached_property, wraps
from itertools import islice
from typing import Any

from ..._ingress import precedence
from ..._kubernetes.metadata import CLASS_ANNOTATION
from .differences import Difference
from .routes import in_order, wildcard_of
from .traefik_settings import Settings

Object = dict[str, Any]
Key = tuple[str, str]
# The namespace, the backend and the annotations of a path.
Effect = tuple[str, str, str]

NGINX = "nginx.ingress.kubernetes.io/"
F5 = ("nginx.org/", "nginx.com/")
TRAEFIK = precedence.TRAEFIK
DEFAULT_CLASS_ANNOTATION = "ingressclass.kubernetes.io/is-default-class"
INGRESS_NGINX = "k8s.io/ingress-nginx"
# Controllers as IngressClasses name them, with their names here. A second ingress-nginx has a name of its own.
CONTROLLERS = (
    (re.compile(r"nginx\.org/.*"), "f5-nginx"),
    (re.compile(r"traefik\.io/.*"), "traefik"),
    (re.compile(r"k8s\.io/.*nginx.*|.*ingress-nginx.*"), "ingress-nginx"),
)
# Classes that the old annotation may name without an IngressClass.
NAMES_WITHOUT_CLASS = {"nginx": "ingress-nginx", "traefik": "traefik"}
IMAGE = re.compile(
    r"(?:^|/)(?:ingress-nginx[/-]controller|nginx-ingress-controller)(?:-chroot)?(?::(?P<tag>[^@]+))?(?:@|$)"
)
# What is between clients and Traefik: nothing that hides client addresses, a proxy that does, or unknown.
IN_FRONT = ("unknown", "nothing", "proxy", "proxy_protocol")
# The controller that replaces ingress-nginx: Traefik, or F5's NGINX Ingress Controller.
TO_TRAEFIK, TO_F5 = DESTINATIONS = ("traefik", "nginx")
# The program of ingress-nginx, which identifies it if its image has another name.
PROGRAM = "/nginx-ingress-controller"
# The characters that Traefik keeps from namespaces and names in its route names.
NAME_PART = re.compile(r"[A-Za-z0-9]+")
# The annotations that ingress-nginx reads with Go's ParseBool, and its short forms of true and false.
SWITCHES = frozenset(
    {
        "auth-always-set-cookie",
        "auth-keepalive-share-vars",
        "auth-tls-pass-certificate-to-upstream",
        "canary",
        "cors-allow-credentials",
        "disable-proxy-intercept-errors",
        "enable-access-log",
        "enable-cors",
        "enable-global-auth",
        "enable-modsecurity",
        "enable-opentelemetry",
        "enable-owasp-core-rules",
        "enable-rewrite-log",
        "force-ssl-redirect",
        "from-to-www-redirect",
        "http2-push-preload",
        "preserve-trailing-slash",
        "service-upstream",
        "session-cookie-change-on-failure",
        "session-cookie-conditional-samesite-none",
        "session-cookie-secure",
        "ssl-passthrough",
        "ssl-prefer-server-ciphers",
        "ssl-redirect",
        "use-port-in-redirects",
        "use-regex",
    }
)
# A finding names no more of the others that are involved, each of which has a finding of its own.
NAMED = 5
SHORT_BOOLEANS = {**dict.fromkeys(("1", "t", "T"), "true"), **dict.fromkeys(("0", "f", "F"), "false")}


@dataclass(frozen=True)
class Certificate:
    """The certificate in a TLS secret, without the key. fault: why it cannot be evaluated."""

    names: tuple[str, ...] = ()
    not_after: datetime | None = None
    fault: str = ""
    not_before: datetime | None = None

    @cached_property
    def _in_lower_case(self) -> set[str]:
        return {name.lower() for name in self.names}

    def covers(self, host: str) -> bool:
        """Return whether one of its names matches a host; a wildcard stands for one label."""
        return not self._in_lower_case.isdisjoint((host.lower(), wildcard_of(host.lower())))


@dataclass(frozen=True)
class Instance:
    """A running ingress-nginx, and what its command line says about the Ingresses that it serves."""

    kind: str
    namespace: str
    name: str
    version: str
    controller: str = INGRESS_NGINX
    class_name: str = "nginx"
    prefix: str = NGINX
    # The ConfigMap from which it reads its options, and the options.
    config_map: Key | None = None
    options: Mapping[str, str] = field(default_factory=dict)


@dataclass
class Found:
    """What was read from a cluster or from manifests. secrets and certificates are None if they were not to be read."""

    ingresses: list[Object] = field(default_factory=list)
    classes: dict[str, Object] = field(default_factory=dict)
    # By namespace and name.
    services: dict[Key, Object] = field(default_factory=dict)
    secrets: set[Key] | None = None
    certificates: dict[Key, Certificate] | None = None
    instances: list[Instance] = field(default_factory=list)
    # By class, as far as they are known.
    traefik: dict[str, Settings] = field(default_factory=dict)
    # The rest is for manifests. The rules that cannot be checked, with the reason.
    skipped: dict[str, str] = field(default_factory=dict)
    # The same for rules that cannot be checked for some Ingresses, with these.
    skipped_for: dict[str, tuple[str, set[Key]]] = field(default_factory=dict)
    # Those of the classes that are only known by their name.
    assumed_classes: set[str] = field(default_factory=set)


@dataclass(frozen=True)
class Ingress:
    """An Ingress as checks see it."""

    namespace: str
    name: str
    annotations: Mapping[str, str]
    spec: Mapping[str, Any]
    # Empty if it names none.
    class_name: str
    # ingress-nginx, f5-nginx, traefik, the controller's own name, or empty if its class is unknown.
    controller: str
    # The controller as its class names it, which distinguishes two of the same kind.
    served_by: str
    # The prefix of the annotations that its ingress-nginx reads.
    prefix: str = NGINX
    created: str = ""

    @property
    def key(self) -> Key:
        return self.namespace, self.name

    @cached_property
    def nginx(self) -> dict[str, str]:
        """The ingress-nginx annotations with an effect, without their prefix. A switch "1" is "true" here."""
        length = len(self.prefix)
        given = {key[length:]: value for key, value in self.annotations.items() if key.startswith(self.prefix)}
        return {name: SHORT_BOOLEANS.get(value, value) if name in SWITCHES else value for name, value in given.items()}

    def says(self, name: str) -> bool:
        """Return whether an ingress-nginx annotation is "true"."""
        return self.nginx.get(name, "").strip().lower() == "true"

    @property
    def asks(self) -> dict[str, str]:
        """What it asks ingress-nginx to do with a request, whatever the host name of the request."""
        return {name: value for name, value in self.nginx.items() if name != "server-alias"}

    @property
    def moves(self) -> bool:
        """Whether Traefik's provider for ingress-nginx would serve it."""
        return self.controller == "ingress-nginx" or (not self.controller and bool(self.nginx))

    @cached_property
    def hosts(self) -> list[str]:
        """The hosts of its rules, each once."""
        return list(dict.fromkeys(rule.get("host", "") for rule in self.spec.get("rules") or ()))

    @property
    def is_canary(self) -> bool:
        """Whether it is a canary for another Ingress with the same paths."""
        return self.says("canary")

    @property
    def redirect(self) -> str:
        """The address to which all its requests are redirected."""
        return self.nginx.get("temporal-redirect") or self.nginx.get("permanent-redirect") or ""

    @property
    def is_expressive(self) -> bool:
        """Whether it makes regular expressions of all paths of its hosts."""
        return self.says("use-regex") or bool(self.nginx.get("rewrite-target"))

    @property
    def cookie(self) -> tuple[str, str]:
        """Name and path of its session cookie in Traefik."""
        return self.nginx.get("session-cookie-name") or "INGRESSCOOKIE", self.nginx.get("session-cookie-path") or "/"

    def paths(self) -> Iterator[tuple[str, Object]]:
        """Yield every path with its host."""
        for rule in self.spec.get("rules") or ():
            for path in (rule.get("http") or {}).get("paths") or ():
                yield rule.get("host", ""), path

    @cached_property
    def by_host(self) -> dict[str, list[Object]]:
        """Its paths by their host."""
        found: dict[str, list[Object]] = {host: [] for host in self.hosts}
        for host, path in self.paths():
            found[host].append(path)
        return found

    @cached_property
    def by_service(self) -> dict[str, Object]:
        """The backends of its paths, by what service_of() calls them."""
        return {self.service_of(path["backend"]): path["backend"] for _host, path in self.paths()}

    @cached_property
    def tls_by_host(self) -> dict[str, Object]:
        """The first tls entry for each host."""
        return {host: entry for entry in reversed(self.spec.get("tls") or ()) for host in entry.get("hosts") or ()}

    @cached_property
    def _asked(self) -> str:
        return json.dumps(self.asks, sort_keys=True)

    def effect_of(self, path: Object) -> Effect:
        """Return what is equal for paths that do the same with a request."""
        return self.namespace, json.dumps(path["backend"], sort_keys=True), self._asked

    def service_of(self, backend: Mapping[str, Any]) -> str:
        """Return namespace, name and port of a backend's Service, empty if it is not a Service."""
        named = backend.get("service")
        if not named:
            return ""
        port = named.get("port") or {}
        return f"{self.namespace}/{named['name']}:{port.get('name') or port.get('number') or ''}"

    def backends(self) -> Iterator[Object]:
        """Yield every backend that is a Service."""
        backends = [path["backend"] for _host, path in self.paths()]
        if self.spec.get("defaultBackend"):
            backends.append(self.spec["defaultBackend"])
        yield from (backend["service"] for backend in backends if backend.get("service"))


@dataclass(frozen=True)
class VirtualHost:
    """The Ingresses of a controller with rules for a host. What each of them asks about the others is computed once."""

    name: str
    ingresses: list[Ingress]

    @cached_property
    def is_expressive(self) -> bool:
        """Whether all its paths are regular expressions."""
        return any(ingress.is_expressive for ingress in self.ingresses)

    @cached_property
    def paths(self) -> set[str | None]:
        """The paths, as they are written."""
        return {path.get("path") for item in self.ingresses for path in item.by_host[self.name]}

    @cached_property
    def asks_for_certificates(self) -> bool:
        """Whether clients need a certificate."""
        return any(ingress.nginx.get("auth-tls-secret") for ingress in self.ingresses)

    @cached_property
    def main(self) -> list[Ingress]:
        """The Ingresses that are not canaries."""
        return [ingress for ingress in self.ingresses if not ingress.is_canary]

    @cached_property
    def unmerged(self) -> list[Ingress]:
        """Those of them that F5's controller does not merge with others."""
        return [ingress for ingress in self.main if "nginx.org/mergeable-ingress-type" not in ingress.annotations]

    @cached_property
    def first(self) -> Ingress:
        """The Ingress that configures what no path matches. The host must have one that is not a canary."""
        return in_order(self.main)[0]

    @cached_property
    def roots(self) -> list[tuple[Ingress, Object]]:
        """The paths that are /, or an expression for everything, without those of canaries."""
        return [
            (ingress, path)
            for ingress in self.main
            for path in ingress.by_host[self.name]
            if path.get("path", "") in ("", "/", "/.*", "/(.*)")
        ]

    @cached_property
    def with_certificate(self) -> list[Ingress]:
        """The Ingresses that have the host in a tls entry."""
        return [ingress for ingress in self.ingresses if self.name in ingress.tls_by_host]

    @cached_property
    def by_cookie(self) -> Mapping[tuple[str, str], list[Ingress]]:
        """The Ingresses that set a session cookie, by its name and path."""
        found: dict[tuple[str, str], list[Ingress]] = {}
        for ingress in self.ingresses:
            if ingress.nginx.get("affinity") == "cookie" and not ingress.is_canary:
                found.setdefault(ingress.cookie, []).append(ingress)
        return found


@dataclass(frozen=True)
class CheckContext:
    """The context in which an Ingress is checked."""

    found: Found
    ingresses: list[Ingress]
    annotations: Mapping[str, Any]
    now: datetime
    expiry: timedelta
    allow_snippets: bool
    allow_cross_namespace: bool
    # What is between clients and Traefik: one of IN_FRONT.
    in_front: str = "unknown"
    destination: str = TO_TRAEFIK
    # Options of ingress-nginx that Traefik is already configured for.
    configured_options: Collection[str] = ()
    # The controllers in IngressClasses of ingress-nginx that Traefik serves.
    controllers: Collection[str] = (INGRESS_NGINX,)
    # Requests that others answer after the migration, by the Ingress that they belong to.
    answers: Mapping[Key, list[Difference]] = field(default_factory=dict)
    # Findings about the paths of Traefik's own classes, by rule and Ingress.
    path_findings: Mapping[tuple[str, Key], list[str]] = field(default_factory=dict)

    @cached_property
    def names(self) -> Mapping[str, list[Key]]:
        """The Ingresses that would migrate, by the name that Traefik gives their routes."""
        names: dict[str, list[Key]] = {}
        for ingress in self.ingresses:
            if ingress.moves and not ingress.is_canary:
                names.setdefault(route_name(ingress.key), []).append(ingress.key)
        return names

    @cached_property
    def places(self) -> Mapping[tuple[str, str, str, str], Mapping[Effect, list[Ingress]]]:
        """The Ingresses, without canaries, by controller, host, path and type, and then by the effect of that path."""
        places: dict[tuple[str, str, str, str], dict[Effect, list[Ingress]]] = {}
        for ingress in self.ingresses:
            for host, path in () if ingress.is_canary else ingress.paths():
                places.setdefault(place(ingress, host, path), {}).setdefault(ingress.effect_of(path), []).append(
                    ingress
                )
        return places

    @cached_property
    def hosts(self) -> Mapping[tuple[str, str], VirtualHost]:
        """The hosts, by controller and name."""
        found: dict[tuple[str, str], list[Ingress]] = {}
        for ingress in self.ingresses:
            for host in ingress.hosts:
                found.setdefault((ingress.served_by, host), []).append(ingress)
        return {key: VirtualHost(key[1], ingresses) for key, ingresses in found.items()}


Check = Callable[[Ingress, CheckContext], "list[str]"]
CHECKS: dict[str, Check] = {}


def check(function: Check) -> Check:
    """Register a function as the check of a rule, which has the same name with hyphens."""
    CHECKS[function.__name__.replace("_", "-")] = function
    return function


def check_for(destination: str) -> Callable[[Check], Check]:
    """Register a function as a check for one destination only."""

    def register(function: Check) -> Check:
        @wraps(function)
        def checked(ingress: Ingress, given: CheckContext) -> list[str]:
            return function(ingress, given) if given.destination == destination and ingress.moves else []

        return check(checked)

    return register


def once(parts: Iterable[str]) -> list[str]:
    """Return texts in order, without duplicates."""
    return list(dict.fromkeys(parts))


def others(ingress: Ingress, among: Iterable[Ingress]) -> Iterator[str]:
    """Yield namespace and name of the first few other Ingresses."""
    return islice(("/".join(other.key) for other in among if other is not ingress), NAMED)


def route_name(key: Key) -> str:
    """Return the name that Traefik's provider gives to the routes of an Ingress."""
    return "-".join(NAME_PART.findall("-".join(key)))


def place(ingress: Ingress, host: str, path: Mapping[str, Any]) -> tuple[str, str, str, str]:
    """Return the key that only one Ingress of a controller may have."""
    return ingress.served_by, host, path.get("path", ""), path.get("pathType", "")


# --- Controllers ------------------------------------------------------------------------------------------------------


def ingress_of(thing: Mapping[str, Any], classes: Mapping[str, Object], instances: Iterable[Instance] = ()) -> Ingress:
    """Return an Ingress as checks see it."""
    metadata, spec = thing["metadata"], thing["spec"]
    annotations = metadata.get("annotations") or {}
    name = spec.get("ingressClassName") or annotations.get(CLASS_ANNOTATION, "")
    if name in classes:
        served_by = str((classes[name].get("spec") or {}).get("controller", ""))
        instance = next((item for item in instances if item.controller == served_by), None)
        controller = "ingress-nginx" if instance else controller_of(classes[name])
    else:
        by_name = () if spec.get("ingressClassName") else instances
        instance = next((item for item in by_name if item.class_name == name), None)
        known = NAMES_WITHOUT_CLASS.get(name, "") if not spec.get("ingressClassName") else ""
        controller = "ingress-nginx" if instance else known
        served_by = instance.controller if instance else INGRESS_NGINX if known == "ingress-nginx" else known or name
    prefix = instance.prefix if instance else NGINX
    created = metadata.get("creationTimestamp") or ""
    return Ingress(
        metadata["namespace"], metadata["name"], annotations, spec, name, controller, served_by, prefix, created
    )


def controller_of(ingress_class: Mapping[str, Any]) -> str:
    """Return the controller of an IngressClass."""
    named = str((ingress_class.get("spec") or {}).get("controller", ""))
    return next((name for pattern, name in CONTROLLERS if pattern.fullmatch(named)), named)


def default_classes(classes: Mapping[str, Object]) -> list[str]:
    """Return the names of the IngressClasses that are marked as the default."""
    return sorted(
        name
        for name, thing in classes.items()
        if (thing["metadata"].get("annotations") or {}).get(DEFAULT_CLASS_ANNOTATION) == "true"
    )


def instance_in(kind: str, thing: Mapping[str, Any]) -> Instance | None:
    """Return the ingress-nginx that a Deployment or DaemonSet runs, or None."""
    metadata = thing["metadata"]
    for container in thing["spec"]["template"]["spec"].get("containers") or ():
        words = [*(container.get("command") or ()), *(container.get("args") or ())]
        match = IMAGE.search(container.get("image", ""))
        if not match and PROGRAM not in words:
            continue
        version = (match["tag"] if match else container.get("image", "").partition("@")[0].rpartition(":")[2]) or ""
        options = _options_in(words)
        namespace, slash, name = options.get("configmap", "").partition("/")
        return Instance(
            kind,
            metadata["namespace"],
            metadata["name"],
            version or "unknown",
            options.get("controller-class", INGRESS_NGINX),
            options.get("ingress-class", "nginx"),
            options.get("annotations-prefix", NGINX.rstrip("/")) + "/",
            (metadata["namespace"] if namespace == "$(POD_NAMESPACE)" else namespace, name) if slash else None,
        )
    return None


def _options_in(words: Iterable[str]) -> dict[str, str]:
    """Return the options of a command line, written as --name=value or --name value."""
    options: dict[str, str] = {}
    name = ""
    for word in words:
        if word.startswith("-"):
            name, _equals, value = word.lstrip("-").partition("=")
            options[name] = value
        elif name and not options[name]:
            options[name] = word
    return options
