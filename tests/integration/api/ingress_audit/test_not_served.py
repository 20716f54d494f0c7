# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The audit and the guard against Traefik: what they accept is served, and by the path that Kubernetes prescribes."""

from __future__ import annotations

import random

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses_io import read_cluster
from ansible_collections.plainkube.cluster.plugins.module_utils._ingress.precedence import losses
from ingress_examples import looked_at
from moved_ingresses import Moved, backend, ingress
from serving_examples import ANNOTATED, EXTERNAL_NAMES, MIDDLEWARES, SERVICES, cluster, example
from traefik_objects import rendered
from traefik_process import until

# No two that overlap get rules of the same length, between which Traefik would choose at random.
PATHS = ["/", "/a", "/api", "/api/healthz", "/apiaries", "/api/v10/", "/api/v10/me", "/api/a/rather/long/path/to/page"]


@pytest.mark.parametrize("inputs", [MIDDLEWARES, EXTERNAL_NAMES], ids=["middlewares", "external names"])
def test_traefik_serves_what_the_audit_does_not_report(tmp_path, inputs):
    audit, _rows = looked_at(cluster(**inputs))
    reported = {finding.name for finding in audit.findings if finding.rule == "not-served"}
    things = [rendered()["IngressClass traefik"], *map(example, ANNOTATED)]
    moved = Moved(tmp_path, things, changed=SERVICES, **inputs)
    try:
        until(lambda: moved.ask("plain.example.org").status == 200, "Traefik serves its own class")
        assert {name for name in ANNOTATED if moved.ask(f"{name}.example.org").status != 200} == reported
    finally:
        moved.end()
    assert ("external" in reported) == (inputs is MIDDLEWARES)


@pytest.mark.parametrize("strict", [False, True])
def test_exactly_the_paths_that_lose_are_found(tmp_path, strict):
    chance, things = random.Random(1), []
    for number in range(20):
        things.append(ingress(f"i{number}", f"h{number}.example.org", "first"))
        things[-1]["spec"]["ingressClassName"] = "traefik"
        things[-1]["spec"]["rules"][0]["http"]["paths"] = [
            {"path": path, "pathType": kind, "backend": backend(chance.choice(["one", "two", "three"]))}
            for path, kind in zip(chance.sample(PATHS, 4), ["Exact", "Exact", "Prefix", "Prefix"], strict=True)
        ]
    inputs = {} if strict else {"__ingress_traefik_strict_instances": []}
    moved = Moved(tmp_path, [rendered()["IngressClass traefik"], *things], **inputs)
    expected, seen = set(), set()
    try:
        first = things[0]["spec"]["rules"][0]
        until(lambda: moved.ask(first["host"], first["http"]["paths"][0]["path"]).service, "Traefik serves its class")
        for thing in things:
            [rule] = thing["spec"]["rules"]
            expected |= {(loss.host, loss.path) for loss in losses({}, thing["spec"], strict)}
            for path in rule["http"]["paths"][:2]:
                place = rule["host"], path["path"]
                seen |= {place} if moved.ask(*place).service != path["backend"]["service"]["name"] else set()
    finally:
        moved.end()
    assert seen == expected
    assert 3 < len(seen) < 30


def test_the_audit_of_a_cluster_reads_the_settings_of_its_instance(api_server, namespace):
    api_server.make_namespaces(["plainkube-ingress"])
    objects = rendered(inputs=MIDDLEWARES)
    things = [objects["IngressClass traefik"], objects["ConfigMap traefik"], *map(example, ("defined", "undefined"))]
    for thing in things[2:]:
        thing["metadata"]["namespace"] = namespace
    api_server.apply(*things, force=True)
    try:
        audit, _rows = looked_at(read_cluster(api_server.api(), "nothing"))
    finally:
        for thing in things:
            api_server.api().delete(thing)
    own = [one for one in audit.findings if one.namespace == namespace and one.rule != "service-missing"]
    assert [(one.rule, one.name) for one in own] == [("not-served", "undefined")]
