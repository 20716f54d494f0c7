# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What a real API server with the role's authorization.yml answers to the certificates of a removed host."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.atomic_files import write_atomically
from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import Tls, ask
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import wait_for
from ansible_collections.plainkube.cluster.plugins.module_utils._checks import nodes
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ROLES, listed, records
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import membership
from api_servers import ApiServer
from role_templates import plain_jinja

# They fill several expressions, and the last name is an address.
OTHERS = [*(f"{'n' * 48}{number}" for number in range(2000)), "2001:db8::1"]
FILES = ("ca.crt", "client.crt", "client.key")
SECRET = "/api/v1/namespaces/default/secrets/login"


class Cluster:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self._write("refusal.conf")
        self.set_members("stays", "leaves")
        self.server = ApiServer(folder, arguments=[f"--authorization-config={folder}/authorization.yml"])

    def _write(self, name: str, **variables: object) -> None:
        jinja = plain_jinja()
        jinja.filters["to_json"] = json.dumps
        template = jinja.from_string((ROLES / f"control_plane/templates/etc/kubernetes/{name}.j2").read_text())
        text = template.render(variables).replace("/etc/kubernetes", str(self.folder))
        write_atomically(str(self.folder / name), text.encode(), 0o644)

    def set_members(self, *names: str, extra: dict[str, str] | None = None) -> None:
        arguments = membership.split_arguments(extra or {})
        variables = {"__control_plane_members": [*OTHERS, *names], "__control_plane_arguments": arguments}
        self._write("authorization.yml", **variables)

    def get(self, path: str, user: str, *groups: str) -> tuple[int, str]:
        """Return the answer to a request with a certificate."""
        for name, text in zip(("crt", "key"), self.server._issue(user, ("client",), groups), strict=True):
            (self.folder / f"client.{name}").write_bytes(text)
        return ask(self.server.url + path, 10, Tls(*(str(self.folder / name) for name in FILES)))

    def as_kubelet(self, host: str, path: str) -> tuple[int, str]:
        """Like get(), with the certificate that a kubelet has renewed itself."""
        return self.get(path, f"system:node:{host}", "system:nodes")

    def accepted(self, host: str) -> dict[str, bool]:
        """Return whether each client certificate that a component gives to a host can read anything."""
        found = {}
        for item in (item for record in records().values() for item in listed(record, "certificates")):
            if item["authority"] == "cluster" and "client" in item["usages"]:
                groups = membership.with_host_group({"organizations": [], **item}, host)["organizations"]
                status, body = self.get("/api", item["common_name"].replace("{{ inventory_hostname }}", host), *groups)
                assert status == 200 or nodes.REFUSED in body, body
                found[item["name"]] = status == 200
        assert {"kubelet-bootstrap", "kube-proxy", "kube-router", "host-admin", "service-addresses"} < found.keys()
        return found


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    made = Cluster(tmp_path_factory.mktemp("membership"))
    yield made
    made.server.stop()


def becomes(cluster: Cluster, host: str, status: int) -> None:
    assert not wait_for(lambda: cluster.as_kubelet(host, SECRET)[0] != status, 30, 0.1), cluster.as_kubelet(
        host, SECRET
    )


def test_a_removed_host_gets_nothing_until_it_is_added_again(cluster: Cluster) -> None:
    # As after a restore, the API still has a pod on the host, so the Node authorizer would allow its Secret.
    cluster.server.kubectl("create", "secret", "generic", "login", "--from-literal=password=marked")
    for host in ("stays", "leaves"):
        container = {"name": "web", "image": "web", "envFrom": [{"secretRef": {"name": "login"}}]}
        metadata, spec = {"name": host, "namespace": "default"}, {"nodeName": host, "containers": [container]}
        cluster.server.apply({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec})
        becomes(cluster, host, 200)
    assert all(cluster.accepted("leaves").values())

    cluster.set_members("stays")
    becomes(cluster, "leaves", 500)
    assert not any(cluster.accepted("leaves").values())
    assert all(cluster.accepted("stays").values()) and cluster.as_kubelet("stays", SECRET)[0] == 200
    definition = {"name": "leaves", "address": "192.0.2.1", "url": ""}
    check = nodes.attempt_node_follows(lambda path, _definition: cluster.as_kubelet("leaves", path), definition)
    assert (check.state, "refuse leaves" in check.seen) == ("failed", True)

    cluster.set_members("stays", "leaves")
    becomes(cluster, "leaves", 200)


@pytest.mark.parametrize(
    ("who", "status"),
    [
        (("alice",), 200),
        (("system:kube-proxy",), 200),
        (("plainkube:edge-backends", "plainkube:host:2001:db8::1"), 200),
        (("plainkube:edge-backends", "plainkube:host:2001:db8::2"), 500),
        ((f"system:node:{OTHERS[1000]}", "system:nodes"), 200),
        (("system:node:stay", "system:nodes"), 500),
        (("system:node:", "system:nodes"), 500),
    ],
)
def test_only_certificates_that_name_another_host_are_refused(cluster: Cluster, who: tuple, status: int) -> None:
    assert cluster.get("/api", *who)[0] == status


def test_a_review_of_a_user_without_groups_is_answered(cluster: Cluster) -> None:
    spec = {"user": "system:kube-proxy", "resourceAttributes": {"verb": "list", "resource": "services"}}
    _status, review = cluster.server.api().ask(
        "create", "/apis/authorization.k8s.io/v1/subjectaccessreviews", {"spec": spec}
    )
    assert review["status"]["allowed"], review


def test_the_authorizers_in_extra_arguments_follow_ours(cluster: Cluster) -> None:
    extra = {"authorization_mode": "RBAC,Webhook", "authorization-webhook-cache-authorized-ttl": "0s"}
    extra["authorization-webhook-config-file"] = membership.REFUSAL
    assert membership.split_arguments({**extra, "v": 2})["command"] == {"v": 2}
    assert cluster.get(SECRET, "alice")[0] == 403
    cluster.set_members("stays", "leaves", extra=extra)
    try:
        # That webhook is only asked about what RBAC does not allow.
        assert not wait_for(lambda: nodes.REFUSED not in cluster.get(SECRET, "alice")[1], 30, 0.1)
        assert cluster.get("/api", "alice")[0] == 200
    finally:
        cluster.set_members("stays", "leaves")
