# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""How ingress-nginx and Traefik route each request, and how to preserve the routes that would change.

tests/integration/api/ingress_audit/test_moved_ingresses.py checks the Traefik model against a running Traefik.
"""

from __future__ import annotations

import random
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.differences import differences
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.path_patterns import (
    TooCostlyError,
    compiled,
    examples,
    not_in_go,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.routes import (
    IngressNginx,
    Path,
    Site,
    Traefik,
)

HOST = "shop.example.org"


def site(name: str, *paths: str, host: str = HOST, **options: Any) -> Site:
    """Return an Ingress, each path with the Ingress's name as its service. A path that begins with = is exact."""
    key = ("team", name)
    found = tuple(Path(host, path.lstrip("="), path.startswith("="), key, name) for path in paths)
    return Site(key, found, **options)


def answers(sites: list[Site], path: str, host: str = HOST) -> tuple[str, list[str]]:
    today = IngressNginx(sites).answer(host, path)
    return today.service if today else "", [item.service for item in Traefik(sites).answers(host, path)]


@pytest.mark.parametrize(
    ("sites", "path", "today", "then"),
    [
        # test/e2e/ingress/pathtype_mixed.go of ingress-nginx
        ([site("exact", "=/"), site("prefix", "/")], "/", "exact", ["prefix"]),
        ([site("exact", "=/foo"), site("prefix", "/foo")], "/foo", "exact", ["prefix"]),
        ([site("exact", "=/foo"), site("prefix", "/foo")], "/foo/bar", "prefix", ["prefix"]),
        ([site("exact", "=/a-long-path"), site("prefix", "/")], "/a-long-path", "exact", ["exact"]),
        # test/e2e/ingress/pathtype_prefix.go
        ([site("root", "/"), site("aaa", "/aaa")], "/aaaccc", "root", ["root"]),
        ([site("root", "/"), site("aaa", "/aaa")], "/aaa/ccc", "aaa", ["aaa"]),
        ([site("aaa", "/aaa")], "/bbb", "", []),
        ([site("all", "/found/everywhere", host=""), site("shop", "/")], "/found/everywhere", "shop", ["all"]),
        ([site("wide", "/longer", host="*.example.org"), site("shop", "/")], "/longer", "shop", ["wide"]),
        # docs/user-guide/ingress-path-matching.md: one regex path turns all paths of a host into regexes.
        ([site("exact", "=/foo"), site("other", "/x", use_regex=True)], "/FOO/bar", "exact", []),
        ([site("foo", "/foo/bar"), site("three", "/foo/bar/(.+)", rewrite="/$1")], "/foo/bar/1", "three", ["three"]),
        ([site("old", "/", created="2025"), site("new", "/", created="2026")], "/", "old", ["old", "new"]),
        ([site("shop", "/a", default=Path("", "", False, ("team", "shop"), "rest"))], "/b", "rest", ["rest"]),
    ],
)
def test_who_answers(sites: list[Site], path: str, today: str, then: list[str]) -> None:
    assert answers(sites, path) == (today, then)


def test_what_nobody_has_goes_to_whom_traefik_gives_it() -> None:
    everything = Site(("team", "all"), (), default=Path("", "", False, ("team", "all"), "all"))
    sites = [everything, site("shop", "/shop")]
    assert answers(sites, "/other") == ("", ["all"])
    assert answers(sites, "/other", "unknown.example.net") == ("all", ["all"])


def test_an_exact_path_is_kept_by_an_ingress_that_changes_nothing_today() -> None:
    sites = [site("login", "=/login"), site("web", "/")]
    (found,) = differences(sites, lambda _one, _other: False)
    assert (found.host, found.path) == (HOST, "/login")
    assert (found.today, found.then) == (sites[0].paths[0], sites[1].paths)
    assert found.cure
    assert answers([*sites, found.cure], "/login") == ("login", ["login"])
    assert answers([*sites, found.cure], "/login/more") == ("web", ["web"])


def test_cures_hold_in_any_cluster() -> None:
    chance = random.Random(1)
    cured = 0
    for _number in range(60):
        hosts = [HOST, "*.example.org", "", "one.example.org"]
        paths = ["/", "/a", "/a/b", "/login", "/health", "=/", "=/a", "=/login", "=/a/b/c"]
        sites = [
            site(f"i{number}", *chance.sample(paths, 2), host=chance.choice(hosts), created=str(number))
            for number in range(4)
        ]
        for item in differences(sites, lambda _one, _other: False):
            if item.cure and item.today:
                cured += 1
                with_it = answers([*sites, item.cure], item.path, item.host)
                assert with_it == (item.today.service, [item.today.service])
    assert cured > 20


def test_the_same_service_with_the_same_annotations_is_no_difference() -> None:
    path = Path(HOST, "/login", True, ("team", "login"), "web")
    sites = [Site(("team", "login"), (path,)), site("web", "/")]
    assert differences(sites, lambda _one, _other: True) == []
    assert len(differences(sites, lambda _one, _other: False)) == 1


@pytest.mark.parametrize("pattern", ["/(a+)+$", "/(a|aa)*b", "/" + "a" * 600, "/[", "/a(b", "/(?!x)y"])
def test_expressions_that_are_not_tried(pattern: str) -> None:
    with pytest.raises(TooCostlyError):
        compiled(pattern, "/")


@pytest.mark.parametrize(
    "pattern", ["/a*a*a*a*b", "/a*a*a*a*a*b", "/" + "a?" * 30 + "a" * 30, "/" + "(a|aa)" * 30 + "b"]
)
def test_a_tenant_s_path_does_not_stop_the_audit(pattern: str) -> None:
    """Each pattern takes seconds to hours on a path that almost matches."""
    with pytest.raises(TooCostlyError):
        compiled(pattern, "/" + "a" * 200)


@pytest.mark.parametrize(
    "pattern", ["/foo(/|$)(.*)", "/api/v[0-9]+/users", "/x\\.html", "/[A-Z0-9]{3}", "/(a|b)?/[^/]+"]
)
def test_an_expression_matches_its_examples(pattern: str) -> None:
    found = list(examples(pattern))
    assert found
    assert compiled(pattern, found[0]).search(found[0])


def test_what_go_does_not_compile() -> None:
    assert not_in_go("/(?!api).*") == "a lookahead or lookbehind"
    assert not_in_go(r"/(a)\1") == "a backreference"
    assert not_in_go(r"/(?<name>a)\\1(?:b)") == ""
