# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Drift for every record: an edited file, a certificate that is due and a stopped unit."""

from __future__ import annotations

import json
from datetime import timedelta
from typing import NamedTuple

from ansible_collections.plainkube.cluster.plugins.module_utils._components.records import listed, records
from ansible_collections.plainkube.cluster.plugins.module_utils._host.files import path_of_template
from certificates_past import Past
from plainkube_lab.access import lab_folder
from procedures import said

# Records whose files come from a variable.
FILES = {"containerd": ["/etc/crictl.yaml"]}


class Drift(NamedTuple):
    """named: as the summary of a run names it."""

    record: str
    host: str
    named: str


def first_that(lab, host, test, candidates):
    """Return the first candidate that passes a test on the host, in a list."""
    words = " ".join(f"'{word}'" for word in candidates if "{" not in word)
    return lab.ssh(host, f"for one in {words}; do {test} $one && echo $one; done; true").split()[:1]


def edit_files(lab, host_of_kind):
    """Edit one file of each record that its host has, and return these changes."""
    caused = []
    for name, record in records().items():
        files = [item.get("path") or path_of_template(item["template"]) for item in listed(record, "files")]
        host = host_of_kind.get(record["hosts"])
        for path in first_that(lab, host, "test -f", FILES.get(name, files)) if host else ():
            lab.ssh(host, f"echo >>{path}")
            caused.append(Drift(name, host, path))
    return caused


def cause_drift(lab, host_of_kind):
    """Change what there is of each record on one of its hosts, and return all changes. A kind may have None."""
    due = Past(lab_folder(lab.description.name) / "state", left=timedelta(days=1))
    caused, running = edit_files(lab, host_of_kind), []
    for name, record in records().items():
        if not (host := host_of_kind[record["hosts"]]):
            continue
        certificates = {item["certificate"]: item["name"] for item in listed(record, "certificates")}
        for path in first_that(lab, host, "test -f", certificates):
            lab.send(host, due.text(lab.ssh(host, f"cat {path}")).encode(), path)
            caused.append(Drift(name, host, f"certificate {certificates[path]}"))
        units = [item["name"] for item in listed(record, "units")]
        running += [Drift(name, host, unit) for unit in first_that(lab, host, "systemctl -q is-active", units)]
    for drift in running:
        lab.ssh(drift.host, f"systemctl stop {drift.named}")
    return caused + running


def is_repaired(lab, host_of_kind, tmp_path, monkeypatch):
    """The dry run and the run both name all drift, and the next run changes nothing."""
    summary = tmp_path / "summary.json"
    monkeypatch.setenv("PLAINKUBE_SUMMARY", str(summary))
    caused = cause_drift(lab, host_of_kind)
    print(len(caused), "changes to", sorted({drift.record for drift in caused}))
    for words in (["--check"], []):
        said(lab.converge(*words))
        changes = json.loads(summary.read_text())["changes"]
        shown = {host: json.dumps([change for change in changes if change["host"] == host]) for host in lab.nodes}
        assert [drift for drift in caused if f'"{drift.named}' not in shown[drift.host]] == []
    assert lab.converge().changed == set()
