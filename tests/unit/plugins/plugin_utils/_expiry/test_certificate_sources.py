# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ports and third parties that follow from variables, and the certificates that API objects name."""

from __future__ import annotations

import pytest
from ansible.template import Templar
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import ports, purposes, records
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components import tls_ports
from ansible_collections.plainkube.cluster.plugins.plugin_utils._expiry import in_api, sources
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.rendering import Renderer
from tls_servers import made, pem, with_key

HOST = {
    "inventory_hostname": "a",
    "cluster_kinds": ["etcd", "control_plane", "nodes"],
    "cluster_ports": ports(),
    "cluster_facts": {"no_proxy": ["inside.test"], "ingress_instances": [], "topology": {"ingress": [{"name": "b"}]}},
    "plainkube_ingress": "traefik",
    "plainkube_address": "192.0.2.1",
    "plainkube_api_port": 6443,
    "plainkube_artifact_source": "upstream",
    "plainkube_backup_repository": "",
    "plainkube_backup_environment": {},
    "plainkube_http_proxy": "http://proxy.test",
}


def asked(**variables):
    return {found["name"]: found["proxy"] for found in sources.third_parties({**HOST, **variables}.get)}


def test_ports_and_their_files_are_those_of_the_records():
    found = list(sources.ports(HOST.get, tls_ports.of_host(Renderer(Templar(), HOST))))
    assert sorted(endpoint["port"] for endpoint in found) == [2379, 2380, 6443, 10250, 10257, 10259, 10280]
    known = {path for record in records().values() for path in purposes(record)["certificates"]}
    assert {path for endpoint in found for path in endpoint.get("files", ())} <= known


@pytest.mark.parametrize(("controller", "numbers"), [("traefik", [443]), ("nginx", [])])
def test_an_ingress_without_a_default_certificate(controller, numbers):
    instance = {"name": "web", "host_names": ["a"], "certificate": "", "https_port": 443, "proxy_protocol": []}
    variables = {
        "cluster_kinds": [],
        "plainkube_ingress": controller,
        "cluster_facts": {"ingress_instances": [instance]},
    }
    assert [found["port"] for found in sources.ports({**HOST, **variables}.get, ()) if found["self_signed"]] == numbers


def test_only_what_the_inventory_names_is_asked():
    assert asked() == {}
    assert asked(
        container_runtime_registry_mirrors={"public.test": ["https://me:pw@m.inside.test/v2", "http://plain.test"]},
        container_runtime_registries=[{"name": "r.test:5000"}, {"name": "plain.test"}, {"name": "m.inside.test"}],
        plainkube_artifact_source="https://files.test/mirror",
        plainkube_oidc_providers=[{"issuer_url": "https://login.test/realm"}],
        certificate_list_endpoints=["[2001:db8::1]:636"],
    ) == {
        "registry mirror m.inside.test:443": "",
        "registry r.test:5000": "http://proxy.test",
        "artifact mirror files.test:443": "http://proxy.test",
        "OpenID provider login.test:443": "",
        "endpoint [2001:db8::1]:636": "http://proxy.test",
    }


@pytest.mark.parametrize("repository", ["rest:https://me:pw@b.test/x", "s3:https://b.test/x", "s3:b.test/x"])
def test_a_backup_server_is_reached_as_restic_does(repository):
    assert asked(plainkube_backup_repository=repository) == {"backup repository b.test:443": ""}
    through = asked(plainkube_backup_repository=repository, plainkube_backup_environment={"HTTPS_PROXY": "p.test:1"})
    assert through == {"backup repository b.test:443": "http://p.test:1"}


@pytest.mark.parametrize("repository", ["rest:http://b.test", "s3:http://b.test/x", "sftp:me@b.test:/x", "/x"])
def test_a_repository_without_tls_is_not_asked(repository):
    assert asked(plainkube_backup_repository=repository) == {}


@pytest.mark.parametrize("given", ["https://me:secret/x@b.test", "http://me:secret@b.test", "b.test:99999", ""])
def test_a_bad_endpoint_is_refused_without_its_password(given):
    with pytest.raises(PlainkubeError, match=r"certificate_list_endpoints\[0\]") as raised:
        asked(certificate_list_endpoints=[given])
    assert "secret" not in str(raised.value)


def test_a_key_next_to_a_ca_is_left_out(tmp_path):
    authority = made("CA", 3)
    registries = [{"name": "r.test", "ca": with_key(tmp_path / "pem", authority).read_text()}]
    found = sources.texts({**HOST, "container_runtime_registries": registries}.get)
    assert found == {"CA of registry r.test": pem(authority).strip()}


def test_bundles_of_an_api_service_and_of_a_conversion_webhook():
    assert in_api.bundles_in({"spec": {"caBundle": "YQ=="}}) == ["YQ=="]
    assert in_api.bundles_in({"spec": {"conversion": {"webhook": {"clientConfig": {"caBundle": "Yg=="}}}}}) == ["Yg=="]
    assert in_api.bundles_in({"spec": {"conversion": {"strategy": "None"}}}) == []


def test_secrets_of_a_gateway():
    references = [{"name": "own"}, {"name": "far", "namespace": "b"}, {"name": "other", "kind": "Vault"}]
    gateway = {"metadata": {"namespace": "a"}, "spec": {"listeners": [{}, {"tls": {"certificateRefs": references}}]}}
    assert list(in_api.secrets_of("Gateway", gateway)) == [("a", "own"), ("b", "far")]
