# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Connecting from the controller to the cluster's API."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, nullcontext
from pathlib import Path
from typing import Any

from ansible import constants as C
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._base.files_io import write_atomically
from ansible_collections.plainkube.cluster.plugins.module_utils._base.waiting import attempts
from ansible_collections.plainkube.cluster.plugins.module_utils._kubernetes.api import (
    DIRECT,
    HAS_KUBERNETES,
    Api,
    NoKubeconfig,
)
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.control_plane_hosts import Login, Miss
from ansible_collections.plainkube.cluster.plugins.plugin_utils._api.tunnel import tunnel

try:
    from kubernetes.config import kube_config
    from urllib3.util.ssl_ import create_urllib3_context
except ImportError:
    # connect() checks HAS_KUBERNETES first.
    pass

# A firewall that drops packets costs this much, once in a run.
DIRECT_SECONDS = 3.0
# An API server that restarts is back within this time.
PATIENCE_SECONDS = 6.0
PAUSE_SECONDS = 0.5


class NoRoute(PlainkubeError):
    """The API answers neither the controller nor a control-plane host."""

    def __init__(self, url: str, silence: str, misses: list[Miss]) -> None:
        lines = [f"The controller cannot connect to the API server at {url}: {silence}", *(m.words for m in misses)]
        advice = "Check that the API servers are running, and that the controller reaches their port or, with SSH, "
        super().__init__(". ".join(line.rstrip(".") for line in lines) + f". {advice}their hosts: docs/bastion.md")
        self.no_cluster_yet = bool(misses) and all(miss.has_no_server for miss in misses)


@contextmanager
def connect(kubeconfig: str, check: bool, login: Login) -> Iterator[Api | None]:
    """Yield a connection to the API, or None in check mode if it is known that there is no API yet.

    Raises PlainkubeError.
    """
    if not HAS_KUBERNETES:
        raise PlainkubeError("The Python package kubernetes is missing on the controller: pip install kubernetes")
    with ExitStack() as stack:
        api = None
        try:
            api = _client(kubeconfig, stack.enter_context(route_to(kubeconfig, login, check)))
        except NoKubeconfig:
            if not check:
                raise
        except NoRoute as error:
            if not (check and error.no_cluster_yet):
                raise
        yield api


@contextmanager
def route_to(kubeconfig: str, login: Login, check: bool) -> Iterator[str]:
    """Yield the route to the API: DIRECT, or the URL of a tunnel through a control-plane host that lasts as long.

    Later tasks of the run begin with the route that has worked. Raises NoRoute, and NoWayIn without a kubeconfig.
    """
    note = Path(C.DEFAULT_LOCAL_TMP, "api-route-" + hashlib.sha256(kubeconfig.encode()).hexdigest()[:16])
    # The note names a host, or is empty if the API has answered directly.
    known = note.read_text(encoding="utf-8") if note.exists() else None
    command: list[str] = []
    if known != "" and login.is_for(kubeconfig):
        host, command = _search(_client(kubeconfig, DIRECT), login, known or "", check)
        write_atomically(str(note), host.encode(), 0o600)
    with tunnel(command) if command else nullcontext(DIRECT) as route:
        yield route


def _search(api: Api, login: Login, known: str, check: bool) -> tuple[str, list[str]]:
    """Return the host that reaches the API and the command of its relay; both empty if the controller does."""
    if known:
        host, command, _misses = login.relay_to(api.url, known)
        if host:
            return host, command
    for last in attempts(PATIENCE_SECONDS, PAUSE_SECONDS):
        if not (silence := api.silence(DIRECT_SECONDS)):
            break
        host, command, misses = login.relay_to(api.url)
        if host:
            return host, command
        error = NoRoute(api.url, silence, misses)
        if check and error.no_cluster_yet:
            raise error
        # The last try has the usual timeout, because a slow connection is better than none.
        if last and api.silence():
            raise error
    return "", []


def _client(kubeconfig: str, route: str) -> Api:
    api = Api({"kubeconfig": kubeconfig}, route=route)
    hold_in_memory(api.pool)
    return api


def hold_in_memory(pool: Any) -> None:
    """Load the certificates and the key of a connection pool now, and remove the temporary files that contain them.

    The Kubernetes client removes them when Python exits, but Ansible's workers exit without cleaning up: the
    administrator's key would stay in the temporary folder after every run.
    """
    given = pool.connection_pool_kw
    context = create_urllib3_context(cert_reqs=given["cert_reqs"])
    if given["ca_certs"]:
        context.load_verify_locations(given["ca_certs"])
    else:
        context.load_default_certs()
    if given["cert_file"]:
        context.load_cert_chain(given["cert_file"], given["key_file"])
    given.update(ssl_context=context, ca_certs=None, cert_file=None, key_file=None)
    kube_config._cleanup_temp_files()
