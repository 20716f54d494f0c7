# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs ansible-playbook against replayed hosts. Arguments: the hosts' folder, then those of ansible-playbook.

Everything on the controller is real: plugins, templates, certificates and module packaging. Only the ssh process is
replaced, by replayed_hosts.py. Modules that run on the controller itself run as usual.
"""

from __future__ import annotations

import ast
import json
import re
import sys
from pathlib import Path
from typing import Any

# ansible-core appends the name and the arguments of a module to the program that it sends.
PARTS = {name: re.compile(rb"^" + name.encode() + rb"=(.*),$", re.MULTILINE) for name in ("module_fqn", "params")}


def question(program: bytes) -> tuple[str, dict[str, Any]]:
    """Return the name and the arguments of a module that is sent to a host."""
    end = program.rindex(b"\n    _ansiballz_main(\n")
    name, arguments = (ast.literal_eval(PARTS[part].search(program, end)[1].decode()) for part in PARTS)  # type: ignore[index]
    short = re.sub(r"^ansible_collections\.|^ansible\.modules\.|plugins\.modules\.", "", name)
    return short, json.loads(arguments)["ANSIBLE_MODULE_ARGS"]


def stand_in(folder: Path) -> None:
    """Patch the connection method that runs ssh, for all workers of this process."""
    # Ansible must have found its collections before anything imports one of them.
    from ansible.plugins.connection import ssh
    from replayed_hosts import answer

    def replay(self: Any, cmd: Any, in_data: Any, sudoable: bool = True, checkrc: bool = True) -> Any:
        if not in_data:
            raise RuntimeError(f"{self.host}: replayed hosts run only modules, but not the command {cmd[-1]!r}")
        return 0, json.dumps(answer(folder, self.host, *question(in_data))).encode(), b""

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
