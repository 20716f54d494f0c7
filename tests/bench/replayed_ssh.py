# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs ansible-playbook against replayed hosts. Arguments: the hosts' folder, then those of ansible-playbook.

Everything on the controller is real: plugins, templates, certificates and module packaging. Only the ssh process is
replaced, by replayed_hosts.py. Modules that run on the controller itself run as usual.
"""

from __future__ import annotations

import base64
import json
import re
import sys
import time
import zlib
from pathlib import Path
from typing import Any

CALLS = re.compile(rb'^ARGUMENTS = .*?"calls": "([^"]+)"', re.MULTILINE)


def calls_in(program: bytes) -> list[tuple[str, list[Any]]]:
    """Return the functions that the program for a host calls, each with its arguments."""
    found = CALLS.search(program)
    if not found:
        raise RuntimeError("replayed hosts only answer calls of functions, and run no other modules or commands")
    calls = json.loads(zlib.decompress(base64.b64decode(found[1])))
    return [(f"{module.rpartition('.')[2]}.{name}", arguments) for module, name, arguments in calls]


def log_in(folder: Path, address: str) -> tuple[int, bytes, bytes]:
    """Answer the first login of a playbook that only reads. A host with one of these files is off, or frozen."""
    if (folder / f"{address}.frozen").exists():
        time.sleep(600)
    return (255, b"", b"No route to host") if (folder / f"{address}.off").exists() else (0, b"", b"")


def stand_in(folder: Path) -> None:
    """Patch the connection method that runs ssh, for all workers of this process."""
    # Ansible must have found its collections before anything imports one of them.
    from ansible.plugins.connection import ssh
    from replayed_hosts import answers

    def replay(self: Any, cmd: Any, in_data: Any, sudoable: bool = True, checkrc: bool = True) -> Any:
        if cmd[-1] == b"true":
            return log_in(folder, self.host)
        result = {"answers": answers(folder, self.host, calls_in(in_data or b""))}
        return 0, json.dumps(result).encode(), b""

    ssh.Connection._bare_run = replay


def main(folder: Path, arguments: list[str]) -> None:
    """Run ansible-playbook with the patched ssh connection."""
    from ansible.cli.playbook import PlaybookCLI

    class RecordedPlaybook(PlaybookCLI):
        def _play_prereqs(self) -> Any:
            stand_in(folder)
            return super()._play_prereqs()

    RecordedPlaybook.cli_executor(["ansible-playbook", *arguments])


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2:])
