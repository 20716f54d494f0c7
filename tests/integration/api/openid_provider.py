# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""An OpenID provider on loopback: the library pyop behind HTTPS. Whoever is named in login_hint is logged in."""

from __future__ import annotations

import json
import ssl
import threading
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlencode, urlsplit

import urllib3
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from Cryptodome.PublicKey import RSA
from jwkest.jwk import RSAKey
from pyop.authz_state import AuthorizationState
from pyop.provider import Provider
from pyop.subject_identifier import HashBasedSubjectIdentifierFactory
from pyop.userinfo import Userinfo

# It is never requested: the client reads its code from the redirect.
CALLBACK = "http://localhost/callback"
SECRET = "of the tests"
CLAIMS = ("groups", "site", "realm_access", "realm_access.roles", "_claim_names", "_claim_sources")


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        provider, target = self.server.provider, urlsplit(self.path)
        if target.path == "/authorize":
            request = provider.parse_authentication_request(target.query)
            response = provider.authorize(request, request["login_hint"])
            self.give({}, 303, Location=response.request(request["redirect_uri"]))
        else:
            discovery = provider.provider_configuration.to_dict()
            self.give({"/.well-known/openid-configuration": discovery, "/keys": provider.jwks}[target.path])

    def do_POST(self) -> None:
        body = self.rfile.read(int(self.headers["Content-Length"])).decode()
        self.give(self.server.provider.handle_token_request(body, self.headers).to_dict())

    def give(self, data: Any, status: int = 200, **headers: str) -> None:
        content = json.dumps(data).encode()
        self.send_response(status)
        for name, value in {"Content-Type": "application/json", "Content-Length": len(content), **headers}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *_arguments: object) -> None:
        """Keep the tests' output clean."""


class OpenIdProvider:
    """url: the issuer. ca: the CA of its certificate, as PEM."""

    def __init__(self, folder: Path, users: dict[str, dict[str, Any]], clients: list[str]) -> None:
        now, key = datetime.now(UTC), x509.new_key()
        authority = x509.make_authority("provider", "tests", timedelta(days=1), 0, None, now)
        names = {"name": "provider", "common_name": "provider", "certificate": "", "key": "", "authority": "provider"}
        leaf = Leaf(**names, usages=("server",), lifetime=timedelta(hours=12), ip_addresses=("127.0.0.1",))
        certificate = x509.issue_leaf(leaf, key.public_key(), authority, "tests", now)
        self.ca = x509.certificate_pem([authority.certificate])
        (folder / "provider.pem").write_bytes(x509.certificate_pem([certificate]).encode() + x509.key_pem(key))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(folder / "provider.pem")
        self._server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self._server.socket = context.wrap_socket(self._server.socket, server_side=True)
        self.url = f"https://127.0.0.1:{self._server.server_port}"
        endpoints = {"authorization_endpoint": "authorize", "token_endpoint": "token", "jwks_uri": "keys"}
        client = {"client_secret": SECRET, "redirect_uris": [CALLBACK], "response_types": ["code"]}
        self._server.provider = Provider(
            RSAKey(key=RSA.generate(2048), alg="RS256", use="sig", kid="only"),
            {"issuer": self.url, **{name: f"{self.url}/{path}" for name, path in endpoints.items()}},
            AuthorizationState(HashBasedSubjectIdentifierFactory("tests")),
            dict.fromkeys(clients, client),
            Userinfo({name: {"sub": name, **claims} for name, claims in users.items()}),
        )
        threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def log_in(self, user: str, client: str, seconds: int = 600) -> str:
        """Go through the authorization code flow, and return an ID token with this lifetime."""
        self._server.provider.id_token_lifetime = seconds
        request = {"client_id": client, "redirect_uri": CALLBACK, "response_type": "code", "scope": "openid"}
        request |= {"login_hint": user, "claims": json.dumps({"id_token": dict.fromkeys(CLAIMS)})}
        with urllib3.PoolManager(ca_cert_data=self.ca, retries=False) as pool:
            redirect = pool.request("GET", f"{self.url}/authorize?{urlencode(request)}").headers["Location"]
            [code] = parse_qs(urlsplit(redirect).query)["code"]
            form = urlencode({"grant_type": "authorization_code", "code": code, "redirect_uri": CALLBACK})
            headers = urllib3.make_headers(basic_auth=f"{client}:{SECRET}")
            return pool.request("POST", f"{self.url}/token", body=form, headers=headers).json()["id_token"]

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()
