# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A host gets every file of module_utils that a call needs, and no others."""

from __future__ import annotations

import ast
import base64
import subprocess
import sys
import zlib
from functools import cache
from importlib import import_module
from importlib.util import resolve_name
from inspect import getsource

import pytest
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.host_calls import DIRECTORY, PACKAGE, sources_of

MODULES = [
    ".".join([PACKAGE, *path.relative_to(DIRECTORY).with_suffix("").parts]) for path in DIRECTORY.rglob("[a-z]*.py")
]
ERRORS = f"{PACKAGE}._base.errors"


def texts_for(name: str) -> dict[str, bytes]:
    """Return what a host gets for a call of a function in this module."""
    return {module: zlib.decompress(base64.b64decode(text)) for module, text in sources_of([name]).items()}


@cache
def imports_of(name: str) -> frozenset[str]:
    """Return the modules of module_utils that a module imports, according to Python's parser."""
    found = set()
    for node in ast.walk(ast.parse(getsource(import_module(name)))):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), name.rpartition(".")[0])
            found |= {origin, *(f"{origin}.{alias.name}" for alias in node.names)}
    return frozenset(found.intersection(MODULES))


def test_the_sources_are_those_that_python_would_import() -> None:
    assert len(MODULES) > 100
    for name in MODULES:
        needed = {name, ERRORS}
        while more := {imported for module in needed for imported in imports_of(module)} - needed:
            needed |= more
        assert {module for module, text in texts_for(name).items() if text} == needed


def test_the_packages_above_a_module_are_empty() -> None:
    sources = texts_for(ERRORS)
    assert b"class PlainkubeError" in sources.pop(ERRORS)
    parts = f"{PACKAGE}._base".split(".")
    assert sources == {".".join(parts[: number + 1]): b"" for number in range(len(parts))}


@pytest.mark.parametrize("module", ["_preflight.preflight_io", "_changes.host_facts"])
def test_looking_at_a_worker_loads_no_etcd_client(module: str) -> None:
    """Every host would compile it in every run."""
    program = f"import sys, {PACKAGE}.{module}; sys.exit('{PACKAGE}._etcd.client' in sys.modules)"
    environment = {"PYTHONPATH": str(DIRECTORY.resolve().parents[1] / "collections")}
    subprocess.run([sys.executable, "-S", "-c", program], env=environment, check=True)
