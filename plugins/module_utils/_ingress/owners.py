# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which namespace may use a name: those that the inventory lists, or else the first one. Pure functions."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any, NamedTuple

from .names import BACKEND, EVERY_HOST, HOST, ROUTE, SECRET, Holder, Name, Object, covers, narrower

RESERVED = "ingress_controller_reserved_hosts"
TRUSTED = "/api/v1/namespaces?labelSelector=plainkube.io/ingress%3Dtrusted"
OWN_DOMAIN = "plainkube.internal"
RENAMED = {BACKEND: "Service", ROUTE: "Ingress", SECRET: "Secret"}


class Clash(NamedTuple):
    """A name of one object, and the name of another namespace's object that it cannot be told from."""

    name: Name
    theirs: Name
    other: Holder


def _domain(host: str) -> str:
    """Return what a reservation for this host name or wildcard begins at."""
    return host.lower().removeprefix("*.")


def _is_within(host: str, domain: str) -> bool:
    return domain in (host, EVERY_HOST) or host.endswith(f".{domain}")


def shown(host: str) -> str:
    """Return a host name for a message."""
    return "all host names" if host == EVERY_HOST else host


class Owners:
    """The names of all objects. reserved: the entries of the inventory. trusted: the namespaces of administrators."""

    def __init__(self, holders: Sequence[Holder], reserved: Iterable[Object], trusted: Collection[str]) -> None:
        self.holders, self.trusted = holders, trusted
        self._reserved: dict[str, set[str]] = defaultdict(set)
        for entry in reserved:
            listed = entry["namespaces"]
            self._reserved[_domain(entry["host"])].update(map(str, listed if isinstance(listed, list) else [listed]))
        self._by_name: dict[Name, list[Holder]] = defaultdict(list)
        for holder in holders:
            for name in holder.names:
                # The fallback of an administrator, and the cluster's own checks, keep no name from anybody.
                is_fallback = name.text.startswith("*") and holder.namespace in trusted
                if not (name.kind == HOST and (is_fallback or _is_within(name.text, OWN_DOMAIN))):
                    self._by_name[name].append(holder)
        self._hosts = [name for name in self._by_name if name.kind == HOST]
        self._wildcards = [name for name in self._hosts if name.text.startswith("*")]

    def _listed(self, host: str) -> set[str] | None:
        """Return the namespaces of the longest entry that matches, or None if there is none."""
        above = [domain for domain in self._reserved if _is_within(host, domain)]
        return self._reserved[max(above, key=lambda domain: len(domain.lstrip("*")))] if above else None

    def clashes(self, holder: Holder) -> Iterator[Clash]:
        """Yield what an object has in common with those of other namespaces, unless the inventory decides about it."""
        for name in sorted(holder.names):
            found = [name]
            if name.kind == HOST:
                candidates = self._hosts if name.text.startswith("*") else [name, *self._wildcards]
                common = ((one, narrower(name.text, one.text)) for one in candidates if one.instance == name.instance)
                found = [one for one, host in common if host and self._listed(host) is None]
            for theirs in found:
                others = self._by_name.get(theirs, ())
                yield from (Clash(name, theirs, other) for other in others if other.namespace != holder.namespace)

    def first_against(self, holder: Holder) -> Clash | None:
        """Return a clash in which the other namespace was first. Only names from before the guard are held by both."""
        for clash in self.clashes(holder):
            own = [one.since for one in self._by_name.get(clash.name, ()) if one.namespace == holder.namespace]
            if not own or clash.other.since < min(own):
                return clash
        return None

    def reservation_refusal(self, holder: Holder) -> str:
        """Return why the inventory or the cluster keeps an object's host names from it, or nothing."""
        if any(_is_within(host, OWN_DOMAIN) for host in holder.hosts):
            return f"Names below {OWN_DOMAIN} belong to the cluster's own checks."
        foreign = [host for host in sorted(holder.hosts) if not self._may_use(holder.namespace, host)]
        if not foreign:
            return ""
        return (
            f"{holder.title} claims host names that are reserved for others: {', '.join(map(shown, foreign))}. Use "
            f"other names, or have the namespace {holder.namespace} added to {RESERVED}."
        )

    def _may_use(self, namespace: str, host: str) -> bool:
        """A wildcard also needs the entries below it."""
        below = [listed for domain, listed in self._reserved.items() if covers(host, domain)]
        return all(listed is None or namespace in listed for listed in [self._listed(host), *below])

    def entries_sharing(self, hosts: Iterable[str]) -> list[dict[str, Any]]:
        """Return entries that share these host names, and leave the names below them to those who use them now."""
        shared = set(map(_domain, hosts))
        used = {(holder.namespace, host) for holder in self.holders for host in holder.hosts}
        domains = {
            _domain(host)
            for _namespace, host in used
            if any(_is_within(host, domain) for domain in shared)
            and self._listed(host) is None
            and not _is_within(host, OWN_DOMAIN)
        }
        return [
            {
                "host": one,
                "namespaces": sorted({own for own, host in used if _domain(host) == one or covers(host, one)}),
            }
            for one in sorted(domains)
        ]


def confusion(holder: Holder, clash: Clash) -> str:
    """Return what is wrong with two objects whose backends, routes or Secrets have the same name in a controller."""
    return (
        f"The ingress controller cannot tell a {clash.name.kind} of {holder.title} from one of {clash.other.title}, "
        f"because it calls both {clash.name.text}. Give the {RENAMED[clash.name.kind]} another name."
    )


def refusal(holder: Holder, clash: Clash) -> str:
    """Return why an object is refused."""
    if clash.name.kind != HOST:
        return confusion(holder, clash)
    own, theirs, other = clash.name.text, clash.theirs.text, clash.other
    remedy = {own: "Give it a host name.", theirs: f"{other.title} needs a host name first."}.get(EVERY_HOST)
    return (
        f"{holder.title} cannot serve {shown(own)}, because {other.title} serves {shown(theirs)}. "
        f"{remedy or 'Use another host name.'} To share a name, list both namespaces in {RESERVED}."
    )
