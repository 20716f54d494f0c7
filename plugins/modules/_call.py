#!/usr/bin/python
# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

from __future__ import annotations

DOCUMENTATION = r"""
module: _call
short_description: "[INTERNAL] Call functions of this collection on a host, for its action plugins"
version_added: 1.0.0
author: Plainkube contributors (@plainkube)
description:
  - Internal. Do not use it in a task.
  - Receives the calls together with the files of C(module_utils) that they need, and leaves nothing on the host.
  - It is a JSONARGS module. With C(AnsibleModule), a host would compile Ansible's own library for each call, which
    takes longer than most of these functions.
options:
  calls:
    description: The functions and their arguments, packed by C(plugin_utils/_run/host_calls.py).
    type: str
    required: true
  sources:
    description: The packed text of each file that they need, by the name under which it is imported.
    type: dict
    required: true
attributes:
  check_mode:
    support: full
    description: In check mode, action plugins only call functions that change nothing.
  diff_mode:
    support: none
    description: Action plugins create the diffs.
"""

EXAMPLES = r"""
- name: Check the kubelet, for which the action plugin uses this module
  plainkube.cluster.health:
    checks: [kubelet]
"""

RETURN = r"""
answers:
  description: What each function has returned.
  returned: success
  type: list
  elements: raw
faults:
  description: All faults, if the error has a list of them.
  returned: on failure
  type: list
  elements: str
"""

import sys

# Python would import files from the working directory, which may belong to another user than the one that it runs as.
if "" in sys.path:
    sys.path.remove("")

import base64
import gc
import json
import os
import zlib
from importlib import import_module
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

# Ansible inserts the arguments here.
ARGUMENTS = r"""<<INCLUDE_ANSIBLE_MODULE_JSON_ARGS>>"""
ERRORS = "ansible_collections.plainkube.cluster.plugins.module_utils._base.errors"
OLDEST_PYTHON = (3, 9)


def unpacked(packed: str) -> bytes:
    return zlib.decompress(base64.b64decode(packed))


class Importer:
    """Imports modules from their packed text, by name."""

    def __init__(self, sources: dict[str, str]) -> None:
        self.sources = sources

    def find_spec(self, name: str, *_where: Any) -> ModuleSpec | None:
        if name not in self.sources:
            return None
        # Relative imports depend on this.
        is_package = any(other.startswith(f"{name}.") for other in self.sources)
        return ModuleSpec(name, self, is_package=is_package)  # type: ignore[arg-type]

    def create_module(self, _spec: ModuleSpec) -> None:
        """Leave it to Python."""

    def exec_module(self, module: ModuleType) -> None:
        path = module.__name__.replace(".", "/") + ".py"
        exec(compile(unpacked(self.sources[module.__name__]), path, "exec", dont_inherit=True), vars(module))


def result_of(calls: list[Any]) -> dict[str, Any]:
    """Return the answers of all calls, or the error that ended them. A bug ends with a traceback instead."""
    if sys.version_info < OLDEST_PYTHON:
        problem = f"Python {sys.version.split()[0]} is too old."
        advice = "Install Python 3.9 or newer, and set ansible_python_interpreter to its path."
        return {"failed": True, "msg": f"{problem} {advice}"}
    expected = import_module(ERRORS).PlainkubeError
    try:
        return {"answers": [getattr(import_module(module), name)(*arguments) for module, name, arguments in calls]}
    except expected as error:
        return {"failed": True, "msg": str(error), "faults": getattr(error, "faults", [])}
    except OSError as error:
        problem = f"{error.filename}: {error.strerror}" if error.filename else str(error)
        if isinstance(error, PermissionError) and os.geteuid() != 0:
            problem += ". The task does not run as root: set ansible_become: true in the inventory."
        return {"failed": True, "msg": problem}


def main() -> None:
    # ansible-test also runs this file, as it is.
    if not ARGUMENTS.startswith("{"):
        return
    arguments = json.loads(ARGUMENTS)
    sys.meta_path.insert(0, Importer(arguments["sources"]))
    sys.stdout.write(json.dumps(result_of(json.loads(unpacked(arguments["calls"])))))
    # Before it exits, Python would search all objects for garbage. That is a tenth of the time of most calls.
    gc.freeze()


if __name__ == "__main__":
    main()
