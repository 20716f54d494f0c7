# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The probes of a drill. One host runs them in a transient unit, so they go on between the tasks of the playbook."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

from .._base.http_client import Tls
from .._checks.checks import attempt, in_parallel
from .._lifecycle.drain import ANNOTATION
from .._lifecycle.obstacles import is_ready
from . import drill_host
from .drill_host import CA, ORDER, REASON, DrillError

NAME = "plainkube-drill-probes"
UNIT = f"{NAME}.service"
# systemd removes it with the unit.
DIRECTORY = Path("/run", NAME)
SAMPLES = DIRECTORY / "samples"
ADMIN = Tls(CA, "/etc/kubernetes/pki/admin.crt", "/etc/kubernetes/pki/admin.key")


def start(files: Mapping[str, str], order: Mapping[str, Any]) -> None:
    """Start the probes, in place of those of a killed run. order: run, probes, and the seconds after which they end."""
    if drill_host.is_active(UNIT):
        drill_host.run("systemctl", "stop", UNIT)
    command = drill_host.install(DIRECTORY, files, order)
    SAMPLES.touch()
    settings = [f"RuntimeDirectory={NAME}", "RuntimeDirectoryMode=0700", f"RuntimeMaxSec={order['seconds']}"]
    options = [f"--unit={UNIT}", "--description=probes of a drill", *(f"--property={one}" for one in settings)]
    drill_host.run("systemd-run", "--quiet", "--collect", *options, *command)


def samples(run: str, known: int) -> tuple[float, list[Any]]:
    """Return the time, and the samples after the first `known` ones. Raises DrillError if the probes have ended."""
    if drill_host.read(DIRECTORY / ORDER).get("run") != run:
        raise DrillError(f"the probes have ended: see journalctl -u {UNIT}")
    # The last line is empty, or still being written.
    return time.time(), [json.loads(line) for line in SAMPLES.read_text(encoding="utf-8").split("\n")[known:-1]]


def stop(run: str) -> None:
    """End the probes of a run."""
    if drill_host.read(DIRECTORY / ORDER).get("run") == run:
        drill_host.run("systemctl", "stop", UNIT)


def failure(check: dict[str, Any]) -> str:
    """Try a probe once, and return why it has failed, or an empty string. Other types are those of health checks."""
    try:
        if check["type"] == "write":
            drill_host.ask_api(check["url"], *_event(check["host"]), ADMIN, check["timeout"])
            return ""
        if check["type"] == "node":
            node = drill_host.ask_api(check["url"], f"/api/v1/nodes/{check['name']}", None, ADMIN, check["timeout"])
            drained = node["metadata"].get("annotations", {}).get(ANNOTATION) == REASON
            return "cordoned" if drained else "" if is_ready(node) else "NotReady"
    except DrillError as error:
        return str(error)
    result = attempt(check)
    return "" if result.ok else result.seen


def _event(host: str) -> tuple[str, dict[str, Any]]:
    """Return the path and the next content of an Event: etcd commits it like any object, and it expires by itself."""
    name = f"plainkube-drill.{host}"
    return f"/api/v1/namespaces/default/events/{name}", {
        "metadata": {"name": name},
        "involvedObject": {"kind": "Node", "name": host},
        "type": "Normal",
        "reason": "Drill",
        "message": f"A drill checks that the API takes writes ({time.time():.3f})",
    }


def main() -> int:
    """Run as the unit, until it is stopped. A sample is: probe, start, duration, failure."""
    lock = threading.Lock()

    def repeat(probe: Mapping[str, Any]) -> None:
        while True:
            at, began = time.time(), time.monotonic()
            failed = failure(probe["check"])
            took = time.monotonic() - began
            with lock, SAMPLES.open("a", encoding="utf-8") as stream:
                stream.write(json.dumps([probe["name"], round(at, 2), round(took, 3), failed]) + "\n")
            time.sleep(max(0, probe["every"] - took))

    in_parallel([partial(repeat, probe) for probe in drill_host.read(DIRECTORY / ORDER)["probes"]])
    return 1
