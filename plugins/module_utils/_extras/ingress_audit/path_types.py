# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Who answers a request to Traefik's own class, with legacy and with strict path matching. Pure: no I/O.

Traefik creates a route for each path, and of all matching routes the one with the highest priority wins. By default,
that is the length of its rule (pkg/provider/kubernetes/ingress/kubernetes.go of 3.7). Strict matching changes what a
prefix matches, and makes its rule longer. tests/integration/api/ingress_audit/test_path_types.py compares this with
Traefik.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from ..._ingress.precedence import EXACT, EXPRESSION, PREFIX, has_prefix, matcher_of, notes_of, rule_length
from ..._kubernetes.metadata import is_strict
from .differences import answer_words, requests
from .objects import TRAEFIK, CheckContext, Ingress, check
from .path_patterns import ByStart, TooCostlyError, compiled, not_in_go
from .routes import Key, Path, Site, wildcard_of

# The priority of the route for an Ingress that only has a default backend.
LOWEST = -(2**31)


@dataclass(frozen=True)
class Route:
    """A path of an Ingress in Traefik. given_priority: 0 unless an annotation sets it."""

    path: Path
    matcher: str
    given_priority: int = 0
    middlewares: str = ""

    @cached_property
    def priority(self) -> dict[bool, int]:
        """Its priority, by whether the instance is strict."""
        parts = (self.path.host, self.matcher, self.path.path)
        return {strict: self.given_priority or rule_length(*parts, strict) for strict in (False, True)}

    def matches(self, request: str, strict: bool) -> bool:
        """Return whether it matches the path of a request. Raises TooCostlyError."""
        own = self.path.path
        if self.matcher == EXACT:
            return request == own
        if self.matcher == EXPRESSION:
            # Unlike the expressions of ingress-nginx, it is case-sensitive and can match anywhere in the path.
            compiled(f".*{own}", request)
            return bool(re.search(own, request, flags=re.ASCII))
        return has_prefix(request, own, strict)


def routes_of(ingress: Ingress) -> Iterator[Route]:
    """Yield the routes that Traefik creates for an Ingress of its own class."""
    notes = notes_of(ingress.annotations)
    middlewares = notes.get("router.middlewares", "")
    priority = notes.get("router.priority") or "0"
    if not re.fullmatch(r"[+-]?[0-9]{1,19}", priority):
        return
    default = ingress.service_of(ingress.spec.get("defaultBackend") or {})
    if default and not ingress.spec.get("rules"):
        yield Route(Path("", "/", False, ingress.key, default), PREFIX, LOWEST, middlewares)
    for host, item in ingress.paths():
        text, service = item.get("path") or "", ingress.service_of(item["backend"])
        matcher = matcher_of(item, notes)
        is_valid = matcher in (EXACT, PREFIX) or (matcher == EXPRESSION and not not_in_go(text))
        if service and is_valid and (host or text):
            yield Route(Path(host, text, matcher == EXACT, ingress.key, service), matcher, int(priority), middlewares)


class Table:
    """The routes of one instance."""

    def __init__(self, ingresses: Iterable[Ingress]) -> None:
        self._by_host: dict[str, list[Route]] = {}
        for ingress in ingresses:
            for route in routes_of(ingress):
                self._by_host.setdefault(route.path.host, []).append(route)
        self._by_start = {
            host: ByStart(("" if route.matcher == EXPRESSION else route.path.path.rstrip("/"), route) for route in own)
            for host, own in self._by_host.items()
        }

    def samples(self) -> Iterator[tuple[str, str]]:
        """Yield host and path of requests for each route, and next to and below it. Short paths come first."""
        sites = [
            Site(route.path.owner, (route.path,), use_regex=route.matcher == EXPRESSION)
            for routes in self._by_host.values()
            for route in routes
        ]
        for host, paths in requests(sites):
            yield from ((host, path) for path in sorted(paths, key=len))

    def matching(self, host: str, path: str, strict: bool) -> list[Route]:
        """Return the routes that match a request. Raises TooCostlyError."""
        tables = (self._by_start[name] for name in (host, wildcard_of(host), "") if name in self._by_start)
        return [route for table in tables for route in table.candidates(path) if route.matches(path, strict)]


def winners(routes: Sequence[Route], strict: bool) -> tuple[Route, ...]:
    """Return the routes with the highest priority. Between several, Traefik's choice is random."""
    most = max((route.priority[strict] for route in routes), default=0)
    return tuple(route for route in routes if route.priority[strict] == most)


def _effect(routes: Iterable[Route]) -> set[tuple[str, str]]:
    return {(route.path.service, route.middlewares) for route in routes}


def _words(routes: Iterable[Route]) -> str:
    return " or ".join(dict.fromkeys(answer_words(route.path) for route in routes)) or "404"


def _advice(exact: Route, routes: Iterable[Route]) -> str:
    """Return how an Exact path wins against other routes, with either path matching."""
    above = max(route.priority[True] for route in routes) + 1
    if not exact.path.host or exact.path.host.startswith("*"):
        return f"move the Exact path {exact.path.path} to an Ingress for one host name, with a router.priority"
    return f'move the Exact path {exact.path.path} to an Ingress of its own, with {TRAEFIK}router.priority: "{above}"'


def _compared(table: Table, strict: bool) -> Iterator[tuple[str, Key, object, str]]:
    """Yield findings about an instance: the rule, the Ingress, what makes two findings the same, and the text."""
    for host, path in table.samples():
        try:
            now, later = table.matching(host, path, strict), table.matching(host, path, True)
        except TooCostlyError:
            continue
        today, then = winners(now, strict), winners(later, True)
        # An Exact path for all hosts is not meant to win on a host that has its own routes.
        closest = next((route.path.host for route in now), "")
        for route in now:
            is_meant = route.matcher == EXACT and route.path.host == closest
            if is_meant and _effect(today) != _effect([route]) and any(other.matcher != EXACT for other in today):
                words = f"http://{host}{path}: answered by {_words(today)}; {_advice(route, [*now, *later])}"
                yield "exact-path-loses", route.path.owner, route, words
        if _effect(today) != _effect(then):
            words = f"http://{host}{path}: today {_words(today)}, then {_words(then)}"
            if today and today[0].matcher == EXACT:
                words += f"; to keep this, {_advice(today[0], later)}"
            yield "strict-paths-change", (today or then)[0].path.owner, (host, today, then), words


def path_findings(given: CheckContext) -> dict[tuple[str, Key], list[str]]:
    """Return the findings by rule and Ingress. How a Traefik that others installed matches paths is not known."""
    found: dict[tuple[str, Key], dict[object, str]] = {}
    for name, thing in given.found.classes.items():
        if (thing["metadata"].get("labels") or {}).get("app.kubernetes.io/managed-by") != "plainkube":
            continue
        table = Table(item for item in given.ingresses if (item.class_name, item.controller) == (name, "traefik"))
        for rule, owner, same, words in _compared(table, is_strict(thing)):
            found.setdefault((rule, owner), {}).setdefault(same, words)
    return {key: list(texts.values()) for key, texts in found.items()}


@check
def strict_paths_change(ingress: Ingress, given: CheckContext) -> list[str]:
    return given.path_findings.get(("strict-paths-change", ingress.key), [])


@check
def exact_path_loses(ingress: Ingress, given: CheckContext) -> list[str]:
    return given.path_findings.get(("exact-path-loses", ingress.key), [])
