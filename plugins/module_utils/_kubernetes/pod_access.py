# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What kubectl logs and kubectl exec do with the pods of a test. These requests go through a kubelet.

They are tried once. Api would repeat them, and wait for a timeout each time if a firewall hides the kubelet.
"""

from __future__ import annotations

import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager

from .._base.errors import PlainkubeError
from .api import DIRECT, ROUTE, configuration_of
from .client_settings import api_client

try:
    from kubernetes import client
    from kubernetes.client.rest import ApiException
    from kubernetes.stream import stream

    HAS_KUBERNETES = True
except ImportError:
    HAS_KUBERNETES = False

# The client imports its classes when they are first used, which threads must not do at the same time.
_IMPORTING = threading.Lock()


class NoAccess(PlainkubeError):
    """A pod could not be reached through the API. The message is the HTTP status."""


def ignore_environment() -> None:
    """Make this process connect as its kubeconfig and its route say, whatever K8S_AUTH_* and proxy variables are set.

    The library for WebSockets reads the proxy variables itself, and the client has no option against that.
    """
    os.environ.setdefault(ROUTE, DIRECT)
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        del os.environ[name]


class PodAccess:
    """Access to the pods of one namespace. Each thread needs its own."""

    def __init__(self, kubeconfig: str, namespace: str) -> None:
        with _IMPORTING:
            self._core = client.CoreV1Api(api_client(configuration_of({"kubeconfig": kubeconfig})))
        self._namespace = namespace

    def log(self, pod: str) -> str:
        """Return the log of a pod. Raises NoAccess."""
        with _translated():
            return str(self._core.read_namespaced_pod_log(pod, self._namespace) or "")

    def connect(self, pod: str, target: str, seconds: int) -> tuple[bool, str]:
        """Let a pod connect to host:port. Returns whether it could, and what it printed. Raises NoAccess."""
        with _translated():
            answer = stream(
                self._core.connect_get_namespaced_pod_exec,
                pod,
                self._namespace,
                command=["/agnhost", "connect", f"--timeout={seconds}s", target],
                stderr=True,
                stdout=True,
                _preload_content=False,
            )
            answer.run_forever(timeout=seconds + 10)
            printed = (answer.read_stdout() or "") + (answer.read_stderr() or "")
            return answer.returncode == 0, printed


@contextmanager
def _translated() -> Iterator[None]:
    try:
        yield
    except ApiException as error:
        raise NoAccess(f"{error.status} {error.reason}") from error
