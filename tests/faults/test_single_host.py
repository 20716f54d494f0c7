# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Single host: how site.yml reports a misconfigured host, and how a compromised cluster gets new CAs.

The tests share the host and run in order: it starts empty and ends up running a cluster.
"""

from __future__ import annotations

import base64
import shutil
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import pytest
from etcd_faults import api, play, save_snapshot
from faults_lab import Lab
from kubernetes import client, config
from plainkube_lab.access import lab_folder

HOST = "alone"
# Folders that the collection writes to. Writes anywhere else are ignored.
WRITTEN_FOLDERS = "/etc /opt /usr /var/lib/etcd /var/lib/kubelet /var/lib/containerd"


# Misconfigured hosts and artifact sources, detected before anything is written


def refused(single: Lab, extra: dict[str, Any] | None = None) -> str:
    """Assert that a run fails before it changes anything, and return its output."""
    marker = "/run/plainkube-faults-marker"
    single.ssh(HOST, f"touch {marker}")
    run = single.site(extra=extra)
    assert run.code != 0, run.output[-3000:]
    assert run.changed == set()
    assert single.ssh(HOST, f"find {WRITTEN_FOLDERS} -newer {marker} -type f") == ""
    return " ".join(run.output.split())


def test_a_taken_port_and_a_full_disk_are_named_together(single: Lab) -> None:
    single.ssh(HOST, "systemd-run --unit=squatter /usr/bin/python3 -m http.server 10250")
    single.ssh(HOST, "mkdir -p /var/lib/etcd && mount -t tmpfs -o size=100m tmpfs /var/lib/etcd")
    try:
        said = refused(single)
    finally:
        single.ssh(HOST, "umount /var/lib/etcd; systemctl stop squatter")
    assert f"{HOST}: port 10250 on 0.0.0.0 is in use by python3" in said
    assert "but kubelet needs it. Stop that process, or give it another port" in said
    assert f"{HOST}: only 100 MiB free for /var/lib/etcd, less than the required 2048 MiB. Free some space" in said


@contextmanager
def empty_mirror(address: str, folder: Path) -> Iterator[str]:
    """Serve an empty folder over HTTP on a local address, and yield its URL."""
    with socket.socket() as probe:
        probe.bind((address, 0))
        port = probe.getsockname()[1]
    command = [sys.executable, "-m", "http.server", "--bind", address, "--directory", str(folder), str(port)]
    server = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        end = time.monotonic() + 20
        while True:
            try:
                socket.create_connection((address, port), timeout=1).close()
                break
            except OSError:
                assert time.monotonic() < end
                time.sleep(0.1)
        yield f"http://{address}:{port}"
    finally:
        server.terminate()
        server.wait()


def test_a_mirror_that_answers_404_is_named(single: Lab, tmp_path: Path) -> None:
    gateway = single.nodes[HOST].address.rpartition(".")[0] + ".1"
    with empty_mirror(gateway, tmp_path) as mirror:
        said = refused(single, {"plainkube_artifact_source": mirror})
    assert mirror in said
    assert "404" in said
    assert "plainkube_artifact_source" in said


def test_a_mirror_folder_that_is_not_there_is_named(single: Lab) -> None:
    said = refused(single, {"plainkube_artifact_source": "file:///srv/nothing"})
    assert "/srv/nothing" in said
    assert "plainkube_artifact_source" in said


# A compromised cluster


def test_a_compromised_cluster_gets_new_authorities_and_keeps_its_objects(single: Lab, tmp_path: Path) -> None:
    """Follows the procedure in docs/security.md."""
    single.converge()
    state, old = lab_folder(single.description.name) / "state", tmp_path / "compromised"
    api(single).create_namespaced_secret("default", {"metadata": {"name": "kept"}, "stringData": {"word": "secret"}})
    snapshot = save_snapshot(single, HOST, tmp_path)
    shutil.copytree(state, old)

    single.renew()
    (state / "secrets").mkdir(mode=0o700, parents=True)
    shutil.copy2(old / "secrets/encryption-key", state / "secrets")
    single.converge()
    restored = play(single, "restore_etcd.yml", etcd_restore_snapshot=str(snapshot))
    assert "Finish the restore and keep the old data" in restored.output, restored.output[-6000:]
    single.ssh(HOST, "kubectl --kubeconfig=/etc/kubernetes/admin.conf delete pods --all --all-namespaces")
    single.converge()
    kept = api(single).read_namespaced_secret("kept", "default")
    assert base64.b64decode(kept.data["word"]) == b"secret"
    assert single.converge().changed == set()

    # Credentials from the old state folder are now rejected.
    settings = client.Configuration()
    config.load_kube_config(str(old / "admin.conf"), client_configuration=settings)
    settings.verify_ssl = False
    with pytest.raises(client.ApiException) as refused:
        client.CoreV1Api(client.ApiClient(settings)).list_namespace()
    assert refused.value.status == 401
