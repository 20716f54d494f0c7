# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Every task calls its step as the signature says, and the action converts and refuses as a module would."""

from __future__ import annotations

import ast
import re
from inspect import signature
from pathlib import Path
from unittest.mock import Mock

import pytest
import yaml
from ansible_collections.plainkube.cluster.plugins.action._step import ActionModule
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._procedures.task import Task
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.steps import function_named, specification
from ansible_collections.plainkube.cluster.plugins.plugin_utils._run.task_arguments import validated

ROOT = Path(__file__).resolve().parents[5]
ACTION = "plainkube.cluster._step"
PATTERNS = ("roles/*/tasks/**/*.yml", "roles/*/handlers/*.yml", "playbooks/**/*.yml", "molecule/**/*.yml")
TEXTS = {path: path.read_text("utf-8") for pattern in PATTERNS for path in sorted(ROOT.glob(pattern))}
ALL_TEXT = "\n".join(TEXTS.values())
PRIVATE_NAME = r"\b__[a-z_]*[a-z]\b"


def calls_in(path, entries, inherited):
    """Yield the arguments of each call, with its module_defaults."""
    for entry in entries or []:
        defaults = entry.get("module_defaults", {}).get(ACTION, inherited)
        if isinstance(defaults, str):
            defaults = yaml.safe_load((path.parents[1] / "vars/main.yml").read_text())[defaults.strip("{ }")]
        if ACTION in entry:
            yield {**defaults, **entry[ACTION]}
        for key in ("block", "rescue", "always", "tasks", "pre_tasks", "post_tasks", "handlers"):
            yield from calls_in(path, entry.get(key), defaults)


CALLS = [
    pytest.param(call.pop("do"), call, id=str(path.relative_to(ROOT)))
    for path, text in TEXTS.items()
    if ACTION in text
    for call in calls_in(path, yaml.load(text, Loader=yaml.CSafeLoader), {})
]


@pytest.mark.parametrize(("name", "given"), CALLS)
def test_a_call_fits_the_signature(name, given):
    function = function_named(name)
    signature(function).bind("task", **given)
    literal = {key: value for key, value in given.items() if "{{" not in str(value)}
    validated(literal, {key: option for key, option in specification(function).items() if key in literal})
    for key, value in given.items():
        if "Registered" in function.__annotations__[key]:
            names = re.findall(f"'({PRIVATE_NAME})'" if key not in literal else PRIVATE_NAME, str(value))
            assert names
            assert [name for name in names if f"register: {name}\n" not in ALL_TEXT] == []
        elif key.endswith("_variable"):
            assert f"{value}:" in ALL_TEXT


def test_every_call_is_found_and_every_step_is_called():
    assert len(CALLS) == len(re.findall(r"[ {]do: ", ALL_TEXT))
    steps = {
        f"{path.stem}.{name}".removesuffix(".run")
        for path in ROOT.glob("plugins/plugin_utils/_steps/*.py")
        for name in re.findall(r"^def (?!_|in_check_mode)(\w+)\(\s*task: Task", path.read_text(), re.MULTILINE)
    }
    assert steps == {call.values[0] for call in CALLS}


def private_names_in(*folders):
    texts = [path.read_text() for folder in folders for path in ROOT.glob(f"plugins/{folder}/*.py")]
    return set(re.findall(f'"({PRIVATE_NAME})"', "".join(texts)))


def test_steps_name_no_private_variable_and_other_plugins_only_those_that_exist():
    assert private_names_in("plugin_utils/_steps") == set()
    known = ALL_TEXT + "".join(path.read_text() for path in ROOT.glob("roles/*/vars/*.yml"))
    named = private_names_in("action", "callback")
    assert [name for name in named if not re.search(rf"register: {name}\n|\b{name}:", known)] == []


# Too large to copy for each call, or the way to the API.
OF_THE_RUN = {"cluster_facts", "cluster_kinds", "cluster_preflight", "cluster_traffic", "cluster_admin_kubeconfig"}
NAMED_BY_STEPS = {
    # Secrets, which callbacks could show if they were arguments.
    "source": {
        *("plainkube_twin_password", "plainkube_twin_environment", "twin_sftp_key", "twin_encryption_keys"),
        # These are only words of a message, as is the next.
        *("plainkube_backup_", "plainkube_twin_"),
    },
    "grants": {"grant_access_file"},
    # Inputs of other roles, which need the defaults of these roles or the variables of other hosts.
    "upgrade_facts": {
        *("control_plane_admission_plugins", "kube_proxy_extra_config", "node_extra_arguments", "node_extra_config"),
        "etcd_snapshot_dir",
    },
    "upgrade_plan": {"control_plane_version"},
}


def test_steps_get_their_inputs_as_arguments():
    files = [path for part in ("defaults", "vars") for path in ROOT.glob(f"roles/*/{part}/main.yml")]
    variables = {name for path in files for name in re.findall(r"(?m)^(\w+):", path.read_text())} - OF_THE_RUN
    named = {}
    for path in (*ROOT.glob("plugins/plugin_utils/_steps/*.py"), ROOT / "plugins/plugin_utils/_twin/source.py"):
        nodes = list(ast.walk(ast.parse(path.read_text())))
        texts = {node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)}
        if found := {text for text in texts if text in variables or re.fullmatch(r"plainkube_\w*", text)}:
            named[path.stem] = found
    assert named == NAMED_BY_STEPS


def test_every_drain_gets_the_settings_of_the_cluster():
    calls = [call.values for call in CALLS]
    drains = [given for name, given in calls if name == "drain" and given["state"] == "drained"]
    removals = [given for _name, given in calls if given.get("for_good")]
    assert {given.get("seconds") for given in drains} == {"{{ plainkube_drain_seconds }}"}
    assert {given.get("discard") for given in [*drains, *removals]} == {"{{ plainkube_drain_discard }}"}


def test_arguments_name_only_cluster_variables_that_exist():
    known = "".join((ROOT / "roles/cluster" / part / "main.yml").read_text() for part in ("defaults", "vars"))
    named = set(re.findall(r"{{ ((?:plainkube|cluster)_\w+)", str([call.values for call in CALLS])))
    # These have no default.
    named -= {"cluster_preflight", "plainkube_applications", "plainkube_cluster_name"}
    assert [name for name in named if f"\n{name}:" not in known] == []


def test_callbacks_name_no_registered_variable():
    assert [name for name in private_names_in("callback") if f"register: {name}\n" in ALL_TEXT] == []


def answer(arguments, check_mode=False, **variables):
    action = ActionModule(Mock(args=arguments, check_mode=check_mode), Mock(), Mock(), Mock(), Mock(template=str))
    return action.answer({"inventory_hostname": "a", **variables})


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ({}, "There is no step"),
        ({"do": "unknown"}, "There is no step 'unknown'"),
        ({"do": "run_lock.partial"}, "There is no step"),
        ({"do": "rotation_step._folder"}, "There is no step"),
        ({"do": "run_lock.take", "colour": 1}, "colour"),
        ({"do": "updates"}, "missing required arguments: state"),
        ({"do": "updates", "state": "gone"}, "one of: listed, installed"),
        ({"do": "rotation_step.end", "number": "many"}, "convert to int"),
    ],
)
def test_a_wrong_call_is_refused(arguments, words):
    with pytest.raises(PlainkubeError, match=words):
        answer(arguments)


def test_arguments_are_converted_and_get_their_defaults():
    given = {"certificates": [], "registered": "a,b", "cluster_name": 7, "minimum_days": "14", "json": "~/list"}
    found = validated(given, specification(function_named("certificate_report")))
    converted = {"registered": ["a", "b"], "cluster_name": "7", "minimum_days": 14, "json": str(Path.home() / "list")}
    assert found == {**given, **converted, "ignore": [], "metrics": None}


def test_check_mode_takes_no_step_of_a_drill_or_a_rotation(tmp_path):
    assert answer({"do": "drill_step.inject", "plan": {}, "claim": "x"}, True)["skipped"]
    ending = {"do": "rotation_step.end", "number": 1, "state_dir": str(tmp_path)}
    assert answer(ending, True, plainkube_state_dir=tmp_path) == {"changed": False, "warnings": [], "number": 0}


def test_an_empty_result_is_refused():
    hosts = {"a": {"some": {"n": 1}, "none": {"skipped": True}}, "b": {"some": {"skipped": True}}}
    task = Task(Mock(), {"inventory_hostname": "a", "hostvars": hosts, "ansible_play_hosts": list(hosts)})
    assert task.registered("some") == {"a": {"n": 1}}
    assert task.registered("none", may_be_skipped=True) == {}
    for name, lenient in (("none", False), ("renamed", False), ("renamed", True)):
        with pytest.raises(PlainkubeError, match=f"No host has a result in {name}"):
            task.registered(name, may_be_skipped=lenient)
