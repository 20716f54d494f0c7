# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Traefik as the role configures it, as a process on loopback."""

from __future__ import annotations

import http.client
import json
import os
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._contract import ingress_instances as ingress
from api_servers import artifacts, extract
from server_ports import free_port
from traefik_objects import rendered

PATIENCE = 60


def until(condition: Callable[[], object], what: str) -> None:
    end = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < end, what
        time.sleep(0.1)


def get(port: int, path: str, host: str = "localhost", **headers: str) -> tuple[int, str]:
    """Return the response status and body. The status is 0 if the connection fails."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=10)
    try:
        connection.request("GET", path, headers={"Host": host, **headers})
        answer = connection.getresponse()
        return answer.status, answer.read().decode()
    except OSError:
        return 0, ""
    finally:
        connection.close()


class Traefik:
    """Traefik with the role's configuration, dedicated ports and the credentials from a kubeconfig."""

    def __init__(
        self,
        version: str,
        folder: Path,
        kubeconfig: Path,
        instance: dict[str, Any] | None = None,
        inputs: dict[str, Any] | None = None,
        http: dict[str, Any] | None = None,
    ) -> None:
        """Start Traefik. `instance` and `inputs` are as in the role; `http` is extra file provider configuration."""
        self.ports = {"web": free_port(), "websecure": free_port(), "ping": free_port(), "metrics": free_port()}
        self.objects = rendered({"name": "traefik", "gateway": False, **(instance or {})}, inputs=inputs)
        program = extract(artifacts({"traefik": version})["traefik"], "traefik", folder)
        data = self.objects["ConfigMap traefik"]["data"]
        static = yaml.safe_load(data["traefik.yml"])
        for name, point in static["entryPoints"].items():
            point["address"] = f"127.0.0.1:{self.ports[name]}"
        static["providers"]["file"]["directory"] = str(folder / "dynamic")
        (folder / "dynamic").mkdir()
        (folder / "dynamic" / "dynamic.yml").write_text(data["dynamic.yml"], encoding="utf-8")
        (folder / "dynamic" / "more.yml").write_text(json.dumps({"http": http} if http else {}), encoding="utf-8")
        (folder / "traefik.yml").write_text(json.dumps(static), encoding="utf-8")
        self.log = folder / "traefik.log"
        with self.log.open("wb") as log:
            self.process = subprocess.Popen(
                [program, f"--configFile={folder / 'traefik.yml'}"],
                env={**os.environ, "KUBECONFIG": str(kubeconfig)},
                stdout=log,
                stderr=log,
            )

    def is_well(self) -> bool:
        """Return whether the edge's and the kubelet's health checks would pass."""
        alive = get(self.ports["ping"], "/ping") == (200, "OK")
        ready = {get(self.ports[name], "/ready", ingress.SENTINEL_HOST)[0] for name in ("ping", "web")}
        return alive and ready == {302}

    def end(self) -> None:
        """Kill the process."""
        self.process.kill()
        self.process.wait()
