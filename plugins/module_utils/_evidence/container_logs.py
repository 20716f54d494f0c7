# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the logs of a node's containers, without the API.

The node knows what each container was given. So these values are removed here, and no Secret has to leave the node.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache, partial
from typing import Any

from .._base import commands
from .._base.errors import PlainkubeError
from .parts import Collector, LeftOut
from .pod_secrets import given_to
from .redaction import without

CONTAINERS = 40
LOG_BYTES = 256 << 10
OWN_NAMESPACE = re.compile(r"kube-system$|plainkube-")
# Its logs have the requests of all applications.
INGRESS = "plainkube-ingress"
NOT_ASKED = "it can have secrets of applications. To collect it, set evidence_application_logs"
# The runtime splits long lines. P marks all pieces but the last.
PIECE = re.compile(r"(?m)^(\S+ std(?:out|err) )P (.*)\n\S+ std(?:out|err) ([PF]) ")


def _crictl(seconds: float, *words: str) -> Any:
    return json.loads(commands.output(["crictl", *words], PlainkubeError, seconds))


def _label(container: Mapping[str, Any], name: str) -> str:
    return str(container["labels"].get(f"io.kubernetes.pod.{name}", ""))


def chosen(containers: Sequence[Any], unready: Sequence[str]) -> dict[str, Any]:
    """Return the containers whose logs may matter by file name: those with trouble first, newest first."""

    def has_trouble(one: Mapping[str, Any]) -> bool:
        return one["state"] == "CONTAINER_EXITED" or one["metadata"]["attempt"] > 0 or _label(one, "uid") in unready

    found: dict[str, Any] = {}
    for one in sorted(
        containers, key=lambda one: (_label(one, "uid") in unready, has_trouble(one), int(one["createdAt"]))
    )[::-1]:
        if OWN_NAMESPACE.match(_label(one, "namespace")) or has_trouble(one):
            name = f"{_label(one, 'namespace')}/{_label(one, 'name')}/{one['metadata']['name']}"
            found.setdefault(f"pods/{name}.{one['metadata']['attempt']}.log", one)
    return found


def filtered_log(path: str, known: Iterable[str]) -> str:
    """Return the end of a container's log, without these values."""
    with open(path, "rb") as file:
        begin = file.seek(max(0, os.fstat(file.fileno()).st_size - LOG_BYTES))
        text = file.read(LOG_BYTES).decode(errors="replace")
    text, joined = text.partition("\n")[2] if begin else text, 1
    while joined:
        text, joined = PIECE.subn(r"\1\3 \2", text)
    return without(text, known)


def _log_of(
    container: Mapping[str, Any], others: Sequence[Any], unready: Sequence[str], inspect: Callable[[str], Any]
) -> str:
    inspected = inspect(container["id"])
    has_run_once = inspected["status"].get("reason") == "Completed" and not container["metadata"]["attempt"]
    if has_run_once and _label(container, "uid") not in unready:
        return ""
    # The containers of a pod hand secrets to each other, as an init container that writes a configuration does.
    of_pod = [inspect(one["id"]) for one in others if _label(one, "uid") == _label(container, "uid")]
    known = {value for one in of_pod for value in given_to(one, int(container["createdAt"]))}
    try:
        return filtered_log(inspected["status"]["logPath"], known)
    except FileNotFoundError:
        raise LeftOut("the container has no log") from None


def container_logs(collector: Collector, unready: Sequence[str], applications: bool, seconds: float) -> dict[str, str]:
    """Return logs by file name. Without an answer of the runtime there are none, because they cannot be filtered."""
    listed = collector.gather({"pods": partial(_crictl, seconds, "ps", "--all", "--output=json")}, seconds)
    containers = listed["pods"]["containers"] if listed else []
    wanted = []
    for name, one in chosen(containers, unready).items():
        namespace = _label(one, "namespace")
        if applications or (OWN_NAMESPACE.match(namespace) and namespace != INGRESS):
            wanted.append((name, one))
        else:
            collector.log.append(("left out", name, NOT_ASKED))
    if len(wanted) > CONTAINERS:
        collector.log.append(("cut", "pods", f"only {CONTAINERS} of {len(wanted)} containers"))
    inspect = cache(partial(_crictl, seconds, "inspect"))
    jobs = {name: partial(_log_of, one, containers, unready, inspect) for name, one in wanted[:CONTAINERS]}
    return collector.gather(jobs, 2 * seconds)
