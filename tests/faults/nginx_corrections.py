# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Sends every correction that the ingress audit offers for F5's controller through that controller."""

from __future__ import annotations

import json
from typing import NamedTuple

from ansible_collections.plainkube.cluster.plugins.module_utils._extras.ingress_audit import corrections
from faults_lab import wait_for
from ingress_cases import ADDRESS, HOLDER, ask, example
from ingress_cluster import NAMESPACE
from ingress_examples import ANNOTATIONS, CLASSES, found, looked_at
from life import KUBECTL

CLIENT = ADDRESS.rpartition(".")[0] + ".1"


class Case(NamedTuple):
    """Annotations of ingress-nginx, and their effect: on a request, or else as a line of NGINX's configuration."""

    asked: dict
    line: str = ""
    request: str = "/echo/hello"
    status: int = 200
    path: str = "/"
    tls: bool = False


CASES = {
    "root": Case({"app-root": "/shop"}, request="/", status=302),
    "affinity": Case({"affinity": "cookie"}),
    "second": Case({"limit-rps": "10"}),
    "minute": Case({"limit-rpm": "2"}),
    "body": Case({"proxy-body-size": "1k"}),
    "rewrite": Case({"rewrite-target": "/echo/$2"}, request="/shop/hello", path="/shop(/|$)(.*)"),
    "regex": Case({"use-regex": "true"}, path="/e[a-z]+/"),
    "redirect": Case({"ssl-redirect": "true"}, status=301, tls=True),
    "no-redirect": Case({"ssl-redirect": "false"}, tls=True),
    "allowed": Case({"allowlist-source-range": CLIENT}),
    "not-allowed": Case({"whitelist-source-range": "127.0.0.0/8"}, status=403),
    "denied": Case({"denylist-source-range": CLIENT}, status=403),
    "body-buffer": Case({"client-body-buffer-size": "1m"}, "client_body_buffer_size 1m"),
    "buffer": Case({"proxy-buffer-size": "128k"}, "proxy_buffer_size 128k"),
    "buffering": Case({"proxy-buffering": "on"}, "proxy_buffering on"),
    "file": Case({"proxy-max-temp-file-size": "64m"}, "proxy_max_temp_file_size 64m"),
    "connect": Case({"proxy-connect-timeout": "7"}, "proxy_connect_timeout 7s"),
    "read": Case({"proxy-read-timeout": "7"}, "proxy_read_timeout 7s"),
    "send": Case({"proxy-send-timeout": "7"}, "proxy_send_timeout 7s"),
    "next": Case({"proxy-next-upstream": "error http_503"}, "proxy_next_upstream error http_503"),
    "next-timeout": Case({"proxy-next-upstream-timeout": "7"}, "proxy_next_upstream_timeout 7s"),
    "next-tries": Case({"proxy-next-upstream-tries": "7"}, "proxy_next_upstream_tries 7"),
    "location": Case({"proxy-redirect-from": "/a/", "proxy-redirect-to": "/b/"}, "proxy_redirect /a/ /b/"),
    "ciphers": Case({"ssl-ciphers": "HIGH:!aNULL"}, "ssl_ciphers HIGH:!aNULL", status=301, tls=True),
    "order": Case({"ssl-prefer-server-ciphers": "true"}, "ssl_prefer_server_ciphers on", status=301, tls=True),
}


def corrected(name, case):
    """Return the objects in the audit's commands."""
    tls = [{"hosts": [f"{name}.example.org"], "secretName": "app"}] if case.tls else None
    old = example(
        name, ingress_class="old", nginx=case.asked, path=case.path, path_type="ImplementationSpecific", tls=tls
    )
    classes = {
        one: {"metadata": {"name": one, "annotations": {}}, "spec": {"controller": CLASSES[kind]}}
        for one, kind in (("old", "nginx"), ("nginx", "f5"))
    }
    [row] = looked_at(found(old, classes=classes), destination="nginx")[1]
    assert row["corrections"], name
    return [json.loads(command.partition("\n")[2].removesuffix("EOF")) for command in row["corrections"]]


def all_work(lab):
    rows = {name: row.split(" with ") for name, row in ANNOTATIONS["f5"].items()}
    offered = {name for name, parts in rows.items() if all(map(corrections.OWN_ANNOTATION.fullmatch, parts))}
    assert {name for case in CASES.values() for name in case.asked} == offered | set(corrections.POLICIES)
    things = [thing for name, case in CASES.items() for thing in corrected(name, case)]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": [*things, example("last")]})
    lab.ssh("gamma", f"{KUBECTL} apply -f -", listed)
    try:
        wait_for("the last Ingress", lambda: ask("/echo/", "last.example.org")[0] == 200, 60)
        _have_their_effects(lab)
    finally:
        lab.ssh("gamma", f"{KUBECTL} delete -f -", listed)


def _have_their_effects(lab):
    answers = {name: ask(case.request, f"{name}.example.org") for name, case in CASES.items()}
    assert {name: answer[0] for name, answer in answers.items()} == {name: one.status for name, one in CASES.items()}
    assert {answer[2] for answer in answers.values() if answer[0] == 200} == {"hello"}
    assert answers["root"][1]["Location"] == "http://root.example.org/shop"
    assert answers["affinity"][1]["Set-Cookie"].startswith("INGRESSCOOKIE=")
    assert ask("/echo", "body.example.org", "x" * 2000)[0] == 413
    for name, burst in (("second", 50), ("minute", 10)):
        statuses = [ask("/echo/", f"{name}.example.org")[0] for _ in range(3 * burst)]
        assert (set(statuses[:burst]), 429 in statuses) == ({200}, True), name
    folder = "/var/lib/kubelet/pods/*/volumes/*/etc/conf.d"
    lines = {name: case.line for name, case in CASES.items() if case.line}
    files = {name: lab.ssh(HOLDER, f"cat {folder}/{NAMESPACE}-{name}-nginx.conf") for name in lines}
    assert [line for name, line in lines.items() if f"{line};" not in files[name]] == []
