# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""The CIS benchmark for Kubernetes, run by kube-bench on a host."""

from __future__ import annotations

import json
import tarfile
from typing import Any

from faults_lab import FOLDER, Lab, fill_mirror
from plainkube_lab.system import cache_folder


def scan(lab: Lab, host: str, targets: str) -> dict[str, Any]:
    """Return kube-bench's report of a host."""
    folder = "/tmp/kube-bench"
    fill_mirror("kube-bench")
    archive = next((cache_folder() / "mirror/kube-bench/0.15.6").glob("*_linux_amd64.tar.gz"))
    with tarfile.open(archive) as members:
        assert {"kube-bench", "cfg/config.yaml"} <= {name.removeprefix("./") for name in members.getnames()}
    lab.ssh(host, f"mkdir -p {folder}")
    lab.send(host, archive.read_bytes(), f"{folder}/archive.tar.gz")
    lab.ssh(host, f"tar -xzf {folder}/archive.tar.gz -C {folder}")
    lab.send(host, (FOLDER / "kube-bench-config.yaml").read_bytes(), f"{folder}/cfg/config.yaml")
    command = (
        f"cd {folder} && ./kube-bench run -D cfg --config cfg/config.yaml --benchmark cis-1.12 --targets {targets}"
    )
    report: dict[str, Any] = json.loads(lab.ssh(host, f"{command} --json 2>/dev/null"))
    lab.ssh(host, f"rm -r {folder}")
    print(host, report["Totals"])
    return report


def scored_failures(report: dict[str, Any]) -> set[str]:
    """Return the numbers of the scored checks that failed."""
    results = [result for part in report["Controls"] for section in part["tests"] for result in section["results"]]
    assert len(results) > 20, "kube-bench checked next to nothing"
    return {result["test_number"] for result in results if result["scored"] and result["status"] == "FAIL"}
