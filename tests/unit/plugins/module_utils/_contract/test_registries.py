# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Registry mirrors become files that containerd reads in the configured order."""

from __future__ import annotations

from datetime import datetime, timedelta, timezone

import pytest
import tomllib
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.registries import registry_hosts_files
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
        "same": ["https://A.example.org:443/v2/x"],
        "port": ["https://a.example.org:5000"],
        "url": ["https://me:hunter2@b.example.org", "https://b.example.org"],
    }
    found = by_name(mirrors, [{**PRIVATE, **pair, "ca": CERTIFICATE}])
    secret = {"a.example.org/hosts.toml", "a.example.org/client.pem", "same/hosts.toml", "url/hosts.toml"}
    assert {name for name, item in found.items() if item.get("secret") and item["mode"] == "0600"} == secret
    assert all(item["content"].startswith("# Managed by plainkube.cluster") for item in found.values())
    assert "a.example.org/" not in found["port/hosts.toml"]["content"]
    assert list(tomllib.loads(found["url/hosts.toml"]["content"])["host"]) == ["https://b.example.org"]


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
