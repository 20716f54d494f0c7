# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The project imports nothing private of Ansible or Jinja, and replaces nothing in them."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
LIBRARIES = ("ansible", "ansible_test", "jinja2")
# The benchmark replaces ssh in a process of its own, and is not shipped.
EXEMPT = {"tests/bench/replayed_ssh.py": ["assigns to ssh.Connection._bare_run"]}
HOOKS = ("register_at_fork", "addaudithook")


def is_private(name: str) -> bool:
    return name.startswith("_") and not name.endswith("__")


def imports(tree: ast.AST) -> Iterator[tuple[str, str]]:
    """Yield the name in the file and the full name of everything that is imported from the libraries."""
    for node in ast.walk(tree):
        if isinstance(node, ast.Import | ast.ImportFrom):
            origin = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            for alias in node.names:
                if (origin + alias.name).split(".")[0] in LIBRARIES:
                    yield alias.asname or alias.name.split(".")[0], origin + alias.name


def root_of(node: ast.AST) -> str:
    """Return a of a.b[c].d."""
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return node.id if isinstance(node, ast.Name) else ""


def faults(source: str) -> Iterator[str]:
    tree = ast.parse(source)
    imported = list(imports(tree))
    yield from (f"imports {full}" for _name, full in imported if any(map(is_private, full.split("."))))
    theirs = {name for name, _full in imported}
    # Parameters that are objects of their classes, such as a plugin loader.
    theirs |= {
        node.arg
        for node in ast.walk(tree)
        if isinstance(node, ast.arg) and node.annotation and root_of(node.annotation) in theirs
    }
    for node in ast.walk(tree):
        if isinstance(node, ast.Attribute | ast.Subscript) and not isinstance(node.ctx, ast.Load):
            if root_of(node) in theirs:
                yield f"assigns to {ast.unparse(node)}"
        elif isinstance(node, ast.Call):
            called, first = ast.unparse(node.func), node.args[0] if node.args else node
            if called in ("setattr", "delattr") and root_of(first) in theirs:
                yield f"assigns to {ast.unparse(first)}"
            elif called.endswith(HOOKS):
                yield f"calls {called}"
            elif called.endswith(("import_module", "__import__")) and isinstance(first, ast.Constant):
                yield from faults(f"import {first.value}")


def python_files() -> Iterator[Path]:
    for folder in ("plugins", "roles", "tests", "molecule"):
        yield from (ROOT / folder).rglob("*.py")
    for path in (ROOT / "tools").rglob("*"):
        if path.suffix == ".py" or (path.is_file() and re.match(rb"#!.*python", path.read_bytes())):
            yield path


def test_nothing_private_is_imported_and_nothing_is_replaced() -> None:
    sources = {str(path.relative_to(ROOT)): path.read_text(encoding="utf-8") for path in python_files()}
    assert {name: found for name, source in sources.items() if (found := list(faults(source)))} == EXEMPT


@pytest.mark.parametrize(
    "source",
    [
        "from ansible._internal._templating import engine",
        "from ansible.plugins.loader import _get_collection_metadata",
        "def late():\n    import ansible.module_utils._internal",
        "import importlib\nimportlib.import_module('ansible._internal')",
        "from jinja2 import Environment\nEnvironment.compile = print",
        "import jinja2 as j\nj.defaults.DEFAULT_FILTERS['own'] = print",
        "from ansible import constants as C\nsetattr(C, 'DEFAULT_FORKS', 1)",
        "from ansible.plugins.loader import Jinja2Loader\ndef share(loader: Jinja2Loader):\n    loader.get = print",
        "import os\nos.register_at_fork(before=print)",
    ],
)
def test_each_kind_is_found(source: str) -> None:
    assert len(list(faults(source))) == 1
