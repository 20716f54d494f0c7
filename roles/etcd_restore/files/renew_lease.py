# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Renews the Lease of a node whose kubelet is held. Otherwise its pods would count as not ready, and get no traffic.

Arguments: the URL of the API, the name of the node, and the seconds after which this ends.
"""

from __future__ import annotations

import http.client
import json
import ssl
import sys
import time
from contextlib import closing
from urllib.parse import urlsplit

PAUSE_SECONDS = 5


def renew(url: str, node: str) -> None:
    """Write the present time into the Lease, as the kubelet. Raises OSError, HTTPException."""
    context = ssl.create_default_context(cafile="/etc/kubernetes/pki/ca.crt")
    context.load_cert_chain("/var/lib/kubelet/pki/kubelet-client-current.pem")
    path = f"/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/{node}"
    patch = {"spec": {"renewTime": time.strftime("%Y-%m-%dT%H:%M:%S.000000Z", time.gmtime())}}
    with closing(http.client.HTTPSConnection(urlsplit(url).netloc, timeout=PAUSE_SECONDS, context=context)) as api:
        api.request("PATCH", path, json.dumps(patch), {"Content-Type": "application/merge-patch+json"})
        if (status := api.getresponse().status) != http.client.OK:
            raise OSError(f"status {status}")


def main(url: str, node: str, seconds: str) -> None:
    """Keep trying, because the API is down at first."""
    end = time.monotonic() + int(seconds)
    while time.monotonic() < end:
        try:
            renew(url, node)
        except (OSError, http.client.HTTPException) as error:
            print(f"The Lease of {node} is not renewed: {error}", flush=True)
        time.sleep(PAUSE_SECONDS)


if __name__ == "__main__":
    main(*sys.argv[1:])
