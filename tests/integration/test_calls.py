# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Calls of functions on a host, through real ansible-playbook runs. The host's Python has only its standard library."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

CHECKOUT = Path(__file__).resolve().parents[2]
# Only the checks that a task names are validated and run.
THERE = {"checks": ["root"], "definitions": {"root": {"type": "file", "path": "/"}, "other": {"type": "nonsense"}}}


def program(path: Path, text: str) -> Path:
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)
    return path


@pytest.fixture
def python(tmp_path: Path) -> Path:
    """Return an interpreter without any packages, which runs in the test's folder."""
    return program(tmp_path / "python", f'cd {tmp_path} && exec {sys.executable} -S -E "$@"')


def health(folder: Path, arguments: dict[str, Any], *options: str, **variables: Any) -> dict[str, Any]:
    """Return the result of a health task. The output of the run is kept in the file `output`."""
    report = folder / "report.json"
    tasks = [
        {"plainkube.cluster.health": arguments, "register": "said", "ignore_errors": True},
        {
            "ansible.builtin.copy": {"content": "{{ said | to_json }}", "dest": str(report), "mode": "0600"},
            "vars": {"ansible_python_interpreter": sys.executable},
        },
    ]
    play = {"hosts": "all", "connection": "local", "gather_facts": False, "vars": variables, "tasks": tasks}
    (folder / "play.yml").write_text(json.dumps([play], default=str))
    command: list[Any] = [Path(sys.executable).with_name("ansible-playbook"), "-i", "host,", folder / "play.yml"]
    environment = {**os.environ, "ANSIBLE_COLLECTIONS_PATH": str(CHECKOUT / "collections")}
    command += options
    done = subprocess.run(command, cwd=CHECKOUT, env=environment, capture_output=True, text=True, check=False)
    (folder / "output").write_text(done.stdout + done.stderr)
    assert done.returncode == 0, done.stdout + done.stderr
    result: dict[str, Any] = json.loads(report.read_text())
    return result


@pytest.mark.parametrize("pipelining", [True, False])
def test_a_call_brings_its_code_and_takes_none_from_the_working_directory(
    tmp_path: Path, python: Path, pipelining: bool
) -> None:
    for name in ("json", "base64", "dataclasses"):
        (tmp_path / f"{name}.py").write_text("raise SystemExit('code of the user who has logged in')")
    result = health(tmp_path, THERE, ansible_python_interpreter=python, ansible_pipelining=pipelining)
    assert result.get("healthy"), result


@pytest.mark.parametrize("works", [True, False])
def test_the_most_verbose_run_does_not_show_what_a_host_is_sent(tmp_path: Path, python: Path, works: bool) -> None:
    """Calls carry secrets. They are packed, so they would appear as a long word that begins with zlib's header."""
    interpreter = python if works else program(tmp_path / "broken", "exit 1")
    assert health(tmp_path, THERE, "-vvvvvv", ansible_python_interpreter=interpreter)["failed"] is not works
    assert not re.findall(r"eJ[A-Za-z0-9+/]{60}", (tmp_path / "output").read_text())


def test_the_interpreter_that_ansible_has_found_is_kept_for_later_tasks(tmp_path: Path, python: Path) -> None:
    variables = {"ansible_python_interpreter": "auto_silent", "ansible_interpreter_python_fallback": [python]}
    assert health(tmp_path, THERE, **variables)["ansible_facts"] == {"discovered_interpreter_python": str(python)}


def test_a_missing_interpreter_is_named(tmp_path: Path) -> None:
    result = health(tmp_path, THERE, ansible_python_interpreter="/nowhere/python3")
    assert result["failed"]
    assert "The module interpreter '/nowhere/python3' was not found." in result["msg"]


def test_an_old_python_is_named(tmp_path: Path) -> None:
    pretend = "import sys; sys.version_info, sys.version = (3, 8, 10), '3.8.10 (default)'"
    old = program(tmp_path / "python", f"""exec {sys.executable} -c "{pretend}; exec(open('$1').read())" """)
    result = health(tmp_path, THERE, ansible_python_interpreter=old, ansible_pipelining=False)
    assert "Python 3.8.10 is too old. Install Python 3.9 or newer" in result["msg"]


def test_what_a_host_prints_instead_of_an_answer_is_shown_harmlessly(tmp_path: Path) -> None:
    broken = program(tmp_path / "python", r"printf 'out of \033[2Jmemory' >&2; exit 1")
    result = health(tmp_path, THERE, ansible_python_interpreter=broken)
    assert result["failed"]
    assert result["msg"].endswith("\nout of \\x1b[2Jmemory")


def test_a_mistake_in_the_task_is_reported_without_the_host(tmp_path: Path) -> None:
    result = health(tmp_path, {**THERE, "checks": ["toor"]}, ansible_python_interpreter="/nowhere/python3")
    assert result["msg"].startswith("Unknown check 'toor'. Defined checks: ")
