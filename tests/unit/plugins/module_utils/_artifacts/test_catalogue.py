# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The shipped catalogue is complete, and every invalid name, version or catalogue file gets an error message."""

from __future__ import annotations

import copy
import re
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import (
    CatalogueError,
    describe,
    entries,
    load,
    resolve,
    with_checksums,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import shipped_image

CATALOGUE = load()
EVERYTHING = [
    (name, version, arch)
    for name, entry in entries(CATALOGUE).items()
    for version in entry["versions"]
    for arch in CATALOGUE["architectures"]
]


# Upstream publishes no checksums for these. The last two are only used by tests.
BUILT_ONLY = {"rest-server", "versitygw", "kubeadm"}


# Not available as a Go module.
FROM_ITS_PUBLISHER_ALONE = {"nginx-ingress"}
# These are not executables.
SAME_EVERYWHERE = {"gateway-api", "nginx-ingress"}


@pytest.mark.parametrize(("name", "version", "arch"), EVERYTHING)
def test_every_entry_says_from_where_and_how_its_bytes_are_proven(name: str, version: str, arch: str) -> None:
    artifact = resolve(CATALOGUE, name, version, arch)
    assert not re.search(r"\{[a-z]", repr(artifact))
    assert arch in artifact.file or name in SAME_EVERYWHERE
    assert {"module", "copy"} & artifact.build.keys() or name in FROM_ITS_PUBLISHER_ALONE
    if artifact.kind == "image":
        assert artifact.reference.endswith(version)
    elif name in BUILT_ONLY:
        # Verified against the Go checksum database at build time.
        assert not artifact.url
    else:
        assert artifact.url.startswith("https://")
        assert artifact.sha256 or artifact.published.startswith("https://")
    if artifact.kind == "archive":
        executables = {member for member in artifact.members if not member.endswith("/")}
        assert executables == set(artifact.build["packages"])


# No published checksum was available for these. New versions must come with checksums.
UNPINNED = {("kube-router", "2.10.0", "amd64"), ("kube-router", "2.10.0", "arm64"), ("etcd", "3.5.35", "arm64")}
UNPINNED |= {("flannel", "0.28.9", "amd64"), ("flannel", "0.28.9", "arm64")}


def test_every_release_file_is_pinned_for_both_architectures() -> None:
    released = {key for key in EVERYTHING if resolve(CATALOGUE, *key).url}
    assert {key for key in released if not resolve(CATALOGUE, *key).sha256} == UNPINNED


def test_every_pinned_checksum_belongs_to_an_entry_and_to_one_file() -> None:
    pins = [
        ((name, version, arch), sha256)
        for name, versions in CATALOGUE["checksums"].items()
        for version, sums in versions.items()
        for arch, sha256 in sums.items()
    ]
    assert {key for key, _sha256 in pins} <= set(EVERYTHING)
    several = [key[0] for key, sha256 in pins if [other for _key, other in pins].count(sha256) > 1]
    assert set(several) == SAME_EVERYWHERE


def test_a_users_checksums_count_and_add_patch_releases() -> None:
    given = {
        "kubelet": {"1.37.4": {"amd64": "a" * 64}, "1.37.3": {"arm64": "b" * 64}},
        "coredns-binary": {"1.14.8": {"amd64": "c" * 64}},
    }
    catalogue = with_checksums(CATALOGUE, given)
    assert resolve(catalogue, "kubelet", "1.37.4", "amd64").sha256 == "a" * 64
    assert resolve(catalogue, "kubelet", "1.37.4", "amd64").url == "https://dl.k8s.io/v1.37.4/bin/linux/amd64/kubelet"
    assert resolve(catalogue, "kubelet", "1.37.3", "arm64").sha256 == "b" * 64
    assert resolve(catalogue, "kubelet", "1.37.3", "amd64") == resolve(CATALOGUE, "kubelet", "1.37.3", "amd64")
    assert [row["coredns"] for row in catalogue["compatibility"].values()] == [["1.14.7", "1.14.8"]] * 3
    # The CoreDNS image and binary share one version.
    assert resolve(catalogue, "coredns", "1.14.8", "amd64").reference.endswith(":v1.14.8")
    assert with_checksums(CATALOGUE, {}) is CATALOGUE
    assert load() == CATALOGUE


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"kublet": {}}, "artifact 'kublet' is not one of agnhost, "),
        (
            {"kubelet": {"1.38.0": {}}},
            "kubelet '1.38.0' is not a patch release of 1.35 or 1.36 or 1.37 in quotes",
        ),
        ({"kubelet": {1.37: {}}}, "kubelet 1.37 is not a patch release"),
        ({"kubelet": {"1.37.4/../x": {}}}, "kubelet '1.37.4/../x' is not a patch release"),
        (
            {"kubelet": {"1.37.4": "a" * 64}},
            'does not have the form name: {"version": {amd64: checksum, arm64: checksum}}',
        ),
        ({"kubelet": {"1.37.4": {"x86_64": "a" * 64}}}, "kubelet 1.37.4: 'x86_64' is not amd64 or arm64"),
        ({"kubelet": {"1.37.4": {"amd64": "sha256:" + "a" * 64}}}, "is not a SHA-256 of 64 hexadecimal digits"),
        (["kubelet"], "not a mapping"),
    ],
)
def test_wrong_checksums_of_a_user_are_named(given: Any, said: str) -> None:
    with pytest.raises(CatalogueError, match=re.escape(said)):
        with_checksums(CATALOGUE, given)


def test_templates_know_the_parts_of_a_version() -> None:
    build = resolve(CATALOGUE, "kubelet", "1.36.4", "arm64").build
    assert build["packages"] == {"kubelet": "k8s.io/kubernetes/cmd/kubelet"}
    assert build["replace_folders_by"] == "v0.36.4"
    assert build["variables"]["k8s.io/component-base/version.gitMinor"] == "36"


def test_every_image_is_named_by_its_digest_where_nodes_pull_it() -> None:
    for image, entry in entries(CATALOGUE).items():
        if entry["kind"] == "image":
            reference = resolve(CATALOGUE, image, entry["versions"][0], "amd64").reference
            pulled = shipped_image(image, entry["versions"][0], ["registry", "registry"])
            assert re.fullmatch(re.escape(reference) + "@sha256:[0-9a-f]{64}", pulled)
            # An archive is imported by tag, and a locally built one has a different digest.
            assert shipped_image(image, entry["versions"][0], ["registry", "archive"]) == reference
    assert shipped_image("pause", "3.10.99", ["registry"]) == "registry.k8s.io/pause:3.10.99"
    with pytest.raises(CatalogueError, match="'etcd' is not an image"):
        shipped_image("etcd", "3.7.3", [])


def test_what_a_host_is_told_does_not_depend_on_its_architecture() -> None:
    item = describe(CATALOGUE, "pause", "3.10.2")
    assert item["members"] == ["pause.tar"]
    assert item["reference"] == "registry.k8s.io/pause:3.10.2"
    assert sorted(describe(CATALOGUE, "runc", "1.4.3")["pinned"]) == ["amd64", "arm64"]


@pytest.mark.parametrize(
    ("name", "version", "arch", "said"),
    [
        ("etdc", "3.7.3", "amd64", "artifact 'etdc' is not in the catalogue; it has agnhost"),
        ("etcd", "3.4.0", "amd64", "etcd '3.4.0' is not in the catalogue; it has 3.7.3, 3.6.14"),
        ("etcd", "3.7.3", "riscv64", "no files for architecture 'riscv64'"),
    ],
)
def test_what_is_not_there_is_named(name: str, version: str, arch: str, said: str) -> None:
    with pytest.raises(CatalogueError, match=said):
        resolve(CATALOGUE, name, version, arch)


def test_a_checksum_that_is_none_and_an_unknown_placeholder_are_named() -> None:
    broken: dict[str, Any] = copy.deepcopy(CATALOGUE)
    broken["checksums"]["runc"]["1.4.3"]["amd64"] = "sha256:abc"
    with pytest.raises(CatalogueError, match=r"runc 1.4.3 amd64: checksum 'sha256:abc'"):
        resolve(broken, "runc", "1.4.3", "amd64")
    entries(broken)["etcd"]["url"] = "https://example.com/{relase}"
    with pytest.raises(CatalogueError, match=r"cannot fill in 'https://example.com/\{relase\}'"):
        resolve(broken, "etcd", "3.7.3", "amd64")


@pytest.mark.parametrize(("text", "said"), [("a: [", "is not valid YAML"), ("artifacts: 3", "has no list 'artifacts'")])
def test_a_file_that_is_no_catalogue_is_named(tmp_path: Path, text: str, said: str) -> None:
    path = tmp_path / "catalogue.yml"
    path.write_text(text)
    with pytest.raises(CatalogueError, match=said):
        load(str(path))
    with pytest.raises(CatalogueError, match="No such file"):
        load(str(tmp_path / "other.yml"))
