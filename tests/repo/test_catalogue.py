# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The catalogue keeps the versions that earlier releases installed, because clusters still run them."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import release_line
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    kubernetes_versions,
    shipped_catalogue,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.running_versions import choose

ROOT = Path(__file__).resolve().parents[2]
# What each release of the collection installed by default, by minor release of Kubernetes.
FIRST = {
    "1.37": {"etcd": "3.7.3", "containerd": "2.3.7"},
    "1.36": {"etcd": "3.6.14", "containerd": "2.3.7"},
    "1.35": {"etcd": "3.6.14", "containerd": "2.3.7"},
}
INSTALLED = {"0.1.0": FIRST, "0.2.0": FIRST, "0.3.0": FIRST, "1.0.0": FIRST, "1.1.0": FIRST, "1.2.0": FIRST}


def test_every_release_is_listed() -> None:
    version = yaml.safe_load((ROOT / "galaxy.yml").read_text(encoding="utf-8"))["version"]
    now = {
        minor: {component: allowed[component][0] for component in ("etcd", "containerd")}
        for minor, allowed in shipped_catalogue()["compatibility"].items()
    }
    assert version in INSTALLED, f"add to INSTALLED: {version!r}: {now}"


@pytest.mark.parametrize("release", INSTALLED)
def test_a_cluster_keeps_what_an_earlier_release_has_installed(release: str) -> None:
    """Otherwise the first run after a collection update would reject the cluster."""
    catalogue, all_roles = shipped_catalogue(), {"etcd": True, "control_plane": True, "worker": True}
    for kubernetes in kubernetes_versions(catalogue):
        versions = {"kubernetes": kubernetes, **INSTALLED[release].get(release_line(kubernetes), {})}
        if len(versions) == 1:
            continue  # This release did not support that Kubernetes minor release yet.
        choice = choose([{"asked": all_roles, "versions": versions}], (), {}, catalogue)
        assert choice.faults == ()
        assert versions.items() <= choice.versions.items()
