# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A change of the reclaim policy replaces the StorageClass, and Retain also reaches its volumes."""

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.object_set import ObjectSet
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.retain_volumes import POLICY, retain

CLASS = {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": {"name": "kept"}, "provisioner": "a/b"}


def volume(name):
    spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/a"}}
    spec |= {"storageClassName": name, POLICY: "Delete"}
    return {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": name}, "spec": spec}


@pytest.fixture
def api(api_server):
    things = [CLASS, volume("kept"), volume("other")]
    api_server.apply(*things)
    yield (api := api_server.api())
    for thing in things:
        api.delete(thing)
        if left := api.get(path_of(thing)):
            api.ask("update", path_of(thing), {**left, "metadata": {**left["metadata"], "finalizers": []}})


def test_the_class_and_its_volumes_change_once(api):
    with pytest.raises(PlainkubeError, match="Unsupported value"):
        ObjectSet(api, "").converge([{**CLASS, "reclaimPolicy": "Keep"}])
    for check, changed, policy in ((True, True, "Delete"), (False, True, "Retain"), (False, False, "Retain")):
        assert ObjectSet(api, "", check).converge([{**CLASS, "reclaimPolicy": "Retain"}]).changed == changed
        assert retain(api, "kept", check) == ["kept"] * changed
        assert api.get(path_of(CLASS))["reclaimPolicy"] == api.get(path_of(volume("kept")))["spec"][POLICY] == policy
