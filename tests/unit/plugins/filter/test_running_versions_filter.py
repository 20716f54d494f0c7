# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""describe_cluster.yml shows the versions that site.yml would use."""

from __future__ import annotations

from typing import Any

import pytest
from ansible.utils.display import Display
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.linked_versions import running_versions

OLD = {"kubernetes": "1.36.4", "etcd": "3.6.14", "containerd": "2.3.7"}
TOPOLOGY = {"etcd": [{"name": "alpha"}, {"name": "beta"}], "control_plane": [{"name": "alpha"}]}
FOLDER = "/usr/local/lib/plainkube"
PROGRAMS = ("containerd/2.3.7/containerd", "kube-apiserver/1.36.4/kube-apiserver", "etcd/3.6.14/etcd")
LINKS = {
    "stdout": "\n".join([f"{path.partition('/')[0]} {FOLDER}/{path}" for path in PROGRAMS] + ["restic /opt/restic"])
}
SILENT = {"unreachable": True, "msg": "timed out"}


@pytest.fixture
def warnings(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    said: list[str] = []
    monkeypatch.setattr(Display, "warning", lambda _display, text: said.append(text))
    return said


@pytest.mark.parametrize("beta", [LINKS, SILENT])
def test_a_running_cluster_has_its_own_versions(beta: dict[str, Any], warnings: list[str]) -> None:
    found = running_versions({"alpha": {"links": LINKS}, "beta": {"links": beta}}, TOPOLOGY, "links")
    assert found == {**component_versions("1.36.4"), **OLD}
    assert warnings == []


def test_without_an_answer_the_versions_are_those_of_a_new_cluster(warnings: list[str]) -> None:
    assert running_versions({"alpha": {"links": SILENT}, "beta": {}}, TOPOLOGY, "links") == component_versions("")
    assert warnings == ["No answer from alpha, beta. The versions shown are those of a new cluster."]
