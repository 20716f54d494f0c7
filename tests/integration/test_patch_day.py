# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A release that the catalogue lacks, in a project that has only the collection's own files."""

from __future__ import annotations

import hashlib
import json
import shutil
import ssl
import subprocess
import sys
import time
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, load, resolve
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.download import DownloadError, fetch_text
from imitated_publishers import before_release, publishing
from mirror.fill import HOST_ARCH
from tls_servers import serving

CHECKOUT = Path(__file__).resolve().parents[2]
NEW = entries(load())["kubelet"]["versions"][0]
KUBELET = f"kubelet/{NEW}/linux/{HOST_ARCH}/kubelet"
VERSION = f"-eplainkube_kubernetes_version={NEW}"
INVENTORY = """
all: {vars: {plainkube_cluster_name: patched, plainkube_address: 10.89.1.11, ansible_connection: local}}
etcd: {hosts: {alone: }}
control_plane: {hosts: {alone: }}
workers: {hosts: {alone: }}
"""
INSTALL = """
- hosts: all
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: plainkube.cluster.cluster, tasks_from: validate, public: true}
    - plainkube.cluster.artifacts:
        items: [{name: kubelet, version: "{{ release | default(cluster_versions.kubernetes) }}"}]
        root: "{{ playbook_dir }}/host"
        state: "{{ 'available' if ansible_check_mode else 'installed' }}"
"""


class Project:
    def __init__(self, folder, publishers):
        self.folder, self.publishers, self.pins = folder, publishers, folder / "inventory/plainkube-checksums.txt"
        collection = folder / "collections/ansible_collections/plainkube/cluster"
        for part in ("meta", "playbooks", "plugins", "roles"):
            shutil.copytree(CHECKOUT / part, collection / part)
        entries(publishers.catalogue)["kubelet"]["links"] = str(folder / "links")
        (collection / "plugins/data/catalogue.yml").write_text(before_release(publishers.catalogue, NEW))
        (folder / "inventory").mkdir()
        (folder / "inventory/hosts.yml").write_text(INVENTORY)
        (folder / "install.yml").write_text(INSTALL)
        self.environment = publishers.environment(folder) | {
            "HOME": str(folder),
            "ANSIBLE_COLLECTIONS_PATH": str(folder / "collections"),
            "ANSIBLE_PYTHON_INTERPRETER": sys.executable,
        }

    def run(self, playbook, *words, fails=False):
        name = playbook if playbook == "install.yml" else f"plainkube.cluster.{Path(playbook).stem}"
        command = [Path(sys.executable).with_name("ansible-playbook"), "-i", "inventory", name, *words]
        done = subprocess.run(
            command, cwd=self.folder, env=self.environment, input="", capture_output=True, text=True, check=False
        )
        assert bool(done.returncode) == fails, done.stdout + done.stderr
        return " ".join((done.stdout + done.stderr).split())

    def replace_at_publisher(self):
        """Change the kubelet together with its checksum."""
        url = resolve(self.publishers.catalogue, "kubelet", NEW, HOST_ARCH).url.partition(self.publishers.address)[2]
        self.publishers.files |= {url: b"other", f"{url}.sha256": hashlib.sha256(b"other").hexdigest().encode()}

    def installed(self):
        """Return the content of the host's kubelet, and make the host a new one."""
        files = [path.read_bytes() for path in self.folder.glob("host/kubelet/*/kubelet")]
        for name in ("host", "links"):
            shutil.rmtree(self.folder / name, ignore_errors=True)
        return b"".join(files).decode()


@pytest.fixture
def project(tmp_path):
    with publishing() as publishers:
        yield Project(tmp_path, publishers)


def test_the_number_is_enough_and_a_file_that_changes_at_the_publisher_is_refused(project):
    assert "would be pinned in" in project.run("install.yml", VERSION, "--check")
    assert not project.pins.exists()
    assert f"are now pinned in {project.pins}" in project.run("install.yml", VERSION)
    pinned = project.pins.read_text()
    assert pinned.splitlines()[1:] == [f"{hashlib.sha256(KUBELET.encode()).hexdigest()}  {KUBELET}"]
    assert project.installed() == KUBELET
    project.replace_at_publisher()
    # Without the variable, the file tells the run about the release.
    assert "find out who changed it" in project.run("install.yml", f"-erelease={NEW}", fails=True)
    assert (project.installed(), project.pins.read_text()) == ("", pinned)


@pytest.mark.long
def test_what_cannot_be_pinned_is_not_installed(project):
    wrong = f"-eplainkube_kubernetes_version={NEW}0"
    assert "Check that this version has been released" in project.run("install.yml", wrong, fails=True)
    assert "cannot keep a file" in project.run("install.yml", VERSION, "-eawx_job_id=1", fails=True)
    assert (project.installed(), project.pins.exists()) == ("", False)


@pytest.mark.long
def test_checksums_can_be_pinned_for_review_and_then_never_change(project):
    assert "changed=1" in project.run("pin_checksums.yml", VERSION, "-emirror_architectures=amd64,arm64")
    pinned = project.pins.read_text()
    assert pinned.count(f"/{NEW}/linux/") == 12
    project.replace_at_publisher()
    assert "changed=0" in project.run("pin_checksums.yml", VERSION)
    assert project.pins.read_text() == pinned
    assert not (project.folder / ".cache").exists()


def test_a_mirror_is_filled_and_pinned_and_hosts_accept_only_its_files(project):
    mirror = project.folder / "disk:1"
    settings = {"plainkube_image_source": "archive", "plainkube_artifact_source": f"file://{mirror}"}
    words = [VERSION, "-e", json.dumps({**settings, "mirror_architectures": [HOST_ARCH]})]
    fill = ["fill_mirror.yml", *words, "-e", json.dumps({"plainkube_artifact_folder": str(mirror)})]
    assert "would get" in project.run(*fill, "--check")
    assert not mirror.exists() and not project.pins.exists()
    project.run(*fill)
    pinned = project.pins.read_text()
    assert {line.split()[1].split("/")[0] for line in pinned.splitlines()[1:]} >= {"kubelet", "kube-router", "busybox"}

    # An image that is pulled again, at another time, has its pinned checksum. A damaged file is replaced.
    time.sleep(1)
    shutil.rmtree(mirror / "busybox")
    (mirror / KUBELET).write_text("damaged")
    assert "got 2 of" in project.run(*fill)
    subprocess.run(["sha256sum", "--check", "--quiet", project.pins], cwd=mirror, check=True)

    published, project.publishers.files = project.publishers.files, {}
    project.run("install.yml", *words)
    assert project.installed() == KUBELET

    project.publishers.files = published
    project.replace_at_publisher()
    (mirror / KUBELET).unlink()
    assert "find out who changed it" in project.run(*fill, fails=True)
    assert (project.pins.read_text(), (mirror / KUBELET).exists()) == (pinned, False)


def test_a_checksum_comes_over_tls_from_a_trusted_server_or_not_at_all(tmp_path, monkeypatch, web):
    web.files["/sums"] = b"anybody's"
    request = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=publisher -addext subjectAltName=IP:127.0.0.1"
    subprocess.run([*request.split(), "-keyout", "key", "-out", "crt"], cwd=tmp_path, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "crt", tmp_path / "key")

    def redirect(connection):
        with context.wrap_socket(connection, server_side=True) as stream:
            stream.recv(4096)
            stream.sendall(f"HTTP/1.0 302 Found\r\nLocation: {web.url}/sums\r\n\r\n".encode())

    with serving(redirect) as port:
        with pytest.raises(DownloadError, match="certificate verify failed"):
            fetch_text(f"https://127.0.0.1:{port}/sums")
        monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "crt"))
        with pytest.raises(DownloadError, match="without TLS"):
            fetch_text(f"https://127.0.0.1:{port}/sums")
    assert web.asked == []
