# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Collects the evidence of the API and of each host, and packs it.

Sections wait in the run's private temporary directory, already filtered. In results, -v and AWX would store them.
"""

from __future__ import annotations

import json
import os
import shutil
import sys
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import Any
from urllib.parse import quote

from ansible import constants as C
from ansible.module_utils.parsing.convert_bool import boolean

from ...module_utils._base.atomic_files import write_atomically
from ...module_utils._base.errors import PlainkubeError
from ...module_utils._changes import optional_components
from ...module_utils._components.states import KEPT
from ...module_utils._evidence.host_evidence import collect
from ...module_utils._evidence.parts import Collector
from ...module_utils._evidence.redaction import redacted, without, without_requests
from ...module_utils._explain.node import verdict
from .._api.cluster_api import connect
from .._components import component_removal, host_states
from .._components.check_definitions import named_definitions
from .._evidence import archive, findings, from_api, known_secrets, plan
from .._evidence.archive import CLUSTER, Section
from .._evidence.findings import Finding, Rank
from .._expiry import entries, listing, reports
from .._procedures.task import Task
from .._run import git_ignore, jobs
from .._run.collection import release
from .._run.no_log import without_logging
from .._run.rendering import Renderer
from .._run.steps import Registered, Result

CERTIFICATE_DAYS = 14


class Evidence:
    """The sections of this run, and the inputs of the role evidence."""

    def __init__(self, task: Task, settings: dict[str, Any]) -> None:
        self.task, self.settings = task, settings
        self.renderer = Renderer(self.task.templar, self.task.variables)
        self.spool = Path(C.DEFAULT_LOCAL_TMP, "evidence")
        self.directory = Path(self.settings["folder"]).expanduser().absolute()
        self.hosts = list(self.task.variables["ansible_play_hosts_all"])
        self.seconds = int(self.settings["command_seconds"])
        self.share = (int(self.settings["maximum_mib"]) << 20) // (len(self.hosts) + 1)
        self.with_applications = boolean(self.settings["application_logs"])
        self.known = known_secrets.in_variables(self.task.variables, self.renderer.variable)
        self.known |= known_secrets.in_state(self.settings["state_dir"])

    def keep(self, source: str, section: Section) -> Result:
        section = archive.filtered(section, partial(redacted, known=self.known))
        if not self.with_applications:
            section = archive.filtered(section, without_requests)
        self._file_of(source).write_text(json.dumps(section))
        return {"changed": False}

    def _file_of(self, source: str) -> Path:
        return self.spool / f"{quote(source, safe='')}.json"

    def of_api(self) -> Section:
        nearest = next(path for path in (self.directory, *self.directory.parents) if os.access(path, os.F_OK))
        if not (nearest.is_dir() and os.access(nearest, os.W_OK | os.X_OK)):
            raise PlainkubeError(
                f"Cannot write to {self.directory} on the controller. Set evidence_folder to another folder."
            )
        shutil.rmtree(self.spool, ignore_errors=True)
        self.spool.mkdir(0o700)
        collector, found, reason = Collector(), {}, "it has answered no request"
        try:
            kubeconfig = self.renderer.variable("cluster_admin_kubeconfig")
            with connect(kubeconfig, False, self.task.login(), has_time_limit=True) as api:
                found = from_api.objects_of(collector, api, self.seconds) if api else {}
        except Exception as error:
            # Whatever is wrong with the API or the kubeconfig, the hosts still have evidence.
            collector.log.append(("failed", "API", str(error)))
        noticed = list(findings.of_cluster(found))
        if not found.keys() - {"readyz"}:
            reason = collector.log[0][2] if collector.log else reason
            noticed.append(Finding(Rank.CLUSTER, f"Cannot read from the API: {reason}", "/collector.log"))
        (self.spool / "api").write_text(json.dumps(from_api.for_hosts(found)))
        return {
            "files": collector.fitted(from_api.files_of(found), self.share),
            "findings": noticed,
            "log": collector.log,
        }

    def of_host(self) -> Section:
        [components] = self.task.call(partial(optional_components.find, component_removal.traces()))
        states = host_states.of_optional(self.renderer, components)
        wanted, log = plan.of_host(self.renderer, [name for name, state in states.items() if state == KEPT])
        host, api = self.task.host, json.loads((self.spool / "api").read_text())
        wanted |= {
            "checks": named_definitions(None, wanted["checks"], self.task.templar, self.task.variables),
            "unready": api["unready"],
            "application_logs": self.with_applications,
            "hours": int(self.settings["hours"]),
            "seconds": self.seconds,
            "bytes": self.share,
        }
        # The answer is not filtered yet.
        with without_logging(self.task.connection):
            [found] = self.task.call(partial(collect, wanted))
        files, facts = found["files"], found["facts"]
        bundles = facts.get("certificates", {}).items()
        held = [entry for path, one in bundles for entry in entries.of_bundle(entries.FILE, path, one)]
        lines = listing.lines_of(held, datetime.now(UTC), CERTIFICATE_DAYS)
        files["certificates.txt"] = "\n".join(reports.table(lines)) + "\n"
        if "checks" in facts:
            files["checks.txt"] = archive.checks_text(facts["checks"])
        noticed = [*findings.of_host(files, facts, wanted["running"]), *findings.of_certificates(lines)]
        if "node" in facts:
            node = None if api["nodes"] is None else api["nodes"].get(host, {})
            explained = verdict(
                host, facts["node"], node, api["events"], api_problem="see collector.log" * (node is None)
            )
            files["node.txt"] = "\n".join(explained.lines()) + "\n"
            noticed[:0] = findings.of_node(host, explained)
        return {"files": files, "findings": noticed, "log": log + found["log"]}

    def _section(self, source: str, result: dict[str, Any]) -> Section:
        """Return what an earlier step has collected, or why its task has failed."""
        if self._file_of(source).exists():
            section: Section = json.loads(self._file_of(source).read_text())
            return section
        reason = redacted(str(result.get("msg") or "it has failed earlier in this run"), self.known)
        text = "The host does not answer" if result.get("unreachable") else "Cannot collect anything"
        finding = Finding(Rank.SILENT_HOST, f"{text}: {reason.removeprefix('Task failed: ')}")
        return {"files": {}, "findings": [finding], "log": [("failed", "everything", reason)]}

    def pack(self, registered: str) -> dict[str, Any]:
        results, others = {}, set()
        for host in sorted({*self.hosts, *self.task.variable("cluster_facts")["topology"]["kinds"]}):
            variables = self.task.variables["hostvars"][host]
            results[host] = variables.get(registered, {})
            # The secret of one host can be in the log of another.
            others |= known_secrets.in_variables(variables, variables.get) - self.known
        sections = {
            source: archive.filtered(self._section(source, results.get(source, {})), partial(without, known=others))
            for source in (CLUSTER, *self.hosts)
        }
        shutil.rmtree(self.spool)
        now, cluster = datetime.now(UTC), self.settings["cluster_name"]
        title, root = f"Evidence of cluster {cluster}, {now:%Y-%m-%d %H:%M:%S} UTC", f"{cluster}-{now:%Y%m%dT%H%M%SZ}"
        lines, path = archive.summary(title, sections, archive.SHOWN), self.directory / f"{root}.tar.gz"
        if self.task.check_mode:
            return {"changed": False, "path": "", "summary": [*lines, "", "Check mode: no archive was written."]}
        content = archive.packed(root, archive.files_of(title, _versions(self.task), sections), now.timestamp())
        try:
            self.directory.mkdir(0o700, parents=True, exist_ok=True)
            git_ignore.ignore_file(path)
            write_atomically(str(path), content, 0o600)
        except OSError as error:
            problem = f"Cannot write {path} on the controller: {error.strerror}. Set evidence_folder to another folder."
            raise PlainkubeError("\n".join([problem, "", *lines])) from None
        size, advice = f"({len(content) / 1e6:.1f} MB)", "Read it before you pass it on: docs/evidence.md"
        if not jobs.is_lost(path, self.task.variables):
            return {"changed": False, "path": str(path), "summary": [*lines, "", f"Archive: {path} {size}", advice]}
        return {"changed": False, "path": str(path), "summary": lines, "keeper": self._keeper(results)}

    def _keeper(self, results: dict[str, Any]) -> str:
        """Return the host for an archive that the controller would lose. No worker may read that of the others."""
        names = [host["name"] for host in self.renderer.variable("cluster_facts")["topology"]["control_plane"]]
        return str(min(names, key=lambda name: bool(results[name].get("unreachable") or results[name].get("failed"))))


def _versions(task: Task) -> str:
    """Return the versions on the controller."""
    own, ansible = release(), task.variables["ansible_version"]["full"]
    return f"controller: plainkube.cluster {own}, ansible-core {ansible}, Python {sys.version.split()[0]}"


def of_api(task: Task, *, settings: dict[str, Any]) -> Result:
    """Collect the evidence in the API. It runs first, and once."""
    evidence = Evidence(task, settings)
    return evidence.keep(CLUSTER, evidence.of_api())


def of_host(task: Task, *, settings: dict[str, Any]) -> Result:
    """Collect the evidence on the task's host."""
    evidence = Evidence(task, settings)
    return evidence.keep(task.host, evidence.of_host())


def pack(task: Task, *, settings: dict[str, Any], registered: Registered) -> Result:
    """Write the archive, and return its summary. registered: the results of of_host()."""
    return Evidence(task, settings).pack(registered)
