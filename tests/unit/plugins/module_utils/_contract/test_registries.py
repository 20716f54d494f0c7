# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Registry mirrors become files that containerd reads in the configured order."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

import pytest
import tomllib
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.registries import places, registry_hosts_files
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.specification import role_input_faults
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509


def test_each_registry_gets_a_folder_and_its_mirrors_in_order() -> None:
    folder, file = registry_hosts_files({"registry.k8s.io": ["https://b.example.org", "http://a.example.org/v2/k8s"]})
    assert folder == {"path": "/etc/containerd/certs.d/registry.k8s.io", "state": "directory", "mode": "0755"}
    assert (file["path"], file["mode"]) == ("/etc/containerd/certs.d/registry.k8s.io/hosts.toml", "0644")
    hosts = tomllib.loads(file["content"])
    assert hosts["server"] == "https://registry.k8s.io"
    assert list(hosts["host"]) == ["https://b.example.org", "http://a.example.org/v2/k8s"]
    assert [host.get("override_path") for host in hosts["host"].values()] == [None, True]
    assert all(host["capabilities"] == ["pull", "resolve"] for host in hosts["host"].values())


@pytest.mark.parametrize(
    ("registry", "server"),
    [("docker.io", "https://registry-1.docker.io"), ("quay.io", "https://quay.io"), ("_default", None)],
)
def test_the_registry_itself_is_asked_last(registry: str, server: str | None) -> None:
    _folder, file = registry_hosts_files({registry: ["https://mirror.example.org"]})
    assert tomllib.loads(file["content"]).get("server") == server


@pytest.mark.parametrize("url", ["mirror.example.org", "ftp://mirror.example.org", "https://"])
def test_a_mirror_is_a_url(url: str) -> None:
    with pytest.raises(PlainkubeError, match="container_runtime_registry_mirrors"):
        registry_hosts_files({"docker.io": [url]})


def test_no_mirrors_need_no_files() -> None:
    assert registry_hosts_files({}) == []


AUTHORITY = x509.make_authority("tests", "tests", timedelta(days=1), 0, None, datetime.now(timezone.utc))
CERTIFICATE = x509.certificate_pem([AUTHORITY.certificate])
PRIVATE = {"name": "a.example.org", "username": "me", "password": "hunter2"}


def by_name(mirrors, registries=()):
    items = registry_hosts_files(mirrors, registries)
    return {item["path"].partition("certs.d/")[2]: item for item in items if "content" in item}


def test_files_with_credentials_or_keys_are_secret():
    pair = {"client_certificate": CERTIFICATE, "client_key": x509.key_pem(AUTHORITY.key).decode()}
    mirrors = {
        "same.io": ["https://A.example.org:443/v2/x"],
        "port.io": ["https://a.example.org:5000"],
        "url.io": ["https://me:hunter2@b.example.org", "https://b.example.org"],
    }
    found = by_name(mirrors, [{**PRIVATE, **pair, "ca": CERTIFICATE}])
    secret = {"a.example.org/hosts.toml", "a.example.org/client.pem", "same.io/hosts.toml", "url.io/hosts.toml"}
    assert {name for name, item in found.items() if item.get("secret") and item["mode"] == "0600"} == secret
    assert all(item["content"].startswith("# Managed by plainkube.cluster") for item in found.values())
    assert "a.example.org/" not in found["port.io/hosts.toml"]["content"]
    assert list(tomllib.loads(found["url.io/hosts.toml"]["content"])["host"]) == ["https://b.example.org"]


def test_a_registry_with_credentials_keeps_the_mirrors_of_all_registries():
    found = by_name({"_default": ["https://m.example.org"]}, [PRIVATE])
    hosts = tomllib.loads(found["a.example.org/hosts.toml"]["content"])["host"]
    assert hosts == {"https://m.example.org": {"capabilities": ["pull", "resolve"]}}


@pytest.mark.parametrize(
    ("given", "words"),
    [
        ({"name": "https://me:hunter2@a.example.org"}, "is not the name of a registry"),
        ({"name": "../a"}, "is not the name of a registry"),
        ({"name": "b.example.org"}, "repeats b.example.org"),
        ({"pasword": "hunter2"}, "is unknown"),
        ({"password": 123}, "is not text"),
        ({"username": ""}, r"username \(a.example.org\) is missing"),
        ({"username": "me:hunter2"}, "contains a colon"),
        ({"ca": "files/hunter2.crt"}, "is not PEM text"),
        ({"client_certificate": CERTIFICATE, "client_key": "hunter2"}, "is not PEM text"),
        ({"client_certificate": CERTIFICATE, "client_key": x509.key_pem(x509.new_key()).decode()}, "is not the key"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_wrong_registry_is_refused_without_showing_a_secret(given, words):
    with pytest.raises(PlainkubeError, match=words) as raised:
        registry_hosts_files({}, [{"name": "b.example.org"}, {**PRIVATE, **given}])
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize("url", ["me:hunter2@a.example.org", "https://me:hunter2/x@a.example.org"])
def test_a_wrong_mirror_is_a_fault_of_the_inventory(url):
    name = "container_runtime_registry_mirrors"
    [fault] = role_input_faults({name: {"type": "dict"}}, {"a": {name: {"docker.io": [url]}}})
    assert "docker.io[0]: is not a URL" in str(fault)
    assert "hunter2" not in str(fault)


@pytest.mark.parametrize(
    ("written", "looked_up"),
    [
        ("registry-1.docker.io", "docker.io"),
        ("index.docker.io", "docker.io"),
        ("registry.hub.docker.com", "docker.io"),
        ("registry.example.org:443", "registry.example.org"),
    ],
)
def test_another_spelling_counts_for_the_name_that_containerd_looks_up_and_for_itself(written, looked_up):
    mirrors, accounts = {written: ["https://m.example.org"]}, [{**PRIVATE, "name": written, "ca": CERTIFICATE}]
    found = by_name(mirrors, accounts)
    for name in (written, looked_up):
        hosts = tomllib.loads(found[f"{name}/hosts.toml"]["content"])
        assert (list(hosts["host"]), list(hosts["header"])) == (["https://m.example.org"], ["Authorization"])
        assert hosts["ca"].partition("certs.d/")[2] in found
    assert places(f"{looked_up}/a/b", mirrors, [])[0][0] == "https://m.example.org/v2/a/b"
    assert places(f"{looked_up}/a/b", {}, accounts)[0] == []
    assert by_name({**mirrors, looked_up: mirrors[written]}, [*accounts, {**accounts[0], "name": looked_up}])
    with pytest.raises(PlainkubeError, match=f"(?s)repeats {looked_up} with other mirrors.*name repeats {looked_up}"):
        by_name({**mirrors, looked_up: []}, [*accounts, {"name": looked_up}])


def test_a_star_stands_for_all_registries():
    assert registry_hosts_files({"*": ["https://m.io"]}) == registry_hosts_files({"_default": ["https://m.io"]})


def test_an_account_for_port_443_reaches_a_mirror_only_with_tls():
    found = by_name({"b.io": ["https://a.io", "http://a.io"]}, [{**PRIVATE, "name": "a.io:443"}])
    hosts = tomllib.loads(found["b.io/hosts.toml"]["content"])["host"]
    assert ["header" in host for host in hosts.values()] == [True, False]


@pytest.mark.parametrize(
    ("name", "advice"),
    [
        ("https://index.docker.io/v1/", "Write docker.io."),
        ("Quay.io", "Write quay.io."),
        ("ghcr.io/team", "Write ghcr.io."),
        ("*.example.org", "as the names of images have it"),
        ("dockerhub", "as the names of images have it"),
        ("me:hunter2@a.example.org", "as the names of images have it"),
    ],
)
def test_a_name_that_no_image_leads_to_is_refused_in_both_variables(name, advice):
    for arguments in (({name: ["https://m.example.org"]}, []), ({}, [{**PRIVATE, "name": name}])):
        with pytest.raises(PlainkubeError, match=advice) as raised:
            registry_hosts_files(*arguments)
        assert "hunter2" not in str(raised.value)


def test_a_mirror_can_have_a_name_without_a_dot():
    found = by_name({"docker.io": ["https://harbor"]}, [{**PRIVATE, "name": "harbor"}])
    assert found["docker.io/hosts.toml"]["secret"]
