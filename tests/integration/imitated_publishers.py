# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The catalogue's publishers and registries on loopback, and a machine without Go that downloads from them."""

from __future__ import annotations

import hashlib
import io
import json
import os
import shutil
import subprocess
import sys
import tarfile
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import (
    Artifact,
    entries,
    load,
    resolve,
)
from mirror import oci

INDEX = "application/vnd.oci.image.index.v1+json"


def small_file(artifact: Artifact) -> bytes:
    """Return a stand-in for an artifact's file."""
    content = artifact.mirror_path.encode()
    if artifact.kind != "image":
        return content
    stream = io.BytesIO()
    oci.write_image(stream, artifact.image, artifact.arch, content)
    return stream.getvalue()


class Publishers(ThreadingHTTPServer):
    """Serves every version of every entry. `catalogue` is the collection's, with these URLs, checksums and digests."""

    request_queue_size = 64

    def __init__(self, content_of=small_file) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.address = f"127.0.0.1:{self.server_port}"
        self.files: dict[str, bytes] = {}
        self.registries: set[str] = set()
        self.catalogue = json.loads(json.dumps(load()).replace("https://", f"http://{self.address}/"))
        for name, entry in entries(self.catalogue).items():
            for version in entry["versions"]:
                artifacts = [resolve(self.catalogue, name, version, arch) for arch in self.catalogue["architectures"]]
                if "image" in entry:
                    entry["image"]["digests"][version] = self._push(artifacts, content_of)
                elif "url" in entry:
                    for artifact in artifacts:
                        self._release(artifact, content_of(artifact))

    def _release(self, artifact: Artifact, content: bytes) -> None:
        sha256 = hashlib.sha256(content).hexdigest()
        self.files[artifact.url.partition(self.address)[2]] = content
        if artifact.sha256:
            self.catalogue["checksums"][artifact.name][artifact.version][artifact.arch] = sha256
        if path := artifact.published.partition(self.address)[2]:
            self.files[path] = self.files.get(path, b"") + f"{sha256}  {artifact.file}\n".encode()

    def _push(self, artifacts: list[Artifact], content_of) -> str:
        """Serve the architectures of an image by digest only, and return the digest of their index."""
        repository = artifacts[0].reference.rpartition(":")[0]
        self.registries.add(repository.split("/")[0])
        manifests, blobs = [], []
        for artifact in artifacts:
            with tarfile.open(fileobj=io.BytesIO(content_of(artifact))) as archive:
                files = {member.name: archive.extractfile(member).read() for member in archive if member.isfile()}
            [manifest] = json.loads(files["index.json"])["manifests"]
            manifests.append(
                {**manifest, "annotations": {}, "platform": {"os": "linux", "architecture": artifact.arch}}
            )
            blobs += files.values()
        index = json.dumps({"schemaVersion": 2, "mediaType": INDEX, "manifests": manifests}).encode()
        for blob in (*blobs, index):
            digest = f"sha256:{hashlib.sha256(blob).hexdigest()}"
            self.files.update({f"/v2/{repository}/{kind}/{digest}": blob for kind in ("blobs", "manifests")})
        return digest

    def environment(self, folder: Path) -> dict[str, str]:
        """Return an environment with an empty cache, all programs but Go, and a skopeo that pulls from here."""
        programs, settings = folder / "bin", folder / "registries.conf"
        programs.mkdir()
        settings.write_text(
            "".join(
                f'[[registry]]\nprefix = "{name}"\nlocation = "{self.address}/{name}"\ninsecure = true\n'
                for name in self.registries
            )
        )
        found = {
            path.name: path for place in ("/bin", "/sbin", "/usr/bin", "/usr/sbin") for path in Path(place).iterdir()
        }
        for name in found.keys() - {"go", "skopeo"}:
            (programs / name).symlink_to(found[name])
        (programs / "skopeo").write_text(f'#!/bin/sh\nexec {found["skopeo"]} --registries-conf {settings} "$@"\n')
        (programs / "skopeo").chmod(0o755)
        # Those of an outer make or Ansible would lead back to this checkout.
        kept = {name: value for name, value in os.environ.items() if not name.startswith(("MAKE", "ANSIBLE_"))}
        return {**kept, "PATH": str(programs), "XDG_CACHE_HOME": str(folder / "cache"), "no_proxy": "127.0.0.1"}

    def checkout(self, source: Path, copy: Path) -> Path:
        """Copy a checkout, and give it this catalogue and a virtual environment that links to the running one."""
        for name in subprocess.check_output(["git", "ls-files", "-z"], cwd=source, text=True).split("\0")[:-1]:
            if os.path.lexists(source / name):
                (copy / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(source / name, copy / name, follow_symlinks=False)
        (copy / "plugins/data/catalogue.yml").write_text(yaml.safe_dump(self.catalogue, sort_keys=False))
        (copy / ".venv/bin").mkdir(parents=True)
        for name in ("lib", "pyvenv.cfg", "bin/python", "bin/ansible-inventory", "bin/ansible-playbook", "bin/pip"):
            (copy / ".venv" / name).symlink_to(Path(sys.prefix, name))
        for name in ("requirements.txt", "constraints.txt"):
            shutil.copy(copy / name, copy / ".venv")
        return copy


class Handler(BaseHTTPRequestHandler):
    def handle(self) -> None:
        # skopeo tries TLS first, whose greeting may lack the end of line that the server would wait for.
        if self.rfile.peek(1)[:1].isalpha():
            super().handle()

    def do_GET(self) -> None:
        content = b"{}" if self.path == "/v2/" else self.server.files.get(self.path)
        if content is None:
            self.send_error(404)
            return
        self.send_response(200)
        if "/manifests/" in self.path:
            self.send_header("Content-Type", json.loads(content)["mediaType"])
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_arguments: object) -> None:
        """Keep the tests' output clean."""


@contextmanager
def publishing(content_of=small_file) -> Iterator[Publishers]:
    """Run the publishers. content_of returns the file of an artifact."""
    with Publishers(content_of) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()


def before_release(catalogue: dict, version: str) -> str:
    """Return the text of a catalogue from before this release of Kubernetes."""
    older = json.loads(json.dumps(catalogue))
    entries(older)["kubelet"]["versions"].remove(version)
    for name in entries(older)["kubelet"]["names"]:
        del older["checksums"][name][version]
    return yaml.safe_dump(older, sort_keys=False)
