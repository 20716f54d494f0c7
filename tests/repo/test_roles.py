# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every role has the same structure, documents all its inputs, and depends only on the contract."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_kinds import GROUPS
from ansible_collections.plainkube.cluster.plugins.module_utils._components.host_ports import all_ports, expected_on
from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import role_names
from ansible_collections.plainkube.cluster.plugins.plugin_utils._inputs.role_inputs import specification_of
from jsonschema import Draft202012Validator

ROOT = Path(__file__).resolve().parents[2]
ROLES = role_names()
PLAYBOOKS = [*sorted((ROOT / "playbooks").glob("*.yml")), ROOT / "site.yml"]
# Keywords and modules that hide what a task did.
BANNED_KEYS = {"ignore_errors", "ignore_unreachable"}
BANNED_MODULES = {"shell", "raw", "script"}
TASK_LISTS = ("block", "rescue", "always", "tasks", "pre_tasks", "post_tasks", "handlers")


def loaded(path: Path) -> Any:
    return yaml.load(path.read_text(encoding="utf-8"), Loader=yaml.CSafeLoader) if path.is_file() else None


def defaults_of(role: str) -> dict[str, Any]:
    return loaded(ROOT / "roles" / role / "defaults" / "main.yml") or {}


def options(role: str) -> dict[str, Any]:
    specification = loaded(ROOT / "roles" / role / "meta" / "argument_specs.yml")
    return specification["argument_specs"]["main"].get("options", {})


def role_files(role: str) -> list[Path]:
    parts = ("tasks", "handlers", "templates", "defaults", "vars")
    found = [path for part in parts for path in sorted((ROOT / "roles" / role / part).rglob("*")) if path.is_file()]
    return [*found, *(ROOT / "roles" / role).glob("component.yml")]


def tasks_in(entries: Any) -> Iterator[dict[str, Any]]:
    for entry in entries or []:
        yield entry
        for key in TASK_LISTS:
            yield from tasks_in(entry.get(key))


def expressions(path: Path) -> str:
    """Return the parts of a file that Jinja evaluates: expressions and task conditions."""
    text = path.read_text(encoding="utf-8")
    found = re.findall(r"\{[{%].*?[%}]\}", text, flags=re.DOTALL)
    if path.parent.name in ("tasks", "handlers"):
        for task in tasks_in(loaded(path)):
            found += [str(task.get(key, "")) for key in ("when", "until", "changed_when", "failed_when")]
    return "\n".join(found)


@pytest.mark.parametrize("role", ROLES)
@pytest.mark.parametrize("part", ["tasks/main.yml", "defaults/main.yml", "meta/argument_specs.yml", "README.md"])
def test_a_role_is_complete(role: str, part: str) -> None:
    assert (ROOT / "roles" / role / part).is_file()


@pytest.mark.parametrize("role", ROLES)
def test_each_optional_input_has_a_default(role: str) -> None:
    # An empty list would remove all applications: a missing variable must differ.
    optional = {name for name, option in options(role).items() if not option.get("required")}
    assert optional - {"plainkube_applications"} == set(defaults_of(role))


@pytest.mark.parametrize("role", ROLES)
def test_a_default_is_a_marker_exactly_if_it_has_a_template(role: str) -> None:
    """Ansible renders a specification when it validates a role, and shows it after a failure."""
    assert not re.search(r"\{[{%]", str(loaded(ROOT / "roles" / role / "meta" / "argument_specs.yml")))
    declared = specification_of(role)
    for name, default in defaults_of(role).items():
        assert declared[name]["derived" if "{{" in str(default) else "default"] == default
        assert declared[name].keys() - options(role)[name].keys() <= {"derived", "syntax", "marks"}


@pytest.mark.parametrize("role", ROLES)
def test_inputs_are_described_and_carry_the_role_s_name(role: str) -> None:
    prefix = "plainkube_" if role == "cluster" else f"{role}_"
    for name, option in options(role).items():
        assert name.startswith(prefix)
        assert option.get("description")
        assert option.get("type")


def option_names(known: dict[str, Any], prefix: str = "") -> Iterator[str]:
    """Yield all option names, with dotted paths for nested options, as O() expects."""
    for name, option in known.items():
        yield prefix + name
        yield from option_names(option.get("options", {}), f"{prefix}{name}.")


@pytest.mark.parametrize("role", ROLES)
def test_a_description_refers_to_inputs_of_its_own_role(role: str) -> None:
    """antsibull-docs rejects O() for anything else, such as contract variables. Use C() for those."""
    text = (ROOT / "roles" / role / "meta" / "argument_specs.yml").read_text(encoding="utf-8")
    named = {name.replace("[]", "") for name in re.findall(r"\bO\(([^)=]+)", text)}
    assert named <= set(option_names(options(role)))


@pytest.mark.parametrize("role", ROLES)
def test_derived_values_are_private(role: str) -> None:
    prefix = ("cluster_", "__cluster_") if role == "cluster" else f"__{role}_"
    names = loaded(ROOT / "roles" / role / "vars" / "main.yml") or {}
    assert [name for name in names if not name.startswith(prefix)] == []


@pytest.mark.parametrize("role", ROLES)
def test_a_role_reads_no_input_of_another_role(role: str) -> None:
    foreign = {name for other in ROLES if other not in (role, "cluster") for name in options(other)}
    if role == "node":
        # What preflight accepts, the kubelet must accept too.
        foreign -= {"preflight_allow_cgroup_v1", "preflight_allow_swap"}
        # Its check of outside names compares with the servers that the cache or cluster DNS is told to ask.
        foreign -= {"node_dns_upstreams", "dns_upstreams"}
    if role == "host":
        # One list turns controls off, whichever role applies them.
        foreign -= {"host_hardening_skip"}
    if role == "local_volumes":
        # Volumes are backed up without a further setting: to the same server as etcd, with metrics in the same place.
        foreign -= {"etcd_backup_sftp_key", "etcd_backup_sftp_known_hosts", "host_metrics_folder"}
        foreign -= {"etcd_backup_repository", "etcd_backup_environment", "twin_sftp_key"}
    if role == "preflight":
        # It checks that the host can take these before anything changes.
        foreign -= {"host_sysctls", "node_eviction_hard", "node_kube_reserved", "node_system_reserved"}
        foreign -= {"node_maximum_pods"}
    read = {
        f"{path.relative_to(ROOT)}: {name}"
        for path in role_files(role)
        for name in set(re.findall(r"(?<![\w.'\"])[a-z][a-z0-9_]*", expressions(path))) & foreign
    }
    assert read == set()


@pytest.mark.parametrize("role", ROLES)
def test_hosts_come_from_the_contract(role: str) -> None:
    """No hard-coded groups, and no access to other hosts' variables except where the contract derives the topology."""
    pattern = re.compile(r"\bgroups\s*[\[.]" if role == "cluster" else r"\bgroups\s*[\[.]|\bhostvars\b|\bgroup_names\b")
    assert [str(path.relative_to(ROOT)) for path in role_files(role) if pattern.search(expressions(path))] == []


def all_task_files() -> list[Path]:
    in_roles = [path for role in ROLES for path in role_files(role) if path.parent.name in ("tasks", "handlers")]
    return in_roles + [path for path in PLAYBOOKS if path.is_file()]


# In these roles, a later task handles failed or unreachable hosts: it stops the run or rolls all hosts back.
JUDGED = {
    "certificate_list": {"ignore_unreachable", "ignore_errors"},
    "cluster": {"ignore_unreachable"},
    "etcd_restore": {"ignore_unreachable", "ignore_errors"},
    "explain": {"ignore_unreachable", "ignore_errors"},
    "evidence": {"ignore_unreachable", "ignore_errors"},
    "kube_applications": {"ignore_unreachable"},
    "remove_node": {"ignore_unreachable"},
    "status": {"ignore_errors"},
}


@pytest.mark.parametrize("path", all_task_files(), ids=lambda path: str(path.relative_to(ROOT)))
def test_tasks_hide_nothing(path: Path) -> None:
    inputs = {name for role in ROLES for name in options(role)}
    for task in tasks_in(loaded(path)):
        judged = JUDGED.get(path.parent.parent.name, set())
        assert not (BANNED_KEYS - judged) & set(task), task
        modules = {key.removeprefix("ansible.builtin.") for key in task}
        assert not BANNED_MODULES & modules, task
        facts = task.get("ansible.builtin.set_fact") or task.get("set_fact") or {}
        assert not inputs & set(facts), task
        assert task.get("name") or "import_playbook" in str(task), task


def controller_tasks(entries: Any, inherited: dict[str, Any]) -> Iterator[tuple[dict[str, Any], dict[str, Any]]]:
    """Yield tasks and plays that run on the controller, each with the variables that apply to it."""
    for entry in entries or []:
        seen = {**inherited, **(entry.get("vars") or {})}
        where = {str(entry.get(key)) for key in ("hosts", "delegate_to", "connection")}
        if where & {"localhost", "127.0.0.1", "local"} or "local_action" in entry:
            yield entry, seen
        for key in TASK_LISTS:
            yield from controller_tasks(entry.get(key), seen)


@pytest.mark.parametrize("path", all_task_files(), ids=lambda path: str(path.relative_to(ROOT)))
def test_tasks_on_the_controller_run_as_the_operator(path: Path) -> None:
    """An inventory's ansible_become also applies to the controller, and overrides the become keyword."""
    for task, seen in controller_tasks(loaded(path), {}):
        # Only root can install the timer of the regular run.
        assert seen.get("ansible_become") is (path.parts[-3] == "regular_run"), task
        assert seen.get("ansible_python_interpreter") == "{{ ansible_playbook_python }}", task


def test_every_variable_of_the_contract_is_known_and_read() -> None:
    known = set(options("cluster"))
    folders = [ROOT / "roles", ROOT / "playbooks", ROOT / "inventories"]
    mentioned: dict[str, set[str]] = {}
    for path in (path for folder in folders for path in folder.rglob("*")):
        if path.suffix in (".yml", ".j2"):
            # Templates and records use the prefix for files and tables too, so only search their Jinja expressions.
            jinja = path.suffix == ".j2" or path.name == "component.yml"
            text = expressions(path) if jinja else path.read_text(encoding="utf-8")
            for name in re.findall(r"\bplainkube_[a-z0-9_]+\b", text):
                mentioned.setdefault(name, set()).add(str(path.relative_to(ROOT)))
    assert {name: paths for name, paths in mentioned.items() if name not in known} == {}
    readers = [path for path in (ROOT / "plugins").rglob("*.py") if "_contract" not in str(path.relative_to(ROOT))]
    # The rest of this package only validates variables, which does not count as using them.
    readers += [ROOT / "plugins/module_utils/_contract" / name for name in ("facts.py", "groups.py", "topology.py")]
    read_by_plugins = "\n".join(path.read_text(encoding="utf-8") for path in readers)
    declared = ("roles/cluster/defaults/", "roles/cluster/meta/", "inventories/")
    unread = {
        name
        for name in known
        if name not in read_by_plugins and all(path.startswith(declared) for path in mentioned.get(name, ()))
    }
    assert unread == set()


def records() -> dict[str, dict[str, Any]]:
    """Return the records of all components by name."""
    found = [loaded(path) for path in sorted((ROOT / "roles").glob("*/component.yml"))]
    assert len(found) > 5
    return {name: record for entries in found for name, record in entries.items()}


def schema_faults(entries: dict[str, Any]) -> list[str]:
    schema = json.loads((ROOT / "plugins/data/component.schema.json").read_text(encoding="utf-8"))
    return [f"{error.json_path}: {error.message}" for error in Draft202012Validator(schema).iter_errors(entries)]


def test_records_follow_their_schema() -> None:
    assert schema_faults(records()) == []
    assert {record["hosts"] for record in records().values()} <= {"hosts", "and_edge", "first_control_plane", *GROUPS}


@pytest.mark.parametrize(
    "mistake",
    [
        {"unit": []},
        {"units": [{"name": "a.service", "input": []}]},
        {"units": [{"name": "a.service", "inputs": [], "ignores": ["/etc/a"]}]},
        {"files": [{"path": "/etc/a", "mode": 420}]},
    ],
)
def test_the_schema_finds_mistakes(mistake: dict[str, Any]) -> None:
    assert schema_faults({"a": {"purpose": "a", "hosts": "nodes", **mistake}})


def test_what_a_component_is_verified_by_exists() -> None:
    defined = [name for record in records().values() for name in record.get("checks", {})]
    known = set(defined)
    assert sorted(defined) == sorted(known), "two components have a check with the same name"
    lists = [record["verify"] for record in records().values() if isinstance(record.get("verify"), list)]
    assert len(lists) > 5
    units = [unit for record in records().values() for unit in record.get("units", [])]
    keys = ("ready", "stays_ready", "cluster_ready", "before_restart", "before_rollback", "before_downgrade")
    lists += [unit[key] for unit in units for key in keys if isinstance(unit.get(key), list)]
    assert {check for checks in lists for check in checks} <= known


def test_the_api_objects_of_every_component_are_in_its_record() -> None:
    lists = [record.get(key, ()) for record in records().values() for key in ("rights", "objects")]
    listed = {Path(template).name for templates in lists for template in templates}
    # The labels of nodes come from the inventory, and belong to no component.
    assert {path.name for path in ROOT.glob("roles/*/templates/objects/*.j2")} ^ listed == {"node-labels.yml.j2"}


# This image is not built here, so it has no archive.
FROM_A_REGISTRY = {"ingress_nginx_image"}


def test_images_are_named_as_in_the_catalogue() -> None:
    """Archives are imported under the catalogue's reference. Any other reference would cause a registry pull."""
    catalogue = loaded(ROOT / "plugins" / "data" / "catalogue.yml")["artifacts"]
    images = {entry["names"][0] for entry in catalogue if entry["kind"] == "image"}
    assert {image["name"] for record in records().values() for image in record.get("images", ())} == images
    defaults = {name: value for role in ROLES for name, value in defaults_of(role).items()}
    used = {value for name, value in defaults.items() if name.endswith("_image") and name not in FROM_A_REGISTRY}
    reference = re.compile(
        r"\{\{ '([\w-]+)' \| plainkube\.cluster\._compute\('image_reference', cluster_versions(\.\1|\['\1'\]), "
    )
    assert {found[1] if (found := reference.match(value)) else value for value in used} == images


def test_everything_that_roles_run_is_explained() -> None:
    """explain_host describes each unit. It would report a unit that is in no record as foreign."""
    templates = (ROOT / "roles").glob("*/templates/etc/systemd/system/*.j2")
    # A service started by a timer is listed under the timer's name.
    names = {path.name.removesuffix(".j2").replace("@.service", ".timer") for path in templates}
    units = {name for name in names if name.replace(".service", ".timer") not in names - {name}}
    assert units - {*expected_on({"api_port": 6443}, "")["units"]} == set()


def test_every_port_in_a_role_is_in_the_list_of_ports() -> None:
    """The contract and preflight only detect conflicts with listed ports."""
    written = re.compile(r"(?:127\.0\.0\.1|0\.0\.0\.0|\}\}):([0-9]+)|port[=:] ?([1-9][0-9]*)")
    paths = [path for role in ROLES for path in role_files(role) if path.parent.name not in ("objects", "defaults")]
    named = {
        port: path for path in paths for found in written.findall(path.read_text(encoding="utf-8")) for port in found
    }
    # Nothing can listen on port 0.
    known = {"0", *(opening.port.partition("-")[0] for opening in all_ports())}
    # Ports of pods are not open on hosts.
    endpoints = [entry for record in records().values() for entry in record.get("metrics", ())]
    known |= {str(entry["port"]) for entry in endpoints if "namespace" in entry}
    assert {"10257", "20244"} < named.keys(), "the search finds nothing, so it proves nothing"
    assert {port: str(path.relative_to(ROOT)) for port, path in named.items() if port and port not in known} == {}
