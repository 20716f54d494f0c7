# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Finds out whether one host can take a new Kubernetes."""

from __future__ import annotations

import json
from functools import partial
from typing import Any

from ...module_utils._artifacts.artifacts import ROOT, compare
from ...module_utils._artifacts.artifacts_io import unavailable
from ...module_utils._artifacts.catalogue import ARCHITECTURES, describe, resolve
from ...module_utils._artifacts.installed_artifacts import inspect
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._contract.directories import DIRECTORIES
from ...module_utils._lifecycle import host_checks
from ...module_utils._lifecycle.releases import Release, minor, minors_between, release_of
from .._components import artifact_supply, directories, records
from .._procedures.task import Task
from .._run import facts_cache
from .._run.rendering import Renderer
from .._run.steps import Registered, Result
from .._run.templates import rendered

CONTROL_PLANE = ("kube-apiserver", "kube-controller-manager", "kube-scheduler")
NODE = ("kubelet", "kube-proxy")
# The kubelet and kube-proxy check feature gates only when they really start. This program knows the same ones.
GATE_CHECKER = "kube-scheduler"
# The inputs that can make a trial fail. Of hosts that agree in them, one tries.
INPUTS = {
    "kube-apiserver": [
        "control_plane_admission_plugins",
        *(f"control_plane_{name}_extra_arguments" for name in ("apiserver", "controller_manager", "scheduler")),
    ],
    "kubelet": ["node_extra_arguments", "node_extra_config"],
    "kube-proxy": ["kube_proxy_extra_config"],
}
# With room for the copies of a trial.
NEEDED_MIB = frozendict(control_plane=1024, node=512)


def run(task: Task, *, version: str, preflight: Registered, release_variable: str, api_endpoint: str) -> Result:
    """Return the host's state, and why it cannot run the version, if one is given.

    release_variable: the variable that tells the roles' templates which release to render.
    """
    named = directories.of_host(Renderer(task.templar, task.variables)).get("etcd_snapshot_dir")
    snapshots = f"{named['path'] if named else DIRECTORIES['etcd_snapshot_dir'].default}/upgrade"
    return Candidate(task, version, task.variables[preflight]["facts"], release_variable).inspect(
        snapshots, api_endpoint
    )


class Candidate:
    """A host, and the version that it is to run."""

    def __init__(self, task: Task, version: str, facts: dict[str, Any], release_variable: str) -> None:
        self.task, self._version, self._release_variable = task, version, release_variable
        self._release, self._architecture = release_of(facts), ARCHITECTURES.get(facts["architecture"], "")
        self._settings = artifact_supply.settings(self.task.action, {}, self.task.variables)
        self._catalogue = artifact_supply.catalogue_for(self._settings)

    def inspect(self, snapshots: str, api_endpoint: str) -> Result:
        calls: dict[str, partial[Any]] = {
            "free_mib": partial(host_checks.free_mib, ROOT),
            "free_for_snapshots_mib": partial(host_checks.free_mib, snapshots),
            "snapshot": partial(host_checks.newest_snapshot, snapshots),
        }
        if self._release.control_plane:
            calls["replaced"] = partial(host_checks.replaced_version, "kube-apiserver")
            calls["api"] = partial(host_checks.api_server, api_endpoint)
        found = dict(zip(calls, self.task.call(*calls.values()), strict=True))
        try:
            refusals = self._refusals(found["free_mib"]) if self._release.node and self._version else []
        except PlainkubeError as error:
            refusals = getattr(error, "faults", None) or [str(error)]
        return {"changed": False, **found, "snapshots": snapshots, "refusals": refusals}

    def _refusals(self, free_mib: int) -> list[str]:
        """Return why this host cannot run the version. Raises PlainkubeError if its artifacts are not to be had."""
        release = self._release
        if {release.control_plane or self._version, release.node} == {self._version}:
            return []
        of_node = [name for name in NODE if records.is_on(self._renderer(name, release), name)]
        programs = [*(CONTROL_PLANE if release.control_plane else ()), *of_node]
        missing = self._missing([*programs, *(["kubectl"] if release.control_plane else [])])
        asked = [{**item, **source} for item, source, _artifact in missing if {"path", "url"} & set(source)]
        [refusals] = self.task.call(partial(unavailable, asked)) if asked else [[]]
        needed = NEEDED_MIB["control_plane" if release.control_plane else "node"]
        if missing and free_mib < needed:
            host = self.task.host
            refusals.append(f"{host} has {free_mib} MiB free in {ROOT}, and the upgrade needs {needed}. Make room.")
        # The plan refuses a step that is too large, and a trial would only repeat that.
        if refusals or not 0 <= minors_between(release.serves or release.node, self._version) <= 1:
            return list(refusals)
        inputs = {
            name: self._renderer(part, release).variable(name)
            for part in INPUTS
            if part in programs
            for name in INPUTS[part]
        }
        key = json.dumps(["trial", release.serves, inputs], sort_keys=True, default=str)
        return list(facts_cache.made_once(key, partial(self._try, programs, inputs)))

    def _missing(self, programs: list[str]) -> list[tuple[Any, dict[str, Any], Any]]:
        """Return the programs that the host lacks in the new version: each as item, source and artifact."""
        items = [describe(self._catalogue, name, self._version) for name in programs]
        [states] = self.task.call(partial(inspect, ROOT, items))
        plans = [compare(ROOT, item, state, self._architecture) for item, state in zip(items, states, strict=True)]
        artifacts = [resolve(self._catalogue, name, self._version, self._architecture) for name in programs]
        sources = artifact_supply.supplies(self._settings, plans, artifacts)
        return [
            entry
            for entry, plan in zip(zip(items, sources, artifacts, strict=True), plans, strict=True)
            if plan["install"]
        ]

    def _renderer(self, component: str, release: Release) -> Renderer:
        task = Renderer(self.task.templar, {**self.task.variables, self._release_variable: release._asdict()})
        return records.role_of(component).renderer(task)

    def _try(self, programs: list[str], inputs: dict[str, Any]) -> list[str]:
        """Return the complaints of the new programs about the command lines that the stages would give them."""
        version, serves = self._version, self._release.serves
        stages = [Release(version, emulated, version) for emulated in {"", serves} - {minor(version)}]
        units = {(name, self._unit(name, stage)) for name in programs for stage in stages}
        trials = [
            {
                "title": f"{name} {version} refuses its command line",
                "program": f"{name}/{version}",
                "unit": unit,
                "words": ["--version"],
            }
            for name, unit in sorted(units)
        ]
        trials += [
            {
                "title": f"Kubernetes {version} refuses the feature gates in {name}",
                "program": f"{GATE_CHECKER}/{version}",
                "unit": f"ExecStart=/usr/local/bin/{GATE_CHECKER}",
                "words": [f"--feature-gates={gates}", "--version"],
            }
            for name, value in inputs.items()
            if not name.startswith("control_plane") and (gates := feature_gates(value))
        ]
        missing = self._missing(sorted({str(trial["program"]).partition("/")[0] for trial in trials}))
        items = artifact_supply.requests(self.task.action, *map(list, zip(*missing, strict=True))) if missing else []
        [complaints] = self.task.call(partial(host_checks.try_programs, items, self._architecture, trials))
        # The others are about files that could not be installed.
        titles = tuple(str(trial["title"]) for trial in trials)
        remedy = " Correct the variable that sets this."
        return [f"{complaint.rstrip('.')}.{remedy * complaint.startswith(titles)}" for complaint in complaints]

    def _unit(self, name: str, release: Release) -> str:
        template = records.role_of(name).directory / f"templates/etc/systemd/system/{name}.service.j2"
        return rendered(self.task.action, str(template), self._renderer(name, release))


def feature_gates(given: dict[str, Any]) -> str:
    """Return the gates in extra arguments or an extra configuration, as the value of --feature-gates."""
    pairs = (f"{name}={str(value).lower()}" for name, value in (given.get("featureGates") or {}).items())
    return str(given.get("feature-gates") or ",".join(pairs))
