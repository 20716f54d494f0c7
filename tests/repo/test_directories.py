# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Each input that names a directory on hosts works elsewhere, or is refused. The specifications say which these are."""

from __future__ import annotations

import re
import runpy
import sys
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path
from typing import Any

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import role_names
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of
from template_variables import ROOT, computed_once, of_run, rendered_with, role_variables, variables_of

SPECIFICATIONS = {name: (role, option) for role in role_names() for name, option in specification_of(role).items()}
INPUTS = [name for name, (_role, option) in SPECIFICATIONS.items() if option["syntax"] in ("directory", "directory?")]
# What looks like a directory on hosts, and is not one of its own.
OTHERS = {
    "awx_setup_inventory_path": "in a repository",
    "etcd_backup_fetch_path": "a file",
    "etcd_restore_data_dir": "the playbook passes etcd_data_dir",
    "export_monitoring_installed_at": "on a host outside the inventory",
    "preflight_etcd_data_dir": "the playbook passes etcd_data_dir",
    "preflight_resolv_conf": "a file",
    "plainkube_artifact_folder": "on the controller",
    **dict.fromkeys(("drill_export_dir", "ingress_audit_report_folder"), "on the controller"),
}
AWKWARD = "/srv/my disk/100%d"


@pytest.fixture(scope="module", autouse=True)
def collection(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """Let Ansible's own importer load the collection, as test_templates.py does."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("HOME", str(tmp_path_factory.mktemp("home")))
        for name in [name for name in sys.modules if name.split(".")[0] == "ansible_collections"]:
            patch.delitem(sys.modules, name)
        init_plugin_loader([str(ROOT / "collections")])
        yield


def ours(module: str) -> Any:
    return import_module(f"ansible_collections.plainkube.cluster.plugins.{module}")


def rules() -> Any:
    return ours("module_utils._contract.directories")


def variables(role: str, **given: Any) -> dict[str, Any]:
    host = next(iter(variables_of(role, "ha").values()))
    return {**host, **computed_once("ha"), "plainkube_metrics": True, "plainkube_storage": True, **given}


def renderer(given: dict[str, Any]) -> Any:
    return of_run("rendering").Renderer(Templar(DataLoader(), given), given)


def test_every_input_that_names_a_directory_has_its_rules() -> None:
    """For a new one, see "Add a component" in docs/design.md."""
    found = set()
    for name, (role, option) in SPECIFICATIONS.items():
        default = str(role_variables(role, "defaults").get(name))
        is_like = re.search(r"_(dir|directory|folder|root|path)$", name) or default.startswith("/")
        if is_like and option.get("type") in ("str", "path") and "controller" not in str(option["description"]):
            found.add(name)
    assert {name for name in found - set(OTHERS) if not name.endswith("_state_dir")} == set(INPUTS)
    assert set(rules().DIRECTORIES) == {*INPUTS, "etcd_backup_repository"}
    assert set(runpy.run_path(str(ROOT / "tests/faults/elsewhere.py"))["DIRECTORIES"]) == set(INPUTS)


@pytest.mark.parametrize("name", INPUTS)
def test_preflight_gets_the_default_or_the_value_of_the_host(name: str) -> None:
    default = role_variables(SPECIFICATIONS[name][0], "defaults")[name]
    assert rules().DIRECTORIES[name].default == default
    of_host = ours("plugin_utils._components.directories").of_host
    assert of_host(renderer(variables("preflight")))[name]["path"] == default
    assert of_host(renderer(variables("preflight", **{name: f"{AWKWARD}/"})))[name]["path"] == AWKWARD


@pytest.mark.parametrize("name", INPUTS)
def test_what_a_sandbox_writes_to_is_created_and_not_hidden(name: str) -> None:
    role, own = SPECIFICATIONS[name][0], rules().DIRECTORIES[name]
    given = variables(role, **{name: f"{AWKWARD}/"})
    units = [rendered_with(path, given) for path in (ROOT / "roles" / role).glob("templates/**/*.service.j2")]
    writers = [unit for unit in units if re.search(r'(?m)^ReadWritePaths="-?/srv/my disk', unit)]
    assert bool(writers) == (set(rules().HIDDEN) <= set(own.not_below))
    for unit in writers:
        if f"ConditionPathIsDirectory={AWKWARD.replace('%', '%%')}" in unit:
            continue
        known = renderer(given)
        records = of_run("own_templates").loaded(ROOT / "roles" / role / "component.yml").values()
        places = ours("plugin_utils._components.records")._places
        items = [item for record in records for item in places(record.get("files", []), known)]
        assert [item["state"] for item in items if item.get("path") == AWKWARD and item.get("when", True)] == [
            "directory"
        ]
        # A backup does not wait for its metrics.
        assert name == "etcd_backup_metrics_folder" or '\nRequiresMountsFor="/srv/my disk/100%%d/"\n' in unit


def test_a_reset_removes_the_names_that_preflight_keeps_free() -> None:
    names = rules().DIRECTORIES["etcd_backup_folder"].names
    assert set(names) <= set(ours("module_utils._reset.moved").IN_BACKUP_FOLDER)
    source = "".join(path.read_text() for path in Path(ROOT, "plugins/module_utils/_etcd_backup").glob("*.py"))
    notes = {f"{run}.json" for run in re.findall(r'(?:recorded|note_of)\(\w+, "(\w+)"', source)}
    assert {*notes, *re.findall(r'(?:scratch\(configuration|configuration.folder), "(\w+)"\)', source)} == set(names)
