# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a playbook in real Ansible, and answers the calls of the stand-ins."""

from __future__ import annotations

import json
import os
import socket
import subprocess
import sys
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from task_order.calls import Call, Calls, calls_of
from task_order.inventories import inventory, validation
from task_order.stand_ins import build

SETTINGS = """
[defaults]
collections_path = .
collections_scan_sys_path = false
gathering = explicit
inject_facts_as_vars = false
display_skipped_hosts = false
# Calls arrive one by one, in a fixed order. Hosts that would work at the same time take turns after each task.
forks = 1
internal_poll_interval = 0.01
[inventory]
enable_plugins = yaml
"""
FAILED = {"failed": True, "msg": "the test lets this fail"}
SILENT = {"unreachable": True, "msg": "the test lets this host fall silent"}
Answer = dict[str, Any] | Callable[[Call], dict[str, Any]]


@dataclass(repr=False)
class Run:
    """answers: results by pattern; all other calls just succeed. faults: the same, but each for one call only."""

    answers: Mapping[str, Answer]
    faults: dict[str, Answer]
    calls: Calls = field(default_factory=Calls)
    # The calls that follow the last fault.
    afterwards: Calls = field(default_factory=Calls)
    errors: list[Exception] = field(default_factory=list)
    output: str = ""

    def answer(self, call: Call) -> dict[str, Any]:
        self.calls.append(call)
        self.afterwards.append(call)
        if pattern := next(filter(call.matches, self.faults), ""):
            self.afterwards.clear()
            found = self.faults.pop(pattern)
        else:
            found = self.answers.get(next(filter(call.matches, self.answers), ""), {})
        return found(call) if callable(found) else found

    def result(self, task: dict[str, Any]) -> str:
        """Return the result of a task as JSON. An error of the test is kept until Ansible has ended."""
        try:
            return json.dumps({key: value for call in calls_of(**task) for key, value in self.answer(call).items()})
        except Exception as error:
            self.errors.append(error)
            return json.dumps(FAILED)

    @property
    def last_message(self) -> str:
        return str(self.calls.values("debug", "msg")[-1])


class Controller:
    """Ansible in a directory of its own. One pair of sockets carries requests, calls, results and exit statuses."""

    def __init__(self, home: Path) -> None:
        self.home = home
        build(home / "ansible_collections/plainkube/cluster")
        (home / "ansible.cfg").write_text(SETTINGS)
        ours, theirs = socket.socketpair()
        with ours, theirs:
            self.line = ours.makefile("rw")
            inherited = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
            own = {"HOME": str(home), "ANSIBLE_CONFIG": str(home / "ansible.cfg"), "LC_ALL": "C.UTF-8"}
            self.process = subprocess.Popen(
                [sys.executable, "-u", Path(__file__).with_name("launcher.py")],
                cwd=home,
                env={**inherited, **own, "STAND_IN_LINE": str(theirs.fileno())},
                stdin=subprocess.DEVNULL,
                pass_fds=[theirs.fileno()],
            )

    def close(self) -> None:
        self.line.close()
        self.process.wait()

    def exchange(self, text: str) -> Any:
        """Send a line, and return the next task or the exit status."""
        print(text, file=self.line, flush=True)
        received = self.line.readline()
        assert received, "launcher.py has ended: see the error output of the first test"
        return json.loads(received)

    def play(
        self,
        playbook: str,
        hosts: str,
        answers: Mapping[str, Answer],
        faults: Mapping[str, Answer] | None = None,
        *,
        fails: bool = False,
        **variables: Any,
    ) -> Run:
        """Return a finished run. Fails unless it has met all faults, and its exit status agrees with `fails`."""
        run, log = Run({"validate_contract": validation(hosts), **answers}, dict(faults or {})), self.home / "output"
        (self.home / "hosts.json").write_text(json.dumps(inventory(hosts)))
        variables["ansible_connection"] = "plainkube.cluster.stand_in"
        arguments = [f"plainkube.cluster.{playbook}", "-i", "hosts.json", "-e", json.dumps(variables)]
        received = self.exchange(json.dumps({"arguments": arguments, "log": str(log)}))
        while isinstance(received, dict):
            received = self.exchange(run.result(received))
        print(text := log.read_text("utf-8"))
        run.output = " ".join(text.split())
        if run.errors:
            raise run.errors[0]
        assert not run.faults, f"the run never came to {list(run.faults)}: {run.calls}"
        # 2 stands for failed hosts, and 4 for silent ones.
        assert received in ((2, 4) if fails else (0,)), f"the exit status is {received} after {run.calls}"
        return run
