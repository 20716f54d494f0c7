# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The packages of module_utils and plugin_utils are layers, and the core does not depend on the extras."""

from __future__ import annotations

import ast
import re
from graphlib import TopologicalSorter
from importlib.util import resolve_name
from pathlib import Path

import pytest

PLUGINS = Path(__file__).resolve().parents[2] / "plugins"
PACKAGE = "ansible_collections.plainkube.cluster.plugins"
# From the bottom to the top.
LAYERS = {
    "module_utils": "_base _components _contract _artifacts _kubernetes _host _packages _etcd _etcd_members "
    "_etcd_restore _etcd_backup _volumes _explain _checks _changes _reset _evidence _hardening _record _preflight "
    "_access _ingress _lifecycle _status _drills _twin _extras",
    "plugin_utils": "_text _run _inputs _pki _record _api _procedures _applications _components _expiry _monitoring "
    "_evidence _status _drills _volumes _twin _safeguards _lookups _steps _extras",
}
EXTRAS = "_extras"
# The plugins through which users reach the extras. The check of safeguards also reads the tenants.
OF_EXTRAS = {"etcd_migrate", "guard_rails", "ingress_audit", "quota", "quota_info", "workload_audit"}
# The libraries and our own files that reach outside the process. Their constants are harmless.
DOES_IO = re.compile(
    r"(fcntl|http|shutil|socket|subprocess|tempfile|urllib\.request|.*_io"
    r"|.*\.(atomic_files|commands|http_client|reading|waiting|_etcd\.client))(\.\w*[a-z]\w*)?"
)
IO_CALLS = re.compile(
    r"open|print|os\.(?!path\.|fs)\w+|os\.path\.(l?exists|is(dir|file|link)|realpath)|time\.sleep"
    r"|.*\.((read|write)_(text|bytes)|exists|glob|is_(dir|file)|iterdir|mkdir|l?stat|unlink)"
)

TREES = {
    ".".join(path.relative_to(PLUGINS).with_suffix("").parts): ast.parse(path.read_bytes())
    for path in PLUGINS.rglob("*.py")
}


def imports_of(file: str) -> set[str]:
    """Return the dotted names that a file imports, also inside functions. Our own begin as in TREES."""
    found = set()
    for node in ast.walk(TREES[file]):
        if isinstance(node, ast.Import):
            found |= {alias.name for alias in node.names}
        elif isinstance(node, ast.ImportFrom):
            origin = resolve_name("." * node.level + (node.module or ""), f"{PACKAGE}.{file}".rpartition(".")[0])
            found |= {f"{origin}.{alias.name}" for alias in node.names}
    return {name.removeprefix(f"{PACKAGE}.") for name in found}


IMPORTS = {
    file: {part for name in imports_of(file) for part in (name, name.rpartition(".")[0]) if part in TREES}
    for file in TREES
}


def package_of(file: str) -> str:
    return file.split(".")[1]


@pytest.mark.parametrize("folder", LAYERS)
def test_imports_go_downwards(folder):
    layers = LAYERS[folder].split()
    files = [file for file in TREES if file.startswith(f"{folder}.")]
    assert {package_of(file) for file in files} == set(layers)
    imports = {
        (package_of(file), file, package_of(imported))
        for file in files
        for imported in IMPORTS[file].intersection(files)
    }
    assert len(imports) > len(files) / 2
    assert [found for found in imports if layers.index(found[2]) > layers.index(found[0])] == []


def test_no_file_imports_itself_through_others():
    TopologicalSorter(IMPORTS).prepare()


def test_only_the_plugins_of_the_extras_import_them():
    users = {file for file in TREES if any(package_of(imported) == EXTRAS for imported in IMPORTS[file])}
    assert [path for path in PLUGINS.parent.glob("roles/*/*.py") if EXTRAS in path.read_text(encoding="utf-8")] == []
    assert {package_of(file) for file in users} == {EXTRAS, *OF_EXTRAS, "_safeguards"}


@pytest.mark.parametrize("file", sorted(file for file in TREES if file.endswith("_io")))
def test_a_file_that_ends_in_io_has_a_pure_half(file):
    pure = file.removesuffix("_io")
    assert pure in TREES
    calls = {ast.unparse(node.func) for node in ast.walk(TREES[pure]) if isinstance(node, ast.Call)}
    assert [*filter(DOES_IO.fullmatch, imports_of(pure)), *filter(IO_CALLS.fullmatch, calls)] == []
