# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every plugin is documented and follows the layering in the design."""

from __future__ import annotations

import ast
import json
import re
import subprocess
import sys
from functools import lru_cache
from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).resolve().parents[2]
PLUGINS = sorted(path for path in (ROOT / "plugins").rglob("*.py") if path.stem != "__init__")
ACTIONS = [path.stem for path in PLUGINS if path.parent.name == "action"]
MODULES = [path.stem for path in PLUGINS if path.parent.name == "modules"]
MODULE_UTILS = [path for path in PLUGINS if "module_utils" in path.parts]
DOCUMENTED_KINDS = ("module", "filter", "lookup", "test")


@lru_cache(maxsize=1)
def documentation() -> dict[str, dict[str, Any]]:
    """Return what ansible-doc knows about the collection's plugins, by kind and full name."""
    command = [sys.executable, "-m", "ansible.cli.doc", "--metadata-dump", "--no-fail-on-errors", "plainkube.cluster"]
    answer = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True)
    found: dict[str, dict[str, Any]] = json.loads(answer.stdout)["all"]
    return found


@pytest.mark.parametrize("kind", DOCUMENTED_KINDS)
def test_documentation_can_be_read(kind: str) -> None:
    assert documentation().get(kind)
    for name, described in documentation()[kind].items():
        assert "error" not in described, name
        assert described["doc"].get("short_description"), name
        assert described.get("examples"), name
        assert described.get("return"), name


def test_examples_run_as_the_operator_on_the_controller() -> None:
    """The sample inventories set ansible_become for all hosts, and so for localhost."""
    examples = [yaml.safe_load(described["examples"]) for described in documentation()["module"].values()]
    tasks = [task for found in examples for task in found if task.get("delegate_to") == "localhost"]
    assert len(tasks) > 5
    assert [task["name"] for task in tasks if task.get("vars", {}).get("ansible_become") is not False] == []


def test_a_test_runs_the_examples_of_each_public_plugin() -> None:
    tests = "".join(path.read_text(encoding="utf-8") for path in ROOT.glob("tests/*/test_examples.py"))
    public = {
        f"{'modules' if kind == 'module' else kind}/{name.rpartition('.')[2]}"
        for kind in DOCUMENTED_KINDS
        for name in documentation()[kind]
        if "._" not in name
    }
    assert set(re.findall(r'"((?:modules|filter|lookup|test)/\w+)"', tests)) == public


@pytest.mark.parametrize("action", ACTIONS)
def test_an_action_has_its_documentation_in_a_module_file(action: str) -> None:
    assert action in MODULES


@pytest.mark.parametrize("module", MODULES)
def test_a_module_says_what_it_does_in_check_and_diff_mode(module: str) -> None:
    attributes = documentation()["module"][f"plainkube.cluster.{module}"]["doc"].get("attributes", {})
    assert {"check_mode", "diff_mode"} <= set(attributes)


@pytest.mark.parametrize("path", PLUGINS, ids=lambda path: str(path.relative_to(ROOT / "plugins")))
def test_a_plugin_file_begins_with_its_licence_and_says_what_it_is(path: Path) -> None:
    text = path.read_text(encoding="utf-8")
    head = text.splitlines()[:3]
    assert any("Copyright: Plainkube contributors" in line for line in head)
    assert any("GNU General Public License v3.0+" in line for line in head)
    assert "from __future__ import annotations" in text


@pytest.mark.parametrize("path", MODULE_UTILS, ids=lambda path: f"{path.parent.name}.{path.stem}")
def test_module_utils_do_not_need_ansible(path: Path) -> None:
    for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
        names = [alias.name for alias in node.names] if isinstance(node, ast.Import) else []
        if isinstance(node, ast.ImportFrom) and node.module:
            names = [node.module]
        assert [name for name in names if name.split(".")[0] == "ansible"] == []


@pytest.mark.parametrize("kind", DOCUMENTED_KINDS)
def test_a_private_plugin_is_labelled_as_internal(kind: str) -> None:
    private = {name: found["doc"] for name, found in documentation()[kind].items() if "._" in name}
    assert [name for name, doc in private.items() if "INTERNAL" not in doc["short_description"].upper()] == []


def test_no_result_has_a_name_whose_value_ansible_converts() -> None:
    """ansible-core makes a bool of the text in a result called finished, for example."""
    types = {
        "changed": "bool",
        "failed": "bool",
        "finished": "bool",
        "skipped": "bool",
        "unreachable": "bool",
        "rc": "int",
    }
    for path in (ROOT / "plugins/modules").glob("*.py"):
        documented = re.search(r'(?s)\nRETURN = r"""(.*?)"""', path.read_text(encoding="utf-8"))
        results = (documented and yaml.safe_load(documented[1])) or {}
        assert [name for name in types.keys() & results if results[name]["type"] != types[name]] == [], path.name


# docs/design.md gives the reason for each, in "From a task to Python".
INTERNAL = {
    "modules": "_step _call _component _objects _validate_contract _preflight _preflight_info _verify_workload",
    "lookup": "_compute _phase _require_versions",
    "filter": "_compute",
}


def test_the_list_of_internal_plugins_is_closed() -> None:
    """Write a step, or a function of _compute, instead."""
    wanted = {f"{kind}/{name}.py" for kind, names in INTERNAL.items() for name in names.split()}
    found = [path.relative_to(ROOT / "plugins") for path in ROOT.glob("plugins/*/_*.py")]
    found = [path for path in found if path.parent.name != "doc_fragments"]
    assert {str(path).replace("action/", "modules/") for path in found} == wanted
    design = (ROOT / "docs/design.md").read_text(encoding="utf-8")
    section = design.partition("## From a task to Python")[2].partition("\n## ")[0]
    assert [name for name in " ".join(INTERNAL.values()).split() if f"`{name}`" not in section] == []


def test_roles_and_playbooks_name_only_internal_plugins_that_exist() -> None:
    paths = [*ROOT.glob("roles/**/*.yml"), *ROOT.glob("roles/**/*.j2"), *ROOT.glob("playbooks/**/*.yml")]
    named = {(name, path) for path in paths for name in re.findall(r"\bcluster\.(_\w+)", path.read_text("utf-8"))}
    assert len(named) > 100
    assert [(name, str(path)) for name, path in named if name not in " ".join(INTERNAL.values()).split()] == []
