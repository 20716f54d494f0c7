# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tells the API what the pods of a node need to get traffic, while its kubelet is held.

It renews the Lease, without which they would count as not ready. It also reports their addresses: restored data has
wrong ones if the host has rebooted since the backup.

Arguments: the URL of the API, the name of the node, and the seconds after which this ends.
It is passed to Python as text and installs nothing, so it cannot use api_watch.py, which only some hosts have.
"""

from __future__ import annotations

import http.client
import json
import ssl
import subprocess
import sys
import time
from collections.abc import Iterator, Mapping, Sequence
from contextlib import closing, contextmanager
from typing import Any
from urllib.parse import urlsplit

PAUSE_SECONDS = 5


@contextmanager
def survived(consequence: str) -> Iterator[None]:
    """Log a missing or unreadable answer and go on, so that one pod does not keep traffic from the others."""
    try:
        yield
    except (OSError, http.client.HTTPException, subprocess.SubprocessError, KeyError, TypeError, ValueError) as error:
        print(f"{consequence}: {error}", flush=True)


def request(url: str, path: str, patch: Mapping[str, Any] | None = None) -> Any:
    """Read or patch an object, as the kubelet. Raises OSError, HTTPException."""
    context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
    context.load_cert_chain("/var/lib/kubelet/pki/kubelet-client-current.pem")
    method, body = ("PATCH", json.dumps(patch)) if patch else ("GET", None)
    with closing(http.client.HTTPSConnection(urlsplit(url).netloc, timeout=PAUSE_SECONDS, context=context)) as api:
        api.request(method, path, body, {"Content-Type": "application/merge-patch+json"})
        if (answer := api.getresponse()).status != http.client.OK:
            raise OSError(f"{method} {path}: status {answer.status}")
        return json.load(answer)


def crictl(*words: str) -> Any:
    """Return what the container runtime answers. Raises OSError, SubprocessError."""
    return json.loads(subprocess.check_output(["crictl", words[0], "--output=json", *words[1:]], timeout=PAUSE_SECONDS))


def running_addresses() -> dict[str, list[str]]:
    """Return the addresses of each running pod by its UID. A pod in the host's network has none."""
    found = {}
    with survived("The running pods are unknown"):
        for sandbox in crictl("pods", "--state=ready")["items"]:
            with survived(f"The addresses of the sandbox {sandbox['id']} are unknown"):
                network = crictl("inspectp", sandbox["id"])["status"].get("network") or {}
                entries = [network, *(network.get("additionalIps") or [])]
                found[sandbox["metadata"]["uid"]] = [entry["ip"] for entry in entries if entry.get("ip")]
    return found


def correction(pod: Mapping[str, Any], addresses: Sequence[str]) -> dict[str, Any]:
    """Return the patch that gives a pod's status these addresses, or an empty one if it needs none."""
    known = [entry["ip"] for entry in pod["status"].get("podIPs", [])]
    if not known or not addresses or set(known) == set(addresses):
        return {}
    # The runtime does not know which family comes first in this cluster.
    ordered = sorted(addresses, key=lambda address: (":" in address) != (":" in known[0]))
    status = {"podIP": ordered[0], "podIPs": [{"ip": address} for address in ordered]}
    return {"metadata": {"uid": pod["metadata"]["uid"]}, "status": status}


def report(url: str, node: str, running: Mapping[str, Sequence[str]]) -> None:
    """Write the present time into the Lease, and correct the addresses of pods. Raises OSError, HTTPException."""
    now = {"spec": {"renewTime": time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime())}}
    request(url, f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{node}", now)
    for pod in request(url, f"/api/v1/pods?fieldSelector=spec.nodeName%3D{node}")["items"]:
        metadata = pod["metadata"]
        if patch := correction(pod, running.get(metadata["uid"], [])):
            with survived("The address of a pod is not corrected"):
                request(url, f"/api/v1/namespaces/{metadata['namespace']}/pods/{metadata['name']}/status", patch)


def main(url: str, node: str, seconds: str) -> None:
    """Keep trying, because the API is down at first."""
    end = time.monotonic() + int(seconds)
    # Without a kubelet, no pod starts.
    running = running_addresses()
    while time.monotonic() < end:
        with survived(f"The state of {node} is not reported"):
            report(url, node, running)
        time.sleep(PAUSE_SECONDS)


if __name__ == "__main__":
    main(*sys.argv[1:])
