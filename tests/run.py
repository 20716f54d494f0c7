# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs everything that CI runs, in stages. Prints the command of each stage, which you can also run yourself.

    make test                      all stages except for those in ON_DEMAND
    make faults                    tests of failures: killed runs, lost hosts
    make molecule SCENARIO=ha      a single scenario (tests/run.py --only molecule:ha)

If a stage fails, only those that depend on it are skipped. Missing packages are installed first.
"""

from __future__ import annotations

import argparse
import os
import shlex
import subprocess
import sys
import time
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import yaml

CHECKOUT = Path(__file__).resolve().parent.parent
BIN = CHECKOUT / ".venv" / "bin"
PREPARE = [sys.executable, "tools/cluster", "prepare"]
PACKAGES = [sys.executable, "tools/cluster", "test-packages"]
SCENARIOS = ["default", "ha", "external-etcd", "debian13", "vm"]
# Stages that only run on request, with the reasons. They are also listed at the end of a run.
ON_DEMAND = {
    "molecule:debian13": "all hosts run Debian 13; in molecule:ha, one of them does",
    "molecule:vm": "the virtual machine is emulated, and takes about 10 minutes",
    "faults": "takes hours",
}

NEEDED_BY_LABS = ("packages", "prepare")
# Stages that start along with another one, and compute while it waits. They run one after the other, and may go on
# during later stages. Their output is still shown in order.
BESIDE = {"prepare": ["unit"], "molecule:default": ["artifacts:ha", "repo"]}

# The last lines of a failed stage are repeated at the end of the run, where you look first.
KEPT_LINES = 8
KEPT_BYTES = 8000


def stages() -> dict[str, list[str]]:
    """Return the stages in order, each with its command."""
    plain = {
        # A test that hangs ends its stage with a traceback, instead of the whole run without one.
        "unit": ["pytest", "-o", "faulthandler_timeout=600", "-o", "faulthandler_exit_on_timeout=true", "tests/unit"],
        # These tests mostly wait for servers, which the tests in one file share.
        "integration": ["pytest", "--numprocesses=4", "--dist=loadfile", "tests/integration"],
        "faults": ["pytest", "tests/faults"],
    }
    commands = {name: [str(BIN / words[0]), *words[1:]] for name, words in plain.items()}
    for scenario in SCENARIOS:
        commands[f"molecule:{scenario}"] = [str(BIN / "molecule"), "test", "--scenario-name", scenario]
    # Scenarios wait about half of the time. The next two have no time limits, so they take what the scenarios leave.
    nice = ["nice", "-n", "19"]
    # The scenario would fetch them itself, but a build takes minutes.
    only = [f"--only={name}" for name in artifacts_of("ha")]
    commands["artifacts:ha"] = [*nice, sys.executable, "tools/artifacts", "fill", *only]
    # One of these tests is ansible-lint, which takes as long as all the others together.
    commands["repo"] = [*nice, str(BIN / "pytest"), "--numprocesses=2", "tests/repo"]
    return commands


def artifacts_of(scenario: str) -> list[str]:
    """Return the artifacts that only this scenario needs."""
    inventory = yaml.safe_load((CHECKOUT / "molecule" / scenario / "inventory" / "hosts.yml").read_text())
    return list(inventory["all"]["vars"]["scenario_artifacts"])


def needs_lab(stage: str) -> bool:
    """Return whether a stage needs system packages and a populated mirror."""
    return stage.startswith(("molecule:", "artifacts:")) or stage in ("faults", "integration")


@dataclass
class Outcome:
    """The result of a stage. output: its output, if not shown yet; end: the last lines it printed."""

    passed: bool
    seconds: float
    output: bytes
    end: list[str]


def run(command: list[str], live: bool = True) -> Outcome:
    """Run a command in the checkout. With live, stream its output."""
    begin = time.monotonic()
    environment = {
        **os.environ,
        "PATH": f"{BIN}:{os.environ['PATH']}",
        # By default, Molecule looks for a collection's scenarios in a different folder.
        "MOLECULE_GLOB": "molecule/*/molecule.yml",
        "ANSIBLE_FORCE_COLOR": "0",
        "PY_COLORS": "0",
    }
    output = b""
    with subprocess.Popen(
        command, cwd=CHECKOUT, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    ) as process:
        assert process.stdout is not None
        # Do not wait for whole lines, so that progress dots appear immediately.
        while part := os.read(process.stdout.fileno(), 65536):
            if live:
                show(part)
            output = (output + part)[-KEPT_BYTES:] if live else output + part
    lines = [line for line in output[-KEPT_BYTES:].decode(errors="replace").splitlines() if line.strip()]
    seconds = time.monotonic() - begin
    return Outcome(process.returncode == 0, seconds, b"" if live else output, lines[-KEPT_LINES:])


def show(output: bytes) -> None:
    """Print the output of a stage."""
    sys.stdout.buffer.write(output)
    sys.stdout.buffer.flush()


def run_all(chosen: list[str], commands: dict[str, list[str]]) -> dict[str, Outcome]:
    """Run stages in order, except for those in BESIDE, and return their results."""
    outcomes: dict[str, Outcome] = {}
    begun: dict[str, Future[Outcome]] = {}
    with ThreadPoolExecutor(1) as beside:
        for stage in chosen:
            if needs_lab(stage) and any(not outcomes[name].passed for name in NEEDED_BY_LABS if name in outcomes):
                print(f"\n=== {stage}: skipped, because an earlier stage that it needs has failed", flush=True)
                continue
            for other in BESIDE.get(stage, []):
                if other in chosen:
                    begun[other] = beside.submit(run, commands[other], False)
            print(f"\n=== {stage}\n    $ {shlex.join(commands[stage])}", flush=True)
            outcomes[stage] = begun[stage].result() if stage in begun else run(commands[stage])
            show(outcomes[stage].output)
    return outcomes


def main() -> int:
    """Run the stages and return the number of failed ones as exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", choices=list(stages()), help="run this stage; can be repeated")
    chosen = parser.parse_args().only or [stage for stage in stages() if stage not in ON_DEMAND]
    commands = stages()
    if any(needs_lab(stage) for stage in chosen):
        commands = {"prepare": PREPARE, **commands}
        chosen = ["prepare", *chosen]
    if "integration" in chosen:
        commands = {"packages": PACKAGES, **commands}
        chosen = ["packages", *chosen]
    outcomes = run_all(chosen, commands)
    print(f"\n{'Stage':<24}{'result':<10}seconds")
    for stage, outcome in outcomes.items():
        print(f"{stage:<24}{'passed' if outcome.passed else 'FAILED':<10}{outcome.seconds:7.0f}")
    for stage, reason in ON_DEMAND.items():
        if stage not in chosen:
            print(f"{stage:<24}not run: {reason} (tests/run.py --only {stage})")
    for stage, outcome in outcomes.items():
        if not outcome.passed:
            print(f"\n{stage} failed. Its last lines:", *outcome.end, sep="\n    ")
    failed = sum(not outcome.passed for outcome in outcomes.values())
    print(f"\n{len(outcomes) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
