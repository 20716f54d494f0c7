# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""make cluster and tools/artifacts, on a machine that reaches the publishers and has no Go."""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
import tarfile
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import kubernetes_versions
from imitated_publishers import publishing, small_file
from mirror.fill import HOST_ARCH, Mirror
from mirror.planning import select

CHECKOUT = Path(__file__).resolve().parents[2]
LAB_WITHOUT_HOSTS = """\
import sys
from plainkube_lab.cli import main
sys.exit(main() if sys.argv[1] == "check" else 0)
"""
# On a slow machine, a run without the ingress controller comes before the last download.
SITE_WITHOUT_HOSTS = """\
- hosts: node1
  gather_facts: false
  tasks:
    - ansible.builtin.fail: {msg: The test ends before the hosts}
      when: plainkube_ingress | default('') != 'none'
"""


@pytest.fixture
def publishers():
    with publishing() as server:
        yield server


@pytest.fixture
def run(publishers, tmp_path):
    """Return a function that runs a command in a checkout whose catalogue names the imitated publishers."""
    checkout, environment = publishers.checkout(CHECKOUT, tmp_path / "checkout"), publishers.environment(tmp_path)
    assert not shutil.which("go", path=environment["PATH"])
    (tmp_path / "bin/apt-get").unlink()
    (checkout / "extensions/lab/lab.py").write_text(LAB_WITHOUT_HOSTS)
    (checkout / "site.yml").write_text(SITE_WITHOUT_HOSTS)

    def command(*words, status=0):
        done = subprocess.run(
            words, cwd=checkout, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
        )
        assert done.returncode == status, done.stdout + done.stderr
        return done.stdout + done.stderr

    return command


def assert_downloaded(mirror, artifact):
    assert mirror.checksum(artifact) and not mirror.built(artifact), artifact.title
    if artifact.kind != "image":
        assert mirror.path(artifact).read_bytes() == small_file(artifact)
        assert os.access(mirror.path(artifact), os.X_OK) == (artifact.kind == "file")
        return
    with tarfile.open(mirror.path(artifact)) as archive:

        def blob(described):
            return json.load(archive.extractfile("blobs/" + described["digest"].replace(":", "/")))

        [described] = json.load(archive.extractfile("index.json"))["manifests"]
        config = blob(blob(described)["config"])
    assert described["annotations"]["org.opencontainers.image.ref.name"] == artifact.reference
    assert (config["architecture"], config["config"]["Entrypoint"]) == (artifact.arch, artifact.image["entrypoint"])


def test_without_go_make_cluster_fills_its_mirror_by_downloading(publishers, run, tmp_path):
    printed = run(
        "make", "cluster", f"PYTHON={sys.executable}", "INVENTORY=inventories/lab", "ARTIFACTS=auto", status=2
    )
    assert "The test ends before the hosts" in printed, printed
    assert printed.index("this machine has cgroup") < printed.index("Will download") < printed.index("Lab hosts")
    wanted = select(publishers.catalogue, kubernetes_versions(publishers.catalogue)[:1], architectures=[HOST_ARCH])
    assert {"kubelet", "pause", "traefik"} <= {artifact.name for artifact in wanted}
    for artifact in wanted:
        assert_downloaded(Mirror(tmp_path / "cache/plainkube/mirror"), artifact)


def test_the_tool_downloads_every_version_for_every_architecture(publishers, run, tmp_path):
    mirror = Mirror(tmp_path / "disk: 1")
    tool, options = (sys.executable, "tools/artifacts"), ("--mirror", mirror.folder, "--arch=amd64", "--arch=arm64")
    assert "Left out" not in run(*tool, "fill", "--all", *options)
    run(*tool, "verify", *options)
    for artifact in select(publishers.catalogue, [], architectures=["amd64", "arm64"], everything=True):
        if entries(publishers.catalogue)[artifact.name].get("for_tests"):
            assert not mirror.checksum(artifact)
        else:
            assert_downloaded(mirror, artifact)


def test_only_the_images_of_a_registry_that_fails_are_built(publishers, run):
    publishers.files = {path: content for path, content in publishers.files.items() if "docker.io" not in path}
    printed = run(sys.executable, "tools/artifacts", "fill", "--dry-run", status=1)
    assert "docker.io does not answer" in printed
    assert "Will build traefik from source" in printed
