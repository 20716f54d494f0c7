# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A real kube-apiserver and etcd running on loopback, and a fault-injecting proxy."""

from __future__ import annotations

import base64
import contextlib
import json
import os
import shutil
import subprocess
import sys
import tarfile
import threading
import time
import urllib.request
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import urllib3
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.catalogue import load, resolve
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.versions import (
    component_versions,
    kubernetes_versions,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes import kubeconfig
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import RESOURCES, Api, path_of
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import x509
from closed_network import close_network, machine_network
from mirror.fill import CACHE, HOST_ARCH, Mirror
from server_ports import free_port

CHECKOUT = Path(__file__).resolve().parents[3]
START_SECONDS = 60
# Selects the Kubernetes version to test against. Defaults to the newest in the catalogue.
VERSION = "PLAINKUBE_KUBERNETES_VERSION"
# The audit log records who wrote which workload, without request bodies.
AUDIT_POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived"],
    "rules": [
        {"level": "Metadata", "verbs": ["create", "patch", "update"], "resources": [{"group": "apps"}]},
        {"level": "None"},
    ],
}
# Namespaces that the API server creates itself.
OWN_NAMESPACES = frozenset({"default", "kube-system", "kube-public", "kube-node-lease"})
# Namespaced kinds that tests leave behind, in deletion order.
LEFTOVERS = (
    "Pod",
    "Deployment",
    "ReplicaSet",
    "StatefulSet",
    "DaemonSet",
    "CronJob",
    "Job",
    "PodDisruptionBudget",
    "NetworkPolicy",
    "ResourceQuota",
    "LimitRange",
    "ServiceAccount",
    "Ingress",
    "Secret",
    "Service",
    "RoleBinding",
    "Role",
)


def artifacts(versions: Mapping[str, str]) -> dict[str, Path]:
    """Add the given artifacts to the mirror if needed, and return their paths."""
    mirror, catalogue = Mirror(CACHE / "mirror"), load()
    wanted = [resolve(catalogue, name, version, HOST_ARCH) for name, version in versions.items()]
    if missing := [f"--only={item.name}={item.version}" for item in wanted if not mirror.checksum(item)]:
        with machine_network():
            subprocess.run([sys.executable, "tools/artifacts", "fill", *missing], cwd=CHECKOUT, check=True)
    return {item.name: mirror.path(item) for item in wanted}


def extract(archive: Path, name: str, folder: Path) -> Path:
    """Extract a binary from an archive or image layer into a directory, and return its path."""

    def search(tar: tarfile.TarFile) -> bytes | None:
        for member in tar:
            stream = tar.extractfile(member) if member.isfile() else None
            if stream is None:
                continue
            if Path(member.name).name == name:
                return stream.read()
            with contextlib.suppress(tarfile.ReadError), tarfile.open(fileobj=stream) as layer:
                if found := search(layer):
                    return found
        return None

    with tarfile.open(archive) as tar:
        content = search(tar)
    assert content, f"{archive} has no {name}"
    program = folder / name
    program.write_bytes(content)
    program.chmod(0o755)
    return program


def programs(version: str, folder: Path, *more: str) -> dict[str, Path]:
    """Return the paths of etcd, kube-apiserver, kubectl and any extra Kubernetes binaries, from the mirror."""
    ours = ("kube-apiserver", "kubectl", *more)
    found = artifacts({**dict.fromkeys(ours, version), "etcd": component_versions(version)["etcd"]})
    for name in ours:
        found[name].chmod(found[name].stat().st_mode | 0o111)
    return {**found, "etcd": extract(found["etcd"], "etcd", folder)}


def helm_directory(folder: Path) -> str:
    """Return the directory of this machine's Helm, or else put that of the catalogue into a folder."""
    if installed := shutil.which("helm"):
        return str(Path(installed).parent)
    [version] = (entry["versions"][0] for entry in load()["artifacts"] if "helm" in entry["names"])
    return str(extract(artifacts({"helm": version})["helm"], "helm", folder).parent)


def read_log(path: Path) -> str:
    """Return the last lines of a process's log."""
    return "\n".join(path.read_text(errors="replace").splitlines()[-20:])


class ApiServer:
    """One kube-apiserver with its etcd. kubeconfig is the admin's."""

    def __init__(
        self,
        folder: Path,
        version: str = "",
        durable: bool = False,
        authority: x509.Authority | None = None,
        trusted_clients: str = "",
        audit_policy: str = json.dumps(AUDIT_POLICY),
        arguments: Sequence[str] = (),
        lifetime: timedelta = timedelta(hours=12),
    ) -> None:
        """Start both and wait until the API is ready. From now on, the calling process only reaches loopback.

        durable: etcd syncs to disk as it does in a cluster. authority: the CA that signs all certificates; defaults to
        a new one. trusted_clients: the CA bundle for client authentication; defaults to that CA. arguments:
        further ones for kube-apiserver. lifetime: of its certificates.
        """
        self.folder = folder
        self._lifetime = lifetime
        self.version = version or os.environ.get(VERSION) or kubernetes_versions(load())[0]
        self._programs = programs(self.version, folder)
        close_network()
        self._processes: list[subprocess.Popen[bytes]] = []
        now = datetime.now(UTC)
        self._authority = authority or x509.make_authority("tests", "tests", timedelta(days=1), 0, None, now)
        self._trusted_clients = trusted_clients or x509.certificate_pem([self._authority.certificate])
        self._audit_policy = audit_policy
        self.url = f"https://127.0.0.1:{free_port()}"
        self.kubeconfig = self._write_kubeconfig("admin", ("system:masters",))
        # Shared, because a new connection takes more processor time than most requests.
        self._admin = Api({"kubeconfig": str(self.kubeconfig)})
        self.audit_log = folder / "audit.jsonl"
        try:
            self._start(durable, arguments)
        except BaseException:
            self.stop()
            raise

    def _start(self, durable: bool, arguments: Sequence[str]) -> None:
        (self.folder / "ca.crt").write_text(x509.certificate_pem([self._authority.certificate]))
        (self.folder / "client-ca.crt").write_text(self._trusted_clients)
        certificate, key = self._issue("kube-apiserver", ("server",), ())
        (self.folder / "server.crt").write_bytes(certificate)
        (self.folder / "server.key").write_bytes(key)
        accounts = x509.new_key()
        (self.folder / "accounts.key").write_bytes(x509.key_pem(accounts))
        (self.folder / "accounts.pub").write_bytes(x509.public_pem(accounts))
        (self.folder / "audit-policy.yml").write_text(self._audit_policy)
        etcd = self.etcd_url = f"http://127.0.0.1:{free_port()}"
        peers = f"http://127.0.0.1:{free_port()}"
        self._run(
            "etcd",
            f"--data-dir={self.folder / 'data'}",
            f"--listen-client-urls={etcd}",
            f"--advertise-client-urls={etcd}",
            f"--listen-peer-urls={peers}",
            f"--initial-advertise-peer-urls={peers}",
            f"--initial-cluster=default={peers}",
            *(() if durable else ("--unsafe-no-fsync",)),
        )
        self._run(
            "kube-apiserver",
            f"--etcd-servers={etcd}",
            "--bind-address=127.0.0.1",
            "--advertise-address=127.0.0.1",
            f"--secure-port={self.url.rpartition(':')[2]}",
            f"--cert-dir={self.folder}",
            f"--tls-cert-file={self.folder / 'server.crt'}",
            f"--tls-private-key-file={self.folder / 'server.key'}",
            f"--client-ca-file={self.folder / 'client-ca.crt'}",
            f"--service-account-key-file={self.folder / 'accounts.pub'}",
            f"--service-account-signing-key-file={self.folder / 'accounts.key'}",
            "--service-account-issuer=https://kubernetes.default.svc",
            "--service-cluster-ip-range=10.96.0.0/24",
            *(() if "--authorization-config" in " ".join(arguments) else ("--authorization-mode=RBAC",)),
            "--allow-privileged=true",
            # No controller creates default service accounts here, but pods must still be admitted.
            "--disable-admission-plugins=ServiceAccount",
            "--endpoint-reconciler-type=none",
            f"--audit-policy-file={self.folder / 'audit-policy.yml'}",
            f"--audit-log-path={self.audit_log}",
            *arguments,
        )
        self._wait_until_ready()

    def _run(self, name: str, *arguments: str) -> None:
        with (self.folder / f"{name}.log").open("wb") as log:
            self._processes.append(subprocess.Popen([self._programs[name], *arguments], stdout=log, stderr=log))

    @contextlib.contextmanager
    def controllers(self, *names: str) -> Iterator[None]:
        """Run kube-controller-manager with these controllers for the duration of the block."""
        self._programs |= artifacts({"kube-controller-manager": self.version})
        self._programs["kube-controller-manager"].chmod(0o755)
        self._run(
            "kube-controller-manager",
            f"--kubeconfig={self.kubeconfig}",
            f"--controllers={','.join(names)}",
            "--leader-elect=false",
            "--secure-port=0",
        )
        process = self._processes.pop()
        try:
            yield
        finally:
            process.kill()
            process.wait()

    def wait_until(self, is_true: Callable[[], bool], what: str) -> None:
        """Wait until the controllers make a condition true. Raises AssertionError with their log on timeout."""
        deadline = time.monotonic() + START_SECONDS
        while not is_true():
            log = self.folder / "kube-controller-manager.log"
            assert time.monotonic() < deadline, f"{what} did not come true:\n{read_log(log)}"
            time.sleep(0.1)

    def _wait_until_ready(self) -> None:
        deadline = time.monotonic() + START_SECONDS
        certificate = self.folder / "ca.crt"
        with urllib3.PoolManager(ca_certs=str(certificate), retries=False, timeout=2) as pool:
            while True:
                with contextlib.suppress(urllib3.exceptions.HTTPError):
                    if pool.request("GET", f"{self.url}/readyz").status == 200:
                        return
                ended = [process for process in self._processes if process.poll() is not None]
                if ended or time.monotonic() > deadline:
                    logs = "\n".join(read_log(path) for path in sorted(self.folder.glob("*.log")))
                    raise RuntimeError(f"the API server does not become ready:\n{logs}")
                time.sleep(0.05)

    def _issue(self, name: str, usages: tuple[str, ...], groups: tuple[str, ...]) -> tuple[bytes, bytes]:
        """Return certificate and key for a name, as PEM."""
        key = x509.new_key()
        leaf = Leaf(
            name=name,
            certificate="",
            key="",
            authority="tests",
            common_name=name,
            usages=usages,
            lifetime=self._lifetime,
            organizations=groups,
            dns_names=("localhost",),
            ip_addresses=("127.0.0.1",),
        )
        issued = x509.issue_leaf(leaf, key.public_key(), self._authority, "tests", datetime.now(UTC))
        return x509.certificate_pem([issued]).encode(), x509.key_pem(key)

    def _write_kubeconfig(self, user: str, groups: tuple[str, ...] = ()) -> Path:
        certificate, key = self._issue(user, ("client",), groups)
        authority = x509.certificate_pem([self._authority.certificate]).encode()
        # A colon is the separator in a list of kubeconfig paths.
        path = self.folder / f"{user.replace(':', '-')}.conf"
        path.touch(mode=0o600)
        content = kubeconfig.Kubeconfig("tests", self.url, user, authority, certificate, key)
        path.write_text(json.dumps(kubeconfig.render(content)))
        return path

    def kubeconfig_for(
        self, user: str, rules: Sequence[dict[str, Any]], namespace: str = "", groups: tuple[str, ...] = ()
    ) -> Path:
        """Return a kubeconfig for a user with these RBAC rules, in one namespace or cluster-wide."""
        kind = "Role" if namespace else "ClusterRole"
        where = {"namespace": namespace} if namespace else {}
        group = "rbac.authorization.k8s.io"
        self.apply(
            {
                "apiVersion": f"{group}/v1",
                "kind": kind,
                "metadata": {"name": user, **where},
                "rules": list(rules),
            },
            {
                "apiVersion": f"{group}/v1",
                "kind": f"{kind}Binding",
                "metadata": {"name": user, **where},
                "roleRef": {"apiGroup": group, "kind": kind, "name": user},
                "subjects": [{"apiGroup": group, "kind": "User", "name": user}],
            },
        )
        return self._write_kubeconfig(user, groups)

    def api(self, path: Path | None = None) -> Api:
        """Return the collection's API client for a kubeconfig, by default the admin's."""
        return Api({"kubeconfig": str(path)}) if path else self._admin

    @property
    def kubectl_program(self) -> Path:
        """The kubectl of this server's release."""
        return self._programs["kubectl"]

    def kubectl(self, *arguments: str, stdin: str = "", check: bool = True) -> str:
        """Run kubectl as admin and return its output, including stderr. Raises AssertionError on failure."""
        done = subprocess.run(
            [self._programs["kubectl"], f"--kubeconfig={self.kubeconfig}", *arguments],
            input=stdin,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
            env={**os.environ, "KUBECTL_KUBERC": "false"},
        )
        assert done.returncode == 0 or not check, done.stdout
        return done.stdout

    def apply(self, *things: dict[str, Any], field_manager: str = "tests", force: bool = False) -> None:
        """Apply objects, by default with a field manager other than the modules'. Raises ApiError."""
        api = self.api()
        for thing in things:
            api.apply(thing, field_manager, force)

    def _ask_etcd(self, verb: str, **request: str) -> Any:
        with urllib.request.urlopen(f"{self.etcd_url}/v3/kv/{verb}", json.dumps(request).encode(), 30) as answer:
            return json.load(answer)

    def stored(self) -> dict[str, str]:
        """Return the keys in etcd, with their values in base64."""
        everything = self._ask_etcd("range", key="AA==", range_end="AA==")["kvs"]
        return {base64.b64decode(entry["key"]).decode(): entry["value"] for entry in everything}

    def store(self, keys: Mapping[str, str]) -> None:
        """Write to etcd what stored() of another server has returned."""
        for key, value in keys.items():
            self._ask_etcd("put", key=base64.b64encode(key.encode()).decode(), value=value)

    def set_status(self, thing: dict[str, Any], status: dict[str, Any]) -> None:
        """Set an object's status, as a controller or kubelet would."""
        wanted = {key: thing[key] for key in ("apiVersion", "kind")}
        metadata = {key: thing["metadata"][key] for key in ("namespace", "name") if key in thing["metadata"]}
        status_code, body = self.api().ask(
            "patch",
            f"{path_of(thing)}/status",
            {**wanted, "metadata": metadata, "status": status},
            fieldManager="controller",
            force="true",
        )
        assert status_code == 200, body

    def make_namespaces(self, names: Iterable[str], labels: dict[str, str] | None = None) -> list[str]:
        """Create namespaces that the modules do not manage."""
        made = list(names)
        things = [
            {
                "apiVersion": "v1",
                "kind": "Namespace",
                "metadata": {"name": name, **({"labels": labels} if labels else {})},
            }
            for name in made
        ]
        for answer in self.api().apply_all(things, "tests"):
            if isinstance(answer, Exception):
                raise answer
        return made

    def clean(self) -> None:
        """Delete all nodes, and all test namespaces with their contents; no controller runs here to do it."""
        api = self.api()
        for kind in LEFTOVERS:
            path = RESOURCES[kind].path()
            found = [{**thing, "apiVersion": RESOURCES[kind].api_version, "kind": kind} for thing in api.list(path)]
            ours = [thing for thing in found if thing["metadata"].get("namespace") != "default" or kind != "Service"]
            api.in_parallel(lambda thing: api.ask("delete", path_of(thing), {"gracePeriodSeconds": 0}), ours)
        for node in api.list(RESOURCES["Node"].path()):
            api.delete({**node, "apiVersion": "v1", "kind": "Node"})
        names = [thing["metadata"]["name"] for thing in api.list(RESOURCES["Namespace"].path())]
        api.in_parallel(lambda name: self._remove_namespace(api, name), set(names) - OWN_NAMESPACES)

    @staticmethod
    def _remove_namespace(api: Api, name: str) -> None:
        path = RESOURCES["Namespace"].path(name=name)
        api.ask("delete", path, {})
        body = {"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}, "spec": {"finalizers": []}}
        api.ask("update", f"{path}/finalize", body)

    def stop(self) -> None:
        """Kill both processes; their data is disposable."""
        for process in reversed(self._processes):
            process.kill()
            process.wait()


Fault = str  # "429", "500", "503", "break" (no response), "half" (processed, but the response is truncated)


class FaultProxy:
    """A plain HTTP proxy on loopback that forwards requests to an API server as admin and injects faults.

    `misbehave` receives a request's sequence number, method and path, and returns a fault or None.
    """

    def __init__(self, server: ApiServer) -> None:
        self.misbehave: Callable[[int, str, str], Fault | None] = lambda _number, _method, _path: None
        self.asked: list[tuple[str, str]] = []
        self.faults = 0
        self.retry_after = "0"
        self._lock = threading.Lock()

        class Server(ThreadingHTTPServer):
            # A client that disconnects before the response is not a proxy error.
            def handle_error(self, request: Any, client_address: Any) -> None:
                """Keep the tests' output clean."""

        self._server = Server(("127.0.0.1", 0), self._handler(server))
        self.url = f"http://127.0.0.1:{self._server.server_port}"
        self.kubeconfig = server.folder / f"proxy-{self._server.server_port}.conf"
        self.kubeconfig.write_text(
            json.dumps(
                {
                    "apiVersion": "v1",
                    "kind": "Config",
                    "clusters": [{"name": "proxy", "cluster": {"server": self.url}}],
                    "users": [{"name": "proxy", "user": {}}],
                    "contexts": [{"name": "proxy", "context": {"cluster": "proxy", "user": "proxy"}}],
                    "current-context": "proxy",
                }
            )
        )
        threading.Thread(target=self._server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()

    def _handler(self, server: ApiServer) -> type[BaseHTTPRequestHandler]:
        """Return the handler class, which forwards a request to the API server or injects a fault."""
        pool, target, outer = server.api().pool, server.url, self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def answer(self) -> None:
                length = int(self.headers.get("Content-Length") or 0)
                body = self.rfile.read(length) if length else None
                with outer._lock:
                    number = len(outer.asked)
                    outer.asked.append((self.command, self.path))
                    fault = outer.misbehave(number, self.command, self.path)
                    outer.faults += fault is not None
                if fault == "break":
                    self.close_connection = True
                    return
                if fault is not None and fault.isdigit():
                    self.give(int(fault), b'{"kind":"Status","status":"Failure","message":"told to by a test"}')
                    return
                headers = {key: self.headers[key] for key in ("Content-Type", "Accept") if key in self.headers}
                reply = pool.request(self.command, target + self.path, body=body, headers=headers, retries=False)
                self.give(reply.status, reply.data, half=fault == "half")

            do_GET = do_PATCH = do_DELETE = do_POST = do_PUT = answer

            def give(self, status: int, data: bytes, half: bool = False) -> None:
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(data)))
                if status in (429, 503):
                    self.send_header("Retry-After", outer.retry_after)
                self.end_headers()
                with contextlib.suppress(BrokenPipeError):
                    self.wfile.write(data[: len(data) // 2] if half else data)
                self.close_connection = self.close_connection or half

            def log_message(self, *_arguments: object) -> None:
                """Keep the tests' output clean."""

        return Handler

    def fail_each_once(self, fault: Fault) -> None:
        """Fail the first attempt at each distinct request, regardless of request order."""
        self.misbehave = lambda _number, method, path: fault if self.asked.count((method, path)) == 1 else None

    def writes(self) -> list[tuple[str, str]]:
        """Return the requests that could have changed something."""
        return [(method, path) for method, path in self.asked if method != "GET" and "dryRun" not in path]

    def close(self) -> None:
        """Stop the proxy."""
        self._server.shutdown()
        self._server.server_close()
