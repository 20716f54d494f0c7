# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a controller does not serve, although the API accepts it. Pure: no I/O.

Traefik only says so in its log (pkg/provider/kubernetes/ingress of 3.7).
tests/integration/api/ingress_audit/test_not_served.py compares this with Traefik.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._ingress.precedence import EXACT, EXPRESSION, PREFIX, losses, matcher_of, notes_of
from .objects import TO_F5, CheckContext, Ingress, Object, check, once
from .path_patterns import not_in_go
from .traefik_settings import Settings

SWITCH, NUMBER, TEXT = "[01tTfF]|true|True|TRUE|false|False|FALSE", "[+-]?[0-9]{1,19}", ".*"
# Traefik's annotations on Ingresses and Services, with their values. With any other, it skips the object.
VALUES = {
    r"router\.(entrypoints|middlewares|pathmatcher|rulesyntax|observability(\.traceverbosity)?)": TEXT,
    r"router\.tls(\.(options|certresolver|domains\.[0-9]+\.(main|sans)))?": TEXT,
    r"router\.priority": NUMBER,
    r"router\.observability\.(accesslogs|metrics|tracing)": SWITCH,
    r"service\.(middlewares|serversscheme|serverstransport|sticky(\.cookie(\.(name|samesite|path|domain))?)?)": TEXT,
    r"service\.(passhostheader|nativelb|nodeportlb|sticky\.cookie\.(secure|httponly))": SWITCH,
    r"service\.sticky\.cookie\.maxage": NUMBER,
}
HIGHEST_PRIORITY = 2**63 - 1 - 1000
# The annotations that name parts of Traefik's configuration: what they name, and what to do if it is missing.
MIDDLEWARE = ("middlewares", "define the middleware in ingress_traefik_middlewares, and write NAME@file")
REFERENCES = {
    "router.entrypoints": ("entryPoints", "use web or websecure"),
    "router.middlewares": MIDDLEWARE,
    "router.tls.options": ("options", "remove the annotation; ingress_traefik_tls_* apply to all Ingresses"),
    "router.tls.certresolver": ("certificatesResolvers", "remove the annotation, and name a Secret under tls"),
    "service.middlewares": MIDDLEWARE,
    "service.serverstransport": ("serversTransports", "remove it, and set serversTransport in the extra config"),
}
EXTERNAL = "set providers.kubernetesIngress.allowExternalNameServices in ingress_traefik_extra_config"


@check
def not_served(ingress: Ingress, given: CheckContext) -> list[str]:
    backends = [*(path["backend"] for _host, path in ingress.paths()), ingress.spec.get("defaultBackend") or {}]
    is_known = ingress.moves or ingress.controller in ("traefik", "f5-nginx")
    parts = ["a backend is a resource (use a Service)" for backend in backends if is_known and backend.get("resource")]
    if ingress.controller == "f5-nginx" or (ingress.moves and given.destination == TO_F5):
        parts += [f"{words} (only NGINX Plus serves it)" for words in _external(ingress, given)]
    if ingress.controller == "traefik":
        parts += _of_traefik(ingress, given)
        parts += [words for is_missing, words in _references(ingress, given) if is_missing]
    return once(parts)


@check
def reference_unsure(ingress: Ingress, given: CheckContext) -> list[str]:
    references = _references(ingress, given) if ingress.controller == "traefik" else ()
    return once(words for is_missing, words in references if is_missing is None)


def _services(ingress: Ingress, given: CheckContext) -> Iterator[tuple[str, Object]]:
    for name in once(backend["name"] for backend in ingress.backends()):
        if service := given.found.services.get((ingress.namespace, name)):
            yield name, service


def _external(ingress: Ingress, given: CheckContext) -> list[str]:
    return [f"Service {name} has the type ExternalName" for name, one in _services(ingress, given) if one["external"]]


def _annotated(ingress: Ingress, given: CheckContext) -> Iterator[tuple[str, str, str]]:
    """Yield the annotations that Traefik reads for an Ingress: how reports call each, its name and its value."""
    notes = notes_of(ingress.annotations)
    yield from ((name, name, value) for name, value in notes.items() if name.startswith("router."))
    for service, kept in _services(ingress, given):
        for name, value in kept.get("notes", {}).items():
            if name.startswith("service."):
                yield f"{name} of Service {service}", name, value


def _references(ingress: Ingress, given: CheckContext) -> Iterator[tuple[bool | None, str]]:
    """Yield whether Traefik lacks each thing that an Ingress needs, None if that is unknown, and the text."""
    settings = given.found.traefik.get(ingress.class_name, Settings())
    for label, name, value in _annotated(ingress, given):
        if name in REFERENCES and value:
            section, remedy = REFERENCES[name]
            for named in map(str.strip, value.split(",")):
                is_missing = settings.lacks(section, named)
                yield is_missing, f"{label}: {named}" + (f" (Traefik does not have it: {remedy})" if is_missing else "")
    for words in _external(ingress, given):
        is_missing = None if settings.allows_external_names is None else not settings.allows_external_names
        yield is_missing, f"{words} ({EXTERNAL})" if is_missing else words
    if settings.namespaces and ingress.namespace not in settings.namespaces:
        yield True, f"the instance does not serve the namespace {ingress.namespace} (add it to its namespaces)"


def _of_traefik(ingress: Ingress, given: CheckContext) -> Iterator[str]:
    """Yield what no configuration of Traefik serves."""
    for label, name, value in _annotated(ingress, given):
        wanted = next((VALUES[known] for known in VALUES if re.fullmatch(known, name)), None)
        if wanted is None:
            yield f"{label} (Traefik does not know this annotation: correct or remove it)"
        elif not re.fullmatch(wanted, value, re.DOTALL) or (wanted == NUMBER and int(value) > HIGHEST_PRIORITY):
            yield f"{label} (Traefik cannot read its value)"
    for name, service in _services(ingress, given):
        if service.get("headless") and service["notes"].get("service.nativelb", "").lower() in ("1", "t", "true"):
            yield f"service.nativelb of Service {name} (it has no cluster IP: remove the annotation)"
    notes = notes_of(ingress.annotations)
    for _host, path in ingress.paths():
        matcher = matcher_of(path, notes)
        if matcher not in (EXACT, PREFIX, EXPRESSION):
            yield f"router.pathmatcher: {matcher} (write {EXACT}, {PREFIX} or {EXPRESSION})"
        elif matcher == EXPRESSION and (missing := not_in_go(path["path"])):
            yield f"path {path['path']} (Traefik cannot compile {missing})"
    if ingress.spec.get("defaultBackend") and ingress.spec.get("rules"):
        yield "defaultBackend (Traefik ignores it beside rules: add the path / to each host)"
    if ("exact-path-loses", ingress.key) not in given.path_findings:
        legacy, strict = (losses(ingress.annotations, ingress.spec, mode) for mode in (False, True))
        yield from map(str, sorted(set(legacy) & set(strict)))
