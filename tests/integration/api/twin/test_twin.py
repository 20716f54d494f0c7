# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The life of a twin, in order, with real API servers and backups. tests/faults/test_twin.py has pods that run."""

from __future__ import annotations

import base64
import json
import os
import select
import socket
import subprocess
import sys
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import component_versions
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup import backup_io
from ansible_collections.plainkube.cluster.plugins.module_utils._etcd_backup.backup import Configuration
from ansible_collections.plainkube.cluster.plugins.module_utils._twin import source_backups
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin import comparison, plan, procedures, record
from ansible_collections.plainkube.cluster.plugins.plugin_utils._twin.writer import listing
from api_servers import CHECKOUT, ApiServer, artifacts, extract, programs

pytestmark = pytest.mark.long

KEY = base64.b64encode(b"k" * 32).decode()
PASSWORD = "password of 'production'"
SECRETS = (KEY, PASSWORD, "correct-horse", base64.b64encode(b"correct-horse").decode())
EXCLUDED = ["Namespace ci"]
# As on a host. Portable builds of Python lack os.memfd_create().
HOST_PYTHON = "/usr/bin/python3"


class World:
    """Production with a repository, and a twin with an inventory. The twin's host is this machine."""

    def __init__(self, folder, production, twin):
        self.folder, self.production, self.twin = folder, production, twin
        self.webhook = socket.create_server(("127.0.0.1", 0))
        etcd = artifacts({"etcd": component_versions(twin.version)["etcd"]})["etcd"]
        tools = {name: str(extract(etcd, name, folder)) for name in ("etcdctl", "etcdutl")}
        (folder / "kube-apiserver").symlink_to(programs(twin.version, folder)["kube-apiserver"])
        files = {
            "environment": f"RESTIC_REPOSITORY={folder}/repository",
            "password": PASSWORD,
            "theirs/cluster-name": "production",
            "theirs/secrets/encryption-key": KEY,
            "own/admin.conf": twin.kubeconfig.read_text(),
        }
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
        paths = [str(folder / name) for name in ("work", "environment", "password", "cache")]
        self.backups = Configuration("production", "one", (production.etcd_url,), *paths, verify="file", **tools)
        backup_io.initialize(self.backups, replaced=False)

    def announce_api(self):
        """Store what controllers would. The API refuses an endpoint on loopback, so the number is swapped in etcd."""
        production, port = self.production, int(self.production.url.rpartition(":")[2])
        ca = f"--from-file={production.folder}/ca.crt"
        production.kubectl("-n", "kube-system", "create", "configmap", "kube-root-ca.crt", ca)
        named = {"metadata": {"namespace": "default", "name": "kubernetes"}, "addressType": "IPv4"}
        servers = {"endpoints": [{"addresses": ["192.0.2.1"]}], "ports": [{"name": "https", "port": port}]}
        production.apply({"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", **named, **servers})
        name = "/registry/endpointslices/default/kubernetes"
        stored = base64.b64decode(production.stored()[name]).replace(b"192.0.2.1", b"127.0.0.1")
        production.store({name: base64.b64encode(stored).decode()})

    def back_up(self):
        backup_io.back_up(self.backups, datetime.now(UTC))

    def play(self, playbook, *words, code=0, **more):
        variables = {
            "ansible_connection": "local",
            "ansible_python_interpreter": HOST_PYTHON,
            "plainkube_address": "192.0.2.11",
            "plainkube_cluster_name": "recovery",
            "plainkube_state_dir": str(self.folder / "own"),
            "plainkube_twin_of": "production",
            # A repository below /tmp would be refused, because the backup service cannot see it.
            "plainkube_twin_repository": f"/proc/self/root{self.folder}/repository",
            "plainkube_twin_password": PASSWORD,
            "twin_state_dir": str(self.folder / "theirs"),
            "twin_directory": str(self.folder / "scratch"),
            "twin_exclude": EXCLUDED,
            **more,
        }
        groups = {name: {"hosts": {"spare": variables}} for name in ("etcd", "control_plane", "workers")}
        (self.folder / "hosts.json").write_text(json.dumps(groups))
        done = subprocess.run(
            [
                sys.executable,
                "-m",
                "ansible.cli.playbook",
                "-i",
                self.folder / "hosts.json",
                f"playbooks/{playbook}.yml",
                *words,
            ],
            cwd=CHECKOUT,
            env={**os.environ, "PATH": f"{self.folder}:{os.environ['PATH']}"},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        print(done.stdout[-4000:])
        assert done.returncode == code
        assert "WARNING" not in done.stdout
        assert [secret for secret in SECRETS if secret in done.stdout] == []
        return " ".join(done.stdout.split())

    def copy(self):
        """Refresh the twin from the running production, which saves the time of a backup."""
        api, source = self.twin.api(), listing(self.production.api())
        known = record.read(api)
        return procedures.refresh(api, source, known, known, EXCLUDED, [])

    def differences(self):
        return comparison.differences(
            *(comparison.describe(one.api(), EXCLUDED) for one in (self.production, self.twin))
        )

    def versions(self):
        """Return what changes with any write to the twin's objects."""
        return {
            thing["metadata"]["uid"]: thing["metadata"]["resourceVersion"] for thing in listing(self.twin.api()).things
        }

    def stored(self):
        return {path: path.stat().st_mtime_ns for path in (self.folder / "repository").rglob("*")}


def get(server, *words):
    return json.loads(server.kubectl("get", "-n", "shop", "-o", "json", "--show-managed-fields", *words))


def owned(owner, api_version, kind, name, **fields):
    reference = {part: owner[part] for part in ("apiVersion", "kind")}
    reference |= {part: owner["metadata"][part] for part in ("name", "uid")}
    metadata = {"namespace": "shop", "name": name, "ownerReferences": [reference]}
    return {"apiVersion": api_version, "kind": kind, "metadata": metadata, **fields}


@pytest.fixture(scope="module")
def world(tmp_path_factory, request):
    folder = tmp_path_factory.mktemp("twin")
    providers = [{"secretbox": {"keys": [{"name": "key1", "secret": KEY}]}}]
    encryption = {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration"}
    (folder / "keys").write_text(
        json.dumps({**encryption, "resources": [{"resources": ["secrets"], "providers": providers}]})
    )
    servers = []
    for arguments in ([f"--encryption-provider-config={folder / 'keys'}"], []):
        servers.append(ApiServer(tmp_path_factory.mktemp("api"), arguments=arguments))
        request.addfinalizer(servers[-1].stop)
    found = World(folder, *servers)
    closed = socket.socket()
    closed.bind(("127.0.0.1", 0))
    text = Path(__file__).with_name("twin_objects.yml").read_text()
    for name, server in (("WEBHOOK", found.webhook), ("CONVERTER", closed)):
        request.addfinalizer(server.close)
        text = text.replace(name, f"'https://127.0.0.1:{server.getsockname()[1]}'")
    production = found.production
    production.kubectl("apply", "--server-side", "-f", "-", stdin=json.dumps(yaml.safe_load(text)))
    production.kubectl("wait", "--for=condition=Established", "crd/databases.example.org")
    shop = get(production, "deployment/shop")
    spec = {part: shop["spec"][part] for part in ("selector", "template")}
    production.apply(owned(shop, "apps/v1", "ReplicaSet", "shop-1", spec=spec))
    database = {"apiVersion": "example.org/v1", "kind": "Database", "metadata": {"name": "orders"}}
    _status, database = production.api().ask("create", "/apis/example.org/v1/namespaces/shop/databases", database)
    production.apply(owned(database, "v1", "Secret", "orders", stringData={"password": "generated"}))
    found.announce_api()
    found.back_up()
    return found


@pytest.mark.parametrize(
    ("playbook", "variables", "words"),
    [
        ("refresh_twin", {"plainkube_twin_of": ""}, "recovery is no twin"),
        ("refresh_twin", {"plainkube_twin_password": "another"}, "wrong password. Set plainkube_twin_password"),
        ("refresh_twin", {"twin_encryption_keys": {"key1": KEY.replace("a", "b")}}, "cannot be decrypted"),
        ("activate_twin", {"twin_confirm": "recovery"}, "was never refreshed"),
    ],
)
def test_a_refusal_changes_nothing(world, playbook, variables, words):
    before = world.versions()
    assert words in world.play(playbook, code=2, **variables)
    assert world.versions() == before


def test_a_refresh_copies_the_backup_and_only_reads_the_repository(world):
    stored, versions = world.stored(), world.versions()
    assert "would become a copy of backup" in world.play("refresh_twin", "--check")
    assert world.versions() == versions
    assert "The twin is a copy of backup" in world.play("refresh_twin", "-vvv")
    assert world.stored() == stored
    assert [path.name for path in (world.folder / "scratch").iterdir()] == [".twin.lock"]
    assert get(world.twin, "secret/till")["data"] == get(world.production, "secret/till")["data"]
    [owner] = get(world.twin, "secret/orders")["metadata"]["ownerReferences"]
    assert owner["uid"] == get(world.twin, "databases.v1.example.org/orders")["metadata"]["uid"]
    fixed = get(world.twin, "service/fixed")["spec"]
    assert (fixed["clusterIP"], fixed["ports"][0]["nodePort"]) == ("10.96.0.9", 30009)
    assert "namespace/ci" not in world.twin.kubectl("get", "namespaces", "-o", "name")
    assert world.differences() == []


def test_nothing_runs_or_calls_out(world):
    kinds = "deployments,replicasets,cronjobs,jobs,quota,mutatingwebhookconfigurations"
    assert get(world.twin, kinds)["items"] == []
    assert get(world.twin, "crd/databases.example.org")["spec"]["conversion"] == {"strategy": "None"}
    pod = ["run", "one", "--image=one", "--dry-run=server", "--namespace"]
    world.twin.wait_until(lambda: "is a twin" in world.twin.kubectl(*pod, "shop", check=False), "the refusal of pods")
    world.twin.kubectl(*pod, "kube-system")
    # An API server creates a lease when it starts, so the one that has read the backup would have called this.
    assert not select.select([world.webhook], [], [], 0)[0]


def test_a_second_refresh_changes_nothing(world):
    versions = world.versions()
    assert "changed=0" in world.play("refresh_twin")
    assert world.versions() == versions


def test_the_comparison_names_what_differs_and_the_next_refresh_follows(world):
    world.production.kubectl("-n", "shop", "set", "image", "deployment/shop", "web=example.org/shop:2")
    world.production.kubectl("-n", "shop", "delete", "secret/till", "podtemplate/model")
    world.production.kubectl("-n", "shop", "create", "secret", "generic", "till", "--from-literal=password=other")
    other = str(world.production.kubeconfig)
    variables = {"compare_clusters_other_kubeconfig": other, "compare_clusters_ignore": EXCLUDED}
    said = world.play("compare_clusters", code=2, compare_clusters_strict=True, **variables)
    for words in ("3 differences", "image is", "PodTemplate shop/model: only in", "data.password differs"):
        assert words in said
    writer, _kept = world.copy()
    assert sorted(writer.changes) == [
        ("Deployment shop/shop", "changed"),
        ("PodTemplate shop/model", "removed"),
        ("Secret shop/till", "changed"),
    ]
    assert world.differences() == []


def test_what_is_the_twin_s_own_or_has_data_stays(world):
    for server, text in ((world.production, "one"), (world.twin, "other")):
        server.kubectl("-n", "shop", "create", "configmap", "site", f"--from-literal=name={text}")
    world.production.kubectl("create", "namespace", "old")
    world.copy()
    world.twin.kubectl("-n", "old", "create", "configmap", "notes")
    world.twin.set_status(get(world.twin, "pvc/data"), {"phase": "Bound"})
    world.production.kubectl("delete", "-n", "shop", "namespace/old", "pvc/data", "--wait=false")
    writer, kept = world.copy()
    assert writer.changes == []
    assert sorted(kept) == [
        "ConfigMap shop/site is the twin's own, and differs.",
        "Namespace old is not in the backup, but stays: ConfigMap old/notes would be deleted with it.",
        "PersistentVolumeClaim shop/data is not in the backup, but stays: it has a volume.",
    ]


def test_a_refused_object_leaves_the_twin_incomplete_until_the_next_refresh(world):
    for server, name in ((world.twin, "first"), (world.production, "second")):
        server.kubectl("-n", "shop", "create", "service", "clusterip", name, "--tcp=80", "--clusterip=10.96.0.8")
    [problem] = world.copy()[0].problems
    assert problem.startswith("Service shop/second: ")
    incomplete = record.read(world.twin.api())
    assert "has not copied everything" in next(plan.activation_refusals("recovery", incomplete, False))
    world.twin.kubectl("-n", "shop", "delete", "service/first")
    assert world.copy()[0].problems == []
    with pytest.raises(record.RecordConflict):
        procedures.refresh(world.twin.api(), listing(world.production.api()), incomplete, incomplete, [], [])


def test_the_wrong_direction_is_refused(world):
    source, known = listing(world.twin.api())._asdict(), record.read(world.production.api())
    [refusal] = plan.backup_refusals(source, replace(known, of="recovery", uid="twin"), known, "production", False)
    assert "The direction is wrong" in refusal
    pods = [{"metadata": {"namespace": name}} for name in ("kube-system", "plainkube-ingress", "calico", "shop")]
    assert "has pods in shop, so it is in use" in next(plan.cluster_refusals("production", known, pods, ["calico"]))


def test_the_activation_is_refused_while_production_may_run(world):
    api, versions = world.twin.api(), world.versions()
    said = world.play("activate_twin", code=2, twin_confirm="recovery")
    assert f"The API of production still answers at {world.production.url}." in said
    assert '"plainkube_accept_risks": ["production_runs"]' in said
    assert world.versions() == versions
    # As an earlier release has left it.
    known = record.read(api)
    record.write(api, replace(known, servers="", ca="", answered=""))
    assert "but its backups have gone on" in world.play("activate_twin", code=2, twin_confirm="recovery")
    assert "would start" in world.play("activate_twin", "--check", plainkube_accept_risks=["production_runs"])
    # Production is lost, and another cluster has its address.
    record.write(api, replace(known, servers=world.twin.url, version=record.read(api).version))


def test_a_repository_that_is_lost_too_does_not_hold_up_the_activation():
    with socket.create_server(("127.0.0.1", 0)) as mute:
        source = dict.fromkeys(("of", "sftp_key", "sftp_known_hosts", "directory"), "")
        source |= {"environment": {}, "password": "any", "repository": f"rest:http://127.0.0.1:{mute.getsockname()[1]}"}
        code = f"from {source_backups.__name__} import newest_time; newest_time({source}, '', 1)"
        command = [HOST_PYTHON, "-Bc", code]
        done = subprocess.run(command, cwd=CHECKOUT / "collections", capture_output=True, timeout=20, check=False)
    assert done.stderr.endswith(b"the repository does not answer within 1 s\n")


def test_the_activation_starts_what_was_held_and_ends_refreshes(world):
    versions = world.versions()
    assert "would start 1 CustomResourceDefinition" in world.play("activate_twin", code=2)
    assert world.versions() == versions
    before = world.differences()
    with world.twin.controllers("deployment"):
        assert "recovery is active, and its workloads are ready" in world.play("activate_twin", twin_confirm="recovery")
    assert get(world.twin, "cronjob/invoices")["spec"]["suspend"] is False
    assert get(world.twin, "crd/databases.example.org")["spec"]["conversion"]["strategy"] == "Webhook"
    assert world.differences() == before
    assert world.twin.kubectl("get", "validatingadmissionpolicies", "-o", "name") == ""
    versions = world.versions()
    api = world.twin.api()
    assert procedures.activate(api, record.read(api), procedures.waiting(api), 0)[0].changes == []
    assert "recovery was activated" in world.play("refresh_twin", code=2)
    assert world.versions() == versions


def test_whoever_applied_a_field_in_production_can_remove_it(world):
    prices = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "shop", "name": "prices"}}
    world.twin.apply({**prices, "data": {"tea": "4"}}, field_manager="kubectl")
    assert get(world.twin, "configmap/prices")["data"] == {"tea": "4"}
