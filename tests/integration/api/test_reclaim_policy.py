# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Local volumes outlive their claim by seven days: the role's objects, its steps, and the program of its timer."""

import base64
import json
import re
import shlex
from datetime import UTC, datetime, timedelta

import pytest
import volume_expiry
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.rollout import Rollout
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps import retain_volumes
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.retain_volumes import KEEP, POLICY
from application_runs import CLAIM, thing
from role_templates import CHECKOUT, plain_jinja

TEMPLATE = CHECKOUT / "roles/local_storage/templates/objects/local-storage.yml.j2"
VOLUMES = RESOURCES["PersistentVolume"].path()


def shipped(policy):
    """Return the role's StorageClass, and the rights of the program."""
    jinja = plain_jinja()
    jinja.filters["to_json"] = json.dumps
    texts = [text for text in TEMPLATE.read_text().split("---\n") if "volume-expiry" in text]
    values = {"local_storage_reclaim_policy": policy, "local_storage_is_default": False}
    return [yaml.safe_load(jinja.from_string(text).render(values)) for text in texts]


class Storage:
    def __init__(self, server, folder):
        self.server, self.api = server, server.api()
        user = json.loads(server._write_kubeconfig("plainkube:volume-expiry").read_text())["users"][0]["user"]
        for name in ("certificate", "key"):
            (folder / name).write_bytes(base64.b64decode(user[f"client-{name}-data"]))
        self.arguments = [server.url, *map(str, (server.folder / "ca.crt", folder / "certificate", folder / "key"))]

    def converge(self, policy, check=False):
        retain_volumes.make(self.api, first := list(retain_volumes.before_class(self.api, policy)), check)
        changed = Rollout(self.api, "", check).converge(shipped(policy)).changed
        last = [] if policy == "Delete" else list(retain_volumes.after_class(self.api))
        retain_volumes.make(self.api, last, check)
        return changed or bool(first or last)

    def add(self, name, policy, provisioner="rancher.io/local-path", namespace="a", **labels):
        spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/a"}}
        spec |= {
            "storageClassName": "local",
            POLICY: policy,
            "claimRef": {"namespace": namespace, "name": name, "uid": "1"},
        }
        metadata = {"name": name, "labels": labels, "annotations": {"pv.kubernetes.io/provisioned-by": provisioner}}
        self.server.apply({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": metadata, "spec": spec})
        self.enter(name, "Bound", 30)

    def enter(self, name, phase, days_ago):
        since = f"{datetime.now(UTC) - timedelta(days=days_ago):%Y-%m-%dT%H:%M:%SZ}"
        self.server.set_status(self.api.get(f"{VOLUMES}/{name}"), {"phase": phase, "lastPhaseTransitionTime": since})

    def doomed(self):
        """Run the program, and return the volumes that the provisioner deletes without their claim."""
        self.server.wait_until(lambda: volume_expiry.main(self.arguments) == 0, "the program's rights")
        return [one["metadata"]["name"] for one in self.api.list(VOLUMES) if one["spec"][POLICY] == "Delete"]


@pytest.fixture
def storage(api_server, tmp_path):
    yield Storage(api_server, tmp_path)
    api = api_server.api()
    volumes = [{**one, "apiVersion": "v1", "kind": "PersistentVolume"} for one in api.list(VOLUMES)]
    for one in (*shipped("Delete"), *volumes):
        api.delete(one)
        if left := api.get(path_of(one)):
            api.ask("update", path_of(one), {**left, "metadata": {**left["metadata"], "finalizers": []}})


def test_an_existing_volume_stays_for_seven_days_unless_it_was_retained_for_ever(storage):
    storage.converge("Delete")
    for name, policy in (("bound", "Delete"), ("old", "Delete"), ("young", "Delete"), ("protected", "Retain")):
        storage.add(name, policy)
    assert storage.converge("DeleteLater", check=True)
    assert storage.doomed() == ["bound", "old", "young"]
    assert [storage.converge("DeleteLater") for _time in range(2)] == [True, False]
    assert storage.doomed() == []
    storage.add("by-hand", "Retain", provisioner="")
    storage.add("labelled", "Retain", **{KEEP: "true"})
    storage.add("reserved", "Retain")
    storage.server.kubectl("patch", "pv/reserved", '--patch={"spec": {"claimRef": {"uid": null}}}')
    for name in ("old", "young", "protected", "by-hand", "labelled", "reserved"):
        storage.enter(name, "Released", 6.9 if name == "young" else 7.1)
    assert storage.doomed() == ["old"]
    assert not storage.converge("DeleteLater")


def test_retain_keeps_for_ever_even_if_the_variable_is_lost(storage):
    storage.converge("DeleteLater")
    storage.add("old", "Retain")
    storage.enter("old", "Released", 8)
    for policy in ("Retain", "DeleteLater"):
        assert storage.converge(policy)
        assert storage.doomed() == []


def test_delete_reaches_the_volumes_in_use_that_would_have_expired(storage):
    storage.converge("DeleteLater")
    for name, labels in (("bound", {}), ("labelled", {KEEP: "true"}), ("released", {})):
        storage.add(name, "Retain", **labels)
    storage.enter("released", "Released", 1)
    with pytest.raises(PlainkubeError, match="Unsupported value"):
        Rollout(storage.api, "").converge([{**shipped("Delete")[-1], "reclaimPolicy": "Keep"}])
    assert [storage.converge("Delete") for _time in range(2)] == [True, False]
    assert storage.doomed() == ["bound"]


def test_the_commands_of_the_manual_keep_bind_and_free_a_volume(storage, namespace):
    storage.converge("DeleteLater")
    section = (CHECKOUT / "docs/storage.md").read_text().partition("## Deleted claims")[2]
    commands = re.findall(r"(?m)^kubectl (.* <volume> .*)", section)
    for name, command in zip(("kept", "wanted", "freed"), commands, strict=True):
        storage.add(name, "Retain", namespace=namespace)
        storage.enter(name, "Released", 1 if name == "freed" else 8)
        storage.server.kubectl(*shlex.split(command.replace("<volume>", name)))
    assert storage.doomed() == ["freed"]
    metadata, spec = {"namespace": namespace, "name": "wanted"}, {**CLAIM, "storageClassName": "local"}
    storage.server.apply(claim := thing("PersistentVolumeClaim", "", metadata=metadata, spec=spec))
    with storage.server.controllers("persistentvolume-binder"):
        storage.server.wait_until(lambda: storage.api.get(path_of(claim))["spec"].get("volumeName") == "wanted", "it")
