# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An application's data only goes by an explicit word, after a backup, and keeps its Secrets until then."""

from __future__ import annotations

import json
import re
import subprocess
import sys

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.deployment import BackupNeeded
from api_servers import CHECKOUT
from application_runs import CLAIM, KEY, absent, job, owned_by, thing, workload

EITHER = pytest.mark.parametrize("source", ["manifests", "chart"])
DATA, PAGE = thing("PersistentVolumeClaim", "data", spec=CLAIM), thing("ConfigMap", "page")
SECRET = thing("Secret", "key", stringData={"key": "correct-horse"})
STORE = workload("store", kind="StatefulSet", volumeClaimTemplates=[{"metadata": {"name": "disk"}, "spec": CLAIM}])


def left(site):
    """Return the objects that are not being deleted, without Helm's own. No controller ends the claims here."""
    found = site.get("configmaps,secrets,pvc,statefulsets")["items"]
    return site.titles(
        one for one in found if "deletionTimestamp" not in one["metadata"] and "helm" not in one.get("type", "")
    )


def choices(error):
    return yaml.safe_load("\n".join(re.findall(r"(?m)^  - .*", str(error.value))))


@EITHER
def test_data_and_its_key_stay_until_the_inventory_says_otherwise(site, source):
    site.run(getattr(site, source)("shop", STORE, DATA, SECRET, PAGE))
    before = left(site)
    for early in (True, False):
        with pytest.raises(PlainkubeError, match=r"shop is no longer in .*/data, .*/disk-store-0\.") as error:
            site.run(site.manifests("other", thing("ConfigMap", "other")), early=early)
    _let_go, remove, delete = choices(error)
    site.run(delete, check=True)
    assert left(site) == before
    site.run(remove)
    kept = ["PersistentVolumeClaim data", "PersistentVolumeClaim disk-store-0", "Secret key"]
    assert (
        left(site) == sorted(note.partition(" is ")[0].replace(f"{site.namespace}/", "") for note in site.notes) == kept
    )
    assert not site.run(remove, has_backup=False).changed
    assert not site.run(has_backup=False).changed
    site.server.apply({**DATA, "metadata": {"namespace": site.namespace, "name": "disk-store-of-a-neighbour"}})
    with pytest.raises(BackupNeeded):
        site.run(delete, has_backup=False)
    assert set(kept) < set(left(site))
    assert site.titles(site.run(delete).removed) == kept
    assert left(site) == ["PersistentVolumeClaim disk-store-of-a-neighbour"]
    assert not site.run(delete, has_backup=False).changed


def test_a_deletion_hook_needs_the_word_even_if_only_the_namespace_changes(site, imitated_node):
    shop = site.chart("shop", KEY, PAGE, job("a:1", "wipe", "pre-delete"))
    site.run(shop)
    for listed in ([], [{**shop, "namespace": f"{site.namespace}-new"}]):
        with pytest.raises(PlainkubeError, match=r"has the deletion hook Job wipe"):
            site.run(*listed)
    with pytest.raises(BackupNeeded):
        site.run(absent("shop"), has_backup=False)
    assert imitated_node.pods(site.namespace) == []
    site.run(absent("shop", delete_data=True))
    assert (imitated_node.pods(site.namespace), left(site)) == (["wipe"], [])


@EITHER
def test_an_upgrade_keeps_what_data_may_need_but_no_login(site, source):
    login = thing("Secret", "pull", type="kubernetes.io/dockerconfigjson", stringData={".dockerconfigjson": "{}"})
    site.run(getattr(site, source)("shop", DATA, SECRET, login, thing("ConfigMap", "operated"), PAGE))
    site.server.apply(owned_by(site.get("configmap/operated"), thing("Secret", "generated")))
    assert site.titles(site.run(getattr(site, source)("shop", PAGE)).removed) == ["Secret pull"]
    assert sum("the data in the volume claim data may need" in note for note in site.notes) == 2


def test_a_claim_that_goes_with_its_owner_needs_a_backup(site):
    site.run(site.manifests("shop", PAGE))
    site.server.apply(owned_by(site.get("configmap/page"), DATA))
    with pytest.raises(BackupNeeded, match="PersistentVolumeClaim"):
        site.run(absent("shop", delete_data=True), has_backup=False)
    site.run(absent("shop", delete_data=True))
    assert left(site) == []


def test_a_released_volume_keeps_the_secrets_of_its_namespace(site):
    site.run(site.manifests("shop", SECRET))
    spec = {"capacity": {"storage": "1Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/a"}}
    volume = thing("PersistentVolume", site.namespace, spec=spec | {"claimRef": {"namespace": site.namespace}})
    site.server.apply(volume)
    site.server.set_status(volume, {"phase": "Released"})
    assert not site.run().changed


def test_delete_data_spares_a_claim_that_another_workload_mounts(site):
    reader = workload("reader")
    reader["spec"]["template"]["spec"]["volumes"] = [{"name": "a", "persistentVolumeClaim": {"claimName": "data"}}]
    other = site.manifests("other", reader)
    site.run(site.manifests("shop", DATA, SECRET, PAGE), other)
    assert site.titles(site.run(absent("shop", delete_data=True), other).removed) == ["ConfigMap page"]
    with pytest.raises(PlainkubeError, match=r"other is no longer in .*/data"):
        site.run()


def test_the_role_deletes_nothing_until_an_etcd_host_has_stored_a_backup(site):
    site.run(site.manifests("shop", SECRET, PAGE))
    folder, program = site.directory, site.directory / "etcd-backup"
    (folder / "admin.conf").write_text(site.server.kubeconfig.read_text())
    program.write_text(
        f'#!/bin/sh\necho "$@" >> {folder}/calls\n[ $(wc -l < {folder}/calls) = 3 ] || ! echo "The disk is full." >&2\n'
    )
    (ssh := folder / "ssh").write_text("#!/bin/sh\necho It is down. >&2; exit 255\n")
    for path in (program, ssh):
        path.chmod(0o755)
    hosts = {name: {"plainkube_address": f"192.0.2.{at}"} for at, name in enumerate("abcd", start=1)}
    hosts["b"] |= {"ansible_connection": "ssh", "ansible_ssh_executable": str(ssh)}
    groups = {name: {"hosts": {"a": hosts.pop("a", {})}} for name in ("control_plane", "workers")}
    variables = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    variables |= {"plainkube_state_dir": str(folder), "plainkube_cluster_name": "tests", "plainkube_applications": []}
    (folder / "hosts.json").write_text(json.dumps({**groups, "etcd": {"hosts": hosts}, "all": {"vars": variables}}))
    role = {"include_role": {"name": "plainkube.cluster.kube_applications"}}
    role["vars"] = {"__kube_applications_backup_program": str(program)}
    (folder / "play.yml").write_text(json.dumps([{"hosts": "a", "gather_facts": False, "tasks": [role]}]))

    def play(*words):
        command = [sys.executable, "-m", "ansible.cli.playbook", "-i", folder / "hosts.json", folder / "play.yml"]
        done = subprocess.run(
            [*command, *words], cwd=CHECKOUT, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        print(done.stdout, done.stderr)
        return " ".join((done.stdout + done.stderr).split())

    assert "/key would be deleted" in play("--check")
    assert re.search("which has failed. b: .*It is down. c: The disk is full. d: The disk is full.", play())
    assert left(site) == ["ConfigMap page", "Secret key"]
    assert "failed=0" in play()
    assert (left(site), (folder / "calls").read_text()) == ([], "backup --now\n" * 3)
