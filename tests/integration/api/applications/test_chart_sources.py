# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The real Helm downloads a chart from a repository, a URL and a registry, each with a password."""

from __future__ import annotations

import base64
import hashlib
import json
import ssl
import subprocess
import threading
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.charts import Chart
from ansible_collections.plainkube.cluster.plugins.plugin_utils._applications.sources import Files
from application_runs import Site, thing

pytestmark = pytest.mark.usefixtures("with_helm")
LOGIN = {"username": "robot", "password": "correct 🐴"}
TOKEN = base64.b64encode("robot:correct 🐴".encode()).decode()
MANIFEST = "application/vnd.oci.image.manifest.v1+json"


def digest(content):
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def published(folder):
    """Return the files of a repository and of a registry that have the chart shop, by their paths."""
    Site(None, folder, "").chart("shop", thing("ConfigMap", "page"))
    for words in (["package", "shop"], ["repo", "index", "."]):
        subprocess.run(["helm", *words], cwd=folder, check=True, capture_output=True)
    archive, config = (folder / "shop-1.0.0.tgz").read_bytes(), b'{"name": "shop", "version": "1.0.0"}'

    def described(content, kind):
        return {"mediaType": f"application/vnd.cncf.helm.{kind}", "digest": digest(content), "size": len(content)}

    parts = {"config": described(config, "config.v1+json"), "layers": [described(archive, "chart.content.v1.tar+gzip")]}
    manifest = json.dumps({"schemaVersion": 2, "mediaType": MANIFEST, **parts}).encode()
    return {
        "/index.yaml": (folder / "index.yaml").read_bytes(),
        "/shop-1.0.0.tgz": archive,
        **{f"/v2/charts/shop/manifests/{name}": manifest for name in ("1.0.0", digest(manifest))},
        **{f"/v2/charts/shop/blobs/{digest(content)}": content for content in (archive, config)},
    }


@contextmanager
def serving(folder, with_tls=True):
    files = published(folder)

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self):
            content = files.get(self.path, b"")
            self.send_response_only(
                401 if self.headers["Authorization"] != f"Basic {TOKEN}" else 200 if content else 404
            )
            self.send_header("WWW-Authenticate", 'Basic realm="charts"')
            self.send_header("Content-Type", MANIFEST if "/manifests/" in self.path else "application/octet-stream")
            self.send_header("Docker-Content-Digest", digest(content))
            self.send_header("Content-Length", str(len(content)))
            self.end_headers()
            self.wfile.write(content if self.command == "GET" else b"")

        do_HEAD = do_GET

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        if with_tls:
            request = "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=charts -addext"
            words = [*request.split(), "subjectAltName=IP:127.0.0.1", "-out", "ca.crt", "-keyout", "ca.key"]
            subprocess.run(words, cwd=folder, check=True, capture_output=True)
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(folder / "ca.crt", folder / "ca.key")
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def fetched(folder, **source):
    with Chart({"name": "shop", **source}, Files([str(folder)], lambda path: Path(path).read_bytes())) as chart:
        return chart.title, chart.notes


@pytest.mark.parametrize(
    "form",
    [
        {"repository": "https://{}", "chart": "shop", "version": "1.0.0"},
        {"chart": "https://{}/shop-1.0.0.tgz"},
        {"repository": "oci://{}/charts/", "chart": "shop", "version": "1.0.0"},
    ],
)
def test_a_source_with_a_private_ca_works_whatever_the_user_has_configured(tmp_path, monkeypatch, form):
    with serving(tmp_path) as address:
        for variable in ("HELM_REPOSITORY_CONFIG", "HELM_REGISTRY_CONFIG"):
            (tmp_path / variable).write_text("{broken")
            monkeypatch.setenv(variable, str(tmp_path / variable))
        source = {name: text.format(address) for name, text in form.items()}
        assert fetched(tmp_path, **source, **LOGIN, ca_file="ca.crt") == ("shop 1.0.0", [])
        with pytest.raises(PlainkubeError, match="certificate"):
            fetched(tmp_path, **source, **LOGIN)


def test_the_user_s_own_login_opens_a_registry_without_tls(tmp_path, monkeypatch):
    with serving(tmp_path, with_tls=False) as address:
        (tmp_path / "logins.json").write_text(json.dumps({"auths": {address: {"auth": TOKEN}}}))
        monkeypatch.setenv("HELM_REGISTRY_CONFIG", str(tmp_path / "logins.json"))
        source = {"chart": f"oci://{address}/charts/shop", "version": "1.0.0", "plain_http": True}
        assert fetched(tmp_path, **source) == ("shop 1.0.0", [])


def test_a_range_of_versions_is_named_with_its_result(tmp_path):
    with serving(tmp_path, with_tls=False) as address:
        _title, [note] = fetched(tmp_path, repository=f"http://{address}", chart="shop", version="1.0", **LOGIN)
    assert "1.0 is a range" in note
    assert "shop 1.0.0" in note
