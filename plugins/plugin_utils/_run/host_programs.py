# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The files of a program that stays on hosts, found from its entry point."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from functools import cache
from typing import Any

from ...module_utils._base.text_files import HEADER
from ...module_utils._components.records import ROLES
from ...module_utils._host.files import PROGRAMS, FilesError
from .host_calls import PACKAGE, imported_by

COLLECTION = ROLES.parent
LIBRARY = "plugins/module_utils/"
# Scripts of roles import each other by the name of their file.
SCRIPT_IMPORT = re.compile(r"^from (\w+) import ", re.MULTILINE)
LAUNCHER = f"""#!/usr/bin/python3 -I
# {HEADER}.
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parent))

from {{module}} import main

sys.exit(main())
"""


def expanded(items: Iterable[Any]) -> list[Any]:
    """Return items of files in which each with an entry_point is replaced by its files, without repeating shared ones.

    An entry point is a path in the collection: a script of a role, or a file of module_utils with a function main().
    """
    found: list[Any] = []
    for item in items:
        if isinstance(item, Mapping) and "entry_point" in item:
            found += [dict(file) for file in files_of(item["path"], item["entry_point"]) if file not in found]
        else:
            found.append(item)
    return found


@cache
def files_of(path: str, entry_point: str) -> list[dict[str, str]]:
    """Return the program's files. The program comes last, so that it never lacks what it imports."""
    if not (COLLECTION / entry_point).is_file():
        raise FilesError([f"{path}: its entry point {entry_point} is not a file of the collection"])
    if not entry_point.startswith(LIBRARY):
        text = (COLLECTION / entry_point).read_text(encoding="utf-8")
        scripts = {script["path"]: script for script in _scripts_imported_by(text)}
        return [*scripts.values(), {"path": path, "content": text, "mode": "0755"}]
    module = f"{PACKAGE}.{entry_point.removeprefix(LIBRARY).removesuffix('.py').replace('/', '.')}"
    # With the first file, no other package with that name, such as an installed Ansible, interferes.
    library = {"ansible_collections.__init__": f"# {HEADER}.\n", **imported_by(module)}
    return [
        *(
            {"path": f"{PROGRAMS}{name.replace('.', '/')}.py", "content": text, "mode": "0644"}
            for name, text in library.items()
        ),
        {"path": path, "content": LAUNCHER.format(module=module), "mode": "0755"},
    ]


def _scripts_imported_by(text: str) -> Iterator[dict[str, str]]:
    for name in SCRIPT_IMPORT.findall(text):
        for source in COLLECTION.glob(f"roles/*/files/{name}.py"):
            content = source.read_text(encoding="utf-8")
            mode = "0755" if '\nif __name__ == "__main__":' in content else "0644"
            yield from _scripts_imported_by(content)
            yield {"path": f"{PROGRAMS}{name}.py", "content": content, "mode": mode}
