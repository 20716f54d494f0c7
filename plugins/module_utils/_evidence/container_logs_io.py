# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reading the logs of a node's containers, without the API.

The node knows what each container was given. So these values are removed here, and no Secret has to leave the node.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._base import commands
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._evidence.parts import Collector, LeftOut
from ansible_collections.plainkube.cluster.plugins.module_utils._evidence.redaction import (
    credentials_in,
    spellings,
    suspects,
    without,
)

CONTAINERS = 40
LOG_BYTES = 256 << 10
OWN_NAMESPACE = re.compile(r"kube-system$|plainkube-")
# What the runtime and the kubelet add to every environment.
HARMLESS = re.compile(r"(PATH|HOME|HOSTNAME|POD_(NAME|NAMESPACE|IP)|\w+_SERVICE_HOST|\w+_PORT(_\d+_\w+)?)=")
SECRET_VOLUME = re.compile(r"/(volumes/kubernetes\.io~(secret|projected|csi)|volume-subpaths)/")
VOLUME_FILES, VOLUME_FILE_BYTES = 200, 64 << 10
# The runtime splits long lines. P marks all pieces but the last.
PIECE = re.compile(r"(?m)^(\S+ std(?:out|err) )P (.*)\n\S+ std(?:out|err) ([PF]) ")


def _crictl(seconds: float, *words: str) -> Any:
    return json.loads(commands.output(["crictl", *words], PlainkubeError, seconds))


def _label(container: Mapping[str, Any], name: str) -> str:
    return str(container["labels"].get(f"io.kubernetes.pod.{name}", ""))


def chosen(containers: Sequence[Any], unready: Sequence[str], applications: bool) -> dict[str, Any]:
    """Return the containers whose logs may matter by file name: those with trouble first, newest first."""

    def has_trouble(one: Mapping[str, Any]) -> bool:
        return one["state"] == "CONTAINER_EXITED" or one["metadata"]["attempt"] > 0 or _label(one, "uid") in unready

    found: dict[str, Any] = {}
    for one in sorted(
        containers, key=lambda one: (_label(one, "uid") in unready, has_trouble(one), int(one["createdAt"]))
    )[::-1]:
        if OWN_NAMESPACE.match(_label(one, "namespace")) or (applications and has_trouble(one)):
            name = f"{_label(one, 'namespace')}/{_label(one, 'name')}/{one['metadata']['name']}"
            found.setdefault(f"pods/{name}.{one['metadata']['attempt']}.log", one)
    return found


def _mounted_secrets(mounts: Sequence[Mapping[str, Any]]) -> Iterator[str]:
    """Yield the contents of the Secrets that a container has as files, and the credentials in them."""
    for source in (Path(mount["hostPath"]) for mount in mounts if SECRET_VOLUME.search(mount["hostPath"])):
        # A CSI volume is only a Secret if it has the kubelet's layout, as that of a secrets store has.
        files = [source] if source.is_file() else list((source / "..data").glob("**/*"))[:VOLUME_FILES]
        for path in files:
            if path.is_file() and not path.is_symlink() and path.name not in ("namespace", "ca.crt"):
                with path.open("rb") as file:
                    text = file.read(VOLUME_FILE_BYTES).decode(errors="replace")
                yield from (text, *credentials_in(text))


def filtered_log(inspected: Mapping[str, Any]) -> str:
    """Return the end of a container's log, without the values of its environment, its arguments and its Secrets."""
    status, process = inspected["status"], inspected["info"]["runtimeSpec"]["process"]
    values = [entry.partition("=")[2] for entry in process.get("env", ()) if not HARMLESS.match(entry)]
    known = suspects(values, process["args"][1:]) | spellings(_mounted_secrets(status.get("mounts", ())))
    with open(status["logPath"], "rb") as file:
        begin = file.seek(max(0, os.fstat(file.fileno()).st_size - LOG_BYTES))
        text = file.read(LOG_BYTES).decode(errors="replace")
    text, joined = text.partition("\n")[2] if begin else text, 1
    while joined:
        text, joined = PIECE.subn(r"\1\3 \2", text)
    return without(text, known)


def _log_of(container: Mapping[str, Any], unready: Sequence[str], seconds: float) -> str:
    inspected = _crictl(seconds, "inspect", container["id"])
    has_run_once = inspected["status"].get("reason") == "Completed" and not container["metadata"]["attempt"]
    if has_run_once and _label(container, "uid") not in unready:
        return ""
    try:
        return filtered_log(inspected)
    except FileNotFoundError:
        raise LeftOut("the container has no log") from None


def container_logs(collector: Collector, unready: Sequence[str], applications: bool, seconds: float) -> dict[str, str]:
    """Return logs by file name. Without an answer of the runtime there are none, because they cannot be filtered."""
    listed = collector.gather({"pods": partial(_crictl, seconds, "ps", "--all", "--output=json")}, seconds)
    wanted = list(chosen(listed["pods"]["containers"], unready, applications).items()) if listed else []
    if len(wanted) > CONTAINERS:
        collector.log.append(("cut", "pods", f"only {CONTAINERS} of {len(wanted)} containers"))
    jobs = {name: partial(_log_of, one, unready, seconds) for name, one in wanted[:CONTAINERS]}
    return collector.gather(jobs, 2 * seconds)
