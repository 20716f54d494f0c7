# Copyright: Plainkube contributors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""A cluster that release 0.3.0 has built is updated as docs/releases.md describes it, and keeps its data and its pods.

The old release comes from the repository's history, so this does not work in a shallow clone.
"""

from __future__ import annotations

import json
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from faults_lab import (
    CHECKOUT,
    FOLDER,
    Lab,
    api_at,
    at_once,
    containers,
    environment,
    fetch_kubernetes,
    installed,
    program,
    restarted,
    run_command,
)

# The commit of release 0.3.0, and the Kubernetes that it installs.
RELEASE, ITS_KUBERNETES = "6a232ed0", "1.37.1"
SECRET = {"metadata": {"name": "kept"}, "stringData": {"password": "written before the update"}}


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Lab]:
    """A cluster of three hosts, built by the old release with the lab's variables of that time."""
    old = tmp_path_factory.mktemp("release")
    archive = subprocess.run(["git", "archive", RELEASE], cwd=CHECKOUT, stdout=subprocess.PIPE, check=True)
    subprocess.run(["tar", "--extract"], input=archive.stdout, cwd=old, check=True)
    fetch_kubernetes(ITS_KUBERNETES)
    found = Lab(FOLDER / "inventories/faults-members")
    shutil.copy(found.inventory / "hosts.yml", old / "inventories/lab")
    found.renew()
    variables = {**environment(), "ANSIBLE_CONFIG": str(old / "ansible.cfg")}
    built = run_command([program("ansible-playbook"), "site.yml"], old, variables)
    assert built.code == 0, built.output[-6000:]
    yield found
    found.lab("destroy")


def restarts(summary: Path) -> set[tuple[str, str]]:
    """Return the host and unit of every restart for which a summary gives a reason."""
    return {
        (change["host"], process["name"])
        for change in json.loads(summary.read_text())["changes"]
        for process in change["processes"]
        if process["action"] == "restart" and process["reasons"]
    }


def test_an_update_restarts_what_it_has_announced_and_keeps_data_and_pods(
    lab: Lab, web_service: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    summary = tmp_path / "summary.json"
    monkeypatch.setenv("PLAINKUBE_SUMMARY", str(summary))
    secret = api_at(lab, lab.worker).create_namespaced_secret("default", SECRET)
    started, before = containers(lab), lab.processes()

    lab.converge("--check", "--diff")
    announced = restarts(summary)
    assert lab.processes() == before

    with (
        lab.asking(lab.worker, "api", f"/api/v1/nodes/{lab.worker}") as api,
        lab.asking(lab.worker, "http", web_service, tries=1) as web,
    ):
        print(lab.converge().output.partition("WHAT CHANGED")[2])
        found = [api(), web()]
    assert [answers["failed"] for answers in found] == [[], []], found
    after = lab.processes()
    assert restarts(summary) == announced
    assert restarted(before, after) == announced & before.keys()
    for unit in ("etcd.service", "kube-apiserver.service"):
        assert at_once(after[host, unit] for host in lab.nodes) == [], unit

    assert api_at(lab, lab.worker).read_namespaced_secret("kept", "default") == secret
    assert containers(lab) == started
    assert installed(lab) == {ITS_KUBERNETES}
    again = lab.converge()
    assert again.changed == set(), again.output[-6000:]
    assert lab.processes() == after
