# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The ingress guard as a host runs it: the installed program, with the role's configuration, rights and webhook."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import yaml
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.module_utils._base.http_client import Tls, ask
from ansible_collections.plainkube.cluster.plugins.module_utils._contract.ingress_instances import resolved
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import PROGRAMS
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import ApiError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_programs import files_of
from api_servers import CHECKOUT, ApiServer
from server_ports import free_port
from traefik_objects import HOSTS
from traefik_process import until

ROLE = CHECKOUT / "roles/ingress_controller"
GATEWAY_API = "gateway.networking.k8s.io/v1"
Object = dict[str, Any]


def ingress(title: str, *hosts: str, service: str = "web", path: str = "/", **more: Any) -> Object:
    """Return the Ingress namespace/name. Without hosts, it is for all names. more: annotations, or fields of spec."""
    namespace, name = title.split("/")
    backend = {"service": {"name": service, "port": {"number": 80}}}
    paths = {"http": {"paths": [{"path": path, "pathType": "Prefix", "backend": backend}]}}
    return {
        "apiVersion": "networking.k8s.io/v1",
        "kind": "Ingress",
        "metadata": {"name": name, "namespace": namespace, "annotations": more.pop("annotations", {})},
        "spec": {
            "ingressClassName": "traefik",
            "rules": [{**paths, "host": host} for host in hosts] or [paths],
            **more,
        },
    }


def route(title: str, *hosts: str, service: str = "web") -> Object:
    """Return an HTTPRoute on the shared Gateway."""
    namespace, name = title.split("/")
    spec = {
        "parentRefs": [{"name": "traefik", "namespace": "plainkube-ingress"}],
        "rules": [{"backendRefs": [{"name": service, "port": 80}]}],
        **({"hostnames": [*hosts]} if hosts else {}),
    }
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": GATEWAY_API, "kind": "HTTPRoute", "metadata": metadata, "spec": spec}


def path_of(thing: Object) -> str:
    plural = {"Ingress": "ingresses", "HTTPRoute": "httproutes"}[thing["kind"]]
    return (
        f"/apis/{thing['apiVersion']}/namespaces/{thing['metadata']['namespace']}/{plural}/{thing['metadata']['name']}"
    )


def refusal(server: ApiServer, thing: Object, dry_run: bool = False) -> str:
    """Apply an object. Return why the API refuses it, or nothing."""
    try:
        server.api().apply(thing, "tenant", dry_run=dry_run, path=path_of(thing))
    except ApiError as error:
        return str(error)
    return ""


class GuardProcess:
    def __init__(self, server: ApiServer, folder: Path, **inputs: Any) -> None:
        """Start a guard. The API server only calls it after register()."""
        self.server, self.folder, self.port = server, folder, free_port()
        authority = (server.folder / "ca.crt").read_text()
        self._variables = {
            **DataLoader().load_from_file(str(ROLE / "defaults/main.yml"), trusted_as_template=True),
            "cluster_facts": {"ingress_instances": resolved("traefik", [], "", HOSTS)},
            "cluster_ports": {"ingress-guard": {"webhook": self.port}},
            "cluster_local_api_endpoint": server.url,
            "cluster_ingress_namespace": "plainkube-ingress",
            "plainkube_ingress": "traefik",
            "authority": authority,
            **inputs,
        }
        self.objects = list(yaml.safe_load_all(self._rendered("objects/ingress-guard.yml.j2")))
        certificate, key = server._issue("plainkube:ingress-guard", ("server", "client"), ())
        files = {
            "configuration.json": self._rendered("etc/plainkube/ingress-guard/configuration.json.j2"),
            "ca.crt": authority,
            "guard.crt": certificate.decode(),
            "guard.key": key.decode(),
        }
        for file in files_of(f"{PROGRAMS}ingress-guard", "plugins/module_utils/_ingress/webhook.py"):
            files[file["path"].removeprefix(PROGRAMS)] = file["content"]
        for name, text in files.items():
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
        self.start()

    def _rendered(self, name: str) -> str:
        text = (
            (ROLE / "templates" / name)
            .read_text()
            .replace("lookup('plainkube.cluster._compute', 'keys', 'cluster')", "authority")
        )
        return Templar(loader=DataLoader(), variables=self._variables).template(trust_as_template(text))

    def start(self) -> None:
        self.process = subprocess.Popen([sys.executable, "-I", self.folder / "ingress-guard", self.folder])
        until(self._listens, "the guard listens")

    def _listens(self) -> bool:
        assert self.process.poll() is None
        try:
            return self._ask("/healthz") == "ok"
        except OSError:
            return False

    def _ask(self, path: str, body: str | None = None) -> Any:
        return json.loads(ask(f"https://127.0.0.1:{self.port}{path}", 30, Tls(str(self.folder / "ca.crt")), body)[1])

    def admits(self, thing: Object) -> bool:
        """Ask as another API server would, which has not stored the object yet."""
        request = {"uid": "1", "kind": {"kind": thing["kind"]}, "object": thing}
        response = self._ask("/check", json.dumps({"request": request}))["response"]
        assert response["allowed"] or response["status"]["code"] == 403, response
        return response["allowed"]

    def register(self) -> None:
        self.server.apply(*self.objects)
        probe = ingress("default/probe", "probe.plainkube.internal")
        until(lambda: "own checks" in refusal(self.server, probe, dry_run=True), "the API server asks the guard")

    def unregister(self) -> None:
        for thing in reversed(self.objects):
            self.server.api().delete(thing)
        probe = ingress("default/probe", "probe.plainkube.internal")
        until(lambda: not refusal(self.server, probe, dry_run=True), "the API server no longer asks the guard")

    def end(self) -> None:
        self.process.kill()
        self.process.wait()
