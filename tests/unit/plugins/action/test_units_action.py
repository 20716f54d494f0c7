# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible import constants as C
from ansible.errors import AnsibleActionFail
from ansible.parsing.dataloader import DataLoader
from ansible.plugins.action import ActionBase
from ansible.template import Templar, trust_as_template
from ansible_collections.plainkube.cluster.plugins.action import units
from ansible_collections.plainkube.cluster.plugins.module_utils._checks.checks import CheckError
from ansible_collections.plainkube.cluster.plugins.plugin_utils._components.check_definitions import named_definitions

LOOK = "look"
ACT = "act"


class Host:
    """A fake host that returns a preset module result and records the calls."""

    def __init__(self, found: dict[str, Any], answer: dict[str, Any] | None = None) -> None:
        self.unit = {"changed": False, "waits": False, "interrupts": False, **found}
        self.answer = answer or {"changed": True}
        self.asked: list[str] = []

    def run(self, name: str = "n1", check: bool = False, **arguments: Any) -> dict[str, Any]:
        task = SimpleNamespace(
            args={"items": [{"name": "a"}], **arguments}, check_mode=check, diff=False, async_val=0, _uuid="task"
        )
        task.delegate_to = None
        action = units.ActionModule.__new__(units.ActionModule)
        action._task, action._connection = task, None
        action._templar = Templar(DataLoader())
        action._execute_module = self.module
        return action.run(None, {"inventory_hostname": name})

    def module(self, module_args: dict[str, Any], **_options: Any) -> dict[str, Any]:
        self.asked.append(LOOK if module_args["look"] else ACT)
        return {"changed": False, "units": [self.unit]} if module_args["look"] else self.answer


@pytest.fixture(autouse=True)
def run_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setattr(C, "DEFAULT_LOCAL_TMP", str(tmp_path))
    monkeypatch.setattr(ActionBase, "run", lambda *_words: {})
    return tmp_path


RESTART = {"changed": True, "interrupts": True}


@pytest.mark.parametrize(
    ("found", "arguments", "asked", "took_turn"),
    [
        pytest.param({}, {}, [ACT], False, id="no-turns"),
        pytest.param({}, {"take_turns": "etcd"}, [LOOK], False, id="nothing-to-do"),
        pytest.param({"changed": True}, {"take_turns": "etcd"}, [LOOK, ACT], False, id="first-start"),
        pytest.param({"waits": True}, {"take_turns": "etcd"}, [LOOK, ACT], False, id="on-its-way-up"),
        pytest.param(RESTART, {"take_turns": "etcd"}, [LOOK, ACT], True, id="restart"),
        pytest.param(RESTART, {"take_turns": "etcd", "check": True}, [ACT], False, id="check-mode"),
        pytest.param(RESTART, {"take_turns": "etcd", "look": True}, [LOOK], False, id="look"),
    ],
)
def test_who_takes_a_turn(
    run_folder: Path, found: dict[str, Any], arguments: dict[str, Any], asked: list[str], took_turn: bool
) -> None:
    host = Host(found)
    host.run(**arguments)
    assert host.asked == asked
    assert bool(list(run_folder.glob("turns-*"))) is took_turn


@pytest.mark.parametrize("fault", ["failed", "unreachable"])
def test_a_failed_turn_keeps_its_answer_and_stops_the_next(fault: str) -> None:
    answer = {fault: True, "msg": "a.service did not get ready\nits journal", "changed": True}
    assert Host(RESTART, answer).run("n1", take_turns="etcd") == answer
    other = Host(RESTART)
    with pytest.raises(AnsibleActionFail, match=r"because it failed on n1: a\.service did not get ready\. Fix that"):
        other.run("n2", take_turns="etcd")
    assert other.asked == [LOOK]


@pytest.mark.parametrize(
    ("arguments", "told"),
    [
        ({"items": [{"nam": "a"}]}, "nam"),
        ({"items": [{"name": "a", "inputs": ["x"]}]}, "not an absolute path"),
        ({"items": [{"name": "a", "ready": ["b"]}]}, "Unknown check 'b'. Defined checks: .*api-proxy, "),
        ({"items": [{"name": "a", "ready": ["b"]}], "definitions": {"b": {"type": "x"}}}, "unknown type 'x'"),
    ],
)
def test_wrong_arguments(arguments: dict[str, Any], told: str) -> None:
    with pytest.raises(AnsibleActionFail, match=told):
        Host({}).run(**arguments)


def test_only_the_named_definitions_are_rendered() -> None:
    templar = Templar(DataLoader(), variables={"port": 7})
    checks = {
        "a": {"type": "tcp", "host": "h", "port": trust_as_template("{{ port }}")},
        "b": {"type": "tcp", "host": trust_as_template("{{ not_defined_here }}"), "port": 1},
    }
    assert named_definitions(None, ["a"], templar, {"cluster_checks": checks}) == {
        "a": {"type": "tcp", "host": "h", "port": 7}
    }
    whole = {"cluster_checks": trust_as_template("{{ {'c': {'type': 'file', 'path': '/' ~ port}} }}")}
    assert named_definitions(None, ["c"], templar, whole) == {"c": {"type": "file", "path": "/7"}}
    assert named_definitions(None, [], templar, {}) == {}
    with pytest.raises(CheckError, match="cluster_checks is of type list"):
        named_definitions(None, ["a"], templar, {"cluster_checks": []})


def test_a_check_of_a_record_sees_the_inputs_of_its_role_in_any_task() -> None:
    def server(**variables: Any) -> str:
        templar = Templar(DataLoader(), variables=variables)
        return str(named_definitions(None, ["node-dns-corefile"], templar, variables)["node-dns-corefile"]["server"])

    assert server(plainkube_node_dns_address="169.254.0.1") == "169.254.0.1"
    assert server(plainkube_node_dns_address="169.254.0.1", node_dns_address="169.254.0.2") == "169.254.0.2"
