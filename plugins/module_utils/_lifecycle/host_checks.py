# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""What procedures ask of a host: trials of new programs, a soak, and whether a reboot is due."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from .._artifacts import artifacts_io
from .._artifacts.artifacts import ROOT
from .._base import commands
from .._base.errors import PlainkubeError
from .._base.http_client import Tls, ask
from .._base.waiting import attempts
from .._changes import command_trial
from .._checks.checks import failure_text, wait_for
from .._host import units_io
from .._host.units import explain_down
from .maintenance import reboot_reason

# Next to the programs in use, since temporary directories may not allow programs to run.
TRIALS = f"{ROOT}/.trial"
PKI = "/etc/kubernetes/pki"
SOAK_PAUSE_SECONDS = 2
# A host finishes the restart of a run that was killed.
RESTART_SECONDS = 90
# A check fails a soak if it does not recover within this time.
RECOVERY_SECONDS = 15
# They exit when they lose their lease, which one slow moment of etcd can cause.
MAY_EXIT_ONCE = ("kube-controller-manager.service", "kube-scheduler.service")


def free_mib(path: str) -> int:
    """Return the free space on the file system of a path, or of its nearest parent that exists."""
    there = next(directory for directory in (Path(path), *Path(path).parents) if directory.exists())
    return shutil.disk_usage(there).free // 2**20


def newest_snapshot(directory: str) -> str:
    """Return the path of the last snapshot in a directory, or an empty string. Their names begin with the time."""
    return max(map(str, Path(directory).glob("etcd-*.db")), default="")


def replaced_version(program: str) -> str:
    """Return the version of a program that is kept beside the one in use, or an empty string."""
    in_use = Path("/usr/local/bin", program).resolve().parent
    kept = [directory for directory in Path(ROOT, program).glob("[0-9]*") if directory != in_use]
    return max(kept, key=lambda directory: directory.stat().st_mtime).name if kept else ""


def api_server(url: str) -> dict[str, Any]:
    """Return why this host's API server is not ready, and the lines of its metrics about deprecated APIs."""
    tls = Tls(f"{PKI}/ca.crt", f"{PKI}/admin.crt", f"{PKI}/admin.key")
    for _last in attempts(RESTART_SECONDS, SOAK_PAUSE_SECONDS):
        try:
            answers = [ask(f"{url}/{path}", 30, tls) for path in ("readyz", "metrics")]
            fault = next((f"it answers {status}" for status, _body in answers if status != 200), "")
        except (OSError, ValueError) as error:
            fault = str(error)
        if not fault:
            return {"fault": "", "metrics": "\n".join(re.findall(r"(?m)^\w+_deprecated_apis.*", answers[1][1]))}
    return {"fault": fault, "metrics": ""}


def try_programs(items: list[dict[str, Any]], architecture: str, trials: Sequence[Mapping[str, Any]]) -> list[str]:
    """Let programs that are not installed yet check their command lines, and return their complaints.

    items: the artifacts to fetch for that, which are removed afterwards. trials: title, program (name/version), unit
    (its text) and words (to add).
    """
    shutil.rmtree(TRIALS, ignore_errors=True)
    try:
        if faults := artifacts_io.act(TRIALS, items, architecture, only_beside=True) if items else []:
            return faults
        complaints = []
        for trial in trials:
            name = trial["program"].partition("/")[0]
            path = next(path for root in (TRIALS, ROOT) if (path := Path(root, trial["program"], name)).exists())
            said = command_trial.refusal(
                "unit", trial["words"], {"unit": trial["unit"].encode()}, {f"/usr/local/bin/{name}": str(path)}
            )
            if name == "kube-apiserver" and not said:
                said = command_trial.api_server_refusal(str(path), trial["unit"])
            complaints += [f"{trial['title']}: {said}"] if said else []
        return complaints
    finally:
        shutil.rmtree(TRIALS, ignore_errors=True)


def soak(units: list[str], definitions: dict[str, Any], seconds: int, deadline: int) -> None:
    """Return when these units have run for the given time, and pass their checks. Raises PlainkubeError.

    The time counts from their start, so what has run for days passes at once. deadline: for the first pass.
    """
    _require_passing(definitions, deadline)
    first = units_io.show(units)
    starts = [unit.started.monotonic for unit in first.values() if unit.started]
    age = (units_io.clock().monotonic - max(starts, default=0)) / 1_000_000
    for _last in attempts(max(0, seconds - age), SOAK_PAUSE_SECONDS):
        _require_passing(definitions, RECOVERY_SECONDS)
        for name, unit in units_io.show(units).items():
            if unit.crashes - first[name].crashes > (name in MAY_EXIT_ONCE):
                raise PlainkubeError(
                    f"{name} has crashed since it became ready. See journalctl -u {name} on this host."
                )
            if not unit.running and name not in MAY_EXIT_ONCE:
                raise PlainkubeError(f"{name}: {explain_down(unit)}. See journalctl -u {name} on this host.")


def _require_passing(definitions: dict[str, Any], seconds: int) -> None:
    failed = {name: result for name, result in wait_for(definitions, seconds).items() if not result.ok}
    if failed:
        raise PlainkubeError(
            "\n".join(failure_text(name, definitions[name], result) for name, result in failed.items())
        )


def reboot_due() -> str:
    """Return why this host needs a reboot, or an empty string."""
    requested = Path("/run/reboot-required").exists()
    # The RHEL family. Exit code 1 also follows errors of dnf.
    with contextlib.suppress(commands.CannotRun):
        requested |= "Reboot is required" in commands.run(["needs-restarting", "-r"], 120).stdout
    kernels = sorted(Path("/boot").glob("vmlinuz-*"), key=lambda path: _version_order(path.name))
    return reboot_reason(requested, os.uname().release, [path.name.removeprefix("vmlinuz-") for path in kernels])


def _version_order(name: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", name)]
