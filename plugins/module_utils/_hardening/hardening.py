# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Applies the controls on a host: the files in one guarded transaction, then what needs no way back."""

from __future__ import annotations

import glob
import os
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from .._base import commands
from .._changes.guarded_transaction import GuardedSwitch
from .._changes.messages import ChangeSet
from .._changes.transaction import host_lock
from .._host import files, files_io, sshd_config, units_io
from . import edits, effects, file_modes
from .host_survey import COMPONENT, HardeningError, Order, Survey, lacking

COMMAND_SECONDS = 300
UNIT_SECONDS = 120


class HardeningSwitch(GuardedSwitch):
    """The change of a host's files, with the commands that some of them need."""

    def __init__(self, order: Order, run: str, seconds: int) -> None:
        """Compare the host with the controls again, now that its packages are installed."""
        self.survey = Survey(order)
        changing = {change.wanted.path for change in self.survey.files}
        # A command has to run again if its result is missing. After a killed run, any of them may be.
        self.formats = {
            path: form
            for path, form in order["files"].items()
            if str(Path(path).resolve()) in changing
            or self.survey.unfinished
            or form.get("unit") in self.survey.stopped
            or (self.survey.included and path == sshd_config.CONFIGURATION)
            or (self.survey.lacking and "writes" in form)
        }
        self.going = {item["path"] for item in self.survey.items if item["state"] == files.ABSENT}
        request: ChangeSet = {
            "component": COMPONENT,
            "run": run,
            "files": [item for item in self.survey.items if item["path"] in changing],
            "certificates": [],
            "attributes": [],
            "links": {},
            "units": [unit for path, form in self.formats.items() if (unit := self._unit(path, form))],
            "interrupts": {},
            "definitions": {},
            "deadline": UNIT_SECONDS,
            "wait": True,
        }
        super().__init__(request, seconds)

    def _unit(self, path: str, form: Mapping[str, Any]) -> dict[str, Any] | None:
        """Return the unit that has to read a file again. Those of the distribution are neither started nor enabled."""
        if "unit" not in form:
            return None
        name = form.get(f"{self.survey.family}_unit", form["unit"])
        item = {"name": name, "state": "started", "enabled": True, "reload": form.get("reload", False), "inputs": []}
        if edits.is_ours(name):
            return None if path in self.going else item
        unit, socket = units_io.show([name, name.replace(".service", ".socket")]).values()
        # An sshd that got its port from a socket dies at a reload. A restart keeps the logins too.
        item["reload"] &= socket.active != "active"
        inputs = [str(Path(path).parent) if path in self.going else path]
        inputs += [included["path"] for included in self.survey.included if path == sshd_config.CONFIGURATION]
        return {**item, "enabled": unit.unit_file == "enabled", "inputs": inputs} if unit.running else None

    def _paths(self) -> list[str]:
        patterns = {pattern for form in self.formats.values() for pattern in form.get("writes", ())}
        written = [path for pattern in sorted(patterns) for path in sorted(glob.glob(pattern))]  # noqa: PTH207
        return list(dict.fromkeys([*super()._paths(), *written]))

    def _write(self, changes: list[files_io.Change]) -> None:
        for path, form in self.formats.items():
            if path in self.going and edits.is_ours(form.get("unit", "")) and Path(path).exists():
                _run("systemctl", "disable", "--now", form["unit"])
        super()._write(changes)
        for command in dict.fromkeys(tuple(form["then"]) for form in self.formats.values() if "then" in form):
            _run(*command)
        if missing := lacking(self.survey.needs):
            skip = ", ".join(name for path in missing for name in self.survey.needs.owners[path])
            raise HardeningError(
                f"pam-auth-update has not changed {', '.join(missing)}, probably because somebody has edited the "
                f"files by hand. Let it replace them with pam-auth-update --force, or add {skip} to "
                "host_hardening_skip."
            )


def switch(order: Order, run: str, seconds: int) -> list[dict[str, Any]]:
    """Change the files under the lock-out guard. Return what their units needed. Raises PlainkubeError."""
    with host_lock():
        return [plan.result() for plan in HardeningSwitch(order, run, seconds).run()]


def finish(order: Order) -> list[str]:
    """Remove packages and permissions, and repair the kernel's settings. Return what is left to the host's owner."""
    found = Survey(order)
    left = []
    if found.to_remove:
        try:
            # Unlike apt-get, dpkg refuses instead of also removing what depends on them.
            _run("dpkg", "--remove", *found.to_remove)
        except HardeningError as error:
            left.append(f"Not all of {', '.join(found.to_remove)} could be removed: {error}")
    left += file_modes.restrict(file_modes.too_open(found.needs.of("modes")))
    for path, group in effects.unreadable_lists().items():
        os.lchown(path, -1, group)
    return [*left, *effects.set_in_kernel(found.kernel), *found.findings()]


def _run(*argv: str) -> None:
    commands.output(argv, HardeningError, COMMAND_SECONDS)
