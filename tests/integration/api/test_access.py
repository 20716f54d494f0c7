# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What an attacker can do with the signer key from a control-plane host, and whether the audit log misses anyone.

A real API server and controller manager run with the roles' files and flags.
"""

from __future__ import annotations

import base64
import contextlib
import json
import re
import ssl
import subprocess
import threading
import time
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import pytest
import urllib3
from ansible_collections.plainkube.cluster.plugins.module_utils._host.certificates import Leaf
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki import authorities, x509
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.signer import SignerMaker
from ansible_collections.plainkube.cluster.plugins.plugin_utils._pki.state_directory import (
    TRUSTED_CLIENTS,
    StateDirectory,
)
from api_servers import CHECKOUT, ApiServer, programs, read_log
from cryptography import x509 as requests
from cryptography.hazmat.primitives import hashes, serialization

CONTROL_PLANE = CHECKOUT / "roles/control_plane/templates"
NOW = datetime.now(UTC)
YEARS = timedelta(days=3650)
SECONDS = 60
NODES = ("system:nodes",)


def wait_for(condition: Callable[[], Any], what: str) -> Any:
    """Poll a condition and return its first truthy result."""
    until = time.monotonic() + SECONDS
    while not (found := condition()):
        assert time.monotonic() < until, f"after {SECONDS} s still not: {what}"
        time.sleep(0.1)
    return found


class Cluster:
    """The API server of a cluster upgraded from version 0.3.0, and the keys that an attacker could steal."""

    def __init__(self, folder: Path) -> None:
        self.state = StateDirectory(str(folder / "state"))
        maker = authorities.StateMaker(self.state, NOW, False)
        maker.make_directory()
        maker.make_parts()
        root = x509.make_authority("cluster", "lab cluster", YEARS, 1, None, NOW)
        # The 0.3.0 signer: it could sign for any identity, and its key was on all control-plane hosts.
        self.former = x509.make_authority("signer", "lab signer", YEARS, 0, root, NOW)
        maker.write_authority(root)
        maker.write_authority(self.former)
        self.upgrade(NOW)
        self.signer, self.authority = self.state.authority("signer"), self.state.authority("cluster")
        policy = (CONTROL_PLANE / "etc/kubernetes/audit-policy.yml.j2").read_text()
        api = folder / "api"
        api.mkdir()
        self.server = ApiServer(
            api,
            authority=self.authority,
            trusted_clients=self.state.read(TRUSTED_CLIENTS).decode(),
            # Omit site-specific rules.
            audit_policy=re.sub(r"{%.*%}\n", "", policy, flags=re.DOTALL),
        )

    def upgrade(self, now: datetime) -> None:
        """Update the state directory as site.yml does."""
        maker = authorities.StateMaker(self.state, now, False)
        maker.make_authorities([authorities.AuthoritySpec("cluster", "lab cluster", YEARS)])
        signer = SignerMaker(maker, authorities.AuthoritySpec("signer", "lab signer", timedelta(days=365)))
        signer.make()
        signer.list_clients(["cluster"])

    def issue(
        self, by: x509.Authority, name: str, groups: tuple[str, ...] = (), usage: str = "client", chain: bool = False
    ) -> Path:
        """Issue a certificate with a CA's key, and return a file with the new key and certificate."""
        names = {"dns_names": ("localhost",), "ip_addresses": ("127.0.0.1",)} if usage == "server" else {}
        leaf = Leaf(
            *("stolen", "", "", by.name, name),
            usages=(usage,),
            lifetime=timedelta(days=1),
            organizations=groups,
            **names,
        )
        key = x509.new_key()
        certificates = [x509.issue_leaf(leaf, key.public_key(), by, "tests", NOW), *([by.certificate] if chain else [])]
        path = self.server.folder / f"{x509.fingerprint(certificates[0])}.pem"
        path.write_bytes(x509.key_pem(key) + x509.certificate_pem(certificates).encode())
        return path

    def ask(self, path: str, certificate: Path | None = None, token: str = "") -> int:
        """Send a GET request to the API server and return the status code."""
        headers = {"Authorization": f"Bearer {token}"} if token else {}
        files = {"cert_file": str(certificate), "key_file": str(certificate)} if certificate else {}
        ca = str(self.server.folder / "ca.crt")
        with urllib3.PoolManager(ca_certs=ca, retries=False, timeout=SECONDS, **files) as pool:
            return pool.request("GET", self.server.url + path, headers=headers).status


@pytest.fixture(scope="module")
def cluster(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cluster]:
    made = Cluster(tmp_path_factory.mktemp("access"))
    yield made
    made.server.stop()


# The signer


class Impostor(BaseHTTPRequestHandler):
    """A server that impersonates the API server."""

    def do_GET(self) -> None:
        body = b'{"major": "1", "gitVersion": "v1.0.0-impostor"}'
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_arguments: object) -> None:
        """Keep the tests' output clean."""


@contextlib.contextmanager
def impostor(certificate: Path) -> Iterator[str]:
    """Serve with a certificate; yield the URL."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)

    class Server(HTTPServer):
        # Clients are expected to abort the handshake.
        def handle_error(self, request: Any, client_address: Any) -> None:
            """Keep the tests' output clean."""

    server = Server(("127.0.0.1", 0), Impostor)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.05}, daemon=True).start()
    try:
        yield f"https://127.0.0.1:{server.server_port}"
    finally:
        server.shutdown()
        server.server_close()


def test_the_signer_makes_no_api_server(cluster: Cluster) -> None:
    """Clients trust neither signer for server certificates; the new one fails even with the client CA bundle."""
    folder = cluster.server.folder
    for by in (cluster.signer, cluster.former):
        with impostor(cluster.issue(by, "kube-apiserver", usage="server", chain=True)) as url:
            ways = ["ca.crt", *(["client-ca.crt"] if by is cluster.signer else [])]
            for trusted in ways:
                flags = (f"--server={url}", f"--certificate-authority={folder / trusted}")
                said = cluster.server.kubectl("version", *flags, check=False)
                assert "impostor" not in said
                assert "failed to verify certificate" in said, said
    # The same server is trusted with a certificate from the cluster CA.
    with impostor(cluster.issue(cluster.authority, "kube-apiserver", usage="server")) as url:
        flags = (f"--server={url}", f"--certificate-authority={folder / 'ca.crt'}")
        assert "impostor" in cluster.server.kubectl("version", *flags)


def test_the_former_signer_makes_no_administrator_once_kubelets_have_left_it(cluster: Cluster) -> None:
    kubelet = cluster.issue(cluster.former, "system:node:n1", NODES)
    admin = cluster.issue(cluster.former, "intruder", ("system:masters",), chain=True)
    # A kubelet may still need the old signer. 403 means authenticated but not authorized.
    assert cluster.ask("/api/v1/secrets", kubelet) == 403

    cluster.upgrade(NOW + timedelta(days=95))
    (cluster.server.folder / "client-ca.crt").write_bytes(cluster.state.read(TRUSTED_CLIENTS))
    wait_for(lambda: cluster.ask("/api/v1/secrets", kubelet) == 401, "the API server has read its file again")
    assert cluster.ask("/api/v1/secrets", admin) == 401
    assert cluster.ask("/api/v1/secrets", cluster.issue(cluster.signer, "system:node:n1", NODES)) == 403


def test_what_is_left_to_whoever_has_the_signer_s_key(cluster: Cluster) -> None:
    """Kubernetes takes the user and groups from any client certificate. Keep the README in sync with this test."""
    intruder = cluster.issue(cluster.signer, "intruder", ("system:masters",))
    assert cluster.ask("/api/v1/secrets", intruder) == 200
    assert "is an administrator of the cluster" in (CHECKOUT / "README.md").read_text()


def signing_request(name: str, signer: str, common_name: str, organization: str) -> dict[str, Any]:
    """Return a CertificateSigningRequest for a client certificate."""
    parts = [(requests.NameOID.ORGANIZATION_NAME, organization), (requests.NameOID.COMMON_NAME, common_name)]
    subject = requests.Name([requests.NameAttribute(kind, value) for kind, value in parts])
    signed = requests.CertificateSigningRequestBuilder().subject_name(subject).sign(x509.new_key(), hashes.SHA256())
    return {
        "apiVersion": "certificates.k8s.io/v1",
        "kind": "CertificateSigningRequest",
        "metadata": {"name": name},
        "spec": {
            "request": base64.b64encode(signed.public_bytes(serialization.Encoding.PEM)).decode(),
            "signerName": f"kubernetes.io/{signer}",
            "usages": ["digital signature", "client auth"],
        },
    }


@pytest.fixture
def controller_manager(cluster: Cluster) -> Iterator[None]:
    """Run the CSR signing controller with the flags from the controller manager's systemd unit."""
    unit = (CONTROL_PLANE / "etc/systemd/system/kube-controller-manager.service.j2").read_text()
    pki = cluster.state.file("pki")
    files = re.findall(r"--cluster-signing-\S+-file=\S+", unit)
    flags = [flag.replace("${CREDENTIALS_DIRECTORY}", str(pki)) for flag in files]
    assert flags
    folder = cluster.server.folder / "controller-manager"
    folder.mkdir()
    program = programs(cluster.server.version, folder, "kube-controller-manager")["kube-controller-manager"]
    command = [
        *(str(program), f"--kubeconfig={cluster.server.kubeconfig}", "--leader-elect=false", "--secure-port=0"),
        *("--controllers=certificatesigningrequest-signing-controller", *flags),
    ]
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log)
    yield
    process.kill()
    process.wait()
    # Shown when the test fails.
    print(read_log(folder / "log"))


@pytest.mark.usefixtures("controller_manager")
def test_the_signing_api_signs_for_kubelets_alone(cluster: Cluster) -> None:
    kubectl = cluster.server.kubectl
    asked = {
        "person": ("kube-apiserver-client", "intruder", "plainkube:host-admins"),
        "kubelet": ("kube-apiserver-client-kubelet", "system:node:n1", "system:nodes"),
    }

    def issued(name: str) -> str:
        return kubectl("get", "csr", name, "--output=jsonpath={.status.certificate}")

    for name, words in asked.items():
        kubectl("create", "--filename=-", stdin=json.dumps(signing_request(name, *words)))
        kubectl("certificate", "approve", name)
    # The kubelet's request was approved last, so the other one has had its chance to be signed.
    pem = base64.b64decode(wait_for(lambda: issued("kubelet"), "the kubelet has its certificate"))
    assert x509.is_issued_by(x509.load_certificates(pem)[0], cluster.signer.certificate)
    assert issued("person") == ""


# The audit log


def test_privileged_identities_are_seen_reading_secrets_and_entering_containers(cluster: Cluster) -> None:
    server = cluster.server
    kubectl = server.kubectl
    kubectl("create", "secret", "generic", "audited", "--from-literal=word=not-for-the-log")
    kubectl("create", "configmap", "unaudited", "--from-literal=word=any")
    container = {"name": "shop", "image": "example.org/shop"}
    pod = {"metadata": {"name": "shop"}, "spec": {"nodeName": "n1", "containers": [container]}}
    kubectl("create", "--filename=-", stdin=json.dumps({"apiVersion": "v1", "kind": "Pod", **pod}))
    kubectl("--namespace=kube-system", "create", "serviceaccount", "controller")
    kubectl("create", "clusterrolebinding", "all", "--clusterrole=cluster-admin", "--group=system:nodes")
    account = "kube-system:controller"
    kubectl("create", "clusterrolebinding", "account", "--clusterrole=cluster-admin", f"--serviceaccount={account}")
    token = kubectl("--namespace=kube-system", "create", "token", "controller").strip()
    node = cluster.issue(cluster.signer, "system:node:reader", NODES)

    secret, configuration = (
        "/api/v1/namespaces/default/secrets/audited",
        "/api/v1/namespaces/default/configmaps/unaudited",
    )
    for path in (configuration, secret, "/api/v1/secrets?watch=1&timeoutSeconds=1"):
        assert cluster.ask(path, token=token) == 200
        assert cluster.ask(path, node) == 200
    # The exec fails because there is no kubelet.
    said = kubectl("exec", "shop", f"--token={token}", f"--kubeconfig={anonymous(server)}", "--", "id", check=False)
    assert "error" in said.lower()

    def seen(user: str) -> list[tuple[str, str]]:
        events = [json.loads(line) for line in server.audit_log.read_text().splitlines()]
        return [
            (event["verb"], "/".join(filter(None, map(event.get("objectRef", {}).get, ("resource", "subresource")))))
            for event in events
            if event["user"].get("username") == user
        ]

    reads = [("get", "secrets"), ("watch", "secrets")]
    found = wait_for(
        lambda: (log := seen("system:serviceaccount:kube-system:controller")) and len(log) > len(reads) and log,
        "the exec is in the audit log",
    )
    assert [event for event in found if event[1] != "pods/exec"] == reads
    assert {event[1] for event in found[len(reads) :]} == {"pods/exec"}
    assert seen("system:node:reader") == reads
    assert "not-for-the-log" not in server.audit_log.read_text()


def anonymous(server: ApiServer) -> Path:
    """Return a kubeconfig without credentials."""
    content = json.loads(server.kubeconfig.read_text())
    content["users"][0]["user"] = {}
    path = server.folder / "anonymous.conf"
    path.write_text(json.dumps(content))
    return path
