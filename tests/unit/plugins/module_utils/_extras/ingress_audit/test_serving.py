# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The audit calls no Ingress ready that its controller does not serve."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.manifests import Manifests
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import ingress_manifests
from ingress_examples import found, ingress, looked_at, parts_of
from serving_examples import ANNOTATED, EXTERNAL_NAMES, MIDDLEWARES, SPECS, cluster, example
from traefik_objects import rendered


def verdicts(read):
    return {row["name"]: row["verdict"] for row in looked_at(read)[1]}


def test_only_what_is_served_has_no_finding():
    audit, _rows = looked_at(cluster(**MIDDLEWARES))
    named = {one.name for one in audit.findings if (one.rule, one.severity) == ("not-served", "high")}
    assert named == {name for name, (_notes, is_served) in ANNOTATED.items() if not is_served}
    [words] = parts_of("not-served", cluster(), "crd")
    assert words.endswith("in ingress_traefik_middlewares, and write NAME@file)")


def test_the_settings_of_the_instance_count():
    assert [verdicts(cluster(**EXTERNAL_NAMES))[name] for name in ("external", "defined")] == ["ready", "change"]
    assert [verdicts(cluster({"namespaces": [name]}))["plain"] for name in ("team", "other")] == ["ready", "change"]


def test_the_traefik_of_others_may_have_anything():
    seen = verdicts(replace(cluster(), traefik={}))
    assert [seen[name] for name in ("plain", "crd", "external", "misspelt")] == ["ready", "check", "check", "change"]


@pytest.mark.parametrize(("with_settings", "expected"), [(False, "check"), (True, "ready")])
def test_manifests_are_for_our_traefik(with_settings, expected):
    metadata = {"name": "external", "namespace": "team"}
    things = [{"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": SPECS["external"]}]
    for name in ("crd", "defined", "plain"):
        things.append(example(name))
        things[-1]["metadata"]["namespace"] = "other"
    things += [example("external"), *([rendered(inputs=MIDDLEWARES)["ConfigMap traefik"]] * with_settings)]
    files = Manifests(ingress_manifests.KINDS)
    files.read("\n---\n".join(map(json.dumps, things)).encode(), "all.yml")
    read = ingress_manifests.found_in(files, "nothing")
    assert verdicts(read) == {"crd": "change", "defined": expected, "external": "change", "plain": "ready"}
    assert "has the type ExternalName" in parts_of("not-served", read, "external")[0]


def test_only_nginx_plus_serves_an_external_name():
    services = {("team", "web"): {"external": True, "ports": []}}
    moving, moved = (found(ingress(ingress_class=name), services=services) for name in ("nginx", "f5"))
    assert parts_of("not-served", moving) == []
    assert parts_of("not-served", moving, destination="nginx") == parts_of("not-served", moved) != []


def test_a_path_that_loses_in_its_own_ingress_is_found_for_any_traefik():
    thing, login = (ingress(ingress_class="traefik", **more) for more in ({}, {"path": "/login", "path_type": "Exact"}))
    login["spec"]["rules"][0]["http"]["paths"][0]["backend"]["service"]["port"] = {"name": "http"}
    thing["spec"]["rules"] += login["spec"]["rules"]
    [words] = parts_of("not-served", found(thing))
    assert words.startswith("the Exact path shop.example.org/login loses to the prefix /. Move it")
