# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Action artifacts: the controller's part. The module of the same name has the documentation."""

from __future__ import annotations

from functools import partial
from typing import Any

from ..module_utils._artifacts.artifacts import (
    ARGUMENT_SPEC,
    ArtifactFaults,
    ArtifactsError,
    compare,
    diff_of,
    is_change,
    refuse,
    report,
    source_fault,
)
from ..module_utils._artifacts.artifacts_io import install, unavailable
from ..module_utils._artifacts.catalogue import ARCHITECTURES, describe, fault_of, resolve
from ..module_utils._artifacts.installed_artifacts import inspect, machine
from ..module_utils._base.errors import PlainkubeError
from ..plugin_utils._components.artifact_supply import catalogue_for, requests, settings, supplies
from ..plugin_utils._run import facts_cache
from ..plugin_utils._run.base_action import BaseAction
from ..plugin_utils._run.task_arguments import validated


class ActionModule(BaseAction):
    """Reads the host's state in one round trip. If something is missing, a second one installs it."""

    def answer(self, task_vars: dict[str, Any]) -> dict[str, Any]:
        """Return what changed, or the faults."""
        self._task_vars = task_vars
        try:
            result = self._run(self._arguments())
        except PlainkubeError as error:
            faults = error.faults if isinstance(error, ArtifactFaults) else [str(error)]
            result = {"failed": True, "msg": f"artifacts: {error}", "faults": faults}
        facts_cache.forget_if_changed(result, task_vars)
        return result

    def _arguments(self) -> dict[str, Any]:
        arguments = validated(self._task.args, ARGUMENT_SPEC)
        return {**arguments, **settings(self, arguments, self._task_vars)}

    def _run(self, arguments: dict[str, Any]) -> dict[str, Any]:
        catalogue = catalogue_for(arguments)
        pairs = [(item["name"], item["version"]) for item in arguments["items"]]
        refuse([*_faults_of_names(catalogue, pairs), source_fault(arguments["source"])])
        items = [describe(catalogue, name, version) for name, version in pairs]

        root = arguments["root"]
        hardware, states = self.call(self._task_vars, partial(machine), partial(inspect, root, items))
        arch = ARCHITECTURES.get(hardware, "")
        if not arch:
            raise ArtifactsError(
                f"the host's architecture is {hardware}, but there are artifacts only for x86_64 and aarch64"
            )
        plans = [compare(root, item, state, arch) for item, state in zip(items, states, strict=True)]
        refuse([fault for plan in plans for fault in plan["faults"]])

        artifacts = [resolve(catalogue, name, version, arch) for name, version in pairs]
        if arguments["state"] == "available":
            self._see_available(items, supplies(arguments, plans, artifacts))
            return {"changed": False, "artifacts": [], "architecture": arch}
        changed = any(is_change(plan) for plan in plans)
        if changed and not self._task.check_mode:
            # Files that only the controller has are copied to the host first.
            wanted = requests(self, items, supplies(arguments, plans, artifacts), artifacts)
            refuse(*self.call(self._task_vars, partial(install, root, wanted, arch)))
        return {
            "changed": changed,
            "artifacts": report(items, plans),
            "architecture": arch,
            "diff": diff_of(items, plans),
        }

    def _see_available(self, items: list[Any], found: list[dict[str, Any]]) -> None:
        """Check that the files which the host itself would read or download are available."""
        asked = [
            {**item, **supplied} for item, supplied in zip(items, found, strict=True) if {"path", "url"} & set(supplied)
        ]
        if asked:
            refuse(*self.call(self._task_vars, partial(unavailable, asked)))


def _faults_of_names(catalogue: dict[str, Any], pairs: list[tuple[str, str]]) -> list[str | None]:
    """Return what is wrong with the names and versions."""
    twice = sorted({name for name, _version in pairs if [other for other, _v in pairs].count(name) > 1})
    return [
        *[fault_of(catalogue, name, version) for name, version in pairs],
        *[f"{name} is listed more than once: its links can only point to one version" for name in twice],
    ]
