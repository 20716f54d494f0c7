# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every ingress-nginx instance is detected, and its settings apply to all Ingresses that it serves."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.errors import AuditError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.reports import as_html
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingresses
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import (
    Instance,
    instance_in,
)
from ingress_examples import ANNOTATIONS, DATA, NOW, RULES, Object, found, ingress, looked_at, parts_of, rules_found


def test_a_second_ingress_nginx_is_known_by_its_command_line() -> None:
    words = [
        "--controller-class=example.org/second",
        "--annotations-prefix",
        "example.org",
        "--configmap=$(POD_NAMESPACE)/own",
    ]
    pod = {"containers": [{"image": "example.org/own:1", "command": ["/nginx-ingress-controller"], "args": words}]}
    thing = {"metadata": {"namespace": "a", "name": "b"}, "spec": {"template": {"spec": pod}}}
    instance = instance_in("Deployment", thing)
    assert instance == Instance(
        "Deployment", "a", "b", "1", "example.org/second", "nginx", "example.org/", ("a", "own")
    )
    listed = ingress(ingress_class="second", annotations={"example.org/denylist-source-range": "192.0.2.0/24"})
    cluster = found(
        listed, instances=[replace(instance, options={"block-cidrs": "192.0.2.0/24", "ssl-redirect": "true"})]
    )
    cluster.classes["second"] = {"metadata": {"name": "second"}, "spec": {"controller": "example.org/second"}}
    assert rules_found(cluster) == {
        "annotation-prefix",
        "class-of-second-instance",
        "defaults-differ",
        "ingress-nginx-runs",
        "option-protects",
        "protection-lost",
    }
    assert parts_of("option-protects", cluster, "own")[0].startswith("block-cidrs (")
    assert parts_of("defaults-differ", cluster, "b")[0].startswith("over HTTPS")
    cluster.instances = [replace(instance, options={"hsts": "false"})]
    assert parts_of("defaults-differ", cluster, "b")[0].startswith("bodies over 1 MiB")


@pytest.mark.parametrize(
    ("image", "version"),
    [
        ("registry.k8s.io/ingress-nginx/controller:v1.11.2@sha256:0123", "v1.11.2"),
        ("registry.example.org:5000/ingress-nginx/controller-chroot:v1.9.0", "v1.9.0"),
        ("quay.io/kubernetes-ingress-controller/nginx-ingress-controller:0.30.0", "0.30.0"),
        ("ingress-nginx/controller@sha256:0123", "unknown"),
        ("nginx/nginx-ingress:5.5.4", None),
        ("example.org/not-ingress-nginx/controllers:1", None),
    ],
)
def test_the_retired_controller_is_known_by_its_image(image: str, version: str | None) -> None:
    pod = {"containers": [{"name": "sidecar"}, {"name": "controller", "image": image}]}
    thing = {"metadata": {"namespace": "a", "name": "b"}, "spec": {"template": {"spec": pod}}}
    running = instance_in("Deployment", thing)
    assert (running and running.version) == version


@pytest.mark.parametrize(
    ("options", "verdict", "named"),
    [
        ({}, "ready", {"defaults-differ"}),
        ({"use-gzip": "true"}, "ready", {"defaults-differ", "option-differs"}),
        ({"global-auth-url": "https://login.example.org"}, "change", {"defaults-differ", "option-protects"}),
        ({"whitelist-source-range": "192.0.2.0/24"}, "change", {"defaults-differ", "option-protects"}),
    ],
)
def test_what_changes_for_all_ingresses_of_a_controller(options: Object, verdict: str, named: set[str]) -> None:
    cluster = found(
        ingress(),
        ingress("moved", ingress_class="traefik", host="moved.example.org"),
        instances=[Instance("Deployment", "web", "nginx", "v1.11.2", config_map=("web", "options"), options=options)],
    )
    audit, rows = looked_at(cluster)
    assert {row["name"]: row["verdict"] for row in rows} == {"shop": verdict, "moved": "ready"}
    assert rows[1]["findings"] == (["option-protects"] if verdict == "change" else [])
    assert set(ingresses.summary_of(rows, cluster.instances, audit.findings)["for_all"]) == named


def test_what_traefik_is_configured_for_is_no_finding() -> None:
    options = {"global-auth-url": "https://login.example.org", "use-gzip": "true"}
    running = Instance("Deployment", "web", "own", "v1.11.2", config_map=("web", "own"), options=options)
    cluster = found(ingress(), instances=[running])
    configured = [*options, *ANNOTATIONS["defaults"]]
    assert rules_found(cluster, configured_options=configured) == {"ingress-nginx-runs"}
    assert rules_found(cluster, configured_options=configured[1:]) == {"ingress-nginx-runs", "option-protects"}
    with pytest.raises(AuditError, match="does not know: gzip, hst"):
        looked_at(cluster, configured_options=["gzip", "hsts", "hst"])


@pytest.mark.parametrize(
    ("name", "same", "other"),
    [
        ("hsts-include-subdomains", "true", "false"),
        ("no-tls-redirect-locations", "/.well-known/acme-challenge", "/health"),
        ("proxy-real-ip-cidr", "0.0.0.0/0", "192.0.2.0/24"),
        ("limit-req-status-code", "503", "444"),
        ("retry-non-idempotent", "false", "true"),
        ("service-upstream", "false", "true"),
        # These defaults differ from Traefik's, even when the ConfigMap sets them explicitly.
        ("generate-request-id", "false", "true"),
        ("allow-backend-server-header", "true", "false"),
    ],
)
def test_options_without_and_with_an_effect(name: str, same: str, other: str) -> None:
    def parts(value: str) -> list[str]:
        running = Instance("Deployment", "web", "nginx", "v1", config_map=("web", "own"), options={name: value})
        return parts_of("option-differs", found(ingress(), instances=[running]), "own")

    assert parts(same) == []
    assert [part.partition(" (")[0] for part in parts(other)] == [name]


def test_ingresses_of_a_class_that_traefik_does_not_serve_are_not_ready() -> None:
    _audit, rows = looked_at(found(ingress(), ingress("second", ingress_class="internal", host="second.example.org")))
    assert {row["name"]: row["findings"] for row in rows} == {"shop": [], "second": ["class-of-second-instance"]}
    assert {row["name"]: row["verdict"] for row in rows} == {"shop": "ready", "second": "change"}
    served = ["k8s.io/ingress-nginx", "k8s.io/internal-ingress-nginx"]
    assert rules_found(found(ingress(ingress_class="internal")), controllers=served) == set()


def test_two_destinations_side_by_side() -> None:
    cluster = found(ingress(), ingress("limited", host="limited.example.org", nginx={"configuration-snippet": "x;"}))
    given = ingresses.check_context(cluster, ANNOTATIONS, NOW, in_front="nothing")
    audit, rows = ingresses.evaluate(given, RULES)
    _audit, others = ingresses.evaluate(ingresses.moved_to("nginx", given), RULES)
    both = ingresses.side_by_side({"traefik": rows, "nginx": others})
    limited, shop = (row["destinations"] for row in both)
    assert shop == {
        "traefik": {"verdict": "ready", "findings": []},
        "nginx": {"verdict": "change", "findings": ["class-to-change"]},
    }
    assert "left-out" in limited["traefik"]["findings"]
    report = ingresses.report_of("production", audit, RULES, both, now=NOW, fail_on="never")
    assert report["moves"]["destinations"] == {
        "traefik": {"change": 1, "check": 0, "ready": 1},
        "nginx": {"change": 2, "check": 0, "ready": 0},
    }
    page = as_html(report, (DATA / "audit-report.html.j2").read_text(encoding="utf-8"))
    assert "migration to Traefik" in page
    assert re.search(r">ready<.*>change<.*class-to-change", page)
