# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""tests/run.py: which stages run in parallel, which are skipped if the preparation fails, and the output order."""

from __future__ import annotations

import importlib.util
import shutil
import sys
from pathlib import Path

import pytest

SPEC = importlib.util.spec_from_file_location("stages_of_tests", Path(__file__).resolve().parents[2] / "run.py")
assert SPEC and SPEC.loader
stages = importlib.util.module_from_spec(SPEC)
sys.modules[SPEC.name] = stages
SPEC.loader.exec_module(stages)


def python(text: str) -> list[str]:
    return [sys.executable, "-c", f"import pathlib, sys, time; {text}"]


@pytest.mark.parametrize(("first", "second"), [("molecule:default", "artifacts:ha"), ("molecule:default", "repo")])
def test_parallel_stages_print_in_order(
    first: str, second: str, tmp_path: Path, capfdbinary: pytest.CaptureFixture[bytes]
) -> None:
    mark = tmp_path / "second-has-run"
    waits = f"path = pathlib.Path({str(mark)!r}); [time.sleep(0.01) for _ in range(3000) if not path.exists()]"
    commands = {
        first: python(f"{waits}; print('built'); sys.exit(not path.exists())"),
        second: python(f"pathlib.Path({str(mark)!r}).touch(); print('units')"),
        "molecule:ha": python("print('servers')"),
    }
    outcomes = stages.run_all([*commands], commands)
    assert {stage: outcome.passed for stage, outcome in outcomes.items()} == dict.fromkeys(commands, True)
    printed = capfdbinary.readouterr().out
    assert printed.index(b"built\n") < printed.index(b"units\n") < printed.index(b"servers\n")


def test_without_what_it_needs_a_stage_is_not_run_and_the_others_are(capfdbinary: pytest.CaptureFixture[bytes]) -> None:
    commands = {name: python("print('ran')") for name in ("unit", "integration", "molecule:vm")}
    outcomes = stages.run_all(["prepare", *commands], {"prepare": python("sys.exit('no Go')"), **commands})
    assert {stage: outcome.passed for stage, outcome in outcomes.items()} == {"prepare": False, "unit": True}
    assert outcomes["prepare"].end == ["no Go"]
    assert b"=== integration: skipped" in capfdbinary.readouterr().out


def test_the_summary_of_a_scenario_names_the_failed_test_however_much_follows():
    errors = ["E   assert 404 == 200", "FAILED ../../tests/molecule/test_ingress.py::test_a_pod[alpha]"]
    lines = ["stdout: |-", *(f"    {line}" for line in errors), *["default > destroy: Executed: Successful"] * 1000]
    assert stages.run(python(f"print(*{lines!r}, sep='\\n')"), live=False).end == errors


@pytest.mark.parametrize("failing", ["quick", "unit"])
def test_nothing_is_installed_or_started_after_a_failed_check(failing):
    commands = {stage: python(f"sys.exit({stage == failing})") for stage in stages.plan([], [])}
    assert [*commands][2:5] == ["packages", "prepare", "integration"]
    assert [*stages.run_all([*commands], commands)] == ["quick", "unit"]


def test_the_check_prepares_nothing():
    assert [*stages.plan(["quick", "unit"], [])] == ["quick", "unit"]


def test_repo_leaves_out_exactly_what_the_check_has_run():
    def left_out(commands):
        return [word.partition("=")[2] for word in commands["repo"] if word.startswith("--deselect=")]

    whole = stages.plan([], [])
    assert left_out(whole) == [word for word in whole["quick"] if word.startswith("tests/")]
    assert left_out(stages.plan(["repo"], [])) == []


def test_artifacts_are_built_ahead_for_each_later_scenario_of_ci_that_names_some(monkeypatch):
    monkeypatch.setattr(stages, "artifacts_of", lambda scenario: [] if scenario == "ha" else ["busybox"])
    ahead = {stage: command[-1] for stage, command in stages.plan([], []).items() if stage.startswith("artifacts:")}
    assert ahead == {"artifacts:external-etcd": "--only=busybox"}
    assert set(ahead) < set(stages.BESIDE["molecule:default"])


def test_a_scenario_finds_its_playbooks_in_a_copy_without_git(tmp_path, monkeypatch):
    command = stages.stages()["molecule:default"]
    for folder in (".config", "molecule"):
        shutil.copytree(stages.CHECKOUT / folder, tmp_path / folder)
    monkeypatch.setattr(stages, "CHECKOUT", tmp_path)
    # This only lists the steps.
    command.insert(command.index("test"), "matrix")
    assert b"molecule/shared/verify.yml" in stages.run(command, live=False).output


def test_a_deprecation_of_ansible_fails_a_stage_although_its_output_is_hidden(tmp_path):
    (tmp_path / "play.yml").write_text("[{hosts: localhost, gather_facts: false, tasks: [debug: {var: vars.groups}]}]")
    outcome = stages.run(["sh", "-c", f"ansible-playbook -i localhost, {tmp_path}/play.yml >/dev/null 2>&1"], False)
    assert (outcome.passed, '"vars" dictionary' in outcome.end[0]) == (False, True)
