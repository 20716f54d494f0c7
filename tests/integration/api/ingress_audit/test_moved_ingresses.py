# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Check that the audit reports ingress-nginx Ingresses that a running Traefik serves differently.

The comment on each case describes the ingress-nginx behaviour and cites its source file (1.15.1).
"""

from __future__ import annotations

import base64
import random
import ssl
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingresses
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.differences import requests
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import CheckContext, Found
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.path_patterns import (
    TooCostlyError,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.routes import Traefik
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.shared_hosts import site_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import (
    ingress_annotations,
    ingress_rules,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from moved_ingresses import CLASS, Moved, Object, backend, ingress

NOW = datetime.now(UTC)
AUTHORITY = x509.make_authority("clients", "clients", timedelta(days=1), 0, None, NOW)
SPECIFIC = "ImplementationSpecific"
USERS = "joe:$apr1$lZL6V/ci$eIMz/iKDkbtys/uU7LEK00\n"


@dataclass
class Case:
    """The Ingresses for a host, a request to it, and the expected response from Traefik."""

    name: str
    # Arguments for ingress(), such as the path, by service.
    services: dict[str, dict[str, str]]
    # Status and service, or a header.
    sees: Any
    # The rule that the audit reports for the first service's Ingress; empty if its behaviour is unchanged.
    rule: str = ""
    path: str = "/"
    ask: dict[str, Any] = field(default_factory=dict)
    tls: bool = False

    @property
    def host(self) -> str:
        return f"{self.name}.example.org"

    def things(self) -> list[Object]:
        found = []
        for service, options in self.services.items():
            given: dict[str, Any] = dict(options)
            if given.pop("tls", ""):
                given["tls"] = [{"hosts": [self.host], "secretName": "tls"}]
            found.append(ingress(f"{self.name}-{service}", self.host, service, **given))
        return found


ORIGIN = {"Origin": "https://elsewhere.example.net"}
PREFLIGHT = {"method": "OPTIONS", "Access_Control_Request_Method": "PUT", **ORIGIN}
CERTIFICATES = {"auth_tls_secret": "team/ca", "tls": "yes"}
CASES = [
    # nginx.tmpl: ssl_verify_client is in the server block, so it applies to the whole host.
    Case("mtls", {"one": CERTIFICATES}, "refused", tls=True),
    Case(
        "mtls-two",
        {"one": CERTIFICATES, "two": {"path": "/two", **CERTIFICATES}},
        (200, "one"),
        "client-certificate-not-asked",
        tls=True,
    ),
    Case(
        "mtls-mixed",
        {"one": CERTIFICATES, "two": {"path": "/two", "tls": "yes"}},
        (200, "one"),
        "client-certificate-not-asked",
        tls=True,
    ),
    # annotations/parser/main.go, parseBool: strconv.ParseBool also takes 1 and t for true.
    Case("switch-one", {"one": {"force_ssl_redirect": "1"}}, (200, "one"), "annotation-changed"),
    # nginx.tmpl, CORS: "*" is returned verbatim, and browsers reject it for requests with credentials.
    Case(
        "cors",
        {"one": {"enable_cors": "true"}},
        {"access-control-allow-origin": ORIGIN["Origin"], "access-control-allow-credentials": "true"},
        "protection-lost",
        ask=ORIGIN,
    ),
    Case(
        "cors-corrected",
        {"one": {"enable_cors": "true", "cors_allow_credentials": "false"}},
        {"access-control-allow-credentials": None},
        "annotation-differs",
        ask=ORIGIN,
    ),
    # template.go, buildOriginRegex: the wildcard matches one DNS label.
    Case(
        "cors-wildcard",
        {"one": {"enable_cors": "true", "cors_allow_origin": "https://*.example.net"}},
        {"access-control-allow-origin": None},
        "annotation-ignored",
        ask=ORIGIN,
    ),
    # nginx.tmpl, CORS: return 204 runs before basic authentication.
    Case(
        "cors-password",
        {"one": {"enable_cors": "true", "auth_type": "basic", "auth_secret": "users"}},
        (401, ""),
        "annotation-changed",
        ask=PREFLIGHT,
    ),
    # nginx.tmpl: client_max_body_size, test/e2e/annotations/proxy.go.
    Case(
        "body",
        {"one": {"proxy_body_size": "1k"}},
        (200, "one"),
        "protection-lost",
        ask={"method": "POST", "body": b"x" * 4000},
    ),
    Case(
        "body-corrected",
        {"one": {"proxy_body_size": "1k", "proxy_request_buffering": "on"}},
        (413, ""),
        ask={"method": "POST", "body": b"x" * 4000},
    ),
    Case("body-any", {"one": {"proxy_body_size": "0"}}, (200, "one"), ask={"method": "POST", "body": b"x" * 4000}),
    Case("buffered", {"one": {"proxy_buffering": "on"}}, (200, "one"), path="/?size=200000"),
    Case(
        "buffered-without-file",
        {"one": {"proxy_buffering": "on", "proxy_max_temp_file_size": "0"}},
        (500, ""),
        "annotation-changed",
        path="/?size=200000",
    ),
    # test/e2e/annotations/ipdenylist.go
    Case("denied", {"one": {"denylist_source_range": "127.0.0.0/8"}}, (200, "one"), "protection-lost"),
    # template.go, buildProxyPass: rewrite replaces the whole path.
    Case("rewrite", {"one": {"path": "/foo", "rewrite_target": "/"}}, (400, ""), "annotation-changed", path="/foo/x"),
    Case(
        "rewrite-corrected",
        {"one": {"path": "/foo.*", "kind": SPECIFIC, "rewrite_target": "/"}},
        (200, "one"),
        path="/foo/x",
    ),
    Case(
        "lookahead",
        {"one": {"path": "/(?!api).*", "kind": SPECIFIC, "use_regex": "true"}},
        (404, ""),
        "left-out",
        path="/x",
    ),
    # lua_ingress.lua, redirect_to_https: wherever the host has a certificate.
    Case("plain", {"two": {"path": "/two"}, "one": {"tls": "yes"}}, (200, "two"), "plain-http-served", path="/two"),
    Case(
        "plain-corrected",
        {"two": {"path": "/two", "force_ssl_redirect": "true"}, "one": {"tls": "yes"}},
        (308, ""),
        path="/two",
    ),
    # nginx.tmpl: return CODE URL; nginx expands variables in the URL.
    Case(
        "moved",
        {"one": {"permanent_redirect": "https://new.example.net$request_uri"}},
        {"location": "https://new.example.net"},
        "annotation-changed",
        path="/page",
    ),
    # balancer/sticky.lua: the path of the location, and Secure with HTTPS.
    Case(
        "sticky",
        {"two": {"path": "/two", "affinity": "cookie"}, "one": {"affinity": "cookie"}},
        {"set-cookie": "; Path=/; HttpOnly"},
        "session-cookie-shared",
        path="/two",
    ),
    Case(
        "sticky-none",
        {"one": {"affinity": "cookie", "session_cookie_samesite": "None"}},
        {"set-cookie": "; Path=/; HttpOnly; SameSite=None"},
        "annotation-changed",
    ),
    # nginx.tmpl: error_page, with the controller's own default backend.
    Case("errors", {"one": {"custom_http_errors": "503"}}, (503, "one"), "annotation-ignored", path="/?status=503"),
    Case("passed", {"one": {"ssl_passthrough": "true", "tls": "yes"}}, (404, ""), "annotation-differs"),
    # test/e2e/ingress/pathtype_mixed.go: an exact path comes first.
    Case(
        "exact",
        {"one": {"path": "/login", "kind": "Exact"}, "two": {}},
        (200, "two"),
        "answered-by-another",
        path="/login",
    ),
    # location.go: ingress-nginx also treats ImplementationSpecific as Prefix, so /api never matched /api-docs.
    Case("specific", {"one": {"path": "/api", "kind": SPECIFIC}, "two": {}}, (200, "two"), path="/api-docs"),
]


# Ingresses whose routing depends on Ingresses for other hosts.
OTHERS = [
    # controller.go, getBackendServers: a rule without a host applies only to unknown hosts.
    ingress("everywhere", "", "everywhere", path="/found/everywhere"),
    ingress("short", "short.example.org", "short"),
    ingress("wide", "*.wide.example.org", "wide", path="/longer"),
    ingress("narrow", "one.wide.example.org", "narrow"),
    # Traefik names both of these team-a-web.
    ingress("a-web", "first.example.org", "first"),
    ingress("web", "second.example.org", "second", namespace="team-a"),
]


def secret(name: str, key: str, value: str) -> Object:
    content = {key: base64.b64encode(value.encode()).decode()}
    return {"apiVersion": "v1", "kind": "Secret", "metadata": {"name": name, "namespace": "team"}, "data": content}


SECRETS = [secret("ca", "ca.crt", x509.certificate_pem([AUTHORITY.certificate])), secret("users", "auth", USERS)]
INGRESSES = [*(thing for case in CASES for thing in case.things()), *OTHERS]


@pytest.fixture(scope="module")
def moved(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Moved]:
    """Traefik with all Ingresses of this file."""
    found = Moved(tmp_path_factory.mktemp("moved"), [*INGRESSES, *SECRETS])
    yield found
    found.end()


def judged(things: list[Object]) -> CheckContext:
    return ingresses.check_context(
        Found(list(things), {"nginx": CLASS}), ingress_annotations(), NOW, in_front="proxy_protocol"
    )


def found_by_name(things: list[Object]) -> dict[str, set[str]]:
    """Return the rules that found something, by Ingress."""
    rules = ingresses.rules_of(ingress_rules())
    _audit, rows = ingresses.evaluate(judged(things), rules)
    return {row["name"]: set(row["findings"]) - {"service-missing"} for row in rows}


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_the_audit_names_what_a_client_sees(moved: Moved, case: Case) -> None:
    anybody = ssl.create_default_context()
    anybody.check_hostname, anybody.verify_mode = False, ssl.CERT_NONE
    if case.sees == "refused":
        with pytest.raises(ssl.SSLError, match="certificate required"):
            moved.ask(case.host, case.path, tls=anybody, **case.ask)
        return
    answer = moved.ask(case.host, case.path, tls=anybody if case.tls else None, **case.ask)
    if isinstance(case.sees, dict):
        for name, value in case.sees.items():
            seen = answer.headers.get(name)
            assert seen == value or (value and seen and seen.endswith(value)), answer.headers
    else:
        assert (answer.status, answer.service) == case.sees
    (first, *_others) = case.things()
    found = found_by_name(case.things())[first["metadata"]["name"]]
    assert case.rule in found if case.rule else found == set()


@pytest.mark.parametrize(
    ("host", "path", "service", "name"),
    [
        ("short.example.org", "/found/everywhere", "everywhere", "short"),
        ("one.wide.example.org", "/longer", "wide", "narrow"),
    ],
)
def test_who_takes_requests_of_another_host(moved: Moved, host: str, path: str, service: str, name: str) -> None:
    assert moved.ask(host, path).service == service
    assert "answered-by-another" in found_by_name(OTHERS)[name]


def test_of_two_ingresses_with_one_name_for_traefik_one_is_served(moved: Moved) -> None:
    answers = {moved.ask(f"{host}.example.org").status for host in ("first", "second")}
    assert answers == {200, 404}
    found = found_by_name(OTHERS)
    assert "name-taken" in found["a-web"] & found["web"]


def test_the_proxy_protocol_names_clients_and_takes_their_https_away(tmp_path: Path) -> None:
    """docs/edge.md and docs/ingress-migration.md rely on this behaviour."""
    listed, secure = "listed.example.org", "secure.example.org"
    tls = [{"hosts": [secure], "secretName": "tls"}]
    things = [
        ingress("listed", listed, "one", whitelist_source_range="192.0.2.0/24"),
        ingress("secure", secure, "two", tls=tls),
    ]
    edge = ["127.0.0.1"]
    moved = Moved(tmp_path, things, {"proxy_protocol": edge, "trusted_proxies": edge})
    try:
        assert moved.ask(listed, client="192.0.2.7").status == 200
        assert moved.ask(listed, client="198.51.100.7").status == 403
        # The PROXY header is optional, and is ignored from untrusted sources.
        assert moved.ask(listed).status == 403
        assert moved.ask(listed, client="192.0.2.7", source="127.0.0.2").status == 403
        # Trust in X-Forwarded-Proto depends on the source address, which the PROXY header sets to the client's.
        assert moved.ask(secure, X_Forwarded_Proto="https").service == "two"
        assert moved.ask(secure, X_Forwarded_Proto="https", client="192.0.2.7").status == 308
    finally:
        moved.end()


def test_address_lists_behind_a_proxy_that_ends_https(tmp_path: Path) -> None:
    listed = ingress("listed", "listed.example.org", "one", whitelist_source_range="192.0.2.0/24")
    options = {"ipAllowListStrategy": {"depth": 1}}
    instance = {"trusted_proxies": ["127.0.0.1"]}
    moved = Moved(tmp_path, [listed], instance, ingress_traefik_ingress_nginx_options=options)
    try:
        assert moved.ask("listed.example.org", X_Forwarded_For="192.0.2.7").status == 200
        assert moved.ask("listed.example.org", X_Forwarded_For="192.0.2.7, 198.51.100.7").status == 403
        assert moved.ask("listed.example.org", X_Forwarded_For="192.0.2.7", source="127.0.0.2").status == 403
    finally:
        moved.end()


# --- The model of Traefik's routing -----------------------------------------------------------------------------------

PLAIN = [
    "/",
    "/a",
    "/a/",
    "/a/b",
    "/a/b/c",
    "/ab",
    "/login",
    "/health",
    "/api/v1",
    "/A",
    "/a/b/c/d/e/f/g/h/i/j/k/l/m/n",
]
EXPRESSIONS = ["/a(/|$)(.*)", "/api/v[0-9]+/(.*)", "/(a|b)/x", "/x\\.html", "/.*", "/a/[a-z]{2,}"]


def any_ingress(chance: random.Random, name: str, host: str) -> Object:
    """Return a random Ingress with a separate Service for each path."""
    expressive = chance.random() < 0.2
    options: dict[str, Any] = {"use_regex": "true"} if expressive else {}
    if host and chance.random() < 0.15:
        options["server_alias"] = f"alias{chance.randint(1, 2)}.{host.partition('.')[2]}"
    if chance.random() < 0.1:
        options["defaultBackend"] = backend(f"{name}-default")
    thing = ingress(name, host, name, **options)
    paths = thing["spec"]["rules"][0]["http"]["paths"] = []
    for number in range(chance.randint(1, 3)):
        special = expressive and chance.random() < 0.7
        kind = SPECIFIC if special else chance.choice(["Exact", "Prefix", "Prefix", SPECIFIC])
        path = chance.choice(EXPRESSIONS if special else PLAIN)
        paths.append({"path": path, "pathType": kind, "backend": backend(f"{name}-{number}")})
    return thing


@pytest.mark.parametrize("seed", [1, 2])
@pytest.mark.long
def test_the_model_answers_as_traefik_does(tmp_path: Path, seed: int) -> None:
    chance = random.Random(seed)
    things = [any_ingress(chance, f"all-{number}", "") for number in range(2 * (seed % 2))]
    for number in range(40):
        hosts = [f"{name}.h{number}.example.org" for name in ("one", "*", "another")]
        things += [any_ingress(chance, f"i{number}-{item}", chance.choice(hosts)) for item in range(4)]
    given = judged(things)
    sites = [site_of(item, given) for item in given.ingresses]
    model = Traefik(sites)
    moved = Moved(tmp_path, things)
    wrong, asked = [], 0
    try:
        for host, paths in requests(sites):
            for path in paths:
                try:
                    expected = {answer.service.split("/")[1].split(":")[0] for answer in model.answers(host, path)}
                except TooCostlyError:
                    continue
                answer = moved.ask(host, path)
                asked += 1
                if answer.service not in (expected or {""}):
                    wrong.append((host, path, answer.status, answer.service, expected))
    finally:
        moved.end()
    assert asked > 500
    assert wrong == []
