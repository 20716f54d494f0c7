# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A local nginx process that emulates ingress-nginx."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

from closed_network import machine_network
from ingress_nginx_rules import Rules
from ingress_processes import program
from server_ports import free_port
from traefik_process import get, until


class IngressNginx:
    """Serves Ingresses as ingress-nginx would. `known` is the host to poll for readiness."""

    def __init__(self, rules: Rules, folder: Path, known: str) -> None:
        self.ports = (free_port(), free_port())
        # Workers running as another user could not read the test's directory.
        user = "root" if os.geteuid() == 0 else ""
        (folder / "nginx.conf").write_text(rules.render(*self.ports, user))
        self.log = folder / "nginx.log"
        self._known = known
        with machine_network():
            nginx = program("nginx")
        assert nginx, "nginx is not installed, and apt-get cannot download it"
        with self.log.open("wb") as log:
            command = [nginx, "-p", folder, "-c", folder / "nginx.conf"]
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        until(self._serves, "nginx serves")

    def _serves(self) -> bool:
        assert self.process.poll() is None, self.log.read_text()
        return get(self.ports[0], "/", self._known)[0] == 200

    def end(self) -> None:
        self.process.terminate()
        self.process.wait()
