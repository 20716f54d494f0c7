# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs everything that CI runs, in stages. Prints the command of each stage, which you can also run yourself.

    make check                     the stages in CHECK, which need neither root nor Go
    make test                      all stages except for those in ON_DEMAND, without the tests that are marked long
    make proof                     the defaults, the life of one cluster, and the update
    make faults                    fault tests: killed runs, lost hosts
    make molecule SCENARIO=ha      a single scenario (tests/run.py --only molecule:ha)

If make check fails, the run stops. Otherwise missing packages are installed, and after a stage that fails, only those
that depend on it are skipped.
"""

from __future__ import annotations

import argparse
import os
import re
import shlex
import subprocess
import sys
import tempfile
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
    "proof": "takes hours",
    "faults": "takes hours",
}

CHECK = ("quick", "unit")
# The part of tests/repo that belongs to make check.
QUICK = [
    "tests/repo/test_lint.py::test_a_quick_linter_has_nothing_to_say",
    "tests/repo/test_catalogue.py",
    "tests/repo/test_documentation.py",
    "tests/repo/test_figures.py",
    "tests/repo/test_layers.py",
    "tests/repo/test_public_interfaces.py",
    "tests/repo/test_tree.py",
    "tests/repo/test_website.py",
]
# These start servers outside a lab too, and need their packages.
ON_THIS_MACHINE = ("integration", "proof", "faults")
NEEDED_BY_LABS = ("packages", "prepare")
# Stages that start along with another one, and compute while it waits. They run one after the other, and may go on
# during later stages. Their output is still shown in order.
BESIDE = {"molecule:default": [*(f"artifacts:{scenario}" for scenario in SCENARIOS), "repo"]}

# The last lines of a failed stage are repeated at the end of the run, where you look first. Molecule's do not say what
# failed, so the errors of pytest and Ansible take their place.
KEPT_LINES = 8
KEPT_COLUMNS = 160
ERRORS = re.compile(r"\s*(E   |(FAILED|ERROR) \S+\.py|\[ERROR\]: )")
# Molecule runs ansible-config dump, which loads all of Ansible's own callbacks, and so warns about oneline and tree.
DEPRECATION = re.compile(
    rb"\[DEPRECATION WARNING\]: (?!oneline |tree ).* removed from ansible-core.*|Value for result key .*"
)


def stages() -> dict[str, list[str]]:
    """Return the stages in order, each with its command."""
    all_cores = ["--numprocesses=logical", "--dist=worksteal"]
    # A test that hangs fails with a traceback, instead of ending the whole run without one.
    limited = ["-o", "faulthandler_timeout=600", "-o", "faulthandler_exit_on_timeout=true"]
    plain = {
        "quick": ["pytest", *all_cores, *QUICK],
        "unit": ["pytest", *all_cores, *limited, "tests/unit"],
        # These tests mostly wait for servers, which the tests in one file share.
        "integration": ["pytest", "--numprocesses=4", "--dist=loadfile", "-m", "not old_etcd", "tests/integration"],
        "proof": ["python", "tools/fault_tests.py", "--proof"],
        "faults": ["python", "tools/fault_tests.py"],
    }
    commands = {name: [str(BIN / words[0]), *words[1:]] for name, words in plain.items()}
    # Molecule only finds this file by itself in a Git clone. Without it, a scenario skips every step and passes.
    molecule = [str(BIN / "molecule"), "--base-config=.config/molecule/config.yml"]
    for scenario in SCENARIOS:
        commands[f"molecule:{scenario}"] = [*molecule, "test", "--scenario-name", scenario]
    # Scenarios wait about half of the time. The next stages have no time limits, so they take what is left.
    nice = ["nice", "-n", "19"]
    # A scenario fetches its artifacts itself, but a build takes minutes. Only the first one has to wait for that.
    for scenario in SCENARIOS[1:]:
        only = [f"--only={name}" for name in artifacts_of(scenario)]
        if only and f"molecule:{scenario}" not in ON_DEMAND:
            commands[f"artifacts:{scenario}"] = [*nice, sys.executable, "tools/artifacts", "fill", *only]
    # One of these tests is ansible-lint, which takes as long as all the others together.
    commands["repo"] = [*nice, str(BIN / "pytest"), "--numprocesses=2", "tests/repo"]
    return commands


def artifacts_of(scenario: str) -> list[str]:
    """Return the artifacts that only this scenario needs."""
    inventory = yaml.safe_load((CHECKOUT / "molecule" / scenario / "inventory" / "hosts.yml").read_text())
    return list(inventory["all"]["vars"].get("scenario_artifacts", []))


def needs_lab(stage: str) -> bool:
    """Return whether a stage needs system packages and a populated mirror."""
    return stage.startswith(("molecule:", "artifacts:")) or stage in ON_THIS_MACHINE


def plan(only: list[str], fault_tests: list[str]) -> dict[str, list[str]]:
    """Return the commands of these stages, or of those of CI, in order and with the preparation that they need."""
    known = stages()
    chosen = {stage: known[stage] for stage in only or known if only or stage not in ON_DEMAND}
    if "quick" in chosen and "repo" in chosen:
        chosen["repo"] += [f"--deselect={test}" for test in QUICK]
    if not only:
        # Of two such options, the last one counts.
        chosen["integration"] += ["-m", "not old_etcd and not long"]
        for stage in [name for name in chosen if name.startswith("molecule:")]:
            chosen[stage] = ["env", "PYTEST_ADDOPTS=-m 'not long'", *chosen[stage]]
    if "faults" in chosen:
        chosen["faults"] += fault_tests
    first = {stage: chosen[stage] for stage in CHECK if stage in chosen}
    if any(stage in chosen for stage in ON_THIS_MACHINE):
        first["packages"] = PACKAGES
    if any(needs_lab(stage) for stage in chosen):
        first["prepare"] = PREPARE
    return {**first, **chosen}


@dataclass
class Outcome:
    """The result of a stage. output: its output, if not shown yet; end: its last errors or lines."""

    passed: bool
    seconds: float
    output: bytes
    end: list[str]


def run(command: list[str], live: bool = True) -> Outcome:
    """Run a stage. It also fails if ansible-core has reported a deprecation in a run, or converted a result."""
    with tempfile.NamedTemporaryFile(prefix="ansible-", suffix=".log") as log:
        outcome = run_logged(command, live, log.name)
        if found := sorted({match[0].decode() for line in log if (match := DEPRECATION.search(line))}):
            outcome.output += "".join(f"{line}\n" for line in found).encode()
            outcome.end = found if outcome.passed else outcome.end
            outcome.passed = False
    return outcome


def run_logged(command: list[str], live: bool, log: str) -> Outcome:
    """Run a command in the checkout. With live, stream its output. log: the file to which Ansible writes."""
    begin = time.monotonic()
    environment = {
        **os.environ,
        "PATH": f"{BIN}:{os.environ['PATH']}",
        # By default, Molecule looks for a collection's scenarios in a different folder.
        "MOLECULE_GLOB": "molecule/*/molecule.yml",
        "ANSIBLE_FORCE_COLOR": "0",
        "PY_COLORS": "0",
        "ANSIBLE_LOG_PATH": log,
        # For tools/startup/plainkube_warnings.py.
        "PLAINKUBE_STRICT_WARNINGS": "1",
    }
    output = b""
    with subprocess.Popen(
        command, cwd=CHECKOUT, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    ) as process:
        assert process.stdout is not None
        try:
            # Do not wait for whole lines, so that progress dots appear immediately.
            while part := os.read(process.stdout.fileno(), 65536):
                if live:
                    show(part)
                output += part
        except KeyboardInterrupt:
            # The command has got the signal too, and needs its pipe while it removes its lab.
            show(b"\nWaiting for the stage to clean up.\n")
            show(process.stdout.read())
            sys.exit(130)
    lines = [line for line in output.decode(errors="replace").splitlines() if line.strip()]
    end = [line.strip()[:KEPT_COLUMNS] for line in [*filter(ERRORS.match, lines)] or lines]
    seconds = time.monotonic() - begin
    return Outcome(process.returncode == 0, seconds, b"" if live else output, end[-KEPT_LINES:])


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
            if stage not in CHECK and any(not outcomes[name].passed for name in CHECK if name in outcomes):
                print("\n=== All other stages are skipped, because make check has failed", flush=True)
                break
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
    """Run the stages and return the exit status."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--only", action="append", choices=list(stages()), help="run this stage; can be repeated")
    files = sorted(path.name for path in CHECKOUT.glob("tests/faults/test_*.py"))
    parser.add_argument("--file", action="append", choices=files, metavar="FILE", help="of faults; can be repeated")
    options = parser.parse_args()
    commands = plan(options.only or [], options.file or [])
    if options.file and "faults" not in commands:
        parser.error("--file needs --only faults")
    outcomes = run_all([*commands], commands)
    print(f"\n{'Stage':<24}{'result':<10}seconds")
    for stage, outcome in outcomes.items():
        print(f"{stage:<24}{'passed' if outcome.passed else 'FAILED':<10}{outcome.seconds:7.0f}")
    for stage, reason in ON_DEMAND.items():
        if not options.only:
            print(f"{stage:<24}not run: {reason} (tests/run.py --only {stage})")
    for stage, outcome in outcomes.items():
        if not outcome.passed:
            print(f"\n{stage} failed:", *outcome.end, sep="\n    ")
    failed = sum(not outcome.passed for outcome in outcomes.values())
    print(f"\n{len(outcomes) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
