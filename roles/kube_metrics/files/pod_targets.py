#!/usr/bin/python3
# Managed by plainkube.cluster, role kube_metrics.
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Tells Prometheus which pods of this node have metrics, at /targets/<job>, in the format of its HTTP discovery.

It asks containerd, so it also works while the API is down. Debian 12's Prometheus has no discovery for Kubernetes.
"""

from __future__ import annotations

import functools
import json
import subprocess
from collections.abc import Iterator, Mapping
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

CONFIGURATION = "/etc/plainkube/pod-targets/configuration.json"
SECONDS = 10


def crictl(*arguments: str) -> Any:
    """Return crictl's answer. Raises SubprocessError."""
    argv = ["/usr/local/bin/crictl", arguments[0], "--output=json", *arguments[1:]]
    return json.loads(subprocess.run(argv, capture_output=True, check=True, timeout=SECONDS).stdout)


@functools.lru_cache(maxsize=64)
def address_of(sandbox: str) -> str:
    """Return the address of a running pod, which never changes. It is empty in the host's network."""
    return str((crictl("inspectp", sandbox)["status"].get("network") or {}).get("ip", ""))


def targets(endpoint: Mapping[str, Any], given: Mapping[str, Any]) -> Iterator[dict[str, Any]]:
    """Yield the running pods of an entry under "metrics" in a record. Raises SubprocessError."""
    labels = {**endpoint["selector"], "io.kubernetes.pod.namespace": endpoint["namespace"]}
    for pod in crictl("pods", "--state=ready", *(f"--label={key}={value}" for key, value in labels.items()))["items"]:
        name, job = pod["metadata"]["name"], endpoint["job"]
        # Metrics that have their own labels describe other pods and nodes than the one that serves them.
        place = (
            {} if endpoint["honor_labels"] else {"namespace": endpoint["namespace"], "pod": name, "node": given["node"]}
        )
        if address := address_of(pod["id"]):
            own = {"__metrics_path__": f"/{job}/{address}", "cluster": given["cluster"], "job": job, "instance": name}
            yield {"targets": [given["proxy"]], "labels": {**own, **place}}


class Server(HTTPServer):
    """Has the configuration."""

    given: Mapping[str, Any]


class Handler(BaseHTTPRequestHandler):
    """Answers one request. After an error, Prometheus keeps the targets that it has."""

    server: Server
    timeout = SECONDS

    def do_GET(self) -> None:
        """Send the targets of a job."""
        given = self.server.given
        endpoint = next((item for item in given["endpoints"] if self.path == f"/targets/{item['job']}"), None)
        if endpoint is None:
            self.send_error(HTTPStatus.NOT_FOUND)
            return
        try:
            body = json.dumps(list(targets(endpoint, given))).encode()
        except subprocess.SubprocessError as error:
            self.log_error("%s", error)
            self.send_error(HTTPStatus.SERVICE_UNAVAILABLE)
            return
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_request(self, code: int | str = "-", size: int | str = "-") -> None:
        """Only errors are logged."""


def main() -> None:
    """Serve for ever."""
    given = json.loads(Path(CONFIGURATION).read_text(encoding="utf-8"))
    server = Server(("127.0.0.1", given["port"]), Handler)
    server.given = given
    server.serve_forever()


if __name__ == "__main__":
    main()
