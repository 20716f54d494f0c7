# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Services of a simulated host: a fake systemctl with the commands that this collection uses, and an etcd client.

When run as a script, the first argument selects one of the two.
"""

from __future__ import annotations

import base64
import contextlib
import json
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

# --- A service manager ------------------------------------------------------------------------------------------------

LONGEST = 1800  # maximum run time of a service, in seconds


class Services:
    """The units of one host. Each is a file with its command, next to a PID file and an enabled marker."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def add(self, unit: str, command: list[str]) -> None:
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / unit).write_text(json.dumps(command))

    def pid(self, unit: str) -> int:
        """Return a unit's PID, or 0 if it is not running."""
        with contextlib.suppress(OSError, ValueError):
            found = int((self.folder / f"{unit}.pid").read_text())
            if Path(f"/proc/{found}/stat").read_text().rpartition(")")[2].split()[0] != "Z":
                return found
        return 0

    def start(self, unit: str) -> None:
        if self.pid(unit):
            return
        # The timeout stops the service even if the test is killed.
        command = ["timeout", "--foreground", str(LONGEST), *json.loads((self.folder / unit).read_text())]
        with (self.folder / f"{unit}.log").open("ab") as log:
            process = subprocess.Popen(
                command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, close_fds=True
            )
        (self.folder / f"{unit}.pid").write_text(str(process.pid))

    def stop(self, unit: str, how: signal.Signals = signal.SIGTERM) -> None:
        pid = self.pid(unit)
        for signum, seconds in ((how, 30), (signal.SIGKILL, 30)):
            until = time.monotonic() + seconds
            if pid and self.pid(unit) == pid:
                os.killpg(pid, signum)
            while pid and self.pid(unit) == pid and time.monotonic() < until:
                time.sleep(0.05)

    def kill(self, unit: str) -> None:
        self.stop(unit, signal.SIGKILL)

    def enable(self, unit: str) -> None:
        (self.folder / f"{unit}.enabled").touch()

    def disable(self, unit: str) -> None:
        (self.folder / f"{unit}.enabled").unlink(missing_ok=True)

    def show(self, unit: str) -> None:
        pid = self.pid(unit)
        state = "active" if pid else "inactive"
        enabled = "enabled" if (self.folder / f"{unit}.enabled").exists() else "disabled"
        print(f"LoadState=loaded\nActiveState={state}\nSubState={state}\nUnitFileState={enabled}\nType=notify")
        print(f"MainPID={pid}\n")


def systemctl(words: list[str]) -> None:
    """Emulate the systemctl commands that this collection uses."""
    services = Services(Path(os.environ["RESTORE_HOST"]))
    verb = next(word for word in words if not word.startswith("-"))
    for unit in words[words.index("--") + 1 :]:
        getattr(services, verb)(unit)


# --- A client ---------------------------------------------------------------------------------------------------------


def call(endpoint: str, path: str, body: dict[str, Any], seconds: float = 2.0) -> dict[str, Any]:
    """Send a request to a member's gRPC gateway. Raises OSError."""
    # Only here, because this import would double the time of each call to systemctl.
    import urllib.request

    request = urllib.request.Request(f"{endpoint}/v3/{path}", json.dumps(body).encode())
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=seconds) as answer:
        found: dict[str, Any] = json.loads(answer.read())
        return found


def write_for_ever(endpoints: list[str], notes: Path) -> None:
    """Write a few new keys per second and record those that a member acknowledged."""
    number = 0
    with notes.open("a", buffering=1) as noted:
        while True:
            key = f"/written/{os.getpid()}/{number}"
            for endpoint in endpoints:
                with contextlib.suppress(OSError, ValueError):
                    call(endpoint, "kv/put", {"key": base64.b64encode(key.encode()).decode(), "value": ""})
                    noted.write(f"{key}\n")
                    number += 1
                    break
            time.sleep(0.2)


if __name__ == "__main__":
    if sys.argv[1] == "systemctl":
        systemctl(sys.argv[2:])
    else:
        write_for_ever(sys.argv[2].split(","), Path(sys.argv[3]))
