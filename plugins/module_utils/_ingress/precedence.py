# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which path of an Ingress wins in Traefik's own class, and where Kubernetes prescribes another. Pure functions.

Kubernetes prefers the longest path of an Ingress, and an Exact one to a Prefix. Traefik prefers the highest priority,
which by default is the length of the rule (pkg/provider/kubernetes/ingress/kubernetes.go of 3.7).
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

Object = Mapping[str, Any]

TRAEFIK = "traefik.ingress.kubernetes.io/"
EXACT, PREFIX, EXPRESSION = "Path", "PathPrefix", "PathRegexp"
MATCHERS = {"Exact": EXACT, "Prefix": PREFIX}


class Loss(NamedTuple):
    """A path whose requests go to the backend of a prefix. tied: because an annotation gives both one priority."""

    host: str
    kind: str
    path: str
    prefix: str
    tied: bool

    def __str__(self) -> str:
        lost = f"the {self.kind} path {self.host}{self.path} loses to the prefix {self.prefix}"
        if self.tied:
            return f"{lost}, which has the same router.priority. Move it to an Ingress with a higher one"
        where = "of its own" if self.host and not self.host.startswith("*") else "for one host name"
        return f'{lost}. Move it to an Ingress {where}, with the annotation {TRAEFIK}router.priority: "1000"'


def notes_of(annotations: Mapping[str, str]) -> dict[str, str]:
    """Return Traefik's annotations without their prefix, and in lower case: it ignores capitals."""
    return {key[len(TRAEFIK) :].lower(): value for key, value in annotations.items() if key.startswith(TRAEFIK)}


def matcher_of(item: Object, notes: Mapping[str, str]) -> str:
    """Return how Traefik compares a path of an Ingress with requests."""
    if not item.get("path"):
        return PREFIX
    return MATCHERS.get(item.get("pathType", "")) or notes.get("router.pathmatcher") or PREFIX


def rule_length(host: str, matcher: str, path: str, strict: bool) -> int:
    """Return the priority of a route without the annotation."""
    base = path.removesuffix("/")
    parts = [_call("Host", host)] if host else []
    if strict and matcher == PREFIX and base:
        parts.append(f"({_call(EXACT, base)} || {_call(PREFIX, base + '/')})")
    elif path:
        parts.append(_call(matcher, path))
    return len(" && ".join(parts).encode())


def _call(matcher: str, text: str) -> str:
    return f"{matcher}({json.dumps(text, ensure_ascii=False)})"


def has_prefix(request: str, prefix: str, strict: bool) -> bool:
    """Return whether a prefix matches the path of a request."""
    return f"{request}/".startswith(prefix.removesuffix("/") + "/") if strict else request.startswith(prefix)


def losses(annotations: Mapping[str, str], spec: Object, strict: bool) -> list[Loss]:
    """Return the paths of an Ingress that do not get their requests. strict: how the instance matches prefixes."""
    notes = notes_of(annotations)
    tied = bool(re.search("[1-9]", notes.get("router.priority", "")))
    by_host: dict[str, list[Object]] = {}
    for rule in spec.get("rules") or ():
        by_host.setdefault(rule.get("host", ""), []).extend((rule.get("http") or {}).get("paths") or ())
    return [loss for host, items in by_host.items() for loss in _losses(host, items, notes, strict, tied)]


def _losses(host: str, items: list[Object], notes: Mapping[str, str], strict: bool, tied: bool) -> Iterator[Loss]:
    def priority(item: Object) -> int:
        return 1 if tied else rule_length(host, matcher_of(item, notes), item.get("path") or "", strict)

    # Kubernetes prefers neither of two equal paths, so the first stands for both.
    prefixes: dict[str, Object] = {}
    for item in items:
        if matcher_of(item, notes) == PREFIX:
            prefixes.setdefault((item.get("path") or "").removesuffix("/"), item)
    lengths = sorted(set(map(len, prefixes)))
    for item in (item for item in items if item.get("pathType") in MATCHERS and item.get("path")):
        path, is_exact = item["path"], item["pathType"] == "Exact"
        longest = len(path) if is_exact else len(path.removesuffix("/")) - 1
        above = (prefixes.get(path[:length]) for length in lengths if length <= longest)
        rivals = [other for other in above if other and has_prefix(path, other.get("path") or "", strict)]
        most = max(map(priority, [item, *rivals]))
        wrong = [other for other in rivals if priority(other) == most and other["backend"] != item["backend"]]
        if wrong:
            yield Loss(host, item["pathType"], path, wrong[-1].get("path") or "/", tied)
