# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The compatibility matrix returns compatible versions and reports incompatible ones."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import fault_of
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    VersionsError,
    component_versions,
    kubernetes_versions,
    shipped_catalogue,
    shipped_versions,
    version_faults,
)


def test_each_component_has_the_first_version_of_its_line_unless_another_is_chosen() -> None:
    catalogue = {
        "artifacts": [{"names": ["kube-apiserver"], "versions": ["1.37.1", "1.36.4"]}],
        "compatibility": {
            "1.37": {"etcd": ["3.7.3", "3.6.14"], "runc": ["1.4.3"]},
            "1.36": {"etcd": ["3.6.14"], "runc": ["1.4.2", "1.4.3"]},
        },
    }
    assert component_versions("1.37.1", None, catalogue) == {"kubernetes": "1.37.1", "etcd": "3.7.3", "runc": "1.4.3"}
    assert component_versions("1.36.4", {"runc": "1.4.3"}, catalogue) == {
        "kubernetes": "1.36.4",
        "etcd": "3.6.14",
        "runc": "1.4.3",
    }


def test_without_a_version_the_newest_one_that_allows_the_overrides_is_taken() -> None:
    catalogue = {
        "artifacts": [{"names": ["kube-apiserver"], "versions": ["1.37.1", "1.36.4"]}],
        "compatibility": {"1.37": {"etcd": ["3.7.3"]}, "1.36": {"etcd": ["3.6.14"]}},
    }
    assert component_versions("", None, catalogue) == {"kubernetes": "1.37.1", "etcd": "3.7.3"}
    assert component_versions("", {"etcd": "3.6.14"}, catalogue) == {"kubernetes": "1.36.4", "etcd": "3.6.14"}
    assert version_faults("", {"etcd": "3.6.14"}, catalogue) == []
    (fault,) = version_faults("", {"etcd": "3.1.0"}, catalogue)
    assert "etcd 3.1.0 is not compatible with Kubernetes 1.37.1" in fault


@pytest.mark.parametrize(("kubernetes", "etcd"), [("1.37.3", "3.7.3"), ("1.36.4", "3.6.14"), ("1.35.8", "3.6.14")])
def test_each_minor_has_its_etcd(kubernetes: str, etcd: str) -> None:
    assert component_versions(kubernetes)["etcd"] == etcd


def test_a_security_patch_can_be_installed_on_the_day_it_appears() -> None:
    given = {"kubelet": {"1.37.4": {"amd64": "a" * 64}}, "containerd": {"2.3.9": {"amd64": "b" * 64}}}
    assert shipped_versions("1.37.4", {"containerd": "2.3.9"}, given) == {
        **component_versions("1.37.3"),
        "kubernetes": "1.37.4",
        "containerd": "2.3.9",
    }
    with pytest.raises(VersionsError, match=r"'1.37.4' is unknown: .* needs its checksums"):
        component_versions("1.37.4")


def test_what_the_matrix_allows_is_in_the_catalogue() -> None:
    catalogue = shipped_catalogue()
    for version in kubernetes_versions(catalogue):
        for component, choices in catalogue["compatibility"][version.rpartition(".")[0]].items():
            for choice in choices:
                assert fault_of(catalogue, component, choice) is None
                assert component_versions(version, {component: choice})[component] == choice


@pytest.mark.parametrize(
    ("version", "overrides", "said"),
    [
        ("1.34.1", {}, ["'1.34.1' is unknown: choose one of 1.37.3, 1.37.1, 1.36.7, 1.36.4, 1.35.11, 1.35.8"]),
        ("v1.37.3", {}, ["without the v: '1.37.3'"]),
        (1.37, {}, ["'1.37' is incomplete"]),
        ("1.36.4", {"etcd": "3.7.3"}, ["etcd 3.7.3 is not compatible with Kubernetes 1.36.4: choose 3.6.14"]),
        ("1.37.3", {"etcd": 3.7}, ["etcd: the version 3.7 is not text: put it in quotes"]),
        ("1.37.3", {"cni_plugins": "1.9.1"}, ["'cni_plugins' is not a component"]),
        ("1.37.3", ["etcd"], ["not a mapping such as"]),
        ("1.37.3", {"runc": "9", "etcd": "3.5.1"}, ["etcd 3.5.1 is not compatible", "runc 9 is not compatible"]),
    ],
)
def test_every_fault_is_said_at_once(version: Any, overrides: Any, said: list[str]) -> None:
    faults = version_faults(version, overrides)
    assert len(faults) == len(said)
    for fault, part in zip(faults, said):
        assert part in fault
    with pytest.raises(VersionsError):
        component_versions(version, overrides)
