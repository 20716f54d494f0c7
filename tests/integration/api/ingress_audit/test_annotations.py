# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Test each ingress-nginx annotation on running controllers, using the cases in tests/audit/annotation-cases.yml.

nginx emulates ingress-nginx; see ingress_nginx_rules.py. Where Traefik responds the same way, nginx is also tested
without the annotation, to prove that the annotation affects the response.
"""

from __future__ import annotations

import base64
import http.client
import ssl
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import quote, unquote

import pytest
from annotation_cases import Case, cases
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ingress_nginx_rules import Rules
from leaving_ingress_nginx import USERS
from moved_ingresses import KNOWN, Moved, Object, ask, ingress
from nginx_process import IngressNginx
from plainkube_load.teller import serve
from witness import Witness, server_context

LIVE = [case for case in cases() if not case.unseen]
NOW = datetime.now(UTC)
HEADERS = {"X-Team": "shop"}
MIRRORED_SECONDS = 3


class Certificates:
    """Server and client certificate files, all under one root CA."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.authority = x509.make_authority("sites", "sites", timedelta(days=9), 5, None, NOW)
        (folder / "ca.crt").write_text(x509.certificate_pem([self.authority.certificate]))
        self.issue("tls", 0)

    def issue(self, name: str, between: int) -> None:
        """Write a certificate and its key. between: the number of intermediate CAs."""
        authority, chain = self.authority, []
        for number in range(between):
            authority = x509.make_authority(
                f"ca-{number}", f"ca-{number}", timedelta(days=9), 4 - number, authority, NOW
            )
            chain.insert(0, authority.certificate)
        key = x509.new_key()
        usages = ("server", "client")
        leaf = Leaf("sites", "", "", "sites", "sites", usages, timedelta(days=8), dns_names=("*.example.org",))
        certificate = x509.issue_leaf(leaf, key.public_key(), authority, "sites", NOW)
        (self.folder / f"{name}.crt").write_text(x509.certificate_pem([certificate, *chain]))
        (self.folder / f"{name}.key").write_bytes(x509.key_pem(key))

    def client(self, asked: Object) -> ssl.SSLContext:
        """Return a client TLS context that does not verify the server."""
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        if asked.get("certificate"):
            name = f"chain-{asked['chain']}" if "chain" in asked else "tls"
            if not (self.folder / f"{name}.crt").exists():
                self.issue(name, asked["chain"])
            context.load_cert_chain(self.folder / f"{name}.crt", self.folder / f"{name}.key")
        if "ciphers" in asked:
            context.maximum_version = ssl.TLSVersion.TLSv1_2
            context.set_ciphers(asked["ciphers"])
        return context

    def read(self, *names: str) -> dict[str, str]:
        return {name: (self.folder / name).read_text() for name in names}


def kept(kind: str, name: str, data: dict[str, str]) -> Object:
    """Return a Secret or a ConfigMap."""
    if kind == "Secret":
        data = {key: base64.b64encode(text.encode()).decode() for key, text in data.items()}
    return {"apiVersion": "v1", "kind": kind, "metadata": {"name": name, "namespace": "team"}, "data": data}


class Controllers:
    """Traefik and nginx with the same Ingresses."""

    def __init__(self, folder: Path, given: list[Case]) -> None:
        self.certificates = Certificates(folder)
        self.paths: list[str] = []
        name, password = USERS.strip().split(":")
        tls = server_context(*(str(folder / file) for file in ("tls.crt", "tls.key", "ca.crt")))
        with ExitStack() as running:
            helper = serve(Witness, services={"127.0.0.1": "auth"}, paths=self.paths)
            running.callback(helper.server_close)
            running.callback(helper.shutdown)
            auth = f"127.0.0.1:{helper.server_address[1]}"
            things = [
                self._addressed(thing, auth)
                for case in given
                for off in (False, True)
                for thing in case.things(without=off)
            ]
            files = self.certificates.read("tls.crt", "tls.key", "ca.crt")
            others = [
                kept("Secret", "tls", files),
                kept("Secret", "ca", files),
                kept("Secret", "people", {name: password}),
                kept("ConfigMap", "headers", HEADERS),
            ]
            global_auth = given[0].global_auth.replace("AUTH", auth)
            options = {"globalAuthURL": global_auth} if global_auth else {}
            (folder / "traefik").mkdir()
            self.moved = Moved(
                folder / "traefik",
                [*things, *others],
                handler=type("Witness", (Witness,), {"tls": tls, "paths": self.paths}),
                pods=2,
                ingress_traefik_ingress_nginx_options=options,
                cluster_cipher_suites=["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"],
            )
            running.callback(self.moved.end)
            (folder / "people.map").write_text(USERS)
            known = ingress("known", KNOWN, "known", enable_global_auth="false")
            rules = Rules([*things, known], self.moved.upstreams, folder, {"team/headers": HEADERS}, global_auth)
            self.nginx = IngressNginx(rules, folder, KNOWN)
            running.callback(self.nginx.end)
            self.end = running.pop_all().close

    @staticmethod
    def _addressed(thing: Object, auth: str) -> Object:
        """Return an Ingress with the address of the authentication service."""
        metadata = thing["metadata"]
        notes = {
            key: value.replace("AUTH", auth).replace("NAME", metadata["name"])
            for key, value in metadata["annotations"].items()
        }
        return {**thing, "metadata": {**metadata, "annotations": notes}}

    def shown(self, case: Case, ports: tuple[int, int], *, without: bool = False) -> Any:
        """Send a case's requests to a controller and return the value to compare."""
        host = f"{'without-' if without else ''}{case.host}"
        cookies: dict[str, str] = {}
        self.paths.clear()
        found = []
        for words in case.ask:
            asked = {"path": "/", **(words if isinstance(words, dict) else {"path": words})}
            found += self._answers(ports, host, asked, cookies)
        if case.shows.startswith("different "):
            values = [part(answer, case.shows.partition(" ")[2]) for answer in found]
            return len({value for value in values if value is not None})
        value = self._mirrored() if case.shows == "mirrored" else part(found[-1], case.shows)
        if case.shows == "location" and value:
            value = unquote(value)
        certificate = quote(self.certificates.read("tls.crt")["tls.crt"], safe="")
        return value.replace(host, "HOST").replace(certificate, "CERTIFICATE") if isinstance(value, str) else value

    def _mirrored(self) -> bool:
        """Return whether a mirrored request arrived, which can happen after the response."""
        end = time.monotonic() + MIRRORED_SECONDS
        while time.monotonic() < end:
            if any(path.startswith("/mirrored/") for path in self.paths):
                return True
            time.sleep(0.05)
        return False

    def _answers(self, ports: tuple[int, int], host: str, asked: Object, cookies: dict[str, str]) -> list[Object]:
        """Send a request as many times as the case specifies, keeping cookies."""
        if asked.get("together"):
            with ThreadPoolExecutor(asked["together"]) as pool:
                together = [pool.submit(self._ask, ports, host, asked, {}) for _number in range(asked["together"])]
                return sorted((one.result() for one in together), key=lambda answer: str(answer["status"]))
        found = []
        for _number in range(asked.get("times", 1)):
            found.append(self._ask(ports, host, asked, {} if asked.get("fresh") else cookies))
            for cookie in found[-1].get("cookies", ()):
                name, _equals, value = cookie.split(";")[0].partition("=")
                cookies[name] = value
        return found

    def _ask(self, ports: tuple[int, int], host: str, asked: Object, cookies: dict[str, str]) -> Object:
        """Send one request and return the response, merged with what the backend received."""
        headers = {"Cookie": "; ".join(f"{name}={value}" for name, value in cookies.items())} if cookies else {}
        headers |= asked.get("headers", {})
        tls = self.certificates.client(asked) if asked.get("tls") else None
        body = b"x" * asked.get("size", 0) or None
        port = ports[bool(tls)]
        try:
            answer = ask(
                port,
                host,
                asked["path"],
                asked.get("method", "GET"),
                body,
                tls,
                headers=headers,
                patience=asked.get("patience", 60),
            )
        except ssl.SSLError:
            return {"status": "refused"}
        except http.client.IncompleteRead:
            return {"status": "too slow"}
        arrived = answer.arrived
        service = {"canary": str(arrived["service"]).endswith("-canary")} if arrived else {}
        own = {"status": answer.status, "cookies": answer.cookies}
        return {**answer.headers, **arrived.get("headers", {}), **arrived, **service, **own}


def part(answer: Object, name: str) -> Any:
    """Return a response field or a cookie attribute."""
    header, _space, attribute = name.partition(" ")
    if not attribute:
        return answer.get(header)
    pairs = (item.strip().lower().partition("=") for item in answer.get(header, "").split(";")[1:])
    return {key: value or True for key, _equals, value in pairs}.get(attribute)


@pytest.fixture(scope="module")
def controllers_for(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[[Case], Controllers]]:
    """Yield a function that returns a case's controllers. Cases with the same global authentication share them."""
    running: dict[str, Controllers] = {}

    def found(case: Case) -> Controllers:
        if case.global_auth not in running:
            same = [other for other in LIVE if other.global_auth == case.global_auth]
            running[case.global_auth] = Controllers(tmp_path_factory.mktemp("controllers"), same)
        return running[case.global_auth]

    yield found
    for controllers in running.values():
        controllers.end()


@pytest.mark.parametrize("case", LIVE, ids=lambda case: case.name)
def test_what_an_annotation_does(controllers_for: Callable[[Case], Controllers], case: Case) -> None:
    controllers = controllers_for(case)
    if not case.cited:
        assert controllers.shown(case, controllers.nginx.ports) == case.nginx
    if case.traefik == case.nginx:
        assert controllers.shown(case, controllers.nginx.ports, without=True) != case.nginx
    ports = controllers.moved.traefik.ports
    assert controllers.shown(case, (ports["web"], ports["websecure"])) == case.traefik
