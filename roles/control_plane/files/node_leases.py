# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Renews the Leases of kubelets that run, but cannot reach the API until they have new certificates.

The control plane is repaired first. Without this, it would take their pods out of all Services, and evict them.
The argument is the URL of this host's API server.
It is passed to Python as text and installs nothing, so it cannot use api_watch.py, which only some hosts have.
"""

from __future__ import annotations

import http.client
import json
import socket
import ssl
import sys
import time
from collections.abc import Mapping
from contextlib import closing
from typing import Any
from urllib.parse import urlsplit

PAUSE_SECONDS = 5
LONGEST_SECONDS = 3600
LEASES = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases"
# Every control-plane host runs this program. Whole seconds tell their renewals from those of a kubelet.
WHOLE = ".000000Z"


def request(url: str, path: str, patch: Mapping[str, Any] | None = None) -> Any:
    """Read or patch an object, as this host's administrator. Raises OSError, HTTPException."""
    context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
    context.load_cert_chain("/etc/kubernetes/pki/admin.crt", "/etc/kubernetes/pki/admin.key")
    method, body = ("PATCH", json.dumps(patch)) if patch else ("GET", None)
    with closing(http.client.HTTPSConnection(urlsplit(url).netloc, timeout=PAUSE_SECONDS, context=context)) as api:
        api.request(method, path, body, {"Content-Type": "application/merge-patch+json"})
        if (answer := api.getresponse()).status != http.client.OK:
            raise OSError(f"{method} {path}: status {answer.status}")
        return json.load(answer)


def has_kubelet(node: Mapping[str, Any]) -> bool:
    """Return whether a node's kubelet accepts connections. A node that is really lost must be noticed as usual."""
    try:
        address = next(one["address"] for one in node["status"]["addresses"] if one["type"] == "InternalIP")
        socket.create_connection((address, node["status"]["daemonEndpoints"]["kubeletEndpoint"]["Port"]), 1).close()
    except (OSError, KeyError, StopIteration):
        return False
    return True


def renew(url: str, first_seen: dict[str, str]) -> list[str]:
    """Renew the Leases that no kubelet has renewed yet, and return their nodes. Raises OSError, HTTPException."""
    times = {one["metadata"]["name"]: one["spec"].get("renewTime", "") for one in request(url, LEASES)["items"]}
    silent = {name for name, last in times.items() if first_seen.setdefault(name, last) == last or last.endswith(WHOLE)}
    waiting = []
    for node in request(url, "/api/v1/nodes")["items"]:
        if (name := node["metadata"]["name"]) in silent and has_kubelet(node):
            now = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime()) + WHOLE
            waiting.append(name)
            try:
                request(url, f"{LEASES}/{name}", {"spec": {"renewTime": now}})
            except (OSError, http.client.HTTPException) as error:
                print(f"The Lease of {name} is not renewed: {error}", flush=True)
    return waiting


def main(url: str) -> None:
    """Keep trying, because the API is down at first. End when no node needs this any more."""
    end, first_seen = time.monotonic() + LONGEST_SECONDS, dict[str, str]()
    while time.monotonic() < end:
        try:
            if not renew(url, first_seen):
                return
        except (OSError, http.client.HTTPException) as error:
            print(f"The Leases are not renewed: {error}", flush=True)
        time.sleep(PAUSE_SECONDS)


if __name__ == "__main__":
    main(*sys.argv[1:])
