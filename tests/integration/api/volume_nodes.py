# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Nodes whose volumes are directories of this machine, with the real API server, controllers, restic and rsync."""

from __future__ import annotations

import base64
import hashlib
import json
import os
import shutil
import subprocess
import sys
import uuid
from contextlib import nullcontext
from functools import cache
from pathlib import Path
from types import SimpleNamespace

from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes import backups, command, repository, transfer
from ansible_collections.plainkube.cluster.plugins.module_utils._volumes.claims import HOSTNAME, place_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._steps.volume_work import new_key
from ansible_collections.plainkube.cluster.plugins.plugin_utils._volumes import access, switch, work
from ansible_collections.plainkube.cluster.plugins.plugin_utils._volumes.placement import claims_of
from cryptography.hazmat.primitives.ciphers import Cipher
from cryptography.hazmat.primitives.ciphers.algorithms import AES
from cryptography.hazmat.primitives.ciphers.modes import CTR, ECB
from cryptography.hazmat.primitives.poly1305 import Poly1305
from imitated_node import Node
from role_templates import CHECKOUT
from server_ports import free_port
from yaml import safe_load_all

CLUSTER, PASSWORD = "shop", "only-for-this-test"
CONTROLLERS = ("persistentvolume-binder", "pv-protection", "pvc-protection")
# Stands in for the runtime: its containers are in a file, and their commands run on this machine.
CRICTL = """#!{python}
import json, os, sys
words = [word for word in sys.argv[1:] if not word.startswith("--")]
pods = json.load(open({pods!r}))
if words[0] == "exec":
    os.execvp(words[2], words[2:])
container = {{"state": "CONTAINER_RUNNING", "createdAt": "1", "metadata": {{"name": "main"}}}}
print(json.dumps({{
    "containers": [{{**container, "id": name, "podSandboxId": name}} for name in pods],
    "items": [{{"id": name, "metadata": {{"name": name}}, "annotations": pod["notes"]}} for name, pod in pods.items()],
    "status": pods.get(words[-1]),
}}))
"""


class Cluster(Node):
    """A pod starts on the node of its volumes. seen: the files that each one has found there."""

    def __init__(self, folder):
        self.folder, self.seen = folder, []
        super().__init__(folder, controllers=CONTROLLERS)
        rights = (CHECKOUT / "roles/local_volumes/templates/objects/volume-backup.yml.j2").read_text()
        of_class = {"provisioner": "rancher.io/local-path", "volumeBindingMode": "WaitForFirstConsumer"}
        self.server.make_namespaces(["plainkube-storage"])
        self.parent = folder / "volumes"
        settings = {"config.json": json.dumps({"nodePathMap": [{"paths": [str(self.parent)]}]})}
        for thing in safe_load_all(rights):
            self.server.apply(thing)
        self.create("StorageClass", "", "local", reclaimPolicy="Retain", **of_class)
        self.create("ConfigMap", "plainkube-storage", "local-path-config", data=settings)
        user = json.loads(self.server._write_kubeconfig("plainkube:volume-backup").read_text())["users"][0]["user"]
        for name in ("certificate", "key"):
            (folder / name).write_bytes(base64.b64decode(user[f"client-{name}-data"]))

    def create(self, kind, namespace, name, metadata=None, **fields):
        metadata = {"name": name, **({"namespace": namespace} if namespace else {}), **(metadata or {})}
        thing = {"apiVersion": RESOURCES[kind].api_version, "kind": kind, "metadata": metadata, **fields}
        return self.api.apply(thing, "test", force=True)[0]

    def add_node(self, name, ready="True", **spec):
        node = self.create("Node", "", name, {"labels": {HOSTNAME: name}}, spec=spec)
        addresses = [{"type": "InternalIP", "address": "127.0.0.1"}]
        self.server.set_status(node, {"conditions": [{"type": "Ready", "status": ready}], "addresses": addresses})
        return name

    def add_claim(self, claim, node=None, policy="Retain", **metadata):
        """Create a claim. With a node, do what the provisioner does, and return the directory."""
        (namespace, name), volume = claim.split("/"), f"pvc-{uuid.uuid4()}"
        spec = {"accessModes": ["ReadWriteOnce"], "storageClassName": "local"}
        requests = {"resources": {"requests": {"storage": "1Gi"}}}
        uid = self.create("PersistentVolumeClaim", namespace, name, metadata, spec=spec | requests)["metadata"]["uid"]
        if not node:
            return None
        (path := self.parent / f"{volume}_{namespace}_{name}").mkdir(parents=True)
        spec |= {"capacity": {"storage": "1Gi"}, switch.POLICY: policy}
        spec["claimRef"] = {"namespace": namespace, "name": name, "uid": uid}
        self.create(
            "PersistentVolume",
            "",
            volume,
            **{"spec": switch._placed({"metadata": {}, "spec": spec}, node, str(path))["spec"]},
        )
        self.server.wait_until(lambda: self.place(claim), f"{claim} is bound")
        return path

    def add_workload(self, namespace, name, *claims, **more):
        volumes = [{"name": claim, "persistentVolumeClaim": {"claimName": claim}} for claim in claims]
        pod = {"containers": [{"name": "main", "image": "app"}], "volumes": volumes, **more}
        template = {"metadata": {"labels": {"app": name}}, "spec": pod}
        self.create(
            "StatefulSet", namespace, name, spec={"selector": {"matchLabels": {"app": name}}, "template": template}
        )

    def place(self, claim):
        """Return node and directory of a bound claim."""
        found = self.api.get(switch.CLAIMS.path(*claim.split("/"))) or {}
        if found.get("status", {}).get("phase") != "Bound":
            return None
        volume = self.api.get(switch.VOLUMES.path(name=found["spec"]["volumeName"]))
        return volume and (place_of(volume)[0], Path(place_of(volume)[1]))

    def node_for(self, pod):
        places = [self.place(claim) for claim in claims_of(pod["spec"], pod["metadata"]["namespace"])]
        if (
            not all(places)
            or len({node for node, _path in places}) != 1
            or not self.api.get(RESOURCES["Node"].path(name=places[0][0]))
        ):
            return None
        self.seen += [sorted(file.name for file in path.iterdir()) for _node, path in places]
        return places[0][0]

    def await_pod(self, claim, node):
        def runs():
            return any(
                pod["spec"].get("nodeName") == node and pod["status"]["phase"] == "Running"
                for pod in switch.pods_of(self.api, [claim])
            )

        self.server.wait_until(runs, f"a pod with {claim} on {node}")


class Site:
    """The nodes a and b of one test, with their programs and repositories, and what a playbook does with a plan."""

    def __init__(self, cluster, folder, namespace):
        self.cluster, self.api, self.folder, self.namespace = cluster, cluster.api, folder, namespace
        cluster.server.make_namespaces([namespace])
        cluster.seen.clear()
        self.a, self.b = (cluster.add_node(f"{namespace}-{name}") for name in "ab")
        self.claim, self.store, self.keep = f"{namespace}/data", folder / "store", {}
        self.store.mkdir()
        (self.store / "config").touch()
        (folder / "crictl").write_text(CRICTL.format(python=sys.executable, pods=str(folder / "pods.json")))
        (folder / "crictl").chmod(0o755)
        self.run_pods()
        quick_repository(self.access(self.a), cluster.folder / "empty")

    def close(self):
        for node in self.api.list(RESOURCES["Node"].path()):
            self.api.delete({"metadata": {}}, path=RESOURCES["Node"].path(name=node["metadata"]["name"]))
        transfer.stop(str(self.folder / "offer"))

    def run_pods(self, *paths, **notes):
        """Let the runtime have a pod that mounts these directories, with annotations."""
        mounts = [{"containerPath": f"/data{number}", "hostPath": str(path)} for number, path in enumerate(paths)]
        notes = {f"backup.plainkube.io/{name.replace('_', '-')}": text for name, text in notes.items()}
        (self.folder / "pods.json").write_text(json.dumps({"db": {"mounts": mounts, "notes": notes}} if paths else {}))

    def access(self, node):
        address, password = (
            how(secret, CLUSTER, node)
            for how, secret in ((backups.repository_of, str(self.store)), (backups.password_of, PASSWORD))
        )
        return {
            "of": CLUSTER,
            "repository": address,
            "password": password,
            "environment": {},
            "sftp_key": "",
            "sftp_known_hosts": "",
        }

    def configuration(self, node, **changes):
        own, opening, shared = self.folder / node, self.access(node), self.cluster.folder
        own.mkdir(exist_ok=True)
        (own / "environment").write_text(f"RESTIC_REPOSITORY={opening['repository']}\n")
        (own / "password").write_text(opening["password"])
        paths = {"environment_file": own / "environment", "password_file": own / "password", "folder": own}
        paths |= {"cache": own / "cache", "metrics_folder": own, "ca_cert": shared / "ca.crt"}
        paths |= {"client_cert": shared / "certificate", "client_key": shared / "key"}
        values = {"cluster": CLUSTER, "host": node, "endpoints": [self.cluster.server.url], "keep": self.keep}
        (own / "config.json").write_text(json.dumps(values | paths | changes, default=str))
        return str(own / "config.json")

    def start(self, *words, node=None, prefix=(), **changes):
        script = f"import sys; from {command.__name__} import main; sys.exit(main())"
        variables = {"PATH": f"{self.folder}:{os.environ['PATH']}", "PYTHONPATH": str(CHECKOUT / "collections")}
        arguments = [
            *prefix,
            sys.executable,
            "-c",
            script,
            "--config",
            self.configuration(node or self.a, **changes),
            *words,
        ]
        return subprocess.Popen(arguments, env=variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def program(self, *words, code=0, **options):
        """Run volume-backup, and return what it says."""
        process = self.start(*words, **options)
        said = process.communicate(timeout=120)[0]
        assert process.returncode == code, said
        return said

    def lister(self, nodes, claims):
        own = [node for node in nodes if Path(self.access(node)["repository"]).exists()]
        return repository.listed({node: self.access(node) for node in own}, list(claims))

    def backups(self, claim=None):
        return [
            dict(tag.partition("=")[::2] for tag in one["tags"]) | one
            for one in self.lister([self.a], [claim or self.claim])
        ]

    def carry_out(self, plan, api=None, call=lambda function: function(), run="first"):
        """Do what _volumes.yml does."""
        assert not plan.refusals
        lines, api, offer = [], api or self.api, str(self.folder / "offer")
        for group in json.loads(json.dumps(plan.groups)):
            doing = work.Work(api, call, run, 60, print)
            if group["work"] == "move":
                source = {"address": group["address"], "port": free_port(), "pem": new_key().decode()}
                source |= transfer.serve([item["path"] for item in group["items"]], *source.values(), offer)
                doing.move(group, source)
                transfer.stop(offer)
            elif group["work"] == "restore":
                doing.restore(group, self.access)
            else:
                getattr(doing, group["work"])(group)
            lines += [line for node in group["formers"] for line in work.keep_former(api, call, group, node)]
        return lines

    def task(self, check_mode=False, **reports):
        """Return what a step gets from Ansible, for a play on both nodes. reports: what they have registered."""
        variables = {"cluster_facts": {"topology": {"nodes": [{"name": self.a}, {"name": self.b}]}}}
        for password, environment, key in access.SECRETS.values():
            variables |= {password: PASSWORD, environment: {}, key: ""}
        return SimpleNamespace(
            api=lambda: nullcontext(self.api),
            call=lambda *calls: json.loads(json.dumps([call() for call in calls])),
            variable=variables.__getitem__,
            variables={"ansible_play_hosts_all": [self.a, self.b]},
            registered=lambda name, **_options: reports[name],
            connection=SimpleNamespace(_play_context=SimpleNamespace(no_log=False)),
            check_mode=check_mode,
            run_id="step",
        )

    def lose(self, node, *paths):
        self.api.delete({"metadata": {}}, path=RESOURCES["Node"].path(name=node))
        for pod in self.api.list(RESOURCES["Pod"].path(self.namespace)):
            self.api.delete({"metadata": {}}, path=RESOURCES["Pod"].path(self.namespace, pod["metadata"]["name"]))
        for path in paths:
            shutil.rmtree(path)


@cache
def _master_key(template):
    restic, variables = (
        ["restic", "--no-cache", "--quiet", f"--repo={template}"],
        {**os.environ, "RESTIC_PASSWORD": "a"},
    )
    subprocess.run([*restic, "init"], env=variables, check=True, capture_output=True)
    return subprocess.check_output([*restic, "--no-lock", "cat", "masterkey"], env=variables)


def quick_repository(opening, template):
    """Create an empty repository with a key that opens at once. One from restic takes half a second."""
    master, salt, nonce, cost = _master_key(template), os.urandom(64), os.urandom(16), {"r": 8, "p": 1}
    path = Path(
        shutil.copytree(template, opening["repository"], ignore=lambda top, names: names * str(top).endswith("keys"))
    )
    key = hashlib.scrypt(opening["password"].encode(), salt=salt, n=16, **cost)
    sealed = Cipher(AES(key[:32]), CTR(nonce)).encryptor().update(master)
    proof = Poly1305.generate_tag(key[48:] + Cipher(AES(key[32:48]), ECB()).encryptor().update(nonce), sealed)
    parts = {name: base64.b64encode(part).decode() for name, part in (("salt", salt), ("data", nonce + sealed + proof))}
    text = json.dumps({"kdf": "scrypt", "N": 16, **cost, **parts}).encode()
    (path / "keys" / hashlib.sha256(text).hexdigest()).write_bytes(text)


def fill(path):
    """Give a volume one of everything that must survive."""
    script = r"""
        mkdir -p 'sub dir/empty' && echo one >file && ln file 'sub dir/hard' && ln -s /etc/shadow link && mkfifo pipe
        echo odd >"$(printf 'a\nb\377')" && truncate -s 16M sparse && echo end >>sparse
        head -c 2M /dev/urandom >large
        chown -h 70:71 . file link && chmod 4640 file && chmod 2750 . && chmod 1777 'sub dir'
        setfacl -m u:72:rw large && setfacl -d -m g:73:rx 'sub dir' && touch -d '2020-01-02 03:04:05.678' large
    """
    subprocess.run(["sh", "-ec", script], cwd=path, check=True)
    os.setxattr(path / "large", "user.note", b"kept")


def described(top):
    """Return everything about a tree that a copy must keep."""
    found = {}
    for path in [top, *top.rglob("*")]:
        status, is_file = path.lstat(), path.is_file() and not path.is_symlink()
        attributes = {
            name: os.getxattr(path, name, follow_symlinks=False) for name in os.listxattr(path, follow_symlinks=False)
        }
        content = (hash(path.read_bytes()), status.st_nlink, status.st_mtime_ns) if is_file else None
        is_sparse = is_file and status.st_blocks * 1024 < status.st_size
        target = path.is_symlink() and path.readlink()
        found[path.relative_to(top)] = (
            status.st_mode,
            status.st_uid,
            status.st_gid,
            attributes,
            content,
            is_sparse,
            target,
        )
    return found
