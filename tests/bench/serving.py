# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A user who deploys as soon as the API answers, and then asks the ingress."""

from __future__ import annotations

import socket
import time
from collections.abc import Callable
from contextlib import suppress
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import NamedTuple

import urllib3
import yaml
from faults_lab import Lab, wait_for
from kubernetes import client, config, utils

OBJECTS = list(yaml.safe_load_all((Path(__file__).parent / "serving.yml").read_text()))
SECONDS, PAUSE = 400, 0.25


class Serving(NamedTuple):
    """kubeconfig: returns the text of the admin's, or raises OSError while there is none."""

    lab: Lab
    kubeconfig: Callable[[], str]
    nodes: int

    def wait(self) -> float:
        """Return the monotonic time at which a pod on each node has answered through the ingress of the first host."""
        address, pods = self.lab.nodes["node1"].address, set[bytes]()
        wait_for("the API", lambda: self.deploy(address), SECONDS, PAUSE)

        def all_have_answered() -> bool:
            connection = HTTPConnection(address, timeout=1)
            with suppress(OSError, HTTPException):
                for _ in range(self.nodes):
                    connection.request("GET", "/hostname", headers={"Host": "serving.example.test"})
                    answer = connection.getresponse()
                    if (name := answer.read()) and answer.status == 200:
                        pods.add(name)
            connection.close()
            return len(pods) == self.nodes

        wait_for("an answer of each node's pod", all_have_answered, SECONDS, PAUSE)
        return time.monotonic()

    def deploy(self, address: str) -> bool:
        """Create the objects that are missing, and return whether all exist."""
        try:
            socket.create_connection((address, 6443), timeout=1).close()
            settings = yaml.safe_load(self.kubeconfig())
            settings["clusters"][0]["cluster"]["server"] = f"https://{address}:6443"
            with config.new_client_from_config_dict(settings) as api:
                utils.create_from_dict(api, {"apiVersion": "v1", "kind": "List", "items": OBJECTS})
        except utils.FailToCreateError as error:
            return all(refusal.status == 409 for refusal in error.api_exceptions)
        except OSError, client.ApiException, urllib3.exceptions.HTTPError:
            return False
        return True
