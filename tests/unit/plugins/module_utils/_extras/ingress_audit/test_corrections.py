# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Ingress corrections: the diff applies, the commands are equivalent, and they resolve the findings."""

from __future__ import annotations

import json
import shlex
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.audit.audits_io import write_pages
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.address_lists import (
    all_but,
    are_apart,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.corrections import LAST_APPLIED
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.ingresses import (
    by_namespace,
    check_context,
    evaluate,
    report_of,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit.objects import NGINX, Instance
from ansible_collections.plainkube.cluster.plugins.plugin_utils._extras.audit_data import report_template
from ingress_examples import ANNOTATIONS, NOW, RULES, Object, found, ingress, looked_at, parts_of

CREDENTIALS = f"{NGINX}cors-allow-credentials"


def rows(*things: Object, **options: Any) -> dict[str, Object]:
    _audit, listed = looked_at(found(*things), **options)
    return {row["name"]: row for row in listed}


def applied(command: str) -> Object:
    """Return the object or patch that a command sends to the API."""
    if command.startswith("kubectl apply"):
        first, _newline, text = command.partition("\n")
        assert first == "kubectl apply -f - <<'EOF'"
        return dict(json.loads(text.removesuffix("\nEOF")))
    *_words, patch = shlex.split(command)
    return dict(json.loads(patch))


def test_what_all_others_are() -> None:
    assert all_but("0.0.0.0/1", 99) == "128.0.0.0/1,::/0"
    assert all_but(" 192.0.0.0/2 ,0.0.0.0/1,10.0.0.1,::/0", 99) == "128.0.0.0/2"
    assert (all_but("somewhere", 99), all_but("0.0.0.0/1", 9)) == ("", "")


def test_lists_are_apart_unless_a_network_contains_one_of_the_other() -> None:
    assert are_apart("10.0.0.0/24,10.0.0.1,::/0", "10.0.1.0/24")
    for one, other in (("10.0.0.0/8,10.0.0.1", "10.9.0.0/16"), ("::1", "::1"), ("somewhere", "::1")):
        assert (are_apart(one, other), are_apart(other, one)) == (False, False)
    assert not are_apart("::1", ",")


def test_no_correction_is_offered_that_the_api_would_refuse() -> None:
    for thing in (ingress("a" * 253), ingress(annotations={"example.org/note": "x" * 140_000})):
        [row] = rows(thing, destination="nginx").values()
        assert (row["corrections"], row["diff"]) == ([], "")


def test_an_ingress_that_is_ready_has_none() -> None:
    assert (rows(ingress())["shop"]["diff"], rows(ingress())["shop"]["corrections"]) == ("", [])


def test_the_diff_makes_the_corrected_manifest(tmp_path: Path) -> None:
    thing = ingress(
        nginx={"enable-cors": "true"}, annotations={LAST_APPLIED: "{}", "example.org/owner": "it's \u202e me"}
    )
    row = rows(thing)["shop"]
    del thing["metadata"]["annotations"][LAST_APPLIED]
    # Like a handwritten manifest, with keys in the conventional order.
    metadata = {**thing["metadata"], "annotations": dict(sorted(thing["metadata"]["annotations"].items()))}
    given = {"apiVersion": "networking.k8s.io/v1", "kind": "Ingress", "metadata": metadata, "spec": thing["spec"]}
    manifest = tmp_path / "team" / "shop.yaml"
    manifest.parent.mkdir()
    manifest.write_text(yaml.safe_dump(given, sort_keys=False), encoding="utf-8")
    subprocess.run(["git", "apply", "-"], cwd=tmp_path, input=row["diff"], text=True, check=True)
    corrected = yaml.safe_load(manifest.read_text(encoding="utf-8"))
    assert corrected["metadata"]["annotations"] == {**metadata["annotations"], CREDENTIALS: "false"}
    assert corrected["spec"] == thing["spec"]
    (command,) = row["corrections"]
    assert command.startswith("kubectl -n team patch ingress shop --type merge -p ")
    assert applied(command) == {"metadata": {"annotations": {CREDENTIALS: "false"}}}
    assert "protection-lost" in row["findings"]
    assert "protection-lost" not in rows(corrected)["shop"]["findings"]


def test_an_ingress_beside_it_keeps_requests_where_they_are() -> None:
    listed = [ingress("login", path="/login", path_type="Exact"), ingress("shop", service="other")]
    row = rows(*listed)["login"]
    (command,) = row["corrections"]
    added = applied(command)
    assert "--- /dev/null\n+++ b/team/login-first-1.yaml\n" in row["diff"]
    after = found(*listed, added | {"metadata": {**added["metadata"], "creationTimestamp": "2026-01-01"}})
    assert parts_of("answered-by-another", found(*listed), "login")
    assert parts_of("answered-by-another", after, "login") == []


def test_no_ingress_is_added_to_a_host_that_asks_for_client_certificates() -> None:
    notes = {"auth-tls-secret": "team/ca", "auth-tls-pass-certificate-to-upstream": "true"}
    guarded = ingress("login", path="/login", path_type="Exact", nginx=notes)
    assert [row["corrections"] for row in rows(guarded, ingress()).values()] == [[], []]


def test_texts_of_the_cluster_do_nothing_to_who_pastes_a_command() -> None:
    """An escape sequence ends bracketed paste, DEL and ^U erase earlier input, and ! triggers history expansion."""
    hostile = "\x1b[201~\x15\x7f\n'; reboot #!x\nEOF\n"
    listed = [
        ingress("login", path="/login", path_type="Exact", annotations={"example.org/note": hostile}),
        ingress("shop", service="other"),
    ]
    row = rows(*listed)["login"]
    (command,) = row["corrections"]
    assert applied(command)["metadata"]["annotations"]["example.org/note"] == hostile
    assert not set("!\x1b\x15\x7f") & set(command + row["diff"].replace("#!x", ""))
    assert [line for line in command.splitlines() if line == "EOF"] == ["EOF"]


@pytest.mark.parametrize("name", ["x; reboot", "../x", "x\n"])
def test_no_command_has_a_name_that_no_api_gives(name: str) -> None:
    assert rows(ingress(name, nginx={"enable-cors": "true"}))[name]["corrections"] == []


# --- F5's controller --------------------------------------------------------------------------------------------------


def test_f5_s_controller_gets_an_ingress_of_its_own() -> None:
    asked = {"proxy-read-timeout": "90", "limit-rps": "5", "denylist-source-range": "192.0.2.0/24, 198.51.100.1"}
    row = rows(ingress(nginx=asked), destination="nginx")["shop"]
    policy, second = map(applied, row["corrections"])
    assert policy["spec"]["accessControl"] == {"deny": ["192.0.2.0/24", "198.51.100.1"]}
    assert second["metadata"] == {
        "name": "shop-f5",
        "namespace": "team",
        "annotations": {
            "nginx.org/limit-req-burst": "25",
            "nginx.org/limit-req-no-delay": "true",
            "nginx.org/limit-req-rate": "5r/s",
            "nginx.org/policies": policy["metadata"]["name"],
            "nginx.org/proxy-read-timeout": "90s",
        },
    }
    assert second["spec"]["ingressClassName"] == "f5"
    assert "+++ b/team/shop-f5-policy.yaml" in row["diff"]


def test_a_value_becomes_no_second_annotation_of_f5_s_controller() -> None:
    value = '90" with nginx.org/server-snippets: "return 200;'
    (command,) = rows(ingress(nginx={"proxy-next-upstream": value}), destination="nginx")["shop"]["corrections"]
    assert applied(command)["metadata"]["annotations"] == {"nginx.org/proxy-next-upstream": value}


@pytest.mark.parametrize(
    "options",
    [
        {"nginx": {"force-ssl-redirect": "true"}},
        {"nginx": {"custom-http-errors": "404"}},
        {"nginx": {"auth-realm": "staff"}},
        {"nginx": {"app-root": "/app/"}},
        {"nginx": {"proxy-read-timeout": "90s"}},
        {"nginx": {"proxy-redirect-from": "http://inside/"}},
        {"nginx": {"limit-rps": "5", "limit-rpm": "100"}},
        {"nginx": {"rewrite-target": "https://example.org/"}},
        {"nginx": {"rewrite-target": "/"}, "path": "/a", "path_type": "Exact"},
        {"host": ""},
    ],
    ids=str,
)
def test_f5_s_controller_gets_none_that_it_would_drop_or_serve_wrongly(options) -> None:
    assert rows(ingress(**options), destination="nginx")["shop"]["corrections"] == []


@pytest.mark.parametrize("name", ["auth-tls-secret", "auth-url", "satisfy", "configuration-snippet"])
def test_f5_s_controller_gets_none_without_what_the_first_asks_for(name: str) -> None:
    assert rows(ingress(nginx={name: "any"}), destination="nginx")["shop"]["corrections"] == []


# --- Reports ----------------------------------------------------------------------------------------------------------


def test_each_namespace_has_a_page_of_its_own(tmp_path: Path) -> None:
    hostile = "</pre><script>alert(1)</script>"
    cors = {"nginx": {"enable-cors": "true"}, "annotations": {"example.org/note": hostile}}
    listed = [ingress(**cors), ingress("other", namespace="bank", host="bank.example.org", nginx={"satisfy": "any"})]
    listed.append(ingress(namespace="moved", host="moved.example.org", ingress_class="traefik"))
    options = {"whitelist-source-range": "192.0.2.0/24"}
    running = Instance("Deployment", "web", "controller", "v1.11.2", config_map=("web", "options"), options=options)
    given = check_context(found(*listed, instances=[running]), ANNOTATIONS, NOW)
    audit, listed_rows = evaluate(given, RULES)
    pages = [
        (namespace, report_of(namespace, part, RULES, own, now=NOW, fail_on="never"))
        for namespace, part, own in by_namespace(audit, listed_rows, given)
    ]
    write_pages(str(tmp_path / "pages"), pages, report_template())
    shop, bank, moved = (
        (tmp_path / "pages" / f"{name}.html").read_text(encoding="utf-8") for name in ("team", "bank", "moved")
    )
    assert "<h1>team</h1>" in shop and "bank" not in shop and "shop" not in bank
    assert "<script>alert" not in shop and "&lt;script&gt;alert" in shop
    assert f'<span class="more">+    {CREDENTIALS}: &#39;false&#39;</span>' in shop
    assert "satisfy (" in bank
    # Each team sees the changes caused by the controller that serves its Ingresses.
    for_all = ("whitelist-source-range (", "Strict-Transport-Security")
    assert [[words in page for words in for_all] for page in (shop, bank, moved)] == [
        [True] * 2,
        [True] * 2,
        [False] * 2,
    ]
    with pytest.raises(PlainkubeError, match="invalid namespace name"):
        write_pages(str(tmp_path), [("../elsewhere", {})], report_template())
