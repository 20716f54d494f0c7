# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds requests that another Ingress answers after a migration to Traefik, and additions that prevent this.

Sample requests are compared: for each host, all paths of its Ingresses, and paths next to and below them.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from .path_patterns import TooCostlyError, examples, not_in_go
from .routes import IngressNginx, Key, Path, Site, Traefik, rule_of, wildcard_of

# A host that no Ingress names, and a label that represents everything that a wildcard matches.
UNKNOWN_HOST = "any.host.invalid"
ANY_LABEL = "any-name"
# An alias that no client uses makes the rules of an Ingress longer, and the longest rule wins.
ALIAS_END = "first.invalid"
LONGEST_LABEL = 63
# Later than every existing Ingress.
NEWEST = "9999"


@dataclass(frozen=True)
class Difference:
    """A request with a different answer after the migration. today: None if nobody answers, which is 404."""

    host: str
    path: str
    today: Path | None
    then: tuple[Path, ...]
    # An additional Ingress that changes nothing for ingress-nginx, and with which Traefik answers as before.
    cure: Site | None = None


def differences(sites: Iterable[Site], same: Callable[[Key, Key], bool]) -> list[Difference]:
    """Return the requests whose answer changes, one example for each pair of Ingresses on a host.

    Without requests for paths that Traefik skips. same: whether two Ingresses treat a request the same, except for the
    Service that gets it.
    """
    given = list(sites)
    by_key = {site.key: site for site in given}
    old, new = IngressNginx(given), Traefik(given)
    found: dict[tuple[str, Path | None, tuple[Path, ...]], Difference] = {}
    asked = dict(requests(given))
    for host, paths in asked.items():
        for path in paths:
            try:
                today, then = old.answer(host, path), tuple(new.answers(host, path))
            except TooCostlyError:
                continue
            left_out = today is not None and _left_out(today, by_key[today.owner])
            if not left_out and not _unchanged(today, then, same):
                key = (host, today, then)
                if key not in found or len(path) < len(found[key].path):
                    found[key] = Difference(host, path, today, then)
    cures = _Remedies(given, asked)
    return [replace(item, cure=cures.of(item)) for item in found.values()]


def answer_words(path: Path) -> str:
    """Return who answers, as text for reports."""
    return f"{path.service} by {'/'.join(path.owner)}"


def _unchanged(today: Path | None, then: tuple[Path, ...], same: Callable[[Key, Key], bool]) -> bool:
    if today is None:
        return not then
    return bool(then) and all(
        other.service == today.service and (other.owner == today.owner or same(other.owner, today.owner))
        for other in then
    )


def _left_out(path: Path, site: Site) -> bool:
    """Return whether Traefik skips a path, which is a finding of its own (annotation_checks.left_out)."""
    return site.skipped or bool((site.use_regex or site.rewrite) and not_in_go(path.path))


class _Host:
    """Who answers for one host. Trying an addition only costs as much as the requests that it can affect."""

    def __init__(self, name: str, sites: list[Site], paths: Iterable[str]) -> None:
        self.traefik = Traefik(sites)
        self._server = IngressNginx(sites).server(name)
        self._today = {path: _service(self._server.answer(path)) for path in paths}
        self._sorted = sorted((path.lower(), path) for path in self._today)

    def is_unchanged_by(self, site: Site) -> bool:
        """Return whether ingress-nginx chooses the same Services with another Ingress, which has one plain path."""
        (path,) = site.paths
        affected = list(self._beginning_with(self._server.start(path.path)))
        server = self._server.part_for(affected)
        server.add(path, site)
        return all(_service(server.answer(request)) == self._today[request] for request in affected)

    def _beginning_with(self, start: str) -> Iterator[str]:
        at = bisect_left(self._sorted, (start, ""))
        while at < len(self._sorted) and self._sorted[at][0].startswith(start):
            yield self._sorted[at][1]
            at += 1


class _Remedies:
    """Finds Ingresses that keep requests where they are, and tests each with the rules of both controllers."""

    def __init__(self, sites: Iterable[Site], asked: Mapping[str, list[str]]) -> None:
        self._sites = {site.key: site for site in sites}
        self._asked = asked
        self._by_host: dict[str, dict[Key, list[Path]]] = {}
        self._counts: dict[Key, int] = {}
        self._hosts: dict[str, _Host] = {}
        for site in self._sites.values():
            for host in (*site.aliases, *(("",) if site.default and not site.paths else ())):
                self._by_host.setdefault(host, {})[site.key] = []
            for path in site.paths:
                self._by_host.setdefault(path.host, {}).setdefault(site.key, []).append(path)

    def of(self, item: Difference) -> Site | None:
        """Return an Ingress with one path that preserves the answer to a request, None if no simple one does."""
        if item.today is None or not item.then or not item.today.host:
            return None
        owner = self._sites[item.today.owner]
        if owner.use_regex or owner.rewrite or owner.skipped:
            return None
        try:
            host = self._host(item.host)
            # If a longer path of another host won, this host gets that path too.
            taken = item.today if item.today.exact or item.then[0].host == item.today.host else item.then[0]
            path = replace(item.today, path=taken.path, exact=taken.exact)
            longest, _answers = host.traefik.best(item.host, item.path)
            self._counts[owner.key] = number = self._counts.get(owner.key, 0) + 1
            key = (owner.key[0], f"{owner.key[1]}-first-{number}")
            aliases = _aliases(path, f"{key[1]}.{key[0]}.{ALIAS_END}", longest)
            cure = Site(key, (replace(path, owner=key),), aliases=aliases, created=NEWEST)
            then = [answer.service for answer in host.traefik.answers_with(cure, item.host, item.path)]
            works = then == [item.today.service] and host.is_unchanged_by(cure)
        except TooCostlyError:
            return None
        return cure if works else None

    def _host(self, host: str) -> _Host:
        """Return a host with the Ingresses that can answer for it."""
        if host not in self._hosts:
            paths: dict[Key, list[Path]] = {}
            for name in dict.fromkeys((host, wildcard_of(host), "")):
                for key, own in self._by_host.get(name, {}).items():
                    paths.setdefault(key, []).extend(own)
            # An alias gets the paths of all hosts.
            sites = (self._sites[key] for key in paths)
            near = [site if site.aliases else replace(site, paths=tuple(paths[site.key])) for site in sites]
            self._hosts[host] = _Host(host, near, self._asked[host])
        return self._hosts[host]


def _service(answer: Path | None) -> str:
    return answer.service if answer else ""


def _aliases(path: Path, name: str, longest: int) -> tuple[str, ...]:
    """Return an alias that makes a path's rule longer than another one, empty if it is longer anyway."""
    if len(rule_of(path, (), False)) > longest:
        return ()
    missing = longest + 1 - len(rule_of(path, (name,), False))
    return (f"{'x' * min(max(missing - 1, 1), LONGEST_LABEL)}.{name}",) if missing > 0 else (name,)


def requests(sites: Iterable[Site]) -> Iterator[tuple[str, list[str]]]:
    """Yield each host with its sample paths."""
    by_host: dict[str, set[str]] = {}
    # Includes paths of other hosts, to detect requests that move between them.
    elsewhere: dict[str, set[str]] = {}
    for site in sites:
        for path in site.paths:
            tried = list(examples(path.path) if site.use_regex or site.rewrite else _beside(path.path))
            by_host.setdefault(path.host, {"/", f"/{ANY_LABEL}"}).update(tried)
            elsewhere.setdefault(path.host, set()).update(tried[:1])
        if site.default and not site.paths:
            by_host.setdefault("", {"/", f"/{ANY_LABEL}"})
        for alias in site.aliases:
            if not alias.endswith(ALIAS_END):
                by_host.setdefault(alias, set()).update(path.path or "/" for path in site.paths)
    for host, paths in by_host.items():
        real = host.replace("*", ANY_LABEL, 1) if host else UNKNOWN_HOST
        yield real, sorted(paths.union(*(elsewhere.get(name, ()) for name in (wildcard_of(real), ""))))


def _beside(path: str) -> Iterator[str]:
    """Yield a plain path, and similar paths."""
    base = path.rstrip("/")
    yield from (path or "/", base or "/", f"{base}/", f"{base}/{ANY_LABEL}", f"{base}x" if base else "/x")
