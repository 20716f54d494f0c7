# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Which workloads answer the API server: for admission webhooks, conversion webhooks and APIServices."""

from __future__ import annotations

from collections.abc import Iterable

from ...module_utils._kubernetes.api import Object
from .._api import objects
from . import holding
from .portable import is_a, labels

# Its namespace and its name.
type Service = tuple[str, str]


def called_by(thing: Object) -> set[Service]:
    """Return the Services that the API server calls because of an object."""
    callers = []
    if holding.has_converter(thing):
        callers = [thing["spec"]["conversion"]["webhook"]["clientConfig"]]
    elif is_a(thing, "apiregistration.k8s.io", "APIService"):
        callers = [thing["spec"]]
    elif objects.key(thing)[0] == holding.ADMISSION:
        callers = [webhook["clientConfig"] for webhook in thing.get("webhooks") or ()]
    return {(service["namespace"], service["name"]) for caller in callers if (service := caller.get("service"))}


def behind(service: Object, things: Iterable[Object]) -> list[Object]:
    """Return the workloads whose pods a Service selects."""
    selector, namespace = service["spec"].get("selector"), service["metadata"]["namespace"]
    workloads = [thing for thing in things if objects.has_pods(thing) and objects.key(thing)[2] == namespace]
    return [thing for thing in workloads if selector and selector.items() <= labels(thing["spec"]["template"]).items()]
