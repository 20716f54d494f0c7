# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What the two programs of a drill share on a host: their installation, systemd, and the API."""

from __future__ import annotations

import contextlib
import json
import shutil
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base import commands, http_client
from .._base.atomic_files import write_atomically
from .._base.errors import PlainkubeError, shortened
from .._checks.results import ATTEMPT_SECONDS, reason_of

# The faults that hit units.
OF_UNITS = ("stop", "kill", "freeze")
PROGRAM, ORDER = "program", "order.json"
# As a node, a host may uncordon itself, read its Node and write Events.
KUBELET = "/var/lib/kubelet/pki/kubelet-client-current.pem"
CA = "/etc/kubernetes/pki/ca.crt"
# The value of the drain's annotation.
REASON = "drill"
COMMAND_SECONDS = 120


class DrillError(PlainkubeError):
    """A drill cannot go on."""


def run(*argv: str, text: str = "") -> str:
    """Return the output of a command. Raises DrillError."""
    return commands.output(argv, DrillError, COMMAND_SECONDS, text)


def is_active(unit: str) -> bool:
    """Return whether a unit runs, or is about to."""
    return run("systemctl", "show", "--value", "--property=ActiveState", unit).strip() not in ("inactive", "failed")


def install(directory: Path, files: Mapping[str, str], order: Mapping[str, Any]) -> list[str]:
    """Write a program and its order into an emptied directory, and return the command that runs it."""
    shutil.rmtree(directory, ignore_errors=True)
    directory.mkdir(mode=0o700, parents=True)
    for name, content in {**files, ORDER: json.dumps(order)}.items():
        (directory / name).parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        write_atomically(str(directory / name), content.encode(), 0o600)
    # Through the interpreter, because /run and /var can be mounted with noexec.
    return [sys.executable, "-IB", str(directory / PROGRAM)]


def read(path: Path) -> dict[str, Any]:
    """Return the content of a JSON file, empty if there is none."""
    with contextlib.suppress(FileNotFoundError):
        return dict(json.loads(path.read_text(encoding="utf-8")))
    return {}


def ask_api(
    server: str, path: str, put: Mapping[str, Any] | None = None, tls: http_client.Tls | None = None, seconds: float = 0
) -> dict[str, Any]:
    """Read or replace an object over a new connection, by default as this node. Raises DrillError."""
    import http.client

    session = http_client.Session(server, (tls or http_client.Tls(CA, KUBELET, KUBELET)).context)
    method, body = ("GET", None) if put is None else ("PUT", json.dumps(put).encode())
    try:
        response, _stream = session.start(method, path, body, seconds or ATTEMPT_SECONDS)
        answer: dict[str, Any] = json.loads(response.read())
    except (OSError, ValueError, http.client.HTTPException) as error:
        raise DrillError(reason_of(error)) from None
    finally:
        session.close()
    if response.status not in (200, 201):
        raise DrillError(f"{response.status}: {shortened(str(answer.get('message')))}")
    return answer
