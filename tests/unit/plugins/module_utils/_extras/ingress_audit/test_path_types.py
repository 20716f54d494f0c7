# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The audit lists the requests that strict path matching changes, and Exact paths that lose."""

from __future__ import annotations

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import TRAEFIK, Found
from ingress_examples import Object, found, ingress, parts_of, rules_found
from traefik_objects import rendered

URL = "http://shop.example.org"
RULES = {"strict-paths-change", "exact-path-loses"}


def own(name: str, path: str, kind: str = "Prefix", service: str = "", **notes: str) -> Object:
    given = {f"{TRAEFIK}router.{key}": value for key, value in notes.items()}
    return ingress(name, ingress_class="traefik", path=path, path_type=kind, service=service or name, annotations=given)


def cluster(*things: Object, strict: bool = False) -> Found:
    objects = rendered(inputs=None if strict else {"__ingress_traefik_strict_instances": []})
    return found(*things, classes={"traefik": objects["IngressClass traefik"]})


THINGS = (own("api", "/api"), own("docs", "/docs/"), own("health", "/api/health", "Exact"), own("home", "/"))


def test_requests_that_change_are_listed_for_a_legacy_instance_only() -> None:
    legacy = cluster(*THINGS)
    assert parts_of("strict-paths-change", legacy, "api") == [
        f"{URL}/apix: today team/api:80 by team/api, then team/home:80 by team/home"
    ]
    assert parts_of("strict-paths-change", legacy, "home") == [
        f"{URL}/docs: today team/home:80 by team/home, then team/docs:80 by team/docs"
    ]
    (health,) = parts_of("strict-paths-change", legacy, "health")
    assert health.startswith(f"{URL}/api/health: today team/health:80 by team/health, then team/api:80 by team/api")
    assert health.endswith('router.priority: "66"')
    assert "strict-paths-change" not in rules_found(cluster(*THINGS, strict=True))


def test_an_exact_path_that_loses_is_listed_until_it_has_the_advised_priority() -> None:
    (part,) = parts_of("exact-path-loses", cluster(*THINGS, strict=True), "health")
    assert part.startswith(f"{URL}/api/health: answered by team/api:80 by team/api")
    cured = own("health", "/api/health", "Exact", priority=part.split('"')[1])
    assert not RULES & rules_found(cluster(own("api", "/api"), cured, strict=True))
    assert parts_of("exact-path-loses", cluster(own("login", "/login", "Exact"), own("home", "/")), "login")


def test_paths_with_the_same_effect_and_classes_of_others_are_left_alone() -> None:
    same = [own("a", "/", service="web"), own("b", "/api", service="web"), own("c", "/x", "Exact", service="web")]
    assert not RULES & rules_found(cluster(*same))
    assert "exact-path-loses" in rules_found(cluster(same[0], own("c", "/x", "Exact", "web", middlewares="login@file")))
    assert not RULES & rules_found(found(*THINGS))


def test_an_expression_that_could_run_forever_is_not_tried() -> None:
    costly = own("costly", "/(a+)+$", "ImplementationSpecific", pathmatcher="PathRegexp")
    assert not RULES & rules_found(cluster(costly, own("long", "/" + "a" * 60 + "b", "Exact")))
