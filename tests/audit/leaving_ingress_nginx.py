# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The Ingresses in old-ingresses.yml as objects, the requests sent to them, and helpers to compare responses.

Shared by the cluster drill (tests/faults) and the test that uses local processes (tests/integration/api).
"""

from __future__ import annotations

import base64
import http.client
import itertools
import json
import re
import ssl
import threading
import time
from collections.abc import Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any
from urllib.parse import unquote

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from ingress_nginx_rules import PREFIX

Object = dict[str, Any]
# An address, with its ports for HTTP and HTTPS.
Address = tuple[str, tuple[int, int]]
NAMESPACE = "old-sites"
CLASS = "nginx"
NETWORKING = "networking.k8s.io/v1"
# User "joe" with password "secret".
USERS = "joe:$apr1$plainkub$UBzLqOft4vdShKmYTZ/Dm.\n"
# Services that are not named after an Ingress.
MORE_SERVICES = ("members", "errors")
CLIENTS = 4
# A Service without pods.
EMPTY = "no-pods"
# The headers to compare: in the response, and in the request that the backend received.
HEADERS = re.compile(r"location|set-cookie|www-authenticate|access-control-allow-.*|x-team")
ARRIVED = re.compile(r"host|authorization|x-forwarded-(?:host|proto|prefix)|x-user|x-code")
PLAIN_PATH = re.compile(r"[\w/.-]*")
ANYBODY = ssl.create_default_context()
ANYBODY.check_hostname, ANYBODY.verify_mode = False, ssl.CERT_NONE


@dataclass(frozen=True)
class Question:
    """A request, and the Ingress for which it is sent."""

    ingress: str
    host: str
    path: str
    method: str = "GET"
    headers: Mapping[str, str] = field(default_factory=dict)
    size: int = 0
    tls: bool = False
    times: int = 1

    @property
    def key(self) -> str:
        return f"{self.ingress}: {self}"

    def __str__(self) -> str:
        scheme = "https" if self.tls else "http"
        return f"{self.method} {scheme}://{self.host}{self.path} {dict(self.headers) or self.size or ''}".strip()


def entries() -> list[Object]:
    """Return the entries of old-ingresses.yml."""
    found: list[Object] = yaml.safe_load(Path(__file__).with_name("old-ingresses.yml").read_text(encoding="utf-8"))
    return found


def host_of(entry: Object) -> str:
    return str(entry.get("host", f"{entry['name']}.example.org"))


def services() -> list[str]:
    """Return the names of the services that have pods."""
    return [*MORE_SERVICES, *(entry["name"] for entry in entries() if "service" not in entry)]


def service(name: str, port: int, **spec: Any) -> Object:
    """Return a Service whose pods listen on the given port."""
    return {
        "apiVersion": "v1",
        "kind": "Service",
        "metadata": {"name": name, "namespace": NAMESPACE},
        "spec": {"ports": [{"name": "http", "port": 80, "targetPort": port}], **spec},
    }


def ingresses(auth: str) -> list[Object]:
    """Return the Ingresses. auth: the address of the authentication service that both controllers use."""
    found = []
    for entry in entries():
        backend = _backend(entry.get("service", entry["name"]))
        paths = []
        for words in entry.get("paths", ["/"]):
            path, _space, kind = words.partition(" ")
            paths.append({"path": path, "pathType": kind or "Prefix", "backend": backend})
        host = host_of(entry)
        spec: Object = {"ingressClassName": CLASS, "rules": [{"http": {"paths": paths}}]}
        if "default" in entry:
            spec["defaultBackend"] = _backend(entry["default"])
        if host:
            spec["rules"][0]["host"] = host
        if entry.get("tls"):
            spec["tls"] = [{"hosts": [host], "secretName": "tls"}]
        notes = {PREFIX + name: str(value).replace("AUTH", auth) for name, value in entry.get("notes", {}).items()}
        metadata = {"name": entry["name"], "namespace": NAMESPACE, "annotations": notes}
        found.append({"apiVersion": NETWORKING, "kind": "Ingress", "metadata": metadata, "spec": spec})
    return found


def _backend(service: str) -> Object:
    return {"service": {"name": service, "port": {"number": 80}}}


def files() -> dict[str, bytes]:
    """Return the old controller's files: a certificate for all hosts, its key, the CA and the htpasswd file."""
    now = datetime.now(UTC)
    authority = x509.make_authority("sites", "sites", timedelta(days=90), 0, None, now)
    key = x509.new_key()
    names = ("*.example.org", "*.secure.example.org")
    leaf = Leaf("sites", "", "", "sites", "sites", ("server",), timedelta(days=60), dns_names=names)
    certificate = x509.issue_leaf(leaf, key.public_key(), authority, "sites", now)
    return {
        "tls.crt": x509.certificate_pem([certificate]).encode(),
        "tls.key": x509.key_pem(key),
        "ca.crt": x509.certificate_pem([authority.certificate]).encode(),
        "users": USERS.encode(),
    }


def secrets(held: Mapping[str, bytes]) -> list[Object]:
    """Return the Secrets that the Ingresses reference, built from these files."""
    contents = {
        "tls": {name: held[name] for name in ("tls.crt", "tls.key")},
        "clients": {"ca.crt": held["ca.crt"]},
        "users": {"auth": held["users"]},
    }
    return [
        {
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": name, "namespace": NAMESPACE},
            "data": {file: base64.b64encode(value).decode() for file, value in content.items()},
        }
        for name, content in contents.items()
    ]


def questions() -> Iterator[Question]:
    """Yield all requests."""
    for entry in entries():
        host = host_of(entry).replace("*", "any") or "unknown.example.net"
        asked: list[Any] = []
        for words in entry.get("paths", ["/"]):
            path = words.partition(" ")[0]
            if PLAIN_PATH.fullmatch(path):
                asked += [path, f"{path.rstrip('/')}/below"]
        for item in [*asked, "/not-there", *entry.get("ask", ())]:
            options = dict(item) if isinstance(item, dict) else {"path": item}
            yield Question(entry["name"], **{"host": host, **options})


def ask(address: str, ports: tuple[int, int], question: Question) -> Object:
    """Send one request and return the response. The status is 0 if the TLS handshake requires a client certificate.

    Raises OSError or HTTPException for a lost request.
    """
    connection = http.client.HTTPConnection(address, ports[question.tls], timeout=30)
    try:
        connection.connect()
        if question.tls:
            connection.sock = ANYBODY.wrap_socket(connection.sock, server_hostname=question.host)
        headers = {"Host": question.host, **question.headers}
        connection.request(question.method, question.path, b"x" * question.size or None, headers)
        answer = connection.getresponse()
        return seen(answer.status, answer.getheaders(), answer.read())
    except ssl.SSLError as error:
        if "CERTIFICATE_REQUIRED" not in str(error).upper().replace(" ", "_"):
            raise
        return {"status": 0}
    finally:
        connection.close()


def seen(status: int, headers: Iterable[tuple[str, str]], body: bytes) -> Object:
    """Return the comparable parts of a response. Pages that controllers generate differ in wording and are ignored."""
    found: Object = {"status": status}
    for name, value in headers:
        if HEADERS.fullmatch(name.lower()):
            found[name.lower()] = value
    # Normalize equivalent URLs, and drop the cookie value, which differs for every session.
    if "location" in found:
        found["location"] = unquote(found["location"]).rstrip("/")
    if "set-cookie" in found:
        name, *attributes = found["set-cookie"].split("; ")
        found["set-cookie"] = [name.partition("=")[0], *sorted(attributes)]
    # Browsers do not allow credentials with a wildcard origin, so the header has no effect.
    if found.get("access-control-allow-origin") == "*":
        found.pop("access-control-allow-credentials", None)
    try:
        arrived = json.loads(body)
    except ValueError:
        return found
    kept = {name: value for name, value in arrived.pop("headers").items() if ARRIVED.fullmatch(name)}
    return {**found, **arrived, **kept}


def answers(address: str, ports: tuple[int, int]) -> dict[str, Object]:
    """Return all responses from a controller, by request."""
    found = {}
    for question in questions():
        for _number in range(question.times):
            found[question.key] = ask(address, ports, question)
    return found


def corrections(report: Object) -> str:
    """Return the report's fix commands as the script that a user would paste."""
    return "\n".join(command for row in report["ingresses"] for command in row["corrections"])


class Clients:
    """Clients that send requests to all hosts continuously, without retries, while the hosts move to a new address."""

    def __init__(self, old: Address, before: Mapping[str, Object], after: Mapping[str, Object]) -> None:
        self._old, self._before, self._after = old, before, after
        self._moved: dict[str, Address] = {}
        self._ended = threading.Event()
        # Responses from rate-limited Ingresses vary between requests.
        limited = {entry["name"] for entry in entries() if "limit-rpm" in entry.get("notes", {})}
        self._questions = [question for question in questions() if question.ingress not in limited]
        self.asked = 0
        self.lost: list[str] = []

    def switch(self, new: Address, pause: float) -> None:
        """Point the host names at a new address, one at a time, while the clients keep sending requests."""
        hosts = list(dict.fromkeys(question.host for question in self._questions))
        with ThreadPoolExecutor(CLIENTS) as pool:
            asking = [pool.submit(self._ask, number) for number in range(CLIENTS)]
            for host in hosts:
                time.sleep(pause)
                self._moved[host] = new
            time.sleep(pause)
            self._ended.set()
        self.asked = sum(one.result() for one in asking)

    def _ask(self, number: int) -> int:
        """Send requests until stopped, and return how many were sent."""
        asked = 0
        begin = number * len(self._questions) // CLIENTS
        for question in itertools.islice(itertools.cycle(self._questions), begin, None):
            if self._ended.is_set():
                break
            asked += 1
            new = self._moved.get(question.host)
            try:
                answer = ask(*(new or self._old), question)
            except (OSError, http.client.HTTPException) as error:
                self.lost.append(f"{question}: {error!r}")
                continue
            if answer != (self._after if new else self._before)[question.key]:
                self.lost.append(f"{question}: {answer}")
        return asked


def faults(before: Mapping[str, Object], after: Mapping[str, Object], report: Object) -> list[str]:
    """Return the differences that the report missed, and those that it predicted but that did not occur."""
    said = {
        (item["name"], item["rule"]): "; ".join(item["parts"])
        for item in report["findings"]
        if item["kind"] == "Ingress" and item["namespace"] == NAMESPACE
    }
    found = []
    for entry in entries():
        name, announced = entry["name"], entry.get("announced", {})
        told = {rule: text for (ingress, rule), text in said.items() if ingress == name}
        differ = [key for key in before if key.startswith(f"{name}: ") and before[key] != after[key]]
        if set(told) != set(announced) or any(part not in told[rule] for rule, part in announced.items()):
            found.append(f"{name}: the audit says {told}")
        if bool(differ) != bool(announced):
            found += [f"{key}\n  before {before[key]}\n  after  {after[key]}" for key in differ] or [
                f"{name}: no difference was seen"
            ]
    return found
