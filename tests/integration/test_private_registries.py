# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The real containerd pulls through CRI from private registries on loopback, with the files of the role."""

from __future__ import annotations

import base64
import contextlib
import hashlib
import json
import ssl
import subprocess
import threading
import time
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import load
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    kubernetes_versions,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import registries
from ansible_collections.plainkube.cluster.plugins.module_utils._host import files, files_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from api_servers import HOST_ARCH, artifacts, extract, read_log

ACCOUNT = {"username": "robot$pull", "password": 'p@ss:"wörd\\'}
BASIC = "Basic " + base64.b64encode(":".join(ACCOUNT.values()).encode()).decode()
AUTHORITY = x509.make_authority("tests", "tests", timedelta(days=1), 0, None, datetime.now(UTC))
CA = x509.certificate_pem([AUTHORITY.certificate])
MANIFEST = "application/vnd.oci.image.manifest.v1+json"
# Everything that containerd would put elsewhere is in the test's folder, or turned off.
CONFIG = """
version = 3
root = "{folder}/root"
state = "{folder}/state"
imports = []
disabled_plugins = ["io.containerd.nri.v1.nri", "io.containerd.internal.v1.opt"]
grpc.address = "{folder}/socket"
[plugins.'io.containerd.cri.v1.images']
snapshotter = "native"
registry.config_path = "{folder}/certs.d"
[plugins.'io.containerd.cri.v1.runtime']
enable_cdi = false
cni.conf_dir = "{folder}/cni"
[[plugins.'io.containerd.transfer.v1.local'.unpack_config]]
platform = "linux/{architecture}"
snapshotter = "native"
"""


def issued(usage):
    """Return a certificate for loopback and its key."""
    key = x509.new_key()
    about = {"name": usage, "certificate": "", "key": "", "authority": "tests", "common_name": usage}
    leaf = Leaf(**about, usages=(usage,), lifetime=timedelta(hours=1), ip_addresses=("127.0.0.1", "127.0.0.2"))
    certificate = x509.issue_leaf(leaf, key.public_key(), AUTHORITY, "tests", datetime.now(UTC))
    return x509.certificate_pem([certificate]), x509.key_pem(key).decode()


def digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def image(name):
    """Return the manifest and the blobs of an image that containerd does not have yet."""
    layer = bytes(1024)
    rootfs = {"type": "layers", "diff_ids": [digest(layer)]}
    config = json.dumps({"architecture": HOST_ARCH, "os": "linux", "author": name, "rootfs": rootfs}).encode()
    first, second = (
        {"mediaType": f"application/vnd.oci.image.{kind}", "digest": digest(blob), "size": len(blob)}
        for kind, blob in (("config.v1+json", config), ("layer.v1.tar", layer))
    )
    manifest = json.dumps({"schemaVersion": 2, "mediaType": MANIFEST, "config": first, "layers": [second]}).encode()
    return {"latest": manifest, **{digest(blob): blob for blob in (manifest, config, layer)}}


class Registry(BaseHTTPRequestHandler):
    """Serves the server's content, to clients that authenticate as its kind demands: open, basic or token."""

    def do_GET(self):
        server, given = self.server, self.headers.get("Authorization")
        server.seen.append(given)
        content = server.content.get(self.path.partition("?")[0].rpartition("/")[2])
        if self.path.startswith("/token"):
            self.answer(200 if given == BASIC else 401, b'{"token": "granted"}' if given == BASIC else b"")
        elif server.kind == "token" and given != "Bearer granted":
            self.answer(401, b"", {"WWW-Authenticate": f'Bearer realm="https://{server.name}/token",service="tests"'})
        elif server.kind == "basic" and given != BASIC:
            self.answer(401, b"", {"WWW-Authenticate": 'Basic realm="tests"'})
        elif server.storage and "/blobs/" in self.path:
            self.answer(307, b"", {"Location": f"https://{server.storage}{self.path}"})
        elif content:
            self.answer(200, content, {"Content-Type": MANIFEST, "Docker-Content-Digest": digest(content)})
        else:
            self.answer(404, b"")

    do_HEAD = do_GET

    def answer(self, status, body, headers=None):
        self.send_response(status)
        for name, value in {"Content-Length": str(len(body)), **(headers or {})}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body if self.command == "GET" else b"")

    def log_message(self, *_arguments):
        """Keep the tests' output clean."""


@pytest.fixture
def serve(tmp_path):
    """Start registries with TLS, which all have the same image."""
    (tmp_path / "server.pem").write_text("".join(issued("server")))

    def start(kind, address="127.0.0.1", clients=ssl.CERT_NONE):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cadata=CA)
        context.load_cert_chain(tmp_path / "server.pem")
        context.verify_mode = clients
        server = stack.enter_context(ThreadingHTTPServer((address, 0), Registry))
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.name, server.kind, server.seen = f"{address}:{server.server_port}", kind, []
        server.content, server.storage = image(str(tmp_path)), ""
        threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
        stack.callback(server.shutdown)
        return server

    with contextlib.ExitStack() as stack:
        yield start


@pytest.fixture(scope="module")
def pull(tmp_path_factory):
    """Write the files, pull from a registry, and return the error. containerd is never restarted."""
    folder = tmp_path_factory.mktemp("cri")
    versions = component_versions(kubernetes_versions(load())[0])
    archives = artifacts({name: versions[name] for name in ("containerd", "crictl")})
    containerd, crictl = (extract(archive, name, folder) for name, archive in archives.items())
    (folder / "config.toml").write_text(CONFIG.format(folder=folder, architecture=HOST_ARCH))
    (folder / "crictl.yaml").write_text(f"runtime-endpoint: unix://{folder}/socket\ntimeout: 60\n")

    def cri(*words):
        command = [crictl, f"--config={folder}/crictl.yaml", *words]
        done = subprocess.run(command, capture_output=True, text=True, check=False, env={})
        return done.stderr if done.returncode else ""

    def configured_pull(server, private, mirrors=None):
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(registries, "DIRECTORY", f"{folder}/certs.d")
            items = files.completed(registries.registry_hosts_files(mirrors or {}, private))
        files_io.apply(items, check_mode=False, with_diff=False)
        return cri("pull", f"{server.name}/team/app:latest")

    with (
        (folder / "log").open("wb") as log,
        subprocess.Popen([containerd, f"--config={folder}/config.toml"], stdout=log, stderr=log, env={}) as process,
    ):
        try:
            deadline = time.monotonic() + 60
            while not (folder / "socket").exists() or cri("images"):
                assert process.poll() is None, read_log(folder / "log")
                assert time.monotonic() < deadline, read_log(folder / "log")
                time.sleep(0.1)
            yield configured_pull
            assert BASIC.split()[1] not in (folder / "log").read_text()
        finally:
            process.kill()


@pytest.mark.parametrize("kind", ["basic", "token"])
def test_a_registry_needs_its_ca_and_the_right_password(pull, serve, kind):
    server = serve(kind)
    entry = {"name": server.name, "ca": CA, **ACCOUNT}
    assert "unknown authority" in pull(server, [{**entry, "ca": ""}])
    assert "authoriz" in pull(server, [{**entry, "password": "wrong"}]).lower()
    assert pull(server, [entry]) == ""


def test_a_mirror_gets_its_client_certificate_and_credentials(pull, serve):
    origin, mirror = serve("open"), serve("token", clients=ssl.CERT_REQUIRED)
    origin.content = {}
    mirrors = {origin.name: [f"https://{mirror.name}/v2/project"]}
    entry = {"name": mirror.name, "ca": CA, **ACCOUNT}
    assert pull(origin, [entry], mirrors) != ""
    certificate, key = issued("client")
    assert pull(origin, [{**entry, "client_certificate": certificate, "client_key": key}], mirrors) == ""


def test_credentials_in_the_url_of_a_mirror_are_used(pull, serve):
    origin, mirror = serve("open"), serve("basic")
    origin.content = {}
    url = f"https://robot$pull:p%40ss%3A%22w%C3%B6rd%5C@{mirror.name}"
    assert pull(origin, [{"name": mirror.name, "ca": CA}], {origin.name: [url]}) == ""


@pytest.mark.parametrize("private", ["mirror", "origin"])
def test_credentials_reach_only_their_own_host(pull, serve, private):
    servers = {name: serve("token" if name == private else "open") for name in ("mirror", "origin")}
    servers["storage"] = serve("open", "127.0.0.2")
    servers["mirror"].content = {}
    servers["origin"].storage = servers["storage"].name
    entries = [{"name": each.name, "ca": CA, **(ACCOUNT if name == private else {})} for name, each in servers.items()]
    assert pull(servers["origin"], entries, {servers["origin"].name: [f"https://{servers['mirror'].name}"]}) == ""
    assert BASIC in servers.pop(private).seen
    assert [set(server.seen) for server in servers.values()] == [{None}, {None}]
