# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Helpers for backup and restore tests: create objects, destroy members, run playbooks and serve an S3 store."""

from __future__ import annotations

import json
import os
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from faults_lab import CHECKOUT, Lab, Run, environment, fill_mirror, program, wait_for
from kubernetes import client, config
from plainkube_lab.access import lab_folder, ssh_command
from plainkube_lab.system import cache_folder

NAMESPACE = "default"
# restic's credentials for the lab's S3 store.
STORE_ACCESS = {"AWS_ACCESS_KEY_ID": "plainkube", "AWS_SECRET_ACCESS_KEY": "kept-by-the-store"}
ETCDCTL = "set -a; . /etc/etcd/etcdctl.env; ETCDCTL_ENDPOINTS=https://127.0.0.1:2379 etcdctl"


def api(lab: Lab) -> client.CoreV1Api:
    """Return an admin client for the API server on the first control-plane host."""
    settings = client.Configuration()
    config.load_kube_config(
        str(lab_folder(lab.description.name) / "state" / "admin.conf"), client_configuration=settings
    )
    settings.host = f"https://{lab.nodes[lab.members('control_plane')[0]].address}:6443"
    return client.CoreV1Api(client.ApiClient(settings))


def put(lab: Lab, name: str) -> None:
    body = client.V1ConfigMap(metadata=client.V1ObjectMeta(name=name), data={"name": name})
    api(lab).create_namespaced_config_map(NAMESPACE, body)


def names(lab: Lab) -> set[str]:
    found = {item.metadata.name for item in api(lab).list_namespaced_config_map(NAMESPACE).items}
    return found - {"kube-root-ca.crt"}


def cluster_name(lab: Lab) -> str:
    """Return the value that playbooks expect for `confirm`: a lab's cluster is named after the lab."""
    return lab.description.name


def command(lab: Lab, playbook: str, *words: str, **extra: Any) -> list[str]:
    variables = {"confirm": cluster_name(lab), **extra}
    snapshot = str(extra.get("etcd_restore_snapshot"))
    # That of save_snapshot() has none.
    if Path(snapshot).suffix == ".db" and not Path(f"{snapshot}.json").exists():
        variables.setdefault("plainkube_accept_risks", ["no_manifest"])
    path = str(CHECKOUT / "playbooks" / playbook)
    return [
        program("ansible-playbook"), "-i", str(lab.inventory), "--extra-vars", json.dumps(variables), *words, path
    ]  # fmt: skip


def play(lab: Lab, playbook: str, *words: str, **extra: Any) -> Run:
    """Run a playbook and return the result, even if it fails."""
    done = subprocess.run(
        command(lab, playbook, *words, **extra),
        cwd=CHECKOUT,
        env=environment(),
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=False,
    )
    return Run(done.returncode, done.stdout + done.stderr, 0, set())


def restore(lab: Lab, *words: str, **extra: Any) -> Run:
    """Run the restore and assert that it succeeds."""
    run = play(lab, "restore_etcd.yml", *words, **extra)
    assert run.code == 0, run.output[-6000:]
    return run


def hashes(lab: Lab) -> set[int]:
    """Return the members' distinct HashKV values. A single value means that their data is identical."""
    found = {}
    for host in lab.members("etcd"):
        found[host] = json.loads(lab.ssh(host, f"{ETCDCTL} endpoint status -w json"))[0]["Status"]["header"]["revision"]
    revision = min(found.values())
    return {
        json.loads(lab.ssh(host, f"{ETCDCTL} endpoint hashkv --rev={revision} -w json"))[0]["HashKV"]["hash"]
        for host in lab.members("etcd")
    }


def save_snapshot(lab: Lab, host: str, folder: Path) -> Path:
    """Take a snapshot on a host, copy it to the controller and return its path."""
    lab.ssh(host, f"{ETCDCTL} snapshot save /root/faults.db")
    path = folder / "etcd.db"
    copied = subprocess.run(ssh_command(lab.nodes[host], "cat /root/faults.db"), capture_output=True, check=True)
    path.write_bytes(copied.stdout)
    lab.ssh(host, "rm /root/faults.db")
    return path


def destroy(lab: Lab, host: str) -> None:
    """Kill a member and delete its data to simulate a disk failure."""
    lab.ssh(host, "systemctl kill --signal=SIGKILL etcd; systemctl stop etcd; rm -rf /var/lib/etcd/member")


@contextmanager
def backup_store(lab: Lab, folder: Path, access: dict[str, str] = STORE_ACCESS) -> Iterator[str]:
    """Run an S3 server on the lab's gateway address, backed by a folder, and yield a restic repository URL."""
    fill_mirror("versitygw")
    (server, *_others) = (cache_folder() / "mirror" / "versitygw").glob("*/linux/amd64/versitygw")
    (folder / "files" / "backups").mkdir(parents=True)
    gateway = lab.nodes[lab.worker].address.rpartition(".")[0] + ".1"
    with socket.create_server((gateway, 0)) as probe:
        port = probe.getsockname()[1]
    # The file in the mirror may not be executable, so run a copy.
    binary = folder / "versitygw"
    binary.write_bytes(server.read_bytes())
    binary.chmod(0o755)
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(
            [str(binary), "--port", f"{gateway}:{port}", "posix", str(folder / "files")],
            env={
                "PATH": os.environ["PATH"],
                "ROOT_ACCESS_KEY": access["AWS_ACCESS_KEY_ID"],
                "ROOT_SECRET_KEY": access["AWS_SECRET_ACCESS_KEY"],
            },
            stdout=log,
            stderr=log,
        )
    try:
        wait_for("the store listens", lambda: listens(gateway, port), 30)
        yield f"s3:http://{gateway}:{port}/backups/etcd"
    finally:
        process.terminate()
        process.wait()


def listens(address: str, port: int) -> bool:
    """Return whether something accepts connections there."""
    with suppress(OSError), socket.create_connection((address, port), 1):
        return True
    return False
