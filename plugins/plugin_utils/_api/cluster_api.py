# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Connecting from the controller to the cluster's API."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from pathlib import Path
from typing import NamedTuple

from ansible import constants as C

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._base.waiting import attempts
from ...module_utils._kubernetes.api import DIRECT, HAS_KUBERNETES, Api, NoKubeconfig
from .control_plane_hosts import Login, RelayFailure
from .tunnel import tunnel

# connect() checks HAS_KUBERNETES first.
with suppress(ImportError):
    import urllib3
    from kubernetes.config import kube_config

# A firewall that drops packets costs this much, once in a run.
DIRECT_SECONDS = 3.0
# An API server that restarts is back within this time.
PATIENCE_SECONDS = 6.0
PAUSE_SECONDS = 0.5
# The proxy to etcd gives up a member within this time.
DATA_SECONDS = 15.0


class Route(NamedTuple):
    """host: the one that relays, empty if none has to. server: the URL of the API, empty for that of the kubeconfig."""

    host: str = ""
    server: str = ""


class NoRoute(PlainkubeError):
    """The API answers neither the controller nor a control-plane host."""

    def __init__(self, url: str, silence: str, misses: list[RelayFailure]) -> None:
        lines = [f"The controller cannot connect to the API server at {url}: {silence}", *(m.words for m in misses)]
        advice = "Check that the API servers are running, and that the controller reaches their port or, with SSH, "
        super().__init__(
            ". ".join(line.rstrip(".") for line in lines) + f". {advice}their hosts: docs/closed-network.md"
        )
        self.no_cluster_yet = bool(misses) and all(miss.has_no_server for miss in misses)


@contextmanager
def connect(kubeconfig: str, check: bool, login: Login, *, has_time_limit: bool = False) -> Iterator[Api | None]:
    """Yield a connection to the API, or None in check mode if it is known that there is no API yet.

    has_time_limit: the caller also wants a server that cannot read from etcd. Raises PlainkubeError.
    """
    if not HAS_KUBERNETES:
        raise PlainkubeError("The Python package kubernetes is missing on the controller: pip install kubernetes")
    with ExitStack() as stack:
        api = None
        try:
            api = _client(kubeconfig, stack.enter_context(route_to(kubeconfig, login, check, has_time_limit)))
        except NoKubeconfig:
            if not check:
                raise
        except NoRoute as error:
            if not (check and error.no_cluster_yet):
                raise
        yield api


@contextmanager
def route_to(kubeconfig: str, login: Login, check: bool, has_time_limit: bool = False) -> Iterator[str]:
    """Yield the route to an API server that answers: directly, or by a tunnel through a control-plane host.

    Later tasks of the run begin with the route that has worked. Raises NoRoute, and NoKubeconfig.
    """
    if not login.is_for(kubeconfig):
        yield DIRECT
        return
    note = Path(C.DEFAULT_LOCAL_TMP, "api-route-" + hashlib.sha256(kubeconfig.encode()).hexdigest()[:16])
    known = Route(*json.loads(note.read_bytes())) if note.exists() else Route()
    way, command = _search(kubeconfig, login, known, check)
    write_atomically(str(note), json.dumps(way).encode(), 0o600)
    with tunnel(command) if command else nullcontext(DIRECT) as route:
        whole = f"{route} {way.server}".strip()
        if login.only_reads and not has_time_limit:
            _require_data(_client(kubeconfig, whole))
        yield whole


def _require_data(api: Api) -> None:
    """Raise PlainkubeError if the server cannot read from etcd. Each request would fail only after minutes."""
    with suppress(urllib3.exceptions.HTTPError):
        answer = api.pool.request("GET", f"{api.url}/api/v1/namespaces/default", retries=False, timeout=DATA_SECONDS)
        if answer.status < 500:
            return
    raise PlainkubeError(f"The API server at {api.url} returns no data. Run plainkube.cluster.status to see why.")


def _search(kubeconfig: str, login: Login, known: Route, check: bool) -> tuple[Route, list[str]]:
    """Return a way to the API, and the command of its relay if it has one."""
    api = _client(kubeconfig, DIRECT)
    if known.host:
        host, command, _misses = login.relay_to(known.server or api.url, known.host)
        if host:
            return known._replace(host=host), command
    others = {name: url for name, url in login.api_servers().items() if url != api.url}
    # The kubeconfig's server may be a load balancer or a lost host. A shared address may move in the middle of a task.
    choices = [*others.values(), ""] if login.is_shared(api.url) else ["", *others.values()]
    servers = sorted(choices, key=lambda server: server != (known.server or choices[0]))
    for last in attempts(PATIENCE_SECONDS, PAUSE_SECONDS):
        silences = {}
        for server in servers:
            client = _client(kubeconfig, f"{DIRECT} {server}") if server else api
            silences[server], is_ready = client.probe(DIRECT_SECONDS)
            if is_ready:
                return Route(server=server), []
        # One that is not ready may still answer, or else its error says more than ours could.
        if unready := [server for server in servers if not silences[server]]:
            return Route(server=unready[0]), []
        host, command, misses = login.relay_to(api.url)
        if host:
            return Route(host), command
        error = NoRoute(api.url, silences[""], misses)
        if check and error.no_cluster_yet:
            raise error
        for name, server in others.items():
            host, command, _misses = login.relay_to(server, name)
            if host:
                return Route(host, server), command
        # The last try has the usual timeout, because a slow connection is better than none.
        if last and api.why_unreachable():
            raise error
    return Route(), []


def _client(kubeconfig: str, route: str) -> Api:
    try:
        return Api({"kubeconfig": kubeconfig}, route=route)
    finally:
        remove_key_files()


def remove_key_files() -> None:
    """Remove the temporary files to which the Kubernetes client has written the keys of a kubeconfig.

    The client removes them when Python exits, but Ansible's workers exit without cleaning up: the administrator's key
    would stay in the temporary directory after every run.
    """
    kube_config._cleanup_temp_files()
