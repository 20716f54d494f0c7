# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Rotations and restores only restart the workloads of the cluster's components."""

from __future__ import annotations

from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.plugin_utils._api import objects
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures import rotation_api


def workload(name, object_set, manager="plainkube"):
    fields = {"f:metadata": {"f:labels": {f"f:{objects.PART_OF}": {}}}}
    managed = [{"manager": manager, "operation": "Apply", "fieldsV1": fields}]
    return {"metadata": {"name": name, "labels": {objects.PART_OF: object_set}, "managedFields": managed}}


def test_applications_copies_and_sets_of_users_are_not_the_clusters_own():
    ours = [workload("coredns", "dns"), workload("traefik", "ingress-traefik")]
    theirs = [workload("shop", "app.shop"), workload("copy", "dns", "kubectl"), workload("blog", "their-set")]
    api = SimpleNamespace(list=lambda path, **_query: [*ours, *theirs] if path.endswith("deployments") else [])
    reloading = {one["metadata"]["name"]: rotation_api.reloads(one) for one in rotation_api.own_workloads(api)}
    assert reloading == {"coredns": False, "traefik": True}
