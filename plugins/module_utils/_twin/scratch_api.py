# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the objects in a snapshot with a temporary etcd and API server.

They run in a network namespace of their own. So no other process reaches them, and they reach none of the webhooks
and aggregated APIs that the data names.
"""

from __future__ import annotations

import ctypes
import fcntl
import json
import os
import socket
import struct
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path

from .._base.errors import PlainkubeError, shortened
from .._base.http_client import Tls, ask
from .._base.waiting import attempts
from .._etcd.bbolt import open_database
from .._etcd.client import Connection
from .._etcd_restore.scratch_server import ScratchServer, free_ports, last_line, self_signed, started
from .._kubernetes.listing import Get, Listing, Object, everything, pages

CLONE_NEWNET = 0x40000000
SIOCSIFFLAGS = 0x8914
START_SECONDS = 300.0
ANSWER_SECONDS = 120.0
# With a wrong key, the informer of Secrets never becomes ready. Listing them says why.
READY = "/readyz?exclude=informer-sync"
# They could refuse what the server writes at its start.
NO_ADMISSION = "MutatingAdmissionWebhook,ValidatingAdmissionWebhook,MutatingAdmissionPolicy,ValidatingAdmissionPolicy"


def contents(snapshot: str, directory: str, encryption: str, service_cidrs: str) -> Object:
    """Return the listing of a snapshot's objects, and the versions of its kubelets. Raises PlainkubeError.

    directory: a private one. encryption: the path of an EncryptionConfiguration with the keys of its Secrets.
    """

    def work() -> Object:
        _leave_network()
        etcd = ScratchServer(directory, Connection(endpoints=()), "etcd")
        etcd.restore(snapshot, "run site.yml")
        with etcd, _api_server(etcd, encryption, service_cidrs) as get:
            kubelets = {node["status"]["nodeInfo"]["kubeletVersion"] for node in pages(get, "/api/v1/nodes")}
            return {
                **_with_old_versions(everything(get), snapshot)._asdict(),
                "kubelets": sorted(filter(None, kubelets)),
                "volumes": list(pages(get, "/api/v1/persistentvolumes")),
            }

    # A network namespace belongs to one thread and its children.
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(work).result()


def _with_old_versions(found: Listing, snapshot: str) -> Listing:
    """Add the custom resources that the API cannot list without a conversion webhook, each as it is stored."""
    unreadable = set(found.unreadable)
    for spec in [thing["spec"] for thing in found.things if thing["kind"] == "CustomResourceDefinition"]:
        kind, prefix = spec["names"]["kind"], f"/registry/{spec['group']}/{spec['names']['plural']}/"
        is_listed = any(
            one["kind"] == kind and one["apiVersion"].startswith(f"{spec['group']}/") for one in found.things
        )
        if kind in unreadable and "webhook" in spec["conversion"] and not is_listed:
            # Encrypted ones are no JSON, and stay unreadable.
            with open_database(snapshot, complete=False) as database, suppress(ValueError):
                found.things.extend([json.loads(key.value) for key in database.keys(prefix.encode())])
                found.unreadable.pop(kind, None)
    return found


def _leave_network() -> None:
    if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
        reason = os.strerror(ctypes.get_errno())
        raise PlainkubeError(f"cannot create a network namespace to read the backup in: {reason}. This needs root")
    with socket.socket() as any_socket:
        fcntl.ioctl(any_socket, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo", 1))


@contextmanager
def _api_server(etcd: ScratchServer, encryption: str, service_cidrs: str) -> Iterator[Get]:
    certificate, key, log = (str(Path(etcd.directory, f"api.{ending}")) for ending in ("crt", "key", "log"))
    self_signed(certificate, key, "/CN=scratch")
    [port] = free_ports(1)
    flags = {
        "etcd-servers": etcd.endpoint,
        "etcd-cafile": etcd.connection.ca_cert,
        "etcd-certfile": etcd.connection.client_cert,
        "etcd-keyfile": etcd.connection.client_key,
        "encryption-provider-config": encryption,
        "watch-cache": "false",
        "bind-address": "127.0.0.1",
        "advertise-address": "127.0.0.1",
        "endpoint-reconciler-type": "none",
        "secure-port": port,
        "tls-cert-file": certificate,
        "tls-private-key-file": key,
        "client-ca-file": certificate,
        "authorization-mode": "AlwaysAllow",
        "disable-admission-plugins": NO_ADMISSION,
        "service-account-issuer": "https://scratch.invalid",
        "service-account-key-file": certificate,
        "service-account-signing-key-file": key,
        "service-cluster-ip-range": service_cidrs,
    }
    process = started("kube-apiserver", [f"--{name}={value}" for name, value in flags.items()], log)
    request = partial(_request, f"https://127.0.0.1:{port}", Tls(certificate, certificate, key))
    try:
        for last in attempts(START_SECONDS, 0.3):
            try:
                request(READY)
                break
            except PlainkubeError as error:
                if last or process.poll() is not None:
                    raise PlainkubeError(
                        f"the API server that reads the backup does not start: {last_line(log)}"
                    ) from error
        yield lambda path: json.loads(request(path))
    finally:
        process.kill()
        process.wait()


def _request(url: str, tls: Tls, path: str) -> str:
    try:
        status, body = ask(url + path, ANSWER_SECONDS, tls)
        if status != 200:
            raise ValueError(json.loads(body)["message"] if body.startswith("{") else body)
    except (OSError, ValueError) as error:
        raise PlainkubeError(shortened(str(error))) from None
    return body
