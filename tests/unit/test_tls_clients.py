# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""All clients accept the CAs that curl and kubectl accept, and no others."""

from __future__ import annotations

import re
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import download
from ansible_collections.plainkube.cluster.plugins.module_utils._base import http_client
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import api

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
REQUEST = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256"
CLIENTS = {
    "ask": lambda url, _folder: http_client.ask(url, 20),
    "probe": lambda url, _folder: download.probe(url),
    "download": lambda url, folder: download.download(url, str(folder / "file"), attempts=1),
    "API": lambda url, _folder: api.Api({"host": url, "api_key": "token"}, route=api.DIRECT).get("/version"),
    "API with ca_cert": lambda url, folder: api.Api(
        {"host": url, "api_key": "token", "ca_cert": str(folder / "trusted.crt")}, route=api.DIRECT
    ).get("/version"),
}


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response_only(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    do_HEAD = do_GET


@pytest.fixture
def url(tmp_path):
    """A server whose CA, in site.crt, has no extension for its key usage."""
    for words in (
        "-subj /CN=site -out site.crt -keyout site.key",
        "-subj /CN=other -out other.crt -keyout other.key",
        "-subj /CN=server -addext subjectAltName=IP:127.0.0.1 -CA site.crt -CAkey site.key -out crt -keyout key",
    ):
        subprocess.run(["openssl", *REQUEST.split(), *words.split()], cwd=tmp_path, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "crt", tmp_path / "key")
    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield f"https://127.0.0.1:{server.server_port}"
        server.shutdown()


@pytest.mark.parametrize("client", CLIENTS)
def test_a_ca_from_plain_openssl_counts_if_it_is_trusted(url, client, tmp_path, monkeypatch):
    monkeypatch.setattr(api, "TRIES", 1)
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / ("other.crt" if "ca_cert" in client else "trusted.crt")))
    (tmp_path / "site.crt").copy(tmp_path / "trusted.crt")
    CLIENTS[client](url, tmp_path)
    with pytest.raises((PlainkubeError, OSError), match="mismatch"):
        CLIENTS[client](url.replace("127.0.0.1", "localhost"), tmp_path)
    (tmp_path / "other.crt").copy(tmp_path / "trusted.crt")
    with pytest.raises((PlainkubeError, OSError), match="unable to get local issuer"):
        CLIENTS[client](url, tmp_path)


@pytest.mark.filterwarnings("ignore:Unverified HTTPS request")
def test_the_api_client_can_trust_any_server_and_names_a_wrong_key(url, tmp_path):
    options = {"host": url, "api_key": "token", "validate_certs": False}
    assert api.Api(options, route=api.DIRECT).probe(20) == ("", True)
    with pytest.raises(PlainkubeError, match="the key belongs to the certificate"):
        api.Api({**options, "client_cert": str(tmp_path / "crt"), "client_key": str(tmp_path / "site.key")})


def test_one_function_makes_the_contexts_of_all_clients():
    making = re.compile(r"create_\w+_context\(|SSLContext\(|ApiClient\(|HTTPSConnection\(|urlopen\(|PoolManager\(")
    found = {path.name for path in PLUGINS.rglob("*.py") if making.search(path.read_text(encoding="utf-8"))}
    # They give that context to the official client, only parse certificates, and are a server.
    assert found - {"client_settings.py", "pem.py", "webhook.py"} == {"http_client.py"}
