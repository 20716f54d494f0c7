# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which Ingress answers a request: by the rules of ingress-nginx, and by those of Traefik after a migration.

ingress-nginx creates a server for each host, with locations for all paths that Ingresses have there (controller.go,
location.go and template.go of 1.15.1). Traefik's provider creates a route for each path, and of all matching routes the
one with the longest rule wins (build.go and translator.go of 3.7). Tests compare the latter with a running Traefik.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Protocol, TypeVar

from .path_patterns import ByStart, compiled, not_in_go, start_of

Key = tuple[str, str]


@dataclass(frozen=True)
class Path:
    """A path of an Ingress. An empty host means all hosts, an empty path the default backend."""

    host: str
    path: str
    exact: bool
    owner: Key
    # Namespace, name and port.
    service: str


@dataclass(frozen=True)
class Site:
    """What matters about an Ingress for the question who answers. Canaries are left out: they share the paths of
    others."""

    key: Key
    paths: tuple[Path, ...]
    # The backend for requests that match no path of its hosts.
    default: Path | None = None
    aliases: tuple[str, ...] = ()
    use_regex: bool = False
    rewrite: str = ""
    # Decides between two Ingresses with the same path: the older one wins.
    created: str = ""
    # Whether Traefik's provider skips the whole Ingress.
    skipped: bool = False

    @property
    def hosts(self) -> Iterator[str]:
        """The hosts of its rules, each once."""
        return iter(dict.fromkeys(path.host for path in self.paths))


def wildcard_of(host: str) -> str:
    """Return the wildcard that matches a host. For both controllers, * stands for one label."""
    return f"*.{host.partition('.')[2]}"


class Dated(Protocol):
    """An Ingress in any form."""

    @property
    def key(self) -> Key: ...

    @property
    def created(self) -> str: ...


Item = TypeVar("Item", bound=Dated)


def in_order(sites: Iterable[Item]) -> list[Item]:
    """Return Ingresses in the order of both controllers: the oldest first, then by name in reverse."""
    return sorted(sorted(sites, key=lambda site: "/".join(site.key), reverse=True), key=lambda site: site.created)


# --- ingress-nginx ----------------------------------------------------------------------------------------------------


@dataclass
class _Location:
    """A location in a server. place: the path as it is matched. path: as it was written."""

    path: str
    exact: bool
    answer: Path | None
    is_default: bool = False
    plain: bool = True


class _Server:
    """The server that ingress-nginx creates for a host."""

    def __init__(self, root: Path | None) -> None:
        self.locations = [_Location("/", False, root, is_default=True)]
        self._first = {"/": self.locations[0]}

    def add(self, path: Path, site: Site) -> None:
        """Add a path of an Ingress, unless another Ingress already has it (getBackendServers)."""
        where = path.path or "/"
        plain = not site.use_regex and site.rewrite in ("", where)
        there = self._first.get(where)
        if there and there.exact == path.exact:
            if there.is_default:
                there.answer, there.is_default, there.plain = path, False, plain
            return
        location = _Location(where, path.exact, path, plain=plain)
        self._first.setdefault(where, location)
        self.locations.append(location)

    @cached_property
    def _is_plain(self) -> bool:
        return all(location.plain for location in self.locations)

    def start(self, path: str) -> str:
        """Return how all requests begin that a location with this path can affect, in lower case."""
        start = path if self._is_plain else min(start_of(path), start_of(path.rstrip("/") + "/"), key=len)
        return start.rstrip("/").lower()

    @cached_property
    def _by_start(self) -> ByStart[int]:
        return ByStart((self.start(location.path), number) for number, location in enumerate(self.locations))

    def part_for(self, requests: Iterable[str]) -> _Server:
        """Return a copy with only the locations that can affect these requests. Plain paths can be added to it."""
        numbers = {number for request in requests for number in self._by_start.candidates(request)}
        part = _Server(None)
        part.locations = [replace(self.locations[number]) for number in sorted(numbers)]
        part._first = {location.path: location for location in reversed(part.locations)}
        part._is_plain = self._is_plain
        return part

    @cached_property
    def _table(self) -> tuple[ByStart[tuple[str, Path | None]], dict[str, Path | None], dict[str, Path | None]]:
        """Return expressions in order, exact paths, and prefixes (updateServerLocations, buildLocation)."""
        ordered = sorted(self.locations, key=lambda location: location.path, reverse=True)
        ordered.sort(key=lambda location: len(location.path), reverse=True)
        exact = {location.path for location in ordered if location.exact}
        places: list[tuple[str, bool, Path | None]] = []
        for location in ordered:
            if location.exact or location.path == "/" or not location.plain:
                places.append((location.path, location.exact, location.answer))
                continue
            places.append((location.path.rstrip("/") + "/", False, location.answer))
            if location.path not in exact:
                places.append((location.path, True, location.answer))
        if not self._is_plain:
            # A single rewrite or expression on a host turns all its paths into expressions, including exact ones.
            return ByStart((start_of(place), (place, answer)) for place, _exact, answer in places), {}, {}
        tables: tuple[dict[str, Path | None], dict[str, Path | None]] = ({}, {})
        for place, is_exact, answer in places:
            tables[not is_exact].setdefault(place, answer)
        return ByStart(()), *tables

    def answer(self, path: str) -> Path | None:
        """Return who answers. Raises TooCostlyError if an expression is too expensive to try."""
        expressions, exact, prefixes = self._table
        if expressions:
            tried = expressions.candidates(path)
            return next((answer for pattern, answer in tried if compiled(pattern, path).search(path)), None)
        if path in exact:
            return exact[path]
        # NGINX redirects to the path with a slash.
        if f"{path}/" in prefixes:
            return prefixes[f"{path}/"]
        return next((prefixes[prefix] for prefix in _directories(path) if prefix in prefixes), None)


def _directories(path: str) -> Iterator[str]:
    """Yield the parent directories of a path, longest first, each with a trailing /."""
    end = len(path)
    while end > 0 and (end := path.rfind("/", 0, end)) >= 0:
        yield path[: end + 1]


class IngressNginx:
    """Who answers with ingress-nginx."""

    def __init__(self, sites: Iterable[Site]) -> None:
        self._servers: dict[str, _Server] = {"": _Server(None)}
        ordered = in_order(sites)
        for site in ordered:
            catch_all = self._servers[""].locations[0]
            if site.default and not site.paths and catch_all.is_default:
                catch_all.answer, catch_all.is_default = site.default, False
            for host in site.hosts:
                if host not in self._servers:
                    self._servers[host] = _Server(site.default)
        aliases: dict[str, _Server] = {}
        for site in ordered:
            for path in site.paths:
                self._servers[path.host].add(path, site)
                for alias in site.aliases:
                    if alias not in self._servers:
                        aliases.setdefault(alias, self._servers[path.host])
        self._servers.update(aliases)

    def answer(self, host: str, path: str) -> Path | None:
        """Return who answers a request, or None. Raises TooCostlyError if that cannot be determined."""
        return self.server(host).answer(path)

    def server(self, host: str) -> _Server:
        """Return the server that gets the requests for a host."""
        return self._servers.get(host) or self._servers.get(wildcard_of(host)) or self._servers[""]


# --- Traefik ----------------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class _Route:
    priority: int
    answer: Path


@dataclass
class _Routes:
    """The routes of a host: by exact path, by prefix, and with expressions."""

    exact: dict[str, list[_Route]] = field(default_factory=dict)
    prefixes: dict[str, list[_Route]] = field(default_factory=dict)
    expressions: list[tuple[str, _Route]] = field(default_factory=list)

    @cached_property
    def _by_start(self) -> ByStart[tuple[str, _Route]]:
        ordered = sorted(self.expressions, key=lambda item: item[1].priority, reverse=True)
        return ByStart((start_of(item[0]), item) for item in ordered)

    def matching(self, path: str) -> Iterator[_Route]:
        """Yield the matching routes; of those with expressions, only the ones that can win."""
        yield from self.exact.get(path, ())
        for place in (path, *(directory.rstrip("/") for directory in _directories(path))):
            yield from self.prefixes.get(place, ())
        best = None
        for pattern, route in self._by_start.candidates(path):
            if best is not None and route.priority < best:
                return
            if compiled(pattern, path).search(path):
                best = route.priority
                yield route


def quoted(text: str) -> str:
    """Return a text as Traefik's provider quotes it in a rule."""
    return json.dumps(text, ensure_ascii=False)


def rule_of(path: Path, aliases: Sequence[str], is_expression: bool) -> str:
    """Return the rule of a route; the longest rule wins (buildRule)."""
    parts = []
    if path.host:
        hosts = [f"Host({quoted(host)})" for host in (path.host, *aliases)]
        parts.append(f"({' || '.join(hosts)})" if len(hosts) > 1 else hosts[0])
    if path.path and path.exact:
        parts.append(f"Path({quoted(path.path)})")
    elif path.path and is_expression:
        parts.append(f"PathRegexp({quoted('(?i)^' + path.path)})")
    elif path.path == "/":
        parts.append('PathPrefix("/")')
    elif path.path:
        base = path.path[:-1] if path.path.endswith("/") else path.path
        parts.append(f"(Path({quoted(base)}) || PathPrefix({quoted(base + '/')}))")
    return " && ".join(parts)


class Traefik:
    """Who answers with Traefik's provider for ingress-nginx."""

    def __init__(self, sites: Iterable[Site]) -> None:
        self._hosts: dict[str, _Routes] = {}
        self._catch_all: Path | None = None
        served = [site for site in in_order(sites) if not site.skipped]
        self._named = {host for site in served for host in site.hosts}
        self._expressive = {host for site in served if site.use_regex or site.rewrite for host in site.hosts}
        self._claimed: dict[str, Key] = {}
        for site in served:
            for alias in site.aliases:
                self._claimed.setdefault(alias, site.key)
        for site in served:
            aliases = self._aliases(site)
            for path in site.paths:
                self._add(path, aliases, path.host in self._expressive)
            if site.default and not site.paths:
                self._catch_all = self._catch_all or site.default
            elif site.default:
                for host in site.hosts:
                    default = Path(host, "", False, site.default.owner, site.default.service)
                    self._add(default, aliases, False)

    def _aliases(self, site: Site) -> list[str]:
        """Return the aliases of an Ingress that are neither hosts nor aliases of an older one."""
        free = (alias for alias in site.aliases if alias not in self._named)
        return [alias for alias in free if self._claimed.get(alias, site.key) == site.key]

    def _add(self, path: Path, aliases: Sequence[str], is_expression: bool) -> None:
        is_expression = is_expression and not path.exact and bool(path.path)
        if is_expression and not_in_go(path.path):
            return
        rule = rule_of(path, aliases, is_expression)
        if not rule:
            # The default backend of an Ingress for all hosts: Traefik does not accept routes without a rule.
            return
        route = _Route(len(rule.encode()), path)
        for host in (path.host, *(aliases if path.host else ())):
            routes = self._hosts.setdefault(host, _Routes())
            if is_expression:
                routes.expressions.append((path.path, route))
            elif path.exact:
                routes.exact.setdefault(path.path, []).append(route)
            else:
                routes.prefixes.setdefault(path.path.rstrip("/"), []).append(route)

    def answers(self, host: str, path: str) -> list[Path]:
        """Return who answers a request: nobody, one, or several between which the choice is random.

        Raises TooCostlyError if that cannot be determined.
        """
        _priority, found = self.best(host, path)
        return found

    def answers_with(self, site: Site, host: str, path: str) -> list[Path]:
        """Return who would answer a request after the addition of an Ingress with plain paths for known hosts."""
        added = Traefik(())
        for own in site.paths:
            added._add(own, self._aliases(site), own.host in self._expressive)
        both = (self.best(host, path), added.best(host, path))
        most = max(priority for priority, _found in both)
        return [answer for priority, found in both if priority == most for answer in found]

    def best(self, host: str, path: str) -> tuple[int, list[Path]]:
        """Return who answers a request, and the length of the winning rule."""
        tables = (self._hosts.get(name) for name in (host, wildcard_of(host), ""))
        found = [route for table in tables if table for route in table.matching(path)]
        if not found:
            return 0, [self._catch_all] if self._catch_all else []
        most = max(route.priority for route in found)
        return most, list(dict.fromkeys(route.answer for route in found if route.priority == most))
