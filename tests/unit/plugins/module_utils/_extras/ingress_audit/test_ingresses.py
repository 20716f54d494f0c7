# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each Ingress check flags its case and ignores near misses, and the annotation list is consistent."""

from __future__ import annotations

import base64
from datetime import timedelta
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.rules import SEVERITIES
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingresses
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.corrections import changes_for
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses_io import certificate_in
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import (
    CHECKS,
    DEFAULT_CLASS_ANNOTATION,
    NGINX,
    TRAEFIK,
    Certificate,
    Found,
    Instance,
    ingress_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.metadata import CLASS_ANNOTATION
from audit_examples import ROOT
from ingress_examples import ANNOTATIONS, NOW, RULES, Object, found, ingress, looked_at, parts_of, rules_found

# --- The data ---------------------------------------------------------------------------------------------------------


def test_every_rule_is_looked_for_and_every_check_has_a_rule() -> None:
    of_the_whole = {
        "class-defaults",
        "class-of-second-instance",
        "defaults-differ",
        "ingress-nginx-runs",
        "option-differs",
        "option-protects",
    }
    assert set(RULES) == set(CHECKS) | of_the_whole
    assert {rule.severity for rule in RULES.values()} <= set(SEVERITIES)
    assert all(rule.why and rule.fix and rule.title for rule in RULES.values())


def cases_of(row: Object) -> list[Object]:
    return [row, *row.get("cases", [])]


@pytest.mark.parametrize("name", ANNOTATIONS["nginx"])
def test_an_annotation_says_all_that_its_kind_needs(name: str) -> None:
    row = ANNOTATIONS["nginx"][name]
    assert set(row) <= {"traefik", "idle", "only", "cases", "correct", "protects", "source", "differs", "instead"}
    assert row["source"] in ANNOTATIONS["sources"]
    for case in cases_of(row):
        assert case["traefik"] in ("honoured", "partly", "changed", "ignored", "unneeded", "snippet")
        assert ("differs" in case) == (case["traefik"] in ("partly", "changed"))
        assert ("instead" in case) == (case["traefik"] == "ignored" or "only" in case)
        assert set(case.get("when", {})) | set(case.get("correct", {})) <= {*ANNOTATIONS["nginx"], "tls"}
    assert all(isinstance(value, str) and value == value.lower() for value in row.get("only", []) + row.get("idle", []))


def test_every_annotation_of_ingress_nginx_is_judged() -> None:
    lines = (ROOT / "tests" / "audit" / "ingress-nginx-annotations.txt").read_text(encoding="utf-8").splitlines()
    documented = {line for line in lines if not line.startswith("#")}
    assert len(documented) == 138
    # Older releases supported these, and existing Ingresses still use them.
    of_old = {name for name in ANNOTATIONS["nginx"] if name.startswith("global-rate-limit") or "opentracing" in name}
    assert set(ANNOTATIONS["nginx"]) - of_old == documented


def test_an_ingress_in_order_is_ready() -> None:
    audit, (row,) = looked_at(found(ingress(nginx={"proxy-read-timeout": "90"})))
    assert audit.findings == []
    assert (row["verdict"], row["controller"], row["annotations"]) == (
        "ready",
        "ingress-nginx",
        {"honoured": ["proxy-read-timeout"]},
    )


# --- Ingress classes --------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("spec", "old", "controller"),
    [
        ("nginx", None, "ingress-nginx"),
        ("internal", None, "ingress-nginx"),
        ("f5", None, "f5-nginx"),
        ("traefik", "nginx", "traefik"),
        ("cloud", None, "example.org/balancer"),
        (None, "internal", "ingress-nginx"),
        ("ngnix", None, ""),
        (None, None, ""),
    ],
)
def test_the_controller_follows_from_the_class(spec: str | None, old: str | None, controller: str) -> None:
    thing = ingress(ingress_class=spec, annotations={CLASS_ANNOTATION: old} if old else {})
    assert ingress_of(thing, found().classes).controller == controller


def test_a_class_that_does_not_exist() -> None:
    (part,) = parts_of("class-unknown", found(ingress(ingress_class="ngnix")))
    assert part == "ngnix (existing classes: cloud, f5, internal, nginx, traefik)"
    # ingress-nginx served this one without any IngressClass.
    old = ingress(ingress_class=None, annotations={CLASS_ANNOTATION: "nginx"})
    assert "class-unknown" not in rules_found(found(old, classes={}))


def test_no_class_at_all() -> None:
    cluster = found(ingress(ingress_class=None))
    assert parts_of("class-missing", cluster) == ["there is no default class either"]
    cluster.classes["nginx"]["metadata"]["annotations"][DEFAULT_CLASS_ANNOTATION] = "true"
    assert parts_of("class-missing", cluster) == ["new ones get nginx by default"]
    assert "class-defaults" not in rules_found(cluster)


def test_two_default_classes() -> None:
    cluster = found(ingress())
    for name in ("nginx", "traefik"):
        cluster.classes[name]["metadata"]["annotations"][DEFAULT_CLASS_ANNOTATION] = "true"
    assert parts_of("class-defaults", cluster, "nginx") == ["in addition to traefik"]
    assert parts_of("class-defaults", cluster, "f5") == []


def test_the_old_annotation_and_one_that_contradicts() -> None:
    old = {CLASS_ANNOTATION: "nginx"}
    assert parts_of("class-annotation", found(ingress(ingress_class=None, annotations=old))) == ["nginx"]
    assert parts_of("class-annotation", found(ingress(ingress_class="traefik", annotations=old))) == [
        "nginx, while spec.ingressClassName is traefik"
    ]


# --- Referenced objects -----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("service", "port", "parts"),
    [
        ("web", {"number": 80}, []),
        ("web", {"name": "http"}, []),
        ("web", {"number": 8080}, ["port 8080 of Service web (it has 80, http)"]),
        ("web", {"name": "https"}, ["port https of Service web (it has 80, http)"]),
        ("gone", {"number": 80}, ["Service gone"]),
        ("elsewhere", {"number": 8443}, []),
    ],
)
def test_services_and_ports(service: str, port: Object, parts: list[str]) -> None:
    cluster = found(ingress(service=service, port=port))
    cluster.services["team", "elsewhere"] = {"external": True, "ports": []}
    assert parts_of("service-missing", cluster) == parts


def test_the_default_backend_counts_too() -> None:
    thing = ingress()
    thing["spec"] = {
        "defaultBackend": {"service": {"name": "gone", "port": {"number": 1}}},
        "ingressClassName": "nginx",
    }
    assert parts_of("service-missing", found(thing)) == ["Service gone"]


def test_secrets_are_missing_only_where_somebody_looked() -> None:
    thing = ingress(tls=[{"hosts": ["shop.example.org"], "secretName": "tls"}, {"hosts": ["other.example.org"]}])
    assert parts_of("secret-missing", found(thing)) == []
    assert parts_of("secret-missing", found(thing, secrets=set())) == ["tls"]
    assert parts_of("secret-missing", found(thing, secrets={("team", "tls")})) == []


@pytest.mark.parametrize(
    ("held", "rules"),
    [
        (Certificate(("shop.example.org",), NOW + timedelta(days=90)), set()),
        (Certificate(("*.example.org",), NOW + timedelta(days=90)), set()),
        (Certificate(("example.org", "*.shop.example.org"), NOW + timedelta(days=90)), {"certificate-for-other-hosts"}),
        (Certificate((), NOW + timedelta(days=90)), {"certificate-for-other-hosts"}),
        (Certificate(("SHOP.example.org",), NOW + timedelta(days=20)), {"certificate-expires"}),
        (Certificate(("shop.example.org",), NOW), {"certificate-expired"}),
        (Certificate(("shop.example.org",), not_before=NOW + timedelta(seconds=5)), set()),
        (Certificate(("shop.example.org",), not_before=NOW + timedelta(days=1)), {"certificate-not-valid"}),
        (Certificate(fault="tls.key missing"), {"certificate-not-valid"}),
    ],
)
def test_certificates(held: Certificate, rules: set[str]) -> None:
    thing = ingress(tls=[{"hosts": ["shop.example.org"], "secretName": "tls"}])
    key = ("team", "tls")
    assert rules_found(found(thing, secrets={key}, certificates={key: held})) == rules


@pytest.mark.parametrize(
    ("data", "fault"),
    [
        ({}, "tls.crt and tls.key missing"),
        ({"tls.crt": "eA=="}, "tls.key missing"),
        ({"tls.crt": "not base64!", "tls.key": "eA=="}, "tls.crt has no valid certificate"),
        (
            {"tls.crt": base64.b64encode(b"-----BEGIN CERTIFICATE-----\neA==\n").decode(), "tls.key": "eA=="},
            "tls.crt has no valid certificate",
        ),
    ],
)
def test_secrets_without_a_certificate(data: dict[str, str], fault: str) -> None:
    assert certificate_in(data).fault == fault


def test_two_ingresses_with_the_same_place() -> None:
    cluster = found(ingress("shop"), ingress("copy", namespace="other"), ingress("deep", path="/deep"))
    assert parts_of("host-and-path-twice", cluster) == ["shop.example.org/: also other/copy"]
    assert parts_of("host-and-path-twice", cluster, "copy") == ["shop.example.org/: also team/shop"]
    assert parts_of("host-and-path-twice", cluster, "deep") == []


def test_a_canary_and_another_controller_may_have_the_same_place() -> None:
    canary = ingress("canary", nginx={"canary": "true", "canary-weight": "10"})
    assert rules_found(found(ingress(), canary, ingress("new", ingress_class="traefik"))) == set()


# --- Traefik's behaviour ----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("name", "value", "rule"),
    [
        ("denylist-source-range", "192.0.2.0/24", "protection-lost"),
        ("proxy-body-size", "8m", "protection-lost"),
        ("auth-tls-match-cn", "CN=shop", "protection-lost"),
        ("enable-owasp-core-rules", "true", "protection-lost"),
        ("modsecurity-snippet", "SecRuleEngine On", "protection-lost"),
        ("custom-headers", "team/headers", "annotation-changed"),
        ("session-cookie-expires", "3600", "annotation-changed"),
        ("upstream-vhost", "$tenant.example.org", "annotation-changed"),
        ("upstream-vhost", "${service_name}.$http_x_team.example.org", ""),
        ("mirror-target", "https://192.0.2.1/", "annotation-ignored"),
        ("limit-rps", "5", "annotation-differs"),
        ("rewrite-targte", "/", "annotation-unknown"),
        ("backend-protocol", "FCGI", "annotation-ignored"),
        ("load-balance", "ewma", "annotation-ignored"),
    ],
)
def test_annotations_by_what_becomes_of_them(name: str, value: str, rule: str) -> None:
    assert rules_found(found(ingress(nginx={name: value}))) == ({rule} if rule else set())


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("backend-protocol", "HTTPS"),
        ("load-balance", "round_robin"),
        ("cors-max-age", "1"),
        ("affinity", "cookie"),
        # These values disable the feature.
        ("proxy-body-size", "0"),
        ("enable-modsecurity", "false"),
        ("enable-owasp-core-rules", "false"),
        ("satisfy", "all"),
        ("denylist-source-range", ""),
        # Ignored, with no noticeable effect.
        ("proxy-busy-buffers-size", "16k"),
        ("proxy-buffer-size", "16k"),
    ],
)
def test_annotations_that_are_honoured(name: str, value: str) -> None:
    assert rules_found(found(ingress(nginx={name: value}))) == set()


def test_a_session_cookie_with_both_lifetimes_keeps_the_right_one() -> None:
    both = {"session-cookie-expires": "3600", "session-cookie-max-age": "3600"}
    assert rules_found(found(ingress(nginx=both))) == set()


def test_annotations_of_another_controller() -> None:
    mixed = {"nginx.org/use-cluster-ip": "true", TRAEFIK + "router.entrypoints": "web"}

    def foreign(ingress_class: str) -> list[str]:
        thing = ingress(ingress_class=ingress_class, annotations=mixed, nginx={"use-regex": "true"})
        return parts_of("annotation-of-another-controller", found(thing))

    f5, traefik, nginx = "nginx.org/use-cluster-ip", TRAEFIK + "router.entrypoints", "use-regex"
    assert foreign("nginx") == [f5, traefik]
    assert foreign("traefik") == [NGINX + nginx, f5]
    assert foreign("f5") == [NGINX + nginx, traefik]
    assert foreign("cloud") == []


def test_traefik_s_own_annotations_by_name() -> None:
    known = ["router.tls", "router.tls.options", "router.tls.domains.0.main", "router.observability.tracing"]
    unknown = ["rule-type", "router.entrypoint", "service.sticky.cookie"]
    thing = ingress(ingress_class="traefik", annotations={TRAEFIK + name: "x" for name in known + unknown})
    assert parts_of("annotation-unknown", found(thing)) == sorted(TRAEFIK + name for name in unknown)


def test_snippets_and_the_directives_in_them() -> None:
    text = """
      # proxy_pass somewhere;
      more_set_headers "X-Frame-Options: DENY";
      if ($host = x) { return 403; }
      lua_need_request_body on; location /a { deny all; }
    """
    cluster = found(ingress(nginx={"configuration-snippet": text}))
    assert parts_of("snippet", cluster) == ["configuration-snippet (Traefik does not know lua_need_request_body)"]
    assert parts_of("left-out", cluster) == ["configuration-snippet: the provider does not allow snippets"]
    assert parts_of("left-out", cluster, allow_snippets=True) == []


@pytest.mark.parametrize(
    ("options", "part"),
    [
        ({"path": "/a(/|$)(.*)"}, "path /a(/|$)(.*): regular expressions do not work with pathType Prefix"),
        ({"nginx": {"auth-type": "digets", "auth-secret": "there"}}, "auth-type digets: must be basic or digest"),
        ({"nginx": {"auth-type": "basic"}}, "auth-secret '': must be the name of a secret"),
        ({"nginx": {"auth-type": "basic", "auth-secret": "users"}}, "auth-secret users: the secret does not exist"),
        (
            {"nginx": {"auth-type": "basic", "auth-secret": "other/users"}},
            "the provider does not allow secrets of other",
        ),
        ({"nginx": {"auth-tls-secret": "ca"}}, "auth-tls-secret 'ca': must be namespace/name"),
        (
            {"nginx": {"backend-protocol": "HTTPS", "proxy-ssl-secret": "team/ca"}},
            "proxy-ssl-secret team/ca: the secret does not exist",
        ),
        ({"nginx": {"canary": "true"}, "host": "new.example.org"}, "a canary without a main Ingress in its namespace"),
    ],
)
def test_what_the_provider_leaves_out(options: Object, part: str) -> None:
    (said,) = parts_of("left-out", found(ingress("main"), ingress(**options), secrets={("team", "there")}))
    assert part in said


@pytest.mark.parametrize(
    "options",
    [
        {"path": "/a(/|$)(.*)", "path_type": "ImplementationSpecific"},
        {"nginx": {"auth-type": "basic", "auth-secret": "users"}},
        {"nginx": {"proxy-ssl-secret": "team/gone"}},
        {"path": "/a(/|$)(.*)", "ingress_class": "cloud"},
    ],
)
def test_what_the_provider_does_not_leave_out(options: Object) -> None:
    assert parts_of("left-out", found(ingress(**options), secrets={("team", "users")})) == []


@pytest.mark.parametrize(
    "options",
    [
        {"nginx": {"configuration-snippet": "return 403;"}},
        {"nginx": {"use-regex": "true"}, "path": "/(?!api).*", "path_type": "ImplementationSpecific"},
    ],
)
def test_what_is_left_out_is_no_second_finding(options: Object) -> None:
    cluster = found(ingress(**options), ingress("rest", service="rest"))
    assert parts_of("left-out", cluster)
    assert parts_of("answered-by-another", cluster) == []


# --- Changes caused by other Ingresses or by a proxy in front ---------------------------------------------------------


def on_one_host(**second: Any) -> Found:
    return found(ingress("shop", nginx={"auth-tls-secret": "team/ca"}), ingress("other", path="/other", **second))


def test_client_certificates_need_a_host_for_themselves() -> None:
    assert parts_of("client-certificate-not-asked", on_one_host()) == ["shop.example.org: also team/other"]
    assert parts_of("client-certificate-not-asked", on_one_host(), "other") == []
    assert parts_of("client-certificate-not-asked", on_one_host(host="other.example.org")) == []
    # Another controller has routes of its own.
    assert parts_of("client-certificate-not-asked", on_one_host(ingress_class="internal")) == []


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, ["shop.example.org: its certificate comes from team/tls"]),
        ({"nginx": {"ssl-redirect": "false"}}, []),
        ({"nginx": {"force-ssl-redirect": "true"}}, []),
        ({"tls": [{"hosts": ["shop.example.org"]}]}, []),
    ],
)
def test_plain_http_beside_a_certificate(options: Object, expected: list[str]) -> None:
    certified = ingress("tls", path="/tls", tls=[{"hosts": ["shop.example.org"], "secretName": "tls"}])
    assert parts_of("plain-http-served", found(ingress(**options), certified)) == expected


def test_a_deny_list_beside_a_list_without_its_addresses_is_not_missed() -> None:
    listed = {"denylist-source-range": "192.0.2.0/28", "allowlist-source-range": "192.0.2.16/28,2001:db8::/32"}
    assert rules_found(found(ingress(nginx=listed))) == set()
    listed["whitelist-source-range"] = "192.0.2.0/24"
    assert rules_found(found(ingress(nginx=listed))) == {"protection-lost"}


# Each of these was observed with a running Traefik.
REDIRECT = {"permanent-redirect": "https://new.example.net"}


@pytest.mark.parametrize(
    ("options", "others", "parts"),
    [
        (
            {"nginx": {"app-root": "/app"}, "path": "/app"},
            [],
            ["shop.example.org/: today redirected to /app, then not"],
        ),
        ({"nginx": {"app-root": "/app"}}, [], []),
        (
            {"nginx": REDIRECT, "path": "/old"},
            [],
            ["shop.example.org, all other paths: today redirected to https://new.example.net, then not"],
        ),
        ({"nginx": REDIRECT}, [], []),
        # Another Ingress serves the remaining paths, or comes first for this host.
        ({"nginx": REDIRECT, "path": "/old"}, [{}], []),
        ({"nginx": REDIRECT, "path": "/old"}, [{"path": "/new"}], []),
        ({"nginx": REDIRECT, "path": "/old", "host": ""}, [], []),
    ],
)
def test_redirects_of_paths_that_no_ingress_has(options: Object, others: list[Object], parts: list[str]) -> None:
    cluster = found(ingress(**options), *(ingress("z-other", **other) for other in others))
    assert parts_of("redirects-fewer-requests", cluster) == parts
    given = ingresses.check_context(cluster, ANNOTATIONS, NOW)
    cluster.ingresses += [change.after for change in changes_for(given.ingresses[0], given) if not change.before]
    assert len(cluster.ingresses) == 1 + len(others) + len(parts)
    assert rules_found(cluster) == set()


def test_a_redirect_keeps_the_rest_of_a_path_on_hosts_with_expressions() -> None:
    moved = ingress(nginx=REDIRECT, path="/old")
    assert "annotation-changed" not in rules_found(found(moved))
    beside = ingress("other", path="/item/.*", path_type="ImplementationSpecific", nginx={"use-regex": "true"})
    (part,) = parts_of("annotation-changed", found(moved, beside))
    assert "write the path as /old.*" in part
    moved = ingress(nginx=REDIRECT, path="/old.*", path_type="ImplementationSpecific")
    assert parts_of("annotation-changed", found(moved, beside)) == []


def test_a_redirect_comes_before_that_to_https() -> None:
    tls = [{"hosts": ["shop.example.org"], "secretName": "tls"}]
    cluster = found(ingress(nginx=REDIRECT, tls=tls), ingress("other", path="/other", nginx=REDIRECT))
    assert rules_found(cluster) == {"annotation-differs"}
    assert parts_of("annotation-differs", cluster, "other") == []
    given = ingresses.check_context(cluster, ANNOTATIONS, NOW)
    (change,) = changes_for(given.ingresses[0], given)
    assert change.after["metadata"]["annotations"][f"{NGINX}ssl-redirect"] == "false"
    assert rules_found(found(change.after)) == set()


@pytest.mark.parametrize(
    ("path", "others", "parts"),
    [
        ("/docs/", [], ["shop.example.org/docs"]),
        ("/docs", [], []),
        ("/", [], []),
        ("/docs/", [{"path": "/docs", "path_type": "Exact"}], []),
        ("/docs/", [{"path": "/x.*", "path_type": "ImplementationSpecific", "nginx": {"use-regex": "true"}}], []),
    ],
)
def test_a_path_with_a_slash_at_its_end(path: str, others: list[Object], parts: list[str]) -> None:
    cluster = found(ingress(path=path), *(ingress("other", **other) for other in others))
    assert parts_of("slash-not-appended", cluster) == parts
    assert not parts or rules_found(cluster) == {"slash-not-appended"}


def test_two_names_that_are_one_to_traefik() -> None:
    cluster = found(ingress("web", namespace="team-a"), ingress("a-web", host="other.example.org"))
    assert parts_of("name-taken", cluster, "web") == ["team/a-web also becomes team-a-web"]
    assert parts_of("name-taken", found(ingress("web"), ingress("webs"))) == []


@pytest.mark.parametrize(
    ("in_front", "rule"),
    [("proxy", "client-address-hidden"), ("unknown", "client-address-unsure"), ("proxy_protocol", ""), ("nothing", "")],
)
def test_address_lists_and_what_stands_in_front(in_front: str, rule: str) -> None:
    cluster = found(ingress(nginx={"whitelist-source-range": "192.0.2.0/24"}))
    assert rules_found(cluster, in_front=in_front) == ({rule} if rule else set())


def test_the_move_to_f5_s_controller() -> None:
    listed = [
        ingress(nginx={"proxy-read-timeout": "90", "denylist-source-range": "192.0.2.0/24", "satisfy": "any"}),
        ingress("other", path="/other", nginx={"proxy-busy-buffers-size": "16k", "enable-cors": "false"}),
        ingress("own", host="own.example.org", ingress_class="f5"),
    ]
    audit, rows = looked_at(found(*listed), destination="nginx")
    assert {row["name"]: sorted(row["findings"]) for row in rows} == {
        "own": [],
        "other": ["annotation-ignored", "class-to-change", "host-taken"],
        "shop": ["annotation-ignored", "class-to-change", "host-taken", "protection-lost"],
    }
    parts = next(item.parts for item in audit.findings if (item.rule, item.name) == ("annotation-ignored", "shop"))
    assert parts == ['proxy-read-timeout (nginx.org/proxy-read-timeout: "90s")']


# --- The complete audit -----------------------------------------------------------------------------------------------


def test_rows_verdicts_and_namespaces() -> None:
    cluster = found(
        ingress("ready"),
        ingress("check", path="/check", nginx={"limit-rps": "1"}),
        ingress("change", path="/change", nginx={"mirror-target": "x"}),
        ingress("elsewhere", namespace="other"),
        instances=[Instance("DaemonSet", "ingress", "controller", "v1.11.2")],
    )
    given = ingresses.check_context(cluster, ANNOTATIONS, NOW, in_front="nothing")
    audit, rows = ingresses.evaluate(given, RULES, ["te*"])
    verdicts = {row["name"]: row["verdict"] for row in rows}
    # The Ingress in the other namespace is not audited, but has the same host and path as one that is.
    assert verdicts == {"change": "change", "check": "check", "ready": "change"}
    summary = ingresses.summary_of(rows, cluster.instances)
    assert (summary["ingresses"], summary["ready"], summary["check"], summary["change"]) == (3, 0, 1, 2)
    assert summary["ingress_nginx"] == ["ingress/controller v1.11.2"]
    assert [item.rule for item in audit.findings] == [
        "answered-by-another",
        "host-and-path-twice",
        "ingress-nginx-runs",
        "annotation-ignored",
        "defaults-differ",
        "annotation-differs",
    ]
