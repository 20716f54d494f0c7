# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traefik serving ingress-nginx Ingresses, with a fake API server and an echo backend.
A real API server would reject loopback pod addresses, and only Traefik is under test here.
"""

from __future__ import annotations

import contextlib
import http.client
import json
import socket
import ssl
import threading
from collections.abc import Iterable, Mapping
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import load
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    kubernetes_versions,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._text.extra_settings import merged
from plainkube_load.teller import Teller, serve
from traefik_process import Traefik, get, until

Object = dict[str, Any]
NGINX = "nginx.ingress.kubernetes.io/"
NETWORKING = "networking.k8s.io/v1"
CLASS = {
    "apiVersion": NETWORKING,
    "kind": "IngressClass",
    "metadata": {"name": "nginx"},
    "spec": {"controller": "k8s.io/ingress-nginx"},
}
# The resources that Traefik lists.
KINDS = {
    "configmaps": "ConfigMap",
    "endpointslices": "EndpointSlice",
    "ingressclasses": "IngressClass",
    "ingresses": "Ingress",
    "namespaces": "Namespace",
    "nodes": "Node",
    "secrets": "Secret",
    "services": "Service",
}
# This host is polled until Traefik has loaded all Ingresses.
KNOWN = "known.example.org"


def ingress(name: str, host: str, service: str, *, path: str = "/", kind: str = "Prefix", **options: Any) -> Object:
    """Return an ingress-nginx Ingress. Options are annotations (with _ for -) or spec fields."""
    spec = {key: options.pop(key) for key in ("tls", "defaultBackend") if key in options}
    rule: Object = {"http": {"paths": [{"path": path, "pathType": kind, "backend": backend(service)}]}}
    return {
        "apiVersion": NETWORKING,
        "kind": "Ingress",
        "metadata": {
            "name": name,
            "namespace": options.pop("namespace", "team"),
            "annotations": {NGINX + key.replace("_", "-"): value for key, value in options.items()},
        },
        "spec": {"ingressClassName": "nginx", "rules": [{**rule, **({"host": host} if host else {})}], **spec},
    }


def backend(service: str) -> Object:
    return {"service": {"name": service, "port": {"name": "http"}}}


class _Api(BaseHTTPRequestHandler):
    """Lists objects by path. Watches block forever, since nothing changes."""

    protocol_version = "HTTP/1.1"
    lists: Mapping[str, list[Object]] = {}

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        if "sendInitialEvents" in url.query:
            # The client falls back to a list request.
            self._say(
                422, {"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "Invalid", "code": 422}
            )
        elif "watch=" in url.query:
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            threading.Event().wait()
        else:
            kind = KINDS[url.path.rpartition("/")[2]]
            version = "/".join(url.path.split("/")[2:4]) if url.path.startswith("/apis/") else "v1"
            things = {"metadata": {"resourceVersion": "1"}, "items": self.lists.get(kind, [])}
            self._say(200, {"apiVersion": version, "kind": f"{kind}List", **things})

    def _say(self, status: int, body: Object) -> None:
        content = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, format: str, *arguments: Any) -> None:
        """Suppress request logging."""


class Answer:
    """An HTTP response."""

    def __init__(self, answer: http.client.HTTPResponse) -> None:
        self.status = answer.status
        self.headers = {name.lower(): value for name, value in answer.getheaders()}
        self.cookies = answer.headers.get_all("Set-Cookie", [])
        self.text = answer.read().decode()

    @property
    def arrived(self) -> Object:
        """The request as the backend received it; empty if it never reached the backend."""
        try:
            found: Object = json.loads(self.text)
        except ValueError:
            return {}
        return found

    @property
    def service(self) -> str:
        return str(self.arrived.get("service", ""))


def ask(
    port: int,
    host: str,
    path: str = "/",
    method: str = "GET",
    body: bytes | None = None,
    tls: ssl.SSLContext | None = None,
    source: str = "127.0.0.1",
    client: str = "",
    *,
    headers: Mapping[str, str],
    patience: float = 60,
) -> Answer:
    """Send a request to a local port and return the response. See Moved.ask for the other arguments.

    Raises IncompleteRead if the response is not complete after `patience` seconds.
    """
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=patience, source_address=(source, 0))
    try:
        connection.connect()
        if client:
            connection.sock.sendall(f"PROXY TCP4 {client} 192.0.2.1 40000 {port}\r\n".encode())
        if tls:
            connection.sock = tls.wrap_socket(connection.sock, server_hostname=host)
        # Capture the socket now: the connection may drop its reference when the response starts.
        end = threading.Timer(patience, connection.sock.shutdown, (socket.SHUT_RDWR,))
        end.start()
        # A server can respond before it has read the whole body.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            connection.request(method, path, body, {"Host": host, **headers})
        try:
            return Answer(connection.getresponse())
        finally:
            end.cancel()
    finally:
        connection.close()


class Moved:
    """A Traefik process that serves ingress-nginx Ingresses."""

    def __init__(
        self,
        folder: Path,
        things: Iterable[Object],
        instance: Object | None = None,
        *,
        handler: type[Teller] = Teller,
        pods: int = 1,
        changed: Mapping[str, Object] | None = None,
        **inputs: Any,
    ) -> None:
        """Start Traefik. `things` are Ingresses and their dependencies; referenced Services are created automatically.

        `handler` serves all Services, and `pods` is the number of pods per Service. `changed` has further fields
        of Services, by their names.
        """
        given = [CLASS, ingress("known", KNOWN, "known", enable_global_auth="false"), *things]
        names = {(thing["metadata"].get("namespace", ""), name) for thing in given for name in _services_of(thing)}
        # The address of each Service, and those of its pods.
        addresses = {
            key: [f"127.{part + 1}.{number // 250}.{number % 250 + 1}" for part in range(pods + 1)]
            for number, key in enumerate(sorted(names))
        }
        services = {address: name for (_namespace, name), own in addresses.items() for address in own}
        self._backend = serve(handler, "0.0.0.0", services=services)
        port = self._backend.server_address[1]
        # Each Service's pod addresses; a key that ends in /service gives the address of the Service itself.
        self.upstreams: dict[str, str] = {}
        for (namespace, name), (address, *own) in addresses.items():
            service, endpoints = _service(namespace, name, address, own, port)
            given += [merged(service, (changed or {}).get(name)), endpoints]
            self.upstreams[f"{namespace}/{name}"] = " ".join(f"{pod}:{port}" for pod in own)
            self.upstreams[f"{namespace}/{name}/service"] = f"{address}:{port}"
        self._api = serve(_Api, lists=_by_kind(given))
        kubeconfig = folder / "kubeconfig"
        cluster = {"name": "api", "cluster": {"server": f"http://127.0.0.1:{self._api.server_address[1]}"}}
        context = {"name": "api", "context": {"cluster": "api", "user": ""}}
        kubeconfig.write_text(
            json.dumps({"kind": "Config", "clusters": [cluster], "contexts": [context], "current-context": "api"})
        )
        version = component_versions(kubernetes_versions(load())[0])["traefik"]
        self.traefik = Traefik(version, folder, kubeconfig, {"ingress_nginx": True, **(instance or {})}, inputs)
        try:
            until(self._serves, f"Traefik serves, see {self.traefik.log}")
        except BaseException:
            self.end()
            raise

    def _serves(self) -> bool:
        assert self.traefik.process.poll() is None, self.traefik.log.read_text()[-3000:]
        return get(self.traefik.ports["web"], "/", KNOWN)[0] == 200

    def ask(
        self,
        host: str,
        path: str = "/",
        method: str = "GET",
        body: bytes | None = None,
        tls: ssl.SSLContext | None = None,
        source: str = "127.0.0.1",
        client: str = "",
        **headers: str,
    ) -> Answer:
        """Send a request and return the response. Header names use _ for -. With `tls`, use HTTPS with SNI.

        `client` is the source address to send in a PROXY protocol header.
        """
        port = self.traefik.ports["websecure" if tls else "web"]
        named = {name.replace("_", "-"): value for name, value in headers.items()}
        return ask(port, host, path, method, body, tls, source, client, headers=named)

    def end(self) -> None:
        """Stop Traefik, the fake API server and the backend."""
        self.traefik.end()
        for server in (self._api, self._backend):
            server.shutdown()
            server.server_close()


def _services_of(thing: Object) -> Iterable[str]:
    if thing["kind"] != "Ingress":
        return
    spec = thing["spec"]
    backends = [path["backend"] for rule in spec.get("rules", []) for path in rule.get("http", {}).get("paths", [])]
    yield from (item["service"]["name"] for item in [*backends, spec.get("defaultBackend", {})] if "service" in item)
    other = thing["metadata"].get("annotations", {}).get(f"{NGINX}default-backend")
    if other:
        yield other


def _service(namespace: str, name: str, address: str, pods: list[str], port: int) -> list[Object]:
    where = {"name": name, "namespace": namespace}
    labels = {"kubernetes.io/service-name": name}
    return [
        {
            "apiVersion": "v1",
            "kind": "Service",
            "metadata": where,
            "spec": {"clusterIP": address, "ports": [{"name": "http", "port": port, "targetPort": port}]},
        },
        {
            "apiVersion": "discovery.k8s.io/v1",
            "kind": "EndpointSlice",
            "metadata": {**where, "labels": labels},
            "addressType": "IPv4",
            "ports": [{"name": "http", "port": port}],
            "endpoints": [{"addresses": [pod]} for pod in pods] if name != "no-pods" else [],
        },
    ]


def _by_kind(things: Iterable[Object]) -> dict[str, list[Object]]:
    """Return objects by kind, with the metadata that an API server would add."""
    found: dict[str, list[Object]] = {}
    for number, thing in enumerate(things):
        metadata = {"uid": str(number), "resourceVersion": "1", "creationTimestamp": "2026-01-01T00:00:00Z"}
        found.setdefault(thing["kind"], []).append({**thing, "metadata": {**metadata, **thing["metadata"]}})
    return found
