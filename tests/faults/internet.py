# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The publishers and registries of the catalogue under their real names, with TLS, tokens and redirects."""

from __future__ import annotations

import hashlib
import json
import re
import ssl
import subprocess
import threading
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import entries, image_reference
from imitated_publishers import Publishers, small_file
from mirror.fill import CACHE

HUB, TOKENS, TOKEN = "registry-1.docker.io", "auth.docker.io", "for-anybody"
LAYERS_OF_KUBERNETES = "prod-registry-k8s-io-eu-central-1.s3.dualstack.eu-central-1.amazonaws.com"
LAYERS_OF_HUB = "production.cloudflare.docker.com"
# Where the requests for a file lead.
REDIRECTS = {
    r"/dl\.k8s\.io/": "cdn.dl.k8s.io",
    r"/github\.com/": "release-assets.githubusercontent.com",
    r"/v2/registry\.k8s\.io/.*/manifests/": "europe-west3-docker.pkg.dev",
    r"/v2/registry\.k8s\.io/.*/blobs/": LAYERS_OF_KUBERNETES,
    r"/v2/docker\.io/.*/blobs/": LAYERS_OF_HUB,
}
NAMES = ["dl.k8s.io", "github.com", "api.github.com", "registry.k8s.io", HUB, TOKENS, *REDIRECTS.values()]
NAMES += ["get.helm.sh", "raw.githubusercontent.com"]


def _content_of(artifact):
    path = CACHE / "mirror" / artifact.mirror_path
    return path.read_bytes() if path.exists() else small_file(artifact)


class Internet(ThreadingHTTPServer):
    """Serves the mirror's files. `catalogue` has the real URLs, with the checksums and digests of these files.

    blocked: the names that a firewall does not allow. asked: the client, method and URL of each request.
    """

    request_queue_size = 64

    def __init__(self, address, folder):
        super().__init__((address, 443), _Handler)
        with Publishers(_content_of) as publishers:
            self.files = publishers.files
            text = json.dumps(publishers.catalogue).replace(f"http://{publishers.address}/", "https://")
        self.catalogue, self.blocked, self.asked = json.loads(text), set(), []
        for name, entry in entries(self.catalogue).items():
            for version in entry["versions"] if "image" in entry else ():
                reference, digest = image_reference(self.catalogue, name, version)
                repository, tag = reference.rsplit(":", 1)
                self.files[f"/v2/{repository}/manifests/{tag}"] = self.files[f"/v2/{repository}/manifests/{digest}"]
        self.hosts_line = f"{address} {' '.join(NAMES)}\n"
        self.certificate, key = folder / "internet.crt", folder / "internet.key"
        command = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes"]
        command += ["-subj", "/CN=Internet", "-addext", "keyUsage=critical,digitalSignature,keyCertSign"]
        command += ["-addext", "subjectAltName=" + ",".join(f"DNS:{name}" for name in NAMES)]
        subprocess.run([*command, "-keyout", key, "-out", self.certificate], check=True, capture_output=True)
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.load_cert_chain(self.certificate, key)
        self.tls.sni_callback = self._firewall

    def _firewall(self, _connection, name, _context):
        return ssl.ALERT_DESCRIPTION_ACCESS_DENIED if name in self.blocked else None

    def finish_request(self, request, client_address):
        # Probes close their connection after the headers.
        with suppress(OSError), self.tls.wrap_socket(request, server_side=True) as connection:
            super().finish_request(connection, client_address)

    def answer(self, host, path, authorization):
        """Return the status, the headers and the content."""
        if host == TOKENS:
            return 200, {"Content-Type": "application/json"}, json.dumps({"token": TOKEN}).encode()
        if host == HUB and authorization != f"Bearer {TOKEN}":
            challenge = f'Bearer realm="https://{TOKENS}/token",service="registry.docker.io"'
            return 401, {"WWW-Authenticate": challenge}, b""
        if host in REDIRECTS.values():
            # A signed URL takes no second credential.
            return (400, {}, b"") if authorization else self._file(path)
        if path == "/v2/":
            return 200, {}, b"{}"
        origin = "docker.io" if host == HUB else host
        name = path.replace("/v2/", f"/v2/{origin}/") if path.startswith("/v2/") else f"/{origin}{path}"
        for pattern, target in REDIRECTS.items():
            if re.match(pattern, name):
                return 307 if path.startswith("/v2/") else 302, {"Location": f"https://{target}{name}?signed=1"}, b""
        return self._file(name)

    def _file(self, name):
        if (content := self.files.get(name)) is None:
            return 404, {}, b""
        if "/manifests/" not in name:
            return 200, {"Content-Type": "application/octet-stream"}, content
        digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
        return 200, {"Content-Type": json.loads(content)["mediaType"], "Docker-Content-Digest": digest}, content


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_GET(self):
        host, path = self.headers["Host"], self.path.partition("?")[0]
        self.server.asked.append((self.client_address[0], self.command, f"https://{host}{path}"))
        status, headers, content = self.server.answer(host, path, self.headers["Authorization"])
        self.send_response(status)
        for name, value in {**headers, "Content-Length": len(content)}.items():
            self.send_header(name, value)
        self.end_headers()
        if self.command == "GET":
            self.wfile.write(content)

    def do_HEAD(self):
        self.do_GET()

    def log_message(self, *_arguments):
        """Keep the tests' output clean."""


@contextmanager
def serving(address, folder):
    """Answer at this address of the machine."""
    with Internet(address, folder) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.shutdown()
