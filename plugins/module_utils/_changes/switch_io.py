# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Changing a component on its host: files, certificates, links and processes together, with a rollback on failure."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path
from typing import Any

from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts import artifacts_io
from ansible_collections.plainkube.cluster.plugins.module_utils._artifacts.artifacts import ROOT, refuse
from ansible_collections.plainkube.cluster.plugins.module_utils._base.errors import PlainkubeError
from ansible_collections.plainkube.cluster.plugins.module_utils._changes import undo
from ansible_collections.plainkube.cluster.plugins.module_utils._changes.units_run import (
    Act,
    look,
    pass_gate,
)
from ansible_collections.plainkube.cluster.plugins.module_utils._host import certificates_io, files, files_io, units_io
from ansible_collections.plainkube.cluster.plugins.module_utils._host.units import OWN_FILES, Plan, wanted_units


class SwitchError(PlainkubeError):
    """A change has failed. The message also says in which state the host is."""


def prepare(order: dict[str, Any]) -> list[dict[str, Any]]:
    """Install new versions and create new keys next to those in use. Return what certificates need to be signed.

    Running processes are not affected. Raises PlainkubeError with the faults of all artifacts.
    """
    os.umask(0o022)
    Path(ROOT).mkdir(mode=0o755, parents=True, exist_ok=True)
    if order["artifacts"]:
        refuse(artifacts_io.act(ROOT, order["artifacts"], order["architecture"], only_beside=True))
    return [certificates_io.make_key(item) for item in order["keys"]]


def switch(order: dict[str, Any]) -> list[dict[str, Any]]:
    """Apply the new files and versions of a component, or roll back. Return what its units needed."""
    os.umask(0o022)
    Path(ROOT).mkdir(mode=0o755, parents=True, exist_ok=True)
    with artifacts_io.host_lock(f"{ROOT}/.lock"):
        return [plan.result() for plan in Switch(order).run()]


class Switch:
    """A change of one component."""

    def __init__(self, order: dict[str, Any]) -> None:
        """Take the changes that the controller has planned."""
        self.order = order
        self.name: str = order["component"]
        self.wanted = wanted_units(order["units"])
        self.definitions: dict[str, Any] = order["definitions"]
        self.deadline: int = order["deadline"]

    def run(self) -> list[Plan]:
        """Apply the changes and return what the units needed. On failure, roll back and raise PlainkubeError."""
        before = look(self.wanted, inputs_must_exist=False)
        changes = files_io.look_at_all(self.order["files"], check_mode=False)
        # Folders are removed last, when nothing needs them any more: their contents cannot be restored.
        folders = [
            change for change in changes if change.wanted.state == files.ABSENT and change.found.kind == files.DIRECTORY
        ]
        changes = [change for change in changes if change not in folders]
        # A component that has never run has no previous state.
        can_return = any(plan.unit.running for plan in before) or self.name in undo.unfinished()
        if can_return:
            self._pass_gates(before)
            undo.save(self.name, self._paths())
        try:
            plans = self._change(changes)
        except (PlainkubeError, OSError) as error:
            if not can_return:
                raise SwitchError(_text(error)) from error
            raise SwitchError(self._return(before, error)) from error
        undo.forget(self.name)
        files_io.act(folders)
        return plans

    def _pass_gates(self, before: list[Plan]) -> None:
        """Wait until the cluster can do without this host. Nothing has been changed yet."""
        for plan in before:
            if plan.wanted.name in self.order["interrupts"] and plan.unit.running:
                wanted = replace(plan, action="restart", reasons=tuple(self.order["interrupts"][plan.wanted.name]))
                pass_gate(wanted, self.definitions, self.deadline)

    def _paths(self) -> list[str]:
        certificates = [*self.order["certificates"], *self.order["attributes"]]
        pairs = [item[name] for item in certificates for name in ("certificate", "key")]
        return [*(item["path"] for item in self.order["files"]), *pairs, *self.order["links"]]

    def _change(self, changes: list[files_io.Change]) -> list[Plan]:
        files_io.act(changes)
        for item in self.order["certificates"]:
            certificates_io.install(item)
        for item in self.order["attributes"]:
            certificates_io.set_attributes(item)
        artifacts_io.set_links(self.order["links"])
        known = [OWN_FILES + unit.name for unit in self.wanted]
        if any(change.wanted.path.startswith(OWN_FILES) and change.wanted.path not in known for change in changes):
            # Such as a service that a timer starts. For units in the record, systemd itself says that it needs this.
            units_io.daemon_reload()
        plans = look(self.wanted, inputs_must_exist=True)
        Act(plans, self.definitions, self.deadline, wait=self.order["wait"]).run()
        return plans

    def _return(self, before: list[Plan], error: Exception) -> str:
        """Roll back to the previous files and versions. Return the error message, which starts with the cause."""
        cause = _text(error)
        newcomers = [plan.wanted.name for plan in before if plan.unit.load == "not-found"]
        try:
            if newcomers:
                units_io.systemctl("disable", newcomers)
                units_io.systemctl("stop", newcomers)
            undo.restore(self.name)
            units_io.daemon_reload()
            former = [replace(want, before_restart=()) for want in self.wanted if want.name not in newcomers]
            Act(look(former, inputs_must_exist=False), self.definitions, self.deadline).run()
        except (PlainkubeError, OSError) as second:
            return (
                f"{cause}\nThis host was rolled back to its previous files and versions, but is not healthy with them "
                f"either: {_text(second)}"
            )
        undo.forget(self.name)
        return (
            f"{cause}\nThis host was rolled back to its previous files and versions and is healthy. Fix the cause, "
            "then run this again."
        )


def _text(error: Exception) -> str:
    return str(error) if isinstance(error, PlainkubeError) else f"{type(error).__name__}: {error}"
