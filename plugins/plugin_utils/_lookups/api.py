# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What templates ask the cluster's API. In check mode, there may be none yet."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import AbstractContextManager
from typing import Any

from ansible.utils.display import Display

from ...module_utils._base.errors import PlainkubeError
from ...module_utils._kubernetes.api import RESOURCES, Api
from ...module_utils._kubernetes.metadata import is_strict
from .._api.cluster_api import connect
from .._api.control_plane_hosts import Login
from .scope import Scope

KEPT = (
    "Traefik instance {} keeps its legacy path matching: the Prefix /api also gets requests for /apiary. "
    "plainkube.cluster.audit_ingress lists the requests that strict matching would change. Then set "
    "ingress_traefik_path_matching to strict, or to legacy to keep the routing without this warning."
)


def objects(scope: Scope, *titles: str) -> list[dict[str, Any]]:
    """Return the objects with titles such as "Service shop/web". One that does not exist is empty."""
    if not titles:
        return []
    with _connect(scope) as api:
        return [(api.get(_path(title)) or {}) if api else {} for title in titles]


def strict_instances(scope: Scope, instances: Sequence[dict[str, Any]], wanted: str) -> list[str]:
    """Return the names of the Traefik instances that match paths strictly. With auto, warn about the others."""
    names = [instance["name"] for instance in instances]
    if wanted not in ("auto", "strict", "legacy"):
        raise PlainkubeError(f"ingress_traefik_path_matching is {wanted}. Set it to auto, strict or legacy.")
    if wanted != "auto":
        return names if wanted == "strict" else []
    namespace = scope.text("cluster_ingress_namespace")
    with _connect(scope) as api:
        kept = [instance["name"] for instance in instances if api and _is_legacy(api, namespace, instance)]
    for name in kept:
        Display().warning(KEPT.format(name))
    return [name for name in names if name not in kept]


def _connect(scope: Scope) -> AbstractContextManager[Api | None]:
    return connect(scope.text("cluster_admin_kubeconfig"), scope.check_mode, Login(scope.templar, scope.variables))


def _path(title: str) -> str:
    kind, _space, name = title.partition(" ")
    if kind not in RESOURCES or not name:
        raise PlainkubeError(f"'{title}' is not an object: write its kind and name, such as 'Service shop/web'")
    namespace, _slash, name = name.rpartition("/")
    return RESOURCES[kind].path(namespace, name)


def _is_legacy(api: Api, namespace: str, instance: dict[str, Any]) -> bool:
    """Return whether an instance exists and is not strict. Raises ApiErrors.

    The class decides if there is no DaemonSet: it was deleted, or the instance was renamed.
    """
    found = api.get(RESOURCES["DaemonSet"].path(namespace, instance["name"]))
    found = found or api.get(RESOURCES["IngressClass"].path("", instance["class"]))
    return found is not None and not is_strict(found)
