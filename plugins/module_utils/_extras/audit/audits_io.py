# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads a cluster and a baseline for an audit, with one paged list for each kind, and writes the reports."""

from __future__ import annotations

import contextlib
import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..._base.atomic_files import write_atomically
from ..._base.errors import PlainkubeError
from ..._base.user_files import FileError, one_document, read_bytes
from ..._kubernetes.api import RESOURCES, Api, Forbidden, problem_lines
from ..._kubernetes.deprecations import deprecated_requests
from . import reports as audit_reports
from .baselines import require_known_format
from .errors import AuditError
from .manifest_shapes import TEXT, faults_in
from .reductions import CLUSTER_WIDE, Object
from .rules import Rule, all_facts
from .sarif import sarif_of
from .scopes import Scope
from .subjects import HELM_LABELS, Cluster, kinds_meant, kinds_to_read

METRICS = "/metrics"
# Reports list a cluster's weaknesses, so only their owner may read them.
FILE_MODE = 0o600
DIRECTORY_MODE = 0o700
# Pages are named after namespaces, and their names come from the cluster.
NAMESPACE = re.compile(r"[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?")
# The number of rules that a message names; further ones are counted.
SHOWN_RULES = 5
BASELINE_SHAPE = {
    "rules": [TEXT],
    "findings!": [{"rule!": TEXT, "kind!": TEXT, "namespace!": TEXT, "name!": TEXT, "parts!": [TEXT]}],
}


def read_cluster(api: Api, rules: Iterable[Rule], scope: Scope) -> Cluster:
    """Return what the rules need from a cluster. Raises AuditError that names all missing permissions, and
    ApiErrors."""
    # Rules for the kind Any use what was read for other rules.
    meant = {
        rule.id: (rule, [kind for kind in kinds_meant(set(rule.kinds) - {"Any"}) if scope.looks_at(kind)])
        for rule in rules
        if rule.enabled
    }
    asking = [rule for rule, kinds in meant.values() if kinds or "Any" in rule.kinds]
    facts = set(all_facts(asking))
    cluster = Cluster(scope)
    reader = Reader(api, scope)
    for kind in kinds_to_read((kind for _rule, kinds in meant.values() for kind in kinds), facts):
        for thing in reader.things(kind):
            cluster.add(kind, thing)
    if "deprecated_requests" in facts and scope.is_whole_cluster:
        try:
            cluster.deprecated_requests = deprecated_requests(api.get_text(METRICS))
        except Forbidden as error:
            reader.missing[METRICS] = [error]
    if reader.missing:
        for_kinds = {rule.id: kinds_to_read(meant[rule.id][1], rule.facts) for rule in asking}
        raise AuditError(_message(reader.missing, for_kinds, scope))
    return cluster


class Reader:
    """Reads kinds for an audit. Missing permissions are collected by kind until all of them are known.

    Without permission to list a kind in the whole cluster, the given namespaces are read one by one: permissions in
    these are enough.
    """

    def __init__(self, api: Api, scope: Scope) -> None:
        self._api = api
        self._names = scope.names
        # For a single namespace, read only its own list.
        self._one_by_one = len(self._names) == 1
        self.missing: dict[str, list[Forbidden]] = {}

    def things(self, kind: str) -> Iterator[Object]:
        """Yield all objects of a kind. Raises ApiErrors, except for missing permissions."""
        if kind in CLUSTER_WIDE and kind != "Namespace":
            yield from self._kept(kind, self._list(kind))
            return
        if not self._one_by_one:
            try:
                yield from self._list(kind)
                return
            except Forbidden as error:
                if not self._names:
                    self.missing[kind] = [error]
                    return
                self._one_by_one = True
        for name in self._names:
            yield from self._kept(kind, self._namespace(name) if kind == "Namespace" else self._list(kind, name))

    def _kept(self, kind: str, things: Iterator[Object]) -> Iterator[Object]:
        try:
            yield from things
        except Forbidden as error:
            self.missing.setdefault(kind, []).append(error)

    def _list(self, kind: str, namespace: str = "") -> Iterator[Object]:
        path = RESOURCES[kind].path(namespace)
        # The Secret of a Helm release has up to a megabyte, and only its labels are needed.
        if kind == "Secret":
            return self._api.list_metadata(path, labelSelector=HELM_LABELS)
        return self._api.list(path)

    def _namespace(self, name: str) -> Iterator[Object]:
        found = self._api.get(RESOURCES["Namespace"].path(name=name))
        if found:
            yield found


def _message(missing: Mapping[str, list[Forbidden]], for_kinds: Mapping[str, Sequence[str]], scope: Scope) -> str:
    """Return one message with all missing permissions, and the rules that can be disabled instead."""
    lines = []
    for kind, errors in missing.items():
        askers = [rule for rule, kinds in for_kinds.items() if kind in kinds]
        words = f", which {', '.join(askers)} need{'s' if len(askers) == 1 else ''}" if askers else ""
        if len(askers) > SHOWN_RULES:
            words = f", which {len(askers)} rules need"
        lines += [line + words for line in problem_lines(errors)]
    advice = "Grant the roles in docs/audit.md, or disable these rules"
    if not scope.names:
        advice += ". If you name the namespaces, without patterns, permissions in these are enough for most rules"
    return "\n".join(["Cannot read the cluster:", *(f"- {line}" for line in lines), advice])


def require_replaceable(path: str) -> None:
    """Raise AuditError if a baseline from a newer release is at this path. A damaged one may be replaced."""
    with contextlib.suppress(FileError):
        require_known_format(one_document(read_bytes(path), path).data, f"baseline {path}")


def read_baseline(path: str) -> Any:
    """Return a baseline file's content. Raises PlainkubeError."""
    source = f"baseline {path}"
    if not os.path.lexists(path):
        raise AuditError(f"{source}: the file does not exist; create it with write_baseline")
    document = one_document(read_bytes(path, source), source)
    require_known_format(document.data, source)
    for where, problem in faults_in(document.data, BASELINE_SHAPE):
        raise document.error(where, problem, "Correct it, or write the file again with write_baseline.")
    return document.data


def hold_baseline(path: str, baseline: Object, check_mode: bool) -> bool:
    """Write a baseline unless the file has this content, and return whether it differs. Raises PlainkubeError."""
    with contextlib.suppress(FileError):
        if one_document(read_bytes(path), path).data == baseline:
            return False
    if not check_mode:
        write(path, json.dumps(baseline, indent=1) + "\n")
    return True


def require_template(paths: Mapping[str, str], template: str | None) -> None:
    """Raise AuditError if an HTML page is requested and there is no template for it."""
    if paths.get("html") and not template:
        raise AuditError("reports.html: report_template is empty; the action plugin sets it to the collection's own")


def write_reports(paths: Mapping[str, str], report: Mapping[str, Any], template: str | None) -> None:
    """Write the requested reports. Raises PlainkubeError."""
    texts: dict[str, Callable[[], str]] = {
        "json": lambda: audit_reports.as_json(report),
        "junit": lambda: audit_reports.as_junit(report),
        "sarif": lambda: audit_reports.as_json(sarif_of(report, Path.cwd())),
        "html": lambda: audit_reports.as_html(report, template or ""),
    }
    for name, text in texts.items():
        if paths.get(name):
            write(paths[name], text())


def write_pages(directory: str, reports: Iterable[tuple[str, Mapping[str, Any]]], template: str | None) -> None:
    """Write an HTML page for each namespace to a directory, which is created if needed. Raises PlainkubeError."""
    try:
        Path(directory).mkdir(mode=DIRECTORY_MODE, parents=True, exist_ok=True)
    except OSError as error:
        raise PlainkubeError(f"cannot create {directory}: {error}") from error
    for namespace, report in reports:
        if not NAMESPACE.fullmatch(namespace):
            raise PlainkubeError(f"the API returned the invalid namespace name {namespace!r}")
        write(str(Path(directory, f"{namespace}.html")), audit_reports.as_html(report, template or ""))


def write(path: str, text: str) -> None:
    """Write one file. Raises PlainkubeError."""
    try:
        write_atomically(path, text.encode(errors="replace"), FILE_MODE)
    except OSError as error:
        raise PlainkubeError(f"cannot write {path}: {error}") from error
